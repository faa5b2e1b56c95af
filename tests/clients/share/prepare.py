"""Creates the topics, view and groups of share.sh, and prints the records: prepare.py HOST:PORT PREFIX COUNT."""

import sys

from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic

bootstrap, prefix, count = sys.argv[1:]
admin = AdminClient({"bootstrap.servers": bootstrap})
keys = [f"k{i}" for i in range(9)]

topics = [NewTopic(f"{prefix}.jobs", 3)] + [NewTopic(f"{prefix}.by-key.{key}", 1) for key in keys]
view = NewTopic(f"{prefix}.view", config={"view.of": f"{prefix}.by-key."})
for batch in (topics, [view]):
    for created in admin.create_topics(batch).values():
        created.result()

for ordering in ("none", "key", "partition"):
    settings = {"share.auto.offset.reset": "earliest", "share.ordering": ordering}
    entries = [ConfigEntry(*setting, incremental_operation=AlterConfigOpType.SET) for setting in settings.items()]
    group = ConfigResource("group", f"{prefix}.{ordering}", incremental_configs=entries)
    admin.incremental_alter_configs([group])[group].result()

producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True, "compression.type": "lz4"})
for i in range(int(count)):
    key = keys[i % len(keys)]
    producer.produce(f"{prefix}.jobs", str(i), key)
    producer.produce(f"{prefix}.by-key.{key}", str(i), key)
    print(key, i)
if producer.flush(60):
    sys.exit("the records were not written within 60 s")
