"""Credentials, retries and the choice of a node."""

import base64
import inspect
import json
import math
import random
import re
import time
from collections.abc import AsyncGenerator, Awaitable, Callable, Sequence
from contextlib import aclosing
from ssl import SSLContext
from typing import TypedDict

from ._errors import BraidError, Unavailable
from ._events import Event, EventParser
from ._model import Json
from ._transport import Transport

_NODE = re.compile(r"https?://(\[[\da-fA-F:.]+]|[\w.-]+)(:\d{1,5})?/?")
_AVOID_SECONDS = 30
_HEARTBEAT_SECONDS = 10
_FINAL_END_CODES = ("UNKNOWN_TOPIC_ID", "TOPIC_AUTHORIZATION_FAILED", "CORRUPT_MESSAGE")
_to_json = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":")).encode


class Options(TypedDict, total=False):
    token: str | Callable[[], str | Awaitable[str]]
    """A bearer token, or a function that the client calls for the first token and whenever a node rejects the current one."""
    auth: tuple[str, str]
    """A user and a password."""
    ssl: SSLContext
    timeout: float
    """The seconds after which a silent node counts as failed. The default is 10."""
    retry_for: float
    """The seconds after which a call starts no further attempt. The default is 60."""


class Backoff:
    """The pauses between the attempts of one call. The first retry is immediate."""

    def __init__(self, transport: Transport, seconds: float) -> None:
        self._transport = transport
        self._deadline = time.monotonic() + seconds
        self._ceiling = 0.0
        self.renewed_token = False

    async def pause_or_raise(self, error: BraidError) -> None:
        remaining = self._deadline - time.monotonic()
        if remaining <= error.retry_after:
            raise error
        await self._transport.sleep(min(remaining, error.retry_after + random.uniform(0, self._ceiling)))
        self._ceiling = min(1, max(0.005, 2 * self._ceiling))


class Session:
    """Sends requests to one node until that node fails. Concurrent calls need no lock, because a lost update only causes another attempt."""

    def __init__(self, transport: Transport, nodes: str | Sequence[str], options: Options) -> None:
        urls = [node.strip() for node in (nodes.split(",") if isinstance(nodes, str) else nodes)]
        if not urls or not all(_NODE.fullmatch(url) for url in urls):
            raise ValueError(f"the nodes {nodes!r} are invalid; pass URLs without a path, such as http://127.0.0.1:9644")
        if unknown := options.keys() - Options.__optional_keys__:
            raise TypeError(f"the option {min(unknown)} is unknown; use {', '.join(sorted(Options.__optional_keys__))}")
        if "token" in options and "auth" in options:
            raise ValueError("token and auth exclude each other; pass only one")
        self.transport = transport
        self._nodes = [url.rstrip("/") for url in urls]
        self._node = self._nodes[0]
        self._avoided_until = dict.fromkeys(self._nodes, -math.inf)
        self._timeout = options.get("timeout", 10)
        self._retry_for = options.get("retry_for", 60)
        token = options.get("token")
        self._new_token = token if callable(token) else None
        self._authorization = f"Bearer {token}" if isinstance(token, str) else None
        if "auth" in options:
            self._authorization = "Basic " + base64.b64encode(":".join(options["auth"]).encode()).decode()

    def backoff(self, seconds: float | None = None) -> Backoff:
        return Backoff(self.transport, self._retry_for if seconds is None else seconds)

    async def request(
        self, method: str, path: str, body: object = None, *, id: str | None = None, wait: float = 0, retry_for: float | None = None
    ) -> Json:
        """Repeats the request until a node responds. `wait` is the time in seconds for which the node may hold the request."""
        headers = {"Accept-Encoding": "identity"}
        content = None
        if body is not None:
            headers["Content-Type"] = "application/json"
            content = _to_json(body).encode(errors="backslashreplace")  # Half a surrogate pair becomes its JSON escape.
        if id is not None:
            headers["Idempotency-Key"] = id
        backoff = self.backoff(retry_for)
        unanswered = False
        while True:
            node = self._node
            await self._authorize(headers)
            try:
                response = await self.transport.send(node, method, path, headers, content, self._timeout + wait)
            except BraidError as error:
                error.follows_unanswered = unanswered
                unanswered |= error.status not in (401, 429)
                await self._recover(error, node, headers, backoff)
            else:
                fields: Json = json.loads(response.decode()) if response else {}
                return fields

    async def events(self, path: str) -> AsyncGenerator[list[Event]]:
        """Yields the events of a stream as they arrive, and resumes after the last id on any node."""
        headers = {"Accept": "text/event-stream"}
        backoff = self.backoff()
        while True:
            node = self._node
            await self._authorize(headers)
            parser = EventParser()
            opened = time.monotonic()
            received = False
            failure: BraidError = Unavailable("STREAM_ENDED", f"{node} ended the stream")
            try:
                async with aclosing(self.transport.stream(node, path, headers, self._timeout + _HEARTBEAT_SECONDS)) as chunks:
                    async for chunk in chunks:
                        received = True
                        events = parser.feed(chunk)
                        end = events.pop().data if events and events[-1].name == "end" else None
                        if events:
                            yield events
                        if parser.last_id is not None:
                            headers["Last-Event-ID"] = parser.last_id
                        if end:
                            raise (BraidError if end["code"] in _FINAL_END_CODES else Unavailable)(end["code"], end["message"])
            except BraidError as error:
                failure = error
            if received and time.monotonic() - opened > 1:  # An overloaded node ends each stream immediately.
                backoff = self.backoff()
            await self._recover(failure, node, headers, backoff)

    async def _authorize(self, headers: dict[str, str]) -> None:
        authorization = self._authorization
        if authorization is None and self._new_token:
            token = self._new_token()
            authorization = self._authorization = f"Bearer {await token if inspect.isawaitable(token) else token}"
        if authorization:
            headers["Authorization"] = authorization

    async def _recover(self, error: BraidError, node: str, headers: dict[str, str], backoff: Backoff) -> None:
        """Prepares the next attempt, or raises the error."""
        if error.status == 401 and self._new_token and not backoff.renewed_token:
            backoff.renewed_token = True
            if self._authorization == headers["Authorization"]:
                self._authorization = None
            return
        if not isinstance(error, Unavailable):
            raise error
        backoff.renewed_token = False
        if error.status != 429:
            self._leave(node, unreachable=error.code == "NETWORK_ERROR")
        await backoff.pause_or_raise(error)

    def _leave(self, node: str, *, unreachable: bool) -> None:
        """Selects the next node. An unreachable node comes last for a while, because each attempt on it can cost a timeout."""
        now = time.monotonic()
        if unreachable:
            self._avoided_until[node] = now + _AVOID_SECONDS
        if self._node == node:
            following = self._nodes.index(node) + 1
            candidates = self._nodes[following:] + self._nodes[:following]
            self._node = min(candidates, key=lambda candidate: max(now, self._avoided_until[candidate]))
