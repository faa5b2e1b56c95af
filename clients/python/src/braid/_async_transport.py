"""HTTP with aiohttp."""

import asyncio
from collections.abc import AsyncGenerator
from contextlib import asynccontextmanager
from ssl import SSLContext

from ._errors import certificate_error, network_error, response_error

try:
    import aiohttp
    import yarl
except ImportError as missing:
    raise ImportError("AsyncClient needs aiohttp; install Braid's client with the extra [async]") from missing


class AsyncTransport:
    """A `Transport` for the event loop that first uses it."""

    def __init__(self, ssl: SSLContext | None) -> None:
        self._ssl = ssl
        self._session: aiohttp.ClientSession | None = None

    async def send(self, node: str, method: str, path: str, headers: dict[str, str], body: bytes | None, timeout: float) -> bytes:
        async with self._exchange(node, method, path, headers, body, timeout) as response:
            return await response.read()

    async def stream(self, node: str, path: str, headers: dict[str, str], timeout: float) -> AsyncGenerator[bytes]:
        async with self._exchange(node, "GET", path, headers, None, timeout) as response:
            async for chunk in response.content.iter_any():
                yield chunk

    async def sleep(self, seconds: float) -> None:
        await asyncio.sleep(seconds)

    async def close(self) -> None:
        if self._session:
            await self._session.close()
            self._session = None

    @asynccontextmanager
    async def _exchange(
        self, node: str, method: str, path: str, headers: dict[str, str], body: bytes | None, timeout: float
    ) -> AsyncGenerator[aiohttp.ClientResponse]:
        # Each stream occupies a connection, so a limit would let streams block all requests.
        self._session = self._session or aiohttp.ClientSession(connector=aiohttp.TCPConnector(limit=0, ssl=self._ssl or True))
        url = yarl.URL(node + path, encoded=True)
        timeouts = aiohttp.ClientTimeout(connect=timeout, sock_read=timeout)
        try:
            async with self._session.request(method, url, headers=headers, data=body, timeout=timeouts, allow_redirects=False) as response:
                if response.status >= 300:
                    raise response_error(response.status, await response.read(), response.headers.get("Retry-After"))
                yield response
        except aiohttp.ClientConnectorCertificateError as cause:
            raise certificate_error(node, cause) from cause
        except (OSError, aiohttp.ClientError) as cause:
            raise network_error(node, cause) from cause
