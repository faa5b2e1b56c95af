import asyncio
import ssl
import subprocess
import sys
from contextlib import aclosing, closing
from pathlib import Path

import pytest
from braid import AsyncClient, AsyncDecision, BraidError, Client, Conflict, Unavailable
from support import NODES, STREAMS, Proxy, accounts_in, new_topic, sign, take, until, values


def closed_node() -> str:
    with Proxy() as proxy:
        return proxy.url


def test_both_clients_have_the_same_methods() -> None:
    assert [name for name in dir(Client) if name[0] != "_"] == [name for name in dir(AsyncClient) if name[0] != "_"]


def test_blocking_client_needs_no_dependency() -> None:
    subprocess.run([sys.executable, "-c", "import sys, braid; braid.Client('http://127.0.0.1:1'); assert 'aiohttp' not in sys.modules"], check=True)


@pytest.mark.parametrize("nodes", ["", "127.0.0.1:9644", "http://127.0.0.1:9644/v1", []])
def test_invalid_nodes_are_rejected(nodes: str | list[str]) -> None:
    with pytest.raises(ValueError, match="pass URLs"):
        Client(nodes)


def test_closed_and_silent_nodes_are_skipped(topic: str, proxy: Proxy) -> None:
    proxy.silent = True
    with Client([closed_node(), proxy.url, *NODES], timeout=1) as client:
        client.append(topic, "a", "x")
        assert values(client.load(topic, "a")) == ["x"]

    async def load() -> None:
        async with AsyncClient([closed_node(), proxy.url, *NODES], timeout=1) as client:
            assert values(await client.load(topic, "a")) == ["x"]

    asyncio.run(load())
    assert b"POST /v1/append" in proxy.requests and b"/keys/a" in proxy.requests


def test_only_temporary_failures_are_retried(proxy: Proxy) -> None:
    with Client(closed_node(), retry_for=0.1) as client, pytest.raises(Unavailable, match="NETWORK_ERROR"):
        client.load("missing", "a")
    with Client(proxy.url, auth=("ann", "pä:ss")) as client, pytest.raises(BraidError, match="missing") as raised:
        client.load("missing", "a")
    assert (raised.value.status, proxy.requests.count(b"Authorization: Basic YW5uOnDDpDpzcw==")) == (404, 1)


def test_forked_process_opens_its_own_connection(topic: str, proxy: Proxy) -> None:
    program = f"""if True:
        import os, braid
        client = braid.Client({proxy.url!r})
        client.load({topic!r}, "a")
        child = os.fork()
        client.load({topic!r}, "a")
        child and os.waitpid(child, 0)"""
    subprocess.run([sys.executable, "-c", program], check=True)
    assert proxy.connections == 2


def test_rejected_token_is_renewed_once(topic: str) -> None:
    tokens = [sign(topic, 600, keyPrefix="ann:"), sign(topic, -600)]
    with Client(STREAMS, token=tokens.pop) as client:
        client.append(topic, "ann:1", "x")
        assert values(client.load(topic, "ann:1")) == ["x"]
        with pytest.raises(BraidError, match="INSUFFICIENT_SCOPE"):
            client.load(topic, "bob:1")
    tokens = [sign(topic, -600)] * 3
    with Client(STREAMS, token=tokens.pop) as client, pytest.raises(BraidError, match="INVALID_TOKEN"):
        client.load(topic, "a")
    assert len(tokens) == 1


def test_stream_outlives_its_token(client: Client, topic: str) -> None:
    lifetimes = [600, 2]
    client.append(topic, "a", "first")
    with Client(STREAMS, token=lambda: sign(topic, lifetimes.pop())) as holder, closing(holder.follow(topic)) as pages:
        assert take(pages, 1) == ["first"]
        until(lambda: holder.load(topic, "a") and not lifetimes)
        client.append(topic, "a", "second")
        assert take(pages, 1) == ["second"]


def test_certificates_are_verified(topic: str, tmp_path: Path) -> None:
    pem = tmp_path / "node.pem"
    command = "openssl req -x509 -newkey ed25519 -noenc -subj /CN=node -addext subjectAltName=IP:127.0.0.1 -addext keyUsage=digitalSignature,keyCertSign"
    subprocess.run([*command.split(), "-keyout", pem, "-out", pem], check=True, capture_output=True)
    server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    server.load_cert_chain(pem)
    trust = ssl.create_default_context(cafile=pem)

    async def load(url: str) -> None:
        async with AsyncClient(url, ssl=trust) as trusting, AsyncClient(url) as other:
            assert (await trusting.load(topic, "a")).records == []
            with pytest.raises(BraidError, match="CERTIFICATE_REJECTED"):
                await other.load(topic, "a")

    with Proxy(tls=server) as proxy, Client(proxy.url, ssl=trust) as trusting, Client(proxy.url) as other:
        assert trusting.load(topic, "a").records == []
        with pytest.raises(BraidError, match="CERTIFICATE_REJECTED"):
            other.load(topic, "a")
        asyncio.run(load(proxy.url))


def test_async_commands_apply_once_despite_failures(client: Client, proxy: Proxy) -> None:
    accounts = accounts_in(new_topic(client, 4))

    async def double(decision: AsyncDecision) -> None:
        balance = await decision.load(accounts, "a/../é")
        decision.append(accounts, "a/../é", {"amount": balance})
        decision.append(accounts, "count", {"amount": 1})

    async def main() -> None:
        async with AsyncClient([closed_node(), proxy.url]) as client:
            await client.append(accounts.topic, "a/../é", {"amount": 1})
            proxy.lose = 3
            await asyncio.gather(*(client.decide(double) for _ in range(6)))
            assert [(await client.get(accounts, key)).state for key in ("a/../é", "count")] == [64, 6]
            with pytest.raises(Conflict):
                await client.append(accounts.topic, "count", "x", if_exists=False)

    asyncio.run(main())
    assert proxy.lose == 0


def test_async_stream_resumes_and_can_be_canceled(topic: str) -> None:
    async def token() -> str:
        await asyncio.sleep(0)
        return sign(topic, 600)

    async def main(proxy: Proxy) -> None:
        async with AsyncClient(proxy.url, token=token) as client, aclosing(client.follow(topic)) as pages:

            async def next_values() -> list[object]:
                return values(await anext(pages)) or await next_values()

            for value in "first", "second":
                await client.append(topic, "a", value)
                assert await next_values() == [value]
                proxy.cut()
            with pytest.raises(TimeoutError):
                await asyncio.wait_for(next_values(), 0.1)

    with Proxy(STREAMS[0]) as proxy:
        asyncio.run(main(proxy))
