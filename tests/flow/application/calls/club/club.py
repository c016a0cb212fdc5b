"""The Celery object of the Django project; as a program it fills the table, as an administrator would."""

from datetime import UTC, datetime

from celery import Celery

app = Celery("club")
app.config_from_object("django.conf:settings", namespace="CELERY")


@app.task(name="club.greet")
def greet(name):
    return f"Hello, {name}"


@app.task(name="everywhere")
def everywhere():
    return "club"


if __name__ == "__main__":
    import django

    django.setup()
    from django_celery_beat import models

    def row(name, **fields):
        models.PeriodicTask.objects.create(name=name, task="club.greet", args='["Ada"]', **fields)

    seconds = models.IntervalSchedule.objects.create(every=3, period="seconds")
    then = datetime(2040, 1, 2, tzinfo=UTC)
    # Beat does not hold an entry whose hour is far from now.
    far = str((datetime.now(UTC).hour + 9 + 12) % 24)
    row("greeting", interval=seconds)
    row("off", interval=seconds, enabled=False)
    row("later", interval=seconds, start_time=then)
    row("one day", clocked=models.ClockedSchedule.objects.create(clocked_time=then), one_off=True)
    row("tokyo", crontab=models.CrontabSchedule.objects.create(minute="5", hour=far, timezone="Asia/Tokyo"))
