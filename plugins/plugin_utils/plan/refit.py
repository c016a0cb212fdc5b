"""Compares a host's plan from before the applications' trial imports with the one that follows from them."""

from __future__ import annotations

from typing import TypedDict

from ..schema.app_types import App


class Plan(TypedDict):
    """The keys of a host's plan, the variable `rabbitry_plan`, that `plan_differences` compares. make.py
    defines the whole plan.
    """

    apps: list[App]
    by_app: dict[str, dict[str, dict[str, object]]]
    rabbitmq: dict[str, object]
    redis: dict[str, object]


# Keys of an application that only go into stack.json.
DESCRIBED = ("changes", "client")


def plan_differences(before: Plan, after: Plan) -> dict[str, bool]:
    """Compare two plans of a host, and return for each of "roles", "settings" and "broker" whether it
    differs.

    `roles` is whatever a role is given, `settings` the applications' own files, with which they must be
    imported again, and `broker` what the roles rabbitmq and redis are given.
    """

    def applications(plan: Plan) -> list[dict[str, object]]:
        return [{key: value for key, value in app.items() if key not in DESCRIBED} for app in plan["apps"]]

    def settings(plan: Plan) -> list[object]:
        documents = [roles["celery_app"]["settings"] for roles in plan["by_app"].values()]
        return [*documents, *(app["results"] for app in plan["apps"])]

    return {
        "roles": applications(before) != applications(after),
        "settings": settings(before) != settings(after),
        "broker": any(before.get(role) != after.get(role) for role in ("rabbitmq", "redis")),
    }
