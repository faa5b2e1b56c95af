"""Uses the protocol's Python client. Writes to the first node in STREAM_URLS and reads from the last."""

import os

from durable_streams import DurableStream, SeqConflictError, StreamNotFoundError, stream

urls = os.environ["STREAM_URLS"].split(",")
writes, reads = (url + "/v1/stream/python/" for url in (urls[0], urls[-1]))


def expect_error(error, action):
    try:
        action()
    except error:
        return
    raise AssertionError(f"expected {error.__name__}")


with DurableStream.create(writes + "orders", content_type="application/json", ttl_seconds=3600) as orders:
    first = orders.append({"item": "thé"}, seq="1").next_offset
    orders.append([1, 2])
    last = orders.append("paid", seq="2").next_offset
    expect_error(SeqConflictError, lambda: orders.append("late", seq="2"))
    assert orders.head().offset == last > first
with stream(reads + "orders", offset=first) as rest:
    assert rest.read_json() == [[1, 2], "paid"]

for live in ("long-poll", "sse"):
    with DurableStream.create(writes + live, content_type="text/plain", body="Hello") as answer:
        with stream(reads + live, offset="-1", live=live) as reader:
            parts = reader.iter_text()
            assert next(parts) == "Hello"
            for part in (" world", "\n\nevent: control\n", "  ✓ 🙂"):
                answer.append(part)
                assert next(parts) == part
        answer.delete()
        expect_error(StreamNotFoundError, answer.head)

print("ok: the Python client")
