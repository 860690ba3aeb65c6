#!/usr/bin/env python3
"""Thirty years of ordinary use fill no table of the care contracts; in release 0.3 they do.
Also runs the tests among the optional lines of care-recovery.rules.

usage: contracts_care_growth.py CONCORDAT"""
import json
import subprocess
import sys
from datetime import date, timedelta
from pathlib import Path

CONTRACTS = Path(__file__).resolve().parents[2] / "contracts"
OFFICE, CITY, PAYER = "zorgkantoor.midden", "gemeente.dam", "betaalkantoor"
START, END = date(2027, 1, 4), date(2057, 1, 1)  # both Mondays


def every(days):
    return [START + timedelta(n) for n in range(0, (END - START).days, days)]


def given(table, key, **row):
    return {"given": table, "key": key, "row": row}


def event(name, by, on, **args):
    return {"event": name, "by": by, "now": f"{on}T10:00:00Z", "args": args}


def weekly_claims():
    before = END + timedelta(7)
    yield given("cap", ["Wlz", "formal", START], rate="25 EUR/h")
    yield given("agreement", ["A"], holder="noa", caregiver="els", kind="formal", rate="25 EUR/h",
                functions=["care"], top_up=False, **{"from": START})
    for no, monday in enumerate(every(7)):
        yield given("filed", ["A", f"A/{no}/1"], before=monday + timedelta(7), **{"from": monday})
        yield given("week", ["els", monday], minutes=60)
    yield event("grant", [OFFICE], END, id="B", holder="noa", law="Wlz", since=END, before=before,
                amount="100 EUR", any_period=True, short="full", late="reject", hours="cut")
    yield event("submit", ["noa"], before, agreement_id="A", budget_id="B", no=9999, attempt=1,
                since=END, before=before, handed_over=before,
                lines=[{"day": END, "minutes": 60, "rate": "25 EUR/h", "care": "care"}])


def failed_transfers(count, **seen):
    """A claim is lowered after so many transfers of it have failed."""
    before = START + timedelta(7)

    def lines(minutes):
        return [{"day": START, "minutes": minutes, "rate": "25 EUR/h", "care": "care"}]

    yield given("cap", ["Wlz", "formal", START], rate="25 EUR/h")
    yield given("agreement", ["A"], holder="noa", caregiver="els", kind="formal", rate="25 EUR/h",
                functions=["care"], top_up=False, **{"from": START})
    for officer, institution in ("z", OFFICE), ("g", CITY):
        yield given("officer", [officer], of=institution, until=END)
    yield event("grant", [OFFICE], before, id="B", holder="noa", law="Wlz", since=START, before=END,
                amount="100 EUR", any_period=True, short="full", late="reject", hours="cut")
    yield event("submit", ["noa"], before, agreement_id="A", budget_id="B", no=1, attempt=1,
                since=START, before=before, handed_over=before, lines=lines(240))
    for batch in map(str, range(count)):
        yield event("bank_order", [PAYER], before, batch=batch, way="pay", due=before, whom=["els"])
        yield event("bank_withdraw", [PAYER], before, batch=batch, who="els")
    yield event("correct_claim", ["z"], before, id="A/1/1", no=1, lines=lines(60), grounds="Less")
    yield event("confirm_correction", ["g"], before, id="A/1/1", no=1, after="25 EUR", **seen)


def six_recoveries_a_month():
    yield given("officer", ["z"], of=OFFICE, until=END)
    for no, _ in enumerate(every(5)):
        yield given("asked", ["agency", f"R{no}"], matter=f"A/{no}/1")
        yield given("recovery", [f"R{no}"], debtor="agency", amount="40 EUR", why="error", by="z",
                    status="decided")
    yield event("propose", ["z"], END, ref="last", debtor="agency", amount="40 EUR", why="error")


def two_rates_a_year():
    for day in every(182):
        for kind in "formal", "informal":
            yield event("set_cap", [OFFICE, CITY], day, law="Wlz", kind=kind, since=day,
                        rate="25 EUR/h")
    yield event("correct_cap", [OFFICE, CITY, "rekenkamer"], END, law="Wlz", kind="formal",
                since=START, rate="26 EUR/h")


def monthly_admissions():
    for day in every(30):
        period = {"holder": "noa", "since": day, "until": day + timedelta(2)}
        yield event("doubt", [CITY], day, **period)
        yield event("note", [CITY], day, **period, what="admission")


def results_of(path, lines):
    done = subprocess.run([sys.argv[1], "contract", "run", path, "-"], capture_output=True,
                          text=True, input="".join(json.dumps(line, default=str) + "\n"
                                                   for line in lines))
    assert done.stdout, done.stderr
    return [json.loads(line) for line in done.stdout.splitlines()]


def is_accepted(path, lines):
    return {result["outcome"]["end"] for result in results_of(path, lines)} == {"accepted"}


def check_failed_transfers():
    last = results_of(CONTRACTS / "care.rules", failed_transfers(1727, proposal=1))[-1]
    assert last["outcome"]["end"] == "accepted" and "recoverable" not in str(last["effects"]), last
    last = results_of(CONTRACTS / "care.rules", failed_transfers(1728, proposal=1))[-1]
    assert "too many failed transfers" in last["outcome"]["why"], last
    last = results_of(CONTRACTS / "released/0.4/care.rules", failed_transfers(2))[-1]
    assert "recoverable" in str(last["effects"]), last


def main():
    for name, history in (("care", weekly_claims), ("care-recovery", six_recoveries_a_month),
                          ("care-office", two_rates_a_year), ("care-office", monthly_admissions)):
        assert is_accepted(CONTRACTS / f"{name}.rules", history()), history.__name__
        released = CONTRACTS / f"released/0.3/{name}.rules"
        assert not is_accepted(released, history()), history.__name__
    check_failed_transfers()


if __name__ == "__main__":
    main()
