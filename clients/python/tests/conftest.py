from collections.abc import Iterator

import pytest
from braid import Client
from support import NODES, Proxy, new_topic


@pytest.fixture(scope="session")
def client() -> Iterator[Client]:
    with Client(NODES, timeout=50, retry_for=120) as client:
        yield client


@pytest.fixture
def topic(client: Client) -> str:
    return new_topic(client)


@pytest.fixture
def proxy() -> Iterator[Proxy]:
    with Proxy() as proxy:
        yield proxy
