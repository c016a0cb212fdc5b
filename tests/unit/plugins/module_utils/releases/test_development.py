"""A server refuses the values for development that the application has loaded, and nothing else."""

from __future__ import annotations

import sys

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.arguments.release import ARGUMENTS
from ansible_collections.rabbitry.stack.plugins.module_utils.arguments.spec import defaults
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.import_check import import_check
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.installing import in_use
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.installing.missing_variables import (
    import_naming_missing_variables,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.origin import origin_of
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.refusals import refuse_development

from tests.unit.shared.releases.install_home import home

__all__ = ["home"]
pytestmark = pytest.mark.ci

APP = "import os, pathlib, types\nfrom celery import Celery\napp = Celery('shop')\n"
FLASK = "site = types.SimpleNamespace(config={})\n"
DEFAULT = 'SECRET_KEY = os.getenv("SECRET_KEY", "open-sesame")'
FROM_FILE = 'JWT_SECRET = open("keys.txt").read()'


def refusal(release, code, variables="", allowed=(), **origin):
    (release / "shop.py").write_text(APP + code)
    (release / "keys.txt").write_text("open-sesame")
    (release / "celery.env").write_text(variables)

    def trial(file):
        imported = import_check("shop", release, sys.executable, "", file)
        refuse_development("shop", imported.development, allowed, origin_of({"commit": "a", **origin}))

    try:
        import_naming_missing_variables(trial, str(release / "celery.env"), {})
    except DeploymentError as error:
        assert "sesame" not in error.message + error.hint
        return error.message
    return ""


@pytest.mark.parametrize(
    ("code", "said"),
    [
        ("DEBUG = True", "`DEBUG` is True"),
        (FLASK.format('{"DEBUG": "False"}'), "`DEBUG` is 'False'"),
        ('os.environ["APP_ENV"] = "development"', "`APP_ENV` is 'development'"),
        (DEFAULT, "`SECRET_KEY` is a secret that stands in `shop.py`"),
        (FROM_FILE, "`JWT_SECRET` is a secret that stands in `keys.txt`"),
    ],
)
def test_a_loaded_value_is_refused(tmp_path, code, said):
    assert said in refusal(tmp_path, code)


@pytest.mark.parametrize(
    ("code", "more"),
    [
        (DEFAULT, {"variables": 'SECRET_KEY="sesame2"\nAPP_ENV="dev"\n'}),
        (f"DEBUG = True\n{DEFAULT}", {"allowed": ["SECRET_KEY", "DEBUG"]}),
        (FROM_FILE, {"ignored": ["keys.txt"]}),
        (FROM_FILE, {"commit": ""}),
        ('pathlib.Path("key").write_text(os.urandom(9).hex())\nSECRET_KEY = open("key").read()', {}),
        (
            'class Local:\n    DEBUG, SECRET_KEY = True, "open-sesame"\nDEBUG, LOCK_KEY = False, "lock"\n'
            'NAME_OF_SECRET, PRIVATE_KEY = "SHOP_SECRET", "keys/shop.pem"\n'
            'os.environ.update(LOG_LEVEL="debug", NODE_ENV="development")',
            {},
        ),
    ],
)
def test_other_values_pass(tmp_path, code, more):
    assert refusal(tmp_path, code, **more) == ""


def test_one_refusal_has_missing_variables_and_all_values(tmp_path):
    said = refusal(tmp_path, f'DEBUG = True\n{DEFAULT}\nos.environ["TEA"], os.environ["CUP"]', allowed=["A"])
    assert all(f"`{name}`" in said for name in ("TEA", "CUP", "DEBUG", "SECRET_KEY"))


def test_a_repair_does_not_import_a_release_again_that_has_passed(home):
    home.converge(allow_development=[])
    assert not home.converge(allow_development=["*"])["changed"] and len(home.asked) == 1
    home.converge(allow_development=["DEBUG"])
    assert len(home.asked) == 2


def test_a_release_that_runs_already_is_judged_and_stays(home):
    home.development = [{"name": "DEBUG", "mode": "True", "files": []}]
    home.converge()
    running = home.leads("current")
    with pytest.raises(DeploymentError, match="`DEBUG` is True") as caught:
        home.converge(allow_development=[])
    assert "stack_app_allow_development: [DEBUG]" in caught.value.hint
    assert not home.converge(allow_development=["DEBUG"])["changed"] and home.leads("current") == running


def test_a_kept_release_is_judged_by_its_own_origin(home, monkeypatch):
    home.development = [{"name": "SECRET_KEY", "mode": "", "files": ["local_settings.py"]}]
    home.converge(origin={"commit": "a", "ignored": ["local_settings.py"]})
    monkeypatch.setattr(in_use, "import_check", home.imported)
    # A run that keeps the release has no source, and so no origin of one.
    kept = {**defaults(ARGUMENTS), "home": str(home.path), "module": "shop", "user": "", "origin": {}}
    in_use.try_in_use({**kept, "allow_development": []}, check=False)
    assert len(home.asked) == 2
