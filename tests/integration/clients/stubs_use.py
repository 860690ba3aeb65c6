"""A program over the Python stubs. stubs.py gives it to mypy, and runs it: PROFILE CALLS.

mypy --strict tells of each `type: ignore` that hides no mistake, so the wrong calls must be wrong.
"""
import importlib
import json
import sys
from datetime import date, datetime, timedelta, timezone

from concordat import Amount, Ledger, Options, Rejected
from every_kind import EveryKind, Promise


def wrong(every: EveryKind) -> None:
    every.no_such_event()  # type: ignore[attr-defined]
    every.later(n=1)  # type: ignore[attr-defined]
    every.odd()  # type: ignore[call-arg]
    every.odd(d="2026-07-01", e=1)  # type: ignore[call-arg]
    every.prepare.odd(d=20260701)  # type: ignore[arg-type]
    every.measured(energy=1.5)  # type: ignore[arg-type]
    every.measured(grid_of=[["z"]])  # type: ignore[list-item]
    every.measured(sorted=[{"no": 1}])  # type: ignore[typeddict-item]
    every.balance.del_("lea")  # type: ignore[call-arg]
    print(next(every.rows.case())["form"])  # type: ignore[typeddict-item]
    print(next(every.rows.case())["from"] + 1)  # type: ignore[operator]


def right(every: EveryKind) -> None:
    late = datetime(2026, 7, 1, 23, 30, tzinfo=timezone.utc)
    promise: Promise = {"no": 7, "parts": [{"from": "2026-01-02", "class": "1.5 EUR"},
                                           {"from": date(2026, 1, 3)}]}
    every.class_(self_="py", new=1, t=late, lambda_=timedelta(minutes=15), lambda__=b"\0\xff",
                 options=promise, word="\u202e\n", who="lea", ok=True, day_1=date(2026, 2, 3))
    [row] = every.rows.case("py")
    assert row == {"id": "py", "new": 1, "from": date(2026, 2, 3), "at": late,
                   "lambda": timedelta(minutes=15), "seal": b"\0\xff", "word": "\u202e\n",
                   "by": "lea", "ok": True,
                   "promise": {"no": 7, "parts": [{"from": date(2026, 1, 2),
                                                   "class": Amount("1.50 EUR")},
                                                  {"from": date(2026, 1, 3)}]}}, row
    assert row["promise"]["parts"][0]["class"].unit == "EUR" and row["at"].year == 2026
    request = every.prepare.prepare_(Options(id="py"), who="py", amount="2 EUR", since="2021-03-04")
    assert request.send().accepted and request.send().duplicate
    assert every.balance.del_("py", 1) == Amount("2 EUR")
    assert [p.amount for p in every.statement.del_("py", 1, local=False)] == [Amount("2 EUR")]
    every.int_(early="2021-01-01T00:00:00Z", late=late)
    assert [counted["n"] > 0 for counted in every.rows.list_()] == [True]
    every.constructor(no=1, name="py")
    every.odd(Options(signers=["enedis"], legal_date="2026-06-30"), d="2026-07-01")
    every.prepare.measured(energy="1 kWh", grid_of=[["x", "y"], []], none={"def": True}, empty={})


def main() -> None:
    with Ledger(sys.argv[1], as_="pmo.roquefort", timeout=120) as ledger:
        right(EveryKind(ledger))
        for module, name, event, args in json.loads(sys.argv[2]):
            stub = getattr(importlib.import_module(module), name)(ledger)
            try:
                print(getattr(stub, event)(**args).position)
            except Rejected as rejected:
                print(rejected.done.position)


if __name__ == "__main__":
    main()
