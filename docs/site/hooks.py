"""MkDocs hooks that let the same Markdown work on GitHub and on a site that makes no requests to other hosts."""

import logging
import os
import re
import shutil
from collections.abc import Mapping
from pathlib import Path
from typing import Protocol

DOCS = Path(__file__).resolve().parent.parent
MERMAID = "assets/javascripts/mermaid.min.js"
LINK_UPWARDS = re.compile(r"\[([^\]]+)\]\((\.\./[^)#]*)(#[^)]*)?\)")
EXTERNAL_RESOURCE = re.compile(r'<(?:script|img|iframe|link)\b[^>]*\b(?:src|href)="((?:https?:)?//[^"]+)')

log = logging.getLogger("mkdocs.hooks")  # its warnings fail a strict build


class File(Protocol):
    src_uri: str


class Page(Protocol):
    file: File
    url: str


def on_page_markdown(markdown: str, page: Page, **_: object) -> str:
    """Replaces each link to a file outside docs/, which the site does not contain, by the file's path."""

    def replace(link: re.Match[str]) -> str:
        target = (DOCS / page.file.src_uri).parent.joinpath(link[2]).resolve()
        if target.is_relative_to(DOCS):
            return link[0]
        if not target.exists():
            log.warning("%s links to %s, which does not exist", page.file.src_uri, link[2])
        path = os.path.relpath(target, DOCS.parent)
        return f"`{path}`" if link[1].strip("`/") == path else f"{link[1]} (`{path}`)"

    return LINK_UPWARDS.sub(replace, markdown)


def on_page_content(html: str, **_: object) -> str:
    """Keeps the source text of diagrams out of the search results."""
    return html.replace('<pre class="mermaid">', '<pre class="mermaid" data-search-exclude>')


def on_post_page(html: str, page: Page, **_: object) -> str:
    """Loads the site's own copy of Mermaid on pages with a diagram. The theme would download it from a CDN."""
    for url in EXTERNAL_RESOURCE.findall(html):
        log.warning("%s loads %s from another host", page.file.src_uri, url)
    if 'class="mermaid"' not in html:
        return html
    root = "../" * page.url.count("/")
    return html.replace("</head>", f'<script src="{root}{MERMAID}"></script></head>', 1)


def on_post_build(config: Mapping[str, str], **_: object) -> None:
    shutil.copyfile(os.environ["QUORATE_MERMAID"], Path(config["site_dir"]) / MERMAID)
