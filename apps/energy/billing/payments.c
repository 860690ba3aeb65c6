#include "apps/energy/billing/payments.h"

#include <stdlib.h>

#include "apps/common/people/contacts.h"
#include "apps/energy/billing/bill_source.h"
#include "base/require.h"
#include "rules/host/lookup.h"

struct reader {
    const struct payment_query *query;
    struct arena *arena;
    struct payment_roles roles;
    struct map ordered; /* the references of booked orders */
    struct payments found;
};

/* ---- roles ---- */

static err read_holders(struct law *law, const char *role, struct law_parties *ret)
{
    const struct bytes holder = rules_party_in_role(law_today(law), bytes_text(role));
    TRY(law_predecessors(law, holder, ret));
    require(ret->count < LAW_VERSIONS_MAX); /* one of the versions is today's */
    ret->names[ret->count++] = holder;
    return err_ok();
}

err payments_read_roles(struct law *law, struct payment_roles *ret)
{
    TRY(read_holders(law, "organiser", &ret->community));
    return read_holders(law, "tax_office", &ret->tax_office);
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

enum journal_role payments_role(const struct payment_roles *roles, const char *party)
{
    if (includes(&roles->tax_office, party)) {
        return ROLE_TAX_OFFICE;
    }
    return includes(&roles->community, party) ? ROLE_COMMUNITY : ROLE_MEMBER;
}

/* ---- returns ---- */

/* On one day, an order precedes its return, and REF precedes its correction REF#u1. */
static int by_party_and_day(const void *left, const void *right)
{
    const struct journal_payment *a = left;
    const struct journal_payment *b = right;
    if (strcmp(a->party, b->party) != 0) {
        return strcmp(a->party, b->party);
    }
    if (a->day != b->day) {
        return a->day < b->day ? -1 : 1;
    }
    return a->ordered != b->ordered ? b->ordered - a->ordered : strcmp(a->reference, b->reference);
}

void payments_find_reversals(struct payments all)
{
    if (all.count == 0) {
        return;
    }
    qsort(all.list, all.count, sizeof *all.list, by_party_and_day);
    const struct journal_payment *end = all.list + all.count;
    for (struct journal_payment *p = all.list; p < end; p++) {
        if (!p->undone || p->reversal) {
            continue;
        }
        for (struct journal_payment *q = p + 1; q < end && strcmp(q->party, p->party) == 0; q++) {
            if (q->undone && !q->reversal && !q->ordered && q->cents == -p->cents) {
                q->reversal = true;
                q->ordered = p->ordered;
                break;
            }
        }
    }
}

/* ---- rows ---- */

static void on_item(void *ctx, struct table_row *row)
{
    struct reader *r = ctx;
    if (field_has(row, "ref")) {
        (void)map_put(&r->ordered, bytes_text(field_text(row, "ref")), r);
    }
}

static void on_entry(void *ctx, struct table_row *row)
{
    struct reader *r = ctx;
    if (!option_selects(&r->query->options->members, field_text(row, "who"))) {
        return;
    }
    const char *party = arena_text(r->arena, bytes_text(field_text(row, "who")));
    const struct bytes reference = bytes_text(field_text(row, "ref"));
    r->found.list = source_grow(r->arena, r->found.list, r->found.count, sizeof *r->found.list);
    r->found.list[r->found.count++] =
        (struct journal_payment){.party = party,
                                 .name = contacts_find(r->query->people, party, r->arena).name,
                                 .reference = arena_text(r->arena, reference),
                                 .role = payments_role(&r->roles, party),
                                 .day = field_day(row, "booked"),
                                 .cents = field_money(row, "amount"),
                                 .ordered = map_get(&r->ordered, reference) != NULL,
                                 .undone = field_true(row, "undone")};
}

static err read_tables(struct law *law, struct reader *r, struct bill_month *month)
{
    const struct rules_program *program = law->programs[0];
    struct bill_source source = {.session = law->session,
                                 .month = month,
                                 .newest = program,
                                 .local = r->query->options->local};
    const struct table_scan items = {program, "bank_item", NULL, ROWS_OPTIONAL, on_item, r};
    const struct table_scan entries = {program, "bank_entry", NULL, ROWS_OPTIONAL, on_entry, r};
    TRY(payments_read_roles(law, &r->roles));
    TRY(source_read(&source, &items));
    return source_read(&source, &entries);
}

err payments_read(struct law *law, const struct payment_query *query, struct bill_month *month,
                  struct payments *ret)
{
    require(query->first < query->end);
    struct reader r = {.query = query, .arena = &month->arena};
    const err e = read_tables(law, &r, month);
    map_done(&r.ordered);
    TRY(e);
    payments_find_reversals(r.found);
    *ret = (struct payments){.list = r.found.list};
    for (size_t i = 0; i < r.found.count; i++) {
        if (r.found.list[i].day >= query->first && r.found.list[i].day < query->end) {
            ret->list[ret->count++] = r.found.list[i];
        }
    }
    return err_ok();
}
