"""Finds the environment variables that a project reads, and those without which it cannot be imported."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterable, Iterator, Sequence, Set
from dataclasses import dataclass, field, replace
from itertools import takewhile
from pathlib import PurePosixPath

from rabbitry.detect.deployment import dotenv
from rabbitry.detect.deployment.process import Stage, Stated, stage_of
from rabbitry.detect.parsing.reads import Readers
from rabbitry.detect.parsing.source_files import SourceFiles, at_import, dotted, is_main, text_of

# Every file that reads or sets environment variables matches this.
READING = re.compile(
    rb"environ|getenv|\bEnv\b|\benv\b|env\w*\(|onfig[(.]|decouple|dj_database_url|Settings\)"
)
DOTENV = re.compile(rb"load_dotenv|dotenv_values|read_env|env_file|decouple")
# A reader of the project's own names the file, and then sets variables whose names are not in the code.
OWN_READER = re.compile(
    rb"""(?s)["'/]\.env["'].{,600}environ(\.(setdefault|update)\([^"'\s]|\[\w[^]]*\] *= )"""
)
# Functions that fail when they are given None.
STRICT = {"int", "float", "len", "Path", "strtobool", "json.loads", "os.path.join", "create_engine"}
STRICT |= {"create_async_engine", "dj_database_url.parse"}
# Settings that a framework refuses to start without.
REQUIRED = {"SQLALCHEMY_DATABASE_URI"}
# The default of a variable whose default is computed.
COMPUTED = "…"


@dataclass(frozen=True)
class Variable:
    """An environment variable, the file that reads it, and whether the import fails without it.

    `targets` are the settings that get its value, the outermost first, as in `DATABASES`, `default`, `HOST`.
    `default` is "" when it has none. `may_be_needed` says that it is read without a default behind a
    condition, or in a function.
    """

    name: str
    file: PurePosixPath
    is_needed: bool
    targets: tuple[str, ...] = ()
    default: str = ""
    may_be_needed: bool = False
    line: int = field(default=0, compare=False)
    choices: tuple[str, ...] = field(default=(), compare=False)
    """The texts with which its file compares its value."""

    @property
    def target(self) -> str:
        """The innermost setting that gets its value, "" when that is unknown."""
        return "".join(self.targets[-1:])


def variables(files: SourceFiles, names: Sequence[PurePosixPath]) -> list[Variable]:
    """The environment variables that the Python files `names` (importers first) read, sorted by name."""
    trees = {name: files.tree(name) for name in reversed(names) if READING.search(files.text(name))}
    readers = Readers.of(trees.values())
    nodes = (node for name in names for node in at_import(files.tree(name).body))
    called = {dotted(node.func) for node in nodes if isinstance(node, ast.Call)}
    found: dict[str, Variable] = {}
    for file, tree in trees.items():
        for read in sorted(_reads(file, tree, readers, called), key=lambda variable: variable.line):
            earlier = found.get(read.name, read)
            found[read.name] = replace(
                read if read.is_needed and not earlier.is_needed else earlier,
                targets=earlier.targets or read.targets,
                default=earlier.default or read.default,
            )
    return [found[name] for name in sorted(found)]


def in_dotenv(files: SourceFiles, names: Iterable[PurePosixPath]) -> dict[str, Stated]:
    """{variable: value} from the `.env` files that any of the Python files at the paths `names` loads."""
    loaders = (name for name in names if DOTENV.search(text := files.text(name)) or OWN_READER.search(text))
    paths = {folder / ".env" for name in loaders for folder in name.parents}
    pairs = (pair for path in sorted(paths) for pair in dotenv.read(files, path).items())
    return {name: stated for name, stated in pairs if stated.text}


def quoted(files: SourceFiles, names: Set[str]) -> frozenset[str]:
    """Those of the variables' `names` that a Python file has in quotes, unless it is for development."""
    meant = (name for name in files.python() if names and stage_of(name) != Stage.DEVELOPMENT)
    texts = (text for text in map(files.text, meant) if READING.search(text))
    words = {word.decode() for text in texts for word in re.findall(rb"""["']([A-Z]\w+)["']""", text)}
    return frozenset(words & names)


def _reads(file: PurePosixPath, tree: ast.Module, readers: Readers, called: Set[str]) -> Iterator[Variable]:
    """Each read of an environment variable in a module; `called` names the functions run at import."""
    parents = {child: node for node in ast.walk(tree) for child in ast.iter_child_nodes(node)}

    def above(node: ast.AST) -> Iterator[tuple[ast.AST, ast.AST]]:
        while node in parents:
            yield node, (node := parents[node])

    def is_certain(node: ast.AST) -> bool:
        return all(_always_runs(child, parent, called) for child, parent in above(node))

    # The reads and the names for which the import fails if they are None.
    strict = {
        dotted(used) or used for node in parents for used in _failing_with_none(node) if is_certain(node)
    }
    demanded = {name for node in parents for name in _demanded(node)}
    comparisons = [
        (dotted(node.left) if isinstance(node.left, ast.Name) else node.left, text)
        for node in parents
        if isinstance(node, ast.Compare)
        for text in filter(None, map(text_of, ast.walk(node.comparators[0])))
    ]
    for node, parent in parents.items():
        for read in readers.reads_in(node):
            if any(is_main(outer) for _, outer in above(node)):
                continue
            # What a condition tests is not the value of the setting around it.
            path = takewhile(lambda pair: pair[0] is not getattr(pair[1], "test", None), above(node))
            targets = [name for pair in [*path][::-1] for name in _targets(*pair)]
            if (
                isinstance(parent, ast.BoolOp)
                and isinstance(parent.op, ast.Or)
                and node is not parent.values[-1]
            ):
                read = replace(read, default=read.default or parent.values[-1])
            name = dotted(parent.targets[0]) if isinstance(parent, ast.Assign) else ""
            is_required = read.is_required or (not read.default and not strict.isdisjoint([node, name]))
            is_needed, line = is_required and is_certain(node), getattr(node, "lineno", 0)
            is_required |= not _text(read.default) and name in demanded
            names = (read.name,) if isinstance(node, ast.ClassDef) else tuple(targets)
            own = (node, name) if name else (node,)
            choices = tuple(text for compared, text in comparisons if compared in own)
            default = _text(read.default)
            yield Variable(
                read.name, file, is_needed, names, default, is_required != is_needed, line, choices
            )


def _always_runs(child: ast.AST, parent: ast.AST, called: Set[str]) -> bool:
    """Whether the syntax node `child` runs whenever `parent` does; conditions are not evaluated. `called`
    names the functions that are known to run.
    """
    match parent:
        case ast.If(first) | ast.IfExp(first) | ast.BoolOp(_, [first, *_]):
            return child is first
        case ast.FunctionDef(name, _, body):
            before = (
                node
                for statement in takewhile(lambda node: node is not child, body)
                for node in ast.walk(statement)
            )
            return name in called and not any(isinstance(node, ast.Return) for node in before)
    return not isinstance(
        parent, ast.Try | ast.For | ast.While | ast.Match | ast.Lambda | ast.AsyncFunctionDef
    )


def _targets(child: ast.AST, parent: ast.AST) -> list[str]:
    """The variable names, keywords or dictionary keys under which `parent` stores the value of `child`."""
    match parent:
        case ast.Assign([target, *_]) | ast.AnnAssign(target):
            return _names(target)
        case ast.keyword(str(name)) if name != "default":
            return [name]
        case ast.Dict(keys, values):
            return [text_of(key) for key, value in zip(keys, values, strict=True) if value is child]
    return []


def _text(default: ast.expr | None) -> str:
    """The default expression of an environment variable as text: "" for none, "…" if it is computed."""
    match default:
        case None | ast.Constant(None):
            return ""
        case ast.Constant(value):
            return str(value)
        case ast.List(parts) | ast.Tuple(parts):
            return ",".join(map(_text, parts))
        case ast.JoinedStr(parts):
            return "".join(map(_text, parts))
    return COMPUTED


def _failing_with_none(node: ast.AST) -> Sequence[ast.expr]:
    """The expressions in a syntax node that make it raise if they are None, such as `x` in `int(x)`."""
    match node:
        case ast.If(ast.UnaryOp(ast.Not(), value) | ast.Compare(value, [ast.Is()]), [*_, ast.Raise()]):
            return [value]
        case ast.Assign([target], value) if _names(target)[-1] in REQUIRED:
            return [value]
        case ast.Attribute(value) | ast.Subscript(value) | ast.Assert(value):
            return [value]
        case ast.BinOp(left, ast.Add() | ast.Div(), right):
            return [left, right]
        case ast.Call(called, arguments) if dotted(called) in STRICT:
            return arguments
    return []


def _demanded(node: ast.AST) -> Iterator[str]:
    """The names whose lack an `if` tests before it may raise, as in `if not KEY and not DEBUG: raise`."""
    if isinstance(node, ast.If) and any(isinstance(inner, ast.Raise) for inner in at_import(node.body)):
        for part in ast.walk(node.test):
            match part:
                case ast.UnaryOp(ast.Not(), ast.Name(name)) | ast.Compare(ast.Name(name), [ast.Is()]):
                    yield name


def _names(target: ast.expr) -> list[str]:
    """The names that get a value: `KEY` for `KEY = …`, and `config`, `KEY` for `config["KEY"] = …`."""
    if isinstance(target, ast.Subscript):
        return [*_names(target.value), text_of(target.slice)]
    return [dotted(target).rpartition(".")[2]]
