"""A signed request: the same bytes, sent until the ledger has given its one answer."""
from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import secrets
import threading
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Any

from .answers import Done, Simulation, done_of, simulation_of
from .errors import (BadArgument, ConcordatError, NoQuorum, OutcomeUnknown, Refused, Rejected,
                     Unavailable)
from .nodes import Nodes, Tries, to_timeout
from .schema import Schemas
from .signers import Signer, checked, sign
from .typecheck import typechecked
from .values import check_flags, shown, to_utf8
from .wire import METHODS, Body, DecodeError, Envelope, Message

SIGNATURES_MAX = 8
ENVELOPE_BYTES_MAX = (1 << 20) + 1024
# These are about the bytes, so they hold for an earlier attempt too. Others, such as DENIED, are
# about this attempt alone.
RULE_OUT = {"EXPIRED", "KEY_REVOKED", "UNKNOWN_KEY", "MALFORMED", "TOO_LARGE", "TOO_COSTLY",
            "WRONG_LEDGER", "UNSIGNED", "BAD_SIGNATURE", "SIGNED_TWICE", "NOT_A_SIGNER",
            "CHANGE_REFUSED"}
AGAIN = "send the same request again, which is recorded at most once, or ask ledger.outcome(id)"
STATUS = "`concordat status` tells which nodes are missing"
Bytes = bytes  # in Request, `bytes` is a property


@typechecked
@dataclass(frozen=True)
class Event:
    """One of several in a request; its legal date goes before that of the options."""

    contract: str
    event: str
    args: Mapping[str, object] = field(default_factory=dict)
    legal_date: date | str | None = None


@typechecked
@dataclass(frozen=True, kw_only=True)
class Options:
    """How a request is made.

    id: 16 bytes, or the application's own text. The same id and events are recorded once, from
        any process and with any key of the party. Default: a random one.
    as_: whose request it is; default: the Ledger's.
    signers: who signs besides: names of parties in the profile, or signers.
    legal_date: the day whose rules apply; default: what the contract says.
    not_after: the last moment at which it may enter; default: none.
    atomic: all events are accepted, or none has an effect.
    """

    id: bytes | str | None = None
    as_: str | None = None
    signers: Sequence[str | Signer] = ()
    legal_date: date | str | None = None
    not_after: datetime | str | None = None
    atomic: bool = False


def request_id(given: object) -> bytes:
    if isinstance(given, str) and given:
        return hashlib.sha256(b"concordat/id/v1\n" + to_utf8(given, "id")).digest()[:16]
    if isinstance(given, (bytes, bytearray, memoryview)) and len(bytes(given)) == 16:
        return bytes(given)
    raise BadArgument("id", f"{shown(given)} is no id", "give 16 bytes, or a text of your own")


def with_signature(envelope: Message, signer: Signer) -> bytes:
    """Takes the place of one by the same key."""
    signature = sign(signer, b"concordat/request/v1\n" + hashlib.sha256(envelope.body).digest())
    signatures = {s.key_id: s.signature for s in envelope.signatures}
    signatures[hashlib.sha256(signer.public_key).digest()] = signature
    if len(signatures) > SIGNATURES_MAX:
        raise BadArgument("signers", f"more than {SIGNATURES_MAX}", "let fewer sign")
    return bytes(Envelope(body=envelope.body, signatures=[
        {"key_id": key, "signature": signatures[key]} for key in sorted(signatures)
    ]).SerializeToString())


def seal(body: Message, signers: Sequence[Signer]) -> bytes:
    """The envelope. A body with an id gets the reproducible salt of clients/core/request.h."""
    if body.request_id:
        body.salt = bytes(32)
        message = b"concordat/salt/v1\n" + hashlib.sha256(body.SerializeToString()).digest()
        body.salt = hashlib.sha256(sign(signers[0], message)).digest()
    else:
        body.request_id, body.salt = secrets.token_bytes(16), secrets.token_bytes(32)
    envelope: bytes = Envelope(body=body.SerializeToString()).SerializeToString()
    for signer in signers:
        envelope = with_signature(Envelope.FromString(envelope), signer)
    return envelope


@typechecked
class Request:
    """Made by Ledger.prepare or Ledger.restore. Save `id` and `bytes` before sending."""

    def __init__(self, nodes: Nodes, schemas: Schemas, envelope: Bytes, in_doubt: bool) -> None:
        self._nodes, self._schemas = nodes, schemas
        self._lock = threading.Lock()
        self._in_doubt = in_doubt  # it may have been sent
        remedy = "give what request.bytes was, or the file of `concordat submit --out`"
        if not isinstance(envelope, (bytes, bytearray, memoryview)):
            raise BadArgument("request", f"bytes expected, not {shown(envelope)}", remedy)
        self._bytes, body, signed = bytes(envelope), Body(), b""
        with contextlib.suppress(DecodeError, UnicodeError):
            signed = Envelope.FromString(self._bytes).body
            body = Body.FromString(signed)
        if len(body.request_id) != 16 or not body.events or len(self._bytes) > ENVELOPE_BYTES_MAX:
            raise BadArgument("request", "these bytes are no request", remedy)
        if body.ledger_id != nodes.profile.ledger_id:
            raise BadArgument("request", f"it is for another ledger, {body.ledger_id.hex()}",
                              "open the profile of that one")
        self._id: Bytes = body.request_id
        self._party: str = body.on_behalf
        self._hash = hashlib.sha256(b"concordat/body/v1\n" + signed).digest()

    @property
    def id(self) -> Bytes:
        return self._id

    @property
    def party(self) -> str:
        """Whose request it is: ids are each party's own."""
        return self._party

    @property
    def hash(self) -> Bytes:
        """The request_hash of its records and receipts, unless it retries one with other bytes."""
        return self._hash

    @property
    def bytes(self) -> Bytes:
        """The signed envelope."""
        return self._bytes

    def __repr__(self) -> str:
        return f"<request {self._id.hex()} of {self._party}>"

    def sign(self, signer: Signer) -> Request:
        """Adds a signature: `bytes` change, `id` and `hash` stay."""
        checked(signer, "signer")
        with self._lock:
            self._bytes = with_signature(Envelope.FromString(self._bytes), signer)
        return self

    def simulate(self, language: str = "en") -> Simulation:
        """What would become of it at present; nothing is recorded."""
        return simulation_of(self._nodes.ask("Contracts/Simulate",
                                             {"envelope": self._bytes, "language": language}))

    def send(self, timeout: float | None = None, receipt: bool = False) -> Done:
        """Returns once it is recorded with all events accepted; it may be called again at will.

        Rejected: recorded, and an event was not accepted. Refused: nothing entered.
        OutcomeUnknown: it may have entered. With `receipt` it also waits for a majority to cosign;
        if the time is over first, Done.receipt is None.
        """
        check_flags(receipt=receipt)
        tries = Tries(self._nodes, self._nodes.timeout if timeout is None else to_timeout(timeout))
        done = self._submit(tries)
        if receipt:
            with contextlib.suppress(ConcordatError):
                done = dataclasses.replace(done, receipt=self._ask(tries, "GetReceipt").receipt)
        if not done.accepted:
            self._schemas.forget()  # it may have been checked by a version that no longer applies
            raise Rejected(done)
        return done

    def _ask(self, tries: Tries, name: str) -> Any:
        """About this request, in the time that is left."""
        method = METHODS[f"Ledger/{name}"]
        return Tries(self._nodes, tries.deadline - time.monotonic()).ask(
            method, method.request(party=self._party, request_id=self._id))

    def _submit(self, tries: Tries) -> Done:
        method = METHODS["Ledger/Submit"]
        earlier, self._in_doubt = self._in_doubt, True  # also if it is interrupted
        try:
            return done_of(tries.ask(method, method.request(envelope=self._bytes,
                                                            match_events=True)))
        except Unavailable as error:
            text = f"it is not known what became of {self!r}: {error.text}"
            if tries.lacks_quorum():
                raise NoQuorum(text, f"{STATUS}; {AGAIN}", self) from None
            raise OutcomeUnknown(text, AGAIN, self) from None
        except ConcordatError as error:
            reason = error.reason if isinstance(error, Refused) else ""
            self._in_doubt = earlier or tries.unknown
            if not self._in_doubt or reason in RULE_OUT:
                raise
            if reason == "REQUEST_ID_REUSED":  # the other body may be merely on its way
                recorded = None
                with contextlib.suppress(ConcordatError):
                    recorded = done_of(self._ask(tries, "GetOutcome"))
                if recorded and recorded.request_hash == self._hash:
                    return recorded
                if recorded:
                    raise
            raise OutcomeUnknown(f"an earlier attempt may have entered {self!r}, and then: {error}",
                                 AGAIN, self) from error
