"""The definition of an entity's state, and its snapshots."""

import copy
import json
from collections.abc import Callable, Iterable
from dataclasses import KW_ONLY, dataclass
from typing import Any

from ._model import Json, Record


def _unchanged(value: Any) -> Any:
    return value


@dataclass(frozen=True)
class Snapshots:
    """Stores a key's state in `topic` whenever a load has replayed at least `every` events.

    The topic needs `key.index=true`, and `key.partitioner` unless it has one partition. It should be compacted, and serves one aggregate.
    Change `revision` when `evolve` changes.
    `save` and `restore` convert a state that is not plain JSON.
    """

    topic: str
    _: KW_ONLY
    every: int = 100
    revision: int = 1
    save: Callable[[Any], Any] = _unchanged
    restore: Callable[[Any], Any] = _unchanged

    def to_json(self, topic: str, state: object, cursor: str) -> Json:
        saved = json.loads(json.dumps(self.save(state)))
        if self.restore(saved) != state:
            raise TypeError(f"a snapshot in {self.topic} would change the state of type {type(state).__name__}; pass save and restore to Snapshots")
        return {"topic": topic, "revision": self.revision, "cursor": cursor, "state": saved}

    def matches(self, topic: str, value: object) -> bool:
        return isinstance(value, dict) and value.get("topic") == topic and value.get("revision") == self.revision


@dataclass(frozen=True)
class Aggregate[State]:
    """A kind of entity, whose events are the records of one key. `evolve` returns the state after an event, and may change its argument.

    A tombstone resets the state. With `allow_partial`, a load accepts a history whose oldest events may have been deleted.
    """

    topic: str
    initial: State
    evolve: Callable[[State, Any], State]
    _: KW_ONLY
    snapshots: Snapshots | None = None
    allow_partial: bool = False

    def new_state(self) -> State:
        return copy.deepcopy(self.initial)

    def replay(self, state: State, events: Iterable[Any]) -> State:
        for event in events:
            state = self.new_state() if event is None else self.evolve(state, event)
        return state


@dataclass(slots=True)
class Entity[State]:
    """The current state of a key. `replayed` has the records after its snapshot, and `follow` continues from `cursor`."""

    state: State
    version: str | None
    cursor: str
    partial: bool
    replayed: list[Record]
