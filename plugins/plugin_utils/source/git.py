"""Fetches an application from git on the controller: one commit, without its history where possible."""

from __future__ import annotations

import base64
import hashlib
import re
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from ...module_utils.host import files, trees
from .commands import Tools, program, run
from .error import CommandError
from .git_origin import ELSEWHERE, is_shallow
from .location import Source

COMMIT = re.compile(r"[0-9a-f]{40}(?:[0-9a-f]{24})?")
ABBREVIATED = re.compile(r"[0-9a-f]{7,40}")
DONE = "checked-out"


class Repository:
    """A git repository at one ref, and its own folder in the cache."""

    def __init__(self, source: Source, tools: Tools) -> None:
        self.source = source
        self.tools = tools
        key = hashlib.sha256(f"{source.url}\0{source.ref}".encode()).hexdigest()[:16]
        self.name = f"git/{key}"

    def checkout(self) -> tuple[Path, str]:
        """Check out the ref in the cache, and return (folder, commit). Raises CommandError when the
        repository or the ref cannot be fetched.

        The ref is looked up once in a run, so that all hosts get the same commit of a branch that moves.
        """
        with self.tools.locked(self.name) as folder:
            tree, record = folder / "tree", folder / DONE
            checked_out, run = _read(record)
            if checked_out and run and run == self.tools.run:
                return tree, checked_out
            commit = self._commit(checked_out)
            if not commit or commit != checked_out:
                record.unlink(missing_ok=True)
                commit = self._fetch(tree, commit)
                files.flush_filesystems(tree)
            record.write_text(f"{commit}\n{self.tools.run}\n", encoding="utf-8")
            return tree, commit

    def fetch_history(self) -> None:
        """Fetch the commits before the one that is checked out, if the repository gives them."""
        with self.tools.locked(self.name) as folder, suppress(CommandError):
            if is_shallow(tree := folder / "tree"):
                commit, _ = _read(folder / DONE)
                self._git("fetch", "--quiet", "--no-tags", "--unshallow", self.source.url, commit, cwd=tree)

    def _commit(self, checked_out: str) -> str:
        """Return the commit that the source's ref points to; "" for an abbreviated commit, which only a fetch
        can resolve. `checked_out` is the commit that the cache has now.
        """
        ref = self.source.ref
        if COMMIT.fullmatch(ref) or (
            checked_out and ABBREVIATED.fullmatch(ref) and checked_out.startswith(ref)
        ):
            return checked_out if checked_out.startswith(ref) else ref
        refs = [ref, f"{ref}^{{}}"] if ref else ["HEAD"]
        output = self._git("ls-remote", "--", self.source.url, *refs)
        commits = {name: commit for commit, _, name in (line.partition("\t") for line in output.splitlines())}
        names = (
            ["HEAD"] if not ref else [f"refs/tags/{ref}^{{}}", f"refs/tags/{ref}", f"refs/heads/{ref}", ref]
        )
        commit = next((commits[name] for name in names if name in commits), "")
        if not commit and not ABBREVIATED.fullmatch(ref):
            raise CommandError(
                f"the repository has no branch, tag or commit `{ref or 'HEAD'}`",
                f"git ls-remote {self.source.url}",
            )
        return commit

    def _fetch(self, tree: Path, commit: str) -> str:
        """Check out the commit, or the ref if `commit` is "", in the folder `tree`; returns the commit."""
        if not (tree / ".git").is_dir():
            trees.delete(tree)
            self._git("init", "--quiet", str(tree))
        options = ("--quiet", "--no-tags", "--force")
        try:
            if not commit:
                raise CommandError("an abbreviated commit needs the whole history")
            self._git("fetch", *options, "--depth=1", self.source.url, commit, cwd=tree)
        except CommandError:
            # Some servers hand out only the last commits of branches, so fetch the whole history.
            refs = ("+refs/heads/*:refs/remotes/origin/*", "+refs/tags/*:refs/tags/*")
            deepen = ["--unshallow"] if (tree / ".git/shallow").exists() else []
            self._git("fetch", *options, *deepen, self.source.url, *refs, cwd=tree)
        revision = f"{commit or self.source.ref}^{{commit}}"
        try:
            commit = self._git("rev-parse", "--verify", "--quiet", revision, cwd=tree).strip()
        except CommandError as error:
            raise CommandError(
                f"the repository has no commit `{self.source.ref}`", f"git ls-remote {self.source.url}"
            ) from error
        self._git("checkout", "--quiet", "--force", "--detach", commit, cwd=tree)
        self._git("clean", "--quiet", "-ffdx", cwd=tree)
        if (tree / ".gitmodules").exists():
            # Submodules may have addresses relative to this repository's, which git reads from `origin`.
            self._git("config", "remote.origin.url", self.source.url, cwd=tree)
            modules = ("submodule", "--quiet", "update", "--init", "--recursive", "--force", "--depth=1")
            self._git(*modules, cwd=tree)
        return commit

    def _git(self, *words: str, cwd: Path = Path("/")) -> str:
        try:
            return run([program("git"), *words], self._environment(), cwd, self._secrets)
        except CommandError as error:
            error.hint = error.hint or f"git ls-remote {self.source.url}"
            raise

    @property
    def _secrets(self) -> Sequence[str]:
        user, _, password = self.source.login.partition(":")
        # A token may be given as the user, without a password.
        return [password] if password else [user]

    def _environment(self) -> dict[str, str]:
        """git's environment variables: no prompts, pip's certificates, and the login in an HTTP header."""
        variables = {name: value for name, value in self.tools.environment.items() if name not in ELSEWHERE}
        variables |= {"GIT_TERMINAL_PROMPT": "0", "LC_ALL": "C.UTF-8"}
        variables.setdefault("GIT_SSH_COMMAND", "ssh -o BatchMode=yes")
        certificates = variables.get("SSL_CERT_FILE") or variables.get("PIP_CERT")
        if certificates:
            variables.setdefault("GIT_SSL_CAINFO", certificates)
        settings = {"advice.detachedHead": "false"}
        if self.source.login:
            login = self.source.login if ":" in self.source.login else f"{self.source.login}:"
            value = base64.b64encode(login.encode()).decode()
            settings[f"http.{self.source.url}.extraHeader"] = f"Authorization: Basic {value}"
        # Keep the settings that the caller's environment already has.
        count = int(variables.get("GIT_CONFIG_COUNT") or 0)
        variables["GIT_CONFIG_COUNT"] = str(count + len(settings))
        for number, (key, value) in enumerate(settings.items(), count):
            variables |= {f"GIT_CONFIG_KEY_{number}": key, f"GIT_CONFIG_VALUE_{number}": value}
        return variables


def _read(record: Path) -> tuple[str, str]:
    """Read the cache's record of a checkout: (its commit, the Ansible run that made it), "" for a missing
    one.
    """
    lines = record.read_text(encoding="utf-8").splitlines() if record.exists() else []
    commit, run = [*lines, "", ""][:2]
    return commit, run
