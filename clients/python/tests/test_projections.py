from contextlib import closing

import pytest
from braid import BraidError, Client, Delivery, IncompleteHistory, Unavailable
from support import NODES, STREAMS, Proxy, new_topic, sign, take, values


def test_read_ends_and_continues_from_its_cursor(client: Client) -> None:
    topic = new_topic(client, 2)
    written = [f"v{i}" for i in range(1100)] + ["x" * 100_000]
    client.append(topic, "a", *written)
    pages = list(client.read(topic))
    client.append(topic, "b", "later")
    assert [value for page in pages for value in values(page)] == written
    assert take(client.read(topic, after=pages[-1].cursor), 2) == ["later"]


def test_follow_continues_a_history_on_another_node(client: Client, topic: str, proxy: Proxy) -> None:
    client.append(topic, "a*", "loaded")
    cursor = client.load(topic, "a*").cursor
    client.append(topic, "a*", "first")
    with Client([proxy.url, NODES[1]]) as reader, closing(reader.follow(topic, key="a*", after=cursor)) as pages:
        assert take(pages, 1) == ["first"]
        proxy.cut()
        client.append(topic, "ab", "other key")
        client.append(topic, "a*", "x" * 100_000)
        assert take(pages, 1) == ["x" * 100_000]
        client.erase(topic, "a*", tombstone=True)
        assert take(pages, 1) == [None]


def test_follow_from_latest_has_no_gap_before_its_first_record(client: Client, topic: str, proxy: Proxy) -> None:
    client.append(topic, "a", "old")
    with Client(proxy.url) as reader, closing(reader.follow(topic, after="latest")) as pages:
        assert next(pages).records == []
        proxy.cut()
        client.append(topic, "a", "new")
        assert take(pages, 1) == ["new"]


def test_gap_is_never_overlooked(client: Client, topic: str) -> None:
    client.append(topic, "a", "first")
    cursor = next(client.read(topic)).cursor
    client.append(topic, "a", "second", "third")
    client.request("DELETE", f"/v1/topics/{topic}/records?before=2")
    for pages in client.read, client.follow:
        with pytest.raises(IncompleteHistory, match="RECORDS_DELETED"):
            take(pages(topic, after=cursor), 1)
        assert next(page for page in pages(topic, after=cursor, allow_partial=True) if page.partial or page.records).partial
        assert take(pages(topic, after=cursor, allow_partial=True), 1) == ["third"]
        with pytest.raises(IncompleteHistory, match="RECORDS_DELETED"):
            take(pages(topic), 1)


def test_follow_reports_an_erasure_without_a_tombstone(client: Client, topic: str) -> None:
    client.append(topic, "a", "old")
    with closing(client.follow(topic, key="a")) as of_key, closing(client.follow(topic)) as of_topic:
        assert take(of_key, 1) == take(of_topic, 1) == ["old"]
        client.erase(topic, "a")
        client.append(topic, "a", "new")
        with pytest.raises(IncompleteHistory, match="KEY_ERASED"):
            take(of_key, 1)
        assert next(page for page in of_topic if page.erased or page.records).erased


def test_read_reports_an_erasure_since_its_cursor(client: Client, topic: str) -> None:
    client.append(topic, "a", "old")
    cursor = next(client.read(topic)).cursor
    client.erase(topic, "a")
    assert next(client.read(topic, after=cursor)).erased


def test_recreated_topic_is_reported(client: Client, topic: str) -> None:
    client.append(topic, "a", "old")
    cursor = next(client.read(topic)).cursor
    client.request("DELETE", f"/v1/topics/{topic}")
    client.append(new_topic(client, name=topic), "a", "new")
    with Client(STREAMS, token=sign(topic, 600)) as holder:
        for pages in client.read, client.follow, holder.follow:
            with pytest.raises(IncompleteHistory, match="TOPIC_RECREATED"):
                take(pages(topic, after=cursor), 1)


def test_wait_ends_when_the_group_has_passed_the_write(client: Client, topic: str) -> None:
    client.request("POST", f"/v1/groups/{topic}/offsets", {"topic": topic, "to": "earliest"})
    commit = client.append(topic, "a", "x")
    with pytest.raises(Unavailable) as raised:
        client.wait_for(topic, commit, timeout=0.1)
    assert raised.value.status == 504
    client.request("POST", f"/v1/groups/{topic}/offsets", {"topic": topic, "to": "latest"})
    client.wait_for(topic, commit)


def test_queue_delivers_until_a_job_is_settled(client: Client) -> None:
    topic = new_topic(client, settings={})
    client.request("PATCH", f"/v1/queues/{topic}/settings", {"settings": {"share.retry.backoff.ms": "0"}})
    for job in "done", "again", "bad":
        client.send(topic, {"job": job}, key=job)
    jobs: dict[object, Delivery] = {}
    while len(jobs) < 3:
        jobs.update({delivery.record.key: delivery for delivery in client.receive(topic, topic, max_records=3)})
    client.extend(*jobs.values())
    client.acknowledge(jobs["done"])
    client.reject(jobs["bad"])
    client.release(jobs["again"])
    [second] = client.receive(topic, topic, max_records=3)
    assert (second.record.value, second.attempt) == ({"job": "again"}, 2)
    with pytest.raises(BraidError) as raised:
        client.extend(jobs["done"])
    assert (raised.value.status, raised.value.body["failed"][0]["receipt"]) == (409, jobs["done"].receipt)
    client.acknowledge(second)
    assert client.receive(topic, topic, wait=0) == []
