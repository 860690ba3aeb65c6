"""YAML in which scalars stay text, so that `no` and `010` mean what was typed."""
import codecs
import copy
import difflib
import json
import re
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import yaml  # type: ignore[import]

from .errors import EXIT_USAGE, Failure

SEE = "see docs/reference/settings.md"
DEPTH_MAX = 16
BYTES_MAX = 4 << 20

Value = Any  # text, None, or lists and dictionaries of these


class Section:
    """A mapping of a YAML file. Its errors name the file and the line."""

    def __init__(self, path: str, node: yaml.Node | None, line: int = 1) -> None:
        self.path, self.line = path, line
        self._nodes: dict[str, yaml.Node] = {}
        self._lines: dict[str, int] = {}
        if node is None or is_blank(node):
            return
        if not isinstance(node, yaml.MappingNode):
            raise self.error("", "indented lines of the form `key: value` are expected")
        for key, value in node.value:
            name = key.value if isinstance(key, yaml.ScalarNode) else "?"
            first = self._lines.get(name)
            self._nodes[name], self._lines[name] = value, key.start_mark.line + 1
            if first:
                raise self.error(name, f"also given in line {first}; keep one")

    def __iter__(self) -> Iterator[str]:
        return iter(self._nodes)

    def place(self, key: str) -> str:
        return f"{self.path}:{self._lines.get(key, self.line)}"

    def error(self, key: str, text: str) -> Failure:
        return Failure(f"{self.place(key)}: {key + ': ' if key else ''}{text}", EXIT_USAGE)

    def allow(self, keys: Sequence[str]) -> "Section":
        for key in self:
            if key not in keys:
                raise self.error(key, unknown_key(key, keys))
        return self

    def is_none(self, key: str) -> bool:
        return key in self._nodes and self._nodes[key].value == "none"

    def section(self, key: str) -> "Section":
        return Section(self.path, self._nodes.get(key), self._lines.get(key, self.line))

    def inheriting(self, base: "Section", but: Sequence[str]) -> "Section":
        """With those keys of `base` that it lacks."""
        merged = copy.copy(self)
        merged._nodes = {key: base._nodes[key] for key in base if key not in but} | self._nodes
        merged._lines = {key: base._lines[key] for key in base if key not in but} | self._lines
        return merged

    def value(self, key: str) -> Value:
        if is_blank(self._nodes[key]):
            raise self.error(key, "has no value; add one, in quotes if it starts with #")
        return self._plain(key, self._nodes[key], DEPTH_MAX)

    def values(self) -> dict[str, Value]:
        return {key: self.value(key) for key in self}

    def _plain(self, key: str, node: yaml.Node, depth: int) -> Value:
        if depth == 0:
            raise self.error(key, "is nested too deeply")
        if isinstance(node, yaml.MappingNode):
            inner = Section(self.path, node, node.start_mark.line + 1)
            return {name: inner._plain(name, one, depth - 1) for name, one in inner._nodes.items()}
        if isinstance(node, yaml.SequenceNode):
            return [self._plain(key, one, depth - 1) for one in node.value]
        return None if node.value == "~" and not getattr(node, "style", None) else node.value

    def text(self, key: str, pattern: str, expected: str, default: str | None = None) -> str:
        if key not in self._nodes:
            if default is None:
                raise self.error("", f"`{key}` is missing; add {expected}")
            return default
        value = self.value(key)
        if not isinstance(value, str) or not re.fullmatch(pattern, value, re.ASCII):
            raise self.error(key, f"write {expected}, not {value!r}")
        return value

    def flag(self, key: str, default: bool) -> bool:
        text = self.text(key, "(?i)true|false|on|off|yes|no", "true or false", str(default))
        return text.lower() in ("true", "on", "yes")

    def texts(self, key: str, pattern: str, expected: str) -> list[str] | None:
        if key not in self._nodes:
            return None
        value = self.value(key)
        items = value if isinstance(value, list) else [value]
        for item in items:
            if not isinstance(item, str) or not re.fullmatch(pattern, item, re.ASCII):
                raise self.error(key, f"write a list of {expected} in brackets, not {item!r}")
        return items


def is_blank(node: yaml.Node) -> bool:
    return node.value == "" and not getattr(node, "style", None)


def unknown_key(key: str, keys: Sequence[str]) -> str:
    near = difflib.get_close_matches(key, keys, 1, 0.65)
    return f"unknown key; did you mean `{near[0]}`?" if near else f"unknown key; {SEE}"


def parse(path: str, data: bytes) -> Section:
    wide = data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    try:
        text = data.decode("utf-16" if wide else "utf-8-sig")
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        raise Failure(f"{path}:{line}: this is not UTF-8; save the file as UTF-8",
                      EXIT_USAGE) from None
    try:
        for token in yaml.scan(text):
            if isinstance(token, yaml.AliasToken):
                raise yaml.MarkedYAMLError(problem="`*` starts an alias",
                                           problem_mark=token.start_mark)
        return Section(path, yaml.compose(text))
    except yaml.MarkedYAMLError as error:
        mark = error.problem_mark or error.context_mark
        raise Failure(f"{path}:{mark.line + 1 if mark else 1}: {error.problem}; indent with "
                      "spaces, and put values with : # * or brackets in quotes",
                      EXIT_USAGE) from None
    except (yaml.YAMLError, RecursionError):
        raise Failure(f"{path}:1: this is not plain YAML text; remove control characters",
                      EXIT_USAGE) from None


def read(path: Path) -> Section:
    if path.stat().st_size > BYTES_MAX:
        raise Failure(f"{path}: is larger than 4 MiB", EXIT_USAGE)
    return parse(str(path), path.read_bytes())


def dump(value: Value) -> str:
    """On one line."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{dump(key)}: {dump(one)}" for key, one in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(dump, value)) + "]"
    if value is None:
        return "~"
    if re.fullmatch(r"[\w./][\w./:@-]*(?<!:)", value, re.ASCII):
        return str(value)
    quoted = json.dumps(value, ensure_ascii=False)
    return re.sub("[\x7f-\x9f\u2028\u2029\ufeff]", lambda one: f"\\u{ord(one[0]):04x}", quoted)


def lines(values: dict[str, Value], indent: str = "") -> str:
    return "".join(f"{indent}{dump(key)}: {dump(value)}\n" for key, value in values.items())
