#!/usr/bin/env python3
"""Prints what each source file is for: the first sentence of the comment at its top.

usage: map.py [WORD ...]     all files, or those whose line has every word

examples:
  tests/tidy/map.py                      the whole house, folder by folder
  tests/tidy/map.py node table           where is the table of nodes?
  tests/tidy/map.py commands/cmd_        which file holds which command?
"""
import os
import re
import sys

from layers import LAYER
from tree import tracked

FOLDERS = {*(component.split("/")[0] for component in LAYER), "bench", "deploy", "tests"}
KINDS = (".c", ".h", ".py")
ROOT = os.path.realpath(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../.."))


def purpose(text):
    """The first sentence of the first comment, behind includes if need be, or of a docstring."""
    comment = re.match(r"(?:\s*#[^\n]*\n|\s)*/\*(.*?)\*/", text, re.S) or \
        re.match(r'(?:#[^\n]*\n|\s)*"""(.*?)"""', text, re.S)
    words = re.sub(r"\s*\n\s*\*?\s*", " ", comment.group(1)).strip() if comment else ""
    return re.split(r"(?<=\w\.) ", words + " ")[0].rstrip(" .")


def lines(root):
    """A header speaks for its source; a source without a header for itself."""
    names = [n for n in tracked(root) if n.split("/")[0] in FOLDERS and n.endswith(KINDS)]
    for name in names:
        if name.endswith(".c") and name[:-1] + "h" in names:
            continue
        with open(os.path.join(root, name), encoding="utf-8") as f:
            yield name, purpose(f.read())


def main():
    if set(sys.argv[1:]) & {"-h", "--help"}:
        print(__doc__.strip())
        return 0
    wanted = [word.lower() for word in sys.argv[1:]]
    found = [(n, p) for n, p in lines(ROOT) if all(w in f"{n} {p}".lower() for w in wanted)]
    for name, what in found:
        print(f"{name:36} {what}")
    return 0 if found else 1


if __name__ == "__main__":
    sys.exit(main())
