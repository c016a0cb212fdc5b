"""No file with a password gets into a layer or the context that BuildKit keeps."""

from __future__ import annotations

from ansible_collections.rabbitry.stack.plugins.module_utils.containers import build_secrets
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import compose_files

from tests.support.repository import text

TEXTS = {"index.txt": "https://a:b@h", "mirror.txt": "", "private/etc/rabbitry/celery.env": "KEY=1"}


def context(has_buildkit, **more):
    return build_secrets.protected(
        {**TEXTS, "Dockerfile": text("compose/Dockerfile"), **more}, "app", has_buildkit
    )


def test_buildkit_mounts_them_in_the_steps_that_need_them():
    texts = context(True)
    lines = texts["Dockerfile"].splitlines()
    copied = {word for line in lines if line.startswith("COPY") for word in line.split()}
    assert copied.isdisjoint(build_secrets.SECRET) and texts[".dockerignore"].split() == [
        *build_secrets.SECRET
    ]
    (release,) = (line for line in lines if "target=/etc/rabbitry/celery.env," in line)
    assert "release.py" in release and sum("target=/build/index.txt," in line for line in lines) == 2
    assert sorted(build_secrets.mounted(compose_files.recipe(texts, [], []), "app").values()) == sorted(TEXTS)


def test_the_old_builder_copies_them_only_into_labelled_layers():
    texts = context(False)
    assert build_secrets.mounted(compose_files.recipe(texts, [], []), "app") == {}
    for name in ("index.txt", "private/"):
        assert (
            "LABEL rabbitry.private="
            in texts["Dockerfile"].partition(f"COPY {name}")[0].rpartition("FROM")[2]
        )


def test_other_variables_repeat_the_step_but_are_no_other_image():
    first, second = context(True), context(True, **{"private/etc/rabbitry/celery.env": "KEY=2"})
    assert first[build_secrets.CHECKSUM] != second[build_secrets.CHECKSUM]
    assert len({compose_files.identity(compose_files.recipe(one, [], [])) for one in (first, second)}) == 1
