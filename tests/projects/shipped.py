"""Projects with the deployment files that people ship, each as its files."""

from __future__ import annotations

from tests.projects import django_project, flask_project

DOCKERFILE = """\
FROM python:3.12-slim
LABEL maintainer=ann
ENV PYTHONUNBUFFERED=1 PIP_NO_CACHE_DIR=1
RUN apt-get update && apt-get install -y --no-install-recommends gnupg gettext curl \\
  && apt-get clean && rm -rf /var/lib/apt/lists/*
WORKDIR /app
COPY . .
RUN pip install --no-cache-dir -r requirements.txt && useradd app
USER app
EXPOSE 8000
HEALTHCHECK CMD curl -f localhost:8000
ENTRYPOINT ["./entrypoint.sh"]
"""
DJANGO = {
    **django_project.FILES,
    "requirements.txt": "celery\ndjango\ngunicorn\npsycopg\n",
    "library/wsgi.py": 'import os\nos.environ.setdefault("DJANGO_SETTINGS_MODULE", "library.settings")\n',
    "library/settings.py": """\
import os, dj_database_url
SECRET_KEY = os.environ["DJANGO_SECRET_KEY"]
DEBUG = os.getenv("DEBUG", "True") == "True"
ALLOWED_HOSTS = os.environ["ALLOWED_HOSTS"].split(",")
DATABASES = {"default": dj_database_url.parse(os.environ["DATABASE_URL"])}
REDIS = os.getenv("REDIS_HOST", "localhost"), os.getenv("REDIS_PASSWORD"), os.getenv("REDIS_DB", "0")
KEYS = os.environ["STRIPE_KEY"], os.environ["MAIL_PASSWORD"], os.getenv("TOKEN_TTL"), os.getenv("TITLE")
""",
    ".env.example": "DATABASE_URL=postgres://shop:example@db/shop\nSTRIPE_KEY=sk_test\nSENTRY_DSN=\nTZ=UTC\n",
}
WORKER = "celery -A library worker"

PROJECTS = {
    "django": django_project.FILES,
    "flask": flask_project.FILES,
    "compose": {
        **DJANGO,
        "Dockerfile": DOCKERFILE,
        "entrypoint.sh": '#!/bin/sh\npython manage.py migrate\npython manage.py make_roles\nexec "$@"\n',
        "compose.yml": f"""\
x-app: &app
  build: .
  restart: unless-stopped
  depends_on: [db, redis]
  volumes: [media:/app/media]
  environment: {{REDIS_HOST: redis, TOKEN_TTL: 3600, TITLE: The library, MAIL_PASSWORD: example}}
services:
  web: {{<<: *app, command: gunicorn library.wsgi -b 0.0.0.0:8000 -w 4, ports: ["8000:8000"]}}
  worker: {{<<: *app, command: {WORKER} -l info -O fair -c 4}}
  Mail_Worker: {{<<: *app, command: {WORKER} -Q mails -P threads --max-tasks-per-child 5}}
  beat: {{<<: *app, command: celery -A library beat -l info}}
  inbox: {{<<: *app, command: python manage.py watch_inbox}}
  db: {{image: "postgres:17"}}
  redis: {{image: redis}}
""",
    },
    "systemd": {
        **DJANGO,
        "units/web.service": "[Service]\nUser=app\nExecStart=/srv/venv/bin/gunicorn library.wsgi\n",
        "units/Library Inbox_.service": "[Service]\nExecStart=python3 manage.py watch_inbox\n",
        "units/workers.service": "[Service]\nType=forking\nEnvironmentFile=/etc/library\n"
        "ExecStart=celery -A library multi start fast slow -Q:fast mails -Q:slow reports -c:fast 8\n",
    },
    "supervisord": {
        **flask_project.FILES,
        "requirements.txt": "flask\ncelery\nuwsgi\n",
        "events.py": "",
        "Dockerfile": DOCKERFILE,
        "entrypoint.sh": "#!/bin/sh\nflask db upgrade\nexec supervisord\n",
        "supervisord.conf": "".join(
            f"[program:{name}]\ncommand={command}\nstdout_logfile=/dev/stdout\nstdout_logfile_maxbytes=0\n"
            for name, command in (
                ("site", "uwsgi --ini uwsgi.ini"),
                ("web", "python events.py"),
                ("worker", "celery -A wsgi:celery worker --autoscale=4,1 --time-limit 60"),
                ("nginx", "nginx -g 'daemon off;'"),
            )
        ),
    },
    "heroku": {
        **DJANGO,
        "Procfile": f"release: python manage.py migrate\nweb: gunicorn library.wsgi\nworker: {WORKER} -B\n"
        "clock: python manage.py clock\n",
    },
}
