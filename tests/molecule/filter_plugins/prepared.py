"""What the plan computes under `up`, for prepare_stack.yml; our own filters for it are deprecated."""

from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_topology import celery_topology
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.urls import redis_url


class FilterModule:
    def filters(self):
        return {"prepared_topology": celery_topology, "prepared_redis_url": redis_url}
