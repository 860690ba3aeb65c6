"""The office tells the ledger what it believes; the payers pay what their notices ask."""
from collections import Counter
from dataclasses import dataclass
from datetime import date, timedelta

from story import Failure
from taxes import facts, model
from taxes.facts import WEEK
from taxes.ledgers import DAY, PARTS, cents, eur, opened, play_bank
from taxes.model import of_type

OFFICE, TWO, COUNCIL = ["office"], ["office", "controller"], ["office", "council"]
JOINT_ACCOUNT = play_bank.iban("DE", 1)  # on no list, so only the reference identifies a transfer
CLOSING_WEEKS = 44  # with the last ones, enough for twelve direct debits of a late bill
LAST_WEEKS = 16  # in which every remaining debt is paid and all credit refunded


@dataclass
class Case:
    """What the office has entered about a property."""

    bill: str
    property: facts.Property
    rate: facts.Rate
    relief: int = 0
    waived: int = 0
    count: int = 0


@dataclass
class Transfer:
    payer: str
    day: date
    cents: int
    meant: dict[str, int]  # by bill
    issued: date  # the first of these bills
    quoted: str
    mistake: facts.WrongReference | None
    arrived: bool = False  # on the bill that she meant


class Books:
    """Questions about the ledger's state."""

    def __init__(self, ledger):
        self.ledger = ledger

    def row(self, table, *key):
        return self.ledger.rows[table].get(key)

    def bills(self, payer):
        return [key[0] for key, bill in self.ledger.rows["bill"].items() if bill["payer"] == payer]

    def owed(self, bill, parts=PARTS):
        return -sum(self.ledger.balances["owed", bill, part] for part in parts)

    def charges(self, bill):
        row = self.row("bill", bill)
        paid = sum(cents(row.get(field, "0")) for field in ("costs_paid", "penalty_paid"))
        return paid + self.owed(bill, ("costs", "penalty"))

    def instalments(self, bill):
        rows = (self.row("instalment", bill, no) for no in range(1, 13))
        return [(date.fromisoformat(row["due"]), cents(row["amount"])) for row in rows if row]

    def tax_due(self, bill, by):
        """What she has to pay by that day to avoid further charges."""
        if self.row("bill", bill)["status"] == "paid":
            return 0
        later = sum(amount for due, amount in self.instalments(bill) if due > by)
        return self.owed(bill) - self.charges(bill) - later

    def next_number(self, bill, what):
        return 1 + sum(key[:2] == (bill, what) for key in self.ledger.rows["correction"])


class Office(Books):
    def __init__(self, ledger, city):
        super().__init__(ledger)
        self.city = city
        self.rates, self.rate_corrections = {}, Counter()
        self.cases, self.objections, self.issued = {}, set(), 0
        self.excused = 0

    def work(self, beliefs):
        self.set_rates(of_type(facts.Rate, beliefs))
        properties = {fact.name: fact for fact in of_type(facts.Property, beliefs)}
        for name, case in list(self.cases.items()):
            if name not in properties or properties[name].payer != case.property.payer:
                self.correct([self.correction(self.cases.pop(name), base=eur(0))])
        self.assess([fact for name, fact in properties.items() if name not in self.cases], beliefs)
        rows = [self.recalculate(case, properties[name], beliefs)
                for name, case in self.cases.items()]
        self.correct([row for row in rows if row])
        for name, case in self.cases.items():
            self.arrange(case, [fact.count for fact in of_type(facts.Arrangement, beliefs)
                                if fact.property == name])
            self.waive(case, model.total(facts.Waiver, name, beliefs))
        self.hear({self.cases[fact.property].bill for fact in of_type(facts.Objection, beliefs)
                   if fact.property in self.cases})

    def set_rates(self, believed):
        wanted = {(rate.kind, rate.year): rate for rate in facts.first_rates(self.city) + believed}
        for key, rate in wanted.items():
            if self.rates.get(key) == rate:
                continue
            args = {"kind": rate.kind, "since": date(rate.year, 1, 1), "free": eur(rate.free),
                    "part": f"{rate.part // 10000}.{rate.part % 10000:04} pct"}
            if self.ledger.balances["revenue", *key] == 0:
                self.ledger.submit(COUNCIL, "set_rate", **args)
            else:
                self.rate_corrections[key] += 1
                self.ledger.submit(COUNCIL, "correct_rate", repeat=True, reason="As voted",
                                   no=self.rate_corrections[key], **args)
            self.rates[key] = rate

    def assess(self, properties, beliefs):
        if not properties:
            return
        rows = []
        for fact in properties:
            self.issued += 1
            case = Case(f"T{1000 + self.issued}", fact, model.rate_of(fact, beliefs, self.city))
            self.cases[fact.name] = case
            rows.append({"id": case.bill, "payer": fact.payer, "kind": fact.kind,
                         "base_day": date(fact.year, 1, 1), "base": eur(fact.base),
                         "object": fact.name})
        self.ledger.submit_list(OFFICE, "assess", rows)
        self.ledger.read()
        for fact in properties:
            bill = self.cases[fact.name].bill
            if 1 < fact.instalments <= self.owed(bill) // model.SMALLEST_INSTALMENT:
                self.ledger.submit([fact.payer], "spread", repeat=True, id=bill,
                                   parts=[{"no": n + 1} for n in range(fact.instalments)])

    def correction(self, case, **args):
        return {"id": case.bill, "no": self.next_number(case.bill, "tax"), "reason": "Checked",
                **args}

    def correct(self, rows):
        if rows:
            self.ledger.submit_list(TWO, "correct_bill", rows)
            self.ledger.read()

    def recalculate(self, case, fact, beliefs):
        """Grants a first relief. Returns the correction that any other change needs."""
        relief = model.total(facts.Relief, fact.name, beliefs)
        bill = self.row("bill", case.bill)
        tax = cents(bill["amount"]) - cents(bill.get("relieved", "0"))
        if case.relief == 0 and 0 < relief < tax:
            self.ledger.submit(TWO, "relieve", repeat=True, id=case.bill, amount=eur(relief),
                               reason="Hardship")
            case.relief = relief
        changes = {}
        if fact.base != case.property.base:
            self.ledger.submit([fact.payer], "report_mistake", id=case.bill, grounds="The value")
            changes["base"] = eur(fact.base)
        if relief != case.relief:
            changes["relief"] = eur(relief)
        rate = model.rate_of(fact, beliefs, self.city)
        changed = changes or rate != case.rate
        case.property, case.rate, case.relief = fact, rate, relief
        return self.correction(case, **changes) if changed else None

    def arrange(self, case, counts):
        if not counts or counts[0] == case.count:
            return
        case.count = counts[0]
        self.ledger.read()
        if self.owed(case.bill, ["principal"]) > 0:
            due = date.fromisoformat(self.row("bill", case.bill)["due"])
            charged = [no for bill, no in self.ledger.rows["dunning"] if bill == case.bill]
            self.ledger.submit(OFFICE, "grant_instalments", repeat=True, id=case.bill,
                               no=self.next_number(case.bill, "instalments"),
                               count=min(case.count, 12 - max(charged, default=0)),
                               first_due=max(due, self.ledger.today + 2 * WEEK), reason="Request")

    def waive(self, case, wanted):
        if wanted == case.waived:
            return
        wanted = min(wanted, case.waived + self.charges(case.bill))
        if wanted > case.waived:
            self.ledger.submit(TWO, "waive", repeat=True, id=case.bill, reason="Illness",
                               amount=eur(wanted - case.waived))
        elif wanted < case.waived:
            self.ledger.submit(TWO, "correct_waiver", repeat=True, id=case.bill, reason="Mistyped",
                               no=self.next_number(case.bill, "waiver"), amount=eur(wanted))
        case.waived = wanted

    def excuse(self, payers):
        """A stranger's payment has stood on these payers' bills, and may have misled them."""
        for bill in (bill for payer in sorted(payers) for bill in self.bills(payer)):
            if self.charges(bill) > 0:
                self.ledger.submit(TWO, "waive", id=bill, reason="Our wrong booking")
                self.excused += 1

    def hear(self, bills):
        """Objections come by letter on the day of the notice, and are answered a week later."""
        for bill in sorted(self.objections):
            if bill not in bills:
                self.ledger.submit(TWO, "correct_objection", repeat=True, id=bill,
                                   no=self.next_number(bill, "objection"), reason="Another bill")
            elif self.row("objection", bill)["state"] == "open":
                self.ledger.submit(OFFICE, "reject_objection", id=bill, answer="It is right")
        for bill in sorted(bills - self.objections):
            self.ledger.submit(OFFICE, "object", repeat=True, id=bill, grounds="Too high",
                               received=self.row("assessment", bill)["issued"])
        self.objections = bills


class Payments(Books):
    """The payers, the collector and the clerk who books statements."""

    def __init__(self, ledger, city):
        super().__init__(ledger)
        self.city, self.transfers, self.happened = city, [], set()

    def happens(self, candidates):
        """The first of these facts that has not happened yet."""
        fact = next((fact for fact in candidates if fact not in self.happened), None)
        self.happened.add(fact)
        return fact

    def book_statement(self, beliefs):
        today = self.ledger.today
        if any(today < fact.until for fact in of_type(facts.NoStatements, beliefs)):
            return
        self.ledger.import_statement()
        for transfer in self.transfers:
            if not transfer.arrived and transfer.day < today and transfer.mistake not in beliefs:
                transfer.arrived = True
                if transfer.mistake:
                    self.rebook(transfer)

    def rebook(self, transfer):
        self.ledger.read()
        wanted = (transfer.quoted, eur(transfer.cents), str(transfer.day), False)
        ref = next(key[0] for key, row in self.ledger.rows["bank_entry"].items()
                   if (row["who"], row["amount"], row["booked"], row["undone"]) == wanted)
        self.ledger.submit(["bank"], "bank_returned", repeat=True, ref=f"{ref}/1", of=ref,
                           booked=self.ledger.today)
        self.ledger.submit(["bank"], "bank_received", repeat=True, ref=f"{ref}/2",
                           who=next(iter(transfer.meant)), amount=eur(transfer.cents),
                           booked=transfer.day)

    def send(self, payer, day, meant, beliefs):
        bill = next(iter(meant))
        mistake = self.happens(fact for fact in of_type(facts.WrongReference, beliefs)
                               if fact.payer == payer and self.bills(fact.other))
        quoted = max(self.bills(mistake.other)) if mistake else bill
        issued = date.fromisoformat(self.row("assessment", bill)["issued"])
        self.transfers.append(
            Transfer(payer, day, sum(meant.values()), meant, issued, quoted, mistake))
        self.ledger.bank.receive(day, sum(meant.values()), JOINT_ACCOUNT, quoted)

    def to_pay(self, payer, due):
        """By bill, what due() asks beyond her transfers that the ledger does not show yet."""
        on_the_way = Counter()
        for transfer in self.transfers:
            if transfer.payer == payer and not transfer.arrived:
                on_the_way.update(transfer.meant)
        return {bill: rest for bill in self.bills(payer)
                if (rest := due(bill) - on_the_way[bill]) > 0}

    def pay(self, payer, beliefs, last_weeks):
        today = self.ledger.today

        def due(bill):
            keeps_terms = payer.habit != "late" or self.row("correction", bill, "instalments", 1)
            by = today + WEEK if keeps_terms else today - timedelta(payer.days_late)
            return self.owed(bill) if last_weeks else self.tax_due(bill, by)

        amounts = self.to_pay(payer.name, due)
        if amounts and payer.habit == "lump" and not last_weeks:
            everything = self.to_pay(payer.name, lambda bill: self.tax_due(bill, date.max))
            self.send(payer.name, today, everything, beliefs)
            return
        for bill, amount in amounts.items():
            for _ in range(2 if payer.habit == "twice" else 1):
                self.send(payer.name, today, {bill: amount}, beliefs)

    def export(self, beliefs):
        """One file for each due date of the coming week, and one for arrears and refunds."""
        today, balances = self.ledger.today, self.ledger.balances
        days = {max(due, today + DAY) for payer in self.ledger.debited for bill in self.bills(payer)
                if self.owed(bill) > 0 for due, _ in self.instalments(bill) if due <= today + WEEK}
        if any(balances["excess", payer.name] for payer in self.city.payers):
            days.add(today + DAY)
        for day in sorted(days):
            for order in self.ledger.export(day):
                if order.cents > 0:
                    self.debit(order, day, beliefs)

    def debit(self, order, day, beliefs):
        """If it is returned, she transfers the amount herself a few days later."""
        returned = self.happens(fact for fact in of_type(facts.ReturnedDebit, beliefs)
                                if self.ledger.accounts[fact.payer] == order.iban)
        if returned:
            self.ledger.bank.give_back(order, day + 5 * DAY)
            bill = next(who for (batch, who), item in self.read_items()
                        if batch == order.batch and cents(item["amount"]) == order.cents)
            self.send(returned.payer, day + 9 * DAY, {bill: order.cents}, [])

    def read_items(self):
        self.ledger.read()
        return self.ledger.rows["bank_item"].items()

    def paid(self):
        """What each payer has paid on balance, according to the bank."""
        paid, holders = Counter(), {iban: payer for payer, iban in self.ledger.accounts.items()}
        for transfer in self.transfers:
            paid[transfer.payer] += transfer.cents
        for entry in self.ledger.bank.entries:
            for payment in entry.payments:
                if payment.iban in holders:
                    paid[holders[payment.iban]] += payment.cents
        return paid


def equal(check, found, wanted):
    if differences := [f"{key}: {eur(found[key])} instead of {eur(wanted[key])}"
                       for key in sorted({*found, *wanted}) if found[key] != wanted[key]]:
        raise Failure(check, "\n".join(differences))


def check(story, ledger, payments):
    revenue, taxes, charges = model.expected(story, payments.transfers)
    rows, balances = ledger.rows, ledger.balances
    equal("revenue is the model's",
          Counter({key[1:]: value for key, value in balances.items() if key[0] == "revenue"}),
          revenue)
    equal("each payer has paid her tax and the charges of the model", payments.paid(),
          taxes + charges)
    equal("the ledger's totals are the bank's and the model's",
          Counter(bank=-balances["bank_in",], charges=balances["costs",] + balances["penalties",]),
          Counter(bank=ledger.bank.balance(), charges=charges.total()))
    stuck = [key for key, value in balances.items()
             if value and key[0] in ("owed", "excess", "under_way")]
    stuck += [key for key, row in rows["bill"].items() if row["status"] != "paid"]
    stuck += [key for table in ("objection", "bank_item") for key, row in rows[table].items()
              if row["state"] == "open"]
    stuck += [key for key, row in rows["mistake"].items() if "answered" not in row]
    if stuck:
        raise Failure("no case or money is stuck", stuck)
    return (f"{len(rows['bill'])} bills, {len(rows['correction'])} corrections, "
            f"{eur(taxes.total())} of tax, {eur(charges.total())} of charges")


def play(story, args):
    city = story.setting
    told = {day for e in story.episodes for day in (e.heard, e.corrected) if day}
    closing = max(told, default=city.first_day) + CLOSING_WEEKS * WEEK
    with opened(city, args) as ledger:
        office, payments = Office(ledger, city), Payments(ledger, city)
        for week in range((closing - city.first_day) // WEEK + LAST_WEEKS):
            today = city.first_day + week * WEEK
            beliefs = story.beliefs(today)
            ledger.go(today)
            if today in told or today == closing:
                ledger.forget()
            payments.book_statement(beliefs)
            ledger.read()
            if week == 0 or today in told or today - WEEK in told:
                office.work(beliefs)
            ledger.read()
            if today >= closing:
                office.excuse({t.mistake.other for t in payments.transfers if t.mistake})
                ledger.read()
            for payer in city.payers:
                if payer.habit != "debit":
                    payments.pay(payer, beliefs, today >= closing)
            payments.export(beliefs)
            for episode in story.episodes:
                if isinstance(episode.fact, facts.NewOffice) and episode.heard == today:
                    ledger.hand_over(episode.fact.party)
        ledger.go(today + WEEK)
        ledger.forget()
        ledger.read()
        return f"{check(story, ledger, payments)}, {office.excused} excused"
