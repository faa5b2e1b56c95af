from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from typing import assert_type

import pytest
from braid import Aggregate, BraidError, Client, Commit, Decision, Snapshots
from support import Declined, Proxy, accounts_in, new_topic, transfer, values


def test_concurrent_transfers_cannot_overdraw(client: Client) -> None:
    accounts = accounts_in(new_topic(client, 4))
    client.append(accounts.topic, "ann", {"amount": 50})
    with ThreadPoolExecutor(8) as threads:
        attempts = [threads.submit(client.decide, transfer(accounts, "ann", f"to-{i}", 10)) for i in range(8)]
    assert [type(attempt.exception()) for attempt in attempts if attempt.exception()] == [Declined] * 3
    assert assert_type(client.get(accounts, "ann").state, int) == 0
    assert [client.get(accounts, f"to-{i}").state for i in range(8)] == [0 if attempt.exception() else 10 for attempt in attempts]


def test_change_of_a_key_that_is_only_read_repeats_the_command(client: Client, topic: str) -> None:
    accounts = accounts_in(topic)
    seen: list[int] = []

    def command(decision: Decision) -> None:
        seen.append(assert_type(decision.load(accounts, "limit"), int))
        if len(seen) == 1:
            client.append(topic, "limit", {"amount": 5})
        decision.append(accounts, "ann", {"amount": seen[-1]})

    client.decide(command)
    assert (seen, values(client.load(topic, "ann"))) == ([0, 5], [{"amount": 5}])


def test_command_sees_its_own_events(client: Client, topic: str) -> None:
    accounts = accounts_in(topic)
    client.append(topic, "ann", {"amount": 10})
    once = transfer(accounts, "ann", "bob", 10)

    def twice(decision: Decision) -> None:
        once(decision)
        once(decision)

    with pytest.raises(Declined):
        client.decide(twice)
    assert client.get(accounts, "ann").state == 10


def test_lost_responses_apply_a_command_once(client: Client, proxy: Proxy) -> None:
    accounts = accounts_in(new_topic(client, 4))
    client.append(accounts.topic, "ann", {"amount": 100})
    proxy.lose = 2
    with Client(proxy.url) as unlucky:
        assert unlucky.decide(transfer(accounts, "ann", "bob", 10)).duplicate
    assert (proxy.lose, client.get(accounts, "ann").state, client.get(accounts, "bob").state) == (0, 90, 10)


def test_repeated_command_is_a_duplicate_whatever_it_decides(client: Client, topic: str) -> None:
    accounts = accounts_in(topic)
    client.append(topic, "ann", {"amount": 100})
    elsewhere = accounts_in(new_topic(client))
    first = client.decide(transfer(accounts, "ann", "bob", 10), id=topic)
    behind_snapshot = accounts_in(topic, Snapshots(new_topic(client), every=1))
    client.get(behind_snapshot, "ann")
    repeats = [
        transfer(accounts, "ann", "bob", 10),
        transfer(accounts, "ann", "bob", 95),
        *(transfer(behind_snapshot, "ann", "bob", amount) for amount in (10, 20, 95)),
        lambda decision: decision.append(accounts, "ann", {"amount": -decision.load(accounts, "ann")}),
        lambda decision: decision.load(accounts, "ann"),
        lambda decision: decision.append(elsewhere, "ann", {"amount": decision.load(accounts, "ann")}),
    ]
    for command in repeats:
        commit = client.decide(command, id=topic)
        assert (commit.duplicate, commit.appends[0].offset) == (True, first.appends[-1].offset)
    with pytest.raises(Declined):
        client.decide(transfer(accounts, "ann", "bob", 95), id="holiday")
    assert (first.duplicate, client.get(accounts, "ann").state) == (False, 90)


def test_repeat_with_other_keys_has_all_positions_of_the_first_call(client: Client) -> None:
    orders, outbox = accounts_in(new_topic(client, 4)), accounts_in(new_topic(client))

    def order(decision: Decision) -> None:
        if decision.load(orders, "a"):
            raise Declined
        for aggregate, key in (orders, "a"), (orders, "d"), (outbox, "a"):
            decision.append(aggregate, key, {"amount": 1}, {"amount": 1})

    def positions(commit: Commit) -> set[tuple[str, int, int]]:
        return {(one.topic, one.partition, one.offset) for one in commit.appends}

    first = client.decide(order, id=orders.topic)
    assert len(positions(first)) == 3  # With four partitions, the keys a, c and d have different ones.
    for command in order, lambda decision: decision.append(orders, "c", {"amount": 1}):
        repeat = client.decide(command, id=orders.topic, topics=[outbox.topic])
        assert (repeat.duplicate, positions(repeat)) == (True, positions(first))
    assert client.load(orders.topic, "c").records == []


def test_invalid_id_or_header_value_is_named(client: Client) -> None:
    with pytest.raises(TypeError, match="the id 17 is not a string"):
        client.decide(lambda _: None, id=17)  # type: ignore[arg-type]
    with pytest.raises(ValueError, match="header customer is empty"):
        client.by_header("orders", "customer", "")


def test_key_without_a_version_is_not_written_unconditionally(client: Client) -> None:
    accounts = accounts_in(new_topic(client, 2, {"key.index": "true", "key.partitioner": "none"}))
    with pytest.raises(BraidError, match="NO_VERSION"):
        client.decide(transfer(accounts, "ann", "bob", 0))


def test_snapshot_replaces_the_replay_until_it_is_outdated(client: Client, topic: str) -> None:
    snapshots = Snapshots(new_topic(client), every=3)
    accounts = accounts_in(topic, snapshots)

    def get(aggregate: Aggregate[int] = accounts) -> tuple[int, int]:
        entity = client.get(aggregate, "ann")
        return entity.state, len(entity.replayed)

    client.append(topic, "ann", *[{"amount": 1}] * 3)
    assert [get(), get()] == [(3, 3), (3, 0)]
    client.decide(transfer(accounts, "ann", "bob", 1))
    assert get() == (2, 1)
    assert get(accounts_in(topic, replace(snapshots, revision=2, every=100))) == (2, 4)

    client.request("DELETE", f"/v1/topics/{topic}")
    client.append(new_topic(client, name=topic), "ann", *[{"amount": 2}] * 3)
    assert [get(), get()] == [(6, 3), (6, 0)]

    client.erase(topic, "ann", tombstone=True)
    assert get() == (0, 1)
    assert values(client.load(snapshots.topic, "ann"))[-1] is None


def test_erasure_covers_snapshots_even_during_a_load(client: Client, topic: str, proxy: Proxy) -> None:
    snapshots = Snapshots(new_topic(client), every=1)
    accounts = accounts_in(topic, snapshots)
    for key in "ann", "bob":
        client.append(topic, key, {"amount": 1})
    client.get(accounts, "ann")
    assert [receipt["topic"] for receipt in client.erase(accounts, "ann")] == [topic, snapshots.topic]
    assert client.load(snapshots.topic, "ann").records == []

    def erase_before_a_write(request: bytes) -> None:
        if b'"appends"' in request:
            client.erase(accounts, "bob")

    proxy.before_request = erase_before_a_write
    with Client(proxy.url) as late:
        late.get(accounts, "bob")
    assert client.load(snapshots.topic, "bob").records == []

    def erase_during_the_replay(state: int, _: object) -> int:
        client.erase(accounts, "ann")
        return state

    client.append(topic, "ann", {"amount": 1})
    client.get(replace(accounts, evolve=erase_during_the_replay), "ann")
    assert client.load(snapshots.topic, "ann").records == []


def test_snapshot_cannot_slip_into_the_start_of_its_erasure(client: Client, topic: str, proxy: Proxy) -> None:
    snapshots = Snapshots(new_topic(client), every=1)
    accounts = accounts_in(topic, snapshots)
    client.append(topic, "ann", {"amount": 1})
    client.get(accounts, "ann")
    versions = [client.load(snapshots.topic, "ann").version]

    def note_version(request: bytes) -> None:
        if snapshots.topic.encode() in request and b'"keys"' in request:
            versions.append(client.load(snapshots.topic, "ann").version)

    proxy.before_request = note_version
    with Client(proxy.url) as eraser:
        eraser.erase(accounts, "ann")
    assert versions[1] != versions[0]  # A delayed write is rejected before the erasure chooses its records.
    assert client.load(snapshots.topic, "ann").records == []
    assert len(client.erase(accounts_in(topic, Snapshots("absent")), "ann")) == 2


def test_state_that_json_would_change_needs_a_conversion(client: Client, topic: str) -> None:
    snapshots = Snapshots(new_topic(client), every=1)
    tags = Aggregate[tuple[str, ...]](topic, (), lambda state, event: (*state, event), snapshots=snapshots)
    client.append(topic, "a", "red")
    with pytest.raises(TypeError, match="pass save and restore"):
        client.get(tags, "a")
    tags = replace(tags, snapshots=replace(snapshots, restore=tuple))
    assert [(entity.state, len(entity.replayed)) for entity in (client.get(tags, "a"), client.get(tags, "a"))] == [(("red",), 1), (("red",), 0)]
