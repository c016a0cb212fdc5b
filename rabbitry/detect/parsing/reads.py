"""Recognises the expressions by which Python code reads an environment variable."""

from __future__ import annotations

import ast
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field

from rabbitry.detect.parsing.source_files import at_import, dotted, text_of

ENVIRON = ("os.environ", "environ")
GETTERS = ("os.getenv", "getenv", "os.environ.get", "environ.get")
# Readers are objects of libraries that read variables: classes that create one, and ready ones by module.
MAKERS = {"Env", "FileAwareEnv", "Config", "AutoConfig"}
READY = {"decouple": "config", "environs": "env"}
# Methods of readers whose first argument is no variable, and those with a default variable.
OTHERS = {"read_env", "read_envfile", "prefixed", "path", "seal"}
KNOWN = {"db": "DATABASE_URL", "db_url": "DATABASE_URL", "cache": "CACHE_URL", "cache_url": "CACHE_URL"}
KNOWN |= {"email": "EMAIL_URL", "email_url": "EMAIL_URL", "search_url": "SEARCH_URL"}
# Types, which as a second argument are not the variable's default.
TYPES = {"bool", "dict", "float", "int", "list", "str", "tuple"}


@dataclass(frozen=True)
class Read:
    """A read of a variable: whether it fails without the variable, and the expression of its default."""

    name: str
    is_required: bool
    default: ast.expr | None = None


@dataclass
class Readers:
    """The names by which a project reads variables, and the defaults that it declares apart from a read.

    `helpers` are its own functions that take a variable's name: {function: whether it fails without a value}.
    `settings` are its settings classes of pydantic: {class: prefix of its variables}.
    `constants` are the texts of its constants that may name a variable; "" for one with several values.
    """

    objects: set[str] = field(default_factory=set)
    helpers: dict[str, bool] = field(default_factory=dict)
    defaults: dict[str, ast.expr] = field(default_factory=dict)
    constants: dict[str, str] = field(default_factory=dict)
    settings: dict[str, str] = field(default_factory=lambda: {"BaseSettings": ""})

    @classmethod
    def of(cls, trees: Iterable[ast.Module]) -> Readers:
        """Collect the names by which the modules `trees` (imported ones first) read environment variables."""
        readers = cls()
        trees = list(trees)
        for node in (node for tree in trees for node in at_import(tree.body)):
            readers._learn(node)
            readers._learn_constant(node)
        for function in (node for tree in trees for node in tree.body if isinstance(node, ast.FunctionDef)):
            readers._learn_helper(function)
        return readers

    def read_by(self, node: ast.AST) -> Read | None:
        """The Read if the syntax node is an expression that reads an environment variable; else None."""
        found = self._read(node)
        if not found or not (name := text_of(found[0]) or self.constants.get(dotted(found[0]))):
            return None
        default = found[2] or self.defaults.get(name)
        return Read(name, found[1] and default is None, default)

    def reads_in(self, node: ast.AST) -> Iterator[Read]:
        """Each environment variable that a node reads, as an expression or a pydantic settings class."""
        if isinstance(node, ast.ClassDef) and node.name in self.settings:
            yield from (
                read for read in self._fields(node) if not (read.default and self.read_by(read.default))
            )
        elif read := self.read_by(node):
            yield read

    def _fields(self, settings: ast.ClassDef) -> Iterator[Read]:
        """The variables of a settings class of pydantic: for each field its prefix and name in capitals."""
        for node in settings.body:
            target = node.target if isinstance(node, ast.AnnAssign) else None
            if not isinstance(node, ast.AnnAssign) or dotted(target).startswith(("_", "model_config")):
                continue
            annotation, default = ast.unparse(node.annotation), node.value
            name = f"{self.settings[settings.name]}{dotted(target)}"
            name = name if _option(settings, "case_sensitive") == "True" else name.upper()
            if isinstance(default, ast.Call) and dotted(default.func).endswith("Field"):
                given = {keyword.arg: keyword.value for keyword in default.keywords}
                name = (
                    text_of(given.get("validation_alias") or given.get("alias") or given.get("env")) or name
                )
                default = next(iter(default.args), given.get("default") or given.get("default_factory"))
            if isinstance(default, ast.Constant) and default.value is Ellipsis:
                default = None
            if "ClassVar" not in annotation:
                yield Read(name, default is None and "Optional" not in annotation, default)

    def _read(self, node: ast.AST) -> tuple[ast.expr | None, bool, ast.expr | None] | None:
        """(name's node, is required, default's node) if `node` reads an environment variable; else None."""
        if (
            isinstance(node, ast.Subscript)
            and isinstance(node.ctx, ast.Load)
            and dotted(node.value) in ENVIRON
        ):
            return node.slice, True, None
        if isinstance(node, ast.Compare) and dotted(node.comparators[0]) in ENVIRON:
            return node.left, False, None
        if not isinstance(node, ast.Call):
            return None
        called = dotted(node.func)
        owner, _, method = called.rpartition(".")
        given = {keyword.arg: keyword.value for keyword in node.keywords}
        first = next(iter(node.args), None)
        default = given.get("default") or next(
            (argument for argument in node.args[1:] if dotted(argument) not in TYPES), None
        )
        if called in GETTERS:
            return first, False, default
        if called == "dj_database_url.config":
            name = first or given.get("env")
            return name if text_of(name) else ast.Constant("DATABASE_URL"), True, default
        if called in self.helpers:
            return first, self.helpers[called], default
        if called in self.objects or (owner in self.objects and method not in OTHERS):
            return first or ast.Constant(KNOWN.get(method, "")), method != "get", default
        return None

    def _learn(self, node: ast.AST) -> None:
        if isinstance(node, ast.ImportFrom) and node.module in READY:
            self.objects |= {
                name.asname or name.name for name in node.names if name.name == READY[node.module]
            }
        elif isinstance(node, ast.Assign) and (_is_maker(node.value) or dotted(node.value) in ENVIRON):
            self.objects |= {target.id for target in node.targets if isinstance(target, ast.Name)}
        elif isinstance(node, ast.Assign) and isinstance(target := node.targets[0], ast.Subscript):
            if dotted(target.value) in ENVIRON:
                self.defaults[text_of(target.slice)] = node.value
        elif isinstance(node, ast.Call) and dotted(node.func).endswith("environ.setdefault") and node.args:
            self.defaults[text_of(node.args[0])] = node.args[-1]
        elif isinstance(node, ast.Call) and _is_maker(node):
            self._learn_scheme((keyword.arg or "", keyword.value) for keyword in node.keywords)
        elif isinstance(node, ast.Dict):
            self._learn_scheme(zip(map(text_of, node.keys), node.values, strict=True))
        elif isinstance(node, ast.ClassDef):
            bases = [
                base for parent in node.bases if (base := dotted(parent).rpartition(".")[2]) in self.settings
            ]
            if bases:
                self.settings[node.name] = _option(node, "env_prefix") or self.settings[bases[0]]

    def _learn_constant(self, node: ast.AST) -> None:
        """Note `KEY = "API_KEY"`, and the same in the body of a class, under the class's name."""
        prefix, body = (f"{node.name}.", node.body) if isinstance(node, ast.ClassDef) else ("", [node])
        for one in body:
            match one:
                case ast.Assign([ast.Name(name)], ast.Constant(str(text))) if prefix or name.isupper():
                    key = prefix + name
                    self.constants[key] = text if self.constants.get(key, text) == text else ""

    def _learn_scheme(self, pairs: Iterable[tuple[str, ast.expr]]) -> None:
        """Note the defaults in a scheme of django-environ, which has `(type, default)` for a variable."""
        for name, value in pairs:
            match value:
                case ast.Tuple([kind, default]) if not isinstance(kind, ast.Constant | ast.Call):
                    self.defaults[name] = default

    def _learn_helper(self, function: ast.FunctionDef) -> None:
        parameters = [node.arg for node in function.args.args]
        nodes = list(ast.walk(function)) if parameters else []
        if any((found := self._read(node)) and dotted(found[0]) == parameters[0] for node in nodes):
            self.helpers[function.name] = len(parameters) == 1 and any(
                isinstance(node, ast.Raise) for node in nodes
            )


def _option(settings: ast.ClassDef, name: str) -> str:
    """The value of an option of a settings class, in `model_config` or in its class `Config`."""
    for node in ast.walk(settings):
        match node:
            case ast.keyword(key, ast.Constant(value)) | ast.Assign([ast.Name(key)], ast.Constant(value)) if (
                key == name
            ):
                return str(value)
    return ""


def _is_maker(node: ast.AST) -> bool:
    """Whether an expression creates an object that reads environment variables, such as `environ.Env()`."""
    return isinstance(node, ast.Call) and dotted(node.func).rpartition(".")[2] in MAKERS
