#!/usr/bin/env python3
"""Reads the export beside it as formats/export.md, tlog-tiles and RFC 6962 describe it, with no
line of the C: bundles of records give the tile, the tile gives the root that the checkpoint says,
the newest head is the checkpoint, blocks fill their file, the policy carries its seal.

exit code: 0 all so, 1 not (the assertion names it)"""
import base64
import hashlib
import json
import os
import struct
import sys

HERE = os.path.dirname(os.path.abspath(__file__))


def content(*parts):
    with open(os.path.join(HERE, *parts), "rb") as f:
        return f.read()


def items(data, length):
    """Items after their length each: struct's letter of it."""
    found, head = [], struct.calcsize(length)
    while data:
        size = struct.unpack(length, data[:head])[0]
        assert len(data) >= head + size, "an item ends early"
        found.append(data[head:head + size])
        data = data[head + size:]
    return found


def root(leaves):
    """RFC 6962 section 2.1."""
    if len(leaves) == 1:
        return leaves[0]
    split = 1
    while 2 * split < len(leaves):
        split *= 2
    return hashlib.sha256(b"\x01" + root(leaves[:split]) + root(leaves[split:])).digest()


def main():
    origin, size, told = content("checkpoint").decode().split("\n")[:3]
    entries = items(content("tile", "entries", f"000.p/{size}"), ">H")
    assert len(entries) == int(size), "the bundle has another number of records"
    leaves = [hashlib.sha256(b"\x00" + e).digest() for e in entries]
    assert b"".join(leaves) == content("tile", "0", f"000.p/{size}"), "the tile is of other records"
    assert base64.b64encode(root(leaves)).decode() == told, "the root is another one"
    heads = items(content("heads"), ">I")
    assert heads[-1] == content("checkpoint"), "the newest head is not the checkpoint"
    sizes = [int(h.decode().split("\n")[1]) for h in heads]
    assert sizes == sorted(set(sizes)), "heads do not ascend"
    blocks = items(content("blocks", "000000000001"), ">I")
    places = [struct.unpack(">QQ", e[2:18]) for e in entries]  # position, height of the block
    assert [p for p, _ in places] == list(range(int(size))), "records out of order"
    assert len(blocks) == max(h for _, h in places), "blocks are missing"
    policy, _, seal = content("policy").rpartition(b"# sha256 ")
    assert seal.strip().decode() == hashlib.sha256(policy).hexdigest(), "the seal is another one"
    facts = content("page", "facts.js").decode().strip()
    assert facts.startswith("F(") and facts.endswith((");", ")")), "facts.js is no call of F"
    fact = json.loads(facts[2:facts.rindex(")")])
    assert fact["origin"] == origin and int(fact["size"]) == int(size), "the page's facts are others"
    assert fact["ledger"] == hashlib.sha256(content("genesis")).hexdigest(), "of another ledger"
    print(f"{len(entries)} records in {len(blocks)} blocks, {len(heads)} heads: as described")


if __name__ == "__main__":
    sys.exit(main())
