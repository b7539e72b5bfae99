"""A Sphinx extension that takes the navigation from the manual's index, so that there is no second list of pages."""

import re
from functools import cache
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

from pages import linked_paths

SECTION = re.compile(r"^### (.+)\n((?:(?!#).*\n)*)", re.MULTILINE)


@cache
def groups(app: Sphinx) -> dict[str, dict[str, str]]:
    """Return a group for each third-level section of the index, with the titles of the pages that it links to."""
    index = Path(app.srcdir) / "docs/README.md"
    found = {}
    for heading, text in SECTION.findall(index.read_text(encoding="utf-8")):
        paths = linked_paths(text, index.parent)
        pages = [path.relative_to(app.srcdir).as_posix().removesuffix(".md") for path in paths]
        found[heading] = {page: app.env.titles[page].astext() for page in pages if page in app.env.titles}
    return found


def add_groups(app: Sphinx, _page: str, _template: str, context: dict[str, Any], _tree: nodes.document | None) -> None:
    """Pass the groups to templates/sidebar/groups.html."""
    context["groups"] = groups(app)


def setup(app: Sphinx) -> None:
    """Register the extension."""
    app.connect("html-page-context", add_groups)
