"""The delivered read policies a second time, by hand, over plain dictionaries. It shares no code
with the node. After changing contracts/NAME.access, change the function of that name."""
import collections
from types import SimpleNamespace

from policy_oracle_states import APPROVALS, FORMER_TRUSTEE

# One `to` of an `allow`. It has either party(this) or condition(this, who), or neither: everybody.
Rule = collections.namedtuple("Rule", "name subjects party condition represents")
GROUNDS = "correct_claim.id correct_claim.grounds split_claim.id split_claim.grounds recalculate"


class World:
    """tables[contract][table][keys] is a row. Dates are ISO strings."""

    def __init__(self):
        self.tables = collections.defaultdict(lambda: collections.defaultdict(dict))
        self.today = ""

    def latest_row(self, contract, table, *keys):
        rows = [row for key, row in self.tables[contract][table].items()
                if key[:-1] == keys and key[-1] <= self.today]
        return max(rows, key=lambda row: row.since, default=None)

    def covers_today(self, row):
        return getattr(row, "from") <= self.today <= row.until

    def mandated(self, agent, holder):
        tables = self.tables["mandates"]
        own = tables["attestation"][tables["latest"][holder, agent].id, ]
        root = tables["attestation"][getattr(own, "parent", own.id), ]
        placed = self.latest_row("mandates", "placed", holder)
        if placed and root.issuer == holder and getattr(root, "after", "") < placed.since:
            return False
        return all(a.state == "active" and self.covers_today(a)
                   and not getattr(a, "suspended", False) for a in (own, root))

    def guards(self, agent, holder):
        tables = self.tables["mandates"]
        return (holder, agent) in tables["latest"] and any(
            (c.holder, c.guardian) == (holder, agent) and c.acts and self.covers_today(c)
            for c in tables["custody"].values())

    def successor(self, contract, issued):
        row = self.tables[contract]["successor"][issued.type, issued.issuer]
        return row.who if row.since <= self.today else None

    def serves(self, _this, who):
        return self.tables["care-office"]["officer"][who, ].until >= self.today


def to(party, represents=None):
    return (party if callable(party) else lambda _: party), None, represents


def anyone(condition):
    return None, condition, None


EVERYBODY = None, None, None
RETENTION = "retention_floor floor_consent hold_count retention_count retention_sweep"


class Funders:
    """contracts/modules/care_funders.rules, for a contract with this header."""

    def __init__(self, world, header):
        self.world, self.header = world, header
        self.tables, self.roles = world.tables["care-office"], (header.office, header.city)

    def count(self):
        return getattr(self.tables["funder_count"].get(()), "funders", 0)

    def works_alone(self, who):
        return (who, ) in self.tables["funder"]

    def successor(self, who):
        if who in self.roles:
            return who
        if seat := self.tables["seat"].get((who, )):
            return getattr(self.header, seat.role)
        following = getattr(self.tables["funder"].get((who, )), "followed_by", who)
        return self.successor(following) if (following, ) in self.tables["seat"] else following

    def succeeds(self, who, former):
        is_funder = who in self.roles or (
            (who, ) not in self.tables["seat"]
            and not hasattr(self.tables["funder"][who, ], "followed_by"))
        return is_funder and who == self.successor(former)

    def employer(self, officer):
        return self.tables["officer"][officer, ].of

    def serves(self, who, funder):
        own = self.successor(self.employer(who))
        return self.world.serves(None, who) and (
            own == funder or not (self.works_alone(own) or self.works_alone(funder)))

    def serves_all(self, this, who):
        return self.world.serves(this, who) and self.count() == 0

    def serves_a_role(self, _this, who):
        return any(self.serves(who, role) for role in self.roles)

    def readers_of_dues(self):
        return (anyone(lambda x, who: self.succeeds(who, x.funder)),
                anyone(lambda x, who: self.serves(who, self.successor(x.funder))),
                to(self.header.payer))

    def takes_over_hold(self, hold, who):
        return self.works_alone(hold.by) and self.succeeds(who, hold.by)


def care_office(w, _t, h):
    f = Funders(w, h)

    def is_joint(doubt):
        """A deletion has no fields, so a rule that asks for one fails."""
        return not hasattr(doubt, "by") and not hasattr(doubt, "is_deletion")

    yield "table cap past_cap holiday seat funder funder_count, emit cap_corrected", EVERYBODY
    yield "table status doubt own_doubt", to(lambda x: x.holder, w.mandated), anyone(f.serves_all)
    yield ("table doubt", anyone(lambda x, who: f.succeeds(who, x.by)),
           anyone(lambda x, who: f.serves(who, f.successor(x.by)) if not is_joint(x)
                  else f.serves_a_role(x, who)))
    yield ("table own_doubt", anyone(lambda x, who: f.succeeds(who, x.by)),
           anyone(lambda x, who: f.serves(who, f.successor(x.by))))
    yield "table status", anyone(f.serves_a_role)
    yield "table officer related", anyone(lambda x, who: f.succeeds(who, f.employer(x.who)))
    yield ("table excuse", anyone(f.serves_all),
           anyone(lambda x, who: f.serves(who, f.successor(f.employer(x.by)))))
    yield "table legal_hold", anyone(f.takes_over_hold)
    yield f"table {RETENTION}", EVERYBODY
    yield "table doubt", anyone(lambda x, who: who in f.roles and is_joint(x))


def care_recovery(w, t, h):
    f = Funders(w, h)

    def funder_of_overdraft(row):
        return getattr(h, row.role) if hasattr(row, "role") else f.successor(row.funder)

    def funder_of_recovery(recovery):
        if creditor := t["creditor"].get((recovery.ref, )):
            return f.successor(getattr(creditor, "moved_to", creditor.funder))
        if overdraft := t["overdrawn"].get((recovery.debtor, recovery.ref)):
            return funder_of_overdraft(overdraft)
        proposer = attempt(f.employer, recovery.by) or recovery.by
        return h.city if f.successor(proposer) == h.city else h.office

    def checks_allowance(x, who):
        if overdraft := t["overdrawn"].get((x.holder, x.ref)):
            return f.serves(who, funder_of_overdraft(overdraft))
        funder = getattr(t["free"][x.ref, ], "funder", None)
        return f.serves(who, f.successor(funder)) if funder else f.serves_a_role(x, who)

    def by_role_or_name(row):
        return (to(lambda x: getattr(h, row(x).role)),
                to(lambda x: not hasattr(row(x), "role") and f.successor(row(x).funder)))

    officers = (anyone(f.serves_all),
                anyone(lambda x, who: f.serves(who, funder_of_recovery(t["recovery"][x.ref, ]))))
    yield "table penalty delay free overdrawn, account payable", to(lambda x: x.holder, w.mandated)
    yield "emit no_penalty", to(lambda x: t["penalty"][x.ref, ].holder, w.mandated)
    yield ("table recovery asked reclaimed, emit reminder reminder_withdrawn",
           to(lambda x: x.debtor, w.mandated), *officers)
    yield ("table contested undecided set_off_taken, account receivable",
           to(lambda x: x.debtor, w.mandated), anyone(f.serves_all))
    yield ("table bank_write_off bank_lost, emit set_off_made order_waits",
           to(lambda x: x.who, w.mandated), anyone(f.serves_all))
    yield "table set_off_taken", to(h.payer)
    yield ("table struck, emit objected revision_proposed, argument strike_objection",
           to(lambda x: t["recovery"][x.ref, ].debtor, w.mandated), *officers)
    yield "table creditor revision", *officers
    yield "table free overdrawn", anyone(f.serves_all), anyone(checks_allowance)
    yield "table free overdrawn", anyone(lambda x, who: f.succeeds(who, t["free"][x.ref, ].funder))
    yield "table charge advance", *f.readers_of_dues()
    yield "table legal_hold", anyone(f.takes_over_hold)
    yield f"table {RETENTION} forgotten", EVERYBODY
    yield "table overdrawn recovery undecided, account payable", to(h.payer)
    yield ("table penalty penalty_charged delay, emit no_penalty",
           *by_role_or_name(lambda x: t["penalty"][x.ref, ]),
           anyone(lambda x, who: who in f.roles
                  and not hasattr(t["penalty"].get((x.ref, )), "funder")))
    yield "table free overdrawn", *by_role_or_name(lambda x: t["overdrawn"][x.holder, x.ref])
    yield "table recovery", to(lambda x: x.why == "free_amount" and f.successor(x.by))


def ballot(_w, _t, _h):
    yield ("table election option trustee ballot_box message roll ballot discarded reported "
           "holiday paper_count, argument cast count_paper", EVERYBODY)


def care(w, t, h):
    f = Funders(w, h)

    def award_of(budget_id):
        budget = t["budget"].get((budget_id, ))
        return budget and t["awarded"].get((budget.holder, budget_id))

    def funder(budget_id):
        if not (award := award_of(budget_id)):
            return h.office
        return getattr(h, award.role) if hasattr(award, "role") else f.successor(award.funder)

    def funds(who, budget_id):
        if award_of(budget_id):
            return who == funder(budget_id)
        return (budget_id, ) in t["budget"] and who in f.roles

    def officers(budget_id):
        return anyone(lambda x, who: f.serves(who, funder(budget_id(x))))

    def further_funder(budget_id):
        return anyone(lambda x, who: f.works_alone(who) and funds(who, budget_id(x)))

    def holder(budget_id):
        return to(lambda x: t["budget"][budget_id(x), ].holder, w.mandated)

    def involved(budget_id):
        return (holder(budget_id), to(lambda x: funds(h.office, budget_id(x)) and h.office),
                to(lambda x: funds(h.city, budget_id(x)) and h.city), further_funder(budget_id),
                anyone(f.serves_all), officers(budget_id))

    def granter(role):
        return to(lambda x: ((x.id, ) not in t["budget"] or funds(role, x.id)) and role)

    def is_asked_to_take(x, who):
        return any((x.id, ) in t[table] and f.serves(who, funder(t[table][x.id, ].budget))
                   for table in ("draft", "split"))

    def of_claim(x):
        return t["claim"][x.id, ].budget

    def handles_agreement(sheet, who):
        managers = [h.office if hasattr(row, "is_office") else f.successor(key[1])
                    for key, row in w.tables["documents"]["approval"].items()
                    if key[0] == sheet.agreement]
        return any(f.serves(who, manager) for manager in managers or [h.office])

    def handles_days(sheet, who):
        client = sheet.holder  # a deletion has none
        recent = sorted(key[1:] for key in t["recent_budget"] if key[0] == client)
        return f.serves_a_role(sheet, who) if not recent else any(
            getattr(t["budget"][key], "from") < sheet.before
            and sheet.since < t["budget"][key].before and f.serves(who, funder(*key))
            for key in recent)

    yield ("table budget awarded referral timesheet credit, account deposit arrears, "
           "argument grant",
           to(lambda x: x.holder, w.mandated))
    yield "account granted avail held spent", *involved(lambda x: x.budget)
    yield ("table budget opening paid_ahead charged, argument set_opening",
           *involved(lambda x: x.id))
    yield ("table awarded, argument grant", further_funder(lambda x: x.id),
           anyone(lambda x, who: f.count() > 0 and f.serves(who, funder(x.id))))
    yield ("table referral", anyone(lambda x, who: f.succeeds(who, x.funder)),
           anyone(lambda x, who: f.succeeds(who, x.by)))
    yield ("table claim filing flagged filed line reason objection review_note report correction "
           "overpaid paper letter lowered split_off filer last_proposal, account stopped, "
           "emit decided overdue objected flagged overpaid reported "
           "declined corrected entered_on_paper claim_split, argument propose confirm withdraw "
           "object report_mistake decline_report confirm_correction confirm_split " + GROUNDS,
           *involved(of_claim))
    yield "table claim reason", to(lambda x: getattr(x, "holder", None), w.mandated)
    yield "argument undo_set_off", to(lambda x: t["set_off_sent"][x.no, ].who)
    yield ("argument submit", holder(lambda x: x.budget_id), anyone(f.serves_all),
           officers(lambda x: x.budget_id))
    yield "table care_given", holder(of_claim), anyone(f.serves_all), officers(of_claim)
    yield ("table monthly timesheet",
           to(lambda x: w.tables["documents"]["agreement"][x.agreement, ].holder, w.mandated))
    yield ("table timesheet", anyone(f.serves_all),
           anyone(lambda x, who: handles_agreement(x, who) and handles_days(x, who)))
    yield "table monthly week daily former_claims", anyone(f.serves_all)
    yield ("table draft draft_line split, emit recalculated, "
           "argument correct_claim split_claim", anyone(f.serves_all),
           officers(of_claim))
    yield ("table claim filing line draft draft_line split last_proposal, emit recalculated, "
           "argument " + GROUNDS,
           anyone(is_asked_to_take))
    yield "table cost charge advance", *f.readers_of_dues()
    yield "table claim line, emit decided corrected", to(lambda x: t["filing"][x.id, ].caregiver)
    yield ("table bank_write_off bank_lost, emit set_off_made credit_sent order_waits",
           to(lambda x: x.who, w.mandated))
    yield "table payout", EVERYBODY
    yield "table legal_hold", anyone(f.takes_over_hold)
    yield f"table {RETENTION} forgotten", EVERYBODY
    yield "table budget awarded, argument grant amend", *map(granter, f.roles)


def certificates(_w, t, h):
    yield "table lot", EVERYBODY
    yield "table made", to(lambda x: t["device"][x.device, ].owner)
    yield "emit claimed_too_much", to(lambda x: x.consumer)
    yield "emit withdrawn_range", to(lambda x: x.owner)
    yield "account expired", to(h.grid)


def community(w, t, h):
    def producers_sell():
        row = w.latest_row("community", "seller")
        return bool(row) and row.value == "producers"

    def buys(who):
        return (who,) in t["member"] and (
            producers_sell() or any(row.in_use for row in t["sale_prefixes"].values()))

    yield ("table energy_price member_fee monthly_fee surplus_price vat producer_vat fee_exempt "
           "exemption seller priced_from day_prices price_bands closed series", EVERYBODY)
    yield "table allocation_key unsettled", EVERYBODY
    yield "table pair_price", to(lambda x: t["point"]["made", x.meter].owner)
    yield "table tariff", anyone(lambda _, who: (who,) in t["member"] and producers_sell())
    yield "table meter_tax", anyone(lambda _, who: buys(who))
    yield "table holding", anyone(lambda x, who: x.side == "made" and buys(who))
    yield "table allocated", anyone(lambda _, who: (who,) in t["member"])
    yield "table meter_price key_part", to(lambda x: t["point"]["used", x.meter].owner)
    yield "table reading curve day_curve daily", to(lambda x: t["point"][x.side, x.meter].owner)
    yield ("table monthly day_supply tariff meter_tax stay",
           to(lambda x: t["point"]["used", x.meter].owner),
           to(lambda x: t["point"]["made", x.meter].owner))
    yield "emit reminded reminder_withdrawn", to(lambda x: x.who)
    yield "table vat_paid", to(h.tax_office)
    yield f"table {RETENTION}", EVERYBODY
    yield "table key_part listed_as", to(h.grid)
    yield "table interval_total", to(h.grid)


def directory(_w, t, h):
    successors = {("registry.directory", FORMER_TRUSTEE): h.trustee}
    yield "table register", EVERYBODY
    yield "table entry", to(lambda x: EVERYBODY if x.who == x.owner else None)
    yield "table entry objection issued", to(lambda x: t["register"][x.owner, x.list_of].checker)
    yield "table entry objection issued handover", to(lambda x: successors[x.list_of, x.owner])


def documents(w, t, h):
    def in_charge(issuer, kind=APPROVALS):
        row, own = t["successor"].get((kind, issuer)), t["issuer"].get((kind, issuer))
        if own and getattr(own, "from") <= w.today < own.until:
            return issuer
        return row.who if row and row.since <= w.today else issuer

    def successor(x):
        document = t["document"][x.id, x.no]
        who = in_charge(document.issuer, document.type)
        return who if who != document.issuer else None

    def is_entitled(who):
        return (APPROVALS, who) in t["issuer"]

    def is_funder(who):
        return who == h.office or is_entitled(who)

    def manages(who, agreement_id):
        managers = [h.office if hasattr(row, "is_office") else in_charge(row.funder)
                    for row in t["approval"].values() if row.id == agreement_id]
        return who in (managers or [h.office])

    def approves(x, who):
        document = t["document"][x.id, x.no]
        asked = in_charge(document.funder) if hasattr(document, "funder") else h.office
        return document.type == "agreement" and (
            manages(who, x.id) if (x.id, ) in t["agreement"] else who == asked)

    def lifter(role):
        def may_lift(hold):
            is_former = hold.by not in (h.council, h.court, h.office)
            return hold.by == role or is_former and (
                not is_entitled(hold.by) or in_charge(hold.by) == role)

        return to(lambda x: (x.who, x.by) in t["legal_hold"] and may_lift(x) and role)

    def issuer_of_agreement(x):
        document = t["document"][x.id, x.no]
        return document.issuer if document.type == "agreement" else None

    def caregiver_on_paper(x):
        agreement = t["agreement"][x.id, ]
        is_shown = x.no == agreement.no == 1 and hasattr(t["document"][x.id, 1], "on_paper")
        return agreement.caregiver if is_shown else None

    yield "table issuer successor", EVERYBODY
    yield "table agreement earlier correction", to(lambda x: x.holder, w.mandated)
    yield "table approval", to(lambda x: t["agreement"][x.id, ].holder, w.mandated)
    yield ("table agreement earlier correction approval",
           to(lambda x: manages(h.office, x.id) and h.office),
           anyone(lambda x, who: is_funder(who) and manages(who, x.id)))
    yield "table document act", anyone(lambda x, who: is_entitled(who) and approves(x, who))
    yield "table document act", to(issuer_of_agreement, w.mandated)
    yield "table document", to(caregiver_on_paper)
    yield "table act", to(lambda x: t["document"][x.id, x.no].issuer)
    yield "table document act", to(successor)
    yield ("argument correct_agreement.id correct_agreement.reason amend_agreement.id "
           "amend_agreement.reason", to(lambda x: t["agreement"][x.id, ].holder, w.mandated))
    yield "emit changed expired", to(lambda x: x.issuer)
    yield "emit changed, argument change", to(h.court)
    yield "table legal_hold", anyone(lambda x, who: is_funder(who) and who == in_charge(x.by))
    yield f"table {RETENTION}", EVERYBODY
    yield "table document act", to(lambda x: approves(x, h.office) and h.office), to(h.court)
    yield "table legal_hold", *map(lifter, (h.council, h.court, h.office))


def local(_w, t, h):
    yield "argument pay", to(lambda x: x.to_who)
    yield "table member", anyone(lambda x, who: x.kind == "business" and (who,) in t["member"])
    yield "emit pay_out", to(lambda x: x.who), to(h.board), to(h.bank)
    yield "table bank_rejection", to(h.bank)
    yield "table bank_books bank_late", to(h.board), to(h.audit)
    yield "table volume alarm redeemed, emit volume_alarm", to(h.board), to(h.audit)


def mandates(w, t, h):
    def successor(x):
        return w.successor("mandates", t["attestation"][x.id, ])

    yield "table issuer successor", EVERYBODY
    yield ("table attestation suspension mandate latest lineup custody placed consent death",
           to(lambda x: x.holder, w.guards))
    yield ("table passed_on suspension card, emit revoked ends_soon suspended in_doubt resumed",
           to(lambda x: t["attestation"][x.id, ].holder, w.guards),
           to(lambda x: t["attestation"][x.id, ].agent),
           to(lambda x: t["attestation"][x.id, ].issuer), to(successor))
    yield "table attestation", to(lambda x: successor(x) and t["successor"][x.type, x.issuer].who)
    yield f"table {RETENTION}", EVERYBODY
    yield "table consent identity", to(h.court)


def market(_w, t, h):
    yield "table slot", anyone(lambda _, who: not hasattr(t["member"][who, ], "left"))
    yield "emit netted", to(lambda x: x.who)
    yield "table correction", anyone(
        lambda x, who: (x.start, who) in t["purchase"] and float(x.difference.split()[0]) != 0)
    yield "table bid offer withdrawal, account blocked pot position, emit netted", to(h.operator)


def tax(_w, t, h):
    notices = "reminder to_enforcement charges_reversed enforcement_withdrawn reminder_withdrawn"
    yield "table revenue_total", to(h.council)
    yield "table rate rate_correction", EVERYBODY
    yield ("table instalment dunning deferred decision correction mistake payment receipt "
           f"assessment objection, account owed, emit relieved corrected {notices}, "
           "argument assess supplement relieve waive correct_bill correct_waiver "
           "correct_objection grant_instalments object reject_objection report_mistake "
           "answer_report",
           to(lambda x: t["bill"][x.id, ].payer))
    yield "argument write_off", to(h.collector)
    yield ("table bank_entry bank_asked bank_rejection bank_write_off bank_lost, "
           "emit order_waits set_off_made, argument write_off",
           to(lambda x: t["bill"][x.who, ].payer))
    yield "table bank_rejection", to(h.bank)
    yield "table bank_rejection bank_write_off", to(h.office), to(h.collector)
    yield "table bank_entry", to(h.collector)
    yield f"table payment dunning deferred, emit {notices}", to(h.office), to(h.collector)
    yield "table bank_asked, account office_money", to(h.office)
    yield "table bank_books bank_late", to(h.office), to(h.collector), to(h.controller)
    yield f"table {RETENTION} forgotten", EVERYBODY
    yield "table bank_item bank_entry", to(h.office)


def transfer(_w, _t, _h):
    yield "argument pay", to(lambda x: x.debtor), to(lambda x: x.creditor)


def trigger(_w, t, h):
    yield "table reading, emit gap stale restarted", to(lambda x: t["sensor"][x.sensor, ].gateway)
    yield "emit act", to(lambda x: x.contractor)
    yield "table per_day, emit act held gap stale restarted", to(h.city), to(h.deputy)


def holds(_w, _t, h):
    def custodian(role):
        return to(lambda x: x.role == role and getattr(h, f"custodian_{role}"))

    yield "table hold inquiry", *map(custodian, range(1, 8))
    yield "emit released", to(lambda x: x.archivist)
    yield "table hold_count", EVERYBODY


def requests(_w, _t, _h):
    yield "argument ask", to(lambda x: x.who)


def vote(_w, t, h):
    def listed(roll):
        return anyone(lambda x, who: (x.id, who) in t[roll])

    def recounts(roll):
        return anyone(lambda x, who: (x.id, who) in t[roll] and t["motion"][x.id, ].result)

    yield "table holiday", EVERYBODY
    yield ("table motion voter enrolled, emit counted annulled certified", listed("voter"),
           listed("enrolled"), to(h.clerk), to(h.observer))
    yield ("table ballot subtotal", to(h.clerk), to(h.observer),
           recounts("voter"), recounts("enrolled"))


def rules_of(world, stem, header):
    """Rule "care 3.2" is the second reader of the third `allow` in care.access."""
    policy = globals()[stem.replace("-", "_")]
    rules = []
    for i, (data, *readers) in enumerate(
            policy(world, world.tables[stem], SimpleNamespace(**header)), 1):
        subjects = {(kind, name) for kind, *names in map(str.split, data.split(","))
                    for name in names}
        rules += [Rule(f"{stem} {i}.{j}", subjects, *r) for j, r in enumerate(readers, 1)]
    return rules


def attempt(function, *arguments):
    """A missing row or field adds no reader."""
    try:
        return function(*arguments)
    except (KeyError, AttributeError):
        return None


def verdict(rule, this, role):
    """The rule's name if it opens the item to the role, with a suffix if only by a mandate."""
    if rule.condition:
        return any(attempt(rule.condition, this, who) for who in role.named) and rule.name
    if not rule.party or (party := attempt(rule.party, this)) in {EVERYBODY, *role.owned}:
        return rule.name
    return (rule.represents and any(attempt(rule.represents, who, party) for who in role.named)
            and rule.name + " by mandate")
