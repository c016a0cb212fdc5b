"""The command `restart`: restarts services in their start order and proves that the stack works again."""

from __future__ import annotations

from rabbitry import report
from rabbitry.connections import connect
from rabbitry.dev_shared import dev_lock
from rabbitry.errors import Fault, StackError
from rabbitry.hosts import restart_order, services
from rabbitry.hosts.planned_stops import alerts_silenced
from rabbitry.projects import scope
from rabbitry.smoke import programs
from rabbitry.smoke.proof import prove
from rabbitry.stack import absent
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Host, Stack


def restart(environment: Environment, service: str = "") -> None:
    """Restart one service, or all services without a name.

    Workers and programs restart one by one, each when the last one is ready again; if one cannot start, the
    others stay as they are. Before RabbitMQ or Redis restarts, the workers finish their tasks and stop; they
    start again after it.

    --service, -s: only services whose name contains this text; you can omit `--service` itself
    """
    stack = Stack.load(environment.stack)
    stack = stack.without(absent.left_out(environment))
    if environment.project and not service and not stack.only(environment.app()).app.services:
        scope.refuse_beside_others(environment, stack, "restart", "restart the servers")
    chosen, kept = restart_order.keep_majorities(stack, services.choose(stack, service, environment.app()))
    if not chosen:
        raise StackError.of(kept)
    report.warnings(kept)
    order = restart_order.order(stack, chosen)
    for app in filter(None, (stack.app_of(name) for _, name in order.restarts)):
        dev_lock.refuse(environment, "restart", app.name)
    hosts = {host.name: connect.to(environment, stack, host) for host, _ in order.restarts}
    connect.enter(list(hosts.values()))

    def where(host: Host) -> str:
        return f" on {host.name}" if len(hosts) > 1 else ""

    # Each of these must be ready before the next one stops, so that another one works meanwhile.
    workers = {worker.service for app in stack.apps for worker in app.workers}
    awaited = workers | {program.service for app in stack.apps for program in app.programs}
    warnings: list[Fault] = []
    stopping = [(hosts[host.name], name) for host, names in order.stops for name in names if name in workers]
    with report.progress() as progress:
        # While everything still runs, so that tasks flow meanwhile.
        for connection, name in stopping:
            progress.tell(f"Wait for the tasks of {name}")
            connection.finish_tasks(name, stops=False)
    with alerts_silenced(environment, stack, "restart"), report.progress() as progress:
        try:
            for host, names in order.stops:
                with progress.step(f"Stop the clients{where(host)}") as phase:
                    for name in (name for name in names if name in workers):
                        warnings += hosts[host.name].finish_tasks(name, stops=True)
                    hosts[host.name].stop(names)
                    phase.changed = len(names)
            for host, name in order.restarts:
                with progress.step(f"Restart {name}{where(host)}") as phase:
                    # Workers that were stopped for a server start side by side, since none takes tasks.
                    if name in awaited and not order.stops:
                        warnings += hosts[host.name].restart_worker(name)
                    else:
                        hosts[host.name].restart(name)
                    phase.changed = 1
        except BaseException:
            if order.stops:
                report.warnings([Fault("`restart` has left services stopped", "./inv up")])
            raise
        finally:
            report.warnings(warnings)
        if order.stops:
            with progress.step("Wait for the workers"):
                for host, name in order.restarts:
                    if name in awaited:
                        hosts[host.name].restart_worker(name, only_wait=True)
        result = prove(environment, scope.stack_for_command(environment, stack), progress)
        started = {(host.name, name) for host, name in order.restarts}
        pages = programs.check(environment, stack, progress, started)
    result.print_if_unproven()
    programs.print_pages(pages)
