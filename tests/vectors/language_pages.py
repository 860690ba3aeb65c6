"""Lists the tutorial and reference pages of the contract language."""
import re
from pathlib import Path

DOCS = Path(__file__).resolve().parents[2] / "docs"
INDEX = DOCS / "reference/language/README.md"


def language_pages() -> list[Path]:
    """The pages in the table of the index, in order: examples build on earlier pages."""
    rows = re.findall(r"(?m)^\|.*", INDEX.read_text(encoding="utf-8"))
    pages = [(INDEX.parent / link).resolve()
             for link in re.findall(r"\]\((\S+?\.md)\)", "".join(rows))]
    for page in [*DOCS.glob("reference/language/*.md"), *DOCS.glob("tutorials/*-contract.md")]:
        if page not in pages:
            raise SystemExit(f"{INDEX} does not link to {page}, so its examples are not run")
    if not any("```rules" in page.read_text(encoding="utf-8") for page in pages):
        raise SystemExit(f"the pages that {INDEX} links to have no examples")
    return pages
