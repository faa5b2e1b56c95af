#!/usr/bin/env python3
"""Prints, sets or checks Braid's version in the poms, the clients' packages, the manual and the deployment files.

Only artifact names, Maven coordinates and image tags are matched. Prose such as "release 0.1.0" describes history and stays unchanged.
"""
import argparse
import datetime
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
VERSION = r"\d+\.\d+\.\d+(?:-SNAPSHOT|-rc\d+)?"
POM_PREFIX = r"<artifactId>braid[\w-]*</artifactId>\s*<version>"
# Each row has Git pathspecs and the pattern that precedes the version in those files.
LOCATIONS = [
    (["*pom.xml", "*.md"], POM_PREFIX),
    (["*.md", "deploy", "docker-compose*.yml"], r"\bbraid(?:-[a-z]+)*[-:]"),
    (["deploy"], r'app\.kubernetes\.io/version: "?'),
    (["deploy/*Chart.yaml"], r'^(?:version|appVersion): "?'),
    (["clients/python/pyproject.toml"], r'^version = "'),
    (["clients/typescript/package*.json"], r'"name": "braid-client",\s*"version": "'),
]


def locations():
    """Yields each tracked file with a pattern whose groups are the prefix and the version."""
    for pathspecs, prefix in LOCATIONS:
        for name in subprocess.check_output(["git", "ls-files", "--", *pathspecs], cwd=ROOT, text=True).splitlines():
            if (ROOT / name).is_file():
                yield ROOT / name, re.compile(rf"({prefix})({VERSION}(?:\.dev0)?)", re.MULTILINE)


def spelled_for(path, version):
    """Python's version numbers have no snapshots."""
    return version.replace("-SNAPSHOT", ".dev0") if path.name == "pyproject.toml" else version


def replace(path, pattern, value):
    old = path.read_text("utf-8")
    new = re.sub(pattern, lambda match: match[1] + value, old)
    if new != old:
        path.write_text(new, "utf-8")


def mismatches(version):
    for path, pattern in locations():
        text = path.read_text("utf-8")
        for match in pattern.finditer(text):
            if match[2] != spelled_for(path, version):
                line = text.count("\n", 0, match.end()) + 1
                yield f"{path.relative_to(ROOT)}:{line}: the version is {match[2]}, not {version}; run distribution/version.py {version}"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("version", nargs="?", help="the new version; a change also sets the timestamp of archived files to today")
    parser.add_argument("--check", action="store_true", help="change nothing, and fail if a file has another version (default: that of pom.xml)")
    args = parser.parse_args()
    if args.version is not None and not re.fullmatch(VERSION, args.version):
        parser.error(f"'{args.version}' is not a version; use X.Y.Z, X.Y.Z-rcN or X.Y.Z-SNAPSHOT")
    current = re.search(f"{POM_PREFIX}([^<]*)", (ROOT / "pom.xml").read_text("utf-8"))[1]
    version = args.version or current
    if args.check:
        sys.exit("\n".join(mismatches(version)) or 0)
    if args.version:
        for path, pattern in locations():
            replace(path, pattern, spelled_for(path, version))
    if version != current:
        today = datetime.datetime.now(datetime.UTC).date()
        replace(ROOT / "pom.xml", r"(<project\.build\.outputTimestamp>)[^<]*", f"{today}T00:00:00Z")
    print(version)


if __name__ == "__main__":
    main()
