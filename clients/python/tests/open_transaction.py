"""Writes a record in a transaction, prints a line, and commits when its input ends: open_transaction.py TOPIC KEY VALUE"""

import os
import sys

from confluent_kafka import Producer  # type: ignore[import-not-found]

topic, key, value = sys.argv[1:]
producer = Producer({"bootstrap.servers": os.environ["TEST_BOOTSTRAP"], "transactional.id": topic, "partitioner": "murmur2_random"})
producer.init_transactions(60)
producer.begin_transaction()
producer.produce(topic, key=key, value=value)
producer.flush()
print("open", flush=True)
sys.stdin.read()
producer.commit_transaction(60)
