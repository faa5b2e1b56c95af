"""The I/O that the blocking and the asynchronous client do differently."""

from collections.abc import AsyncGenerator
from typing import Protocol


class Transport(Protocol):
    """Sends each request once. Raises `BraidError` for an error status or a network failure. `timeout` limits each wait, in seconds."""

    async def send(self, node: str, method: str, path: str, headers: dict[str, str], body: bytes | None, timeout: float) -> bytes: ...

    def stream(self, node: str, path: str, headers: dict[str, str], timeout: float) -> AsyncGenerator[bytes]: ...

    async def sleep(self, seconds: float) -> None: ...

    async def close(self) -> None: ...
