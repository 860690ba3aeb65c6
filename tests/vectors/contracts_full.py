#!/usr/bin/env python3
"""The energy contracts at the sizes that they promise, which no example in a text can hold.

usage: contracts_full.py CONCORDAT FOLDER_OF_CONTRACTS"""
import datetime
import json
import subprocess
import sys
from typing import Any

Event = tuple[str, str, dict[str, Any]]  # name, signer, arguments


def play(name: str, now: str, events: list[Event], until: str,
         refused: int = 0) -> list[dict[str, Any]]:
    """Results of events and timers, of which all but so many must be accepted."""
    lines = [{"event": e, "by": [by], "now": now, "args": args} for e, by, args in events]
    text = "".join(json.dumps(line) + "\n" for line in [*lines, {"tick": until}])
    done = subprocess.run([sys.argv[1], "rules", "run", f"{sys.argv[2]}/{name}.rules", "-"],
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
                           for d in devices]
    for slot in range(100):
        start = (begin + datetime.timedelta(minutes=15 * slot)).isoformat() + "Z"
        events += [("issue_made", grid, {"id": d, "start": start, "energy": "1 Wh", "shares": []})
                   for d in devices]
    expiry = play("certificates", "2026-10-27T08:00:00Z", events, "2027-11-01T00:00:00Z")[-1]
    assert sum(effect[0] == "transfer" for effect in expiry["effects"]) == 8000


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


def solar() -> None:
    """Twenty producers and 150 members, of whom twenty change within the month."""
    organiser = "pmo.roquefort"
    made = [{"meter": f"p{i:02}", "energy": "90 kWh"} for i in range(20)]
    used = [{"meter": f"c{i:03}", "energy": "10 kWh"} for i in range(170)]
    events: list[Event] = [("admit", organiser, {"meter": r["meter"]}) for r in used]
    events += [("admit", organiser, {"meter": r["meter"], "price": "0.1 EUR/kWh"}) for r in made]
    events += [("metering", "enedis", {"start": f"2026-07-{day}T10:00:00Z", "made": made,
                                       "used": members})
               for day, members in ((10, used[:150]), (20, used[20:]))]
    events.append(("close", organiser, {"period": "2026-07-01"}))
    close = play("solar", "2026-08-02T08:00:00Z", events, "2026-08-02T08:00:00Z")[-1]
    numbers = [e[4]["no"] for e in close["effects"]
               if e[0] == "put" and e[2] == "document" and e[3][3] == "p07"]
    assert sorted(numbers) == list(range(1, 172)), "an invoice for each member, one for the surplus"


if __name__ == "__main__":
    certificates()
    market()
    solar()
    print("contracts_full: certificates, market and solar hold what they promise")
