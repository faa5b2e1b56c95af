"""librdkafka: confluent.py HOST:PORT write|list|read partitions|topics COUNT"""
import os
import sys
import time

from confluent_kafka import Consumer, Producer

boot, action, kind, count = sys.argv[1], sys.argv[2], sys.argv[3], int(sys.argv[4])
wide, records, prefix = kind == 'partitions', 100, f'many-{count}'
if action == 'write':
    failed = []
    producer = Producer({'bootstrap.servers': boot, 'message.timeout.ms': 50_000})
    for i in range(records):
        at = i * (count // records)
        producer.produce(prefix if wide else f'{prefix}-{at}', b'value', partition=at if wide else 0,
                         on_delivery=lambda error, _: error and failed.append(error))
    assert producer.flush(55) == 0 and not failed, failed[0] if failed else 'not delivered'
elif action == 'list':
    topics = Producer({'bootstrap.servers': boot}).list_topics(prefix if wide else None, timeout=55).topics
    if wide and topics[prefix].error:
        sys.exit(str(topics[prefix].error))
    found = len(topics[prefix].partitions) if wide else sum(name.startswith(prefix + '-') for name in topics)
    assert found == count, f'found {found}'
else:
    consumer = Consumer({'bootstrap.servers': boot, 'group.id': f'many-{time.time_ns()}', 'auto.offset.reset': 'earliest'})
    consumer.subscribe([prefix if wide else f'^{prefix}-.*'])
    read = 0
    while read < records:
        message = consumer.poll(1)
        if message and message.error():
            sys.exit(str(message.error()))
        read += message is not None
os._exit(0)  # exclude leaving the group from the measurement
