"""Formats a page of Markdown for a terminal or a pipe."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from markdown_it import MarkdownIt
from markdown_it.tree import SyntaxTreeNode as Node

from rabbitry import report
from rabbitry.terminal_text import wrapped

# Longer lines of prose are hard to read.
WIDEST = 100
# The elements that say nothing in a terminal: comments for `./inv render`, pictures and rules.
LEFT_OUT = ("html_block", "image", "hr")


def formatted(page: str, way_to: Callable[[str], str] = lambda address: address) -> str:
    """The page with wrapped paragraphs and aligned tables; blocks of code stay as they are.

    `way_to` turns a link's address into what is printed behind its words, which may be nothing.
    """
    tree = Node(MarkdownIt("commonmark").enable("table").parse(page))
    return "\n".join(_Page(way_to).blocks(tree.children, min(report.width(), WIDEST)))


@dataclass(frozen=True)
class _Page:
    way_to: Callable[[str], str]

    def blocks(self, nodes: Sequence[Node], width: int) -> list[str]:
        parts = [lines for node in nodes if (lines := self.block(node, width))]
        return [line for lines in parts for line in ("", *lines)][1:]

    def block(self, node: Node, width: int) -> list[str]:
        match node.type:
            case "heading":
                lines = wrapped(self.words(node), width, "")
                rule = ("=" if node.tag == "h1" else "-") * max(map(len, lines))
                return [*(report.paint(line, "bold") for line in lines), report.paint(rule, "dim")]
            case "fence" | "code_block":
                return [line and report.paint(line, "cyan") for line in node.content.splitlines()]
            case "bullet_list" | "ordered_list":
                return self.items(node, width)
            case "table":
                rows = [row for part in node.children for row in part.children]
                return _table([[self.words(cell) for cell in row.children] for row in rows], width)
            case _:
                return wrapped(words, width, "") if (words := self.words(node).strip()) else []

    def items(self, node: Node, width: int) -> list[str]:
        lines = []
        for item in node.children:
            mark = f"{item.info}. " if node.type == "ordered_list" else "- "
            first, *more = self.blocks(item.children, width - len(mark)) or [""]
            lines += [mark + first, *(line and " " * len(mark) + line for line in more)]
        return lines

    def words(self, node: Node) -> str:
        if node.type in LEFT_OUT:
            return ""
        if node.type == "code_inline":
            return f"`{node.content}`"
        if not node.children:
            return node.content or " "
        words = "".join(map(self.words, node.children))
        way = self.way_to(str(node.attrs["href"])) if node.type == "link" else ""
        return f"{words} ({way})" if way else words


def _table(rows: Sequence[Sequence[str]], width: int) -> list[str]:
    """Aligned columns if they fit; else each row as its first cell, with the others below it."""
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    head, *body = rows
    if sum(widths) + 2 * (len(widths) - 1) <= width:
        top, *lines = ("  ".join(map(str.ljust, row, widths)).rstrip() for row in rows)
        return [report.paint(top, "bold"), *lines] if top else lines
    lines = [report.paint(f"{head[0]}:", "dim")] if head[0].strip() else []
    for first, *others in body:
        lines += [report.paint(line, "bold") for line in wrapped(first, width, "")]
        for name, cell in zip(head[1:], others, strict=True):
            if cell.strip():
                lines += wrapped(f"    {name}: {cell}" if name.strip() else f"    {cell}", width)
    return lines
