"""The office tells the ledger what it believes; the payers pay what their notices ask."""
from collections import Counter
from dataclasses import dataclass
from datetime import date, timedelta

from banking.bank import original
from banking.clerk import check_payee
from story import Failure
from taxes import facts, model
from taxes.facts import WEEK
from taxes.ledgers import DAY, PARTS, cents, eur, opened, play_bank
from taxes.model import of_type

OFFICE, TWO, COUNCIL = ["office"], ["office", "controller"], ["office", "council"]
JOINT_ACCOUNT = play_bank.iban("DE", 1)  # on no list, so only the reference identifies a transfer
CLOSING_WEEKS = 44  # with the last ones, enough for twelve direct debits of a late bill
LAST_WEEKS = 16  # in which every remaining debt is paid and all credit refunded
COUNTED = ("corrections after a supplement", "instalments asked during a debit", "write-offs",
           "bills whose charges were excused", "debits left out", "transfers in place of a debit")


@dataclass
class Case:
    """What the office has entered about a property."""

    bill: str
    property: facts.Property
    rate: facts.Rate
    relief: int = 0
    waived: int = 0
    count: int = 0
    supplement: tuple[str, int] | None = None  # its bill and amount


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


@dataclass
class MissedDebit:
    """It was left out or has come back."""

    payer: str
    bill: str
    cents: int
    day: date
    last_day: date  # on which a transfer is in time, by the manual
    waits: bool = False  # unless a notice asks for a transfer, since a first debit is never late
    is_open: bool = True  # she has not reacted yet


class Books:
    """Questions about the ledger's state."""

    def __init__(self, ledger):
        self.ledger, self.counts = ledger, ledger.bank.counts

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

    def is_ordered(self, bill):
        return any(who == bill and item["state"] == "open"
                   for (_, who), item in self.ledger.rows["bank_item"].items())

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

    def next_decision(self, bill, what):
        self.ledger.read()
        return 1 + sum(key[0] == bill and row["what"] == what
                       for key, row in self.ledger.rows["decision"].items())


class Office(Books):
    def __init__(self, ledger, city):
        super().__init__(ledger)
        self.city = city
        self.rates, self.rate_corrections = {}, Counter()
        self.cases, self.objections, self.issued = {}, set(), 0
        self.guessed, self.written_off = set(), Counter()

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
            self.supplement(case, [fact for fact in of_type(facts.Supplement, beliefs)
                                   if fact.property == name])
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
            if not any((bill["kind"], bill["year"]) == key
                       for bill in self.ledger.rows["bill"].values()):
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

    def supplement(self, case, guesses):
        if not guesses:
            self.take_back_supplement(case)
        for guess in set(guesses) - self.guessed:
            self.guessed.add(guess)
            case.supplement = f"S{1000 + len(self.guessed)}", guess.cents
            self.ledger.submit(TWO, "supplement", id=case.supplement[0], of=case.bill,
                               amount=eur(guess.cents), reason="Estimated",
                               no=self.next_decision(case.bill, "supplement"))

    def take_back_supplement(self, case):
        if case.supplement:
            bill, amount = case.supplement
            self.ledger.submit(TWO, "relieve", id=bill, amount=eur(amount), reason="Estimated")
        case.supplement = None

    def correction(self, case, **args):
        """The calculation gives the whole tax, so a supplement must go first."""
        row = {"id": case.bill, "no": self.next_number(case.bill, "tax"), "reason": "Checked",
               **args}
        if case.supplement:
            self.counts["corrections after a supplement"] += 1
            if not self.ledger.attempt(TWO, "correct_bill", row):
                raise Failure("a correction does not add to a supplement", row, self.ledger.today)
            self.take_back_supplement(case)
        return row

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
                               reason="Hardship", no=self.next_decision(case.bill, "relief"))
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
        if self.owed(case.bill, ["principal"]) > 0 and not (
                case.property.payer in self.ledger.debited and self.is_ordered(case.bill)):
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
                               amount=eur(wanted - case.waived),
                               no=self.next_decision(case.bill, "waiver"))
        elif wanted < case.waived:
            self.ledger.submit(TWO, "correct_waiver", repeat=True, id=case.bill, reason="Mistyped",
                               no=self.next_number(case.bill, "waiver"), amount=eur(wanted))
        case.waived = wanted

    def excuse(self, payers):
        """The model does not say what a direct debit that has failed at the bank costs a payer."""
        for bill in (bill for payer in sorted(payers) for bill in self.bills(payer)):
            if self.charges(bill) > 0:
                self.ledger.submit(TWO, "waive", id=bill, reason="Failed debit",
                                   amount=eur(self.charges(bill)),
                                   no=self.next_decision(bill, "waiver"))
                self.counts["bills whose charges were excused"] += 1

    def write_off(self, payer):
        for bill in self.bills(payer):
            if self.owed(bill) > 0 and bill not in self.written_off:
                self.written_off[bill] = self.owed(bill)
                self.counts["write-offs"] += 1
                self.ledger.submit(TWO, "write_off", repeat=True, ref=bill, who=bill,
                                   amount=eur(self.owed(bill)), grounds="Bankrupt")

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
        self.missed = []
        self.holders = {iban: payer for payer, iban in ledger.accounts.items()}

    def holder(self, payment):
        return self.holders.get(original(payment.iban)) if payment.iban else None

    def happens(self, candidates):
        """The first of these facts that has not happened yet."""
        fact = next((fact for fact in candidates if fact not in self.happened), None)
        self.happened.add(fact)
        return fact

    def book_statement(self, beliefs):
        today = self.ledger.today
        if any(today < fact.until for fact in of_type(facts.NoStatements, beliefs)):
            return
        self.ledger.import_files()
        for transfer in self.transfers:
            if (not transfer.arrived and self.ledger.bank.statement_of(transfer.day)
                    and transfer.mistake not in beliefs):
                transfer.arrived = True
                if transfer.mistake:
                    self.rebook(transfer)

    def rebook(self, transfer):
        self.ledger.read()
        wanted = (transfer.quoted, eur(transfer.cents), str(transfer.day), False)
        ref = next(key[0] for key, row in self.ledger.rows["bank_entry"].items()
                   if (row["who"], row["amount"], row["booked"], row["undone"]) == wanted)
        self.ledger.rebook(ref, transfer.day, transfer.cents, next(iter(transfer.meant)))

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
        if payer.habit == "debit":
            amounts = {bill: rest for bill, rest in amounts.items() if rest < model.SMALLEST_DEBT}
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
                if self.owed(bill) >= model.SMALLEST_DEBT
                for due, _ in self.instalments(bill) if due <= today + WEEK}
        if any(balances["excess", payer.name] for payer in self.city.payers):
            days.add(today + DAY)
        self.leave_out(beliefs)
        resting = {one.bill for one in self.missed if self.rests(one)}
        for day in sorted(days):
            for order in self.ledger.export(day, resting):
                if order.cents < 0:
                    self.check_refund(order)
                elif order.id not in self.ledger.bank.failed:
                    self.ask_for_instalments(order, beliefs)
                    self.debit(order, day, beliefs)

    def rests(self, missed):
        """The office waits for her transfer, unless another instalment falls due."""
        today = self.ledger.today
        return today <= missed.last_day + WEEK and not any(
            max(today, missed.day) < due <= today + WEEK
            for due, _ in self.instalments(missed.bill))

    def leave_out(self, beliefs):
        today = self.ledger.today
        for fact in set(of_type(facts.LeftOut, beliefs)) - self.happened:
            coming = [(due, bill) for bill in self.bills(fact.payer)
                      for due, _ in self.instalments(bill) if today < due <= today + WEEK
                      and self.tax_due(bill, due) >= model.SMALLEST_DEBT
                      and not self.is_ordered(bill)]
            for due, bill in coming[:1]:
                self.happened.add(fact)
                self.counts["debits left out"] += 1
                self.missed.append(MissedDebit(fact.payer, bill, self.tax_due(bill, due), due, due,
                                               waits=True))

    def follow_notices(self):
        """In the week of her last day, she does what her notice says, and as late as it allows.
        The model has no charges for her."""
        today = self.ledger.today
        for one in sorted(self.missed, key=lambda one: one.last_day):
            if not one.is_open or one.last_day >= today + WEEK:
                continue
            one.is_open = False
            self.ledger.go(one.last_day)
            asked = self.ledger.asked_to_transfer(one.payer, one.bill)
            if asked is None and one.waits:
                asked = []
            elif self.is_unreported(one):  # her own bank has told her
                asked = [(one.last_day, one.cents)]
            elif asked is None:  # a notice asks for all that is overdue, as after a wrong booking
                self.ledger.read()
                overdue = 0 if self.is_ordered(one.bill) else self.tax_due(one.bill, today)
                asked = [(one.last_day, max(one.cents, overdue))]
            else:
                self.counts["transfers in place of a debit"] += bool(asked)
            for day, amount in asked[:1]:
                self.send(one.payer, day, {one.bill: amount}, [])

    def is_unreported(self, missed):
        """Whether the office lacks a statement, so that her notice cannot know what happened."""
        return not all(self.ledger.bank.statement_of(entry.day)
                       for entry in self.ledger.bank.entries if entry.day < self.ledger.today
                       for payment in entry.payments if self.holder(payment) == missed.payer)

    def check_refund(self, order):
        self.ledger.read()
        owed = sum(map(self.owed, self.bills(self.holder(order))))
        check_payee(self.ledger.bank, order, owed, self.ledger.today)

    def bill_of(self, order):
        self.ledger.read()
        return next(who for (batch, who), item in self.ledger.rows["bank_item"].items()
                    if batch == order.batch and item["holder"] == self.holder(order)
                    and cents(item["amount"]) == order.cents)

    def ask_for_instalments(self, order, beliefs):
        """Only the ordered debit stands in her way. The bank would take all of it."""
        payer, today = self.holder(order), self.ledger.today
        for fact in set(of_type(facts.LateChoice, beliefs)) - self.happened:
            if fact.payer != payer or order.cents < 2 * model.SMALLEST_INSTALMENT:
                continue
            bill = self.bill_of(order)
            row = self.row("bill", bill)
            if (row["status"] == "due" and str(today) <= row["due"]
                    and not self.row("correction", bill, "instalments", 1)):
                self.happened.add(fact)
                self.counts["instalments asked during a debit"] += 1
                parts = [{"no": 1}, {"no": 2}]
                if not self.ledger.attempt([payer], "spread", {"id": bill, "parts": parts}):
                    raise Failure("a payer's terms are those of her ordered debit", order, today)

    def debit(self, order, day, beliefs):
        returned = self.happens(fact for fact in of_type(facts.ReturnedDebit, beliefs)
                                if fact.payer == self.holder(order))
        if returned:
            self.ledger.bank.give_back(order, day + 5 * DAY)
            last_day = day + 5 * DAY + model.DAYS_TO_REPAY
            self.missed.append(MissedDebit(returned.payer, self.bill_of(order), order.cents,
                                           day, last_day))
        elif lost := self.happens(fact for fact in of_type(facts.LostDebit, beliefs)
                                  if fact.payer == self.holder(order)):
            withdrawn = self.ledger.today + lost.weeks * WEEK
            self.ledger.lose(order, withdrawn)
            self.missed.append(MissedDebit(lost.payer, self.bill_of(order), order.cents,
                                           day, withdrawn + model.DAYS_TO_REPAY))

    def wronged(self):
        return {self.holder(order) for order in self.ledger.bank.failed.values() if order.cents > 0}

    def paid(self):
        """What each payer has paid on balance, according to the bank."""
        paid = Counter()
        for transfer in self.transfers:
            paid[transfer.payer] += transfer.cents
        for entry in self.ledger.bank.entries:
            for payment in entry.payments:
                if payer := self.holder(payment):
                    paid[payer] += payment.cents
        return paid


def equal(check, found, wanted):
    if differences := [f"{key}: {eur(found[key])} instead of {eur(wanted[key])}"
                       for key in sorted({*found, *wanted}) if found[key] != wanted[key]]:
        raise Failure(check, "\n".join(differences))


def check(story, ledger, payments, written_off):
    revenue, taxes, charges = model.expected(story, payments.transfers)
    rows, balances = ledger.rows, ledger.balances
    equal("revenue is the model's",
          Counter({key[1:]: value for key, value in balances.items() if key[0] == "revenue"}),
          revenue)
    settled = payments.paid()
    for bill, amount in written_off.items():
        settled[rows["bill"][bill,]["payer"]] += amount
    equal("each payer has paid her tax and the charges of the model", settled, taxes + charges)
    equal("the ledger's totals are the bank's and the model's",
          Counter(bank=-balances["bank_in",], charges=balances["costs",] + balances["penalties",]),
          Counter(bank=ledger.bank.balance(), charges=charges.total()))
    stuck = [key for key, value in balances.items()
             if value and key[0] in ("owed", "excess", "under_way")
             and written_off.keys().isdisjoint(key)]
    stuck += [bill for bill, amount in written_off.items() if payments.owed(bill) != amount]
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
    closing = max(closing, city.bank.calm + 4 * WEEK)
    bankrupt = {fact.payer for fact in of_type(facts.Bankruptcy, story.facts())}
    with opened(story, args) as ledger:
        ledger.bank.counts.update(dict.fromkeys(COUNTED, 0))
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
                office.excuse(payments.wronged())
                ledger.read()
            for payer in city.payers:
                if payer.name in bankrupt and today >= closing:
                    office.write_off(payer.name)
                elif payer.habit != "debit" or today >= closing:
                    payments.pay(payer, beliefs, today >= closing)
            payments.export(beliefs)
            for episode in story.episodes:
                if isinstance(episode.fact, facts.NewOffice) and episode.heard == today:
                    ledger.hand_over(episode.fact.party)
            payments.follow_notices()
        ledger.go(today + WEEK)
        ledger.finish()
        summary = check(story, ledger, payments, office.written_off)
        return f"{summary}, {ledger.cost()}", ledger.bank.counts
