"""Finds tasks that wait in RabbitMQ's queues, and leaves them there."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from rabbitry.connections import connect
from rabbitry.errors import StackError
from rabbitry.messages import called
from rabbitry.messages.dead_letters import LOCK
from rabbitry.messages.found import DEAD, DELAYED, DELAYS, WAITING, Found, destination, matches_task
from rabbitry.messages.held import Held, connected, has_delivery_limit, spare_memory
from rabbitry.messages.search import Search, Unsearched
from rabbitry.messages.signals import signals_deferred
from rabbitry.messages.task_message import TaskMessage, seconds
from rabbitry.servers.clients import Clients
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import BROKER, App, Stack

# A virtual host and the name of a queue in it.
Queue = tuple[str, str]
# Erlang, since RabbitMQ's own command `peek` shows one message only. To take messages and to give them back
# would count as deliveries, and too many of these make a dead letter. The look goes towards the oldest
# message: in the other direction it would miss those that move up while workers take tasks. After five
# seconds it answers with the place that each queue goes on from; -1 if the queue gave no answer.
LOOK = """
End = erlang:monotonic_time(second) + 5,
Text = fun(Value) when is_binary(Value) -> base64:encode(Value); (_) -> <<>> end,
Look = fun Next(_, 0, Found) -> {0, Found};
    Next(Queue, Place, Found) ->
        case erlang:monotonic_time(second) < End andalso (catch rabbit_quorum_queue:peek(Place, Queue)) of
            false -> {Place, Found};
            {ok, Message} ->
                Header = fun(Name) -> case proplists:get_value(<<"header.", Name/binary>>, Message) of
                    Value when is_binary(Value) -> Value; _ -> <<>> end end,
                Id = Header(<<"id">>), Task = Header(<<"task">>),
                [Key | _] = proplists:get_value(<<"routing_keys">>, Message, []) ++ [<<>>],
                Next(Queue, Place - 1, case Id =:= WANTED orelse binary:match(Task, WANTED) =/= nomatch of
                    true -> [#{id => Text(Id), task => Text(Task), key => Text(Key),
                               eta => Text(Header(<<"eta">>)), args => Text(Header(<<"argsrepr">>))} | Found];
                    false -> Found
                end);
            {error, no_message_at_pos} -> Next(Queue, Place - 1, Found);
            _ -> {-1, Found}
        end end,
[begin
    {Length, {Left, Tasks}} = case catch rabbit_fifo_client:stat(amqqueue:get_pid(Queue), 10000) of
        {ok, Ready, _} -> {Ready, Look(Queue, min(Ready, From), [])};
        _ -> {0, {-1, []}}
    end,
    #{vhost => Text(Vhost), queue => Text(Name), length => Length, left => Left, tasks => Tasks}
 end || Vhost <- [VHOSTS], Queue <- rabbit_amqqueue:list(Vhost),
    amqqueue:get_type(Queue) =:= rabbit_quorum_queue,
    Name <- [element(4, amqqueue:get_name(Queue))],
    From <- [proplists:get_value({Vhost, Name}, [PLACES], DEPTH)], From > 0].
"""


def in_rabbitmq(
    environment: Environment, stack: Stack, applications: Sequence[Clients], search: Search
) -> None:
    """Search the RabbitMQ queues of all applications for waiting tasks, and add the matches to `search`."""
    # The look into quorum queues takes root, and a task that `call` has seen end waits in none.
    if any((found := called.read(application, search.wanted)) and found.end for application in applications):
        return
    if stack.found:
        why = "reading them needs RabbitMQ's management API or its host, and Rabbitry is a guest there"
        search.unsearched.append(Unsearched(stack.app.name, "queues", why))
        return
    if BROKER in stack.managed:
        why = "RabbitMQ is managed, and reading queues needs access to the broker's host"
        search.unsearched += [Unsearched(app.name, "quorum queues", why) for app in stack.apps]
    else:
        # The clients know a broker that answers.
        in_quorum_queues(environment, replace(applications[0].stack, apps=stack.apps), search)
    for clients in applications:
        in_classic_queues(clients, search)


def in_quorum_queues(environment: Environment, stack: Stack, search: Search) -> None:
    """Search the oldest `search.depth` messages of each quorum queue, and add the matches to `search`."""
    apps = {app.vhost: app for app in stack.apps}
    places: dict[Queue, int] = {}
    depth = search.depth
    while depth or places:
        search.tell("Queues" + (f": {sum(places.values()):,} messages left" if not depth else ""))
        answer = _evaluate(environment, stack, peek_expression(list(apps), search.wanted, places, depth))
        places = {}
        for queue in answer:
            app, name = apps[_text(queue["vhost"])], _text(queue["queue"])
            for task in reversed(queue["tasks"]):
                search.add(_read(app, name, task), newest_first=True)
            if queue["left"] < 0:
                search.unsearched.append(Unsearched(app.name, f"queue {name}", "the queue gave no answer"))
            elif depth:
                search.note_length(app.name, name, min(depth, queue["length"]), queue["length"])
            if queue["left"] > 0:
                places[app.vhost, name] = queue["left"]
        depth = 0


def _evaluate(environment: Environment, stack: Stack, expression: str) -> Any:
    argv = ["rabbitmqctl", "--quiet", "--formatter=json", "eval", expression]
    host = stack.host(stack.broker_endpoint.on)
    output = connect.to(environment, stack, host).server_output(BROKER, argv)
    try:
        # A warning may follow.
        return json.JSONDecoder().raw_decode(output.lstrip())[0]["value"]
    except ValueError as error:
        message = f"`rabbitmqctl` gave no usable answer on {host.name}"
        raise StackError(message, "./inv doctor", output.splitlines()[-15:]) from error


def peek_expression(vhosts: Sequence[str], wanted: str, places: Mapping[Queue, int], depth: int) -> str:
    """Return the Erlang code for `rabbitmqctl eval` that searches quorum queues without taking messages. It
    goes towards the oldest message, from the queue's position in `places`, or else from `depth`.
    """
    values = {
        "DEPTH": str(depth),
        "PLACES": ", ".join(
            f"{{{{{_binary(vhost)}, {_binary(name)}}}, {place}}}" for (vhost, name), place in places.items()
        ),
        "WANTED": _binary(wanted),
        "VHOSTS": ", ".join(map(_binary, vhosts)),
    }
    return re.sub("|".join(values), lambda match: values[match[0]], LOOK)


def _read(app: App, queue: str, task: Mapping[str, str]) -> Found:
    """Convert a task in the answer of `peek_expression` to a Found. Its texts are in base64, so that the
    broker's locale cannot spoil them.
    """
    texts = {name: _text(value) for name, value in task.items()}
    headers = {"id": texts["id"], "task": texts["task"], "eta": texts["eta"], "argsrepr": texts["args"]}
    return _found(app, queue, texts["key"], TaskMessage(headers, {}, b""))


def _text(value: str) -> str:
    return base64.b64decode(value).decode(errors="replace")


def in_classic_queues(clients: Clients, search: Search) -> None:
    """Search the oldest `search.depth` messages of each of the application's classic queues, and add the
    matches to `search`.

    Their messages must be fetched to be seen: so a queue that may be another program's is left alone.
    """
    from amqp.exceptions import ChannelError

    app = clients.stack.app
    if clients.stack.endpoints.management is None:
        search.unsearched.append(Unsearched(app.name, "classic queues", "`stack_broker_api_url` is empty"))
        return
    queues = clients.management(f"queues/{app.path}?disable_stats=true&enable_queue_totals=true")
    if any(queue["name"] == LOCK for queue in queues):
        search.unsearched.append(Unsearched(app.name, "dead letters", "another process holds them"))
    # LavinMQ has one type, and does not name it.
    classic = [
        queue for queue in queues if queue.get("type", "classic") == "classic" and not queue.get("exclusive")
    ]
    with connected(clients) as connection:
        for queue in classic:
            try:
                if queue["name"] not in (*app.queues, *app.further_queues, app.dead_letters):
                    why = "the application does not name it" if queue.get("messages") else ""
                elif why := "" if search.is_deliberate else _harm(connection, queue):
                    search.has_spared = True
                else:
                    _in_classic_queue(clients, Held(connection, queue["name"]), search)
            except ChannelError as error:
                why = str(error.reply_text)
            if why:
                search.unsearched.append(Unsearched(app.name, f"queue {queue['name']}", why))


def _harm(connection: Any, queue: Mapping[str, Any]) -> str:
    """What fetching a queue's messages would do to them, beside marking them as redelivered; else ""."""
    with connection.channel() as channel:
        _, waiting, consumers = channel.queue_declare(queue["name"], passive=True)
    if waiting and consumers:
        return "its workers would run later tasks first, while the search holds the oldest"
    return "each search counts towards its delivery limit" if waiting and has_delivery_limit(queue) else ""


def _in_classic_queue(clients: Clients, held: Held, search: Search) -> None:
    app = clients.stack.app
    with signals_deferred() as signals:
        try:
            for _, message in held.take(spare_memory(clients), search.depth):
                if signals:
                    break
                if matches_task(search.wanted, message.id, message.task):
                    search.add(_found(app, held.queue, held.queue, message))
                if held.seen % 100 == 1:
                    search.tell(f"Queue {held.queue}: {held.seen:,} of {held.total:,}")
        finally:
            held.give_back()
    search.note_length(app.name, held.queue, held.seen, held.total, held.is_full)
    search.fetched += held.seen


def _found(app: App, queue: str, key: str, message: TaskMessage) -> Found:
    """Convert a `message` in `queue`, with the routing key `key`, to a Found. A delayed task is listed under
    the queue that it will reach.
    """
    delayed = queue.startswith(DELAYS)
    state = DELAYED if delayed else DEAD if queue == app.dead_letters else WAITING
    return Found(
        app=app.name,
        id=message.id,
        task=message.task,
        state=state,
        where=destination(key) if delayed else queue,
        time=seconds(message.headers.get("eta")) if delayed else 0.0,
        args=str(message.headers.get("argsrepr") or ""),
    )


def _binary(text: str) -> str:
    """An Erlang binary, written as numbers so that no character needs quoting."""
    return f"<<{','.join(map(str, text.encode()))}>>"
