"""MkDocs hooks that derive the navigation from the headings and lists of docs/README.md."""

import posixpath
import re
from pathlib import Path

INDEX = "docs/README.md"


def pages_in(config, directory):
    """Returns the pages of a directory of docs/, relative to docs/."""
    return sorted(directory + page.name for page in Path(config.docs_dir, "docs", directory).glob("*.md"))


def on_config(config):
    config.nav = [{"Home": "README.md"}, {"Contents": INDEX}]
    sections = [config.nav]
    for line in Path(config.docs_dir, INDEX).read_text(encoding="utf-8").splitlines():
        if heading := re.match(r"#(#+) (.+)", line):
            sections[len(heading[1]) :] = [[]]
            sections[-2].append({heading[2]: sections[-1]})
        elif link := re.match(r"- \[(.+?)]\((.+?)\)", line):
            title, target = link.groups()
            if target.endswith("/"):
                sections[-1].append({title: [f"docs/{page}" for page in pages_in(config, target)]})
            else:
                sections[-1].append({title: posixpath.normpath(f"docs/{target}")})


def on_page_markdown(markdown, page, config, **_):
    """Points the index's directory links to their first pages, because the site has no directory listings."""
    if page.file.src_uri != INDEX:
        return markdown
    return re.sub(r"(?<=]\()[^)]+/(?=\))", lambda link: pages_in(config, link[0])[0], markdown)
