"""The users of applications are compared with what each release of Redis lists of them."""

from dataclasses import replace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.records.passwords import derived
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.settings import (
    Server,
    acl_rules,
    fingerprint,
)

OWN = fingerprint(derived("new", "blog"))
START = f"user rabbitry-blog on {OWN} ~* resetchannels &[^/_]* +@all -@admin"
DECLARED = f"{START} -swapdb -psubscribe -select +select|0 +select|2 (+psubscribe &/13.celeryev/*)"
OF_7_0 = f"{START} -psubscribe -select +select|0 +select|2 -swapdb"
OF_7_0 += " (resetchannels &/13.celeryev/* -@all +psubscribe)"
SERVER = Server.of({"host": "h", "port": 1, "declared": {}, "acl": DECLARED}, "new")


def changes(*listed, **options):
    return replace(SERVER, **options)._changes_of_app_users(acl_rules(listed))


@pytest.mark.parametrize("listed", [DECLARED, OF_7_0])
def test_a_user_as_declared_and_a_strangers_user_stay(listed):
    assert changes(listed, "user rabbitry-ann on nopass +@all") == []


@pytest.mark.parametrize("listed", [[], [f"{DECLARED} +select|1"], [DECLARED.replace(" on ", " off ")]])
def test_a_missing_or_changed_user_is_set(listed):
    assert changes(*listed) == [["SETUSER", "rabbitry-blog", "reset", *DECLARED.split()[2:]]]


def test_the_former_password_and_a_removed_applications_user_go_only_after_the_change():
    listed = DECLARED, f"user rabbitry-shop on {fingerprint(derived('old', 'shop'))}"
    [change] = changes(*listed, former="old", keep_former=True)
    assert {OWN, fingerprint(derived("old", "blog"))} < set(change)
    assert changes(*listed, former="old") == [["DELUSER", "rabbitry-shop"]]
