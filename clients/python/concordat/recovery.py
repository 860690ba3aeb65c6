"""Recovery documents as links in the chain of trust (docs/reference/formats/attestations.md).

Failed checks raise ValueError.
"""
from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

from .policy import Policy, need
from .receipts import Cursor, prove
from .signers import signature_holds
from .wire import Args, Body, Envelope, Message

EPOCH_NODE_IDS = 10000


class KeyChange(NamedTuple):
    """Of a governance key. The genesis adds its keys at height 0."""

    height: int
    action: str
    institution: str
    key: str  # hexadecimal


class HeadKey(NamedTuple):
    institution: str
    node: int
    public: bytes


@dataclass(frozen=True)
class Recovery:
    epoch: int
    height: int  # of the last block that was kept
    keys: list[HeadKey]


def proved_changes(proof: Message, policy: Policy, ledger_id: bytes) -> Iterator[KeyChange]:
    record, checkpoint = prove(proof.receipt.decode(), policy)
    need(checkpoint.ledger_id == ledger_id and record.contract == "ledger" and len(proof.seal) == 32
         and hashlib.sha256(proof.seal + proof.effects).digest() == record.effects_hash,
         "a governance key change does not match its receipt")
    for action, _, _, *values in json.loads(proof.effects):
        if action in ("key_add", "key_revoke") and values[0] == f"ledger.{values[1]}":
            yield KeyChange(record.height, action, values[1], values[2])
        elif action == "institution_add":
            yield KeyChange(record.height, action, values[0], values[2])
        elif action == "keys_restore":
            yield KeyChange(record.height, action, values[0], values[1])


def is_valid(added: KeyChange, changes: Iterable[KeyChange]) -> bool:
    return not any(
        c.action == "key_revoke" and c.key == added.key
        or (c.action, c.institution) == ("keys_restore", added.institution)
        and c.height > added.height
        for c in changes)


def signers_of(envelope: Message, changes: list[KeyChange]) -> Iterator[str]:
    message = b"concordat/request/v1\n" + hashlib.sha256(envelope.body).digest()
    signatures = {s.key_id: s.signature for s in envelope.signatures}
    for change in changes:
        key = bytes.fromhex(change.key)
        signature = signatures.get(hashlib.sha256(key).digest())
        if signature and is_valid(change, changes) and signature_holds(key, message, signature):
            yield change.institution


def verify_recovery(document: bytes, ledger_id: bytes, members: set[str],
                    changes: list[KeyChange]) -> Recovery:
    envelope = Envelope.FromString(document)
    need(2 * len(members.intersection(signers_of(envelope, changes))) > len(members),
         "no majority has signed the recovery document with trusted keys")
    body = Body.FromString(envelope.body)
    need(body.ledger_id == ledger_id
         and [(e.contract, e.action) for e in body.events] == [("ledger", "recover")],
         "it is not a recovery document of this ledger")
    args = {f.name: f.value for f in Args.FromString(body.events[0].args).args}
    need({"epoch", "height", "nodes"} <= args.keys(), "the recovery document is incomplete")
    epoch, c = args["epoch"].int, Cursor(args["nodes"].octets, "node list")
    need(c.number(1) == 1, "the recovery document is from a newer release")
    keys = []
    for index in range(c.number(1)):
        institution = c.sized().decode()
        for _ in range(4):  # name, addresses, transport key
            c.sized()
        keys.append(HeadKey(institution, EPOCH_NODE_IDS * epoch + index + 1, c.take(32)))
    return Recovery(epoch, args["height"].int, keys)
