"""A community of the template `solar`, which release 0.6 has billed and collected, moves to
`community` by the steps of the changelog. No amount is lost or collected twice."""
import datetime
import json
from pathlib import Path

import harness
import meter_files
import play_bank
import releases
from contract_versions import deploy, month, write
from harness import check, equal
from invoice_office import text_of
from managed_community import Community, meter_id
from reading_gaps import excuse_all

RELEASE_0_6 = "3bda9511"
OWN = play_bank.iban("FR", 99)
# Their kWh of one quarter-hour in each month. At 0.10 EUR and 20 % VAT, a kWh costs 12 cents.
PUNCTUAL, OBJECTOR, BY_TRANSFER, LATE_RETURN, ROOF = range(1, 6)
KWH = {PUNCTUAL: 100, OBJECTOR: 200, BY_TRANSFER: 300, LATE_RETURN: 400, ROOF: 1500}
SUPPLIER = 50
MONTHS = [month(-3), month(-2), month(-1)]


class Office(Community):
    """Both contracts have one manager, profile and directory."""

    def __init__(self, bench):
        super().__init__(bench, "hill", None)
        self.old, self.new = "solar.hill", "solar.hill2"
        self.current = bench.cli
        self.released = harness.lab_module.binary(releases.released(RELEASE_0_6), "concordat")
        self.bank = play_bank.Bank(OWN, style="at")
        self.day = datetime.date.today() + datetime.timedelta(20)

    def with_0_6(self, *words, code=0):
        self.bench.cli = self.released
        try:
            return self.run(*words, code=code)
        finally:
            self.bench.cli = self.current

    def write_list(self, members=tuple(KWH)):
        address = "Feldweg 1;4020;Linz;AT;ATU12345675;Kleinunternehmer"
        self.list.write_text(
            "Member number;Name;Street;Postcode;City;Country;VAT number;Note;IBAN;Mandate;"
            "Mandate date;Creditor ID;Meter;Price\n"
            f"organiser;Verein;{address};{OWN};;;{play_bank.CREDITOR}\n"
            f"supplier;Strom AG;{address};{play_bank.iban('FR', SUPPLIER)}\n" + "".join(
                f"{n};Huber {n};{address};{play_bank.iban('FR', n)};"
                + (";" if n == BY_TRANSFER else f"M-{n};2020-01-15" if n == PUNCTUAL
                   else f"M-{n};{MONTHS[0]}")
                + f";;{meter_id(f'c{n:02}')};{'0.10' * (n == ROOF)}\n" for n in members))

    def read(self, run, contract, first, more=0):
        path = self.home / "readings.csv"
        path.write_text("start,meter,kWh\n" + "".join(
            f"{first}T10:{minute}:00Z,{meter_id(f'c{n:02}')},{(kwh + more) * (minute == '00')}\n"
            for n, kwh in KWH.items() for minute in ("00", "15")))
        run("community", "import", "readings", contract, path, "--points", self.list,
            "--as", self.manager, "--plausible")

    def close_old(self, first):
        self.with_0_6("submit", self.old, "close", "--as", self.manager, f"--arg=period={first}")

    def write_old(self, first):
        self.with_0_6("invoice", "write", self.old, f"{first:%Y-%m}", "--out", self.home / "bills",
                      "--pdf", self.home / "bills.pdf", "--lang=en")

    def order(self, run, contract, way):
        """The bank's payments by member number, and the command's result."""
        self.day += datetime.timedelta(7)
        done = run("bank", "export", contract, f"--due={self.day}", f"--only={way}", "--json",
                   "--out", self.home / "bank", code=(0, 1))
        return {int(p.iban[-2:]): p for batch in json.loads(done.stdout)["batches"]
                for p in self.bank.take(batch["file"])}, done

    def statement(self):
        return self.bank.write(str(self.home / f"{len(self.bank.entries)}.camt"))

    def move(self, *options, code=0):
        return self.run("community", "import", "members", self.new, self.list,
                        "--balances-from", self.old, *options, code=code)

    def debts(self, contract):
        return {line["account"].split(".")[-1].strip('"]'): -line["quanta"]
                for line in self.lines("account", "list", f"{contract}/wallet")
                if line["quanta"] and self.manager not in line["account"]}

    def lines(self, *words):
        return [json.loads(line) for line in self.run(*words, "--json").stdout.splitlines()]


def life_under_0_6(c):
    """Returns the first month's debits. The second month is billed, but neither written nor
    collected, and one of its readings is corrected afterwards."""
    c.bench.run("contract", "deploy", f"{harness.ROOT}/contracts/directory.rules")
    c.bench.run("party", "write-profile", c.manager, "--dir", str(c.home))
    c.with_0_6("community", "new", c.name, "--dir", c.home, "--template=solar", "--country=AT",
               f"--effective={MONTHS[0]}", "--fee=0", "--surplus-price=0.05")
    c.approve("ville")
    c.write_list()
    c.with_0_6("community", "import", "members", c.old, c.list, "--register")
    c.read(c.with_0_6, c.old, MONTHS[0])
    c.close_old(MONTHS[0])
    c.write_old(MONTHS[0])
    debits, _ = c.order(c.with_0_6, c.old, "collect")
    equal({n: p.cents for n, p in debits.items()},
          {PUNCTUAL: 1200, OBJECTOR: 2400, LATE_RETURN: 4800}, "0.6 collects the first month")
    c.bank.give_back(debits[OBJECTOR], c.day + datetime.timedelta(5), "MD06")
    c.read(c.with_0_6, c.old, MONTHS[1], more=1)
    return debits


def set_up_community(c, name="hill2", manager=None):
    folder = Path(c.bench.folder, name)
    c.run("community", "new", name, "--dir", folder, "--no-key", "--manager", manager or c.manager,
          "--seller=producers", "--country=AT", f"--effective={MONTHS[2]}", "--fee=0",
          "--surplus-price=0")
    c.bench.run("contract", "deploy", f"{folder}/{name}.rules")


def mistakes(c):
    """After the move."""
    def refusal(name, code):
        return c.run("community", "import", "members", f"solar.{name}", c.list, "--dry-run",
                     "--balances-from", c.old, code=code).stderr

    set_up_community(c, "again")
    check(f"have moved to {c.new}" in refusal("again", 1), "the balances move only once")
    set_up_community(c, "other", manager="other.office")
    check(f"--manager {c.manager}" in refusal("other", 2), "and only to the same organiser")
    [dues] = c.lines("dues", "show", c.new, f"{c.new}.m{OBJECTOR}")
    equal({one["method"] for one in dues["cases"][0]["payments"]}, {"transfer"},
          "who has objected is asked to transfer")
    before = c.debts(c.new)
    earlier = c.bank.write(str(c.home / "overlap.camt"), min(e.day for e in c.bank.entries))
    left = json.loads(c.run("bank", "import", c.new, earlier, "--json", code=1).stdout)["left"]
    equal([f"booked for {c.old}/" in one["why"] for one in left], [True] * 4,
          "a statement from before the move waits, and names the old bookings")
    c.run("bank", "import", c.new, *(f"--skip={one['ref']}" for one in left))
    equal(c.debts(c.new), before, "it is not booked again")


def dry_runs(c):
    said = c.move("--dry-run", code=2).stderr
    check(f"{MONTHS[1]:%Y-%m}" in said and "has not billed" in said, "an unbilled month is named")
    check("has open orders" in said, "and the open orders")
    check("contract pause" not in said, "which must be settled before the pause")
    c.close_old(MONTHS[1])
    c.read(c.with_0_6, c.old, MONTHS[1])
    said = c.move("--dry-run", code=2).stderr
    check("changed since" in said, "so is a month that was corrected after its closing")
    [unwritten] = [line for line in said.splitlines() if "never written" in line]
    check(f"{MONTHS[1]:%Y-%m}" in unwritten and f"{MONTHS[0]:%Y-%m}" not in unwritten,
          "and the month whose invoices were never written")
    said = c.run("invoice", "write", c.old, f"{MONTHS[1]:%Y-%m}", code=2).stderr
    check("only by release 0.6" in said and f"--balances-from {c.old}`" in said,
          "`invoice write` says who renders them, and how to move")
    c.close_old(MONTHS[1])
    c.write_old(MONTHS[1])
    c.with_0_6("bank", "import", c.old, c.statement())
    c.write_list([n for n in KWH if n != BY_TRANSFER])
    check(f"{c.old}.m{BY_TRANSFER}" in c.move("--dry-run", code=2).stderr,
          "a debtor whom the list lacks stops the move")
    c.write_list()
    said = c.move("--dry-run").stderr
    check("never written" not in said and "vat_due has 40.00 EUR" in said,
          "then only the VAT is left, which does not move")


def change_account(c):
    listed = c.list.read_text("utf-8")
    c.list.write_text(listed.replace(play_bank.iban("FR", 5), play_bank.iban("FR", 55)), "utf-8")


def waiting_account(c):
    change_account(c)
    c.run("directory", "store", c.old, c.list)
    check("still waits" in c.move("--dry-run", code=2).stderr,
          "an account that waits in the old list cannot move")


def move(c):
    check("contract pause" in c.move(code=2).stderr, "nothing moves before the pause")
    equal(c.debts(c.new), {}, "and nothing was recorded")
    c.bench.run("contract", "pause", c.old)
    change_account(c)
    check("another bank account" in c.move(code=2).stderr, "no account changes without its wait")
    c.write_list()
    for what in "each balance moves", "once, also if the import is repeated":
        c.move()
        equal(c.debts(c.new), {"m1": 1200, "m2": 4800, "m3": 7200, "m4": 4800, "m5": -25000,
                               "supplier": 5000}, what)
    equal(c.debts(c.new), c.debts(c.old), "they are those of the old contract")
    check("paused" in c.with_0_6("bank", "export", c.old, f"--due={c.day}", code=1).stderr,
          "which collects nothing more")
    [dues] = c.lines("dues", "show", c.old, f"{c.old}.m{PUNCTUAL}")
    equal({one["reason"] for one in dues["cases"][0]["payments"]}, {"paused"},
          "and announces no debit")
    out = c.home / "copies"
    [found] = c.lines("directory", "list-documents", c.old, f"{c.old}.m1", "--out", out)
    check(any("12.00" in text_of(path.read_bytes()) for path in out.iterdir())
          and len(found["documents"]) >= 2, "her archived invoices stay readable")
    c.bench.run("contract", "resume", c.old, "--grace=0")
    said = c.run("bank", "export", c.old, f"--due={c.day}", code=1).stderr
    check(f"have moved to {c.new}" in said, "nor does it collect after it is resumed: " + said)


def life_in_community(c, old_debits):
    back = c.bank.give_back(old_debits[LATE_RETURN], c.day + datetime.timedelta(6), "AM04")
    c.bank.receive(back.day, 3600, play_bank.iban("FR", BY_TRANSFER), f"{c.old}.m{BY_TRANSFER}")
    statement = c.statement()
    objection = c.home / "objection.camt"
    objection.write_text(Path(statement).read_text("utf-8").replace("AM04", "MD06"), "utf-8")
    said = c.run("bank", "import", c.new, objection, f"--assign={back.ref}={c.new}.m{LATE_RETURN}",
                 "--dry-run", code=2).stderr
    check("remove her mandate" in said, "a later objection waits until her mandate is removed")
    c.run("bank", "import", c.new, statement, f"--assign={back.ref}={c.new}.m{LATE_RETURN}")
    equal(c.debts(c.new)["m4"], 9600, "a later return is booked in the community")
    equal(c.debts(c.new)["m3"], 3600, "and so is a transfer that quotes an old invoice")
    c.read(c.run, c.new, MONTHS[2])
    c.run("community", "close", c.new, f"{MONTHS[2]:%Y-%m}", *excuse_all(c.run, c.new))
    debits, done = c.order(c.run, c.new, "collect")
    equal({n: p.mandate for n, p in debits.items()}, {PUNCTUAL: "M-1", LATE_RETURN: "M-4"},
          "the mandates carry over")
    check("lapsed" not in done.stderr, "an old one counts as used by the old contract")
    held = {one["who"]: one["cause"] for one in json.loads(done.stdout)["left"]}
    equal(held[f"{c.new}.m{OBJECTOR}"], "held", "and so does an objection")
    c.order(c.run, c.new, "pay")
    c.run("bank", "import", c.new, c.statement())
    paid = {n: sum(p.cents for entry in c.bank.entries for p in entry.payments
                   if p.iban == play_bank.iban("FR", n)) for n in KWH}
    debts = c.debts(c.new)
    # The producer charges no VAT in the third month, and sells its surplus herself.
    equal({n: paid[n] + debts.get(f"m{n}", 0) for n in KWH},
          {n: (12 + 12 + 10) * KWH[n] for n in KWH} | {ROOF: -(12500 + 12500 + 10000)},
          "what each has paid and still owes is the price of three months")
    equal(sorted(debts), ["m2", "m3", "supplier"], "and only those without a debit still owe")


def from_key_contracts(bench):
    """Ann owes a fee, and Bob has paid too much. Members without numbers keep their names."""
    office = "pmo.roquefort"

    def run(*words, code=0):
        return bench.run(*words, profile=bench.role(office), code=code)

    def submit(event, **args):
        run("submit", "energy.bill", event, "--as", office,
            *(f"--arg={name}={value}" for name, value in args.items()))

    def move(contract, first, code=0):
        deploy(bench, "community", name=contract, effective=str(first))
        members = write(bench, "members.csv", "owner;meter\nann;ann.flat\nbob;bob.flat\n")
        return run("community", "import", "members", contract, members, "--same-person=*",
                   "--balances-from=energy.bill", code=code).stderr

    for source, name in ("keys", "solar.keys"), ("shares", "solar.shares"), ("bill", "energy.bill"):
        meter_files.deploy(bench, f"released/0.6/solar-{source}", name, MONTHS[0])
    submit("set_tariff", code="fee", since=MONTHS[0], fixed="25 EUR")
    submit("set_vat", code="none", since=MONTHS[0], rate="0 pct", reverse="false")
    submit("settle", period=MONTHS[0], revision=1, lines=json.dumps([
        {"no": n, "kind": "fee", "payer": who, "payee": office, "tariff": "fee", "vat": "none"}
        for n, who in enumerate(["ann", "bob"])]))
    submit("bank_received", ref="b1", who="bob", amount="32 EUR", booked=MONTHS[1])
    bench.run("contract", "pause", "energy.bill")
    check("could bill them again" in move("too.early", MONTHS[0], code=2),
          "a community that begins in a billed month takes no balances")
    said = move("in.time", MONTHS[1])
    check("never written" in said and f"ap[{office}] has 50.00 EUR" in said.replace('"', ""),
          "an unwritten invoice and the organiser's own money are named")
    equal([json.loads(run("account", "show", f"in.time/wallet[{who}]", "--json").stdout)["quanta"]
           for who in ("ann", "bob")], [-2500, 700], "a debt and a credit of `solar-bill` move")


def main(bench, _args):
    c = Office(bench)
    bench.up(3, election_ms=3000, parties=[c.manager])
    debits = life_under_0_6(c)
    set_up_community(c)
    dry_runs(c)
    move(c)
    mistakes(c)
    life_in_community(c, debits)
    waiting_account(c)
    from_key_contracts(bench)


if __name__ == "__main__":
    harness.main(main)
