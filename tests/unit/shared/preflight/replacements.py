"""Asks preflight whether a source may replace the release that is running."""

from __future__ import annotations

from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import replacement
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.replacement import Replacement, Verdict


def judge(
    running, source, *, is_local=False, refused=(), earlier=(), deploys=False, any_commit=False, **more
) -> Verdict:
    in_use = running and {
        "release": running.checksums[0],
        "origin": running.origin,
        "refused": refused,
        "earlier": earlier,
        "dotenv": [entry.name for entry in running.entries if entry.name == ".env"],
    }
    one = Replacement(
        app={"name": "", "exclude": source.exclude},
        host="web1",
        source=source,
        in_use=in_use,
        is_local=is_local,
    )
    return replacement.judge({"app": one}, deploys=deploys, any_commit=any_commit, **more)
