"""What must hold between the model, the bank and the product's records."""
import collections
from datetime import date
from fractions import Fraction

from energy import facts, model, payers
from energy.facts import ROOFS, days
from energy.names import CONTRACT, meter_id, party_of
from energy.records import cents_of
from story import Failure

PARTIES = (*facts.MEMBERS, model.SUPPLIER)
SMALLEST_DEBT = 100  # less causes no reminder


def expect(office, check, actual, wanted, subject=""):
    if actual != wanted:
        raise Failure(check, f"{subject}: {actual} instead of {wanted}", office.today)


def period_is_billed(office, period, wanted):
    """To the cent. Only an adjustment of the community's own amounts rounds its VAT apart."""
    records = office.records
    net, tax, roundings = (collections.Counter() for _ in range(3))
    for d in records.documents.values():
        if d.period == period:
            net[d.party, d.side] += d.net
            tax[d.party, d.side] += d.tax
    for side, sign, a in records.corrections(period):
        net[a.party, side] += sign * (a.owed - a.tax)
        tax[a.party, side] += sign * a.tax
        roundings[a.party, side] += 1
    nets, sales = records.nets(period), records.sales(period)
    for key in net.keys() | wanted.keys() | sales.keys():
        by_rate, subject = wanted.get(key, {}), f"cents of {key} for {period}"
        if model.is_sale(key[1]):
            expect(office, "amounts equal the model's", sales[key],
                   sum(by_rate.values()) + model.vat_of(by_rate), f"gross {subject}")
            if not office.is_correctable(period):
                continue
        expect(office, "amounts equal the model's", net[key], sum(by_rate.values()),
               f"net {subject}")
        exact = sum(Fraction(rate * cents, 100) for rate, cents in by_rate.items())
        if not roundings[key]:
            expect(office, "VAT equals the model's", tax[key], model.vat_of(by_rate), subject)
        elif abs(tax[key] - exact) > Fraction(roundings[key] + len(nets[key]), 2):
            expect(office, "VAT differs only by rounding", tax[key], float(exact), subject)


def exemptions_are_printed(office, document):
    roofs = {meter_id(row.number): row.site for row in office.world.holdings() if row.site in ROOFS}
    for line in document["lines"]:
        if line["meter"] in roofs and not float(line["vat_pct"]) and not line["reverse_charge"]:
            reasons = [office.world.roof_tax(roofs[line["meter"]], "exemption",
                                             date.fromisoformat(line[day]))
                       for day in ("first", "last")]
            if reasons[0] == reasons[1]:
                expect(office, "a line without VAT has its meter's reason", line["exemption"],
                       reasons[0], f"{document['number']} {line}")
                office.counts["lines with a reason for an exemption"] += bool(reasons[0])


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


def reclaimed_vat_was_charged(office, party):
    """Her write-offs reclaim at most the community's VAT in her latest charges, as far as they are
    unpaid or written off. A corrected period counts with all of its documents."""
    records = office.records
    adjustments = [a for a in records.adjustments if a.party == party]
    write_offs = [a for a in adjustments if a.kind == "write_off"]
    left = debt(office, party, office.today) - sum(a.owed for a in write_offs)
    charges = collections.Counter()  # by day
    for day, who, net, tax in records.postings(kinds=("sale", "purchase")):
        charges[day] += max(net + tax, 0) * (who == party)
    since = date.max
    for day in sorted(charges, reverse=True):
        if left > 0:
            since, left = day, left - charges[day]
    own = [d for d in records.documents.values() if d.party == party and not model.is_sale(d.side)]
    periods = {d.period for d in own if d.issued >= since}
    taxes = [d.tax if d.side == "used" else -d.tax for d in own if d.period in periods]
    taxes += [a.tax for a in adjustments if a.kind in ("sale", "purchase")]
    taxes.append(left // 6)  # 20 % of what she owed without a charge
    most = sum(max(tax, 0) + 1 for tax in taxes) + len(write_offs)  # each is rounded
    reclaimed = -sum(a.tax for a in write_offs)
    expect(office, "a write-off reclaims only the community's VAT", reclaimed,
           min(reclaimed, most), party)


def books(office, first, last):
    """Returns the treasurer's books for that range, once they are found right."""
    [report] = office.manager.lines("community", "report", CONTRACT, f"--from={first}",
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
    sales = [d for d in office.records.documents.values()
             if model.is_sale(d.side) and first <= d.issued <= last]
    for party in facts.MEMBERS:
        rows = [row for row in report["producers"] if party_of(row["party"]) == party]
        expect(office, "the books have what producers declare",
               [sum(row["energy_cents"] + row["excise_cents"] for row in rows),
                sum(row["vat_cents"] for row in rows)],
               [sum(d.net for d in sales if d.side == party),
                sum(d.tax for d in sales if d.side == party)], f"{party} {subject}")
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
    series, prefixes = collections.defaultdict(list), set()
    for number, document in office.records.documents.items():
        prefix, year, serial = number.rsplit("-", 2)
        expect(office, "a number has the year of its issue", int(year), document.issued.year)
        series[document.side, int(year)].append(int(serial))
        prefixes.add((document.side, f"{prefix}-"))
    expect(office, "each seller has one prefix of her own",
           [len(set(column)) for column in zip(*prefixes)], [len(prefixes)] * 2, prefixes)
    firsts = {"used": office.setting.first_number}
    if office.setting.seller == "producers":
        producer, prefix, firsts[facts.OWN_SERIES[0]] = facts.OWN_SERIES
        expect(office, "a producer has the prefix that she chose",
               dict(prefixes).get(producer, prefix), prefix)
    for (side, year), serials in series.items():
        first = firsts.get(side, 1) if year == office.setting.start.year else 1
        # The list states a producer's unused first number again in the next year.
        if model.is_sale(side) and min(key[1] for key in series if key[0] == side) == year:
            first = firsts[side] if min(serials) == firsts.get(side) else first
        expect(office, "numbers have no gap", sorted(serials),
               list(range(first, first + len(serials))), (side, year))


def reprints_are_unchanged(office):
    """`--draft` also shows whether closing any period again would issue something."""
    folder = office.manager.home / "reprints"
    printed = set()
    for year in sorted({period.year for period in office.settled}):
        for bill in office.manager.lines("invoice", "write", CONTRACT, year, "--lang=de", "--draft",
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
            net = sum(by_rate.values())
            if model.is_sale(side):
                owed[party] += net + model.vat_of(by_rate)
                owed[side] -= net + model.vat_of(by_rate)
            else:
                owed[party] += net * (1 if side == "used" else -1)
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
