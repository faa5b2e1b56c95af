"""Kills the first node, so it runs after all other tests."""

import os
import signal
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from braid import Client
from support import accounts_in, new_topic, take, transfer


def test_transfers_and_a_stream_survive_the_death_of_their_node(client: Client) -> None:
    accounts = accounts_in(new_topic(client, 6))
    keys = [f"account-{i}" for i in range(6)]
    for key in keys:
        client.append(accounts.topic, key, {"amount": 1000})

    def run(number: int) -> None:
        if number == 10:
            os.kill(int(os.environ["TEST_FIRST_PID"]), signal.SIGKILL)
        client.decide(transfer(accounts, keys[number % 6], keys[(number + 1) % 6], number + 1))

    with ThreadPoolExecutor(5) as threads, closing(client.follow(accounts.topic)) as pages:
        assert take(pages, 6) == [{"amount": 1000}] * 6
        list(threads.map(run, range(30)))
        assert sorted(event["amount"] for event in take(pages, 60)) == [*range(-30, 0), *range(1, 31)]
    assert [client.get(accounts, key).state for key in keys] == [1025] + [995] * 5
