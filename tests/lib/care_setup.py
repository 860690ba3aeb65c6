"""Deploys the care contracts on a lab, with their parties, rates, agreements and budgets."""
import datetime
import json
import os
import zoneinfo

import harness
from harness import check

TEXTS = ("mandates", "documents", "care-office", "care", "care-recovery")
OFFICE, CITY = "zorgkantoor.midden", "gemeente.dam"
COURT, PAYER = "rechtbank.midden", "betaalkantoor"
PEOPLE = ("register", "parent.1", "holder.a", "holder.b", "holder.d", "holder.h")
CARE, MANDATES, DOCUMENTS = "care.pgb", "registry.mandates", "documents.care"
REGISTERS, RECOVERY = "care.office", "care.recovery"
ZONE = zoneinfo.ZoneInfo("Europe/Amsterdam")
# What care.pgb reads of others, for telling a decision outside the ledger.
READ = {"latest": MANDATES, "attestation": MANDATES, "agreement": DOCUMENTS, "cap": REGISTERS,
        "officer": REGISTERS, "custody": MANDATES, "placed": MANDATES}
READ_FIELDS = {
    "attestation": ("issuer", "parent", "scope", "from", "until", "limit", "state", "effective",
                    "reason", "suspended", "after"),
    "custody": ("from", "until"),
    "agreement": ("holder", "caregiver", "kind", "rate", "functions", "minutes", "top_up", "from",
                  "until"),
}


def day(back):
    """The civil day so many days before today."""
    return (datetime.datetime.now(ZONE).date() - datetime.timedelta(days=back)).isoformat()


class Care:
    """The contracts on a lab, and what the test says to them."""

    def __init__(self, bench):
        self.bench = bench
        self.texts = {}
        self.calls = 0
        self.said = []  # to care.pgb, as `contract run` reads it, but for the times
        self.changed = set(READ)  # tables of others that it may see anew
        self.decided = {}  # the position of a decision by its name in LETTERS

    def submit(self, contract, action, by, code=0, name=None, **args):
        """One event; its record."""
        self.calls += 1
        path = os.path.join(self.bench.folder, f"args-{self.calls}.json")
        with open(path, "w", encoding="utf-8") as f:
            json.dump(args, f)
        signers = [x for party in by.split("+") for x in ("--as", party)]
        if contract == CARE:
            self.said += [{"given": table, "key": list(key), "row": row}
                          for table in sorted(self.changed) for key,
                          row in self.read(READ[table], table)]
            self.said.append({"event": action, "by": by.split("+"), "args": args})
            self.changed = set()
        self.changed |= {table for table, owner in READ.items() if owner == contract}
        out = self.bench.run("submit", contract, action, *signers, "--args", path,
                             "--json", code=code)
        done = json.loads(out.stdout)
        self.decided[name] = done["outcomes"][0]["position"]
        return done

    def read(self, owner, table):
        """Rows of another contract, with the fields that care.pgb declares."""
        fields = READ_FIELDS.get(table)
        return [(key, {f: v for f, v in row.items() if fields is None or f in fields})
                for key, row in self.rows(owner, table).items()]

    def rows(self, contract, table):
        return {tuple(r["key"]): r["row"] for r in self.bench.lines("row", "list", contract, table)}

    def balance(self, account):
        return self.bench.json("account", "show", f"{CARE}/{account}")["amount"]


def register_parties(bench):
    with open(bench.lab.profile, encoding="utf-8") as f:
        profile = json.load(f)
    for party in (OFFICE, CITY, COURT, PAYER, *PEOPLE):
        path = os.path.join(bench.folder, party + ".key")
        bench.run("key", "new", party, "--out", path)
        bench.run("party", "add", party, "--key", path + ".pub", "--as", "ville.officer")
        profile["parties"][party] = path
    with open(bench.lab.profile, "w", encoding="utf-8") as f:
        json.dump(profile, f)


def deploy(care):
    """The texts as shipped, in force since before the examples; their own tests stay behind,
    because they are dated."""
    for name in TEXTS:
        with open(os.path.join(harness.ROOT, "contracts", name + ".rules"), encoding="utf-8") as f:
            text = f.read().split('\ntest "')[0] + "\n"
        text = text.replace("effective 2026-01-01", "effective 2019-01-01")
        care.texts[name] = os.path.join(care.bench.folder, name + ".rules")
        with open(care.texts[name], "w", encoding="utf-8") as f:
            f.write(text)
        care.bench.run("contract", "deploy", care.texts[name])
    names = sorted(c["name"] for c in care.bench.lines("contract", "list"))
    check(set(names) >= {CARE, MANDATES, DOCUMENTS, REGISTERS, RECOVERY},
          f"deployed together: {', '.join(names)}")


def prepare(care):
    """Rates, agreements, budgets. The later rate first: what is known of the past cannot change."""
    both = f"{OFFICE}+{CITY}"
    care.submit(REGISTERS, "set_cap", both, law="Wmo", kind="informal", since=day(20),
                rate="20.73 EUR/h")
    care.submit(REGISTERS, "set_cap", both, law="Wmo", kind="informal", since=day(70),
                rate="20.00 EUR/h")
    care.submit(REGISTERS, "set_cap", both, law="Wlz", kind="informal", since=day(70),
                rate="24.44 EUR/h")
    care.submit(REGISTERS, "set_cap", both, law="Wlz", kind="formal", since=day(70),
                rate="77.00 EUR/h")
    done = care.submit(REGISTERS, "set_cap", both, code=1, law="Wmo", kind="informal",
                       since=day(10), rate="21.00 EUR/h")
    check(done["outcomes"][0]["clause"] == "1", "a highest rate is not changed for a past day")
    for who, kind, rate, top_up in (("a", "informal", "22.50", False),
                                    ("b", "informal", "20.73", True),
                                    ("d", "informal", "21.00", False),
                                    ("h", "formal", "65.00", False)):
        holder = "holder." + who
        care.submit(DOCUMENTS, "register", holder, id="AG-" + who, no=1, type="agreement",
                    seal=(who.encode() * 32).hex(), since=day(50))
        care.submit(DOCUMENTS, "agree", OFFICE, id="AG-" + who, no=1, holder=holder,
                    caregiver="carer." + who, kind=kind, rate=rate + " EUR/h",
                    functions=["personal_care"], top_up=top_up, since=day(50))
    for budget, who, law, amount, short in (
            ("A", "a", "Wlz", "30000.00", "full"), ("B", "b", "Wmo", "10000.00", "full"),
            ("D", "d", "Wlz", "30000.00", "full"), ("H1", "h", "Wlz", "412.50", "full"),
            ("H2", "h", "Wlz", "412.50", "partial")):
        care.submit(CARE, "grant", OFFICE, id=budget, holder="holder." + who, law=law,
                    since=day(100), before=day(-100), amount=amount + " EUR", any_period=True,
                    short=short, late="reject", hours="cut")
    care.submit(CARE, "pay_in", PAYER, ref="own-1", holder="holder.b", amount="5.00 EUR")
