"""Turns a new lab's genesis into one that an earlier release could have made, and signs it again.

usage: earlier_genesis.py LEVEL strict|lax LAB

This release founds only ledgers of the current feature level with strict reads, but its nodes run
all others too. `deploy/lab up` calls the command in CONCORDAT_LAB_GENESIS before it uses the
genesis. The formats are in docs/reference/formats/records.md.
"""
import hashlib
import json
import re
import shlex
import struct
import sys
from pathlib import Path

LEVELS = Path(__file__).resolve().parents[2] / "ledger/state/level.h"
CURRENT_LEVEL = max(map(int, re.findall(r'X\((\d+), "[\d.]+", false', LEVELS.read_text())))


def sized(data):
    return struct.pack(">I", len(data)) + data


NO_CONTRACTS = struct.pack(">I", 0)
ONLY_STRICT_READS = struct.pack(">I", 1) + sized(b"\x01strict_reads")


def environment(level, strict):
    """For `deploy/lab up`."""
    words = ["/usr/bin/python3", "-B", __file__, str(level), "strict" if strict else "lax"]
    return {"CONCORDAT_LAB_GENESIS": shlex.join(words)}


def rewritten(genesis, level, strict):
    fields = genesis[struct.calcsize(">HIB"):]
    contracts = ONLY_STRICT_READS if fields.endswith(ONLY_STRICT_READS) else NO_CONTRACTS
    assert fields.endswith(contracts), "a lab's genesis has no contracts"
    head = struct.pack(">H", 1) if level == 1 else struct.pack(">HIB", 2, level, False)
    return head + fields.removesuffix(contracts) + (ONLY_STRICT_READS if strict else NO_CONTRACTS)


def signatures(lab, genesis):
    from cryptography.hazmat.primitives import serialization
    ledger_id = hashlib.sha256(genesis).digest()
    names = sorted(one["name"] for one in
                   json.loads((lab / "genesis.json").read_bytes())["institutions"])
    signed = struct.pack(">H", 1) + ledger_id + struct.pack(">I", len(names))
    for name in names:
        key = serialization.load_pem_private_key((lab / name / "keys/governance.key").read_bytes(),
                                                 None)
        public = key.public_key().public_bytes(serialization.Encoding.Raw,
                                               serialization.PublicFormat.Raw)
        signed += sized(name.encode()) + public + key.sign(b"concordat/genesis/v1\n" + ledger_id)
    return signed


def main(level, reads, folder):
    lab = Path(folder)
    genesis = rewritten((lab / "genesis.bin").read_bytes(), int(level), reads == "strict")
    (lab / "genesis.bin").write_bytes(genesis)
    (lab / "genesis.sig").write_bytes(signatures(lab, genesis))


if __name__ == "__main__":
    main(*sys.argv[1:])
