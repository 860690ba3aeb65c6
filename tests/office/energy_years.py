#!/usr/bin/env python3
"""Years of an energy community on three real nodes, told late, twice and wrongly."""
import story
import town
from banking import clerk
from energy import checks, conservation, coverage, facts, model
from energy.facts import days, months_after
from energy.names import CONTRACT
from energy.office import Office

QUIET_MONTHS = 4  # after the last readings: for late news, waiting accounts and reminders
# Those of bugs.c in `community import`, and the checks that may find them.
IMPORT_BUGS = {"days-left-unsettled": [conservation.SETTLED],
               "calendar-read-by-end": ["amounts equal the model's"]}
BUGS = clerk.BUGS | IMPORT_BUGS


def bill(office):
    office.tell_agreements()
    changed = office.tell_own_vat()
    office.tell_charges()
    changed.update(office.tell_readings())
    conservation.days_are_settled(office)
    periods = office.close_periods(changed)
    numbers = office.records.read_documents() if periods else set()
    office.adjust_old_periods([period for period in periods if not office.is_correctable(period)])
    office.refresh_adjustments()
    for period, wanted in office.settled.items():
        checks.period_is_billed(office, period, wanted)
    office.send_bills(numbers)


def keep_books(office):
    today = office.today
    office.tell_donations()
    office.refresh_adjustments()
    office.chase_debts(checks.books(office, today.replace(month=1, day=1), today))
    while (end := months_after(office.declared, 3)) < today:
        office.refresh_adjustments()
        office.declare_vat(office.declared, checks.books(office, office.declared, end - days(1)))
        office.declared = end


def visit(office):
    office.manager.wait_for_today(CONTRACT)
    office.world = model.World(office.setting, office.story.beliefs(office.today))
    office.town.troubled = office.payers.incident("crashes", office.today)
    office.import_bank_files()
    bill(office)
    if not office.bank.is_behind(office.today):
        keep_books(office)
    office.export_orders()
    if office.payers.incident("repeats", office.today):
        office.forget_what_was_done()
        bill(office)
        office.export_orders()
    office.town.troubled = False


def play(told, args):
    setting = told.setting
    with town.founded(setting.start, args) as place:
        clerk.plant(place, args.bug)
        if args.bug in IMPORT_BUGS:
            place.plant(args.bug, "community", "import")
        office = Office(place, told)
        office.world = model.World(setting, told.beliefs(setting.start))
        office.found()
        for n in range(1, setting.months + QUIET_MONTHS):
            day = months_after(setting.start, n).replace(day=facts.VISIT_DAY)
            place.go(day)
            is_due = not args.sparse or n % 3 == 0 or n > setting.months
            if is_due and not office.payers.incident("holiday", day):
                visit(office)
        place.go(months_after(place.today, 1).replace(day=facts.VISIT_DAY))
        office.clerk.finish()
        office.records.read_documents()
        office.records.read_adjustments()
        conservation.energy_is_conserved(office)
        checks.payments_are_booked(office)
        checks.accounts_are_settled(office)
        checks.numbers_have_no_gap(office)
        checks.reprints_are_unchanged(office)
        for year in range(setting.start.year, place.today.year):
            first = place.today.replace(year, 1, 1)
            checks.books(office, first, first.replace(month=12, day=31))
        late = sum(a.kind in ("sale", "purchase") for a in office.records.adjustments)
        coverage.count(office)
        return (f"{coverage.summary(office)}, {len(office.records.documents)} documents, "
                f"{late} late corrections, {place.cost()}"), office.counts


def main():
    options = story.parser(__doc__, BUGS)
    options.add_argument("--months", type=int, default=36, choices=range(3, 109, 3), metavar="N",
                         help="months with readings, in whole quarters")
    options.add_argument("--sparse", action="store_true",
                         help="the office works once a quarter instead of once a month")
    args = options.parse_args()
    story.main(facts.invent, play, args, BUGS)


if __name__ == "__main__":
    main()
