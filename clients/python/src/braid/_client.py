"""The operations of both clients. The blocking client runs these coroutines without an event loop."""

import copy
import logging
import os
import re
from collections.abc import AsyncGenerator, Awaitable, Callable, Iterable, Sequence
from contextlib import aclosing
from ssl import SSLContext
from types import EllipsisType
from typing import Any, Self, Unpack
from urllib.parse import quote, urlencode

from ._aggregate import Aggregate, Entity
from ._errors import BraidError, Conflict, IncompleteHistory, Unavailable
from ._model import Append, Appended, Commit, Delivery, Headers, History, Json, Key, ListedKey, Page, Record, Value, decode, encode, new_record
from ._session import Options, Session
from ._transport import Transport
lazy from ._async_transport import AsyncTransport

_ID = re.compile("[!-~]+")
# Each of these flags invalidates the cursor of a history.
_BROKEN_CURSOR = {"erased": "ERASED", "overtaken": "RECORDS_DELETED", "logTruncated": "LOG_TRUNCATED"}
# These warnings only delay records. Any other one means that records are missing or repeated.
_DELAYS = ("OPEN_TRANSACTION", "UNAVAILABLE", "TOPIC_MISSING")
# This warning concerns any keys of a topic, and leaves no gap in the later records.
_ERASED = "RECORDS_ERASED"
# This is the most that every listener allows. The default of the admin port would truncate ordinary records.
_MAX_VALUE_BYTES = 1 << 20
_MAX_PATH_KEY_LENGTH = 512
_log = logging.getLogger("braid")


class AsyncClient:
    """A client for one event loop. `nodes` has the URLs of HTTP listeners, as a list or separated by commas.

    Every call retries temporary failures on the next node, and raises `Unavailable` after `retry_for` seconds.
    """

    def __init__(self, nodes: str | Sequence[str], **options: Unpack[Options]) -> None:
        self._session = Session(self._transport(options.get("ssl")), nodes, options)

    def _transport(self, ssl: SSLContext | None) -> Transport:
        return AsyncTransport(ssl)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        await self._session.transport.close()

    async def request(self, method: str, path: str, body: object = None) -> Json:
        """Calls any operation of the HTTP API, such as `GET /v1/topics`. A retry can repeat its effect."""
        return await self._session.request(method, path, body)

    # Histories

    async def load(self, topic: str, key: Key, *, after: str | None = None, allow_partial: bool = False) -> History:
        """Returns all records of a key, or those after a cursor. Waits for open transactions of the key.

        Raises `IncompleteHistory` if an erasure or a deletion has invalidated `after`. It also does so if the oldest records
        may have been deleted, unless `allow_partial` is set.
        """
        if len(key) > _MAX_PATH_KEY_LENGTH or key in ("", ".", "..", b"", b".", b".."):
            return await self._history(_path("topics", topic, "history"), {"key": encode(key)}, after, allow_partial, topic, key)
        return await self._history(_path("topics", topic, "keys", key), None, after, allow_partial, topic, key)

    async def by_header(self, topic: str, name: str, value: Key, *, after: str | None = None, allow_partial: bool = False) -> History:
        """Returns the records that have a header value, like `load`. The topic's `key.index.headers` must name the header."""
        if not value:
            raise ValueError(f"the value of header {name} is empty; a read by header needs at least one byte")
        return await self._history(_path("topics", topic, "headers", name, value), None, after, allow_partial, topic, value)

    async def _history(self, path: str, body: Json | None, after: str | None, allow_partial: bool, topic: str, key: Key) -> History:
        records: list[Record] = []
        cursor, partial = after, False
        backoff = self._session.backoff()
        while True:
            page = await self._session.request("POST" if body else "GET", path if cursor is None else f"{path}?from={quote(cursor, '')}", body)
            if page.get("partial"):
                broken = next((code for flag, code in _BROKEN_CURSOR.items() if page.get(flag)), None)
                if broken:
                    error = IncompleteHistory(broken, f"the history of {key!r} in {topic} has lost records; load it without a cursor")
                    if after is not None:
                        raise error
                    await backoff.pause_or_raise(error)
                    records, cursor, partial = [], None, False
                    continue
                if not allow_partial:
                    raise IncompleteHistory("HISTORY_PARTIAL", f"deleted records of {topic} may have had {key!r}; set allow_partial to accept that")
                partial = True
            records += map(Record.parse, page["records"])
            cursor = page["cursor"]
            if page.get("openTransaction"):
                await backoff.pause_or_raise(Unavailable("OPEN_TRANSACTION", f"a transaction with {key!r} in {topic} is still open"))
            elif page["end"]:
                return History(records, page["cursor"], partial, page.get("version"), page.get("lastErasure", 0))

    async def keys(self, topic: str, *, prefix: Key = "", latest: bool = False, allow_partial: bool = False) -> AsyncGenerator[ListedKey]:
        """Yields the keys that start with the prefix, in order, except those that end with a tombstone. With `latest`, each has its newest record.

        Raises `IncompleteHistory` if keys may be missing, unless `allow_partial` is set.
        """
        query = {"prefix": prefix, "latest": str(latest).lower(), "limit": 1000}
        while True:
            page = await self._session.request("GET", f"{_path('topics', topic, 'keys')}?{urlencode(query, quote_via=quote)}")
            if page.get("partial") and not allow_partial:
                raise IncompleteHistory("LISTING_PARTIAL", f"{topic} has lost records or has keys that are too long to list; set allow_partial to accept that")
            for entry in page["keys"]:
                yield ListedKey(decode(entry["key"]), Record.parse(entry["latest"]) if entry.get("latest") else None)
            if "next" not in page:
                return
            query["after"] = page["next"]

    # Appends

    async def append(
        self,
        topic: str,
        key: Key,
        *values: Value,
        headers: Headers | None = None,
        if_version: str | None | EllipsisType = ...,
        if_exists: bool | None = None,
        id: str | None = None,
    ) -> Commit:
        """Appends to one key, like `append_all`."""
        return await self.append_all([Append(topic, key, values, headers=headers, if_version=if_version, if_exists=if_exists)], id=id)

    async def append_all(self, appends: Iterable[Append], *, id: str | None = None) -> Commit:
        """Stores all records exactly once, or raises `Conflict` and stores none. With the same `id`, you can repeat the call for a day."""
        return await self._commit([append.to_json() for append in appends], id)

    async def _commit(self, appends: list[Json], id: str | None) -> Commit:
        _check_id(id)
        try:
            response = await self._session.request("POST", "/v1/append", {"appends": appends}, id=id or os.urandom(16).hex())
        except Conflict as conflict:  # A version never returns, but a key can still be created.
            failed = [appends[key["index"]] for key in conflict.body.get("error", {}).get("keys", ())]
            if conflict.follows_unanswered and failed and all(append.get("ifExists") for append in failed):
                raise Unavailable("OUTCOME_UNKNOWN", "a key does not exist, but a delayed attempt is stored if it is created first") from conflict
            raise
        written = [
            Appended(result["topic"], decode(result["key"]), result["partition"], result["offset"], result.get("version"), result.get("partial", False))
            for append, result in zip(appends, response["appends"], strict=True)
            if "records" in append
        ]
        return Commit(written, response.get("duplicate", False))

    # Aggregates

    async def get[State](self, aggregate: Aggregate[State], key: Key) -> Entity[State]:
        """Returns the current state of a key. Starts from its snapshot if that is valid, and stores a new one when it is due."""
        snapshots = aggregate.snapshots
        stored = await self.load(snapshots.topic, key, after="last:1", allow_partial=True) if snapshots else None
        latest = stored.records[-1].value if stored and stored.records else None
        snapshot = latest if snapshots and snapshots.matches(aggregate.topic, latest) else None
        history = await self._load_since(aggregate.topic, key, snapshot["cursor"]) if snapshot else None
        outdated = snapshot is not None and history is None
        if snapshots and snapshot and history:
            state = snapshots.restore(snapshot["state"])
        else:
            state, history = aggregate.new_state(), await self.load(aggregate.topic, key, allow_partial=aggregate.allow_partial)
        state = aggregate.replay(state, (record.value for record in history.records))
        if snapshots and stored:
            due = len(history.records) >= snapshots.every and not history.partial
            try:
                if due or outdated:
                    await self._replace_snapshot(snapshots.topic, key, stored, snapshots.to_json(aggregate.topic, state, history.cursor) if due else None)
            except Conflict:  # Another load or an erasure came first.
                pass
            except BraidError as error:  # The state is correct without it, and the next load tries again.
                _log.warning("cannot store a snapshot in %s: %s", snapshots.topic, error)
        return Entity(state, history.version, history.cursor, history.partial, history.records)

    async def _load_since(self, topic: str, key: Key, cursor: str) -> History | None:
        """Returns None if the cursor has lost records, or belongs to a deleted topic."""
        try:
            return await self.load(topic, key, after=cursor)
        except IncompleteHistory:
            return None

    async def _replace_snapshot(self, topic: str, key: Key, stored: History, snapshot: Json | None) -> None:
        """Writes only if the snapshot's key is as it was before the events were loaded, so that a concurrent `erase` rejects the write."""
        if stored.version is None:
            raise BraidError("NO_VERSION", "its keys have no version; set key.partitioner on the topic")
        append = Append(topic, key, [snapshot], if_version=stored.version).to_json() | {"ifLastErasure": stored.last_erasure}
        await self._session.request("POST", "/v1/append", {"appends": [append]}, retry_for=0)

    async def decide(self, command: Callable[[AsyncDecision], Awaitable[object]], *, id: str | None = None, topics: Sequence[str] = ()) -> Commit:
        """Runs a command, and stores its events atomically if no key that it has loaded has changed. Otherwise runs it again.

        The command must have no side effects, and declines by raising an exception or by appending nothing.
        With the same `id`, you can repeat the call for a day. The result is a duplicate if the first call has stored events
        in a topic that the repeat uses. Name in `topics` any topic that only some runs of the command use.
        """
        _check_id(id)
        if isinstance(topics, str):
            raise TypeError(f"the topics are {topics!r}; pass a list of names")
        backoff = self._session.backoff()
        while True:
            decision = AsyncDecision(self)
            try:
                await command(decision)
                if earlier := await self._earlier_commit(id, decision, topics):
                    return earlier
                appends = list(decision._appends.values())
                return await self._commit(appends, id) if any("records" in append for append in appends) else Commit([])
            except Conflict as conflict:
                await backoff.pause_or_raise(conflict)
            except Exception as error:
                unrelated = isinstance(error, BraidError) and error.code != "IDEMPOTENCY_KEY_REUSED"
                if not unrelated and (earlier := await self._earlier_commit(id, decision, topics)):
                    return earlier
                raise

    async def _earlier_commit(self, id: str | None, decision: AsyncDecision, topics: Sequence[str]) -> Commit | None:
        """Searches all partitions, because a repeated command sees its own effect, and may decline or choose other keys."""
        names = sorted({*topics, *(topic for topic, _ in decision._appends)})
        if id is None or not names:
            return None
        positions = (await self._session.request("POST", "/v1/append/search", {"topics": names}, id=id))["positions"]
        return Commit([Appended(one["topic"], None, one["partition"], one["offset"]) for one in positions], duplicate=True) if positions else None

    async def erase(self, source: str | Aggregate[Any], key: Key, *keys: Key, tombstone: bool = False, deadline: str | None = None) -> list[Json]:
        """Permanently erases keys of a topic, or of an aggregate and its snapshots, and returns a receipt per topic. Needs the admin port.

        A tombstone lets projections delete their copies, but keeps the key readable. `deadline` is a duration such as `25d`.
        """
        request: Json = {"keys": [encode(one) for one in (key, *keys)]} | ({"deadline": deadline} if deadline else {})
        topic = source if isinstance(source, str) else source.topic
        receipts = [await self._session.request("POST", "/v1/erasures", request | {"topic": topic, "tombstone": tombstone}, wait=30)]
        if isinstance(source, Aggregate) and source.snapshots:
            try:
                await self._fence_snapshots(source.snapshots.topic, (key, *keys))
            finally:
                receipts.append(await self._session.request("POST", "/v1/erasures", request | {"topic": source.snapshots.topic}, wait=30))
        return receipts

    async def _fence_snapshots(self, topic: str, keys: Sequence[Key]) -> None:
        """Changes the keys' versions. A snapshot from before the erasure then either precedes that write and is erased with it, or is rejected."""
        for key in keys:
            try:
                await self._session.request("POST", "/v1/append", {"appends": [Append(topic, key, [None]).to_json()]})
            except BraidError as error:
                if error.status != 404:
                    raise
                return

    # Projections

    async def read(self, topic: str, *, after: str = "earliest", allow_partial: bool = False) -> AsyncGenerator[Page]:
        """Yields the records of all keys after a cursor, until the current end. Raises `IncompleteHistory` at a gap, unless `allow_partial` is set."""
        backoff = self._session.backoff()
        until = ""  # Later transactions must not prolong the read.
        while True:
            page = await self._session.request("GET", _records_path(topic, after, {"limit": 1000} | ({"until": until} if until else {})), wait=10)
            until = page.get("until", until)
            warnings = page.get("warnings", [])
            after = page["cursor"]
            gaps = [warning for warning in warnings if warning["code"] != _ERASED]
            yield Page([*map(Record.parse, page["records"])], after, _has_gap(topic, gaps, allow_partial), erased=gaps != warnings)
            delay = next((warning for warning in warnings if warning["code"] in _DELAYS), None)
            if delay and not page["records"]:
                await backoff.pause_or_raise(Unavailable(delay["code"], delay["message"]))
            elif page["end"] and not delay:
                return
            else:
                backoff = self._session.backoff()

    async def follow(self, topic: str, *, key: str | None = None, after: str = "earliest", allow_partial: bool = False) -> AsyncGenerator[Page]:
        """Like `read`, but also yields new records as they arrive, and resumes after failures without gaps or duplicates.

        With `key`, it follows one key, and `after` can be the cursor of its history.
        """
        query = {} if key is None else {"key": key, "exactKey": "true"}
        async with aclosing(self._session.events(_records_path(topic, after, query))) as stream:
            async for events in stream:
                warnings = [warning for event in events if event.name == "warnings" for warning in event.data]
                # A reader of one key cannot rule out that an erasure of unknown keys concerns it.
                partial = _has_gap(topic, [warning for warning in warnings if key is not None or warning["code"] != _ERASED], allow_partial)
                erased = any(warning["code"] in (_ERASED, "KEY_ERASED") for warning in warnings)
                after = events[-1].id or after
                yield Page([Record.parse(event.data) for event in events if event.name == "record"], after, partial, erased=erased)

    async def wait_for(self, group: str, commit: Commit, *, timeout: float = 30) -> None:
        """Waits until a consumer group has committed offsets beyond a write. Raises `Unavailable` after `timeout` seconds."""
        positions = [{"topic": one.topic, "partition": one.partition, "offset": one.offset} for one in commit.appends]
        wait = min(timeout, 2)
        if positions:
            body = {"positions": positions, "waitMs": round(wait * 1000)}
            await self._session.request("POST", _path("groups", group, "wait"), body, wait=wait, retry_for=timeout)

    # Queues

    async def send(self, topic: str, value: Value, *, key: Key | None = None, headers: Headers | None = None) -> Commit:
        """Writes a record to any topic, such as a job to a queue. A retry can store it twice; `append` cannot."""
        response = await self._session.request("POST", _path("topics", topic, "records"), new_record(value, headers) | {"key": encode(key)})
        return Commit([Appended(topic, key, record["partition"], record["offset"]) for record in response["records"]])

    async def receive(self, group: str, topic: str, *, max_records: int = 1, wait: float = 20) -> list[Delivery]:
        """Locks records for a worker of a share group. Returns none after `wait` seconds, which can be at most 30."""
        body = {"topic": topic, "maxRecords": max_records, "waitMs": round(wait * 1000)}
        response = await self._session.request("POST", _path("queues", group, "receive"), body, wait=wait)
        return [Delivery(Record.parse(one), group, one["receipt"], one["deliveryCount"], response["lockMs"] / 1000) for one in response["records"]]

    async def acknowledge(self, *deliveries: Delivery) -> None:
        """Finishes records. If locks were lost, the error has status 409, and its `body` lists the receipts as `failed`."""
        await self._settle("acknowledge", deliveries)

    async def release(self, *deliveries: Delivery) -> None:
        """Returns records to the queue for another attempt."""
        await self._settle("release", deliveries)

    async def reject(self, *deliveries: Delivery) -> None:
        """Sends records to the dead-letter topic, or discards them if there is none."""
        await self._settle("reject", deliveries)

    async def extend(self, *deliveries: Delivery) -> None:
        """Restarts the locks of records."""
        await self._settle("extend", deliveries)

    async def _settle(self, action: str, deliveries: Sequence[Delivery]) -> None:
        for group in dict.fromkeys(delivery.group for delivery in deliveries):
            receipts = [delivery.receipt for delivery in deliveries if delivery.group == group]
            await self._session.request("POST", _path("queues", group, action), {"receipts": receipts})


class AsyncDecision:
    """One attempt of a command. Each key that it loads becomes a condition of its append."""

    def __init__(self, client: AsyncClient) -> None:
        self._client = client
        self._appends: dict[tuple[str, bytes], Json] = {}

    async def load[State](self, aggregate: Aggregate[State], key: Key) -> State:
        """Returns the state of a key, including the events that this attempt has appended."""
        entity = await self._client.get(aggregate, key)
        if entity.version is None:
            raise BraidError("NO_VERSION", f"the key {key!r} in {aggregate.topic} has no version; set key.partitioner on the topic")
        append = self._append(aggregate.topic, key)
        append.setdefault("ifVersion", entity.version)
        return aggregate.replay(entity.state, (decode(record["value"]) for record in append.get("records", ())))

    def append(self, aggregate: Aggregate[Any], key: Key, *events: Value, headers: Headers | None = None) -> None:
        """Adds events, which the client stores when the command returns."""
        for event in events:
            self._append(aggregate.topic, key).setdefault("records", []).append(copy.deepcopy(new_record(event, headers)))

    def _append(self, topic: str, key: Key) -> Json:
        return self._appends.setdefault((topic, _bytes(key)), Append(topic, key).to_json())


def _check_id(id: object) -> None:
    if id is not None and not isinstance(id, str):
        raise TypeError(f"the id {id!r} is not a string; convert it with str()")
    if id is not None and not _ID.fullmatch(id):
        raise ValueError(f"the id {id!r} cannot be sent in a header; use visible ASCII characters without spaces")


def _bytes(key: Key) -> bytes:
    return key.encode() if isinstance(key, str) else key


def _path(*segments: Key) -> str:
    return "/v1/" + "/".join([quote(segment, "") for segment in segments])


def _records_path(topic: str, after: str, query: Json) -> str:
    query = query | {"from": "beginning" if after == "earliest" else after, "maxValue": _MAX_VALUE_BYTES}
    return f"{_path('topics', topic, 'records')}?{urlencode(query, quote_via=quote)}"


def _has_gap(topic: str, warnings: list[Json], allow_partial: bool) -> bool:
    gap = next((warning for warning in warnings if warning["code"] not in _DELAYS), None)
    if gap and not allow_partial:
        raise IncompleteHistory(gap["code"], f"{gap['message']} Read {topic} from the start, or set allow_partial if that is incomplete too.")
    return gap is not None
