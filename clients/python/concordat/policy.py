"""Policies and signed notes: who must sign a checkpoint (docs/reference/formats/receipts.md).

What does not hold is a ValueError.
"""
from __future__ import annotations

import base64
import hashlib
import re
from dataclasses import dataclass, field

from .signers import signature_holds

LOG, COSIGNATURE = 1, 4
POLICY_BYTES_MAX = NOTE_BYTES_MAX = 64 << 10
SIGNATURES_MAX = 64


def need(fact: object, otherwise: str) -> None:
    if not fact:
        raise ValueError(otherwise)


def decimal(text: str) -> int:
    need(re.fullmatch(r"0|[1-9][0-9]{0,18}", text) and int(text) < 2**63,
         f"{text[:40]!r} is no number")
    return int(text)


def from_base64(text: str, size: int | None = None) -> bytes:
    """Of its one form alone."""
    try:
        data = base64.b64decode(text, validate=True)
    except ValueError:
        data = b""
    need(data and base64.b64encode(data).decode() == text and size in (None, len(data)),
         f"{text[:50]!r} is not the base64 that belongs there")
    return data


def from_hex(text: str) -> bytes:
    need(re.fullmatch(r"[0-9a-f]{64}", text), f"{text[:70]!r} is no hash")
    return bytes.fromhex(text)


@dataclass(frozen=True)
class Key:
    name: str
    kind: int
    public: bytes

    @property
    def id(self) -> bytes:
        return hashlib.sha256(f"{self.name}\n{self.kind:c}".encode() + self.public).digest()[:4]

    def signed(self, text: bytes, blob: bytes) -> bool:
        if self.kind == COSIGNATURE:
            time_s, blob = int.from_bytes(blob[:8], "big"), blob[8:]
            text = b"cosignature/v1\ntime %d\n%s" % (time_s, text)
            if time_s >= 2**63:
                return False
        return signature_holds(self.public, text, blob)


def read_key(text: str, *kinds: int) -> Key:
    parts = re.fullmatch(r"([!-*,-~]+)\+([0-9a-fA-F]{8})\+(.*)", text)
    if not parts:
        raise ValueError("a key reads NAME+ID+KEY")
    raw = from_base64(parts[3], 33)
    key = Key(parts[1], raw[0], raw[1:])
    need(key.kind in kinds, "the key is of another kind")
    need(key.id == bytes.fromhex(parts[2]), "the key id is not that of this name and key")
    return key


@dataclass(frozen=True)
class Group:
    needed: int
    members: list[str]


@dataclass(frozen=True)
class Checkpoint:
    origin: str
    size: int
    root: bytes
    ledger_id: bytes | None
    text: bytes
    signatures: dict[tuple[str, bytes], bytes]  # by name and id of the key


def read_checkpoint(note: str) -> Checkpoint:
    text, gap, rest = note.rpartition("\n\n")
    need(gap and rest.endswith("\n") and len(note.encode()) <= NOTE_BYTES_MAX
         and not re.search(r"[\x00-\x09\x0b-\x1f]", note),
         "a checkpoint is lines of text, an empty line, and signature lines")
    signatures: dict[tuple[str, bytes], bytes] = {}
    for number, line in enumerate(rest[:-1].split("\n"), 1):
        parts = re.fullmatch(r"\u2014 ([^ +]+) (.*)", line)
        blob = from_base64(parts[2]) if parts else b""
        if not parts or len(blob) <= 4 or (parts[1], blob[:4]) in signatures:
            raise ValueError(f"signature line {number} is malformed or stands twice")
        signatures[parts[1], blob[:4]] = blob[4:]
    need(len(signatures) <= SIGNATURES_MAX, "the checkpoint has too many signatures")
    head = re.fullmatch(r"(.+)\n(.+)\n(.+)(?:\nledger_id (.+))?", text)
    if not head:
        raise ValueError("a checkpoint is origin, size, root and at most a line 'ledger_id HEX'")
    return Checkpoint(head[1], decimal(head[2]), from_base64(head[3], 32),
                      from_hex(head[4]) if head[4] else None, f"{text}\n".encode(), signatures)


@dataclass
class Policy:
    logs: list[Key] = field(default_factory=list)
    names: dict[str, Key | Group] = field(default_factory=dict)  # members before their groups
    quorum: str = ""
    valid: dict[Key, range] = field(default_factory=dict)  # sizes at which a key counts
    majorities: list[tuple[range, Group]] = field(default_factory=list)  # earlier ones
    ledger: tuple[bytes, int] | None = None  # its id, and from which size checkpoints name it
    authorities: list[tuple[str, bytes]] = field(default_factory=list)  # of a charter
    seal: bytes = b""

    def check(self, c: Checkpoint) -> None:
        if self.ledger:
            need(c.ledger_id == (self.ledger[0] if c.size >= self.ledger[1] else None),
                 "the checkpoint is of another ledger than the policy")
        logs = [key for key in self.logs if self._counts(key, c)]
        need(any(key.name == c.origin for key in logs),
             "no log of the policy has signed this checkpoint")
        done: dict[str, bool] = {}
        for name, who in self.names.items():
            done[name] = (self._counts(who, c) if isinstance(who, Key)
                          else sum(done[m] for m in who.members) >= who.needed)
        quorum = next((g for sizes, g in self.majorities if c.size in sizes), None)
        if quorum is None and self.quorum != "none":
            who = self.names[self.quorum]
            quorum = who if isinstance(who, Group) else Group(1, [self.quorum])
        if quorum:
            missing = [m for m in quorum.members if not done[m]]
            need(len(quorum.members) - len(missing) >= quorum.needed,
                 f"too few have cosigned: {quorum.needed} are needed; missing: {' '.join(missing)}")

    def _counts(self, key: Key, c: Checkpoint) -> bool:
        blob = c.signatures.get((key.name, key.id))
        if blob is None:
            return False
        need(key.signed(c.text, blob), f"the signature of {key.name} is forged")
        return key not in self.valid or c.size in self.valid[key]

    def define(self, name: str, who: Key | Group) -> None:
        need(name != "none" and name not in self.names, "the name is 'none', or defined already")
        others = self.names.values()
        if isinstance(who, Key):
            need(all(o.public != who.public for o in others if isinstance(o, Key)),
                 "this witness's key stands there already")
        else:
            need(1 <= who.needed <= len(who.members), "the group has too few members")
            need(not any(m in o.members for o in others if isinstance(o, Group)
                         for m in who.members), "a member that a group has already")
        self.names[name] = who

    def _group(self, needed: int, members: list[str]) -> Group:
        need(len(set(members)) == len(members) and all(m in self.names for m in members),
             "a member stands twice, or no line before this one defines it")
        return Group(needed, members)

    def read_line(self, words: list[str]) -> None:
        match words:
            case ["log", text] | ["log", text, _]:
                key = read_key(text, LOG)
                need(all(o.public != key.public for o in self.logs), "this log stands twice")
                self.logs.append(key)
            case ["witness", name, text] | ["witness", name, text, _]:
                self.define(name, read_key(text, COSIGNATURE))
            case ["group", name, how, *members]:
                needed = {"all": len(members), "any": 1}.get(how) or decimal(how)
                self.define(name, self._group(needed, members))
            case ["quorum", name] if not self.quorum and (name in self.names or name == "none"):
                self.quorum = name
            case ["#", "valid", text, first, until, *_]:
                sizes = range(decimal(first), 2**64 if until == "-" else decimal(until))
                need(sizes.start <= sizes.stop, "the validity ends before it begins")
                self.valid.setdefault(read_key(text, LOG, COSIGNATURE), sizes)
            case ["#", "majority", first, until, how, *members]:
                sizes = range(decimal(first), decimal(until))
                need(sizes and decimal(how) > 0, "the majority is of no size, or of nobody")
                self.majorities.append((sizes, self._group(decimal(how), members)))
            case ["#", "ledger_id", text, first, *_] if not self.ledger:
                self.ledger = from_hex(text), decimal(first)
            case ["#", "authority", institution, text]:
                self.authorities.append((institution, from_hex(text)))
            case ["#", "valid" | "majority" | "ledger_id", *_]:
                raise ValueError("it is malformed or stands twice")
            case _:
                need(not words or words[0].startswith("#"),
                     "log, witness, group or quorum expected")


def read_policy(text: str) -> Policy:
    need(len(text.encode()) <= POLICY_BYTES_MAX, "the policy is larger than one may be")
    need(not re.search(r"[\x00-\x08\x0b-\x1f\x7f]", text),
         "the policy has a control character, such as the line ends of Windows")
    sealed = re.fullmatch(r"(.*\n)# sha256 ([0-9a-f]{64})\n", text, re.S)
    if not sealed:
        raise ValueError("the policy's last line is no seal '# sha256 HEX'")
    policy = Policy(seal=hashlib.sha256(sealed[1].encode()).digest())
    need(policy.seal.hex() == sealed[2], "the policy was altered: the seal is not its own")
    for number, line in enumerate(sealed[1].split("\n"), 1):
        try:
            policy.read_line(re.findall(r"[^ \t]+", line))
        except ValueError as why:
            raise ValueError(f"policy, line {number}: {why}") from None
    need(policy.quorum, "the policy has no quorum line")
    return policy
