import os
import subprocess

import pytest
from braid import Append, BraidError, Client, Conflict, IncompleteHistory, Key, Unavailable, Value
from support import NODES, STREAMS, Proxy, new_topic, sign, values


def test_keys_values_and_headers_return_unchanged(client: Client, topic: str) -> None:
    written: list[Value] = ["é 🙂", {"a": [1, None], "base64": "x"}, [2**70, "\x7f\ud83d"], b"\xff\x00", "", None]
    keys: list[Key] = ["a/b?c=%20+ü", "", ".", "..", "k" * 9000, b"\xff"]
    for key in keys:
        commit = client.append(topic, key, *written, headers={"type": "x", "raw": b"\xfe"})
        history = client.load(topic, key)
        assert values(history) == written
        assert (history.records[0].key, history.records[0].headers) == (key, {"type": "x", "raw": b"\xfe"})
        assert (history.version, history.records[-1].offset) == (commit.appends[0].version, commit.appends[0].offset)


def test_input_that_would_change_is_rejected(client: Client, topic: str) -> None:
    with pytest.raises(TypeError, match="cannot store 7"):
        client.append(topic, "a", 7)  # type: ignore[arg-type]
    with pytest.raises(ValueError, match="binary"):
        client.append(topic, "a", {"base64": "AA=="})
    with pytest.raises(TypeError, match="list of values"):
        client.append_all([Append(topic, "a", "text")])
    with pytest.raises(ValueError, match="the id ''"):
        client.append(topic, "a", "x", id="")
    with pytest.raises(TypeError, match="if_version of 'a'"):
        client.append(topic, "a", "x", if_version=None)
    assert client.load(topic, "a").records == []


def test_missing_key_is_no_conflict_while_an_attempt_is_unanswered(topic: str) -> None:
    with Proxy() as proxy, Client(proxy.url) as unlucky:
        with pytest.raises(Conflict):
            unlucky.append(topic, "a", "x", if_exists=True)
        proxy.lose = 1
        with pytest.raises(Unavailable, match="OUTCOME_UNKNOWN"):
            unlucky.append(topic, "a", "x", if_exists=True)


def test_holders_without_a_subject_have_separate_ids(topic: str) -> None:
    duplicates = []
    for seconds, holder in enumerate(("ann:", "bob:", "ann:"), 600):
        with Client(STREAMS, token=sign(topic, seconds, keyPrefix=holder)) as one:
            duplicates.append(one.append(topic, holder + "cart", "x", id="checkout").duplicate)
    assert duplicates == [False, False, True]


def test_large_record_with_a_header_is_complete(client: Client) -> None:
    topic = new_topic(client, settings={"key.index": "true", "max.message.bytes": "8000000"})
    client.append(topic, "a", "x" * 4_200_000, headers={"type": "large"})
    assert len(client.load(topic, "a").records[0].value) == 4_200_000


def test_header_value_in_many_partitions_is_read_in_pages(client: Client) -> None:
    topic = new_topic(client, 1000, {"key.index": "true", "key.index.headers": "type"})
    record = {"value": "x", "headers": [{"name": "type", "value": "paid"}]}
    for _ in range(2):
        client.request("POST", f"/v1/topics/{topic}/records", {"records": [record | {"partition": i} for i in range(1000)]})
    history = client.by_header(topic, "type", "paid")
    assert len({(one.partition, one.offset) for one in history.records}) == len(history.records) >= 2000
    assert len(history.cursor) < 4000
    page = client.request("GET", f"/v1/topics/{topic}/headers/type/paid?partition=7")
    assert {one["partition"] for one in page["records"]} == {7}


def test_load_reads_all_pages_and_continues_from_its_cursor(client: Client, topic: str) -> None:
    written = [f"v{i}" for i in range(2100)]
    client.append(topic, "a", *written)
    history = client.load(topic, "a")
    client.append(topic, "a", "later")
    assert values(history) == written
    assert values(client.load(topic, "a", after=history.cursor)) == ["later"]


def test_failed_condition_writes_to_no_key(client: Client, topic: str) -> None:
    other = new_topic(client)
    version = client.append(topic, "a", "first", if_exists=False).appends[0].version
    commit = client.append_all([Append(topic, "a", if_version=version), Append(other, "b", ["guarded"])])
    assert [(one.topic, one.key) for one in commit.appends] == [(other, "b")]
    client.append(topic, "a", "second", if_version=version)
    with pytest.raises(Conflict):
        client.append_all([Append(topic, "a", if_version=version), Append(other, "b", ["stale"])])
    assert values(client.load(other, "b")) == ["guarded"]


def test_id_stores_an_append_once(client: Client, topic: str) -> None:
    first, second = (client.append(topic, "a", "x", id=f"{topic}:17") for _ in range(2))
    assert (first.duplicate, second.duplicate, second.appends) == (False, True, first.appends)
    with pytest.raises(BraidError, match="IDEMPOTENCY_KEY_REUSED"):
        client.append(topic, "a", "y", id=f"{topic}:17")
    assert values(client.load(topic, "a")) == ["x"]


def test_deleted_records_are_never_overlooked(client: Client, topic: str) -> None:
    client.append(topic, "a", "first")
    cursor = client.load(topic, "a").cursor
    client.append(topic, "a", "second", "third")
    client.request("DELETE", f"/v1/topics/{topic}/records?before=2")
    with pytest.raises(IncompleteHistory, match="HISTORY_PARTIAL"):
        client.load(topic, "a")
    with pytest.raises(IncompleteHistory, match="RECORDS_DELETED"):
        client.load(topic, "a", after=cursor, allow_partial=True)
    history = client.load(topic, "a", allow_partial=True)
    assert (values(history), history.partial) == (["third"], True)


def test_erasure_between_pages_restarts_the_load(client: Client, topic: str, proxy: Proxy) -> None:
    client.append(topic, "a", *["secret"] * 1001)
    cursor = client.load(topic, "a").cursor
    proxy.before_request = lambda request: b"?from=" in request and client.erase(topic, "a", tombstone=True)
    with Client(proxy.url) as reader:
        assert values(reader.load(topic, "a")) == [None]
    with pytest.raises(IncompleteHistory, match="ERASED"):
        client.load(topic, "a", after=cursor)


def test_load_waits_for_an_open_transaction(client: Client, topic: str, proxy: Proxy) -> None:
    client.append(topic, "a", "before")
    command = ["/usr/bin/python3", os.environ["TEST_TRANSACTION"], topic, "a", "inside"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as producer:
        assert producer.stdout and producer.stdout.readline() == b"open\n"
        with Client(NODES, retry_for=0.2) as impatient, pytest.raises(Unavailable, match="OPEN_TRANSACTION"):
            impatient.load(topic, "a")
        proxy.before_request = lambda request: b"?from=" in request and producer.stdin and producer.stdin.close()
        with Client(proxy.url) as reader:
            assert values(reader.load(topic, "a")) == ["before", "inside"]


def test_keys_are_listed_in_order_across_pages(client: Client) -> None:
    topic = new_topic(client, 3, {"key.index": "true", "key.partitioner": "murmur2", "max.message.bytes": "2000000"})
    keys = [f"a b+{i:04}" for i in range(1100)]
    client.request("POST", f"/v1/topics/{topic}/records", {"records": [{"key": key, "value": "old"} for key in [*keys, "a", "b"]]})
    client.append(topic, keys[0], "new")
    assert [one.key for one in client.keys(topic, prefix="a b+")] == keys
    assert [one.latest and one.latest.value for one in client.keys(topic, prefix="a b+000", latest=True)] == ["new"] + ["old"] * 9
    client.append(topic, "b" * 600, "listed")
    assert [one.key for one in client.keys(topic, prefix="b")] == ["b", "b" * 600]
    client.request("POST", f"/v1/topics/{topic}/records", {"records": [{"key": "b" * 1_100_000, "value": "unlisted"}]})
    with pytest.raises(IncompleteHistory, match="LISTING_PARTIAL"):
        list(client.keys(topic, prefix="b"))
    assert [one.key for one in client.keys(topic, prefix="b", allow_partial=True)] == ["b", "b" * 600]


def test_read_by_header_returns_the_records_of_all_keys(client: Client) -> None:
    topic = new_topic(client, 3, {"key.index": "true", "key.partitioner": "murmur2", "key.index.headers": "customer"})
    for key, customer in ("1", "ann/x"), ("2", "bob"), ("3", "ann/x"):
        client.append(topic, key, *["event"] * 600, headers={"customer": customer})
    assert sorted(str(record.key) for record in client.by_header(topic, "customer", "ann/x").records) == ["1"] * 600 + ["3"] * 600
