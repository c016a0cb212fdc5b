"""One known problem, as its page in troubleshooting/ describes it."""

from __future__ import annotations

from dataclasses import dataclass

FOLDER = "troubleshooting"
# Whether `./inv fix` fixes a problem: also with `--all`, only when its slug is given, or not at all.
FIXES = ("automatic", "asked", "by hand")


@dataclass(frozen=True)
class Shown:
    """A symptom that a test can reproduce: on a broken host the shell command `command` prints `text`.

    The command runs as root in the checkout.
    """

    command: str
    text: str


@dataclass(frozen=True, kw_only=True)
class Problem:
    """A known problem, with the fields of its troubleshooting page that the checks need. `explains` are the
    slugs of the problems that it causes.
    """

    slug: str
    why: str
    severity: str
    fix: str = "by hand"
    command: str = ""
    explains: tuple[str, ...] = ()

    @property
    def page(self) -> str:
        return f"{FOLDER}/{self.slug}/README.md"

    def remedy(self, options: str = "") -> str:
        """The command that fixes the problem: `./inv fix SLUG`, or `command` if it must be fixed by hand."""
        return self.command if self.fix == "by hand" else f"./inv fix {self.slug}{options}"


@dataclass(frozen=True, kw_only=True)
class Entry(Problem):
    """A known problem with the whole front matter of its page in troubleshooting/.

    `symptoms` are texts as they are printed, with `…` for parts that vary. `weak` symptoms are printed by
    healthy services too, so `explain` uses them only when no other symptom matches.
    """

    title: str
    services: tuple[str, ...]
    platforms: tuple[str, ...]
    symptoms: tuple[str, ...]
    weak: tuple[str, ...] = ()
    sure_with: tuple[str, ...] = ()
    """Texts that make a weak symptom a sure one, wherever they stand in the same output."""
    check: bool = True
    fixed_by: str = ""
    """The playbook that fixes the problem; "" for `fix.yml` beside the entry's page, if it has one."""
    starts: str = ""
    """The beginning of the names of the services that the fix brings to their declared state, and starts."""
    restarts: str = ""
    """The same for services that the fix restarts although they run."""
    outside: str = ""
    """The remedy if a program outside the stack has printed a symptom, since `fix` cannot change that."""
    smoke: tuple[str, ...] = ()
    """Words in the names of the smoke checks that run after the fix."""
    hosts: tuple[str, ...] = ()
    """The test hosts on which the tests cause and fix the problem. If there are none, a comment at the end of
    the page says why.
    """
    shows: tuple[Shown, ...] = ()
    alone: bool = False
    """Whether tests must not combine it with other problems, because it needs an otherwise healthy stack."""

    @property
    def playbook(self) -> str:
        """The path of the playbook that fixes the problem, without `.yml`."""
        return f"playbooks/{self.fixed_by}" if self.fixed_by else f"{FOLDER}/{self.slug}/fix"
