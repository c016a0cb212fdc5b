"""The features of RabbitMQ that Celery before 5.7 uses, and that RabbitMQ denies by default since 4.3."""

# Without it no worker connects.
TRANSIENT_QUEUES = "transient_nonexcl_queues"
# Without the second, tasks wait behind countdown tasks.
FEATURES = (TRANSIENT_QUEUES, "global_qos")
# The statistics of the management API, which RabbitMQ has announced to deny too.
STATISTICS = "management_metrics_collection"
LINES = tuple(f"deprecated_features.permit.{name} = true" for name in FEATURES)
PERMIT = f"add `{LINES[0]}` and `{LINES[1]}` to the rabbitmq.conf of each node, and restart RabbitMQ"
