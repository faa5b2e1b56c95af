#!/usr/bin/env python3
"""Compares HTTP pages, event streams and bulk writes with kcat, and queue jobs with Redis.

Starts a node with default settings, and Redis with an fsync before each reply. Needs kcat and redis-server.
Prints the medians of the rounds, which alternate between the two sides.
"""

import argparse
import contextlib
import gzip
import json
import os
import random
import re
import socket
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

HOST = "127.0.0.1"
WORDS = ["red", "green", "small", "large", "cotton", "steel", "express", "return", "gift", "sample"]


def free_port():
    with socket.create_server((HOST, 0)) as server:
        return server.getsockname()[1]


def node_command(launcher, data, *settings):
    """Returns the command that starts a node. The listeners that the settings omit get free ports."""
    values = {f"{name}.listener": f"{HOST}:{free_port()}" for name in ("admin", "controller", "raft", "inter.broker")}
    values |= {"listeners": f"PLAINTEXT://{HOST}:{free_port()}"} | dict(one.split("=", 1) for one in settings)
    return [launcher, "start", "--data", data, *(word for pair in values.items() for word in ("--set", "=".join(pair)))]


class Connection:
    """A client that parses only the framing, so that it costs about the same for HTTP and for Redis."""

    def __init__(self, port):
        self.socket = socket.create_connection((HOST, port), timeout=60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb", buffering=1 << 16)

    def send(self, method, path, body=b"", headers="Content-Type: application/json\r\n"):
        head = f"{method} /v1{path} HTTP/1.1\r\nHost: {HOST}\r\n{headers}Content-Length: {len(body)}\r\n\r\n"
        self.socket.sendall(head.encode() + body)

    def http(self, *request):
        self.send(*request)
        start = self.input.peek()
        head = self.input.read(start.index(b"\r\n\r\n") + 4)
        body = self.input.read(int(head.partition(b"content-length: ")[2].partition(b"\r")[0] or 0))
        if head[9:10] != b"2":
            raise RuntimeError(f"{request[0]} {request[1]}: {body}")
        return body

    def redis(self, command, ending):
        self.socket.sendall(command + b"\r\n")
        reply = self.input.read1()
        while not reply.endswith(ending):
            if reply.startswith(b"-"):
                raise RuntimeError(reply)
            reply += self.input.read1()
        return reply


class Bench:
    def __init__(self, options, stack, more_listeners="", more_settings=()):
        self.options, self.stack = options, stack
        self.directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        self.kafka, self.port, self.topics = free_port(), free_port(), {}
        settings = [f"listeners=PLAINTEXT://{HOST}:{self.kafka}{more_listeners}", f"admin.listener={HOST}:{self.port}"]
        self.node = self.start(node_command(options.braid, self.directory / "data", *settings, *more_settings), "braid ready")
        self.values = [self.order(random.Random(number), number) for number in range(10_000)]
        self.file = self.directory / "orders"
        with self.file.open("w") as out:
            out.writelines(f"k{n // 10}\t{self.values[n % len(self.values)]}\n" for n in range(options.records))

    @staticmethod
    def order(choices, number):
        order = {"order": number, "amount": choices.randrange(10**5) / 100, "paid": number % 3 > 0}
        order |= {"session": choices.randbytes(20).hex(), "items": choices.choices(WORDS, k=4)}
        return json.dumps(order | {"comment": " ".join(choices.choices(WORDS, k=7))}, separators=(",", ":"))

    def start(self, command, ready):
        log = self.directory / (Path(command[0]).name + ".log")
        with log.open("w") as out:
            process = self.stack.enter_context(subprocess.Popen(command, stdout=out, stderr=out))
        self.stack.callback(process.terminate)
        while ready not in log.read_text():
            if process.poll() is not None:
                raise RuntimeError(log.read_text())
            time.sleep(0.1)
        return process

    def kcat(self, *arguments):
        subprocess.run(["kcat", "-b", f"{HOST}:{self.kafka}", *arguments], stdout=subprocess.DEVNULL, check=True)
        return self.options.records

    def create(self, partitions, settings=None):
        name = f"orders-{time.monotonic_ns()}"
        topic = {"name": name, "partitions": partitions, "settings": settings or {}}
        Connection(self.port).http("POST", "/topics", json.dumps(topic).encode())
        return name

    def kcat_write(self, topic, codec="none"):
        return self.kcat("-P", "-t", topic, "-K", "\t", "-z", codec, "-l", self.file)

    def loaded(self, partitions, codec):
        if (partitions, codec) not in self.topics:
            self.topics[partitions, codec] = self.create(partitions)
            self.kcat_write(self.topics[partitions, codec], codec)
        return self.topics[partitions, codec]

    def kcat_read_options(self, topic):
        tuning = ["queued.min.messages=10000000", "queued.max.messages.kbytes=1000000", "fetch.wait.max.ms=10"]
        options = [word for one in tuning for word in ("-X", one)]
        return ["-C", "-q", "-t", topic, "-o", "beginning", "-c", str(self.options.records), *options]

    def kcat_read(self, topic):
        return lambda: self.kcat(*self.kcat_read_options(topic))

    # Each case returns Braid's step and the reference's. A step returns the number of records that it has handled.

    def pages(self, partitions, limit, codec="none"):
        topic, api, cursor = self.loaded(partitions, codec), Connection(self.port), "earliest"

        def page():
            nonlocal cursor
            body = api.http("GET", f"/topics/{topic}/records?limit={limit}&from={cursor}")
            summary = json.loads(b"{" + body[body.rindex(b'"cursor":') :])
            cursor = "earliest" if summary["end"] else summary["cursor"]
            return summary["matchedRecords"]

        return page, self.kcat_read(topic)

    def events(self, partitions, codec="none"):
        topic, marker = self.loaded(partitions, codec), b"\nevent: record"

        def stream():
            api, count, tail = Connection(self.port), 0, b""
            with api.socket, api.input:
                api.send("GET", f"/topics/{topic}/records?from=earliest", b"", "Accept: text/event-stream\r\n")
                while count < self.options.records:
                    data = api.input.read1(1 << 20)
                    if not data:
                        raise RuntimeError(f"the stream ended after {count} records")
                    count += data.count(marker) + (tail + data[: len(marker) - 1]).count(marker)
                    tail = (tail + data[-len(marker) :])[1 - len(marker) :]
            return count

        return stream, self.kcat_read(topic)

    def writes(self, partitions, form):
        topic, api = self.create(partitions), Connection(self.port)
        lines = [f'{{"key":"k{number // 10}","value":{value}}}' for number, value in enumerate(self.values[:1000])]
        body = ('{"records":[' + ",".join(lines) + "]}" if form == "json" else "\n".join(lines)).encode()
        headers = "Content-Type: application/" + ("json" if form == "json" else "x-ndjson") + "\r\n"
        if form == "gzip":
            body, headers = gzip.compress(body), headers + "Content-Encoding: gzip\r\n"

        def write():
            api.http("POST", f"/topics/{topic}/records", body, headers)
            return len(lines)

        return write, lambda: self.kcat_write(topic)

    def jobs(self, partitions, codec):
        topic, api, queue = self.loaded(partitions, codec), Connection(self.port), f"/queues/q{time.monotonic_ns()}"
        api.http("PATCH", queue + "/settings", b'{"settings": {"share.auto.offset.reset": "earliest"}}')
        wanted, port = json.dumps({"topic": topic}).encode(), free_port()
        durable = ["--appendonly", "yes", "--appendfsync", "always", "--dir", tempfile.mkdtemp(dir=self.directory)]
        self.start(["redis-server", "--bind", HOST, "--port", str(port), "--save", "", *durable], "Ready to accept")
        redis = Connection(port)
        additions = "".join(f"XADD jobs * v '{value}'\r\n" for value in self.values).encode()
        redis.redis(b"XGROUP CREATE jobs workers 0 MKSTREAM", b"OK\r\n")
        for _ in range(20):
            redis.redis(additions + b"PING", b"PONG\r\n")

        def braid_job():
            receipts = re.findall(rb'"receipt":("[^"]+")', api.http("POST", queue + "/receive", wanted))
            api.http("POST", queue + "/acknowledge", b'{"receipts":[' + b",".join(receipts) + b"]}")
            return len(receipts)

        def redis_job():
            job = redis.redis(b"XREADGROUP GROUP workers one COUNT 1 STREAMS jobs >", b"}\r\n")
            redis.redis(b"XACK jobs workers " + re.search(rb"\d+-\d+", job)[0], b"\r\n")
            return 1

        return braid_job, redis_job

    def node_cpu_seconds(self):
        fields = Path(f"/proc/{self.node.pid}/stat").read_text().rpartition(")")[2].split()
        return sum(map(int, fields[11:13])) / os.sysconf("SC_CLK_TCK")

    def micros(self, step, seconds):
        """Returns the wall time and the node's CPU time per record."""
        start, cpu, records = time.perf_counter(), self.node_cpu_seconds(), 0
        while not records or time.perf_counter() - start < seconds:
            records += step()
        return (time.perf_counter() - start) * 1e6 / records, (self.node_cpu_seconds() - cpu) * 1e6 / records

    def compare(self, case):
        name, *arguments = case.split("-")
        ours, theirs = getattr(self, name)(*(int(one) if one.isdigit() else one for one in arguments))
        self.micros(ours, self.options.warm_up)
        seconds = self.options.seconds
        rounds = [self.micros(ours, seconds) + self.micros(theirs, seconds) for _ in range(self.options.rounds)]
        wall, cpu, reference, _ = map(statistics.median, zip(*rounds, strict=True))
        print(f"{case:22}{wall:10.2f}{cpu:10.2f}{reference:11.2f}{wall / reference:7.1f}", flush=True)


def main():
    cases = [f"pages-{partitions}-{limit}" for partitions in (1, 12, 200) for limit in (100, 1000)]
    cases += ["pages-12-100-zstd", "events-1", "events-12", "events-200", "events-12-zstd"]
    cases += ["writes-12-json", "writes-12-ndjson", "writes-12-gzip", "jobs-1-none", "jobs-1-zstd"]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cases", nargs="*", default=cases, help="default: " + " ".join(cases))
    parser.add_argument("--braid", default=Path(__file__).parent.parent / "bin/braid", help="the launcher")
    parser.add_argument("--records", type=int, default=1_000_000, help="records per topic")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=2, help="minimum duration of each side of a round")
    parser.add_argument("--warm-up", type=float, default=15, help="seconds before the rounds of each case")
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        bench = Bench(options, stack)
        print(f"{'µs per record':22}{'Braid':>10}{'node CPU':>10}{'reference':>11}{'ratio':>7}")
        for case in options.cases:
            bench.compare(case)


if __name__ == "__main__":
    main()
