"""Checks that a reader finds every page of the manual from its front page, by indexes alone.

A link from another page does not count: only somebody who already reads that page would see it.
"""
import os
import re
from collections.abc import Callable

FRONT_PAGE = "docs/README.md"
APPLICATIONS = "docs/applications.md"
# Nobody reads a longer list to its end. Further pages belong in one of the other indexes.
FRONT_PAGE_LINKS_MAX = 70
LINK = re.compile(r"\]\(([^)#\s]*)[^)\s]*\)")


def is_index(name: str) -> bool:
    return name == APPLICATIONS or os.path.basename(name) == "README.md"


def targets(name: str, text: str) -> list[str]:
    """The file that each link of a page leads to."""
    folder = os.path.dirname(name)
    return [os.path.normpath(os.path.join(folder, path)) for path in LINK.findall(text)]


def listed(manual: dict[str, str]) -> set[str]:
    found: set[str] = set()
    pending = [FRONT_PAGE]
    while pending:
        if (name := pending.pop()) in manual and name not in found:
            found.add(name)
            if is_index(name):
                pending += targets(name, manual[name])
    return found


def check(pages: dict[str, str], report: Callable[[str, int, str], None]) -> None:
    """Takes the Markdown files by name, without their examples."""
    manual = {name: text for name, text in pages.items() if name.startswith("docs/")}
    for name in sorted(manual.keys() - listed(manual)):
        report(name, 1, f"is in no index: list it in {FRONT_PAGE}, {APPLICATIONS} "
                        "or the README.md of its folder")
    links = len(LINK.findall(manual.get(FRONT_PAGE, "")))
    if links > FRONT_PAGE_LINKS_MAX:
        report(FRONT_PAGE, 1, f"has {links} links, at most {FRONT_PAGE_LINKS_MAX}: "
                              "move some to another index")
