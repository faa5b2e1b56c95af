"""The server-sent events of a node."""

import json
from typing import Any, NamedTuple


class Event(NamedTuple):
    name: str
    data: Any
    id: str | None
    """The position after this event, which is that of an earlier event if this one has none."""


class EventParser:
    """Parses one response. A node ends each line with LF, and gives each event one line of JSON."""

    def __init__(self) -> None:
        self._rest = b""
        self.last_id: str | None = None

    def feed(self, chunk: bytes) -> list[Event]:
        *blocks, self._rest = (self._rest + chunk).split(b"\n\n")
        events = []
        for block in blocks:
            fields = dict(line.partition(": ")[::2] for line in block.decode().split("\n"))
            self.last_id = fields.get("id", self.last_id)
            if "data" in fields:
                events.append(Event(fields["event"], json.loads(fields["data"]), self.last_id))
        return events
