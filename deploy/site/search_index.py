"""A Sphinx extension that writes the text of each section for static/search.js.

Sphinx's own search finds only pages that have every word of the query, which a question in a user's words rarely has.
"""

import json
import re

from docutils import nodes
from sphinx.application import Sphinx

from pages import PAYMENT_API

# The first matching prefix gives a page its weight. Other pages, such as source files, are not searched.
WEIGHTS = {
    ("docs/guides/operate/alerts",): 0.7,  # its headings name every topic, but the guides explain them
    ("docs/guides/", "docs/concepts/", "docs/tutorials/"): 1.0,
    ("docs/reference/errors",): 1.2,  # most readers call the API
    ("docs/adr/", "docs/contributing/", "docs/README"): 0.4,
    ("docs/", "README", PAYMENT_API): 0.7,
}
# A search covers these pages only if the reader includes them, because they use the manual's words for other readers.
OPTIONAL = ("docs/adr/", "docs/compatibility/ams-jobs", "docs/compatibility/flow-diagrams")

sections: list[dict[str, str | float | bool]] = []


def description(app: Sphinx, page: str) -> str:
    """Return the words that follow a page's link in the index."""
    index = (app.srcdir / "docs/README.md").read_text(encoding="utf-8")
    link = re.escape(f"({page.removeprefix('docs/')}.md)")
    return " ".join(re.findall(rf"^- \[[^]]*\]{link}[:,] (.*)", index, re.MULTILINE))


def add_sections(app: Sphinx, tree: nodes.document, page: str) -> None:
    """Record each section of a page, without the text of its subsections."""
    app.env.metadata[page]["no-search"] = True  # spares the time for Sphinx's own index
    weight = next((weight for prefixes, weight in WEIGHTS.items() if page.startswith(prefixes)), None)
    if weight is None:
        return
    for section in tree.findall(nodes.section):
        heading, *body = (
            child.astext() for child in section.children if not isinstance(child, nodes.section | nodes.raw)
        )
        sections.append(
            {
                "id": f"{page}.html#{section['ids'][0]}",
                "title": app.env.titles[page].astext(),
                "heading": heading,
                "description": description(app, page) if section.parent is tree else "",
                "text": " ".join(" ".join(body).split()),
                "weight": weight,
                "optional": page.startswith(OPTIONAL),
            }
        )


def write_sections(app: Sphinx, error: Exception | None) -> None:
    """Write a script, because a page that is opened from disk cannot fetch JSON."""
    if error is None:
        (app.outdir / "sections.js").write_text(f"const sections = {json.dumps(sections)};\n", encoding="utf-8")


def setup(app: Sphinx) -> None:
    """Register the extension."""
    app.connect("doctree-resolved", add_sections)
    app.connect("build-finished", write_sections)
