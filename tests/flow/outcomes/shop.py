"""An application of which one task in fifty fails, and one kind of task always."""

from celery import Celery

app = Celery("shop")
VERSION = 0


@app.task(name="shop.work")
def work(number, more):
    # Not at random: failures that come together by chance look like an outage, which excuses a release.
    if number % 50 == 7:
        raise TimeoutError("the partner does not answer")
    if number % 10 == 0:
        broken.delay()
    return number + more


@app.task(name="shop.broken")
def broken():
    raise NotImplementedError


@app.task(name="shop.check")
def check(version):
    assert version <= VERSION, f"version {VERSION} is too old"
