"""Topics, accounts, tokens and a faulty proxy for the tests, which tests/http-clients.sh runs."""

import base64
import hmac
import json
import os
import socket
import ssl
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import chain, islice
from typing import Any, Self

from braid import Aggregate, BraidError, Client, Decision, Page, Snapshots

NODES = os.environ["TEST_NODES"].split(",")
STREAMS = os.environ["TEST_STREAMS"].split(",")


class Declined(Exception):
    pass


def new_topic(client: Client, partitions: int = 1, settings: dict[str, str] | None = None, name: str | None = None) -> str:
    name = name or "python-" + os.urandom(6).hex()
    settings = {"key.index": "true", "key.partitioner": "murmur2"} if settings is None else settings
    try:
        client.request("POST", "/v1/topics", {"name": name, "partitions": partitions, "settings": settings})
    except BraidError as error:
        if error.code != "TOPIC_ALREADY_EXISTS":  # An attempt that timed out has created it.
            raise
    # A broker that has not yet received the new topic would reject it.
    for node in NODES:
        with Client(node) as one:
            until(lambda: name in json.dumps(one.request("GET", f"/v1/topics?prefix={name}")))
    return name


def accounts_in(topic: str, snapshots: Snapshots | None = None) -> Aggregate[int]:
    return Aggregate(topic, 0, lambda balance, event: balance + event["amount"], snapshots=snapshots)


def transfer(accounts: Aggregate[int], source: str, target: str, amount: int) -> Callable[[Decision], None]:
    def command(decision: Decision) -> None:
        if decision.load(accounts, source) < amount:
            raise Declined
        decision.append(accounts, source, {"amount": -amount})
        decision.append(accounts, target, {"amount": amount})

    return command


def values(page: Page) -> list[Any]:
    return [record.value for record in page.records]


def take(pages: Iterator[Page], count: int) -> list[Any]:
    return list(islice(chain.from_iterable(map(values, pages)), count))


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def sign(topic: str, seconds: float, **claims: object) -> str:
    def encode(content: bytes) -> str:
        return base64.urlsafe_b64encode(content).decode().rstrip("=")

    claims = {"topics": [topic], "operations": ["read", "write"], "exp": int(time.time() + seconds), **claims}
    signed = ".".join(encode(json.dumps(part).encode()) for part in ({"alg": "HS256", "kid": "test"}, claims))
    return signed + "." + encode(hmac.digest(os.environ["TEST_SECRET"].encode(), signed.encode(), "sha256"))


class Proxy:
    """Relays connections to a node, and keeps the requests. It loses the responses to the next `lose` appends, or all data if `silent`."""

    def __init__(self, node: str = NODES[0], tls: ssl.SSLContext | None = None) -> None:
        self.lose = 0
        self.silent = False
        self.before_request: Callable[[bytes], object] = lambda _: None
        self.requests = b""
        self.connections = 0
        self._port = int(node.rpartition(":")[2])
        self._tls = tls
        self._sockets: list[socket.socket] = []
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._sockets.append(self._listener)
        self.cut()

    def cut(self) -> None:
        sockets, self._sockets = self._sockets, []
        for one in sockets:
            with one, suppress(OSError):
                one.shutdown(socket.SHUT_RDWR)

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                client = self._listener.accept()[0]
                with suppress(ssl.SSLError, ConnectionError):
                    client = self._tls.wrap_socket(client, server_side=True) if self._tls else client
                    node = socket.create_connection(("127.0.0.1", self._port))
                    self._sockets += (client, node)
                    self.connections += 1
                    doomed = threading.Event()
                    for relay in (self._relay_requests, self._relay_responses):
                        threading.Thread(target=relay, args=(client, node, doomed), daemon=True).start()

    def _relay_requests(self, client: socket.socket, node: socket.socket, doomed: threading.Event) -> None:
        with suppress(OSError):
            while data := client.recv(1 << 16):
                self.requests += data
                self.before_request(data)
                if self.lose and data.startswith(b"POST /v1/append"):
                    self.lose -= 1
                    doomed.set()
                if not self.silent:
                    node.sendall(data)

    def _relay_responses(self, client: socket.socket, node: socket.socket, doomed: threading.Event) -> None:
        with suppress(OSError):
            while (data := node.recv(1 << 16)) and not doomed.is_set():
                client.sendall(data)
            client.shutdown(socket.SHUT_RDWR)
