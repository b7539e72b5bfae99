"""A Sphinx extension that draws mermaid blocks with the site's own copy of Mermaid."""

import html
import json
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

OPENING_TAG = '<pre class="mermaid" tabindex="0">'
# A flow can be many screens wide, so it scrolls instead of shrinking.
SETTINGS = {"theme": "neutral", "flowchart": {"useMaxWidth": False}, "sequence": {"mirrorActors": False}}


class Diagram(SphinxDirective):
    """A fenced block of the language mermaid."""

    has_content = True

    def run(self) -> list[nodes.Node]:
        """Leave the diagram's source for the browser to draw."""
        source = html.escape("\n".join(self.content))
        return [nodes.raw("", f"{OPENING_TAG}{source}</pre>", format="html")]


def load_mermaid(
    app: Sphinx, _page: str, _template: str, context: dict[str, Any], _tree: nodes.document | None
) -> None:
    """Add the script, which is large, only to a page that has a diagram."""
    if OPENING_TAG in context.get("body", ""):
        app.add_js_file("mermaid.tiny.js")
        app.add_js_file(None, body=f"mermaid.initialize({json.dumps(SETTINGS)});")


def setup(app: Sphinx) -> None:
    """Register the extension."""
    app.add_directive("mermaid", Diagram)
    app.connect("html-page-context", load_mermaid)
