"""What goes wrong between an office and its bank, whatever the application."""
import random
from dataclasses import dataclass
from datetime import date

from story import Episode


@dataclass(frozen=True)
class Habits:
    style: str  # of its statements
    seed: int   # of what no mishap decides: which order, which code, gross or net
    calm: date  # from that day, no mishap begins


@dataclass(frozen=True)
class Mishap:
    """It happens once, at the first opportunity from that day."""

    kind: str
    since: date


# How often each occurs, relative to the others.
MISHAPS = {
    "refused order": 3,           # for a reason that allows another attempt
    "closed account": 1,
    "blocked account": 0.7,
    "objection": 1.5,             # to a direct debit
    "rejected file": 0.7,
    "lost file": 0.5,             # the bank never gets it, and the office withdraws its orders
    "second upload": 0.5,
    "late statement": 1.3,
    "late report": 1,
    "repeated file": 1,
    "reversed files": 0.7,
    "overlapping statements": 0.5,
}

# The share of files that the bank rejects, and executes when somebody uploads them again.
SENT_AGAIN = 0.1

# How it rejects a second upload: the status and reasons of the file, the batch, and each order.
DUPLICATE_REPORTS = {
    "duplicate code for the file": (("RJCT", "DU01"), (), ()),
    "duplicate code after another": (("RJCT", "FF01", "DU01"), (), ()),
    "duplicate code above the batch": (("RJCT", "DU01"), ("RJCT", "NARR"), ()),
    "duplicate code above the orders": (("RJCT",), ("RJCT", "DU02"), ("RJCT", "NARR")),
    "duplicate code for the orders": (("RJCT", "NARR"), ("RJCT",), ("RJCT", "AM05")),
}


def mishaps(draw: random.Random, first: date, last: date, scale: float) -> list[Episode]:
    """Only the bank knows them, so the day on which they are heard does not matter."""
    return [Episode(Mishap(kind, first + (last - first) * draw.random()), first)
            for kind, frequency in MISHAPS.items()
            for _ in range(int(frequency * scale + draw.random()))]
