"""Which commands run with each release, and which the user is asked about."""

from __future__ import annotations

import pytest

from tests.unit.shared.projects.inventories import IMAGE, JOBS, SITE, said, text_of, written

SCRIPTS = dict.fromkeys(("migrate.py", "fetch_latest_rates.py", "start_over.py", "jobs/migrate.py"), "")
PROJECT = {**JOBS, **SCRIPTS, "release.sh": "python migrate.py > log\n"}
WORKER = "celery -A jobs.all worker"
ONCE = "{command: ./start_over.py, restart: 'no'}"
MIGRATE = "python -m django migrate --noinput"


@pytest.mark.parametrize(
    ("line", "commands"),
    [
        (
            "python migrate.py && python fetch_latest_rates.py",
            ["python migrate.py", "python fetch_latest_rates.py"],
        ),
        ("poetry run python -m jobs.migrate", ["python -m jobs.migrate"]),
        ("yoyo apply --batch", ["yoyo apply --batch"]),
        ("./release.sh", ["sh -c ./release.sh"]),
        ("python migrate.py || echo no", ["sh -c 'python migrate.py || echo no'"]),
        ("cd jobs && python migrate.py", ["sh -c 'cd jobs && python migrate.py'"]),
        ("ALL=1 python migrate.py", ["sh -c 'ALL=1 python migrate.py'"]),
        ("psql $DATABASE_URL < a.sql", ["sh -c 'psql $DATABASE_URL < a.sql'"]),
    ],
)
def test_the_release_step_of_a_procfile_is_taken_whole(tmp_path, line, commands):
    given = {**PROJECT, "Procfile": f"worker: {WORKER}\nrelease: {line}\n"}
    assert written(tmp_path, given)["stack_app_release_commands"] == commands
    assert said(tmp_path, given, "found")[-1].endswith("the release step in Procfile:2")


def test_the_release_step_counts_beside_a_worker_of_another_file(tmp_path):
    given = {
        **PROJECT,
        "Procfile": "release: python migrate.py",
        "compose.yml": f"services: {{w: {{command: {WORKER}}}}}",
    }
    assert written(tmp_path, given)["stack_app_release_commands"] == ["python migrate.py"]


@pytest.mark.parametrize(
    ("given", "where"),
    [
        ({"Procfile": f"worker: python start_over.py && {WORKER}"}, "Procfile:1"),
        ({"Procfile.dev": f"worker: {WORKER}\nrelease: python start_over.py"}, "Procfile.dev:2"),
        ({"Procfile": "worker: ./go.sh", "go.sh": f"\npython start_over.py\n{WORKER}"}, "go.sh:2"),
        (
            {"compose.yml": f"services:\n w:\n  command: {WORKER}\n i: {ONCE}"},
            "compose.yml:4",
        ),
        ({"Dockerfile": f"{IMAGE}RUN python start_over.py\nCMD {WORKER}"}, "Dockerfile:5"),
    ],
)
def test_any_other_command_of_the_project_is_asked_about(tmp_path, given, where):
    assert not [name for name in written(tmp_path, PROJECT | given) if name.endswith("_commands")]
    assert f"  # if you want it, {where}" in text_of(tmp_path, {})
    assert said(tmp_path, {}, "edit")[-1].endswith(f"` ({where})")


@pytest.mark.parametrize("line", ["python migrate.py --password=hush", "PGPASSWORD=hush psql -f a.sql"])
def test_a_release_step_with_a_secret_is_asked_about_without_it(tmp_path, line):
    text = text_of(tmp_path, {**PROJECT, "Procfile": f"release: {line}"})
    assert "hush" not in text + str(said(tmp_path, {}, "differs")) and "if you want it, Procfile:1" in text


@pytest.mark.parametrize(
    ("line", "commands"),
    [
        ("python manage.py migrate && python manage.py collectstatic", ["python -m django migrate"]),
        ("python manage.py warm", ["python -m django warm"]),
    ],
)
def test_the_release_step_of_a_django_project_replaces_the_default(tmp_path, line, commands):
    assert (
        written(tmp_path, {**SITE, "Procfile": f"release: {line}"})["stack_app_release_commands"] == commands
    )
    assert (MIGRATE in str(said(tmp_path, {}, "edit"))) is ("migrate" not in line)


def test_of_a_start_script_only_the_translations_are_taken(tmp_path):
    steps = (
        "flush --no-input",
        "makemigrations",
        "migrate",
        "make_roles",
        "compilemessages",
        "collectstatic",
    )
    script = "".join(f"python manage.py {step}\n" for step in steps) + "gunicorn mill.wsgi\n"
    values = written(tmp_path, {**SITE, "Procfile": "web: ./start.sh\n", "start.sh": script})
    assert values["stack_app_release_commands"] == [MIGRATE]
    assert values["stack_app_build_commands"] == ["python -m django compilemessages"]
    assert values["stack_app_packages"] == ["gettext"]
    build, release = said(tmp_path, {}, "edit")
    assert build.endswith("`python -m django makemigrations` (start.sh:2)")
    assert release.endswith("flush --no-input` (start.sh:1), `python -m django make_roles` (start.sh:4)")


def awaiting(condition, file="compose.yml", **commands):
    """A project whose worker waits for the last service, and each service for the one before."""
    names, lines = [*commands, "w"], []
    for before, name in zip([None, *names], names, strict=False):
        needs = f", depends_on: {{{before}: {{condition: {condition}}}}}" if before else ""
        lines.insert(0, f"  {name}: {{build: ., command: {commands.get(name, WORKER)}{needs}}}")
    files = {file: "\n".join(["services:", *lines])}
    return {**PROJECT, "Dockerfile": IMAGE, **files}


def test_services_that_others_wait_for_are_release_commands_in_their_order(tmp_path):
    given = awaiting("service_completed_successfully", a="python migrate.py", b="python start_over.py")
    values = written(tmp_path, given)
    assert values["stack_app_release_commands"] == ["python migrate.py", "python start_over.py"]
    assert "stack_programs" not in text_of(tmp_path, given)


def test_such_a_service_for_development_is_only_offered(tmp_path):
    given = awaiting("service_completed_successfully", "compose.dev.yml", a="python start_over.py")
    assert "stack_app_release_commands" not in written(tmp_path, given)
    assert "stack_app_release_commands" in said(tmp_path, given, "edit")[0]


def test_a_service_that_only_has_to_start_first_may_be_a_program(tmp_path):
    assert (
        "stack_programs" in said(tmp_path, awaiting("service_started", a="python start_over.py"), "edit")[0]
    )


@pytest.mark.parametrize("kind", ["release", "web"])
@pytest.mark.parametrize(
    ("names", "build"),
    [
        (["collectstatic", "compress"], ["collectstatic --noinput", "compress"]),
        (["compress", "collectstatic --no-input"], ["compress"]),
        (
            ["compilescss", "collectstatic -c", "compress"],
            ["compilescss", "collectstatic --noinput -c", "compress"],
        ),
        (["collectstatic"], []),
    ],
)
def test_commands_for_static_files_are_built_in_their_order(tmp_path, kind, names, build):
    line = " && ".join(f"python manage.py {name}" for name in names)
    procfile = f"{kind}: {line}{' && gunicorn mill.wsgi' if kind == 'web' else ''}\nw: celery -A mill worker"
    values = written(tmp_path, {**SITE, "Procfile": procfile})
    assert values.get("stack_app_build_commands", []) == [f"python -m django {name}" for name in build]
    assert "stack_app_release_commands" not in values


def test_the_migrations_keep_their_place_in_a_script(tmp_path):
    line = " && ".join(f"python manage.py {name}" for name in ("make_schemas", "migrate", "make_roles"))
    text = text_of(tmp_path, {**SITE, "Procfile": f"web: {line} && gunicorn mill.wsgi"})
    assert text.index("make_schemas") < text.index("django migrate") < text.index("make_roles")


@pytest.mark.parametrize(("script", "is_asked"), [("jobs", True), ("other", False)])
def test_a_command_of_the_project_before_its_worker_is_asked_about(tmp_path, script, is_asked):
    own = f'[project]\nname = "jobs"\ndependencies = ["celery"]\nscripts = {{{script} = "jobs.cli:main"}}\n'
    given = {**JOBS, "pyproject.toml": own, "Dockerfile": f"{IMAGE}CMD jobs bootstrap && {WORKER}"}
    assert any("must run `jobs bootstrap`" in row for row in said(tmp_path, given, "edit")) == is_asked


@pytest.mark.parametrize(
    ("folder", "procfile", "is_asked"),
    [("jobs", "", True), ("jobs", "release: python migrate.py", False), ("examples", "", False)],
)
def test_migrations_without_a_known_command_are_asked_about(tmp_path, folder, procfile, is_asked):
    given = {**PROJECT, f"{folder}/migrations/script.py.mako": "", "Procfile": procfile}
    assert any(f"migrations in {folder}/" in row for row in said(tmp_path, given, "edit")) == is_asked
