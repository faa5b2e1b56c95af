"""Writes to 1,000 topics while a broker is killed, and expects one row for each record: check.py BOOTSTRAP TABLE_DIRECTORY"""

import json
import subprocess
import sys
import time
from collections import Counter

from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, NewTopic
from pyiceberg.table import StaticTable

settings = {"bootstrap.servers": sys.argv[1], "log_level": 0}
topics = [f"devices.{number:04}" for number in range(1000)]
written = Counter()


def on_delivery(error, message):
    assert error is None, error
    written[message.topic(), message.partition(), message.offset(), json.loads(message.value())["reading"]] += 1


def write(reading):
    for topic in topics:
        # The transform must report the real source, whatever the producer claims.
        value = json.dumps({"reading": reading, "source_topic": "forged"})
        producer.produce(topic, value, headers={"braid.topic": "forged"}, on_delivery=on_delivery)


def read_table():
    try:
        rows = StaticTable.from_metadata(sys.argv[2]).scan().to_arrow().to_pylist()
    except FileNotFoundError:  # The version hint is missing before the first commit, and briefly during each later one.
        return Counter()
    return Counter((row["source_topic"], row["source_partition"], row["source_offset"], row["reading"]) for row in rows)


def await_table():
    assert producer.flush(120) == 0
    deadline = time.monotonic() + 240
    while (rows := read_table()) != written:
        assert not rows - written, f"repeated or unknown rows: {list(rows - written)[:5]}"
        assert time.monotonic() < deadline, f"the table has {len(rows)} of {len(written)} records"
        time.sleep(2)


admin = AdminClient(settings)
for creation in admin.create_topics([NewTopic(topic, 2) for topic in topics]).values():
    creation.result()
producer = Producer({**settings, "enable.idempotence": True})
write(0)
await_table()
write(1)
subprocess.run(["tests/cluster.sh", "kill", "1"], check=True)
write(2)
await_table()
write(3)  # A further commit would reveal late duplicates.
await_table()
assert len(written) == 4 * len(topics)
print(f"ok: the table has each of {len(written)} records once, with its source, after a broker was killed")
