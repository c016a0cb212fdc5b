"""Requirements files that name files and folders of their project: a host gets these and no stranger's."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import lock
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.commands import Tools
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.error import ProjectError

from tests.unit.shared.projects.sources import package, wheel

RATES = "rates-1.2-py3-none-any.whl"
PRICING = "pricing-0.1-py3-none-any.whl"


@pytest.fixture
def app(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A project with a wheel and the folder of a package; a build by uv leaves an empty wheel of its name."""

    def uv(_: Tools, *words: str) -> str:
        folder = next(word.removeprefix("--out-dir=") for word in words if word.startswith("--out-dir="))
        (file,) = Path(words[-1]).glob("*.py")
        wheel(Path(folder), file.stem, "0.1")
        return ""

    monkeypatch.setattr(Tools, "uv", uv)
    package(
        tmp_path / "app",
        "shop",
        "requests>=2",
        more='[project.optional-dependencies]\nmail = ["jinja2"]\nall = ["shop[mail]"]\n',
    )
    wheel(tmp_path / "app/wheels", "rates", "1.2", "money>=1", "numpy", 'mkl ; extra == "fast"')
    wheel(tmp_path / "app/wheels", "money", "1.0")
    wheel(tmp_path / "app/wheels", "celery", "5.6.0")
    package(tmp_path / "app/lib", "pricing")
    return tmp_path / "app"


def read(app: Path, text: str) -> lock.Packages:
    (app / "requirements.txt").write_text(text)
    return lock.of_project(app, Tools(app.parent / "cache"), False)


@pytest.mark.parametrize(
    ("line", "expected", "file"),
    [
        (f"./wheels/{RATES}", "rates @ SENT", RATES),
        (f"wheels/{RATES} ; sys_platform == 'linux'", "rates @ SENT ; sys_platform == 'linux'", RATES),
        (f"rates[fast] @ file:./wheels/{RATES}", "rates[fast] @ SENT", RATES),
        (f"file://APP/wheels/{RATES} --hash=sha256:00", "rates @ SENT", RATES),
        ("./lib", "pricing @ SENT", PRICING),
        ("-e lib", "pricing @ SENT", PRICING),
        ('--editable="./lib[a,b]"', "pricing[a,b] @ SENT", PRICING),
        ("-e .", "requests>=2", ""),
        ("-e .[mail]", "requests>=2\njinja2", ""),
        (".[mail]", "requests>=2\njinja2", ""),
        (".[all]", "requests>=2\njinja2", ""),
        ("-e git+https://host/a@abc#egg=a", "git+https://host/a@abc#egg=a", ""),
        ("a @ https://host/a-1-py3-none-any.whl", "a @ https://host/a-1-py3-none-any.whl", ""),
        ("--find-links /srv/wheels", "--find-links /srv/wheels", ""),
        ("--extra-index-url https://host/simple", "--extra-index-url https://host/simple", ""),
        ("celery[redis]>=5 ; python_version < '4'", "celery[redis]>=5 ; python_version < '4'", ""),
    ],
)
def test_what_a_line_names_of_the_project_is_sent_along(
    line: str, expected: str, file: str, app: Path
) -> None:
    found = read(app, f"{line.replace('APP', str(app))}\n")
    sent = "".join(found.files)
    assert found.wanted == expected.replace("SENT", f"file://${{RABBITRY_FILES}}/{sent}") + "\n"
    assert sent.partition("/")[2] == file
    assert [Path(path).name for path in found.files.values() if Path(path).is_file()] == [file] * bool(file)


def test_another_content_of_a_package_is_another_line(app: Path) -> None:
    before = read(app, "-e ./lib\n").wanted
    (app / "lib/pricing.py").write_text("x = 2\n")
    assert read(app, "-e ./lib\n").wanted != before


def test_packages_in_a_folder_of_the_project_are_no_stranger_s(app: Path) -> None:
    found = read(app, "--find-links ./wheels\nrates>=1\ncelery\nrequests\n")
    rates, celery, requests, money = [line for line in found.wanted.splitlines() if line[0] != "-"]
    # An index that has them too is not believed: its files have other hashes.
    assert rates.startswith("rates==1.2 --hash=sha256:") and money.startswith("money==1.0 --hash=sha256:")
    # Celery is the set's, where the application leaves it open.
    assert (celery, requests) == ("celery", "requests")
    assert sorted(Path(path).name for path in found.files.values()) == ["money-1.0-py3-none-any.whl", RATES]
    assert all(
        f"--find-links ${{RABBITRY_FILES}}/{name.partition('/')[0]}\n" in found.wanted for name in found.files
    )


def test_constraints_are_sent_along_and_pin_for_the_celery_set(app: Path) -> None:
    (app / "constraints.txt").write_text("celery==5.7.0\nnumpy<3\n")
    found = read(app, "celery\n-c constraints.txt\n")
    ((name, path),) = found.files.items()
    assert found.wanted == f"celery\n-c ${{RABBITRY_FILES}}/{name}\n"
    assert Path(path).read_text() == "celery==5.7.0\nnumpy<3\n"
    assert found.pins == {"celery": "5.7.0"}


def test_paths_count_from_the_project_too_as_with_pip(app: Path) -> None:
    (app / "requirements").mkdir()
    (app / "requirements/base.txt").write_text("-e ./lib\n")
    assert "pricing @" in read(app, "-r requirements/base.txt\n").wanted


@pytest.mark.parametrize(
    ("line", "says"),
    [
        ("../other", "points outside the source folder"),
        ("/srv/x.whl", "points outside the source folder"),
        ("-e file:///srv/other", "points outside the source folder"),
        ("./wheels/none.whl", "there is no `"),
        ("--find-links ./none", "there is no `"),
        ("-r https://host/more.txt", "it can only include files of the project"),
        ("-e .[sms]", "has no extra `sms`"),
        ("-r requirements.txt", "includes itself"),
        ("-r none.txt", "`requirements.txt` names `.*/none.txt`, which is not a file"),
        ("-c none.txt", "`requirements.txt` names `.*/none.txt`, which is not a file"),
    ],
)
def test_what_cannot_be_sent_is_refused_with_its_line(line: str, says: str, app: Path) -> None:
    with pytest.raises(ProjectError, match=says) as raised:
        read(app, f"{line}\n")
    assert raised.value.hint


def test_a_lock_with_own_packages_is_one(app: Path) -> None:
    assert read(app, "celery==5.7.0 --hash=sha256:00\n-e ./lib\n").lock.startswith("celery==5.7.0")
