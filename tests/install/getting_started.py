#!/usr/bin/env python3
"""Runs every command and program of Getting started in an unpacked archive: getting_started.py DIRECTORY

Only the ports differ from the page: they start at FIRST_PORT (default 10900), so that a developer's own node is not affected.
Requires a JDK, curl, kcat, and confluent-kafka for PYTHON (default /usr/bin/python3).
"""
import contextlib
import os
import pathlib
import re
import signal
import subprocess
import sys
import time

FIRST_PORT = int(os.environ.get("FIRST_PORT", "10900"))
PORTS = {9092: FIRST_PORT, 9644: FIRST_PORT + 1} | {19000 + offset: FIRST_PORT + offset for offset in range(10, 40)}
TIMEOUT_SECONDS = 300
# Each result must appear in the output of a step that matches its pattern.
RESULTS = {"consume greetings": "hello", "consume all-devices": "21.3", "kcat .* -C": "hello from kcat", "Example.java": "greetings-",
           "consume parcels": "packed\ndelivered", "curl .*/keys/17": '"value":"delivered"', "example.py": "hello", "groups describe": "greetings"}
JAVA = """import java.util.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;
class Example { public static void main(String[] args) throws Exception { %s } }"""


def commands(page):
    """Yields the page's shell commands. Writes each program to a file, and yields the command that runs it."""
    page = re.sub(r"(?<=127\.0\.0\.1:)\d+", lambda port: str(PORTS.get(int(port[0]), port[0])), page.replace("\\\n", ""))
    for language, block, line in re.findall(r"^```(\w*)\n(.*?)^```|^    ([^\n]+)", page, re.MULTILINE | re.DOTALL):
        if language == "java":
            pathlib.Path("Example.java").write_text(JAVA % block)
            yield "java -cp 'lib/*' Example.java"
        elif language == "python":
            pathlib.Path("example.py").write_text(block)
            yield '"${PYTHON:-/usr/bin/python3}" example.py'
        elif line or language in ("sh", "bash"):
            yield from (line or block).splitlines()
    yield from re.findall(r"`(bin/braid groups describe \w+)`", page)


def kill(process):
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


def run(command, log, cleanup):
    """Returns the command's output when it exits or, for a node, when it is ready."""
    is_node = command.startswith("bin/braid start")
    if is_node and "listeners=" not in command:
        command += f" --set listeners=PLAINTEXT://127.0.0.1:{PORTS[9092]} --set admin.listener=127.0.0.1:{PORTS[9644]}"
        command += " --set controller.listener=127.0.0.1:0"
    with log.open("w") as out:
        process = subprocess.Popen(["bash", "-eo", "pipefail", "-c", command], stdin=subprocess.DEVNULL, stdout=out, stderr=out, start_new_session=True)
    cleanup.callback(kill, process)
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while process.poll() is None and time.monotonic() < deadline:
        if is_node and "braid ready" in log.read_text():
            return log.read_text()
        time.sleep(0.1)
    if is_node or process.returncode != 0:
        outcome = "timed out" if process.returncode is None else f"exited with status {process.returncode}"
        sys.exit(f"{log.read_text()}FAIL getting started: `{command}` {outcome}")
    return log.read_text()


def main():
    os.chdir(sys.argv[1])
    os.environ.update(BRAID_BOOTSTRAP=f"127.0.0.1:{FIRST_PORT}", BASE=str(FIRST_PORT), BRAID_HEAP="256m", BRAID_CDS="off")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    page = pathlib.Path("docs/getting-started.md").read_text("utf-8")
    with contextlib.ExitStack() as cleanup:
        steps = [(command, run(command, pathlib.Path(f"step-{i}.log"), cleanup)) for i, command in enumerate(commands(page))]
    for pattern, result in RESULTS.items():
        outputs = [output for command, output in steps if re.search(pattern, command)]
        if not any(result in output for output in outputs):
            sys.exit(f"FAIL getting started: no step that matches `{pattern}` printed '{result}': {outputs}")
    print(f"ok: the archive runs all {len(steps)} steps of Getting started")


if __name__ == "__main__":
    main()
