"""Lets MkDocs build pages that are written to be read as files."""

import os
import re
from pathlib import Path
from typing import Any

ROOT: Path = Path(__file__).resolve().parents[2]
DOCS: Path = ROOT / "docs"
# The site is for users. It leaves out this folder, and the end of the index, which lists the folder's pages.
INTERNALS: Path = DOCS / "internals"
INTERNALS_HEADING: str = "\n## Internals\n"
# Most who search have a job to do.
SEARCH_WEIGHTS: dict[str, float] = {"how-to": 2}

Navigation = list[dict[str, Any]]


def on_config(config: Any) -> None:
    """Takes the navigation from the index: its headings, and the links in the first column of its tables."""
    navigation: Navigation = [{"Home": "README.md"}]
    part = section = navigation
    for line in (DOCS / "README.md").read_text().partition(INTERNALS_HEADING)[0].splitlines():
        if line.startswith("## "):
            part = section = []
            navigation.append({line[3:]: part})
        elif line.startswith("### "):
            section = []
            part.append({line[4:]: section})
        elif line.startswith("| [") and section is not navigation:
            links = re.findall(r"\[([^]]+)\]\(([^)]+)\)", line.split("|")[1])
            section += [{title[0].upper() + title[1:]: target} for title, target in links]
    config.nav = navigation


def on_page_markdown(markdown: str, page: Any, **_: Any) -> str:
    folder = (DOCS / page.file.src_uri).parent
    page.meta["search"] = {"boost": SEARCH_WEIGHTS.get(page.file.src_uri.partition("/")[0], 1)}
    if page.is_homepage:
        markdown = markdown.partition(INTERNALS_HEADING)[0]

    def relinked(link: re.Match[str]) -> str:
        """As in the packages, a link out of the site becomes text that names its place in the source."""
        target = Path(os.path.normpath(folder / link[2]))
        is_on_site: bool = target.is_relative_to(DOCS) and not target.is_relative_to(INTERNALS) and target.is_file()
        if is_on_site or not target.exists():
            return link[0]
        place = str(target.relative_to(ROOT))
        return f"`{place}` (in the source)" if link[1] == place else f"{link[1]} (`{place}` in the source)"

    def indented(items: re.Match[str]) -> str:
        """GitHub continues a numbered item after three spaces, and Python-Markdown after four."""
        return items[0].replace("\n   ", "\n    ")

    parts = re.split(r"(?ms)(^```.*?^```)", markdown)
    for index in range(0, len(parts), 2):
        text = re.sub(r"\[([^][]*)\]\(([^)#:]+)(?:#[^)]*)?\)", relinked, parts[index])
        parts[index] = re.sub(r"(?m)^1\. .*\n(?:(?:\d+\. .*| {3}.*|)\n)*", indented, text)
    return "".join(parts)
