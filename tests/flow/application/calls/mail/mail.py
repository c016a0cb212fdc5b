"""An application with redbeat, pickled tasks and no result backend; as a program it adds an entry."""

import os

from celery import Celery

app = Celery("mail")
app.conf.update(
    task_serializer="pickle",
    accept_content=["pickle", "json"],
    beat_scheduler="redbeat.RedBeatScheduler",
    redbeat_redis_url=os.environ["RABBITRY_RESULT_BACKEND"],
    beat_schedule={"flush": {"task": "mail.kind", "schedule": 3}},
)


@app.task(name="mail.kind", bind=True)
def kind(self, word=""):
    return [word, type(self.backend).__name__, {1, 2}]


if __name__ == "__main__":
    from celery.schedules import crontab
    from redbeat import RedBeatSchedulerEntry

    yearly = crontab(minute=0, hour=0, day_of_month=1, month_of_year=1)
    RedBeatSchedulerEntry("yearly", "mail.kind", yearly, args=["new year"], app=app).save()
