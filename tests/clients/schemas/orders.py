"""The Python side of tests/schemas.sh: orders.py write|read BOOTSTRAP REGISTRY_URL"""

import sys
from pathlib import Path

from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf.json_format import MessageToDict
from order_pb2 import Order

action, bootstrap, url = sys.argv[1:]
registry = SchemaRegistryClient({"url": url})
FILES = {"avro": "order.avsc", "protobuf": "order.proto", "json": "order.json"}


def source(kind):
    return Path(__file__).with_name(FILES[kind]).read_text()


def topics(kind):
    return [f"orders-{kind}", f"{kind}.prefix-id", f"{kind}.header-guid"]


def order(language):
    return {"item": "thé", "count": 3, "tags": {"from": language}}


def serialize(kind, context):
    conf = {"schema.id.serializer": header_schema_id_serializer} if context.topic.endswith("header-guid") else {}
    if kind == "protobuf":
        return ProtobufSerializer(Order, registry, conf)(Order(**order("python")), context)
    serializer = AvroSerializer if kind == "avro" else JSONSerializer
    return serializer(schema_registry_client=registry, schema_str=source(kind), conf=conf)(order("python"), context)


def deserialize(kind, record):
    context = SerializationContext(record.topic(), MessageField.VALUE, record.headers())
    if kind == "protobuf":
        return MessageToDict(ProtobufDeserializer(Order, schema_registry_client=registry)(record.value(), context))
    deserializer = AvroDeserializer if kind == "avro" else JSONDeserializer
    return deserializer(schema_registry_client=registry, schema_str=None)(record.value(), context)


def send(producer, context, value):
    errors = []
    producer.produce(context.topic, value, partition=0, headers=context.headers, on_delivery=lambda error, _: errors.append(error))
    assert producer.flush(60) == 0, f"no response for {context.topic}"
    return errors[0]


def write():
    producer = Producer({"bootstrap.servers": bootstrap})
    for kind in FILES:
        for topic in topics(kind):
            context = SerializationContext(topic, MessageField.VALUE, [])
            value = serialize(kind, context)
            error = send(producer, context, value)
            assert error is None, f"{topic}: {error}"
            if topic.startswith(kind):
                error = send(producer, context, value[:-2])
                assert error and error.code() == KafkaError.INVALID_RECORD, f"truncated record in {topic}: {error}"
    print("ok: Python wrote all formats, and the broker rejected truncated payloads")


def read():
    kinds = {topic: kind for kind in FILES for topic in topics(kind)}
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "python", "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, 0, 0) for topic in kinds])
    records = consumer.consume(2 * len(kinds), 60)
    for topic, kind in kinds.items():
        values = [deserialize(kind, record) for record in records if record.topic() == topic]
        assert values == [order("python"), order("javascript")], f"{topic}: {values}"
    consumer.close()
    print("ok: Python read JavaScript's records")

    subjects = {subject: kind for kind in FILES for subject in (f"orders-{kind}-value", f"shared-{kind}")}
    assert sorted(registry.get_subjects()) == sorted(subjects), registry.get_subjects()
    for subject, kind in subjects.items():
        assert registry.get_versions(subject) == [1], f"{subject}: {registry.get_versions(subject)}"
        assert registry.lookup_schema(subject, Schema(source(kind), kind.upper())).version == 1
    print("ok: both languages and the source files share one version, and prefixes store one subject")


{"write": write, "read": read}[action]()
