"""Who certifies for the institutions, learned from a node that need not be believed.

The ledger's id is the hash of its founding document, which gives the first charter; a receipt under
one charter proves the next (docs/VERIFYING.md, "Who takes part").
"""
from __future__ import annotations

import hashlib
from collections.abc import Callable
from dataclasses import dataclass

from .policy import COSIGNATURE, LOG, Group, Key, Policy, need, read_policy
from .receipts import Cursor, prove
from .wire import METHODS, Message, Method

STEPS_MAX = 1024


@dataclass(frozen=True)
class Told:
    """The authorities after a block; at height 0 the ledger has told none."""

    height: int = 0
    charter: str = ""  # empty: they were not proved
    authorities: tuple[tuple[str, bytes], ...] = ()  # institution, certificate in DER


def founding_policy(genesis: bytes) -> Policy:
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
    witnesses: dict[str, list[str]] = {}
    for _ in c.items():
        witnesses[c.sized().decode()] = []
        for _ in c.items():  # authorities
            c.sized()
        c.take(32 * c.number(4))  # governance keys
        for _ in c.items():  # officers
            c.sized()
            c.take(32)
    policy = Policy(quorum="/majority")
    for _ in c.items():
        node, institution = c.number(8), c.sized().decode()
        for _ in range(5):  # name, addresses, transport keys
            c.sized()
        for number, public in enumerate(filter(any, (c.take(32), c.take(32)))):
            name = f"{institution}/{node}.{number}"
            policy.logs.append(Key(origin, LOG, public))
            policy.define(name, Key(f"{origin}/{institution}/{node}", COSIGNATURE, public))
            witnesses[institution].append(name)
    for institution, names in witnesses.items():
        policy.define(institution, Group(1, names))
    policy.define(policy.quorum, Group(len(witnesses) // 2 + 1, list(witnesses)))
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
    """Later authorities, or the known ones. ValueError: the node is not believed."""
    genesis, step = METHODS["Archive/Genesis"], METHODS["Operator/Charter"]
    if known.charter:
        policy, height = read_policy(known.charter), known.height
    else:
        document = ask(genesis, genesis.request(local=True)).genesis
        need(hashlib.sha256(document).digest() == ledger_id,
             "its founding document is of another ledger")
        policy, height = founding_policy(document), 0
    for _ in range(STEPS_MAX):
        reply = ask(step, step.request(known_height=height))
        if reply.height == 0:
            break
        policy, height = next_charter(policy, height, ledger_id, reply), reply.height
        if not reply.more:
            sent = {hashlib.sha256(a.certificate).digest(): a.certificate
                    for a in reply.authorities}
            need(all(digest in sent for _, digest in policy.authorities),
                 "it keeps back the certificate of an authority")
            return Told(height, reply.charter.decode(),
                        tuple((name, sent[digest]) for name, digest in policy.authorities))
    return known
