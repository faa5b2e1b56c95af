#!/usr/bin/env python3
"""Checks that a lib directory has every jar that Braid's manifests name: class_paths.py DIRECTORY"""
import pathlib
import re
import sys
import zipfile

lib = pathlib.Path(sys.argv[1])
missing = []
for jar in lib.glob("braid-*.jar"):
    manifest = zipfile.ZipFile(jar).read("META-INF/MANIFEST.MF").decode().replace("\r\n ", "")
    for names in re.findall(r"^Class-Path:(.*)", manifest, re.MULTILINE):
        missing += [f"{jar.name} needs {name}; add it to dist-lib in the module's pom.xml" for name in names.split() if not (lib / name).exists()]
sys.exit("\n".join(missing) or 0)
