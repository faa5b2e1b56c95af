"""The arguments and results of calls, and their JSON."""

import base64
from collections.abc import Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field
from types import EllipsisType
from typing import Any, Self

from ._errors import BraidError

type Key = str | bytes
type Value = Mapping[str, Any] | list[Any] | str | bytes | None
type Headers = Mapping[str, str | bytes]
type Json = dict[str, Any]


def encode(value: Value) -> Any:
    """Returns the JSON of a key or value. Rejects a value that a read would return as another type."""
    if value is None or isinstance(value, str | list):
        return value
    if isinstance(value, bytes):
        return {"base64": base64.b64encode(value).decode()}
    if not isinstance(value, Mapping):
        raise TypeError(f"cannot store {value!r} as a key or value; use a dict, a list, a string or bytes")
    if _is_binary(value):
        raise ValueError(f"{value!r} is Braid's notation for binary data; pass bytes, or add another field")
    return dict(value)


def decode(value: Any) -> Any:
    return base64.b64decode(value["base64"]) if type(value) is dict and _is_binary(value) else value


def _is_binary(value: Mapping[str, Any]) -> bool:
    return len(value) == 1 and isinstance(value.get("base64"), str)


def new_record(value: Value, headers: Headers | None) -> Json:
    record = {"value": encode(value)}
    if headers:
        record["headers"] = [{"name": name, "value": encode(content)} for name, content in headers.items()]
    return record


@dataclass(slots=True)
class Record:
    """A stored record. A value with a schema is decoded, and a tombstone's value is None. `timestamp` is in epoch milliseconds."""

    key: Key | None
    value: Any
    headers: dict[str, str | bytes | None]
    partition: int
    offset: int
    timestamp: int

    @classmethod
    def parse(cls, fields: Json) -> Self:
        decoded = fields.get("decodedValue")
        if fields.get("truncated") or (decoded and decoded.get("truncated")):
            where = f"offset {fields['offset']} of partition {fields['partition']}"
            raise BraidError("RECORD_TRUNCATED", f"the record at {where} is too large for this read; use a Kafka consumer")
        value = decoded["content"] if decoded and "content" in decoded else decode(fields["value"])
        headers = {header["name"]: decode(header["value"]) for header in fields["headers"]}
        return cls(decode(fields["key"]), value, headers, fields["partition"], fields["offset"], fields["timestamp"])


@dataclass(slots=True)
class Page:
    """Consecutive records, possibly none. Pass `cursor` as `after` to continue. `partial` requires `allow_partial`."""

    records: list[Record]
    cursor: str
    partial: bool
    erased: bool = field(default=False, kw_only=True)
    """Whether `read` or `follow` has learned of an erasure without tombstones, so that your copies of earlier records may be outdated."""


@dataclass(slots=True)
class History(Page):
    """All records up to now. A read by header has no `version`, nor has a topic with several partitions and no `key.partitioner`."""

    version: str | None
    last_erasure: int = 0
    """Identifies the latest erasure of keys in the topic."""


@dataclass(slots=True)
class ListedKey:
    key: Key
    latest: Record | None


@dataclass(slots=True)
class Append:
    """One key's part of an atomic append. Without values, it is only a condition. Each record gets the headers."""

    topic: str
    key: Key
    values: Sequence[Value] = ()
    _: KW_ONLY
    headers: Headers | None = None
    if_version: str | None | EllipsisType = ...
    if_exists: bool | None = None

    def to_json(self) -> Json:
        if isinstance(self.values, str | bytes | Mapping):
            raise TypeError(f"the values of key {self.key!r} are {self.values!r}; pass a list of values")
        fields = {"topic": self.topic, "key": encode(self.key)}
        if self.values:
            fields["records"] = [new_record(value, self.headers) for value in self.values]
        if self.if_version is None:
            raise TypeError(f"if_version of {self.key!r} in {self.topic} is None; pass the version of a load, or omit if_version")
        if self.if_version is not ...:
            fields["ifVersion"] = self.if_version
        if self.if_exists is not None:
            fields["ifExists"] = self.if_exists
        return fields


@dataclass(slots=True)
class Appended:
    """The position of the last record that a write has added to a key, and the key's version if it is known."""

    topic: str
    key: Key | None
    partition: int
    offset: int
    version: str | None = None
    partial: bool = False
    """Whether the key had to be absent, but deleted records may have had it."""


@dataclass(slots=True)
class Commit:
    """The keys that received records. `duplicate` means that an earlier request with the same id has stored them.

    A duplicate of `decide` can instead have the last position in each written partition, without keys or versions.
    """

    appends: list[Appended]
    duplicate: bool = False


@dataclass(slots=True)
class Delivery:
    """A record that a queue has locked for `lock_seconds`. `attempt` starts at 1."""

    record: Record
    group: str
    receipt: str
    attempt: int
    lock_seconds: float
