#!/usr/bin/env python3
"""seeds.py TARGET FOLDER: writes a first corpus into FOLDER, and a dictionary beside it."""
import glob
import os
import re
import sys

PROTO = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../proto")
VALUES = ['"a\\u00e9"', '"AAE="', "-1.5e1", '"18446744073709551615"', "true", "null", "[{},{}]"]


def http1(folder: str) -> list[str]:
    requests = [b"GET http://[::1]:80/a?b HTTP/1.0\r\nHost: a%41:1\r\nA:\r\n\r\nGET",
                b"POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}GET",
                b"POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n"
                b"2;a=b\r\n{}\r\n0\r\nA: b\r\n\r\nGET"]
    for number, request in enumerate(requests):
        with open(os.path.join(folder, str(number)), "wb") as seed:
            seed.write(request)
    return ["CONNECT", "OPTIONS *", "Connection: upgrade", "Upgrade: a", "gzip, ", "https://"]


def json(folder: str) -> list[str]:
    """An object for each message, and the names of the .proto files as words."""
    words = set()
    for path in glob.glob(os.path.join(PROTO, "**", "*.proto"), recursive=True):
        with open(path, encoding="utf-8") as f:
            words.update(re.findall(r"(\w+) = \d+;", f.read()))
    for number in range(256):
        with open(os.path.join(folder, str(number)), "wb") as seed:
            seed.write(bytes([number]) + b'{"local":true,"at":{"height":"7"}}')
    return [f'"{word}":' for word in sorted(words)] + VALUES


def credential(folder: str) -> list[str]:
    texts = ['{"options":{"contract":"a.b","secret":"%s"}}' % ("0f" * 16),
             '{"options":{"contract":"a.b","seal":"%s"}}' % ("0f" * 32),
             '{"accepted":false,"events":[{"why":"not valid"}]}',
             '{"accepted":true,"events":[{"effects":'
             '[["put",1,"answer",["a"],{"expires":7,"represented":["x"]}]]}]}']
    for number, text in enumerate(texts):
        with open(os.path.join(folder, str(number)), "w", encoding="utf-8") as seed:
            seed.write(text)
    return ['"exp":', *VALUES]


def main() -> None:
    folder = sys.argv[2]
    entries = {"json": json, "http1": http1, "credential": credential}[sys.argv[1]](folder)
    with open(folder + ".dict", "w", encoding="utf-8") as f:
        f.writelines('"' + re.sub(r'(["\\])', r"\\\1", entry) + '"\n' for entry in entries)


if __name__ == "__main__":
    main()
