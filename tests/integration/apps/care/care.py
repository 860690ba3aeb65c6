#!/usr/bin/env python3
"""Personal care budgets on three nodes: registers, mandates, documents and claims, deployed together.

The claims are worked examples of a care budget, moved to the weeks before today: approved (A), cut
by a highest rate that changes inside the period (B), refused because a parent's authority ended and
cured by a mandate (D), the penalty for a late decision (F), a budget that is short (H)."""
import datetime
import json
import os
import shutil

import harness
from care_setup import (CARE, CITY, COURT, MANDATES, OFFICE, PAYER, PEOPLE, RECOVERY, Care, day,
                        deploy, prepare, register_parties)
from harness import check
from wall_clock import Clock

# Which decision, the language of its letter, and what it must say.
LETTERS = (
    ("A", "fr", ("Décision : acceptée", "175,63 EUR")),
    ("B", "nl", ("Besluit: aanvaard", "447,30 EUR", "8,76 EUR", "R10")),
    ("D refused", "en", ("Decision: refused under clause 5", "Reason: R17 the mandate is not in force today",
                         "file_until = ", "claimed = 420.00 EUR", "Nothing was changed")),
    ("D cured", "en", ("420.00 EUR", "M2")),
    ("F", "en", ("230.00 EUR",)),
    ("H refused", "nl", ("rejected", "R14", "520,00 EUR", "412,50 EUR")),
    ("H", "en", ("412.50 EUR", "107.50 EUR")),
    ("H again", "fr", ("REPLAY already decided",)),
)
CROWD = 1000
TIMER = """rules 1
contract lab.timer version 1 effective 2019-01-01
"Timers, to see them fire"
party payer = "betaalkantoor"
table rung [id: int] { at: timestamp, times: int }
on wind(id: int, wake: timestamp) signed by payer dated day(now, "Europe/Paris") {
  clause 1 "The payer asks to be woken"
  schedule ring(id: id) at wake
}
on wind_all(ids: list<int, max 100>, wake: timestamp) signed by payer dated day(now, "Europe/Paris") {
  clause 3 "The payer asks to be woken many times at once"
  for id in ids { schedule ring(id: id) at wake }
}
table opened [id: int] { since: date }
on open(id: int, since: date) signed by payer dated since { set opened[id] = { since: since } }
on follow(id: int) signed by payer dated opened[id].since { }
on ring(id: int) signed by clock {
  clause 2 "It is noted when, and how often"
  if has(rung[id]) { add 1 to rung[id].times } else { set rung[id] = { at: now, times: 1 } }
}
"""


def file(care, name, budget, actor, lines, rate, attempt=1, code=0):
    """A claim over the last forty days; lines are days back and minutes."""
    return care.submit(
        CARE, "submit", actor, code=code, name=name, agreement_id="AG-" + budget[0].lower(),
        budget_id=budget, no=1,
        attempt=attempt, since=day(40), before=day(0), handed_over=day(0),
        lines=[{"day": day(back), "minutes": m, "rate": rate + " EUR/h", "care": "personal_care"}
               for back, m in lines])


def claim(care, key):
    return care.rows(CARE, "claim")[(key,)]


def postings(care, done):
    """What the record of an event moved."""
    position = done["outcomes"][0]["position"]
    record = care.bench.lines("ledger", "watch", "--from", str(position))[0]
    return [(f"{e[3]}[{e[4][0]}]" if e[4] else e[3], f"{e[5]}[{e[6][0]}]" if e[6] else e[5], e[7])
            for e in record["effects"] if e[0] == "transfer"]


def refused(done, clause, code):
    """The end of a rejected event; nothing else came of it."""
    one = done["outcomes"][0]
    check(one["end"] == "rejected" and one["clause"] == clause and one["why"].startswith(code),
          f"refused by clause {one['clause']}: {one['why']}")


def approved_and_cut(care):
    done = file(care, "A", "A", "holder.a", [(36, 615), (29, 630), (22, 645), (15, 615), (8, 630)],
                "22.50")
    check(postings(care, done) == [("avail[A]", "held[A]", "1175.63 EUR"),
                                   ("held[A]", "spent[A]", "1175.63 EUR"),
                                   ("expense[Wlz]", "payable[carer.a]", "1175.63 EUR")],
          "A: 52.25 hours at 22.50, rounded once: 1175.63")
    check(claim(care, "AG-a/1/1")["status"] == "approved" and care.balance("avail[A]") == "28824.37 EUR",
          "A: approved; 28824.37 is left")
    done = file(care, "B", "B", "holder.b", [(30, 240), (26, 240), (21, 240), (20, 300), (15, 300)],
                "20.73")
    check(postings(care, done) == [("avail[B]", "held[B]", "447.30 EUR"),
                                   ("held[B]", "spent[B]", "447.30 EUR"),
                                   ("expense[Wmo]", "payable[carer.b]", "447.30 EUR"),
                                   ("deposit[holder.b]", "payable[carer.b]", "5.00 EUR")],
          "B: 12 hours at 20.00, 10 at 20.73, and 5.00 of her own")
    row = claim(care, "AG-b/1/1")
    check(row["status"] == "approved_cut" and row["claimed"] == "456.06 EUR", "B: cut, of 456.06")
    check(care.rows(CARE, "reason")[("AG-b/1/1", "R10")]["amount"] == "8.76 EUR", "B: R10 cost 8.76")


def ended_and_cured(care):
    """A parent's authority ends; the entry after that refuses; the child's own mandate cures it."""
    lines = [(36, 240), (29, 240), (22, 240), (15, 240), (8, 240)]
    care.submit(MANDATES, "entitle", f"{CITY}+{COURT}", type="parent", who="register", since=day(0),
                until=day(-300))
    care.submit(MANDATES, "attest", "register", id="M1", type="parent", holder="holder.d",
                agent="parent.1", scope="approve", since=day(3000), until=day(-100), may_pass_on=False,
                evidence="11" * 32)
    before = care.submit(MANDATES, "may_act", "parent.1", holder="holder.d", scope="approve")
    ended = care.submit(MANDATES, "revoke", "register", id="M1", from_day=day(20), reason="end")
    done = file(care, "D refused", "D", "parent.1", lines, "21.00", code=1)
    refused(done, "5", "R17")
    check(done["height"] == ended["height"] + 1 == before["height"] + 2,
          f"D: valid at {before['height']}, ended at {ended['height']}, refused at {done['height']}")
    check(postings(care, done) == [] and care.balance("avail[D]") == "30000.00 EUR", "D: nothing moved")
    care.submit(MANDATES, "attest", "holder.d", id="M2", type="own", holder="holder.d", agent="parent.1",
                scope="approve", since=day(0), until=day(-100), may_pass_on=False, evidence="22" * 32)
    done = file(care, "D cured", "D", "parent.1", lines, "21.00", attempt=2)
    row = claim(care, "AG-d/1/2")
    check(row["status"] == "approved" and row["paid"] == "420.00 EUR" and row["mandate"] == "M2"
          and care.balance("avail[D]") == "29580.00 EUR", "D: cured by a mandate, 420.00 paid")


def penalties(care):
    for days, amount in ((10, "230.00 EUR"), (20, "532.00 EUR"), (42, "1442.00 EUR"), (60, "1442.00 EUR")):
        care.submit(RECOVERY, "late_decision", OFFICE, name="F" if days == 10 else None, ref=f"late-{days}", holder="holder.a",
                    matter=str(days), last_day=day(80), notice=day(74), decided=day(60 - days))
        row = care.rows(RECOVERY, "penalty")[(f"late-{days}",)]
        check(row["amount"] == amount, f"F: {days} days late cost {amount}")


def short_budgets(care):
    lines = [(30, 240), (20, 240)]
    done = file(care, "H refused", "H1", "holder.h", lines, "65.00")
    check(claim(care, "AG-h/1/1")["status"] == "rejected" and postings(care, done) == [],
          "H: all or nothing, nothing moved")
    done = file(care, "H", "H2", "holder.h", lines, "65.00", attempt=2)
    check(postings(care, done) == [("avail[H2]", "held[H2]", "412.50 EUR"),
                                   ("held[H2]", "spent[H2]", "412.50 EUR"),
                                   ("expense[Wlz]", "payable[carer.h]", "412.50 EUR")],
          "H: in part, 412.50 of 520.00")
    check(care.rows(CARE, "reason")[("AG-h/1/2", "R14")]["amount"] == "107.50 EUR", "H: R14 cost 107.50")
    done = file(care, "H again", "H2", "holder.h", lines, "65.00", code=1)
    refused(done, "6", "REPLAY")


def letters(care):
    """Each decision again, outside the ledger, from what was recorded: the same bytes. Then its letter,
    from the same file and from a node, which checks what it evaluates against the recorded hash."""
    bench = care.bench
    recorded = [r for r in bench.lines("ledger", "watch", "--contract", CARE) if r["kind"] == "event"]
    times = iter([r["outcome"]["now"] for r in recorded])
    path = os.path.join(bench.folder, "care.jsonl")
    with open(path, "w", encoding="utf-8") as f:
        for line in care.said:
            f.write(json.dumps(dict(line, now=next(times)) if "event" in line else line) + "\n")
    out = bench.run("contract", "run", care.texts["care"], path).stdout.splitlines()
    again = [json.loads(line) for line in out]
    check([(r["outcome"], r["effects"]) for r in recorded]
          == [(r["outcome"], r["effects"]) for r in again],
          f"{len(again)} decisions are recomputed alone, to the byte")
    number = {r["position"]: i for i, r in enumerate(recorded)}
    for name, lang, words in LETTERS:
        told = bench.json("request", "explain", str(care.decided[name]), "--lang", lang)
        missing = [w for w in words if w not in told["words"]]
        check(not missing, f"the letter about {name} ({lang}) says {words[0]} {missing or ''}")
        if care.decided[name] in number:
            one = again[number[care.decided[name]]]
            alone = bench.run("contract", "explain", "--lang", lang, care.texts["care"], path, str(one["n"]))
            check(told["words"].strip() == alone.stdout.strip() and told["trace"] == one["trace"],
                  "a node tells it in the same words, of the trace whose hash is recorded")


def own_reasons(bench):
    """With closed books a holder reads why her claims were refused or cut, and of nobody else."""
    folder = os.path.join(bench.folder, "holder.h")
    said = bench.json("party", "write-profile", "holder.h", "--dir", folder)
    shutil.copy(os.path.join(bench.folder, "holder.h.key"), said["key"])
    out = bench.run("row", "list", CARE, "reason", "--json", profile=os.path.join(folder, "profile.json"))
    keys = [json.loads(line)["key"] for line in out.stdout.splitlines()]
    check(keys == [["AG-h/1/1", "R14"], ["AG-h/1/2", "R14"]], f"the holder reads her reasons: {keys}")


def deploy_timer(care):
    text = os.path.join(care.bench.folder, "timer.rules")
    with open(text, "w", encoding="utf-8") as f:
        f.write(TIMER)
    care.bench.run("contract", "deploy", text)


def dated_by_a_row(care):
    care.submit("lab.timer", "open", PAYER, id=7, since=day(40))
    done = care.submit("lab.timer", "follow", PAYER, id=7)
    check(done["outcomes"][0]["end"] == "accepted", "the command finds a legal date in a row")
    done = care.submit("lab.timer", "follow", PAYER, code=1, id=6)
    check(done["outcomes"][0]["clause"] == "0.3", "without the row the ledger says so")


def in_hours(hours):
    """A time that is so far ahead of the test's own clock, which does not jump with the lab's."""
    moment = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(hours=hours)
    return moment.strftime("%Y-%m-%dT%H:%M:%SZ")


def timer_while_down(care, clock):
    bench = care.bench
    stamp = in_hours(1)
    care.submit("lab.timer", "wind", PAYER, id=1, wake=stamp)
    for name in bench.nodes:
        bench.kill(name)
    clock.go(2 / 24)
    for name in bench.nodes:
        bench.start(name)
    bench.wait_well()
    rung = harness.wait_for(lambda: care.rows("lab.timer", "rung").get((1,)), "the timer fires")
    check(rung == {"at": stamp, "times": 1},
          f"a timer due at {stamp}, while every node was down, fired with its own time")
    care.submit("lab.timer", "wind", PAYER, id=3, wake=day(-9) + "T00:00:00Z")
    fired = [r["outcome"]["now"] for r in bench.lines("ledger", "watch", "--contract", "lab.timer")
             if r["action"] == "ring"]
    check(fired.count(stamp) == 1, "it fired once")


def crowd_wakes(care, clock):
    """More timers are due at once than fire before one block: no request may suffer from that."""
    crowd, late, ends = range(1000, 1000 + CROWD), in_hours(3), []
    for first in crowd[::100]:
        care.submit("lab.timer", "wind_all", PAYER, ids=list(range(first, first + 100)), wake=late)

    def request():
        done = care.submit("lab.timer", "wind", PAYER, code=(0, 1), id=2000 + len(ends),
                           wake=day(-9) + "T00:00:00Z")
        ends.append(done["outcomes"][0].get("clause", "accepted"))
        return done["time"]

    clock.go(4 / 24)
    harness.wait_for(request, "a request after the timers are due", lambda now: now > late,
                     longest_pause=0)
    check(set(ends) == {"accepted"}, f"{len(ends)} requests beside {CROWD} timers, none refused for them: {set(ends)}")
    harness.wait_for(lambda: set(care.rows("lab.timer", "rung")) >= {(i,) for i in crowd},
                     "each of those timers fires")


def main(bench, _args):
    """Claims through the command, on real nodes."""
    clock = Clock(bench.build, bench.folder)
    bench.up(3, parties=("auditor", OFFICE, CITY, COURT, PAYER, *PEOPLE))
    care = Care(bench)
    register_parties(bench)
    deploy_timer(care)
    dated_by_a_row(care)
    deploy(care)
    bench.auditor()
    prepare(care)
    approved_and_cut(care)
    ended_and_cured(care)
    penalties(care)
    short_budgets(care)
    letters(care)
    own_reasons(bench)
    timer_while_down(care, clock)
    crowd_wakes(care, clock)
    bench.wait_level()
    totals = bench.trial_balance()["totals"]
    check(totals and all(t["sum"] == 0 for t in totals), "every family sums to zero")


if __name__ == "__main__":
    harness.main(main)
