#!/usr/bin/env python3
"""Measures what verification costs readers, and what the scrub costs a producer. Takes about three minutes.

Usage: perf/verification.py [--baseline OTHER/bin/braid] [--mib 512] [--seconds 8] [--rounds 5]

Readers fetch sealed segments from the page cache, where verification has its largest share. Without a baseline, the table has no
ratios. The producer sends 1 KiB every 2 ms with acks=all, first to a node without a scrub and then to one that scrubs at the
default rate. Exits with status 1 if the scrub raises the median p99 by more than half. Needs Linux.
"""

import argparse
import contextlib
import os
import re
import socket
import statistics
import struct
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path

BRAID = os.environ.get("BRAID", str(Path(__file__).resolve().parent.parent / "bin" / "braid"))
BATCH_SIZES = (1 << 10, 16 << 10, 256 << 10)
MAX_P99_RATIO = 1.5
# The broker verifies its writes of the last 20 seconds less strictly.
FRESH_SECONDS = 21


def crc32c(data):
    table = list(range(256))
    for _ in range(8):
        table = [entry >> 1 ^ (0x82F63B78 if entry & 1 else 0) for entry in table]
    crc = 0xFFFFFFFF
    for byte in data:
        crc = table[(crc ^ byte) & 0xFF] ^ crc >> 8
    return crc ^ 0xFFFFFFFF


def varint(number):
    number, encoded = number << 1, b""
    while number > 127:
        number, encoded = number >> 7, encoded + bytes([number & 127 | 128])
    return encoded + bytes([number])


def batch(size):
    record = b"\0\0\0\1" + varint(size) + os.urandom(size) + b"\0"
    now = int(time.time() * 1000)
    covered = struct.pack(">hiqqqhii", 0, 0, now, now, -1, -1, -1, 1) + varint(len(record)) + record
    return struct.pack(">qiibI", 0, len(covered) + 9, -1, 2, crc32c(covered)) + covered


def string(text):
    return struct.pack(">h", len(text)) + text.encode()


class Node:
    """A temporary node, and a minimal Kafka client that is fast enough to keep it busy."""

    def __init__(self, stack, launcher, *settings):
        work = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="braid-verification-")))
        listeners = ["listeners=PLAINTEXT://127.0.0.1:0", "controller.listener=127.0.0.1:0"]
        options = [part for one in [*listeners, "admin.listener=127.0.0.1:0", *settings] for part in ("--set", one)]
        log = work / "log"
        self.process = subprocess.Popen(
            [launcher, "start", "--data", work / "data", *options],
            stdout=stack.enter_context(log.open("w")),
            stderr=subprocess.STDOUT,
            env={"BRAID_HEAP": "512m", **os.environ},
        )
        stack.callback(self.process.wait)
        stack.callback(self.process.terminate)
        while not (ready := re.search(r"^braid ready .*", log.read_text(), re.MULTILINE)):
            if self.process.poll() is not None:
                sys.exit(log.read_text())
            time.sleep(0.2)
        self.admin = re.search(r"admin=(?:http://)?(\S+)", ready[0])[1]
        self.socket = stack.enter_context(
            socket.create_connection(("127.0.0.1", int(re.search(r"kafka=\S*:(\d+)", ready[0])[1])))
        )
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.buffer = memoryview(bytearray(16 << 20))

    def receive(self, size):
        done = 0
        while done < size:
            received = self.socket.recv_into(self.buffer[done:size])
            if not received:
                sys.exit("the node has closed the connection")
            done += received
        return self.buffer[:size]

    def request(self, key, version, body):
        self.socket.sendall(struct.pack(">ihhih", len(body) + 10, key, version, 0, -1) + body)
        return self.receive(struct.unpack(">i", self.receive(4))[0])[4:]

    def create(self, topic):
        self.request(19, 2, struct.pack(">i", 1) + string(topic) + struct.pack(">ihiiib", 1, 1, 0, 0, 30000, 0))
        while self.produce(topic, batch(1), -1):
            time.sleep(0.1)

    def produce(self, topic, batches, acks):
        """Returns the error code."""
        head = struct.pack(">hhii", -1, acks, 30000, 1) + string(topic) + struct.pack(">iii", 1, 0, len(batches))
        return struct.unpack_from(">h", self.request(0, 3, head + batches), 14 + len(topic))[0]

    def fill(self, topic, size, total):
        self.create(topic)
        one = batch(size)
        for _ in range(total // size):
            if error := self.produce(topic, one, 1):
                sys.exit(f"a write has failed with the error code {error}")
        return len(one), total // size

    def read(self, topic, batch_bytes, batches, seconds):
        """Reads a topic repeatedly. Returns MiB per second, and the node's CPU milliseconds per GiB."""
        started, cpu, total, offset = time.monotonic(), self.cpu_ms(), 0, 1
        while time.monotonic() - started < seconds:
            head = struct.pack(">iiiibi", -1, 0, 0, 1 << 20, 0, 1) + string(topic)
            response = self.request(1, 4, head + struct.pack(">iiqi", 1, 0, offset, 1 << 20))
            error, size = struct.unpack_from(">h20xi", response, 18 + len(topic))
            if error or size <= 0:
                sys.exit(f"a read has failed with the error code {error}")
            total += size
            offset = (offset - 1 + size // batch_bytes) % batches + 1
        return total / (1 << 20) / (time.monotonic() - started), (self.cpu_ms() - cpu) / (total / (1 << 30))

    def cpu_ms(self):
        fields = Path(f"/proc/{self.process.pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) * 1000 / os.sysconf("SC_CLK_TCK")

    def scrubbed_mib(self):
        with urllib.request.urlopen(f"http://{self.admin}/metrics") as page:
            return float(re.search(r"^braid_scrub_read\S* (\S+)", page.read().decode(), re.MULTILINE)[1]) / (1 << 20)

    def p99_ms(self, seconds):
        """Measures from each record's scheduled time, so that a stall counts for all the records that it delays."""
        one, started, latencies = batch(1024), time.monotonic(), []
        for number in range(int(seconds * 500)):
            due = started + number / 500
            time.sleep(max(0, due - time.monotonic()))
            if error := self.produce("latency", one, -1):
                sys.exit(f"a write has failed with the error code {error}")
            latencies.append((time.monotonic() - due) * 1000)
        return statistics.quantiles(latencies, n=100)[98]


def readers(args):
    with contextlib.ExitStack() as stack:
        nodes = [Node(stack, BRAID, "log.scrub.bytes.per.second=0")]
        nodes += [Node(stack, args.baseline)] if args.baseline else []
        totals = {size: min(args.mib << 20, size * 20_000) for size in BATCH_SIZES}
        shapes = {size: [node.fill(f"t{size}", size, totals[size]) for node in nodes][0] for size in BATCH_SIZES}
        time.sleep(FRESH_SECONDS)
        print("batch bytes    MiB/s  CPU ms/GiB" + ("  throughput ratio  CPU ratio" if args.baseline else ""))
        for size in BATCH_SIZES:
            runs = [
                [node.read(f"t{size}", *shapes[size], args.seconds / 10) for node in nodes]
                for _ in range(args.rounds + 1)
            ][1:]
            medians = [[statistics.median(run[i][j] for run in runs) for j in (0, 1)] for i in range(len(nodes))]
            own, other = medians[0], medians[-1]
            ratios = f"{own[0] / other[0]:18.2f} {own[1] / other[1]:10.2f}" if args.baseline else ""
            print(f"{size:11} {own[0]:8.0f} {own[1]:11.0f}{ratios}", flush=True)


def p99_of_node(args, *settings):
    """Returns the median p99 of a new node, and the rate of its scrub meanwhile."""
    with contextlib.ExitStack() as stack:
        node = Node(stack, BRAID, *settings)
        node.fill("cold", BATCH_SIZES[-1], args.mib << 20)
        node.create("latency")
        os.sync()
        node.p99_ms(args.seconds)
        started, scrubbed = time.monotonic(), node.scrubbed_mib()
        p99 = statistics.median(node.p99_ms(args.seconds) for _ in range(args.rounds))
        return p99, (node.scrubbed_mib() - scrubbed) / (time.monotonic() - started)


def producer(args):
    before, _ = p99_of_node(args, "log.scrub.bytes.per.second=0")
    after, rate = p99_of_node(args, "log.scrub.interval.ms=1")
    print(f"producer p99: {before:.2f} ms, {after:.2f} ms with a scrub at {rate:.1f} MiB/s, ratio {after / before:.2f}")
    return after / before


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--baseline", help="the launcher of a release to compare readers with")
    parser.add_argument("--mib", type=int, default=512, help="the largest size of a topic")
    parser.add_argument("--seconds", type=float, default=8, help="the length of a producer's round")
    parser.add_argument("--rounds", type=int, default=5)
    arguments = parser.parse_args()
    readers(arguments)
    sys.exit(producer(arguments) > MAX_P99_RATIO)
