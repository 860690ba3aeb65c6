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
    struct map late;    /* by reference, the day on which an entry counts: int32_t */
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
    if (a->days_late != b->days_late) {
        return a->days_late > b->days_late ? -1 : 1;
    }
    return a->ordered != b->ordered ? b->ordered - a->ordered : strcmp(a->reference, b->reference);
}

static void mark_linked_reversals(struct payments all)
{
    struct map originals = {0};
    for (struct journal_payment *p = all.list; p < all.list + all.count; p++) {
        if (p->undone_by != NULL) {
            (void)map_put(&originals, bytes_text(p->undone_by), p);
        }
    }
    for (struct journal_payment *q = all.list; q < all.list + all.count; q++) {
        const struct journal_payment *p = map_get(&originals, bytes_text(q->reference));
        if (p != NULL) {
            q->reversal = true;
            q->ordered = p->ordered;
        }
    }
    map_done(&originals);
}

static bool is_unlinked(const struct journal_payment *p)
{
    return p->undone && !p->reversal && p->undone_by == NULL;
}

void payments_find_reversals(struct payments all)
{
    if (all.count == 0) {
        return;
    }
    qsort(all.list, all.count, sizeof *all.list, by_party_and_day);
    mark_linked_reversals(all);
    const struct journal_payment *end = all.list + all.count;
    for (struct journal_payment *p = all.list; p < end; p++) {
        if (!is_unlinked(p)) {
            continue;
        }
        for (struct journal_payment *q = p + 1; q < end && strcmp(q->party, p->party) == 0; q++) {
            if (is_unlinked(q) && !q->ordered && q->cents == -p->cents) {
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

static void on_late(void *ctx, struct table_row *row)
{
    struct reader *r = ctx;
    int32_t *day = arena_new(r->arena, 1, sizeof *day);
    *day = field_day(row, "counts_on");
    (void)map_put(&r->late, bytes_text(field_text(row, "ref")), day);
}

static void on_entry(void *ctx, struct table_row *row)
{
    struct reader *r = ctx;
    if (!option_selects(&r->query->options->members, field_text(row, "who"))) {
        return;
    }
    const char *party = arena_text(r->arena, bytes_text(field_text(row, "who")));
    const struct bytes reference = bytes_text(field_text(row, "ref"));
    const int32_t booked = field_day(row, "booked");
    const int32_t *counts_on = map_get(&r->late, reference);
    const int32_t day = counts_on != NULL && *counts_on > booked ? *counts_on : booked;
    const char *undone_by = field_has(row, "undone_by")
                                ? arena_text(r->arena, bytes_text(field_text(row, "undone_by")))
                                : NULL;
    r->found.list = source_grow(r->arena, r->found.list, r->found.count, sizeof *r->found.list);
    r->found.list[r->found.count++] =
        (struct journal_payment){.party = party,
                                 .name = contacts_find(r->query->people, party, r->arena).name,
                                 .reference = arena_text(r->arena, reference),
                                 .role = payments_role(&r->roles, party),
                                 .undone_by = undone_by,
                                 .day = day,
                                 .days_late = day - booked,
                                 .cents = field_money(row, "amount"),
                                 .ordered = map_get(&r->ordered, reference) != NULL,
                                 .undone = field_true(row, "undone")};
}

static err read_tables(struct law *law, struct reader *r)
{
    const struct rules_program *program = law->programs[0];
    struct bill_source source = {
        .session = law->session, .newest = program, .local = r->query->options->local};
    const struct table_scan items = {program, "bank_item", NULL, ROWS_OPTIONAL, on_item, r};
    const struct table_scan entries = {program, "bank_entry", NULL, ROWS_OPTIONAL, on_entry, r};
    TRY(payments_read_roles(law, &r->roles));
    TRY(source_read(&source, &items));
    if (program_has_field(program, "bank_late", "counts_on")) {
        TRY(source_read(
            &source, &(struct table_scan){program, "bank_late", NULL, ROWS_OPTIONAL, on_late, r}));
    }
    return source_read(&source, &entries);
}

err payments_read(struct law *law, const struct payment_query *query, struct arena *a,
                  struct payments *ret)
{
    require(query->first < query->end);
    struct reader r = {.query = query, .arena = a};
    const err e = read_tables(law, &r);
    map_done(&r.ordered);
    map_done(&r.late);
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
