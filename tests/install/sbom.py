#!/usr/bin/env python3
"""Checks that an SBOM lists exactly the jars of its archive, with their hashes, and Preact: sbom.py ARCHIVE SBOM"""
import hashlib
import json
import sys
import tarfile

with tarfile.open(sys.argv[1]) as archive:
    jars = {hashlib.sha256(archive.extractfile(entry).read()).hexdigest(): entry.name for entry in archive if entry.name.endswith(".jar")}
with open(sys.argv[2], encoding="utf-8") as file:
    components = json.load(file)["components"]
listed = {digest["content"]: component["name"] for component in components for digest in component["hashes"] if digest["alg"] == "SHA-256"}

omitted = sorted(jars[digest] for digest in jars.keys() - listed.keys())
extra = sorted(listed[digest] for digest in listed.keys() - jars.keys())
if omitted or extra != ["preact"]:  # The console's jar contains Preact.
    sys.exit(f"FAIL {sys.argv[2]} omits {omitted}; its components without a jar are {extra}, and must be only Preact")
print(f"ok: the SBOM lists all {len(jars)} jars of its archive")
