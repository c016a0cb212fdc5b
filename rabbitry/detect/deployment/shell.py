"""Follows a start command through the project's shell scripts, and lists the commands that it would run."""

from __future__ import annotations

import fnmatch
import posixpath
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import PurePosixPath

import tree_sitter_bash
from tree_sitter import Language, Node, Parser

from rabbitry.detect.deployment import dotenv, shell_words
from rabbitry.detect.deployment.process import Command, Place, Stated
from rabbitry.detect.parsing.source_files import SourceFiles

BASH = Language(tree_sitter_bash.language())
SHELLS = {"ash", "bash", "dash", "sh", "zsh"}
SERVERS = {"daphne", "granian", "gunicorn", "hypercorn", "uvicorn", "waitress-serve"}
# Programs that are looked for among the words of a wrapper.
KNOWN = re.compile(
    "|".join(
        [*SHELLS, *SERVERS, r"(python|pip)[\d.]*|manage\.py|django-admin|celery|alembic|aerich|flask|fastapi"]
    )
)
# Programs that run the command in their arguments.
WRAPPER = re.compile(
    r"(uv|poetry|pipenv|pdm|hatch|rye|conda|doppler|dotenv) run\b|(docker|docker-compose) .*\b(run|exec)\b"
    r"|(exec|env|nohup|nice|time|sudo|gosu|su-exec|tini|dumb-init|dockerize|newrelic-admin|ddtrace-run"
    r"|opentelemetry-instrument|watchmedo|watchfiles|wait[-_]?for\S*|start-pgbouncer\S*) "
)
BRANCHES = ("elif_clause", "else_clause", "case_item")
ASSIGNMENT = re.compile(r"[A-Za-z_]\w*=")
# Names of scripts that only set variables, which may be secrets.
PRIVATE = re.compile(r"env|secret|credential", re.I)
# Scripts and functions that call each other are followed this deep, and for this many commands in all.
DEEPEST, MOST = 8, 5000

# True, False, or None for what the files do not decide.
Truth = bool | None


@dataclass
class Shell:
    """Simulates a shell on a project's scripts, and collects in `found` the commands that would run.

    `line` is where a command line stands in `file`, 0 for a whole script. `caller` gave the `arguments`.
    """

    files: SourceFiles
    file: PurePosixPath
    place: Place
    variables: dict[str, Stated] = field(default_factory=dict)
    line: int = 0
    arguments: Sequence[str] = ()
    caller: tuple[PurePosixPath, int] | None = None
    is_certain: bool = True
    has_ended: bool = False
    depth: int = 0
    functions: dict[str, Node] = field(default_factory=dict)
    found: list[Command] = field(default_factory=list)
    steps: Iterator[int] = field(default_factory=lambda: iter(range(MOST, 0, -1)))

    def read(self, text: str) -> list[Command]:
        """Simulate the shell code `text`, and return all commands found so far."""
        try:
            self._follow(Parser(BASH).parse(f"{text}\n".encode(errors="replace")).root_node, self.is_certain)
        except RecursionError:
            self.files.unreadable[self.file] = "its commands are nested too deeply"
        return self.found

    def start(self, words: Sequence[str]) -> list[Command]:
        """Simulate the command `words`, entering any script that it calls; return all commands
        found so far.
        """
        self._call(list(words), self.is_certain, self.file, self.line)
        return self.found

    def _words(self, nodes: Iterable[Node]) -> list[str]:
        words = [_text(node) for node in nodes if not node.type.endswith("_redirect")]
        return shell_words.expanded(words, texts(self.variables), self.arguments)

    def _follow(self, node: Node, is_certain: bool, success: Truth = True) -> Truth:
        """Simulate a shell statement and return whether it succeeds, None if unknown. `is_certain` says that
        it always runs; `success` is the result to assume for a program.
        """
        if self.has_ended or self.depth > DEEPEST:
            return None
        match node.type, node.children:
            case "test_command", _:
                return _test(shell_words.words_of(_text(node), texts(self.variables), self.arguments))
            case "command", [name, *_] if _text(name) == "test":
                return _test(self._words(node.children))
            case "command" | "declaration_command" | "variable_assignment", _:
                known = len(self.found)
                self._command(node, is_certain)
                if len(self.found) > known and _is_background(node):
                    self.found[-1] = replace(self.found[-1], is_background=True)
                return success
            case "list", [left, operator, *_, right]:
                result, is_and = self._follow(left, is_certain, success), operator.type == "&&"
                # What follows `||` runs if a program fails, which may always happen.
                if result is (not is_and) and (is_and or left.type == "test_command"):
                    return result
                following = self._follow(right, is_certain and result is is_and, success)
                return following if result is is_and else result or None
            case "function_definition", [*_, body]:
                self.functions[_text(node.named_children[0])] = body
            case "if_statement" | "case_statement", _:
                self._branches(node, is_certain)
            case kind, children:
                if kind == "ERROR" and not self.line:
                    self.files.unreadable[self.file] = f"line {node.start_point[0] + 1} is not understood"
                is_once = kind not in ("ERROR", "while_statement", "for_statement", "c_style_for_statement")
                for child in children:
                    self._follow(child, is_certain and is_once, success)
        return success

    def _branches(self, node: Node, is_certain: bool) -> None:
        """Simulate each branch of an `if` or `case` that may run; `is_certain`: the statement always runs."""
        subject = "".join(self._words(node.children_by_field_name("value")))
        branches = [child for child in node.children if child.type in BRANCHES]
        for branch in [node, *branches] if node.type == "if_statement" else branches:
            body = [child for child in branch.children if child.type not in BRANCHES]
            holds: Truth = True
            if branch.type == "case_item":
                patterns = self._words(branch.children_by_field_name("value"))
                holds = (
                    None if "$" in subject else any(fnmatch.fnmatchcase(subject, form) for form in patterns)
                )
            elif (then := _index("then", [child.type for child in body])) is not None:
                for test in (child for child in body[:then] if child.is_named):
                    holds = self._follow(test, is_certain, None)
                body = body[then:]
            is_certain = is_certain and holds is not None
            for child in body if holds is not False else ():
                self._follow(child, is_certain)
            if holds:
                return

    def _command(self, node: Node, is_certain: bool) -> None:
        words = self._words([node] if node.type == "variable_assignment" else node.children)
        if not next(self.steps, 0):
            self.files.unreadable[self.file] = f"it runs more than {MOST} commands"
            self.has_ended = True
        elif words[:1] in (["exit"], ["return"]):
            self.has_ended = is_certain
        else:
            # The command that a script is given stands in the file of its caller.
            is_passed_on = re.fullmatch(r'(exec )?"?\$\{?@\}?"?', _text(node))
            file, line = self.caller if is_passed_on and self.caller else (self.file, self.line)
            self._call(words, is_certain, file, line or node.start_point[0] + 1)

    def _call(self, words: list[str], is_certain: bool, file: PurePosixPath, line: int) -> None:
        if words[:1] in (["export"], ["readonly"], ["local"], ["declare"]):
            words = [word for word in words if ASSIGNMENT.match(word)]
        words, assignments, wrappers = self._unwrapped(words)
        # A value that is set only under some condition is not known.
        assigned = {
            name: Stated(text if is_certain or words else f"${{{name}}}", file, line)
            for name, text in assignments.items()
        }
        variables = {**self.variables, **assigned}
        if not words:
            self.variables.update(assigned)
            return
        inner = replace(self, variables=variables, is_certain=is_certain, depth=self.depth + 1)
        program, rest = posixpath.basename(words[0]), words[1:]
        called = words[1 + (_index("[^-].*", rest) or 0) :] if program in SHELLS else words
        if program == "cd":
            self.place = self.place.moved(rest[0]) if rest and "$" not in rest[0] else self.place
        elif program == "shift":
            self.arguments = self.arguments[1:]
        elif program in self.functions:
            replace(inner, arguments=rest)._follow(self.functions[program], is_certain)
        elif program in SHELLS and (at := _index(r"-\w*c", rest)) is not None:
            inner = replace(inner, file=file, line=line, arguments=rest[at + 3 :])
            inner.read("".join(rest[at + 1 : at + 2]))
        elif words[0] in (".", "source") and rest and (script := self.place.file(self.files, rest[0])):
            if script.suffix == ".sh" and not PRIVATE.search(script.name):
                inner = replace(inner, file=script, line=0, variables=self.variables)
                inner.read(self.files.instructions(script))
            else:
                self.variables.update(dotenv.read(self.files, script))
        elif called and (script := self._script(called[0])):
            inner = replace(inner, file=script, line=0, arguments=called[1:], caller=(file, line))
            inner.read(self.files.instructions(script))
        else:
            self.found.append(Command(tuple(words), file, line, self.place, variables, is_certain, wrappers))

    def _unwrapped(self, words: list[str]) -> tuple[list[str], dict[str, str], list[str]]:
        """Split a command line into (the real command, variables set before it, wrappers such as `sudo`)."""
        assigned, wrappers = {}, []
        while words:
            line = " ".join([posixpath.basename(words[0]), *words[1:]])
            if ASSIGNMENT.match(words[0]):
                name, _, assigned[name] = words.pop(0).partition("=")
            elif re.match(rf"python[\d.]* (-u )?-m ({KNOWN.pattern})( |$)", line) and "-m" in words:
                words = words[words.index("-m") + 1 :]
            elif wrapper := WRAPPER.match(line):
                wrappers.append(line.split()[0])
                rest = words[len(wrapper[0].split()) :]
                if line.startswith("watchfiles"):
                    # It takes the command as one word, or as a function with `--args`.
                    text = " ".join(rest).replace("celery.__main__.main --args", "celery")
                    rest = shell_words.words_of(re.sub(r"--filter \S+", "", text), {})
                starts = (at for at, word in enumerate(rest) if self._starts_command(word))
                words = rest[next(starts, 0) :]
            else:
                break
        return words, assigned, wrappers

    def _starts_command(self, word: str) -> bool:
        name = posixpath.basename(word)
        return bool(
            KNOWN.fullmatch(name) or ASSIGNMENT.match(word) or name in ("uv", "poetry") or self._script(word)
        )

    def _script(self, path: str) -> PurePosixPath | None:
        """The project's shell script at a path."""
        paths = [path, *([] if "/" in path else [f"/usr/local/bin/{path}", f"/usr/bin/{path}"])]
        file = next((file for one in paths if (file := self.place.file(self.files, one))), None)
        if not file or file.suffix not in ("", ".sh", ".bash"):
            return None
        first = self.files.decoded(file).partition("\n")[0]
        return file if not first.startswith("#!") or re.search(r"sh\b", first) else None


def texts(variables: Mapping[str, Stated]) -> dict[str, str]:
    """{name: text} for expanding variables in commands. A variable from a file such as `.env` expands to
    `${NAME}`, never to its value or a default.
    """
    return {name: f"${{{name}}}" if value.is_private else value.text for name, value in variables.items()}


def _is_background(node: Node) -> bool:
    """Whether a command, or the statement that redirects its output, ends with `&`."""
    whole = node.parent if node.parent and node.parent.type == "redirected_statement" else node
    return whole.next_sibling is not None and whole.next_sibling.type == "&"


def _index(pattern: str, words: Sequence[str]) -> int | None:
    return next((at for at, word in enumerate(words) if re.fullmatch(pattern, word)), None)


def _text(node: Node) -> str:
    return (node.text or b"").decode(errors="replace")


def _test(words: Sequence[str]) -> Truth:
    """The result of `[ … ]` where it compares known texts."""
    match [word for word in words if word not in ("[", "[[", "test", "]", "]]")]:
        case known if any("$" in word for word in known):
            return None
        case [left, "=" | "==" | "-eq" | "!=" | "-ne" as operator, right]:
            return fnmatch.fnmatchcase(left, right) != (operator in ("!=", "-ne"))
        case ["-z" | "-n" as operator, text]:
            return bool(text) == (operator == "-n")
    return None
