"""Consumes a queue with librdkafka: confluent.py HOST:PORT GROUP TOPIC COUNT. See share.sh for the contract."""

import sys

from confluent_kafka import AcknowledgeType, KafkaException, ShareConsumer

bootstrap, group, topic, count = sys.argv[1:]
settings = {"bootstrap.servers": bootstrap, "group.id": group, "share.acknowledgement.mode": "explicit"}
with ShareConsumer(settings) as consumer:
    consumer.subscribe([topic])
    accepted = 0
    while accepted < int(count):
        for message in consumer.poll(1):
            if message.error():
                raise KafkaException(message.error())
            if message.value().endswith(b"7") and message.delivery_count() == 1:
                consumer.acknowledge(message, AcknowledgeType.RELEASE)
            else:
                consumer.acknowledge(message, AcknowledgeType.ACCEPT)
                print(message.key().decode(), message.value().decode())
                accepted += 1
    for error in consumer.commit_sync().values():
        if error:
            raise error
