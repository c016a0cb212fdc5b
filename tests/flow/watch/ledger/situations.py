"""What can happen to a project. No situation says whether it is healthy: the ledger does."""

import os
import signal
from collections.abc import Callable
from dataclasses import dataclass, field


@dataclass(frozen=True)
class Situation:
    happen: Callable
    workers: tuple = ("-Q celery",)
    pools: tuple = ("prefork", "threads", "solo")
    processes: int = 1
    # Seconds from what has happened to the look; more than the thresholds.
    before_look: float = 20
    settings: dict = field(default_factory=dict)
    has_page: bool = False
    # With one, the schedule is in the table of django-celery-beat.
    time_zone: str = ""
    # Whether it happens to the whole broker.
    is_alone: bool = False


SITUATIONS = {}


def situation(**options):
    def register(happen):
        SITUATIONS[happen.__name__] = Situation(happen, **options)

    return register


@situation()
def an_idle_night(project):
    project.send(2)


@situation(before_look=0)
def a_burst_after_an_idle_night(project):
    project.pause(20)
    project.send(60, seconds=0.5)


@situation()
def a_backlog_that_drains(project):
    project.send(project.random.randint(90, 200), seconds=1)


@situation()
def long_tasks_with_others_behind(project):
    project.send(12, seconds=11)


@situation()
def countdowns(project):
    project.send(project.random.randint(10, 40), countdown=3600)


@situation(pools=("prefork", "threads"))
def a_slow_rate_limit(project):
    project.send(15, task="limited")


@situation(before_look=5)
def retries(project):
    project.send(30, task="flaky")


@situation(pools=("prefork", "threads"), processes=2)
def one_of_two_processes_hangs(project):
    project.cause("fetch")
    project.send(90, seconds=1)


@situation(workers=("-Q celery", "-Q celery"))
def two_workers_share_a_backlog(project):
    project.send(150, seconds=1)


@situation(before_look=0)
def new_code_during_a_backlog(project):
    project.send(90, seconds=1)
    project.pause(15)
    project.save_code()


@situation(before_look=0)
def quick_tasks_behind_long_ones(project):
    project.send(14, seconds=7)
    for _ in range(15):
        project.send(1)
        project.pause(2)


@situation()
def thousands_of_quick_tasks(project):
    project.send(3000, seconds=0.03)


# From here on `status` often looks for a cause. A backlog in the same round would end before its own look.
@situation()
def a_request_without_a_timeout(project):
    project.cause("fetch")
    project.send(project.random.randint(10, 50))


@situation(pools=("prefork", "threads"))
def a_deadlock_with_few_tasks_behind(project):
    project.cause("lock_twice")
    project.send(2)


@situation(pools=("prefork", "threads"))
def a_task_waits_for_its_subtask(project):
    project.cause("wait_for_subtask")
    project.send(10)


@situation()
def a_signal_handler_hangs(project):
    (project.folder / "handler-hangs").touch()
    project.send(10)


@situation(pools=("prefork",))
def the_pool_is_frozen(project):
    for pid in project.children(project.worker_pid()):
        os.kill(pid, signal.SIGSTOP)
    project.send(10)


@situation(before_look=65)
def the_worker_is_frozen(project):
    # In its first second a worker has no record yet, and its queue would only be "not checked".
    project.send(2)
    project.pause(5)
    os.kill(project.worker_pid(), signal.SIGSTOP)
    project.send(10)


@situation(before_look=6)
def the_worker_is_killed_in_a_task(project):
    pid = project.worker_pid()
    project.send(10, seconds=8)
    project.pause(3)
    for one in (pid, *project.children(pid)):
        os.kill(one, signal.SIGKILL)


@situation(pools=("prefork", "threads"))
def the_consumer_was_cancelled(project):
    assert project.app.control.cancel_consumer("celery", reply=True, timeout=30, limit=1)
    project.pause(2)
    project.send(5)


@situation(before_look=6)
def a_routed_queue_has_no_worker(project):
    project.send(1, queue="reports", by_worker=True)


@situation(before_look=6)
def a_misspelt_queue(project):
    project.send(2, queue="celerry", by_worker=True, priority=project.random.choice((0, 6)))


@situation(workers=("-Q celery", "-Q mails"))
def one_queue_hangs_and_another_moves(project):
    project.cause("fetch", queue="mails")
    project.send(10, queue="mails")
    project.send(90, seconds=1)


@situation(workers=("-Q celery,mails", "-Q celery"), pools=("prefork",))
def a_hanging_worker_keeps_what_it_has_reserved(project):
    project.cause("fetch", queue="mails")
    project.send(30, seconds=0.2)


@situation()
def a_forgotten_worker_of_another_project(project):
    project.start_stranger()
    project.send(20)


@situation(before_look=0, is_alone=True)
def the_broker_blocks_senders(project):
    project.send(1)
    project.block_senders()
    project.pause(3)
    project.send(1)


@situation(
    workers=("-Q celery", "-Q celery"),
    pools=("prefork",),
    settings={"broker_transport_options": {"visibility_timeout": 5}},
    before_look=0,
)
def a_countdown_beyond_the_visibility_timeout(project):
    # kombu looks for such tasks every 100 s.
    project.send(3, countdown=115)
    project.pause(125)


def in_table(seconds, **more):
    schedule = {"cleanup": {"task": "shop.periodic", "schedule": seconds}}
    return {
        "beat_schedule": schedule,
        "beat_scheduler": "django_celery_beat.schedulers:DatabaseScheduler",
        **more,
    }


@situation(settings=in_table(40), time_zone="UTC", before_look=10)
def beat_restarts_more_often_than_an_interval(project):
    # The finding needs two records of beat that are 100 seconds apart, and a slow start may write none.
    for _ in range(8):
        project.restart_beat()
        project.pause(22)
    project.restart_beat()


@situation(settings=in_table(10), time_zone="UTC", before_look=90)
def beat_restarts_once(project):
    project.pause(25)
    project.restart_beat()


@situation(settings=in_table(15, timezone="Asia/Shanghai"), time_zone="Asia/Shanghai", before_look=120)
def a_table_without_time_zones(project):
    pass


@situation(
    settings={
        **in_table(5),
        "beat_schedule": {"cleanup": {"task": "shop.periodic", "schedule": 5, "note": ""}},
    },
    time_zone="UTC",
    before_look=40,
)
def the_table_refuses_an_entry(project):
    pass


@situation(settings={"beat_schedule": in_table(5)["beat_schedule"]}, before_look=45)
def beat_crashes(project):
    (project.folder / "beat-crashes").touch()


@situation(has_page=True)
def the_web_server_is_killed(project):
    (project.folder / "page").write_text("200 OK")
    assert project.until(lambda: project.page() == 200, 60)
    pid, _ = project.lines("servers")[-1]
    for one in (pid, *project.children(pid)):
        os.kill(one, signal.SIGKILL)


@situation(has_page=True, before_look=10)
def each_page_fails(project):
    """The application misses a file, at which gunicorn hangs up."""


@situation(has_page=True, before_look=10)
def each_page_answers_500(project):
    (project.folder / "page").write_text("500 Internal Server Error")


@situation(has_page=True, before_look=10)
def a_site_without_a_front_page(project):
    (project.folder / "page").write_text("404 Not Found")
