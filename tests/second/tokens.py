"""The tokens of a text (docs/reference/language/, 1) and their hash (13.4)."""

import hashlib
import re
from collections.abc import Iterable
from typing import NamedTuple

KINDS = {"name": 1, "int": 2, "decimal": 3, "string": 4, "bytes": 5, "operator": 6}
TOKEN = re.compile(
    r"""(?P<blank>[ \n]+|//[^\n]*)
      | (?P<raw>b?r(?:\"\"\".*?\"\"\"|'''.*?'''|"[^"\n]*"|'[^'\n]*'))
      | (?P<quoted>b?(?:\"\"\"(?:\\.|[^\\])*?\"\"\"|'''(?:\\.|[^\\])*?'''
                      |"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'))
      | (?P<name>[A-Za-z_][A-Za-z0-9_]*)
      | (?P<decimal>[0-9]+\.[0-9]+)
      | (?P<int>0x[0-9A-Fa-f]+|[0-9]+)
      | (?P<operator>&&|\|\||[=!<>]=|[-+*/%<>=!?:.,|(){}\[\]])""",
    re.VERBOSE | re.DOTALL,
)
ESCAPE = re.compile(r"\\(x[0-9A-Fa-f]{2}|u[0-9A-Fa-f]{4}|U[0-9A-Fa-f]{8}|[0-7]{3}|.)")
LETTERS = dict(zip("abfnrtv\\?\"'`", "\a\b\f\n\r\t\v\\?\"'`"))


class Invalid(Exception):
    """The text is no contract. Most such texts are not noticed."""


class Token(NamedTuple):
    kind: str
    spelling: str
    content: bytes
    line: int


def unescape(body: str, octets: bool) -> bytes:
    result = b""
    for i, piece in enumerate(ESCAPE.split(body)):
        if i % 2 == 0:
            result += piece.encode()
        elif len(piece) == 1:
            result += LETTERS[piece].encode()
        else:
            code = int(piece, 8) if piece[0].isdigit() else int(piece[1:], 16)
            result += bytes([code]) if octets else chr(code).encode()
    return result


def quoted(spelling: str, raw: bool, line: int) -> Token:
    octets = spelling[0] == "b"
    text = spelling.lstrip("br")
    body = text[3:-3] if text[:3] in ('"""', "'''") else text[1:-1]
    content = body.encode() if raw else unescape(body, octets)
    return Token("bytes" if octets else "string", spelling, content, line)


def shortest(kind: str, spelling: str) -> str:
    if kind == "int":
        return str(int(spelling, 16 if spelling.startswith("0x") else 10))
    if kind == "decimal":
        whole, decimals = spelling.split(".")
        return f"{int(whole)}.{decimals}"
    return spelling


def split(text: str) -> list[Token]:
    tokens = []
    position, line = 0, 1
    while position < len(text):
        found = TOKEN.match(text, position)
        if not found or not found.lastgroup:
            raise Invalid(f"line {line}: no token")
        kind, spelling = found.lastgroup, found.group()
        if kind in ("raw", "quoted"):
            tokens.append(quoted(spelling, kind == "raw", line))
        elif kind != "blank":
            tokens.append(Token(kind, spelling, shortest(kind, spelling).encode(), line))
        position, line = found.end(), line + spelling.count("\n")
    return tokens + [Token("end", "", b"", line)]


def code_hash(tokens: Iterable[Token]) -> str:
    parts = (bytes([KINDS[t.kind]]) + len(t.content).to_bytes(4) + t.content for t in tokens)
    return hashlib.sha256(b"".join(parts)).hexdigest()
