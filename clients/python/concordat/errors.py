"""What can go wrong. Each error says what happened and what to do."""
from __future__ import annotations

from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from .answers import Done
    from .request import Request


class ConcordatError(Exception):
    """`text` is what happened, `remedy` what to do; the message has both."""

    def __init__(self, text: str, remedy: str) -> None:
        super().__init__(f"{text}; {remedy}")
        self.text, self.remedy = text, remedy

    def __reduce__(self) -> tuple[Any, ...]:
        """Pools of processes pickle errors. A request holds connections, and stays behind."""
        state = {k: None if k == "request" else v for k, v in self.__dict__.items()}
        return type(self).__new__, (type(self), *self.args), state


class ProfileError(ConcordatError):
    """The profile, or a file that it names, is of no use."""


class CertificateError(ConcordatError):
    """The nodes do not take this client's certificate, or it does not take theirs."""


class UnknownContract(ConcordatError):
    """The ledger has no contract of that name."""


class BadArgument(ConcordatError):
    """Found before anything was sent. `path` names the value: "args.items[1].meter"."""

    def __init__(self, path: str, text: str, remedy: str) -> None:
        super().__init__(f"{path}: {text}" if path else text, remedy)
        self.path = path


class BadUnit(BadArgument):
    """An amount in a unit that cannot be converted to the one that is wanted."""


class NotProved(ConcordatError):
    """A receipt does not hold by the policy."""


class Unavailable(ConcordatError):
    """No node answered a read in time."""


class Refused(ConcordatError):
    """Nothing entered the ledger. `reason` is one of those of concordat/v1/ledger.proto."""

    def __init__(self, reason: str, text: str, remedy: str) -> None:
        super().__init__(text, remedy)
        self.reason = reason


class Expired(Refused):
    """The request's not_after has passed."""


class UnknownParty(Refused):
    """There is no key of the party at hand, or the ledger does not know the key."""


class ReusedId(Refused):
    """The id belongs to a request with other content."""


class OthersData(Refused):
    """The caller may not see this."""


class NotFound(Refused):
    """There is no such record, table or family of accounts."""


class Paused(Refused):
    """The institutions have paused the contract. The same request can succeed after the resume."""


class Rejected(ConcordatError):
    """The request is recorded, and one of its events was not accepted."""

    def __init__(self, done: Done) -> None:
        failed = [o for o in done.outcomes if not o.accepted]
        # By 0.7 an atomic request rejects those that were not at fault themselves.
        first = next((o for o in failed if o.clause != "0.7"), failed[0])
        how = f"ended in a fault ({first.kind}) in" if first.end == "fault" else "was rejected by"
        super().__init__(
            f"{first.contract}.{first.action} {how} clause {first.clause}"
            + (f": {first.text}" if first.text else ""),
            f"this is recorded, and ledger.explain({first.position}) tells why; "
            "to try again make a new request with another id"
            + (", without the accepted events, which would be recorded twice"
               if len(failed) < len(done.outcomes) else ""))
        self.done = done


class OutcomeUnknown(ConcordatError):
    """The request may or may not have entered. `request` is None if none could be made."""

    def __init__(self, text: str, remedy: str, request: Request | None) -> None:
        super().__init__(text, remedy)
        self.request = request


class NoQuorum(OutcomeUnknown):
    """Time ran out, and the nodes have no leader, or too few of them answered."""


REGISTER = "an officer registers a party's key with `concordat party add`"
UPGRADE = "upgrade the nodes to the release of this library"
REFUSALS: dict[str, tuple[type[Refused], str]] = {
    "EXPIRED": (Expired, "it can never enter: prepare a new request with the same id and a later "
                         "not_after"),
    "UNKNOWN_KEY": (UnknownParty, REGISTER),
    "REQUEST_ID_REUSED": (ReusedId, "check the first request with ledger.outcome(id): if it was "
                                    "accepted, a retry under another id would be recorded twice"),
    "OTHERS_DATA": (OthersData, "use the profile of an institution or person whom it concerns, or "
                                "have the institutions grant read access"),
    "NOT_FOUND": (NotFound, "check the name, id or position"),
    "PAUSED": (Paused, "ledger.schema(contract) shows whether it is still paused"),
    "KEY_REVOKED": (Refused, "sign with a key that counts; `concordat key add` registers one"),
    "NOT_A_SIGNER": (Refused, "everybody whom the request names signs it, with a key of that "
                              "party: Options(signers=...), or request.sign(signer)"),
    "WRONG_LEDGER": (Refused, 'check "ledger_id" in the profile against `concordat status`'),
    "TOO_LARGE": (Refused, "ask for less at once"),
    "TOO_COSTLY": (Refused, "put fewer events into one request"),
    "DUPLICATE": (Refused, "the request is recorded: read its outcomes with ledger.watch()"),
    "DENIED": (Refused, "use a profile that may make this call"),
    "RECORDS_REPLACED": (Refused, "undo what was done for the lost records, remove the checkpoint "
                                  "file, and watch again from an earlier position"),
    "PRUNED": (Refused, "read from the oldest record on, as with skip_pruned=True; earlier "
                        "history is only in your own archive"),
    "LEDGER_FORKED": (Refused, "tell the operators; `concordat status` has the alarm"),
    "UNIMPLEMENTED": (Refused, UPGRADE),
}


def refusal(reason: str, text: str) -> Refused:
    kind, remedy = REFUSALS.get(reason, (Refused, "fix the reported cause and retry"))
    return kind(reason, text, remedy)
