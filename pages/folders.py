#!/usr/bin/env python3
"""folders.py SRC: fails if the folders of SRC import each other in a cycle."""
import graphlib
import re
import sys
from itertools import pairwise
from pathlib import Path

IMPORT = re.compile(r'(?:from |import |import\()"\.\./([\w-]+)')


def main() -> None:
    imports: dict[str, dict[str, Path]] = {}
    for path in sorted(Path(sys.argv[1]).glob("*/*.ts*")):
        for folder in IMPORT.findall(path.read_text(encoding="utf-8")):
            imports.setdefault(path.parent.name, {}).setdefault(folder, path)
    try:
        graphlib.TopologicalSorter(imports).prepare()
    except graphlib.CycleError as error:
        steps = [f"  {imports[user][used]} imports {used}/"
                 for used, user in pairwise(error.args[1])]
        sys.exit("\n".join(["folders form a cycle; move what both need into a lower one:", *steps]))


if __name__ == "__main__":
    main()
