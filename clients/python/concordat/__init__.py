"""Client of a Concordat ledger.

    from concordat import Ledger

    with Ledger("profile.json", as_="pmo.roquefort") as ledger:
        done = ledger.submit("solar.community", "admit", owner="m1", meter="c01")
"""
import pkgutil

from .answers import Done, Entry, Explanation, ListedAccount, Outcome, Posting, Simulation
from .errors import (BadArgument, BadUnit, CertificateError, ConcordatError, Expired, NoQuorum,
                     NotFound, NotProved, OthersData, OutcomeUnknown, Paused, ProfileError, Refused,
                     Rejected, ReusedId, Unavailable, UnknownContract, UnknownParty)
from .ledger import Ledger
from .receipts import Record, verify_receipt
from .request import Event, Options, Request
from .rows import Rows
from .signers import KeyFile, Signer
from .values import Amount, Duration, Time
from .watch import Watch

# Stubs that a program has generated from the .proto files are called concordat.v1.
__path__ = pkgutil.extend_path(__path__, __name__)

__all__ = [
    "Amount", "BadArgument", "BadUnit", "CertificateError", "ConcordatError", "Done", "Duration",
    "Entry", "Event", "Expired", "Explanation", "KeyFile", "Ledger", "ListedAccount", "NoQuorum",
    "NotFound", "NotProved", "Options", "OthersData", "Outcome", "OutcomeUnknown", "Paused",
    "Posting", "ProfileError", "Record", "Refused", "Rejected", "Request", "ReusedId", "Rows",
    "Signer", "Simulation", "Time", "Unavailable", "UnknownContract", "UnknownParty", "Watch",
    "verify_receipt",
]
