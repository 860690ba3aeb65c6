#!/usr/bin/env python3
"""first_words.py SITE: writes first.LANGUAGE.json, the texts that the first load's code can name.

The keys are read from the bundle, so a text follows its code when that moves into the first load.
whole-site.LANGUAGE.json has the further texts of the script for sites with several ledgers.
"""
import json
import re
import sys
from collections.abc import Callable
from pathlib import Path

FIRST_LOAD = ["pages.js", "chunk.js"]
LITERAL = re.compile(r"""(?=["'`]([\w.-]+)["'`])""")
TEMPLATE_START = re.compile(r"`([\w-]+\.[\w.-]*)\$\{")
TEMPLATE_END = re.compile(r"`\$\{[^}`]*\}(\.[\w.-]+)`")
# A key such as `council.${text}` takes in a whole area, which this limit reveals.
SHARE_MAX = 0.35


def named_in(code: str) -> Callable[[str], bool]:
    literals = set(LITERAL.findall(code))
    starts = tuple(TEMPLATE_START.findall(code))
    ends = set(TEMPLATE_END.findall(code))

    def is_named(key: str) -> bool:
        parts = key.split(".")
        stems = {".".join(parts[:count]) for count in range(2, len(parts) + 1)}
        stems |= {key.removesuffix(end) for end in ends}
        return key.startswith(starts) or not stems.isdisjoint(literals)

    return is_named


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    site = Path(sys.argv[1])
    is_named = named_in("".join((site / name).read_text(encoding="utf-8") for name in FIRST_LOAD))
    is_for_site = named_in((site / "whole-site.js").read_text(encoding="utf-8"))
    for path in site.glob("words.*.json"):
        words = json.loads(path.read_text(encoding="utf-8"))
        first = {key: text for key, text in words.items() if is_named(key)}
        if len(first) > SHARE_MAX * len(words):
            sys.exit(f"the first load names {len(first)} of {len(words)} texts: narrow a computed "
                     "key, or import the screen only from app/screens.ts")
        further = {key: words[key] for key in words if is_for_site(key) and key not in first}
        for name, texts in ("first", first), ("whole-site", further):
            text = json.dumps(texts, ensure_ascii=False, separators=(",", ":"))
            (site / path.name.replace("words", name)).write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
