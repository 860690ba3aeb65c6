"""A community's manager and its grid operator. Once a month they tell the product what they have
heard, by the commands of the guides, and deal with the bank."""
import collections
import datetime
import json
import re
import zoneinfo
from fractions import Fraction

import harness
from banking.clerk import Clerk, check_payee
from energy import facts, model, payers
from energy.facts import ROOFS, days, months_after
from energy.member_list import MemberList, euros, meter_id, per_kwh, value_on
from energy.records import CONTRACT, MANAGER, Records, ledger_name, party_of

ZONE = zoneinfo.ZoneInfo("Europe/Vienna")
READING_OPTIONS = [f"--column={name}={name}" for name in ("time", "meter", "consumption",
                                                          "production")]


def written(name, value):
    """A term as the contract takes it."""
    if name == "exempt_fee":
        return json.dumps(value)
    if name == "per_month":
        return f"{euros(value)} EUR"
    return f"{value} pct" if name.endswith("_rate") else f"{per_kwh(value)} EUR/kWh"


class Office:
    def __init__(self, town, story):
        self.town, self.story, self.setting = town, story, story.setting
        self.truth = model.World(self.setting, story.facts())
        self.world = model.World(self.setting, [])  # as the office believes it to be
        self.payers = payers.Payers(self.truth, story.facts(), ledger_name)
        self.manager = town.enrol(MANAGER, "ville")
        self.grid = town.enrol("au.grid", "energie")
        self.records = Records(self.manager)
        self.bank = self.payers.bank
        self.bank.counts["write-offs"] = 0
        self.clerk = Clerk(self.bank, self.manager, self.manager, [f"{CONTRACT}/at_bank"],
                           self.payers.senders, [f"--fees={MANAGER}"])
        self.members = MemberList(self.clerk.listed)
        self.use_release(current=self.setting.upgrade is None)
        # What it has told the product so far.
        self.list_text = None
        self.terms = {name: {self.setting.start: value}
                      for name, value in self.setting.terms.items()}
        self.own_vat = collections.defaultdict(lambda: {self.setting.start: None})
        self.charges, self.donations, self.imported, self.settled = {}, {}, {}, {}
        self.written_off = collections.Counter()
        self.declared = self.setting.start  # the first quarter without a VAT return
        self.has_adjusted = False  # since the adjustments were last read

    @property
    def today(self):
        return self.town.today

    def use_release(self, current):
        """Release 0.3.0 has no directory, and reads no status reports."""
        self.current, self.bank.plain = current, not current
        self.clerk.options = [] if current else ["--people=members.csv"]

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

    # ---- founding and upgrade ----

    def found(self):
        s = self.setting
        names = {"energy": "energy_price", "fee": "member_fee", "per_month": "monthly_fee",
                 "surplus": "surplus_price", "vat_rate": "vat", "producer_rate": "producer_vat",
                 "exempt_fee": "fee_exempt"}
        terms = {names[name]: written(name, value) for name, value in s.terms.items()}
        terms |= {"window_months": s.window_months, "carry_credit": json.dumps(s.carry_credit)}
        (self.manager.home / "au.yaml").write_text(f"name: {CONTRACT}\nterms:\n" + "".join(
            f"  {name}: {value}\n" for name, value in terms.items()))
        self.manager.run("community", "new", "au", "--dir=.", "--no-key", "--country=AT",
                         "--title=Au", "--grid=au.grid", f"--effective={s.start}",
                         f"--shares={s.shares}")
        self.town.council.run("propose", "contract", self.manager.home / "au.rules")
        if self.current:
            self.deploy_directory()
            self.submit("set_first_number", side="used", first=s.first_number)
        self.tell_members()

    def deploy_directory(self):
        self.town.council.run("contract", "deploy", f"{harness.ROOT}/contracts/directory.rules")

    def upgrade(self, build):
        """As the guide "Keep the books" says for a community of release 0.3."""
        self.town.install(build)
        self.town.council.run("propose", "upgrades", "community", "--repair",
                              f"--effective={self.setting.start}")
        self.deploy_directory()
        self.use_release(current=True)
        self.declared = self.today.replace(day=1)
        self.charges = dict.fromkeys(self.charges)  # submitted again, they follow the VAT rate
        self.tell_members()
        for period in self.settled:
            self.print_bills(period)

    # ---- news ----

    def tell_members(self):
        for text in self.members.versions(self.world, self.today, self.open_months(), self.current):
            if text != self.list_text:
                (self.manager.home / "members.csv").write_text(text, "utf-8")
                self.manager.do("import", "members", "members.csv", "--contract", CONTRACT,
                                *["--register", "--remove-missing"] * self.current)
                self.list_text = text
                self.has_adjusted = self.current  # opening balances

    def tell_terms(self):
        for month in self.open_months():
            changed = {name: self.world.term(name, month) for name, history in self.terms.items()
                       if value_on(history, month) != self.world.term(name, month)}
            if changed:
                self.submit("set_prices", since=month, reason="Decision of the board",
                            **{name: written(name, value) for name, value in changed.items()})
            for name, value in changed.items():
                self.terms[name][month] = value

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

    def meter_file(self, month):
        return model.meter_file(self.truth, self.world.all(facts.Misreading), month)

    def import_readings(self, months, codes):
        listed = {row.number for row in self.members.holdings(self.world)}
        lines = ["time,meter,consumption,production,allocation"]
        for (day, time), slot in (item for m in months for item in self.meter_file(m).items()):
            start = datetime.datetime.fromisoformat(f"{day}T{time}").replace(tzinfo=ZONE)
            for number in sorted(listed & set(slot)):
                site, *mwh = slot[number]
                metered, allocated = (f"{value / 1000:.3f}" for value in mwh)
                cells = ["", metered, ""] if site in ROOFS else [metered, "", allocated]
                lines.append(",".join([start.isoformat(), meter_id(number), *cells]))
        (self.grid.home / "readings.csv").write_text("\n".join(lines))
        (self.grid.home / "members.csv").write_text(self.list_text, "utf-8")
        command = ["import", "readings", "readings.csv", "--contract", CONTRACT, "--as=au.grid",
                   "--points=members.csv", "--unit=Wh", "--stamped=start", "--plausible",
                   *READING_OPTIONS,
                   *["--column=allocation=allocation"] * (self.setting.shares == "operator")]
        lacking = any(model.holds(row, day) and row.number not in slot
                      for row in self.world.holdings()
                      for month in months for (day, _), slot in self.meter_file(month).items())
        for report in self.grid.lines(*command, "--check", codes=(0, 1, 2)) if lacking else ():
            command += [f"--without={name}" for name in report.get("missing", ())]
        self.grid.do(*command, codes=codes)

    def tell_readings(self):
        """Imports the new months, and those whose file or holders have changed. Returns them."""
        holdings = self.world.holdings()
        changed = []
        for month in self.setting.month_list():
            slots = self.meter_file(month)
            state = slots, {(row[:2], day) for row in holdings for day, _ in slots
                            if model.holds(row, day)}
            if months_after(month, 1) <= self.today and state != self.imported.get(month):
                changed.append(month)
                self.imported[month] = state
        for in_time, codes in (False, (0, 1, 2)), (True, (0,)):
            if months := [month for month in changed if self.is_correctable(month) == in_time]:
                self.import_readings(months, codes)
        return changed

    # ---- bills ----

    def period_text(self, period):
        if self.setting.period_months == 3:
            return f"{period.year}-Q{(period.month + 2) // 3}"
        return f"{period:%Y-%m}"

    def settlement(self, world, period):
        misreadings = world.all(facts.Misreading)
        months = [months_after(period, n) for n in range(self.setting.period_months)]
        return model.settle(world, {m: model.meter_file(self.truth, misreadings, m)
                                    for m in months})

    def close_periods(self, months):
        """Closes what is over and is new, has changed or contains one of `months`. Returns those
        periods."""
        closed = []
        for period in self.setting.month_list()[::self.setting.period_months]:
            if months_after(period, self.setting.period_months) > self.today:
                break
            wanted = self.settlement(self.world, period)
            if wanted != self.settled.get(period) or period in map(self.setting.period_of, months):
                self.manager.do("community", "close", CONTRACT, self.period_text(period))
                self.settled[period] = wanted
                closed.append(period)
        return closed

    def adjust_old_period(self, period):
        """The treasurer works out by hand what can no longer be corrected."""
        billed, wanted = self.records.nets(period), self.settled[period]
        for party, side in sorted(billed.keys() | wanted.keys(), key=str):
            difference = collections.Counter(wanted.get((party, side)))
            difference.subtract(billed.get((party, side)))
            for rate, net in difference.items():
                if net:
                    gross = net + model.rounded(Fraction(net * rate, 100))
                    self.adjust(party, "sale" if side == "used" else "purchase", gross,
                                f"{period} at {rate} %", vat_rate=f"{rate} pct")

    def print_bills(self, period):
        """Returns {number: (party, cents requested, payment reference)}."""
        folder = self.manager.home / "bills"
        people = [] if self.current else ["--people=members.csv"]
        bills = self.manager.do("bill", CONTRACT, self.period_text(period), "--lang=de", *people,
                                "--out", folder, "--xml", folder)
        requests = {}
        for bill in bills:
            for document in bill["bought"] + bill["sold"]:
                xml = (folder / f"{document['file']}.xml").read_text("utf-8")
                reference = re.search("PaymentReference>(.*?)<", xml)
                requests[document["number"]] = (party_of(bill["party"]), document["payable_cents"],
                                                reference[1] if reference else document["number"])
                if self.current:
                    self.records.file(document, folder, xml)
        return requests

    def send_bills(self, periods, numbers):
        for period in periods:
            if any(self.records.documents[number].period == period for number in numbers):
                for number, (party, cents, reference) in self.print_bills(period).items():
                    if number in numbers and cents > 0:
                        self.payers.receive_request(party, self.today, cents, reference)

    # ---- money ----

    def import_bank_files(self):
        mistaken = self.payers.incident("wrong payer", self.today)
        self.clerk.import_files(self.bank.deliver(self.today), ledger_name(2) if mistaken else None)

    def chase_debts(self, books):
        """The debts of the dead are written off, less later credit; others get a reminder."""
        reminded = []
        for account in books["parties"]:
            party = party_of(account["party"])
            if payers.has_died(self.world, party, self.today):
                debt = account["closing_cents"] - account["being_collected_cents"]
                if cents := max(debt, -self.written_off[party]):
                    # Her invoices may have several rates, and then one has to be given.
                    self.adjust(party, "write_off", cents, "Deceased", vat_rate="20 pct")
                    self.written_off[party] += cents
                    self.bank.counts["write-offs"] += 1
            elif account["overdue_cents"] > 0 and party in (model.SUPPLIER, *facts.PAY_BY_TRANSFER):
                self.payers.transfer(party, self.today + days(5), account["overdue_cents"],
                                     account["party"])
                reminded.append(account["party"])
        if reminded and self.settled:
            self.submit("remind", period=max(self.settled))
        if reminded:
            self.manager.do("letters", "statement", CONTRACT, "--overdue", "--out=reminders",
                            *(f"--member={name}" for name in reminded))

    def declare_vat(self, quarter, books):
        cents = books["vat_due"]["charged_cents"]
        self.submit("pay_vat", period=quarter, amount=f"{euros(cents)} EUR", reason="VAT return")
        if cents < 0:
            self.payers.transfer(payers.TAX_OFFICE, self.today + days(15), -cents, "USt-Gutschrift")

    def export_orders(self):
        batches = self.clerk.export(CONTRACT, self.today + days(14))
        for batch in batches:
            self.payers.react(batch, self.today)
        payouts = [payment for batch in batches for payment in batch.payments if payment.cents < 0]
        if payouts and self.current:
            payees = [payers.party_of(payment.iban) for payment in payouts]
            for payment, party, cents in zip(payouts, payees, self.records.wallets(payees)):
                check_payee(self.bank, payment, self.written_off[party] - cents, self.today)

    def forget_what_was_done(self):
        """Whatever can safely be repeated is then done again."""
        self.list_text = None
        for month in sorted(self.imported)[-2:]:
            self.imported[month] = None
