"""Verifies what watches have received. Each function raises Failed with the first difference."""
import dataclasses
import itertools
from collections.abc import Iterable, Sequence

from members import Failed

from apiserver.api import State


@dataclasses.dataclass(frozen=True)
class Event:
    type: str  # ADDED, MODIFIED or DELETED
    key: str
    version: int


def check_order(name: str, events: Sequence[Event]) -> None:
    for earlier, later in itertools.pairwise(events):
        if later.version <= earlier.version:
            raise Failed(f"the watch of {name} received resourceVersion {later.version} after {earlier.version}")


def check_acknowledged(name: str, events: Sequence[Event], writes: Iterable[tuple[str, int]]) -> None:
    received = {(event.key, event.version) for event in events}
    for key, version in writes:
        if (key, version) not in received:
            raise Failed(f"the watch of {name} missed the acknowledged write of {key} at resourceVersion {version}")


def replay(name: str, first: State, events: Sequence[Event], last_version: int) -> State:
    """Returns the state after the events up to `last_version`."""
    state = dict(first)
    for event in itertools.takewhile(lambda event: event.version <= last_version, events):
        if (event.key in state) == (event.type == "ADDED"):
            raise Failed(f"the watch of {name} received {event.type} for {event.key} at resourceVersion"
                         f" {event.version}, but the object {'existed' if event.key in state else 'did not exist'}")
        if event.type == "DELETED":
            del state[event.key]
        else:
            state[event.key] = event.version
    return state


def check_equal(name: str, state: State, other_name: str, other: State) -> None:
    if differing := state.items() ^ other.items():
        key = min(differing)[0]
        raise Failed(f"{key} has resourceVersion {state.get(key, 'none')} in {name},"
                     f" but {other.get(key, 'none')} in {other_name}")


def check_complete(revisions: range, events: Iterable[Event], unwatched: int) -> None:
    """Every revision of the store must have reached a watch, except for this many writes that no watch covers.

    This finds a missed event even if another client made the write and has since overwritten it.
    """
    missing = sorted(set(revisions) - {event.version for event in events})
    if len(missing) != unwatched:
        raise Failed(f"{len(missing)} revisions reached no watch, but {unwatched} writes were to unwatched keys;"
                     f" the first revisions are {missing[:20]}")
