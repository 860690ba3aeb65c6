#!/usr/bin/env python3
"""The contracts at the sizes that they promise, which no example in a text can hold.

usage: contracts_full.py CONCORDAT FOLDER_OF_CONTRACTS"""
import datetime
import json
import subprocess
import sys
from typing import Any

Event = tuple[str, str, dict[str, Any]]  # name, signer, arguments


def play(name: str, now: str, events: list[Event], until: str,
         refused: int = 0, **times: str) -> list[dict[str, Any]]:
    """Results of events and timers, of which all but so many must be accepted.
    `times` replaces `now` for the events that it names."""
    lines = [{"event": e, "by": [by], "now": times.get(e, now), "args": args}
             for e, by, args in events]
    return play_lines(name, [*lines, {"tick": until}], refused)


def play_lines(name: str, lines: list[dict[str, Any]], refused: int) -> list[dict[str, Any]]:
    text = "".join(json.dumps(line) + "\n" for line in lines)
    done = subprocess.run([sys.argv[1], "contract", "run", f"{sys.argv[2]}/{name}.rules", "-"],
                          input=text, capture_output=True, text=True, check=True)
    results = [json.loads(line) for line in done.stdout.splitlines()]
    others = [r["outcome"] for r in results if r["outcome"]["end"] != "accepted"]
    if len(others) != refused:
        raise SystemExit(f"{name}: {len(others)} are not accepted: {others[:3]}")
    return results


def certificates() -> None:
    """Eighty devices have a surplus all day, on the day of 100 quarter-hours; all of it expires."""
    grid, begin = "grid.operator", datetime.datetime(2026, 10, 24, 22)
    devices = [f"d{i}" for i in range(80)]
    events: list[Event] = [("register", grid, {"id": d, "fuel": "wind", "zone": "z", "owner": d})
                           for d in [*devices, "refused"]]
    for slot in range(100):
        start = (begin + datetime.timedelta(minutes=15 * slot)).isoformat() + "Z"
        events += [("issue_made", grid, {"id": d, "start": start, "energy": "1 Wh", "shares": []})
                   for d in devices]
    expiry = play("certificates", "2026-10-27T08:00:00Z", events, "2027-11-01T00:00:00Z",
                  refused=1)[-1]
    assert sum(effect[0] == "transfer" for effect in expiry["effects"]) == 8000


def documents() -> None:
    """Thirty years of an agreement's quarterly wordings, and of pauses of a document that no funder
    has approved; only the 51st act in a year is refused."""
    lines: list[dict[str, Any]] = []

    def add(event: str, by: str, day: str, **args: Any) -> None:
        lines.append({"event": event, "by": [by], "now": day + "T10:00:00Z",
                      "args": {"id": "A", **args}})

    for no in range(1, 121):
        day = f"{2027 + (no - 1) // 4}-{1 + 3 * ((no - 1) % 4):02}-01"
        add("register", "anna", day, no=no, type="agreement", seal=f"{no:064x}", since=day)
        add("agree", "zorgkantoor.midden", day, no=no, holder="anna", caregiver="bob", since=day,
            kind="formal", rate="20 EUR/h", functions=["care"], top_up=False)
        add("register", "anna", day, id="B", no=no, type="agreement", seal=f"b{no:063x}", since=day)
        for what in "suspend", "resume":
            add("change", "anna", day, id="B", no=no, what=what, from_day=day, reason="request")
    day = "2060-01-01"
    for what in ["suspend", "resume"] * 25 + ["suspend", "revoke"]:
        add("change", "anna", day, id="B", no=120, what=what, from_day=day, reason="request")
    assert play_lines("documents", lines, refused=1)[-2]["outcome"]["why"] == "too many acts"


def mandates() -> None:
    """As many stand-ins as thirty years have weeks; a backdated revocation reaches them all."""
    now = "2026-07-01T08:00:00Z"
    terms = {"scope": "view", "since": "2026-07-01", "until": "2026-07-08", "evidence": "00" * 32}
    events: list[Event] = [("attest", "noa", {"id": "M", "type": "own", "holder": "noa",
                                              "agent": "mum", "may_pass_on": True, **terms})]
    events += [("pass_on", "mum", {"id": f"P{n}", "parent": "M", "agent": f"a{n}", **terms})
               for n in range(1566)]
    events.append(("revoke", "noa", {"id": "M", "from_day": "2026-07-01", "reason": "fraud"}))
    revoked = play("mandates", now, events, now, revoke="2026-08-01T08:00:00Z")[-1]
    assert sum(effect[0] == "emit" for effect in revoked["effects"]) == 1567


def market() -> None:
    """Twenty members place all the offers they can; a hundred others still place one each."""
    operator, start = "market.quartier", "2026-07-02T10:00:00Z"
    members = [f"m{i}" for i in range(120)]
    events: list[Event] = [("admit", operator, {"who": m}) for m in members]
    events.append(("open", operator, {"start": start}))
    offers = [(m, wh) for wh in range(1, 11) for m in members[:20]] + [(m, 1) for m in members[20:]]
    events += [("sell", m, {"start": start, "energy": f"{wh} Wh", "limit": "0.1 EUR/kWh"})
               for m, wh in offers]
    results = play("market", "2026-07-02T08:00:00Z", events, start, refused=100)
    assert all(r["outcome"]["end"] == "accepted" for r in results[-101:])


def vote() -> None:
    """More voters than any list or scan can hold; 900 of them change their ballot."""
    voters = [f"v{i:05}" for i in range(10500)]
    opens, closes = "2026-07-02T08:00:00Z", "2026-07-02T18:00:00Z"
    events: list[Event] = [("put", "clerk.council", {
        "id": "m", "text": "00" * 32, "opens": opens, "closes": closes, "quorum": 10500,
        "majority": "simple"})]
    events += [("enrol" if at < 10000 else "freeze", "roll.council",
                {"id": "m", "voters": [{"who": v} for v in voters[at:at + 500]]})
               for at in range(0, len(voters), 500)]
    events += [("cast", v, {"id": "m", "choice": "yes"}) for v in voters]
    events += [("cast", v, {"id": "m", "choice": "no"}) for v in voters[-900:]]
    count = play("vote", "2026-07-01T08:00:00Z", events, closes, cast=opens)[-1]
    assert count["effects"][0][4] == {"id": "m", "yes": 9600, "no": 900, "blank": 0,
                                      "voters": 10500}, count


if __name__ == "__main__":
    certificates()
    documents()
    mandates()
    market()
    vote()
    print("contracts_full: the contracts hold what they promise")
