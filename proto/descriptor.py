#!/usr/bin/env python3
"""Turns what protoc read in the .proto files into the tables of proto/descriptor.h.

usage: descriptor.py SET TABLES.c MODEL.json

SET is a FileDescriptorSet with source info. MODEL says the same, with the comments, for
gateway/openapi.py. The few fields of descriptor.proto are read by number, so that the build needs
no module beside Python's own.
"""
import json
import sys
from dataclasses import asdict, dataclass, field
from typing import Iterable

FIELDS_MAX = 128  # DESCRIPTOR_FIELDS_MAX
TYPES = {3: "int64", 4: "uint64", 5: "int32", 6: "fixed64", 7: "fixed32", 8: "bool", 9: "string",
         11: "message", 12: "bytes", 13: "uint32", 14: "enum", 15: "sfixed32", 16: "sfixed64",
         17: "sint32", 18: "sint64"}
LABEL_REPEATED = 3
Path = tuple[int, ...]  # of a declaration in its file, as SourceCodeInfo names it


def varint(data: bytes, at: int) -> tuple[int, int]:
    value = shift = 0
    while True:
        value |= (data[at] & 0x7F) << shift
        at, shift = at + 1, shift + 7
        if data[at - 1] < 0x80:
            return value, at


class Wire:
    """An encoded message of descriptor.proto: varints and sized fields, by number."""

    def __init__(self, data: bytes) -> None:
        self.data = data
        self.numbers: dict[int, int] = {}
        self.sized: dict[int, list[bytes]] = {}
        at = 0
        while at < len(data):
            tag, at = varint(data, at)
            value, at = varint(data, at)
            if tag & 7 == 0:
                self.numbers[tag >> 3] = value - (value >> 63 << 64)
            elif tag & 7 == 2:
                self.sized.setdefault(tag >> 3, []).append(data[at:at + value])
                at += value
            else:
                sys.exit(f"descriptor.py: wire type {tag & 7} in the descriptor set")

    def texts(self, number: int) -> list[str]:
        return [data.decode() for data in self.sized.get(number, [])]

    def text(self, number: int) -> str:
        return "".join(self.texts(number))

    def messages(self, number: int) -> list["Wire"]:
        return [Wire(data) for data in self.sized.get(number, [])]

    def packed(self, number: int) -> Path:
        data, at, values = b"".join(self.sized.get(number, [])), 0, []
        while at < len(data):
            value, at = varint(data, at)
            values.append(value)
        return tuple(values)


@dataclass
class Field:
    name: str
    json_name: str
    number: int
    type: str
    type_name: str
    repeated: bool
    oneof: int
    comment: str


@dataclass
class Message:
    name: str
    fields: list[Field]
    comment: str


@dataclass
class Value:
    name: str
    number: int
    comment: str


@dataclass
class Enum:
    name: str
    values: list[Value]
    comment: str


@dataclass
class Method:
    name: str
    input: str
    output: str
    client_streams: bool
    server_streams: bool
    comment: str


@dataclass
class Service:
    name: str
    methods: list[Method]
    comment: str


@dataclass
class File:
    name: str
    imports: list[str]
    comment: str = ""
    symbols: list[str] = field(default_factory=list)
    messages: list[Message] = field(default_factory=list)
    enums: list[Enum] = field(default_factory=list)
    services: list[Service] = field(default_factory=list)


class FileReader:
    """Reads one FileDescriptorProto into self.file."""

    def __init__(self, wire: Wire) -> None:
        self.comments = {place.packed(1): place.text(3) + place.text(4)
                         for info in wire.messages(9) for place in info.messages(1)}
        self.file = File(wire.text(1), wire.texts(3), self.comment((12,)))
        if wire.text(12) != "proto3":
            sys.exit(f"{self.file.name}: only proto3 has the JSON form that the gateway writes")
        for i, message in enumerate(wire.messages(4)):
            self.message(message, wire.text(2), (4, i))
        for i, enum in enumerate(wire.messages(5)):
            self.enum(enum, wire.text(2), (5, i))
        for i, service in enumerate(wire.messages(6)):
            self.service(service, wire.text(2), (6, i))

    def comment(self, path: Path) -> str:
        lines = self.comments.get(path, "").splitlines()
        return "\n".join(line.removeprefix(" ") for line in lines)

    def declare(self, scope: str, wire: Wire) -> str:
        self.file.symbols.append(f"{scope}.{wire.text(1)}")
        return self.file.symbols[-1]

    def member(self, wire: Wire, scope: str, path: Path) -> Field:
        name, type_name = self.declare(scope, wire), wire.text(6).removeprefix(".")
        if wire.numbers[5] not in TYPES or type_name.startswith("google.protobuf."):
            sys.exit(f"{self.file.name}: {name}: the gateway has no form for this type")
        oneof = wire.numbers.get(9, -1) + 1
        comments = [self.comment((*path[:-2], 8, oneof - 1)), self.comment(path)]
        return Field(wire.text(1), wire.text(10), wire.numbers[3], TYPES[wire.numbers[5]],
                     type_name, wire.numbers[4] == LABEL_REPEATED, oneof,
                     "\n".join(filter(None, comments)))

    def message(self, wire: Wire, scope: str, path: Path) -> None:
        name = self.declare(scope, wire)
        fields = [self.member(f, name, (*path, 2, i)) for i, f in enumerate(wire.messages(2))]
        if len(fields) > FIELDS_MAX or any(options.numbers.get(7) for options in wire.messages(7)):
            sys.exit(f"{self.file.name}: {name}: the gateway has no form for a map, or for over "
                     f"{FIELDS_MAX} fields")
        fields.sort(key=lambda f: f.number)
        self.file.messages.append(Message(name, fields, self.comment(path)))
        for i, inner in enumerate(wire.messages(3)):
            self.message(inner, name, (*path, 3, i))
        for i, inner in enumerate(wire.messages(4)):
            self.enum(inner, name, (*path, 4, i))
        for oneof in wire.messages(8):
            self.declare(name, oneof)

    def enum(self, wire: Wire, scope: str, path: Path) -> None:
        values = []
        for i, value in enumerate(wire.messages(2)):
            self.declare(scope, value)  # beside its enum, not in it
            values.append(Value(value.text(1), value.numbers[2], self.comment((*path, 2, i))))
        self.file.enums.append(Enum(self.declare(scope, wire), values, self.comment(path)))

    def service(self, wire: Wire, scope: str, path: Path) -> None:
        name, methods = self.declare(scope, wire), []
        for i, method in enumerate(wire.messages(2)):
            self.declare(name, method)
            methods.append(Method(method.text(1), method.text(2)[1:], method.text(3)[1:],
                                  bool(method.numbers.get(5)), bool(method.numbers.get(6)),
                                  self.comment((*path, 2, i))))
        self.file.services.append(Service(name, methods, self.comment(path)))


def table(declaration: str, rows: Iterable[str]) -> str:
    return declaration + "[] = {\n" + "".join(f"    {row},\n" for row in rows) + "};\n"


def row(*cells: object) -> str:
    return "{" + ", ".join(str(c).lower() if isinstance(c, bool) else str(c) for c in cells) + "}"


def quoted(name: str) -> str:
    return json.dumps(name)


def imports_of(file: File, files: list[File]) -> list[str]:
    found = list(file.imports)
    for other in files:
        if other.name in file.imports:
            found += imports_of(other, files)
    return list(dict.fromkeys(found))


def type_tables(files: list[File]) -> Iterable[str]:
    messages = [m for file in files for m in file.messages]
    enums = [e for file in files for e in file.enums]
    services = [s for file in files for s in file.services]
    message_at = {m.name: f"&descriptor_messages[{i}]" for i, m in enumerate(messages)}
    enum_at = {e.name: f"&ENUMS[{i}]" for i, e in enumerate(enums)}
    for i, enum in enumerate(enums):
        yield table(f"static const struct descriptor_value VALUES_{i}",
                    (row(quoted(v.name), v.number) for v in enum.values))
    yield table("static const struct descriptor_enum ENUMS",
                (row(quoted(e.name), f"VALUES_{i}", len(e.values)) for i, e in enumerate(enums)))
    for i, message in enumerate(messages):
        if message.fields:
            yield table(f"static const struct descriptor_field FIELDS_{i}", (
                row(quoted(f.name), quoted(f.json_name), f.number, f"DESCRIPTOR_{f.type.upper()}",
                    f.repeated, f.oneof, message_at.get(f.type_name, "NULL"),
                    enum_at.get(f.type_name, "NULL")) for f in message.fields))
    yield table("const struct descriptor_message descriptor_messages",
                (row(quoted(m.name), f"FIELDS_{i}" if m.fields else "NULL", len(m.fields))
                 for i, m in enumerate(messages)))
    yield table("const struct descriptor_method descriptor_methods",
                (row(quoted(f"/{s.name}/{m.name}"), message_at[m.input], message_at[m.output],
                     m.client_streams, m.server_streams) for s in services for m in s.methods))
    yield table("const char *const descriptor_services", (quoted(s.name) for s in services))


def file_tables(files: list[File], encoded: list[bytes]) -> Iterable[str]:
    for i, (file, data) in enumerate(zip(files, encoded)):
        yield table(f"static const uint8_t ENCODED_{i}",
                    (",".join(map(str, data[at:at + 24])) for at in range(0, len(data), 24)))
        yield table(f"static const char *const SYMBOLS_{i}", [*map(quoted, file.symbols), "NULL"])
        yield table(f"static const char *const IMPORTS_{i}",
                    [*map(quoted, imports_of(file, files)), "NULL"])
    yield table("const struct descriptor_file descriptor_files",
                (row(quoted(file.name), row(f"ENCODED_{i}", f"sizeof ENCODED_{i}"), f"SYMBOLS_{i}",
                     f"IMPORTS_{i}") for i, file in enumerate(files)))


def main(source: str, tables: str, model: str) -> None:
    with open(source, "rb") as read:
        wires = Wire(read.read()).messages(1)
    files = [FileReader(wire).file for wire in wires]
    with open(tables, "w", encoding="utf-8") as out:
        out.write('/* Made by proto/descriptor.py. */\n#include "proto/descriptor.h"\n')
        out.writelines(type_tables(files))
        out.writelines(file_tables(files, [wire.data for wire in wires]))
        for name in ("message", "method", "file", "service"):
            out.write(f"const size_t descriptor_{name}_count = "
                      f"sizeof descriptor_{name}s / sizeof *descriptor_{name}s;\n")
    with open(model, "w", encoding="utf-8") as out:
        json.dump([asdict(file) for file in files], out, indent=1)


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    main(*sys.argv[1:])
