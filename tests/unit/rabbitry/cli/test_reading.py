"""`help PAGE` prints a page as a browser shows it."""

from __future__ import annotations

import pytest

from rabbitry.cli import reading


@pytest.mark.parametrize(
    ("page", "kept"),
    [
        ("ports.md", "without TLS.\n\n| port |"),
        ("variables.md", "# Variables\n\nYou configure"),
        ("rabbitmq/erlang_incompatible", "on PATH.\n\n| RabbitMQ,"),
    ],
)
def test_the_comments_for_render_are_left_out(page, kept, capsys):
    assert reading.print_page([page], ())
    printed = capsys.readouterr().out
    assert "<!--" not in printed and "|\n\n" in printed + "\n" and kept in printed
