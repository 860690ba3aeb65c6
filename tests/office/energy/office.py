"""A community's manager and its grid operator. Once a month they tell the product what they have
heard, by the commands of the guides, and deal with the bank."""
import collections
import json
import re

import harness
from banking.clerk import Clerk, check_payee
from energy import checks, coverage, facts, model, names, payers
from energy.facts import days, months_after
from energy.grid import Grid
from energy.member_list import MemberList, euros, per_kwh, value_on
from energy.names import CONTRACT, MANAGER, ledger_name, party_of
from energy.price_files import PriceFiles
from energy.readings import Readings
from energy.records import Records
from reading_gaps import excuse_all


def written(name, value):
    """A term as the contract takes it."""
    if name == "exempt_fee":
        return json.dumps(value)
    if name == "per_month":
        return f"{euros(value)} EUR"
    return f"{value} pct" if name.endswith("_rate") else f"{per_kwh(value)} EUR/kWh"


def period_text(first, months):
    quarter = f"{first.year}-Q{(first.month + 2) // 3}"
    return {1: f"{first:%Y-%m}", 3: quarter, 12: str(first.year)}[months]


class Office:
    def __init__(self, town, story):
        self.town, self.story, self.setting = town, story, story.setting
        self.truth = model.World(self.setting, story.facts())
        self.world = model.World(self.setting, [])  # as the office believes it to be
        self.payers = payers.Payers(self.truth, story.facts())
        self.manager = town.enrol(MANAGER, "ville")
        self.grid = Grid(self.truth)
        self.readings = Readings(self, town.enrol("au.grid", "energie"))
        self.prices = PriceFiles(self)
        self.records = Records(self.manager)
        self.bank = self.payers.bank
        self.bank.misleads = True
        self.counts = self.bank.counts
        self.counts.update(dict.fromkeys(coverage.COUNTED, 0))
        self.clerk = Clerk(self.bank, self.manager, self.manager, [f"{CONTRACT}/at_bank"],
                           self.payers.senders, [f"--fees={MANAGER}"])
        self.members = MemberList(self.clerk.listed)
        # What it has told the product so far.
        self.list_text = None
        self.terms = {name: {self.setting.start: value}
                      for name, value in self.setting.terms.items()}
        self.own_vat = collections.defaultdict(lambda: {self.setting.start: None})
        self.sellers = {self.setting.start: self.setting.seller}
        self.records.has_sales = self.setting.seller == "producers"
        self.charges, self.donations, self.settled = {}, {}, {}
        self.shared = {}  # by month: the beliefs and the energy that the ledger must have
        self.months = {}  # the last model.Month of each, and its flows
        self.written_off = collections.Counter()
        self.taxed_losses = collections.Counter()  # the VAT that her write-offs have reclaimed
        self.declared = self.setting.start  # the first quarter without a VAT return
        self.has_adjusted = False  # since the adjustments were last read

    @property
    def today(self):
        return self.town.today

    def submit(self, event, **args):
        self.manager.do("submit", CONTRACT, event, "--as", MANAGER,
                        *(f"--arg={name}={value}" for name, value in args.items()))

    def is_correctable(self, month):
        return self.today < months_after(month, 1 + self.setting.window_months)

    def open_months(self):
        """Those whose prices it can change, up to the next first of a month, which may be today."""
        coming = months_after(self.today - days(1), 1)
        return [month for month in self.setting.month_list()
                if self.is_correctable(month) and month <= coming]

    # ---- founding ----

    def found(self):
        s = self.setting
        names.learn([])
        terms_of = {"energy": "energy_price", "fee": "member_fee", "per_month": "monthly_fee",
                    "surplus": "surplus_price", "vat_rate": "vat", "producer_rate": "producer_vat",
                    "exempt_fee": "fee_exempt"}
        terms = {terms_of[name]: written(name, value) for name, value in s.terms.items()}
        terms |= {"window_months": s.window_months, "carry_credit": json.dumps(s.carry_credit)}
        (self.manager.home / "au.yaml").write_text(f"name: {CONTRACT}\nterms:\n" + "".join(
            f"  {name}: {value}\n" for name, value in terms.items()))
        self.manager.run("community", "new", "au", "--dir=.", "--no-key", "--country=AT",
                         "--title=Au", "--grid=au.grid", f"--effective={s.start}",
                         f"--shares={s.shares}",
                         f"--seller={s.seller}")
        self.town.council.run("contract", "deploy", f"{harness.ROOT}/contracts/holds.rules")
        self.town.council.run("proposal", "new", "contract", self.manager.home / "au.rules")
        self.town.council.run("contract", "deploy", f"{harness.ROOT}/contracts/directory.rules")
        self.submit("set_first_number", side="used", first=s.first_number)
        self.tell_agreements()

    # ---- news ----

    def tell_agreements(self):
        """Schedules come first, so that no day waits for its prices."""
        self.prices.tell_schedules()
        self.tell_terms()
        self.tell_seller()
        self.tell_members()
        self.prices.tell_pairs()

    def import_members(self, text, options=()):
        (self.manager.home / "members.csv").write_text(text, "utf-8")
        self.manager.do("community", "import", "members", CONTRACT, "members.csv", *options,
                        "--remove-missing", "--reason=Reported late")
        self.list_text = text
        names.learn(self.records.rows("listed_as"))
        self.has_adjusted = True  # opening balances

    def tell_members(self):
        text = self.members.admissions(self.world, self.today)
        if text != self.list_text:
            self.import_members(text)
        months = self.open_months()
        for text, options in self.members.corrections(self.world, self.today, months):
            self.import_members(text, options)
            self.counts["lists that withdraw a key"] += bool(options)

    def tell_terms(self):
        for month in self.open_months():
            changed = {name: self.world.term(name, month) for name, history in self.terms.items()
                       if value_on(history, month) != self.world.term(name, month)}
            if changed:
                self.submit("set_prices", since=month, reason="Decision of the board",
                            **{name: written(name, value) for name, value in changed.items()})
            for name, value in changed.items():
                self.terms[name][month] = value
            if "producer_rate" in changed and self.setting.roof_rates:
                self.members.doubt_values(month)

    def tell_seller(self):
        told = dict(self.sellers)
        for month in self.open_months():
            seller = facts.SELLERS[self.world.producers_sell(month)]
            if seller != value_on(self.sellers, month):
                self.submit("set_seller", since=month, who_sells=seller, reason="General meeting")
                self.sellers[month] = seller
                self.members.doubt_values(month)
                self.records.has_sales = True
                self.counts["changes of the seller"] += 1
        if self.sellers != told:
            self.manager.do("community", "settle", CONTRACT)

    def tell_own_vat(self):
        """Returns the months that this may have changed. A change between 0 % and reverse charge
        alters no amount, but needs a new document too."""
        changed = set()
        keys = {(fact.member, fact.side) for fact in self.world.all(facts.OwnVat)}
        for member, side in sorted(keys | set(self.own_vat)):
            for month in self.open_months():
                rate = self.world.own_vat(member, side, month)
                if rate == value_on(self.own_vat[member, side], month):
                    continue
                args = ({} if rate is None else {"reverse": "true"}
                        if rate == facts.REVERSE_CHARGE else {"rate": f"{rate} pct"})
                self.submit("set_vat", who=ledger_name(member), side=side, since=month, **args)
                self.own_vat[member, side][month] = rate
                changed.update(later for later in self.setting.month_list() if later >= month)
        return changed

    def tell_charges(self):
        wanted = {(c.member, c.month, c.text): c.cents for c in self.world.all(facts.Charge)}
        for key, cents in (dict.fromkeys(self.charges, 0) | wanted).items():
            if key[1] in self.open_months() and cents != self.charges.get(key, 0):
                self.submit("charge", who=ledger_name(key[0]), period=key[1], text=key[2],
                            amount=f"{euros(cents)} EUR")
                self.charges[key] = cents

    def tell_donations(self):
        wanted = collections.Counter()
        for gift in self.world.all(facts.Donation):
            wanted[gift.member, gift.day] += gift.cents
        for (member, day), cents in wanted.items():
            if day < self.today and cents != self.donations.get((member, day)):
                self.adjust(member, "donation", cents, "Donation", day=day, may_owe="true")
                self.donations[member, day] = cents

    def adjust(self, party, kind, cents, reason, **more):
        self.submit("adjust", **{"who": ledger_name(party), "day": self.today, "kind": kind,
                                 "amount": f"{euros(cents)} EUR", "reason": reason} | more)
        self.has_adjusted = True

    def refresh_adjustments(self):
        if self.has_adjusted:
            self.records.read_adjustments()
        self.has_adjusted = False

    # ---- readings ----

    def flows(self, world, month):
        return model.flows(world, self.grid.meter_file(world, month))

    def energy(self, world, month):
        flows = self.flows(world, month)
        if month not in self.months or self.months[month][1] != flows:
            self.months[month] = model.Month(month, flows), flows
        return self.months[month][0]

    def tell_readings(self):
        """Returns the months that it imports. Of one that is too old, the ledger takes a part."""
        imported = self.readings.tell()
        for month in self.readings.imported:
            if self.is_correctable(month):
                self.shared[month] = self.world, self.flows(self.world, month)
            elif month in imported:
                self.shared.pop(month, None)
        return imported

    # ---- bills ----

    def settlement(self, world, period):
        return model.settle(world, [self.energy(world, months_after(period, n))
                                    for n in range(self.setting.period_months)])

    def close(self, period):
        """Only a write-off with VAT stops a credit note. The rest is written off again later."""
        command = "community", "close", CONTRACT, period, *excuse_all(self.manager.run, CONTRACT)
        [report] = self.manager.do(*command, codes=(0, 1) if +self.taxed_losses else (0,))
        if report["rejected"]:
            for party in +self.taxed_losses:
                self.write_off(party, -self.written_off[party], f"Corrected {period}")
            self.manager.do(*command)

    def close_periods(self, months):
        """Closes what is over and is new, has changed or contains one of `months`. Returns those
        periods."""
        closed = []
        for period in self.setting.month_list()[::self.setting.period_months]:
            if months_after(period, self.setting.period_months) > self.today:
                break
            wanted = self.settlement(self.world, period)
            if wanted != self.settled.get(period) or period in map(self.setting.period_of, months):
                self.close(period_text(period, self.setting.period_months))
                self.settled[period] = wanted
                closed.append(period)
        return closed

    def late_corrections(self, period):
        """Yields the party, kind, gross cents, VAT rate and reason of each. A producer's VAT is
        none of the community's."""
        billed, sold = self.records.nets(period), self.records.sales(period)
        wanted = self.settled[period]
        for party, side in sorted(billed.keys() | wanted.keys() | sold.keys(), key=str):
            nets = collections.Counter(wanted.get((party, side)))
            if model.is_sale(side):
                gross = nets.total() + model.vat_of(nets) - sold[party, side]
                yield party, "sale", gross, 0, f"{period} from {side}"
                yield side, "purchase", gross, 0, f"{period} to {party}"
                continue
            nets.subtract(billed.get((party, side)))
            for rate, net in nets.items():
                yield (party, "sale" if side == "used" else "purchase",
                       net + model.vat_of({rate: net}), rate, f"{period} at {rate} %")

    def adjust_old_periods(self, periods):
        """The treasurer works out by hand what can no longer be corrected."""
        rows = [f"{ledger_name(party)};{self.today};{kind};{euros(cents)} EUR;{rate} pct;{reason}"
                for period in periods
                for party, kind, cents, rate, reason in self.late_corrections(period) if cents]
        if rows:
            (self.manager.home / "late.csv").write_text(
                "\n".join(["who;day;kind;amount;vat_rate;reason", *rows]))
            self.manager.do("request", "import", CONTRACT, "late.csv", "--event=adjust",
                            f"--batch={self.today}")
            self.has_adjusted = True

    def print_bills(self, period):
        """Returns {number: (party, cents requested, payment reference)}."""
        folder = self.manager.home / "bills"
        bills = self.manager.do("invoice", "write", CONTRACT, period, "--lang=de",
                                "--out", folder, "--xml", folder)
        requests = {}
        for bill in bills:
            documents = bill["bought"] + bill["sold"]
            xmls = {document["number"]: (folder / f"{document['file']}.xml").read_text("utf-8")
                    for document in documents}
            for document in documents:
                number = document["number"]
                reference = re.search("PaymentReference>(.*?)<", xmls[number])
                requests[number] = (party_of(bill["party"]), document["payable_cents"],
                                    reference[1] if reference else number)
                if number not in self.records.pdfs and self.is_correctable(
                        self.records.documents[number].period):
                    checks.exemptions_are_printed(self, document)
                self.records.file(document, folder)
                paid = [other["number"] for other in documents if other["settled_with"] == number]
                self.records.check_request(document, {n: xmls[n] for n in [number, *paid]})
        return requests

    def send_bills(self, numbers):
        """Several months of a quarter are written at once."""
        periods = sorted({self.records.documents[number].period for number in numbers})
        quarters = [period_text(period, 3) for period in periods]
        for text in dict.fromkeys(quarter if quarters.count(quarter) > 1 else
                                  period_text(period, self.setting.period_months)
                                  for period, quarter in zip(periods, quarters)):
            for number, (party, cents, reference) in self.print_bills(text).items():
                if number in numbers and cents > 0:
                    self.payers.receive_request(party, self.today, cents, reference)

    # ---- money ----

    def import_bank_files(self):
        mistaken = self.payers.incident("wrong payer", self.today)
        self.clerk.import_files(self.bank.deliver(self.today), ledger_name(2) if mistaken else None)

    def write_off(self, party, cents, reason):
        """A negative amount takes it back. The reason is new, so that no row is replaced."""
        self.records.read_adjustments()
        self.adjust(party, "write_off", cents, f"{reason}, {len(self.records.adjustments)}")
        self.written_off[party] += cents
        self.records.read_adjustments()
        checks.reclaimed_vat_was_charged(self, party)
        reclaimed = -sum(a.tax for a in self.records.adjustments
                         if (a.party, a.kind) == (party, "write_off"))
        checks.expect(self, "all VAT comes back with the write-offs",
                      reclaimed, reclaimed * bool(self.written_off[party]), party)
        self.taxed_losses[party] = reclaimed
        self.counts["write-offs with VAT"] += cents > 0 and reclaimed > 0

    def chase_debts(self, books):
        """The debts of the dead are written off, less later credit; others get a reminder."""
        reminded = []
        for account in books["parties"]:
            party = party_of(account["party"])
            if payers.has_died(self.world, party, self.today):
                debt = account["closing_cents"] - account["being_collected_cents"]
                if cents := max(debt, -self.written_off[party]):
                    self.write_off(party, cents, "Deceased" if cents > 0 else "Paid")
                    self.counts["write-offs"] += 1
            elif account["overdue_cents"] > 0 and party in (model.SUPPLIER, *facts.PAY_BY_TRANSFER):
                self.payers.transfer(party, self.today + days(5), account["overdue_cents"],
                                     account["party"])
                reminded.append(account["party"])
        if reminded and self.settled:
            self.submit("remind", period=max(self.settled))
        if reminded:
            self.manager.do("letter", "write", "statement", CONTRACT, "--overdue",
                            "--out=reminders", *(f"--member={name}" for name in reminded))

    def declare_vat(self, quarter, books):
        cents = books["vat_due"]["charged_cents"]
        self.submit("pay_vat", period=quarter, amount=f"{euros(cents)} EUR", reason="VAT return")
        if cents < 0:
            self.payers.transfer(payers.TAX_OFFICE, self.today + days(15), -cents, "USt-Gutschrift")

    def export_orders(self):
        batches = self.clerk.export(CONTRACT, self.today + days(14), in_doubt=True)
        for batch in batches:
            self.payers.react(batch, self.today)
        debited = [payers.party_of(payment.iban) for batch in batches for payment in batch.payments
                   if payment.cents > 0]
        checks.expect(self, "a member has one debit", sorted(debited), sorted(set(debited)))
        payouts = [payment for batch in batches for payment in batch.payments if payment.cents < 0]
        if payouts:
            payees = [payers.party_of(payment.iban) for payment in payouts]
            for payment, party, cents in zip(payouts, payees, self.records.wallets(payees)):
                check_payee(self.bank, payment, self.written_off[party] - cents, self.today)

    def forget_what_was_done(self):
        """Whatever can safely be repeated is then done again."""
        self.list_text = None
        for month in sorted(self.readings.imported)[-2:]:
            self.readings.imported[month] = None
