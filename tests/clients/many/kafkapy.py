"""kafka-python: kafkapy.py HOST:PORT write|list|read partitions|topics COUNT"""
import os
import sys
import time

from kafka import KafkaConsumer, KafkaProducer

boot, action, kind, count = sys.argv[1], sys.argv[2], sys.argv[3], int(sys.argv[4])
wide, records, prefix = kind == 'partitions', 100, f'many-{count}'
if action == 'write':
    producer = KafkaProducer(bootstrap_servers=boot)
    indexes = [i * (count // records) for i in range(records)]
    sent = [producer.send(prefix if wide else f'{prefix}-{at}', b'value', partition=at if wide else 0) for at in indexes]
    for future in sent:
        future.get(55)
elif action == 'list':
    consumer = KafkaConsumer(bootstrap_servers=boot)
    found = len(consumer.partitions_for_topic(prefix)) if wide else sum(name.startswith(prefix + '-') for name in consumer.topics())
    assert found == count, f'found {found}'
else:
    consumer = KafkaConsumer(bootstrap_servers=boot, group_id=f'many-{time.time_ns()}', auto_offset_reset='earliest')
    consumer.subscribe([prefix]) if wide else consumer.subscribe(pattern=f'^{prefix}-.*')
    read = 0
    while read < records:
        read += sum(map(len, consumer.poll(500).values()))
os._exit(0)  # exclude leaving the group from the measurement
