#!/bin/sh
# Empty places for the situations: a Redis with a database for each, and a virtual host for each in RabbitMQ.
set -eu
redis-cli -p 6390 flushall 2>/dev/null || redis-server --port 6390 --bind 127.0.0.1 --databases 40 --save '' --dir /tmp --daemonize yes
rabbitmqctl -q eval '
  rabbit_auth_backend_internal:exists(<<"ledger">>) orelse rabbit_auth_backend_internal:add_user(<<"ledger">>, <<"ledger">>, <<"test">>),
  rabbit_auth_backend_internal:set_tags(<<"ledger">>, [monitoring], <<"test">>),
  [begin
    Name = list_to_binary("ledger" ++ integer_to_list(Number)),
    rabbit_vhost:exists(Name) andalso rabbit_vhost:delete(Name, <<"test">>),
    rabbit_vhost:add(Name, <<"test">>),
    rabbit_auth_backend_internal:set_permissions(<<"ledger">>, Name, <<".*">>, <<".*">>, <<".*">>, <<"test">>)
  end || Number <- lists:seq(0, 39)], ok.'
