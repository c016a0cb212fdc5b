"""What keeps a shell text from working everywhere: syntax beyond POSIX, faults of bash 3.2, GNU's options."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator

import tree_sitter_bash
from tree_sitter import Language, Node, Parser

from tests.macos import programs

PARSER = Parser(Language(tree_sitter_bash.language()))
# All kinds of nodes and all tokens that POSIX has. The parser knows bash, so any other one is an extension.
POSIX = """
    program comment command command_name word number string string_content raw_string concatenation list
    pipeline subshell compound_statement negated_command redirected_statement file_redirect file_descriptor
    heredoc_redirect heredoc_start heredoc_body heredoc_content heredoc_end variable_assignment
    variable_assignments variable_name special_variable_name simple_expansion expansion command_substitution
    arithmetic_expansion test_command test_operator binary_expression unary_expression
    parenthesized_expression if_statement elif_clause else_clause for_statement while_statement do_group
    case_statement case_item function_definition declaration_command unset_command extglob_pattern regex
    if then elif else fi for in while until do done case esac export readonly unset
    ; ;; & && | || ! ( ) { } [ ] " ` $ ${ $( $(( )) < > >> >| <& >& <&- >&- << <<- = != - + * ?
    :- := :? :+ # ## % %%
""".split()  # noqa: SIM905 - as a list it would take a hundred lines
# Built-in commands, and their options, that POSIX lacks or leaves open.
NOT_POSIX = re.compile(
    r"(source|mapfile|readarray|shopt|pushd|popd|disown|builtin|coproc)( |$)|let \S*[=+]|echo (-|.*\\\w)"
    r"|read (-r )?-(?!r )|set .*pipefail|(exec|wait|printf|type) -[a-z]|printf \S*%q|trap .* (ERR|DEBUG)$"
    r"|test .* == ",
)
BASH_VARIABLES = re.compile(r"BASH\w*|RANDOM|SECONDS|E?UID|HOSTNAME|OSTYPE|PIPESTATUS|FUNCNAME")


def faults(text: str) -> Iterator[str]:
    """Why dash or the bash 3.2 of a Mac would not run a text as today's bash does."""
    for node in _nodes(text):
        shown = node.text.decode()
        if node.is_error or node.is_missing:
            yield f"syntax error at `{shown[:40]}`"
            return
        if not _is_posix(node):
            yield f"`{shown[:40]}` is not POSIX"
        elif node.type == "variable_name" and BASH_VARIABLES.fullmatch(shown):
            yield f"only bash has the variable {shown}"
        elif why := _wrong_in_old_bash(node, shown):
            yield f"bash 3.2 {why}: `{shown[:40]}`"


def _is_posix(node: Node) -> bool:
    if node.type == "command":
        return not NOT_POSIX.match(" ".join(_words(node)))
    if node.type == "expansion":
        return not re.match(rb"\$\{![^}]", node.text)
    return node.type in POSIX or _is_inside(node, "arithmetic_expansion")


def _wrong_in_old_bash(node: Node, shown: str) -> str:
    """Each of these was seen with Apple's bash 3.2.57. It finds the end of `$(` without parsing the text."""
    if _is_inside(node, "command_substitution", b"$("):
        if node.type == "case_item" and not shown.startswith("("):
            return "ends `$(` at a pattern without an opening parenthesis"
        if node.type in ("comment", "heredoc_body") and re.search(r"""[()'"`]""", shown):
            return "counts the quotes and parentheses of a comment or here-document in `$(`"
        if node.type == "string" and _is_inside(node, "string") and re.search(r"(?<!\$)\{.*,.*\}", shown):
            return "expands braces in nested quotes"
    if node.type == "concatenation" and re.search(r"\{[^'\"]*,[^'\"]*\}", _unquoted(node)):
        return "expands braces, and dash does not"
    if node.type == "expansion" and shown in ("${@}", "${*}"):
        return "calls this unbound after `set -u`"
    if node.type == "command" and shown.startswith("command ."):
        return "ends when that file is missing"
    return ""


def refused_options(text: str) -> Iterator[str]:
    """The calls of programs that a Mac has, with options that it has not."""
    for node in _nodes(text):
        if node.type == "command":
            words = _words(node)
            words = words[1:] if words[:1] == ["sudo"] else words
            if words and programs.has(words[0]) and (why := programs.refusal(words)):
                yield why


def _words(command: Node) -> list[str]:
    def word(node: Node) -> str:
        try:
            return " ".join(shlex.split(node.text.decode()))
        except ValueError:  # quotes inside of a substitution
            return node.text.decode()

    named = (*command.children_by_field_name("name"), *command.children_by_field_name("argument"))
    return list(map(word, named))


def _unquoted(node: Node) -> str:
    return "".join(child.text.decode() if child.type == "word" else "x" for child in node.children)


def _is_inside(node: Node, kind: str, start: bytes = b"") -> bool:
    while node := node.parent:
        if node.type == kind and node.text.startswith(start):
            return True
    return False


def _nodes(text: str) -> Iterator[Node]:
    waiting = [PARSER.parse(text.encode()).root_node]
    while waiting:
        yield (node := waiting.pop())
        waiting += reversed(node.children)
