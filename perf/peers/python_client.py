"""Compares the Python client with the same requests through http.client and json. The scenario `commands` runs it.

    python_client.py ADDRESS TOPIC FIRST END SECONDS

Loads and appends to the keys TOPIC.FIRST up to TOPIC.END, each once, and alternates the two ways. Prints the figures as JSON.
"""

import json
import os
import sys
import time
from http.client import HTTPConnection
from statistics import median

from braid import Client

address, topic = sys.argv[1:3]
first, end, seconds = int(sys.argv[3]), int(sys.argv[4]), float(sys.argv[5])
client, connection = Client(f"http://{address}"), HTTPConnection(address)
VALUE = "v" * 100


def call(method, path, body, headers):
    connection.request(method, path, body, headers)
    response = connection.getresponse()
    result = json.loads(response.read())
    assert response.status == 200, result
    return result


def bare_load(key):
    page = call("GET", f"/v1/topics/{topic}/keys/{key}", None, {})
    return len(page["records"]), page["version"]


def bare_append(key, version):
    body = json.dumps({"appends": [{"topic": topic, "key": key, "ifVersion": version, "records": [{"value": VALUE}]}]}).encode()
    call("POST", "/v1/append", body, {"Content-Type": "application/json", "Idempotency-Key": os.urandom(16).hex()})


def client_load(key):
    history = client.load(topic, key)
    return len(history.records), history.version


def client_append(key, version):
    client.append(topic, key, VALUE, if_version=version)


times = {function: [] for function in (bare_load, bare_append, client_load, client_append)}


def timed(function, *arguments):
    started = time.perf_counter()
    result = function(*arguments)
    times[function].append(time.perf_counter() - started)
    return result


deadline = time.monotonic() + seconds
for number in range(first, end):
    load, append = (client_load, client_append) if number % 2 else (bare_load, bare_append)
    length, version = timed(load, f"{topic}.{number}")
    assert length == 3, f"{topic}.{number} has {length} records"
    timed(append, f"{topic}.{number}", version)
    if number > first and time.monotonic() > deadline:
        break

figures = {}
for name, bare, wrapped in ("Load", bare_load, client_load), ("Append", bare_append, client_append):
    figures |= {f"bare{name}P50Ms": median(times[bare]) * 1000, f"python{name}Ratio": median(times[wrapped]) / median(times[bare])}
print(json.dumps(figures))
