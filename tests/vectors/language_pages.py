"""Lists the tutorial and reference pages of the contract language."""
import re
from pathlib import Path

DOCS = Path(__file__).resolve().parents[2] / "docs"


def language_pages() -> list[Path]:
    """The pages that docs/RULES.md links to, in order: examples build on earlier pages."""
    index = (DOCS / "RULES.md").read_text(encoding="utf-8")
    pages = [DOCS / link for link in re.findall(r"\]\((\S+?\.md)\)", index)]
    for page in [*DOCS.glob("reference/language/*.md"), *DOCS.glob("tutorials/*-contract.md")]:
        if page not in pages:
            raise SystemExit(f"docs/RULES.md does not link to {page}, so its examples are not run")
    if not any("```rules" in page.read_text(encoding="utf-8") for page in pages):
        raise SystemExit("the pages that docs/RULES.md links to have no examples")
    return pages
