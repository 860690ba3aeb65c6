#!/usr/bin/env python3
"""Random years of care on three ledgers: one sweeps, one sends forget_ events, one keeps all.

The first two must keep the same rows. Holds are placed and lifted at random. A held person loses no
row of her case, and her later corrections book what they book on the third ledger. In the end,
nobody who has left is in any row. A case has several people here, unlike those of a `Story`.
"""
import argparse
import random
import re
import tempfile
from collections import Counter
from datetime import date, timedelta
from decimal import Decimal
from pathlib import Path

from contracts_forgetting import HOLD_EVENTS, TOO_OLD, text_with_register
from contracts_play import ROOT, Run, number

OFFICE, CITY, PAYER = "zorgkantoor.midden", "gemeente.dam", "betaalkantoor"
CLIENTS, CAREGIVERS, GUARDIAN = ["ann", "bea", "cas", "dirk"], ["els", "finn", "gus"], "mum"
PEOPLE = [*CLIENTS, *CAREGIVERS, GUARDIAN]
START, YEARS = date(2030, 1, 1), 6
NO_FLOOR = "0001-01-01"
# Floors, holds, sweeps, and the rows of other contracts.
NO_CASE = re.compile("swept_|retention_|legal_hold|hold_count|on_hold|former_floor|"
                     "agreement|earlier|officer|latest|attestation|cap$")
PARTS_OF_CLAIM = {"claim", "filing", "line", "reason", "correction", "report", "overpaid", "filer",
                  "last_proposal"}


def care_text(with_register):
    if with_register:
        return text_with_register("care")
    text = (ROOT / "contracts/care.rules").read_text()
    return re.sub(r"(term keep_years: int *=) 15", r"\1 1", text)


def month(count):
    return date(START.year + count // 12, count % 12 + 1, 1)


class Ledger(Run):
    def __init__(self, concordat, path, text):
        path.write_text(text)
        super().__init__(concordat, path)
        self.forgetters = {table: re.findall(r"(\w+):", arguments) for table, arguments
                           in re.findall(r"(?m)^on forget_(\w+)\((.*)\)$", text)}

    def ask(self, line):
        results = self.send(line)
        assert all(one["outcome"]["end"] != "fault" for one in results), (line, results)
        return results[-1]

    def cases(self):
        return {place: row for place, row in self.books.rows.items()
                if not NO_CASE.match(place[0])}


def transfers(result):
    return [effect[3:] for effect in result["effects"] if effect[0] == "transfer"]


def case_of(rows, who):
    """The places that prove what she has claimed, worked for and been paid."""
    def table(name):
        return [(key, row) for (other, key), row in rows.items() if other == name]

    claims = {key[0]: row for key, row in table("claim")
              if who in (row["holder"], rows["filing", key]["caregiver"],
                         rows.get(("filer", (*key, "claim")), {}).get("who"))}
    found = {place for place in rows if place[0] in PARTS_OF_CLAIM and place[1][0] in claims}
    found |= {("budget", (claim["budget"],)) for claim in claims.values()}
    found |= {("timesheet", key) for key, row in table("timesheet") if row.get("claim") in claims}
    found |= {("credit", key) for key, _ in table("credit") if key[1] in claims}
    payouts = {key[0] for name, key in found if name == "credit"}
    for key, row in sorted(table("payout")):
        if key[0] in payouts and "next" in row:
            payouts.add(row["next"])
            found.add(("carried", (row["next"], key[0])))
    found |= {(name, (no,)) for no in payouts for name in ("payout", "deduction")}
    found |= {(name, key) for name in ("bank_item", "bank_entry", "set_off_sent")
              for key, row in table(name) if payouts & {row.get("payout"), row.get("belongs_to")}}
    if who != GUARDIAN:
        found |= {("monthly", (claim["agreement"], claim["from"][:8] + "01"))
                  for claim in claims.values()}
    found |= {(name, key) for (name, key), row in rows.items() if who in (*key, *row.values())}
    return found & rows.keys()


class Years:
    def __init__(self, concordat, folder, seed, uses_register):
        self.rng = random.Random(seed)
        self.uses_register = uses_register
        self.sweeping = Ledger(concordat, folder / "sweeping.rules", care_text(True))
        self.forgetting = Ledger(concordat, folder / "forgetting.rules", care_text(uses_register))
        self.keeping = Ledger(concordat, folder / "keeping.rules", care_text(False))
        self.ledgers = self.sweeping, self.forgetting, self.keeping
        self.today, self.seconds, self.floor = START, 0, NO_FLOOR
        self.holds = {}  # by person: the event that lifts her hold, and her frozen floor
        self.agreements = {}  # by client: the first day and caregiver of each wording
        self.seen = Counter()

    def event(self, name, by, **args):
        self.seconds += 1
        now = f"{self.today}T10:{self.seconds // 60 % 60:02}:{self.seconds % 60:02}Z"
        return {"event": name, "by": by.split(), "now": now, "args": args}

    def go(self, day):
        self.today, self.seconds = day, 0

    def give(self, table, key, **row):
        for ledger in self.ledgers:
            ledger.send({"given": table, "key": key, "row": row})

    def do(self, name, by, **args):
        """Whether all three accept the event. They must agree, and book the same."""
        line = self.event(name, by, **args)
        results = [ledger.ask(line) for ledger in self.ledgers]
        ends = [(one["outcome"]["end"], one["outcome"].get("why"), transfers(one))
                for one in results]
        assert ends[0] == ends[1] == ends[2], (line, ends)
        return ends[0][0] == "accepted"

    def must(self, name, by, **args):
        assert self.do(name, by, **args), (name, args)

    def keep_books(self, name, by, **args):
        line = self.event(name, by, **args)
        for ledger in self.sweeping, self.forgetting:
            outcome = ledger.ask(line)["outcome"]
            assert outcome["end"] == "accepted", outcome

    # ---- care ----

    def begin(self):
        for officer, institution in ("z", OFFICE), ("g", CITY):
            self.give("officer", [officer], of=institution, until="2099-01-01")
        self.give("cap", ["Wlz", "formal", START], rate="20 EUR/h")
        self.give("latest", [CLIENTS[0], GUARDIAN], id="M")
        self.give("attestation", ["M"], issuer="court", scope="approve", state="active",
                  until="2099-01-01", **{"from": START})
        terms = {"kind": "formal", "rate": "20 EUR/h", "functions": ["care"], "top_up": False,
                 "minutes": 600}
        for client in CLIENTS:
            first, second = self.rng.sample(CAREGIVERS, 2)
            change = month(self.rng.randrange(3, 30)) + timedelta(14)
            self.agreements[client] = [(START, first), (change, second)]
            self.give("earlier", [client.upper(), START], caregiver=first, **terms)
            self.give("agreement", [client.upper()], holder=client, caregiver=second,
                      until=month(12 * YEARS), **terms, **{"from": change})

    def lines(self, since, before, rate="20 EUR/h"):
        days = sorted(self.rng.sample(range((before - since).days), self.rng.randint(1, 3)))
        return [{"day": since + timedelta(n), "minutes": self.rng.choice([60, 240, 420]),
                 "rate": rate, "care": "care"} for n in days]

    def file_month(self, client, count):
        first, end = month(count), month(count + 1)
        (_, former), (change, later) = self.agreements[client]
        cuts = [first, *[change] * (first < change < end), end]
        for part, (since, before) in enumerate(zip(cuts, cuts[1:])):
            is_refused = self.rng.random() < 0.15
            lines = self.lines(since, before, "25 EUR/h" if is_refused else "20 EUR/h")
            if self.rng.random() < 0.4:
                self.must("hand_over", later if since >= change else former,
                          agreement_id=client.upper(), since=since, lines=lines)
            self.must("submit", GUARDIAN if client == CLIENTS[0] else client,
                      agreement_id=client.upper(), budget_id=f"{client.upper()}{first.year}",
                      no=2 * count + part + 1, attempt=1, since=since, before=before,
                      handed_over=self.today, lines=lines)

    def pay(self, who, fate):
        ref = f"{self.today}/{CAREGIVERS.index(who)}"
        entry = {"who": who, "booked": self.today}
        if fate == "in part":
            self.do("bank_paid", PAYER, ref=f"{ref} part", amount="5 EUR", **entry)
        if fate == "set off":
            self.seen["set-offs"] += self.do("send_set_off", PAYER, no=self.seen["set-offs"] + 1,
                                             who=who, at_most="30 EUR")
        self.must("bank_order", PAYER, batch=ref, way="pay", due=self.today, whom=[who])
        item = self.keeping.books.rows.get(("bank_item", (ref, who)))
        if item and fate == "withdrawn":
            self.must("bank_withdraw", PAYER, batch=ref, who=who)
        elif item:
            self.must("bank_paid", PAYER, ref=ref, amount=item["amount"], batch=ref, **entry)
            if fate == "returned":
                self.must("bank_returned", PAYER, ref=f"{ref} back", of=ref, booked=self.today)

    def floor_for(self, who):
        return self.holds[who][1] if who in self.holds else self.floor

    def correct(self):
        (id,), claim = self.rng.choice(list(self.keeping.rows("claim").items()))
        caregiver = self.keeping.books.rows["filing", (id,)]["caregiver"]
        no = 1 + sum(key[0] == id for key in self.keeping.rows("correction"))
        lines = self.lines(date.fromisoformat(claim["from"]), date.fromisoformat(claim["before"]))
        args = {"id": id, "no": no, "lines": lines * (self.rng.random() < 0.9), "grounds": "Won"}
        if claim["from"] < min(self.floor_for(claim["holder"]), self.floor_for(caregiver)):
            for ledger in self.sweeping, self.forgetting:
                outcome = ledger.ask(self.event("correct_claim", "z", **args))["outcome"]
                assert outcome.get("why") in (TOO_OLD, "no such claim"), (args, outcome)
            self.seen["closed"] += outcome["why"] == TOO_OLD
            return
        self.must("correct_claim", "z", **args)
        after = self.keeping.books.rows["draft", (id,)]["after"]
        self.must("confirm_correction", "g", id=id, no=no, proposal=no, after=after)
        if self.rng.random() < 0.7:
            self.close_overpayments(id)
        if claim["from"] < self.floor:
            by_holder = claim["from"] >= self.floor_for(claim["holder"])
            self.seen["reopened for the " + ("holder" if by_holder else "caregiver")] += 1

    def close_overpayments(self, only=None):
        for (id,), row in self.sweeping.rows("overpaid").items():
            if only in (None, id) and number(row["amount"]) > number(row.get("closed", "0 EUR")):
                self.must("close_overpayment", PAYER, id=id, amount=row["amount"])

    def place_or_lift(self, who):
        if who in self.holds:
            self.keep_books(self.holds.pop(who)[0], CITY, who=who)
        else:
            in_register = self.uses_register and self.rng.random() < 0.7
            place, lift = HOLD_EVENTS["register" if in_register else "contract"]
            self.keep_books(place, CITY, who=who)
            self.holds[who] = lift, self.floor

    def live_month(self, count):
        self.go(month(count + 1) + timedelta(1))
        for client in CLIENTS:
            if count % 12 == 0:
                self.must("grant", OFFICE, id=f"{client.upper()}{month(count).year}", holder=client,
                          law="Wlz", since=month(count), before=month(count + 12), short="partial",
                          amount="1000 EUR", any_period=False, late="hold", hours="cut")
            if self.rng.random() < 0.5:
                self.file_month(client, count)
        for _ in range(count // 18):
            self.correct()
        for who in CAREGIVERS:
            self.pay(who, self.rng.choice(["withdrawn", "returned", "in part", "set off", *"1234"]))
        who = self.rng.choice(PEOPLE)
        if self.rng.random() < (0.4 if who in self.holds else 0.3):
            self.place_or_lift(who)

    # ---- the yearly run ----

    def sweep(self, before, deletes):
        """One pass over every table, and its counts."""
        for table in self.sweeping.forgetters:
            restart = True
            while restart or not self.sweeping.books.rows["retention_sweep", (table,)]["done"]:
                line = self.event(f"sweep_{table}", PAYER, kind="cases", before=before,
                                  deletes=deletes, governed_from=NO_FLOOR, restart=restart)
                assert self.sweeping.ask(line)["outcome"]["end"] == "accepted", line
                restart = False
        return {key[0]: row for key, row in self.sweeping.rows("retention_sweep").items()}

    def forget(self):
        """One round over every table. Whether it has deleted something."""
        ends = set()
        for table, names in self.forgetting.forgetters.items():
            for key in sorted(self.forgetting.rows(table)):
                line = self.event(f"forget_{table}", PAYER, **dict(zip(names, key)))
                ends.add(self.forgetting.ask(line)["outcome"]["end"])
        return "accepted" in ends

    def yearly_run(self, before):
        rows = self.sweeping.cases()
        preview = self.sweep(before, deletes=False)
        assert self.sweeping.cases() == rows, "a preview deletes nothing"
        self.keep_books("raise_floor", f"{OFFICE} {CITY}", kind="cases", before=before)
        self.floor = str(before)
        deleted = Counter()
        while due := +Counter({table: row["due"]
                               for table, row in self.sweep(before, deletes=True).items()}):
            deleted += due
        # Deleting claims makes the rows of former_claims.
        for table in preview.keys() - {"former_claims"}:
            assert 0 <= deleted[table] - preview[table]["due"] <= preview[table]["waiting"], (
                table, preview[table], deleted[table])
        self.seen += deleted
        while self.forget():
            pass
        left = self.sweeping.cases()
        assert left == self.forgetting.cases(), left.keys() ^ self.forgetting.cases().keys()
        assert self.sweeping.books.balances == self.forgetting.books.balances
        for who in self.holds:
            assert not case_of(rows, who) - left.keys(), (who, case_of(rows, who) - left.keys())
        kept = self.keeping.cases()
        for place in left.keys() & kept.keys():
            # These count or add up rows, which the third ledger keeps.
            if place[0] not in ("credit_count", "bank_batch", "charged"):
                assert left[place] == kept[place], (place, left[place], kept[place])

    def leave(self):
        self.go(self.today + timedelta(1))
        for who in CAREGIVERS:
            self.pay(who, "paid")
        for who in list(self.holds):
            self.place_or_lift(who)
        self.close_overpayments()
        self.go(month(12 * (YEARS + 4)))
        self.yearly_run(month(12 * (YEARS + 3)))
        assert {table for table, _ in self.sweeping.cases()} <= {
            "last_payout", "forgotten", "bank_batch", "cost", "charge"}, self.sweeping.cases()
        assert not [place for place, amount in self.sweeping.books.balances.items()
                    if amount and set(place[1]) & set(PEOPLE)]
        paid = sum((number(row["amount"]) for row in self.keeping.rows("bank_entry").values()),
                   Decimal(0))
        assert number(self.sweeping.books.rows["forgotten", ()]["received"]) == paid

    def play(self):
        self.begin()
        for count in range(12 * YEARS):
            self.live_month(count)
            if count % 12 == 11 and count > 12:
                self.go(self.today + timedelta(1))
                self.yearly_run(month(count - 11) - timedelta(self.rng.choice([0, 0, 10, 45])))
        self.leave()
        for ledger in self.ledgers:
            ledger.communicate()
        return self.seen


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("concordat")
    parser.add_argument("--seed", type=int, default=1, help="the first one")
    parser.add_argument("--lives", type=int, default=2,
                        help="every second one has no register, and forgets below level 5")
    given = parser.parse_args()
    seen = Counter()
    for seed in range(given.seed, given.seed + given.lives):
        print(f"seed {seed}", flush=True)
        with tempfile.TemporaryDirectory() as folder:
            seen += Years(given.concordat, Path(folder), seed, uses_register=seed % 2 == 1).play()
    print(dict(seen))
    for what in "closed", "reopened for the holder", "reopened for the caregiver", "set_off_sent":
        assert seen[what], f"no life has tested this: {what}"


if __name__ == "__main__":
    main()
