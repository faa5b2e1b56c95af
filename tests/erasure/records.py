"""Writes, searches for and reads the records of run.sh. Records are printed as PARTITION OFFSET VALUE."""

import re
import secrets
import sys
from pathlib import Path

import confluent_kafka
import kafka
import zstandard

PARTITIONS = range(3)
TOPIC = "orders"
ERASED_KEYS = [f"erased~{number:016x}" for number in range(3)]
MARKER = re.compile(rb"erased~[0-9a-f]{16}")
ZSTD_MAGIC = bytes.fromhex("28b52ffd")
# Some responses then consist of empty batches only.
FETCH_BYTES = 1024


def send_batch(producer: confluent_kafka.Producer, pattern: str, visible: bool = True, topic: str = TOPIC) -> None:
    """Sends a batch to each partition. In the pattern, e is a record to erase, k one to keep, and l a later record of an erased key."""

    def report(error: confluent_kafka.KafkaError, record: confluent_kafka.Message) -> None:
        assert error is None, error
        if visible or MARKER.match(record.value()):
            print(record.partition(), record.offset(), record.value().decode())

    for partition in PARTITIONS:
        for kind in pattern:
            value = ("erased~" if kind == "e" else "kept~") + secrets.token_hex(8) + "." * 50
            producer.produce(topic, value, "other" if kind == "k" else ERASED_KEYS[partition], partition, on_delivery=report)
    assert producer.flush(120) == 0


def write(bootstrap: str) -> None:
    """Leaves erased batches at the start, in the middle and at the end of each partition."""
    transactor = confluent_kafka.Producer({"bootstrap.servers": bootstrap, "transactional.id": "erasure"})
    transactor.init_transactions()
    for pattern, commits in ("ee", True), ("ek", False), ("ee", False), ("ke", True):
        transactor.begin_transaction()
        send_batch(transactor, pattern, commits)
        (transactor.commit_transaction if commits else transactor.abort_transaction)()
    for codec in "none", "zstd":
        producer = confluent_kafka.Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True, "compression.type": codec})
        send_batch(producer, "ee", topic="customer.1")
        for pattern in ["ekk", "kek", "kk", "kke"] + ["ee"] * 40:
            send_batch(producer, pattern)


def write_later(bootstrap: str) -> None:
    send_batch(confluent_kafka.Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True}), "l")


def markers(data: bytes) -> set[bytes]:
    """Also searches the data with each zstd frame decompressed in place, which rejoins a batch that spans blocks."""
    plain, copied = bytearray(), 0
    for magic in re.finditer(re.escape(ZSTD_MAGIC), data):
        frame = zstandard.ZstdDecompressor().decompressobj()
        try:
            content = frame.decompress(data[magic.start() :]) if magic.start() >= copied else b""
        except zstandard.ZstdError:
            continue
        if frame.eof:
            plain += data[copied : magic.start()] + content
            copied = len(data) - len(frame.unused_data)
    return set(MARKER.findall(data)) | (markers(bytes(plain) + data[copied:]) if copied else set())


def search(*directories: str) -> None:
    for file in (file for directory in directories for file in Path(directory).rglob("*")):
        try:
            for marker in markers(file.read_bytes()):
                print(marker.decode(), file)
        except (IsADirectoryError, FileNotFoundError):
            continue


def read_confluent(bootstrap: str) -> None:
    consumer = confluent_kafka.Consumer(
        {"bootstrap.servers": bootstrap, "group.id": "erasure", "enable.partition.eof": True, "check.crcs": True, "max.partition.fetch.bytes": FETCH_BYTES}
    )
    consumer.assign([confluent_kafka.TopicPartition(TOPIC, partition, 0) for partition in PARTITIONS])
    unfinished = set(PARTITIONS)
    while unfinished:
        record = consumer.poll()
        if record.error():
            assert record.error().code() == confluent_kafka.KafkaError._PARTITION_EOF, record.error()
            unfinished.discard(record.partition())
        else:
            print(record.partition(), record.offset(), record.value().decode())
    consumer.close()


def read_kafka_python(bootstrap: str) -> None:
    consumer = kafka.KafkaConsumer(
        bootstrap_servers=bootstrap, isolation_level="read_committed", auto_offset_reset="earliest", max_partition_fetch_bytes=FETCH_BYTES
    )
    partitions = [kafka.TopicPartition(TOPIC, partition) for partition in PARTITIONS]
    consumer.assign(partitions)
    for partition, end in consumer.end_offsets(partitions).items():
        while consumer.position(partition) < end:
            for records in consumer.poll(200).values():
                for record in records:
                    print(record.partition, record.offset, record.value.decode())
    consumer.close()


def keys() -> None:
    print(*ERASED_KEYS, sep="\n")


if __name__ == "__main__":
    commands = {command.__name__: command for command in (write, write_later, search, read_confluent, read_kafka_python, keys)}
    commands[sys.argv[1]](*sys.argv[2:])
