#!/usr/bin/env python3
"""Times commands and HTTP transfers with two input sizes, each alongside its reference, and marks superlinear growth.

Starts one node per size, with default settings and an additional TLS listener. Needs kcat and openssl.
"""

import argparse
import contextlib
import copy
import json
import re
import resource
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

from http_rates import HOST, Bench, free_port

FACTOR = 10
SUPERLINEAR = 1.5 * FACTOR  # Smaller differences are noise in one run.
RECORDS_PER_NAME = 10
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
    """Returns a job's wall time, and the CPU time of its processes."""
    start, before = time.perf_counter(), sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    job()
    return time.perf_counter() - start, sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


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
        super().__init__(options, stack, f",SSL://{HOST}:{self.tls}", keystore)
        self.encoded = {}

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
    cases += ["http-pages", "http-events", "http-writes", "names", "idle"]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cases", nargs="*", default=cases, help="default: " + " ".join(cases))
    parser.add_argument("--braid", default=Path(__file__).parent.parent / "bin/braid", help="the launcher")
    parser.add_argument("--baseline", help="another release's launcher, as the reference for version, list and idle")
    parser.add_argument("--records", type=int, default=1_000_000, help="the size of the large input")
    parser.add_argument("--rounds", type=int, default=1)
    options = parser.parse_args()
    jobs, small = [case for case in options.cases if case != "idle"], {}
    if jobs:
        with contextlib.ExitStack() as stack:
            survey = Survey(changed(options, records=options.records // FACTOR), stack)
            small = {case: survey.measure(case)[0] for case in jobs}
        with contextlib.ExitStack() as stack:
            survey = Survey(options, stack)
            print(f"{'seconds':18}{'Braid':>8}{'reference':>10}{'ratio':>7}{'client CPU':>11}{'reference':>10}{'growth':>7}")
            for case in jobs:
                wall, cpu, reference, reference_cpu = survey.measure(case)
                growth = wall / small[case]
                times = f"{wall:8.2f}{reference:10.2f}{wall / reference:7.2f}{cpu:11.2f}{reference_cpu:10.2f}"
                print(f"{case:18}{times}{growth:7.1f}{' superlinear' if growth > SUPERLINEAR else ''}", flush=True)
    if "idle" in options.cases:
        idle(options)


if __name__ == "__main__":
    main()
