#!/usr/bin/env python3
"""Follows Getting started and the cluster on one machine in an unpacked archive, and compares the output: getting_started.py DIRECTORY

Only the ports differ from the pages: they start at FIRST_PORT (default 10900), so that a developer's own node is not affected.
Requires a JDK, curl, and confluent-kafka for PYTHON (default /usr/bin/python3).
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


def blocks(page):
    """Returns the language and content of each fenced block."""
    page = re.sub(r"(?<=127\.0\.0\.1:)\d+", lambda port: str(PORTS.get(int(port[0]), port[0])), page)
    return re.findall(r"^```(\w+)\n(.*?)\n```", page, re.MULTILINE | re.DOTALL)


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
    os.environ.update(BRAID_BOOTSTRAP=f"127.0.0.1:{FIRST_PORT}", BASE=str(FIRST_PORT), BRAID_HEAP="256m", BRAID_CDS="off", BRAID_TABLES="on")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    cluster = re.search(r"## On one machine.*?\n## ", pathlib.Path("docs/guides/deploy.md").read_text("utf-8"), re.DOTALL)[0]
    steps = blocks(pathlib.Path("docs/getting-started.md").read_text("utf-8") + cluster)
    output = ""
    with contextlib.ExitStack() as cleanup:
        for i, (language, block) in enumerate(steps):
            if language == "text":
                if not re.search("^" + re.escape(block).replace(re.escape("..."), ".*") + "$", output, re.MULTILINE):
                    sys.exit(f"FAIL getting started: expected\n{block}\nbut the command printed\n{output}")
            else:
                command = block if language == "sh" else f"\"${{PYTHON:-/usr/bin/python3}}\" - << 'END'\n{block}\nEND"
                output = run(command, pathlib.Path(f"step-{i}.log"), cleanup)
    print(f"ok: the archive follows all {len(steps)} blocks of Getting started")


if __name__ == "__main__":
    main()
