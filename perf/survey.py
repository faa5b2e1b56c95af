#!/usr/bin/env python3
"""Times commands, clients and HTTP requests with two input sizes, each alongside its reference, and marks superlinear growth.

Starts new nodes for each size, with default settings and an additional TLS listener. Needs kcat, openssl and wrk.
"""

import argparse
import contextlib
import copy
import itertools
import json
import re
import resource
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

from http_rates import HOST, Bench, Connection, free_port, node_command

FACTOR = 10
SUPERLINEAR = 1.5 * FACTOR  # Smaller differences are noise in one run.
RECORDS_PER_NAME = 10
RECORDS_PER_REQUEST = 500
CONSOLE_PAGES = {
    "overview": ["/overview", "/history", "/brokers", "/shards"],
    "topics": ["/topics", "/topics?contains=99", "/topics?prefix=listed.&limit=1000"],
    "groups": ["/groups?lag=true&gaps=true&recent=true", "/groups?contains=99"],
}
FIRST_SECONDS, FIRST_SPANS = 10, 4
IDLE_SECONDS = 45, 15  # The wait after the start, and the measurement.
AVRO = {"order": "long", "amount": "double", "paid": "boolean", "session": "string", "comment": "string"}
JSON = {name: {"type": {"long": "integer", "double": "number"}.get(kind, kind)} for name, kind in AVRO.items()}
AVRO["items"] = {"type": "array", "items": "string"}
JSON["items"] = {"type": "array", "items": {"type": "string"}}
SCHEMAS = {
    "protobuf": 'syntax = "proto3"; message Order { int64 order = 1; double amount = 2; bool paid = 3;'
    " string session = 4; repeated string items = 5; string comment = 6; }",
    "avro": json.dumps({"type": "record", "name": "Order", "fields": [{"name": k, "type": v} for k, v in AVRO.items()]}),
    "json": json.dumps({"type": "object", "required": list(JSON), "properties": JSON}),
}


def run(*command, source=None):
    with open(source or "/dev/null") as lines:
        subprocess.run(command, stdin=lines, stdout=subprocess.DEVNULL, check=True)


def timed(job):
    """Returns a job's wall time, and the CPU time of its processes. A job that times itself returns its seconds as a float."""
    start, before = time.perf_counter(), sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    own = job()
    wall = own if isinstance(own, float) else time.perf_counter() - start
    return wall, sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


class Survey(Bench):
    """Each case returns Braid's job and the reference's. A job handles the entire input."""

    def __init__(self, options, stack):
        files = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        self.tls, self.certificate, self.client_file = free_port(), files / "certificate", files / "client"
        subject = ["-subj", "/CN=survey", "-addext", f"subjectAltName=IP:{HOST}"]
        openssl = ["openssl", "req", "-x509", "-nodes", "-keyout", files / "key", "-out", self.certificate, *subject]
        subprocess.run(openssl, stderr=subprocess.DEVNULL, check=True)
        (files / "key").write_text((files / "key").read_text() + self.certificate.read_text())
        self.client_file.write_text(
            f"bootstrap.servers={HOST}:{self.tls}\nsecurity.protocol=SSL\n"
            f"ssl.truststore.type=PEM\nssl.truststore.location={self.certificate}\n"
        )
        keystore = ["ssl.keystore.type=PEM", f"ssl.keystore.location={files / 'key'}"]
        settings = list(options.set)
        if options.cases == ["backup"]:
            (files / "store").mkdir()
            settings.insert(0, f"remote.storage.url=file://{files / 'store'}")
        if options.nodes > 1:
            settings = self.start_peers(options, stack, files, settings)
        super().__init__(options, stack, f",SSL://{HOST}:{self.tls}", settings + keystore)
        while Connection(self.port).http("GET", "/brokers").count(b'"up"') < options.nodes:
            time.sleep(0.2)
        self.encoded, self.indexed, self.listed = {}, None, False

    @staticmethod
    def start_peers(options, stack, files, shared):
        """Starts all nodes but the first, and returns the settings of the first."""
        ports = {node: (free_port(), free_port()) for node in range(1, options.nodes + 1)}
        voters = ",".join(f"{node}@{HOST}:{controller}:{raft}" for node, (controller, raft) in ports.items())
        for node, (controller, raft) in reversed(ports.items()):
            settings = [f"node.id={node}", f"controller.quorum.voters={voters}", *shared]
            settings += [f"controller.listener={HOST}:{controller}", f"raft.listener={HOST}:{raft}"]
            if node > 1:
                command = node_command(options.braid, files / f"data-{node}", *settings)
                stack.callback(stack.enter_context(subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)).terminate)
        return settings

    def braid(self, *arguments, tls=False, source=None, launcher=None):
        address = ["--command-config", self.client_file] if tls else ["--bootstrap", f"{HOST}:{self.kafka}"]
        run(launcher or self.options.braid, *arguments, *address, source=source)

    def kcat_over_tls(self, *arguments):
        security = ["-X", "security.protocol=ssl", "-X", f"ssl.ca.location={self.certificate}"]
        # librdkafka before 2.0 cannot verify an IP address.
        run("kcat", "-b", f"{HOST}:{self.tls}", *security, "-X", "ssl.endpoint.identification.algorithm=none", *arguments)

    def write(self, topic, *arguments, tls=False):
        self.braid("produce", topic, "-K", "\t", *arguments, tls=tls, source=self.file)

    def read(self, topic, *arguments, tls=False):
        self.braid("consume", topic, "--from-beginning", "--exit-at-end", *arguments, tls=tls)

    def with_schema(self, kind):
        topic, file = self.create(12), self.directory / kind
        file.write_text(SCHEMAS[kind])
        self.braid("schemas", "register", f"{topic}-value", file, "--type", kind)
        return topic

    def version(self):
        reference = [self.options.baseline, "version"] if self.options.baseline else ["kcat", "-V"]
        return lambda: run(self.options.braid, "version"), lambda: run(*reference)

    def list(self):
        if self.options.baseline:
            return lambda: self.braid("topics", "list"), lambda: self.braid("topics", "list", launcher=self.options.baseline)
        return lambda: self.braid("topics", "list"), lambda: self.kcat("-L")

    def produce(self, form):
        if form == "tls":
            arguments = ["-P", "-t", self.create(12), "-K", "\t", "-l", self.file]
            return lambda: self.write(self.create(12), tls=True), lambda: self.kcat_over_tls(*arguments)
        if form == "plain":
            return lambda: self.write(self.create(12)), lambda: self.kcat_write(self.create(12))
        topic = self.encoded[form] = self.with_schema(form)
        return lambda: self.write(topic, "--value-schema", "latest"), lambda: self.write(self.create(12))

    def consume(self, form):
        topic = self.loaded(12, "none")
        kcat = self.kcat_read_options(topic)
        if form == "tls":
            return lambda: self.read(topic, tls=True), lambda: self.kcat_over_tls(*kcat)
        if form == "dump":
            return lambda: self.read(topic, "--json"), lambda: self.kcat(*kcat, "-J")
        if form == "plain":
            return lambda: self.read(topic), lambda: self.kcat(*kcat)
        if form not in self.encoded:
            self.produce(form)[0]()
        return lambda: self.read(self.encoded[form], "--decode", "-n", str(self.options.records)), lambda: self.read(topic)

    def http(self, kind):
        arguments = {"pages": (12, 1000), "events": (12,), "writes": (12, "json")}[kind]
        step, reference = getattr(self, kind)(*arguments)

        def job():
            left = self.options.records
            while left > 0:
                left -= step()

        return job, reference

    def names(self):
        """Creates, describes and deletes topics by name. The reference is the same job with a prefix instead of names."""

        def job(by_name):
            prefix, file = f"n{time.monotonic_ns()}.", self.directory / "names"
            file.write_text("".join(f"{prefix}{n}\n" for n in range(self.options.records // RECORDS_PER_NAME)))
            selection = [f"@{file}"] if by_name else ["--prefix", prefix]
            self.braid("topics", "create", f"@{file}")
            self.braid("topics", "describe", *selection)
            self.braid("topics", "delete", *selection, "--yes")

        return lambda: job(by_name=True), lambda: job(by_name=False)

    def java(self, kind):
        """Compares Braid's Java clients with kafka-clients."""
        home = Path(self.options.braid).resolve().parent.parent
        libraries = next(path for path in (home / "lib", home / "broker/target/dist/lib") if path.is_dir())
        command = ["java", "-cp", f"{libraries}/*", Path(__file__).with_name("SurveyClients.java"), f"{HOST}:{self.kafka}"]

        def job(client):
            topic = self.create(12) if kind == "produce" else self.loaded(12, "none")
            done = subprocess.run([*command, f"{client}-{kind}", topic, self.file], stdout=subprocess.PIPE, check=True)
            return float(done.stdout.splitlines()[-1])

        if kind == "consume":
            self.loaded(12, "none")
        return lambda: job("braid"), lambda: job("kafka")

    def requests(self, request, count):
        """Repeats a function of a connection and a number. The reference is as many requests for the time."""

        def job(each):
            api = Connection(self.port)
            for number in range(count):
                each(api, number)

        return lambda: job(request), lambda: job(lambda api, _: api.http("GET", "/time"))

    def keys(self, kind):
        """Sends more requests to a larger topic, so each of them should take the same time."""
        if not self.indexed:
            self.indexed = self.create(12, {"key.index": "true", "key.partitioner": "murmur2", "key.index.headers": "shop"})
            self.kcat("-P", "-t", self.indexed, "-K", "\t", "-X", "partitioner=murmur2", "-H", "shop=main", "-l", self.file)
        topic, keys, fresh = f"/topics/{self.indexed}", self.options.records // 10, itertools.count(time.monotonic_ns())
        record, headers = {"value": self.values[0]}, "Content-Type: application/json\r\n"

        def key(number):
            return f"k{number * 7919 % keys}"

        def post(api, path, body, header=""):
            api.http("POST", path, json.dumps(body).encode(), headers + header)

        def transfer(api, number):
            appends = [{"topic": self.indexed, "key": key(number + other), "records": [record]} for other in (0, 1)]
            post(api, "/append", {"appends": appends}, f"Idempotency-Key: {next(fresh)}\r\n")

        request = {
            "load": lambda api, number: api.http("GET", f"{topic}/keys/{key(number)}"),
            "latest": lambda api, number: post(api, f"{topic}/latest", {"keys": [key(number * 10 + n) for n in range(10)]}),
            "list": lambda api, number: api.http("GET", f"{topic}/keys?prefix={key(number)[:3]}&limit=10"),
            "header": lambda api, _: api.http("GET", f"{topic}/headers/shop/main?limit=10"),
            "append": lambda api, _: post(api, f"{topic}/keys/new{next(fresh)}", record, "If-None-Match: *\r\n"),
            "transfer": transfer,
        }[kind]
        while json.loads(Connection(self.port).http("GET", topic))["keyIndex"].get("state") != "ready":
            time.sleep(0.2)
        return self.requests(request, self.options.records // RECORDS_PER_REQUEST)

    def console(self, page):
        """Repeats the requests of a page in a cluster with many topics and groups."""
        if not self.listed:
            file, api, topic = self.directory / "listed", Connection(self.port), self.loaded(12, "none")
            file.write_text("".join(f"listed.{n}\n" for n in range(self.options.records // RECORDS_PER_NAME)))
            self.braid("topics", "create", f"@{file}")
            for number in range(self.options.records // RECORDS_PER_REQUEST):
                api.http("POST", f"/groups/g{number}/offsets", json.dumps({"topic": topic, "to": "earliest"}).encode())
            self.listed = True
        paths = CONSOLE_PAGES[page]
        return self.requests(lambda api, number: api.http("GET", paths[number % len(paths)]), 20 * len(paths))

    def backup(self):
        """Loads a topic, and archives and verifies it. The reference only loads it and compresses the input."""

        def job(then):
            self.kcat_write(self.create(12))
            then()

        return lambda: job(lambda: self.braid("backup", "create")), lambda: job(lambda: run("gzip", "-1", source=self.file))

    def measure(self, case):
        """Returns the medians of Braid's wall time and client CPU time, and of the reference's."""
        name, *arguments = case.split("-")
        ours, theirs = getattr(self, name)(*arguments)
        rounds = 5 if name in ("version", "list") else self.options.rounds
        return [*map(statistics.median, zip(*[timed(ours) + timed(theirs) for _ in range(rounds)], strict=True))]

    def resident_mb(self):
        return int(re.search(r"VmRSS:\s+(\d+)", Path(f"/proc/{self.node.pid}/status").read_text())[1]) / 1024


def changed(options, **fields):
    options = copy.copy(options)
    vars(options).update(fields)
    return options


def compare(options):
    with contextlib.ExitStack() as stack:
        survey = Survey(changed(options, records=options.records // FACTOR), stack)
        small = {case: survey.measure(case)[0] for case in options.cases}
    with contextlib.ExitStack() as stack:
        survey = Survey(options, stack)
        print(f"{'seconds':18}{'Braid':>8}{'reference':>10}{'ratio':>7}{'client CPU':>11}{'reference':>10}{'growth':>7}")
        for case in options.cases:
            wall, cpu, reference, reference_cpu = survey.measure(case)
            growth = wall / small[case]
            times = f"{wall:8.2f}{reference:10.2f}{wall / reference:7.2f}{cpu:11.2f}{reference_cpu:10.2f}"
            print(f"{case:18}{times}{growth:7.1f}{' superlinear' if growth > SUPERLINEAR else ''}", flush=True)


def first(options):
    """Compares the single HTTP writes of a new node's first seconds with those of the warm node."""
    with contextlib.ExitStack() as stack:
        node = Bench(changed(options, records=0), stack)
        script = node.directory / "post.lua"
        script.write_text(f"wrk.method, wrk.body = 'POST', '{{\"value\":{node.values[0]}}}'\nwrk.headers['Content-Type'] = 'application/json'")
        url = f"http://{HOST}:{node.port}/v1/topics/{node.create(12)}/records"
        rates = []
        for _ in range(FIRST_SPANS):
            cpu = node.node_cpu_seconds()
            report = subprocess.check_output(["wrk", "-t1", "-c16", f"-d{FIRST_SECONDS}s", "-s", script, url], text=True)
            if "Non-2xx" in report:
                raise RuntimeError(report)
            writes = int(re.search(r"(\d+) requests in", report)[1])
            rates.append(writes / FIRST_SECONDS)
            print(f"first: {rates[-1]:.0f} writes per second, {(node.node_cpu_seconds() - cpu) * 1e6 / writes:.0f} µs of CPU each")
        print(f"first: the first {FIRST_SECONDS} s reach {rates[0] / rates[-1]:.2f} of the last")


def idle(options):
    with contextlib.ExitStack() as stack:
        launchers = filter(None, (options.braid, options.baseline))
        nodes = [Bench(changed(options, braid=launcher, records=0), stack) for launcher in launchers]
        time.sleep(IDLE_SECONDS[0])
        before = [node.node_cpu_seconds() for node in nodes]
        time.sleep(IDLE_SECONDS[1])
        for node, cpu in zip(nodes, before, strict=True):
            percent = 100 * (node.node_cpu_seconds() - cpu) / IDLE_SECONDS[1]
            print(f"idle: {percent:.2f}% of a core, {Survey.resident_mb(node):.0f} MB, {node.options.braid}")


def main():
    forms = ["plain", "tls", *SCHEMAS]
    cases = ["version", "list", *(f"produce-{form}" for form in forms), *(f"consume-{form}" for form in [*forms, "dump"])]
    cases += ["http-pages", "http-events", "http-writes", "java-produce", "java-consume"]
    cases += [f"keys-{kind}" for kind in ("load", "latest", "list", "header", "append", "transfer")]
    cases += ["names", *(f"console-{page}" for page in CONSOLE_PAGES), "backup", "first", "idle"]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cases", nargs="*", default=cases, help="default: " + " ".join(cases))
    parser.add_argument("--braid", default=Path(__file__).parent.parent / "bin/braid", help="the launcher")
    parser.add_argument("--baseline", help="another release's launcher, as the reference for version, list and idle")
    parser.add_argument("--records", type=int, default=1_000_000, help="the size of the large input")
    parser.add_argument("--rounds", type=int, default=1)
    parser.add_argument("--nodes", type=int, default=1, help="the cluster's size; omits the TLS cases if above 1")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="a node setting, such as an S3 store")
    options = parser.parse_args()
    jobs = [case for case in options.cases if case not in ("backup", "first", "idle") and not (options.nodes > 1 and "tls" in case)]
    if jobs:
        compare(changed(options, cases=jobs))
    if "backup" in options.cases:  # An archive would slow the other cases.
        compare(changed(options, cases=["backup"]))
    if "first" in options.cases:
        first(options)
    if "idle" in options.cases:
        idle(options)


if __name__ == "__main__":
    main()
