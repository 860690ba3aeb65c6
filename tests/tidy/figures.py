"""Checks the README's costs of a meter reading against the performance page.

They differ fourfold between settings, so the README must give both, each with its conditions.
"""
import re
from collections.abc import Callable

README = "README.md"
PERFORMANCE = "docs/reference/performance.md"
# The row of the performance page, and the conditions that the README names beside its figures.
SETTINGS = {
    "Default settings": ["default key", "fixed prices"],
    "The French guide's settings": ["selling producers", "off-peak prices"],
}


def measured(performance: str, row: str) -> list[str]:
    """The bytes and the microseconds of that row, as the README rounds them."""
    cells = re.search(rf"^\| {row} \| ([\d.]+) \| ([\d.]+) \|", performance, re.M)
    assert cells is not None, f"{PERFORMANCE} has no row {row}"
    return [f"{float(cells[1]):.0f} bytes", f"{cells[2]} microseconds"]


def check(pages: dict[str, str], report: Callable[[str, int, str], None]) -> None:
    """Takes the Markdown files by name."""
    if PERFORMANCE not in pages:
        return
    sentences = re.split(r"(?<=\.) ", " ".join(pages[README].split()))
    for row, conditions in SETTINGS.items():
        wanted = measured(pages[PERFORMANCE], row) + conditions
        if not any(all(words in sentence for words in wanted) for sentence in sentences):
            report(README, 1, f"no sentence has all of: {', '.join(wanted)}")
