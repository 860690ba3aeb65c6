"""Records, and receipts that prove one without any node (docs/explanation/receipts.md)."""
from __future__ import annotations

import hashlib
import re
from dataclasses import dataclass
from datetime import date

from .errors import NotProved
from .policy import (Checkpoint, Policy, decimal, from_base64, need, read_checkpoint, read_policy)
from .typecheck import typechecked
from .values import Time, day_of

KINDS = {1: "event", 2: "timer", 3: "governance"}
RECEIPT_BYTES_MAX = 192 << 10
RECEIPT = re.compile(r"c2sp\.org/tlog-proof@v1\nextra (.+)\nindex (.+)\n((?:.+\n){0,64})\n")


@dataclass(frozen=True)
class Record:
    """See docs/reference/formats/records.md. `size` is that of the tree which proves it."""

    version: int
    position: int
    height: int
    time: Time
    kind: str
    request_hash: bytes  # zeros for a timer
    schedule_position: int | None  # of a timer: the record that scheduled it
    index: int
    contract: str
    contract_version: int
    text_hash: bytes
    legal_date: date | None
    outcome_hash: bytes
    effects_hash: bytes
    trace_hash: bytes
    digest: bytes
    accounts_root: bytes
    size: int


class Cursor:
    """Reads the big-endian forms of docs/reference/formats."""

    def __init__(self, data: bytes, what: str) -> None:
        self.data, self.what, self.at = data, what, 0

    def take(self, size: int) -> bytes:
        self.at += size
        need(self.at <= len(self.data), f"the {self.what} ends early")
        return self.data[self.at - size:self.at]

    def number(self, size: int) -> int:
        return int.from_bytes(self.take(size), "big")

    def sized(self) -> bytes:
        return self.take(self.number(4))

    def items(self) -> range:
        return range(self.number(4))


def read_record(data: bytes, size: int) -> Record:
    c = Cursor(data, "record")
    version = c.number(2)
    need(version in (1, 2), f"the record has version {version}, which a newer release reads")
    position, height, time_ns, kind = c.number(8), c.number(8), c.number(8), c.number(1)
    source, index, contract = c.take(32), c.number(4), c.sized()
    contract_version, text_hash = c.number(8), c.take(32)
    dated, days = c.number(1), int.from_bytes(c.take(4), "big", signed=True)
    outcome, effects, trace, digest, accounts = (c.take(32) for _ in range(5))
    timer = KINDS.get(kind) == "timer"
    need(kind in KINDS and c.at == len(data) and len(contract) <= 64 and 0 not in contract
         and (dated == 1 or (dated, days) == (0, 0)) and not (timer and any(source[:24])),
         "the record is malformed")
    # A request may name any day, and is recorded as rejected; Python has years 1 to 9999.
    legal = day_of(days) if dated and -719162 <= days <= 2932896 else None
    return Record(version, position, height, Time.from_ns(time_ns), KINDS[kind],
                  bytes(32) if timer else source, int.from_bytes(source, "big") if timer else None,
                  index, contract.decode(), contract_version, text_hash, legal, outcome, effects,
                  trace, digest, accounts, size)


def root_above(leaf: bytes, index: int, size: int, path: list[bytes]) -> bytes | None:
    """The root of an RFC 6962 tree by an inclusion path; None if its length does not fit."""
    node, last, siblings = hashlib.sha256(b"\0" + leaf).digest(), size - 1, path[::-1]
    if index > last:
        return None
    while last > 0:
        if index % 2 == 1 or index < last:  # else it is alone at the right edge, and moves up
            if not siblings:
                return None
            other = siblings.pop()
            node = hashlib.sha256(b"\1" + (other + node if index % 2 else node + other)).digest()
        index, last = index // 2, last // 2
    return None if siblings else node


def prove(receipt: str, policy: Policy) -> tuple[Record, Checkpoint]:
    """ValueError: why it is not proved."""
    parts = RECEIPT.match(receipt) if len(receipt) <= RECEIPT_BYTES_MAX else None
    if not parts:
        raise ValueError("this is no receipt (c2sp.org/tlog-proof@v1)"
                         + (": it has the line ends of Windows" if "\r" in receipt else ""))
    leaf, index = from_base64(parts[1]), decimal(parts[2])
    path = [from_base64(line, 32) for line in parts[3].split("\n")[:-1]]
    checkpoint = read_checkpoint(receipt[parts.end():])
    record = read_record(leaf, checkpoint.size)
    need(record.position == index,
         f"the record is of position {record.position}, the proof of {index}")
    need(root_above(leaf, index, checkpoint.size, path) == checkpoint.root,
         f"this record does not stand at position {index} of the checkpoint's tree")
    policy.check(checkpoint)
    return record, checkpoint


@typechecked
def verify_receipt(receipt: str | bytes, policy: str | bytes) -> Record:
    """The record that a receipt proves to whoever trusts the policy; no node is asked.

    Both are texts, not paths. Take the policy from somebody you trust, not from whom you doubt.
    """
    try:
        texts = [t if isinstance(t, str) else str(t, "utf-8") for t in (receipt, policy)]
        return prove(texts[0], read_policy(texts[1]))[0]
    except ValueError as why:
        raise NotProved(str(why), "ask for the receipt again (ledger.receipt), and compare the "
                        "policy's last line with that of `concordat ledger get-policy`") from None
