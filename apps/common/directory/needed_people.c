#include "apps/common/directory/needed_people.h"

#include "apps/common/directory/open_amounts.h"
#include "rules/host/lookup.h"

static void report(const struct person *p, struct meter_need need, bool has_balance,
                   struct findings *f)
{
    const char *party = p->cells[PEOPLE_PARTY];
    const struct bytes name = bytes_text(p->cells[PEOPLE_NAME]);
    if (need.is_admitted) {
        find_fault(f, NULL, name,
                   "%s still has a meter, so the list must keep her row and name; if she has left, "
                   "enter her last day",
                   party);
    } else if (has_balance) {
        find_fault(f, NULL, name,
                   "%s still has a debt or a credit, so the list must keep her row and name; "
                   "collect, pay or write off her balance first",
                   party);
    } else if (need.correctable_until[0] != '\0') {
        find_fault(f, NULL, name,
                   "the bills of %s can be corrected until %s, so the list must keep her row and "
                   "name until then",
                   party, need.correctable_until);
    }
}

static bool includes(const struct law_parties *parties, const char *party)
{
    for (size_t i = 0; i < parties->count; i++) {
        if (bytes_equal(parties->names[i], bytes_text(party))) {
            return true;
        }
    }
    return false;
}

/* The balance of a former organiser is the community's own money. */
static err check_each(const struct meter_needs *needs, const struct people *dropped,
                      const struct law_parties *former_organisers, struct findings *f)
{
    const struct person *end = dropped->list + dropped->count;
    json_auto_t *departed = json_array();
    json_auto_t *balances = json_object();
    for (const struct person *p = dropped->list; p < end; p++) {
        const char *party = p->cells[PEOPLE_PARTY];
        if (!meter_needs_of(needs, party).is_admitted && !includes(former_organisers, party)) {
            json_array_append_new(departed, json_string(party));
        }
    }
    TRY(open_amounts_find_balances(needs->law, departed, balances));
    for (const struct person *p = dropped->list; p < end; p++) {
        const char *party = p->cells[PEOPLE_PARTY];
        report(p, meter_needs_of(needs, party), json_object_get(balances, party) != NULL, f);
    }
    return err_ok();
}

err needed_people_check(struct law *law, const char *owner, const struct people *dropped,
                        struct findings *f)
{
    const struct bytes organiser = rules_party_in_role(law_today(law), bytes_text("organiser"));
    if (dropped->count == 0 || !bytes_equal(organiser, bytes_text(owner))) {
        return err_ok();
    }
    TRY(law_compile(law));
    if (!meter_needs_apply_to(law)) {
        return err_ok();
    }
    struct law_parties former_organisers;
    TRY(law_predecessors(law, organiser, &former_organisers));
    struct meter_needs needs;
    err e = meter_needs_read(law, &needs);
    if (!failed(e)) {
        e = check_each(&needs, dropped, &former_organisers, f);
    }
    meter_needs_done(&needs);
    return e;
}

static bool has_name(const struct person *p)
{
    return p->cells[PEOPLE_NAME][0] != '\0';
}

err needed_people_compare(struct law *law, const char *owner, const struct people *before,
                          const struct people *after, struct findings *f)
{
    struct people dropped;
    people_init(&dropped);
    for (size_t i = 0; i < before->count; i++) {
        const struct person *was = &before->list[i];
        const struct person *is = people_find(after, was->cells[PEOPLE_PARTY]);
        if (is == NULL || (has_name(was) && !has_name(is))) {
            people_add(&dropped, was);
        }
    }
    const err e = needed_people_check(law, owner, &dropped, f);
    people_done(&dropped);
    return e;
}
