#!/usr/bin/env python3
"""Checks that an unpacked archive has every file that its manual links to or uses: manual_files.py DIRECTORY

A section that mentions a clone may also use the test and benchmark scripts of the source tree.
"""
import os
import pathlib
import re
import sys

SOURCE = pathlib.Path(__file__).resolve().parents[2]
# Contributors and benchmark authors work in a clone.
CLONE_PAGES = re.compile(r"docs/(internals/|performance/|plan\.md|reference/(performance|measurements)\.md)")
PATH = re.compile(r"(?:(?<![\w/.-])(?:\./)?|/opt/braid/)((?:bin|clients|conf|systemd|deploy|tests|perf)/[\w./-]*\w|docker-compose[\w.]*\.yml|Dockerfile)")


def used_paths(text):
    for section in re.split(r"^## ", text, flags=re.MULTILINE):
        in_clone = "clone" in section or section.startswith("Test\n")
        for path in PATH.findall(section):
            if not path.startswith(("bin/kafka-", "deploy/iceberg/target/")) and not (in_clone and path.startswith(("tests/", "perf/"))):
                yield path


def problems(home, page):
    text = page.read_text("utf-8")
    for link in re.findall(r"\]\(([^)#\s]+)", text):
        if "://" not in link and not (page.parent / link).exists():
            yield f"the link to {link} is broken"
    if CLONE_PAGES.match(str(page.relative_to(home))):
        return
    if "broker/target/dist/lib" in text and not re.search(r"(?<!dist/)\blib\b", text):
        yield "broker/target/dist/lib exists only in a clone; also name lib"
    for path in sorted(set(used_paths(text))):
        if not (home / path).exists():
            yield f"{path} is missing; add it to distribution/archive.xml, or say that it requires a clone"
        elif os.access(SOURCE / path, os.X_OK) and not os.access(home / path, os.X_OK):
            yield f"{path} is not executable"


def main():
    home = pathlib.Path(sys.argv[1]).resolve()
    pages = [home / "README.md", home / "CHANGELOG.md", home / "SECURITY.md", *home.glob("docs/**/*.md"), *home.glob("docker-compose*.yml")]
    sys.exit("\n".join(f"{page.relative_to(home)}: {problem}" for page in pages for problem in problems(home, page)) or 0)


if __name__ == "__main__":
    main()
