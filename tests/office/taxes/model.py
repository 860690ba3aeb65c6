"""What each payer should have paid in the end, by the manual. It never reads the ledger."""
import calendar
from collections import Counter
from datetime import date, timedelta

from taxes.facts import WEEK, Arrangement, Property, Rate, Relief, Waiver, first_rates

# The template's default terms. The town takes SMALLEST_DEBT as its smallest direct debit too.
DAYS_TO_PAY, DAYS_TO_REPAY, GRACE = timedelta(45), timedelta(14), timedelta(7)
FEE, SMALLEST_INSTALMENT, SMALLEST_DEBT = 800, 3000, 500
DAY = timedelta(1)


def months_after(day, months):
    year, month = divmod(12 * day.year + day.month - 1 + months, 12)
    return date(year, month + 1, min(day.day, calendar.monthrange(year, month + 1)[1]))


def of_type(kind, facts):
    return [fact for fact in facts if isinstance(fact, kind)]


def total(kind, name, facts):
    return sum(fact.cents for fact in of_type(kind, facts) if fact.property == name)


def rate_of(taxed, facts, city):
    rates = [rate for rate in of_type(Rate, facts) + first_rates(city)
             if rate.kind == taxed.kind and rate.year <= taxed.year]
    return max(rates, key=lambda rate: rate.year)


def tax_of(taxed, facts, city, with_relief=True):
    rate = rate_of(taxed, facts, city)
    tax = ((taxed.base - rate.free) * rate.part + 500000) // 1000000
    return max(tax - (total(Relief, taxed.name, facts) if with_relief else 0), 0)


def bills_of(story, episode):
    """(issue day, first amount, final amount) of a property's bill and of its supplements.

    An increase gets a new bill, and a decrease comes off the newest one."""
    city = story.setting
    first = tax_of(episode.belief(episode.heard), story.beliefs(episode.heard), city, False)
    bills = [[episode.heard, first, first]]
    days = {day for e in story.episodes for day in (e.heard, e.corrected) if day}
    for day in sorted(day for day in days if day >= episode.heard):
        change = tax_of(episode.belief(day), story.beliefs(day), city) - sum(b[2] for b in bills)
        if change > 0:
            bills.append([day, change, change])
        for bill in reversed(bills):
            less = min(max(-change, 0), bill[2])
            bill[2] -= less
            change += less
    return bills


def charges_of(issued, first, final, count, payments, arranged):
    """The fees and penalties of one bill. None arises after the day `arranged`."""
    count = count if first >= count * SMALLEST_INSTALMENT else 1
    parts = [first // count + (n < first % count) for n in range(count)]
    charges = 0
    for n, part in enumerate(parts):
        due = months_after(issued + DAYS_TO_PAY, n)
        reminded = due + GRACE + DAY
        pay_by = months_after(reminded, 1) - DAY
        due_so_far = final - sum(parts[n + 1:])
        missing_when_due, missing_after_reminder = (
            min(part, due_so_far - sum(cents for on, cents in payments if on <= day))
            for day in (due, pay_by))
        if missing_when_due >= SMALLEST_DEBT and reminded <= arranged:
            charges += FEE
            if missing_after_reminder >= SMALLEST_DEBT and pay_by + GRACE + DAY <= arranged:
                charges += (missing_after_reminder + 5) // 10
    return charges


def late_charges(story, episode, transfers):
    taxed = episode.fact
    arranged = min((e.heard for e in story.episodes if isinstance(e.fact, Arrangement)
                    and e.fact.property == taxed.name), default=date.max - WEEK)
    charges = []
    for n, (issued, first, final) in enumerate(bills_of(story, episode)):
        payments = [(t.day, t.cents) for t in transfers
                    if t.payer == taxed.payer and t.issued == issued]
        charges.append(charges_of(issued, first, final, taxed.instalments if n == 0 else 1,
                                  payments, arranged if n == 0 else date.max))
    return sum(charges) - min(charges[0], total(Waiver, taxed.name, story.facts()))


def expected(story, transfers):
    """Revenue by kind and year, and tax and charges by payer. Punctual payers have no charges."""
    late = {payer.name for payer in story.setting.payers if payer.habit == "late"}
    revenue, taxes, charges = Counter(), Counter(), Counter()
    for episode in story.episodes:
        if isinstance(taxed := episode.fact, Property):
            tax = tax_of(taxed, story.facts(), story.setting)
            revenue[taxed.kind, taxed.year] += tax
            taxes[taxed.payer] += tax
            if taxed.payer in late:
                charges[taxed.payer] += late_charges(story, episode, transfers)
    return revenue, taxes, charges
