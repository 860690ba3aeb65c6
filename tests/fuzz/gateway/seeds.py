#!/usr/bin/env python3
"""seeds.py json FOLDER: an object for each message, and the names of the .proto files as words."""
import glob
import os
import re
import sys

PROTO = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../proto")
VALUES = ['"a\\u00e9"', '"AAE="', "-1.5e1", '"18446744073709551615"', "true", "null", "[{},{}]"]


def main() -> None:
    folder = sys.argv[2]
    words = set()
    for path in glob.glob(os.path.join(PROTO, "**", "*.proto"), recursive=True):
        with open(path, encoding="utf-8") as f:
            words.update(re.findall(r"(\w+) = \d+;", f.read()))
    for number in range(256):
        with open(os.path.join(folder, str(number)), "wb") as seed:
            seed.write(bytes([number]) + b'{"local":true,"at":{"height":"7"}}')
    entries = [f'"{word}":' for word in sorted(words)] + VALUES
    with open(folder + ".dict", "w", encoding="utf-8") as f:
        f.writelines('"' + re.sub(r'(["\\])', r"\\\1", entry) + '"\n' for entry in entries)


if __name__ == "__main__":
    main()
