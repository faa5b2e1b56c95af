"""The blocking client, which wraps each coroutine of the asynchronous one."""

import functools
from collections.abc import AsyncGenerator, Callable, Coroutine, Generator, Sequence
from ssl import SSLContext
from typing import Any, Concatenate, Protocol, Self, Unpack

from ._aggregate import Aggregate
from ._blocking_transport import BlockingTransport
from ._client import AsyncClient, AsyncDecision
from ._model import Commit, Headers, Key, Value
from ._session import Options
from ._transport import Transport


class _Wrapper[Inner](Protocol):
    _inner: Inner


def _finish[Result](coroutine: Coroutine[Any, Any, Result]) -> Result:
    """Runs a coroutine on this thread. It needs no event loop, because `BlockingTransport` never suspends."""
    try:
        coroutine.send(None)
    except StopIteration as finished:
        result: Result = finished.value
        return result
    coroutine.close()
    raise TypeError("Client cannot await a callback; use AsyncClient")


def _call[Inner, **P, Result](method: Callable[Concatenate[Inner, P], Coroutine[Any, Any, Result]]) -> Callable[Concatenate[_Wrapper[Inner], P], Result]:
    @functools.wraps(method)
    def call(self: _Wrapper[Inner], /, *args: P.args, **kwargs: P.kwargs) -> Result:
        return _finish(method(self._inner, *args, **kwargs))

    return call


def _iterate[Inner, **P, Item](method: Callable[Concatenate[Inner, P], AsyncGenerator[Item]]) -> Callable[Concatenate[_Wrapper[Inner], P], Generator[Item]]:
    @functools.wraps(method)
    def iterate(self: _Wrapper[Inner], /, *args: P.args, **kwargs: P.kwargs) -> Generator[Item]:
        items = method(self._inner, *args, **kwargs)
        try:
            while True:
                yield _finish(anext(items))
        except StopAsyncIteration:
            pass
        finally:
            _finish(items.aclose())

    return iterate


class _NeverSuspending(AsyncClient):
    def _transport(self, ssl: SSLContext | None) -> Transport:
        return BlockingTransport(ssl)


class Decision:
    """One attempt of a command. Each key that it loads becomes a condition of its append."""

    def __init__(self, inner: AsyncDecision) -> None:
        self._inner = inner

    load = _call(AsyncDecision.load)

    def append(self, aggregate: Aggregate[Any], key: Key, *events: Value, headers: Headers | None = None) -> None:
        """Adds events, which the client stores when the command returns."""
        self._inner.append(aggregate, key, *events, headers=headers)


class Client:
    """A blocking, thread-safe client. It has the arguments and the methods of `AsyncClient`."""

    def __init__(self, nodes: str | Sequence[str], **options: Unpack[Options]) -> None:
        self._inner: AsyncClient = _NeverSuspending(nodes, **options)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def decide(self, command: Callable[[Decision], object], *, id: str | None = None, topics: Sequence[str] = ()) -> Commit:
        """Runs a command until its events are stored; see `AsyncClient.decide`."""

        async def run(decision: AsyncDecision) -> None:
            if isinstance(result := command(Decision(decision)), Coroutine):
                result.close()
                raise TypeError("the command is asynchronous; use AsyncClient")

        return _finish(self._inner.decide(run, id=id, topics=topics))

    close = _call(AsyncClient.close)
    request = _call(AsyncClient.request)
    load = _call(AsyncClient.load)
    by_header = _call(AsyncClient.by_header)
    keys = _iterate(AsyncClient.keys)
    append = _call(AsyncClient.append)
    append_all = _call(AsyncClient.append_all)
    get = _call(AsyncClient.get)
    erase = _call(AsyncClient.erase)
    read = _iterate(AsyncClient.read)
    follow = _iterate(AsyncClient.follow)
    wait_for = _call(AsyncClient.wait_for)
    send = _call(AsyncClient.send)
    receive = _call(AsyncClient.receive)
    acknowledge = _call(AsyncClient.acknowledge)
    release = _call(AsyncClient.release)
    reject = _call(AsyncClient.reject)
    extend = _call(AsyncClient.extend)
