#!/usr/bin/env python3
"""messages.py OUTPUT: checks messages/*.tsv and joins them into one JSON file.

A row has a command's printf format and its translations, in which {1} is the first conversion.
One more cell is the English for the pages, where the format is cryptic or names a command.
The output has the format with %s for a text and %d for a number.
"""
import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent
# A finding has %% as an argument too (lib/input/message.c).
CONVERSION = re.compile(r"%[-.*\dlz]*([a-z%])")


def command_rows(path: Path) -> Iterator[list[str]]:
    head, *lines = path.read_text(encoding="utf-8").split("\n")
    for number, line in enumerate(lines, 2):
        if not line or line.startswith("#"):
            continue
        english, *texts = line.split("\t")
        form, count = CONVERSION.subn(lambda m: "%d" if m[1] in "du" else "%s", english)
        if len(texts) - head.count("\t") not in (0, 1) or "" in texts:
            sys.exit(f"{path}:{number}: expected one text for each language, separated by tabs")
        if any(not 1 <= int(n) <= count for n in re.findall(r"\{(\d+)\}", "".join(texts))):
            sys.exit(f"{path}:{number}: the format has only {count} conversions")
        if "%s" in "".join(texts):
            sys.exit(f"{path}:{number}: a translation has {{1}}, {{2}} and so on in place of %s")
        yield [form, *texts]


def bill_rows() -> Iterator[list[str]]:
    """`concordat invoice write` repeats the notices on its bills, which are already translated."""
    catalog = (HERE.parent / "apps/energy/bill/words.tsv").read_text(encoding="utf-8")
    for title in ("notices", "what an invoice lacks"):
        section = catalog.split(f"# ---- {title} ----\n")[1].split("\n#")[0]
        for line in section.strip().split("\n"):
            _, english, *texts = line.split("\t")
            yield [re.sub(r"\{\d\}", "%s", english), *texts]


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    rows = [row for path in sorted(HERE.glob("messages/*.tsv")) for row in command_rows(path)]
    text = json.dumps([*rows, *bill_rows()], ensure_ascii=False)
    Path(sys.argv[1]).write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
