#!/usr/bin/python3
"""The .proto files only grow: all that a release declared is there, and is declared as it was."""
import glob
import os
import shutil
import subprocess
import sys
import tempfile

import released

try:
    from google.protobuf import descriptor_pb2, text_format
except ImportError as error:
    print(f"SKIP: {error}; deploy/setup installs it")
    sys.exit(77)

# Members of a descriptor that list declarations with names of their own.
PARTS = ("message_type", "nested_type", "enum_type", "service", "field", "oneof_decl", "value",
         "method")
MAY_GROW = ("dependency", "reserved_range", "reserved_name")

# What must be noticed: file, text, its replacement, the declaration that differs.
CHANGES = [
    ("query", "uint64 postings = 5;", "", "BalanceReply/postings"),
    ("query", "uint64 postings = 5;", "uint64 postings = 99;", "BalanceReply/postings"),
    ("query", "uint64 postings = 5;", "sint64 postings = 5;", "BalanceReply/postings"),
    ("query", "uint64 postings = 5;", "uint64 count = 5;", "BalanceReply/postings"),
    ("query", "repeated Row rows = 2;", "Row rows = 2;", "RowsReply/rows"),
    ("query", "uint64 postings = 5;", "oneof o { uint64 postings = 5; }", "BalanceReply/postings"),
    ("query", "rpc Rows(", "rpc Table(", "Query/Rows"),
    ("query", "returns (RowsReply)", "returns (stream RowsReply)", "Query/Rows"),
    ("query", "Rows(RowsRequest)", "Rows(BalanceRequest)", "Query/Rows"),
    ("ledger", "END_FAULT = 3;", "END_FAULT = 99;", "End/END_FAULT"),
]


def declare(descriptor, name, found, parent=None):
    """Adds the descriptor, as a text without its parts, and then each of these."""
    own = type(descriptor)()
    own.CopyFrom(descriptor)
    for field, parts in descriptor.ListFields():
        if field.name in PARTS:
            for part in parts:
                declare(part, f"{name}/{part.name}", found, descriptor)
        if field.name in PARTS + MAY_GROW + ("oneof_index",):
            own.ClearField(field.name)
    if isinstance(own, descriptor_pb2.FileDescriptorProto):
        own.ClearField("options")  # they name generated packages; releases up to 0.3 set none
    found[name] = text_format.MessageToString(own, as_one_line=True)
    if isinstance(own, descriptor_pb2.FieldDescriptorProto) and descriptor.HasField("oneof_index"):
        found[name] += " oneof: " + parent.oneof_decl[descriptor.oneof_index].name


def declarations(folder):
    files = glob.glob("**/*.proto", root_dir=folder, recursive=True)
    with tempfile.NamedTemporaryFile() as out:
        subprocess.run(["protoc", "-I.", "-o", out.name, *files], cwd=folder, check=True)
        described = descriptor_pb2.FileDescriptorSet.FromString(out.read())
    found = {}
    for file in described.file:
        declare(file, file.name, found)
    return found


def differences(was, now):
    return {name: f"{name}: was <{text}>, is <{now.get(name, 'gone')}>"
            for name, text in was.items() if now.get(name) != text}


def unnoticed(folder):
    """Those of CHANGES that the comparison passes."""
    was = declarations(folder)
    for name, old, new, declaration in CHANGES:
        path = os.path.join(folder, "concordat", "v1", name + ".proto")
        shutil.copy(path, path + ".was")
        with open(path + ".was", encoding="utf-8") as f, open(path, "w", encoding="utf-8") as out:
            out.write(f.read().replace(old, new, 1))
        if f"concordat/v1/{name}.proto/{declaration}" not in differences(was, declarations(folder)):
            yield f"'{old}' became '{new}', and that was not noticed"
        os.replace(path + ".was", path)


def main():
    now = declarations(os.path.join(released.ROOT, "proto"))
    faults = []
    with tempfile.TemporaryDirectory() as scratch:
        for commit in released.commits():
            if not released.unpack(commit, os.path.join(scratch, commit), "proto"):
                print(f"SKIP: commit {commit} is not in this checkout's history")
                return 77
            was = declarations(os.path.join(scratch, commit, "proto"))
            changed = differences(was, now)
            print(f"{commit}: {len(changed)} of {len(was)} declarations have changed")
            faults += changed.values()
        faults += unnoticed(os.path.join(scratch, released.FIRST, "proto"))
    for fault in faults:
        print(f"FOUND: {fault}")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
