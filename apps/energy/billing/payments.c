#include "apps/energy/billing/payments.h"

#include "apps/common/people/contacts.h"
#include "apps/energy/billing/bill_source.h"
#include "base/require.h"
#include "rules/host/lookup.h"

struct reader {
    const struct payment_query *query;
    struct arena *arena;
    struct bytes tax_office;
    struct payments found;
};

static void on_entry(void *ctx, struct table_row *row)
{
    struct reader *r = ctx;
    const char *party = field_text(row, "who");
    const int32_t day = field_day(row, "booked");
    if (day < r->query->first || day >= r->query->end ||
        !option_selects(&r->query->options->members, party)) {
        return;
    }
    r->found.list = source_grow(r->arena, r->found.list, r->found.count, sizeof *r->found.list);
    r->found.list[r->found.count++] = (struct journal_payment){
        .party = arena_text(r->arena, bytes_text(party)),
        .name = contacts_find(r->query->people, party, r->arena).name,
        .reference = arena_text(r->arena, bytes_text(field_text(row, "ref"))),
        .day = day,
        .cents = field_money(row, "amount"),
        .is_vat = bytes_equal(r->tax_office, bytes_text(party))};
}

err payments_read(struct law *law, const struct payment_query *query, struct bill_month *month,
                  struct payments *ret)
{
    require(query->first < query->end);
    const struct rules_program *program = law->programs[0];
    struct bill_source source = {
        .session = law->session, .month = month, .newest = program, .local = query->options->local};
    struct reader r = {.query = query,
                       .arena = &month->arena,
                       .tax_office = rules_party_in_role(law_today(law), bytes_text("tax_office"))};
    const struct table_scan scan = {program, "bank_entry", NULL, ROWS_OPTIONAL, on_entry, &r};
    TRY(source_read(&source, &scan));
    *ret = r.found;
    return err_ok();
}
