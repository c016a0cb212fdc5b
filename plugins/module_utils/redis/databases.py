"""How the applications of a stack share the databases of Redis."""

from collections.abc import Container

# Redis numbers its databases from 0 to this one. Results have the first ones, and tasks the last ones.
LAST_DATABASE = 15


def own_database(results: int, taken: Container[int] = ()) -> int:
    """The database for an application's own keys: 8 above that of its `results`, unless that is `taken`."""
    return results + 8 if results + 8 <= LAST_DATABASE and results + 8 not in taken else results


def given_databases(results: int, is_split: bool) -> list[int]:
    """An application's database for its `results`, and with `is_split` the one for its tasks."""
    return [results, LAST_DATABASE - results] if is_split else [results]
