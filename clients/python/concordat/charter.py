"""Who certifies for the institutions, learned from a node that need not be trusted.

The ledger's id is the hash of its founding document, which gives the first charter; a receipt under
one charter proves the next (docs/reference/formats/attestations.md).
"""
from __future__ import annotations

import functools
import hashlib
from collections.abc import Callable
from dataclasses import dataclass, replace

from .policy import COSIGNATURE, LOG, Group, Key, Policy, need, read_policy
from .receipts import Cursor, prove
from .recovery import HeadKey, KeyChange, proved_changes, verify_recovery
from .wire import METHODS, Message, Method

STEPS_MAX = 1024


@dataclass(frozen=True)
class Told:
    """The authorities after a block; at height 0 the ledger has told none."""

    height: int = 0
    charter: str = ""  # empty: they were not proved
    authorities: tuple[tuple[str, bytes], ...] = ()  # institution, certificate in DER
    epoch: int = 1
    key_changes: tuple[KeyChange, ...] = ()

    @property
    def revision(self) -> tuple[int, int]:
        """A recovery from a backup reuses heights, so the epoch is compared first."""
        return self.epoch, self.height

    @functools.cached_property
    def revocations(self) -> int:
        """Nodes announce this count, which shows whether any were withheld."""
        return len({(c.institution, c.height) for c in self.key_changes
                    if c.action in ("key_revoke", "keys_restore")
                    and f"\n# authority {c.institution} " in self.charter})


@dataclass(frozen=True)
class Genesis:
    origin: str
    governance: list[KeyChange]
    keys: list[HeadKey]


def read_genesis(genesis: bytes) -> Genesis:
    """Reads as far as the nodes (docs/reference/formats/records.md, "Genesis")."""
    c = Cursor(genesis, "founding document")
    version = c.number(2)
    need(version in (1, 2), "the founding document is of a newer release")
    c.take(5 if version == 2 else 0)  # level, draft
    origin = c.sized().decode()
    c.take(8)  # time
    for _ in c.items():  # measures
        c.sized()
    c.sized()  # zone
    c.take(32 + 4 + 1)  # limits, head interval, public reading
    c.take(2 * c.number(4))  # thresholds
    governance: list[KeyChange] = []
    for _ in c.items():
        name = c.sized().decode()
        for _ in c.items():  # authorities
            c.sized()
        governance += [KeyChange(0, "key_add", name, c.take(32).hex()) for _ in c.items()]
        for _ in c.items():  # officers
            c.sized()
            c.take(32)
    keys: list[HeadKey] = []
    for _ in c.items():
        node, institution = c.number(8), c.sized().decode()
        for _ in range(5):  # name, addresses, transport keys
            c.sized()
        keys += [HeadKey(institution, node, key) for key in (c.take(32), c.take(32)) if any(key)]
    return Genesis(origin, governance, keys)


def policy_of(origin: str, keys: list[HeadKey], members: int) -> Policy:
    """For the first nodes of an epoch: enough of their charter to verify the next one."""
    policy = Policy(quorum="/majority")
    witnesses: dict[str, list[str]] = {}
    for number, (institution, node, public) in enumerate(keys):
        name = f"{institution}/{node}.{number}"
        policy.logs.append(Key(origin, LOG, public))
        policy.define(name, Key(f"{origin}/{institution}/{node}", COSIGNATURE, public))
        witnesses.setdefault(institution, []).append(name)
    for institution, names in witnesses.items():
        policy.define(institution, Group(1, names))
    policy.define(policy.quorum, Group(max(members, len(witnesses)) // 2 + 1, list(witnesses)))
    return policy


def next_charter(known: Policy, height: int, ledger_id: bytes, reply: Message) -> Policy:
    need(reply.height > height, f"block {height} is known already")
    charter = read_policy(reply.charter.decode())
    record, checkpoint = prove(reply.receipt.decode(), known)
    need(checkpoint.ledger_id == ledger_id, "the proof is of another ledger")
    need((record.contract, record.height, record.text_hash)
         == ("ledger", reply.height, charter.seal), "the proof is not of that charter")
    return charter


def learn(ask: Callable[[Method, Message], Message], ledger_id: bytes, known: Told) -> Told:
    """Later authorities, or the known ones. ValueError: the node is not trusted."""
    fetch, step = METHODS["Archive/Genesis"], METHODS["Operator/Charter"]

    @functools.cache
    def genesis() -> Genesis:
        document = ask(fetch, fetch.request(local=True)).genesis
        need(hashlib.sha256(document).digest() == ledger_id, "its genesis is of another ledger")
        return read_genesis(document)

    if known.charter:
        policy, (epoch, height) = read_policy(known.charter), known.revision
        members = {name for name, _ in policy.authorities}
    else:
        members = {change.institution for change in genesis().governance}
        policy, epoch, height = policy_of(genesis().origin, genesis().keys, len(members)), 1, 0
    changes = list(known.key_changes)
    for _ in range(STEPS_MAX):
        reply = ask(step, step.request(known_height=height, known_epoch=epoch))
        for proof in reply.key_changes:
            changes += [c for c in proved_changes(proof, policy, ledger_id) if c not in changes]
        if reply.height == 0:
            break
        if reply.recovery:
            new = verify_recovery(reply.recovery, ledger_id, members,
                                  genesis().governance + changes)
            need(new.epoch > epoch, "the recovery document is of a past epoch")
            # If the known block was lost, so may be some of its members.
            size = len(members) if height <= new.height else 0
            policy = policy_of(genesis().origin, new.keys, size)
            epoch, height = new.epoch, new.height
            changes = [change for change in changes if change.height <= height]
            continue
        policy, height = next_charter(policy, height, ledger_id, reply), reply.height
        members = {name for name, _ in policy.authorities}
        if not reply.more:
            sent = {hashlib.sha256(a.certificate).digest(): a.certificate
                    for a in reply.authorities}
            need(all(digest in sent for _, digest in policy.authorities),
                 "it keeps back the certificate of an authority")
            return Told(height, reply.charter.decode(),
                        tuple((name, sent[digest]) for name, digest in policy.authorities),
                        epoch, tuple(changes))
    if known.charter and epoch == known.epoch and len(changes) > len(known.key_changes):
        return replace(known, key_changes=tuple(changes))
    return known
