"""Finds product code that searches for an English phrase, or compares a text with one.

Rewording a message must change no decision. A phrase is a literal with two lower-case words in a
row. This check does not see single words, or a phrase that reaches a comparison in a variable.
"""
import re
from collections.abc import Callable

EXEMPT = (
    "tests/", "bench/", "docs/", "clients/typescript/test/",
    # Readers of text that other programs write.
    "apps/energy/meter/", "apps/formats/bank/columns.c", "storage/kv_rocks.c",
    # Readers of messages that the ledger records, and that feature levels therefore freeze.
    "rules/syntax/diagnostics.c", "rules/explain/explain_words.c", "rules/tools/advice.c",
)
FIXED_PHRASES = (
    "the legal date is",  # recorded by clause 0.3
    "check before use",  # the documented mark in a template's comments
    "rejected by",  # keywords of the contract language
    "concordat doctor",  # a command's name
)

STRING = r'"(?:\\.|[^"\\\n])*"'
ARGUMENT = r'(?:[^(),;"]|\([^()]*\))+'
C = [rf"\b(?:str(?:case)?str|strn?(?:case)?cmp|memmem|memcmp|bytes_equal|bytes_has_prefix)"
     rf"\((?:{ARGUMENT},){{0,2}}\s*(?:bytes_text\()?({STRING})"]
PYTHON = [rf"({STRING})\s+(?:not\s+)?in\s",
          rf"(?:[=!]=|\.(?:startswith|endswith|find|search|match|fullmatch|findall|compile)\()"
          rf"\s*[bfr]*({STRING})"]
REGEX = r"/(?![/* ])(?:\\.|[^/\\\n])+/[a-z]*"
TYPESCRIPT = [rf"\.(?:includes|startsWith|endsWith|indexOf|match|matchAll|search)"
              rf"\(\s*({STRING}|`[^`]*`|{REGEX})",
              rf"({REGEX})\.(?:test|exec)\(",
              rf"\b(?:message|text|explanation)\s+[=!]==\s+({STRING})"]
PHRASE = re.compile(r"(?<![\\\w])[a-z]{2,} [a-z]{2,}\b")


def patterns_for(name: str, text: str) -> list[str]:
    if name.endswith((".c", ".h")):
        return C
    if name.endswith((".ts", ".tsx", ".js")):
        return TYPESCRIPT
    if name.endswith(".py") or text.startswith("#!/usr/bin/env python"):
        return PYTHON
    return []


def check(name: str, text: str, report: Callable[[str, int, str], None]) -> None:
    for pattern in patterns_for(name, text):
        for found in re.finditer(pattern, text):
            literal = found[1]
            if PHRASE.search(literal) and not any(fixed in literal for fixed in FIXED_PHRASES):
                report(name, text.count("\n", 0, found.start(1)) + 1,
                       f"decides by the wording {literal}: use a code or a field")
