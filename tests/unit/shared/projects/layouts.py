"""Small projects of the shapes that people bring, each as its files."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from rabbitry.detect.parsing.source_files import SourceFiles

DJANGO = {
    "manage.py": """
import os
if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "mill.settings")
    from django.core.management import execute_from_command_line
""",
    "mill/__init__.py": "from .celery import app as celery_app\n",
    "mill/celery.py": """
import os
from celery import Celery
os.environ.setdefault("DJANGO_SETTINGS_MODULE", "mill.settings")
app = Celery("mill")
app.autodiscover_tasks()
""",
    "mill/settings.py": 'SECRET_KEY = "dev"\nINSTALLED_APPS = ["flour"]\n',
    "flour/__init__.py": "",
    "flour/tasks.py": 'import os\nSIEVE = os.environ["SIEVE"]\n',
    "requirements.txt": "django>=5\ncelery\n",
}

SETTINGS_BY_PLACE = {
    "manage.py": DJANGO["manage.py"].replace("mill.settings", "config.settings.local"),
    "config/__init__.py": "from .celery_app import app as celery_app\n",
    "config/celery_app.py": DJANGO["mill/celery.py"].replace("mill.settings", "config.settings.local"),
    "config/settings/__init__.py": "",
    "config/settings/base.py": """
import environ
env = environ.Env(STRICT=(bool, True))
DEBUG = env.bool("DJANGO_DEBUG", False)
STRICT = env("STRICT")
REDIS_URL = env("REDIS_URL", default="redis://localhost:6379/0")
DATABASES = {"default": env.db("DATABASE_URL", default="postgres:///mill")}
CELERY_BROKER_URL = REDIS_URL
""",
    "config/settings/local.py": "from .base import *\n",
    "config/settings/production.py": """
from .base import *
from .base import env
SECRET_KEY = env("DJANGO_SECRET_KEY")
ADMIN_URL = env("DJANGO_ADMIN_URL")
""",
    "requirements/base.txt": "celery==5.5.3\npsycopg[c]==3.2.9\n",
    "requirements/local.txt": "-r base.txt\npython-magic\n",
    "requirements/production.txt": "-r base.txt\nwhitenoise\n",
}

FLASK = {
    "make_celery.py": """
from notes import create_app
flask_app = create_app()
celery_app = flask_app.extensions["celery"]
""",
    "src/notes/__init__.py": """
import os
from celery import Celery
def create_app():
    app = Flask(__name__)
    app.config.from_mapping(SECRET_KEY=os.environ["NOTES_KEY"], MAIL=os.environ["MAIL_SERVER"])
    celery_init_app(app)
    return app
def celery_init_app(app):
    celery_app = Celery(app.name)
    app.extensions["celery"] = celery_app
    return celery_app
""",
    "src/notes/tasks.py": "from celery import shared_task\n",
    "pyproject.toml": '[project]\nname = "notes"\ndependencies = ["flask", "celery"]\n[build-system]\n',
}


def laid(root: Path, given: Mapping[str, str]) -> SourceFiles:
    """The project's files, written below a folder."""
    for name, text in given.items():
        path = root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
    return SourceFiles.below(root)


def moved(given: Mapping[str, str], folder: str) -> dict[str, str]:
    """The same project in a folder of another one."""
    return {f"{folder}/{name}": text for name, text in given.items()}
