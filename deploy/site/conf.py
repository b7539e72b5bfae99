"""Sphinx's settings for the manual's site."""

import gc
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).parent))
# Sphinx keeps every page in memory, so frequent garbage collections cost time and free little.
gc.set_threshold(1_000_000)

project = "payhub"
root_doc = "README"
extensions = ["myst_parser", "diagrams", "navigation", "search_index"]

myst_heading_anchors = 6
myst_fence_as_directive = ["mermaid"]
highlight_language = "text"
# Typographic dashes would change a flag such as --tenant.
smartquotes = False
# Every other warning fails the build. No page is in a toctree, a heading may skip a level, and
# an example may be a fragment.
suppress_warnings = ["toc.not_included", "misc.highlighting_failure", "myst.header"]

html_theme = "furo"
html_title = "payhub"
html_copy_source = False
html_show_copyright = False
html_use_index = False
templates_path = ["templates"]
html_additional_pages = {"index": "redirect.html"}
html_sidebars = {"**": [f"sidebar/{part}.html" for part in ("brand", "search", "scroll-start", "groups", "scroll-end")]}
html_css_files = ["site.css"]
html_static_path = [
    "static",
    "node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js",
    "node_modules/minisearch/dist/umd/index.js",
]
