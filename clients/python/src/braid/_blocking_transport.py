"""HTTP with the standard library."""

import os
import time
from collections import defaultdict
from collections.abc import AsyncGenerator
from contextlib import closing
from http.client import HTTPConnection, HTTPException, HTTPResponse, HTTPSConnection
from ssl import SSLCertVerificationError, SSLContext

from ._errors import BraidError, certificate_error, network_error, response_error


class BlockingTransport:
    """A `Transport` whose coroutines block, and never suspend. Thread-safe, because each request takes a connection out of the pool."""

    def __init__(self, ssl: SSLContext | None) -> None:
        self._ssl = ssl
        # A forked process must not read the responses of its parent, so each process id has a separate pool.
        self._idle: defaultdict[tuple[int, str], list[HTTPConnection]] = defaultdict(list)

    async def send(self, node: str, method: str, path: str, headers: dict[str, str], body: bytes | None, timeout: float) -> bytes:
        idle = self._idle[os.getpid(), node]
        try:
            connection = idle.pop()
        except IndexError:
            connection = self._connection(node, timeout)
        try:
            if connection.timeout != timeout:
                connection.timeout = timeout
                if connection.sock:
                    connection.sock.settimeout(timeout)
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            content = response.read()
        except (OSError, HTTPException) as cause:
            connection.close()
            _close_all(idle)  # The node has probably closed them too.
            raise _failure(node, cause) from cause
        idle.append(connection)
        if response.status >= 300:
            raise _rejection(response, content)
        return content

    async def stream(self, node: str, path: str, headers: dict[str, str], timeout: float) -> AsyncGenerator[bytes]:
        try:
            with closing(self._connection(node, timeout)) as connection:
                connection.request("GET", path, None, headers)
                with connection.getresponse() as response:
                    if response.status >= 300:
                        raise _rejection(response, response.read())
                    while chunk := response.read1(1 << 18):
                        yield chunk
        except (OSError, HTTPException) as cause:
            raise _failure(node, cause) from cause

    async def sleep(self, seconds: float) -> None:
        time.sleep(seconds)

    async def close(self) -> None:
        for idle in list(self._idle.values()):
            _close_all(idle)

    def _connection(self, node: str, timeout: float) -> HTTPConnection:
        scheme, _, address = node.partition("://")
        return HTTPSConnection(address, timeout=timeout, context=self._ssl) if scheme == "https" else HTTPConnection(address, timeout=timeout)


def _close_all(idle: list[HTTPConnection]) -> None:
    try:
        while True:
            idle.pop().close()
    except IndexError:
        pass


def _rejection(response: HTTPResponse, content: bytes) -> BraidError:
    return response_error(response.status, content, response.getheader("Retry-After"))


def _failure(node: str, cause: Exception) -> BraidError:
    return certificate_error(node, cause) if isinstance(cause, SSLCertVerificationError) else network_error(node, cause)
