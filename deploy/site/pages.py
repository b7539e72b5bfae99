"""Collects the site's pages in one folder, which has the layout of the repository so that no link changes.

Usage: pages.py CHECKOUT FOLDER
"""

import shutil
import sys
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import unquote, urlsplit

import yaml
from markdown_it import MarkdownIt

import api_reference

PAYMENT_API = "hub/internal/clients/v1/rest/openapi.yaml"
IMAGES = {".png", ".jpg", ".svg"}
LANGUAGES = {".go": "go", ".js": "js", ".proto": "proto", ".py": "python", ".sh": "sh"}
MARKDOWN = MarkdownIt("commonmark").enable("table")


def linked_paths(text: str, folder: Path) -> Iterator[Path]:
    """Yield the files and folders that a page in a folder links to."""
    for block in MARKDOWN.parse(text):
        for token in block.children or []:
            url = urlsplit(str(token.attrs.get("href") or token.attrs.get("src") or ""))
            if url.path and not url.scheme:
                yield (folder / unquote(url.path)).resolve()


def page_of(root: Path, source: Path) -> str:
    """Return the Markdown that shows a file or a folder."""
    name = source.relative_to(root).as_posix()
    if source.is_dir():
        files = sorted(file.name for file in source.glob("[!.]*") if file.is_file())
        return f"# `{name}`\n\n" + "".join(f"- [`{file}`]({source.name}/{file})\n" for file in files)
    text = source.read_text(encoding="utf-8", errors="replace")
    if source.suffix == ".md":
        return text
    if name == PAYMENT_API:
        return api_reference.render(yaml.safe_load(text))
    fence = "`" * 10  # longer than a fence in the file
    return f"# `{name}`\n\n{fence}{LANGUAGES.get(source.suffix, 'text')}\n{text}\n{fence}\n"


def collect(root: Path, out: Path) -> None:
    """Write the README, each page under docs/, and a page for everything that they link to."""
    queue = [root / "README.md", *root.glob("docs/**/*.md")]
    seen: set[Path] = set()
    while queue:
        source = queue.pop()
        if source in seen:
            continue
        seen.add(source)
        target = out / source.relative_to(root)
        target.parent.mkdir(parents=True, exist_ok=True)
        if source.suffix in IMAGES:
            shutil.copyfile(source, target)
            continue
        page = page_of(root, source)
        # MyST resolves a link to plan.go as one to the page plan.go.md.
        target.with_name(target.name.removesuffix(".md") + ".md").write_text(page, encoding="utf-8")
        # Sphinx reports a missing file, with the line of its link.
        queue.extend(path for path in linked_paths(page, source.parent) if path.exists())


if __name__ == "__main__":
    checkout, folder = (Path(argument).resolve() for argument in sys.argv[1:])
    collect(checkout, folder)
