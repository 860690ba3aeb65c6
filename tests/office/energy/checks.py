"""What must hold between the model, the bank and the product's records."""
import collections
from datetime import date
from fractions import Fraction

from energy import facts, model, payers
from energy.facts import days
from energy.records import CONTRACT, cents_of, party_of
from story import Failure

PARTIES = (*facts.MEMBERS, model.SUPPLIER)
SMALLEST_DEBT = 100  # less is neither debited nor reminded


def expect(office, check, actual, wanted, subject=""):
    if actual != wanted:
        raise Failure(check, f"{subject}: {actual} instead of {wanted}", office.today)


def period_is_billed(office, period, wanted):
    """Net amounts to the cent. VAT is rounded once for each rate, and for each adjustment."""
    net, tax, roundings = (collections.Counter() for _ in range(3))
    for d in office.records.documents.values():
        if d.period == period:
            net[d.party, d.side] += d.net
            tax[d.party, d.side] += d.tax
            roundings[d.party, d.side] = max(roundings[d.party, d.side], len(d.nets))
    for side, sign, a in office.records.corrections(period):
        net[a.party, side] += sign * (a.owed - a.tax)
        tax[a.party, side] += sign * a.tax
        roundings[a.party, side] += 1
    for key in net.keys() | wanted.keys():
        by_rate = wanted.get(key, {})
        expect(office, "net amounts equal the model's", net[key], sum(by_rate.values()),
               f"cents of {key} for {period}")
        exact = sum(Fraction(rate * cents, 100) for rate, cents in by_rate.items())
        if abs(tax[key] - exact) > Fraction(max(roundings[key], 1), 2):
            expect(office, "VAT differs only by rounding", tax[key], float(exact),
                   f"cents of {key} for {period}")


def payments_are_booked(office):
    """Everything up to yesterday, each for the party that really paid or was paid."""
    booked = collections.Counter()
    for _, row in office.records.rows("bank_entry"):
        booked[party_of(row["who"])] += cents_of(row["amount"])
    for party in (*facts.MEMBERS, *payers.ROLES):
        expect(office, "bank and ledger agree", booked[party],
               office.payers.paid(party, office.today - days(1)), f"cents paid by {party}")


def debt(office, party, day):
    charged = sum(net + tax for posted, who, net, tax in office.records.postings()
                  if who == party and posted <= day)
    return charged - office.payers.paid(party, min(day, office.today - days(1)))


def books(office, first, last):
    """Returns the treasurer's books for that range, once they are found right."""
    [report] = office.manager.lines("community", "books", CONTRACT, f"--from={first}",
                                    f"--to={last}")
    subject = f"from {first} to {last}"
    accounts = {party_of(account["party"]): account for account in report["parties"]}
    for party in PARTIES:
        expect(office, "the books have the open amounts",
               [accounts.get(party, {}).get(key, 0) for key in ("opening_cents", "closing_cents")],
               [debt(office, party, day) for day in (first - days(1), last)], f"{party} {subject}")
    posted = [(net, tax) for day, _, net, tax in office.records.postings() if first <= day <= last]
    vat = sum(row["vat_cents"] * (1 if row["side"] == "sales" else -1) for row in report["vat"])
    expect(office, "the books have the VAT", [vat, report["vat_due"]["charged_cents"]],
           [sum(tax for _, tax in posted)] * 2, subject)
    expect(office, "the books have the bank's balance", report["bank"]["closing_cents"],
           office.payers.bank.balance(min(last, office.today - days(1))), subject)
    expect(office, "the journal has the documents of its days",
           sorted(entry["number"] for entry in report["entries"] if entry["number"]),
           sorted(number for number, d in office.records.documents.items()
                  if first <= d.issued <= last), subject)
    for entry in report["entries"]:
        expect(office, "journal entries are balanced",
               sum(posting["cents"] for posting in entry["postings"]), 0, entry)
    return report


def numbers_have_no_gap(office):
    series = collections.defaultdict(list)
    for number, document in office.records.documents.items():
        prefix, year, serial = number.split("-")
        expect(office, "a number has the year of its issue", int(year), document.issued.year)
        series[prefix, int(year)].append(int(serial))
    for key, serials in series.items():
        first = office.setting.first_number if key == ("RE", office.setting.start.year) else 1
        expect(office, "numbers have no gap", sorted(serials),
               list(range(first, first + len(serials))), key)


def reprints_are_unchanged(office):
    """`bill --draft` also shows whether closing any period again would issue something."""
    folder = office.manager.home / "reprints"
    printed = set()
    for year in sorted({period.year for period in office.settled}):
        for bill in office.manager.lines("bill", CONTRACT, year, "--lang=de", "--draft",
                                         "--out", folder):
            for document in bill["bought"] + bill["sold"]:
                expect(office, "nothing is left to bill", document["draft"], False, document)
                pdf = (folder / f"{document['file']}.pdf").read_bytes()
                office.records.compare_reprint(document["number"], pdf)
                printed.add(document["number"])
    expect(office, "every document can be reprinted", printed, set(office.records.documents))


def accounts_are_settled(office):
    """Everybody has paid what the true facts say, and no money is stuck."""
    truth, today = office.truth, office.today
    owed = collections.Counter()
    for period in office.settled:
        wanted = office.settlement(truth, period)
        period_is_billed(office, period, wanted)
        for (party, side), by_rate in wanted.items():
            owed[party] += sum(by_rate.values()) * (1 if side == "used" else -1)
    for _, party, _, tax in office.records.postings():
        owed[party] += tax
    for a in office.records.adjustments:
        owed[a.party] -= a.tax * (a.kind == "write_off")  # part of the amount written off
    for party, wallet in zip(PARTIES, office.records.wallets(PARTIES), strict=True):
        donated = sum(gift.cents for gift in truth.all(facts.Donation, member=party))
        left = (owed[party] + truth.opening(party) + donated - office.written_off[party]
                - office.payers.paid(party, today))
        expect(office, "accounts equal the model's", -wallet, left, party)
        stays = any(row.member == party and (row.until or date.max) > today
                    for row in truth.holdings())
        if left >= SMALLEST_DEBT or left < 0 and not (stays and office.setting.carry_credit):
            expect(office, "no money is stuck", left, 0, party)
    expect(office, "bank and ledger agree", office.records.balances(["at_bank", "under_way"]),
           [-office.payers.bank.balance(), 0], "at the bank, and under way")
