/* The dues of a contract that keeps accounts by party. As in `bank export`, the contract itself
 * says what it would order: its bank_order is tried for her. */
#include "apps/common/bank/export/bank_export.h"
#include "apps/common/dues/dues_run.h"
#include "base/limits.h"
#include "base/require.h"
#include "base/scoped.h"
#include "clients/core/rows.h"
#include "clients/core/state_cache.h"
#include "input/json_access.h"
#include "proto/service.h"

/* What bank_order does for her in one direction. */
struct trial {
    int64_t ordered, too_small, withheld;
};

static err take_trial(struct bank_tables *b, const struct rules_out *out, struct arena *a,
                      struct trial *ret)
{
    TRY(bank_export_check_trial(b, out));
    for (size_t i = 0; i < out->row_count; i++) {
        struct match_order item;
        TRY(bank_export_tried_item(b, &out->rows[i], a, &item));
        ret->ordered += item.cents;
    }
    for (const struct rules_emit *emit = out->emits; emit < out->emits + out->emit_count; emit++) {
        json_auto_t *fields = json_loadb((const char *)emit->json.data, emit->json.size, 0, NULL);
        const char *why = json_get_text_or_null(fields, "why");
        int64_t cents = 0;
        if (bytes_equal(emit->name, bytes_text("order_waits")) && why != NULL &&
            bank_tables_cents(json_object_get(fields, "amount"), &cents)) {
            *(strcmp(why, "minimum") == 0 ? &ret->too_small : &ret->withheld) += cents;
        }
    }
    return err_ok();
}

static err try_order(struct dues *d, const char *party, bool collects, struct trial *ret)
{
    struct bank_tables *b = &d->tables;
    *ret = (struct trial){0};
    if (!(collects ? b->schema.collects : b->schema.pays)) {
        return err_ok();
    }
    if (d->mirror == NULL) {
        d->mirror = state_cache_new(&b->session, b->law.programs[0]);
        state_cache_use_visible(d->mirror, d->request.only != NULL ? 1 : PAGE_SIZE_MAX,
                                b->settings.local);
    }
    json_auto_t *args = json_pack("{s:s,s:s,s:s,s:[s]}", "batch", BANK_TRIAL_BATCH, "way",
                                  collects ? "collect" : "pay", "due",
                                  bank_tables_day(b, d->request.today), "whom", party);
    struct law_event typed;
    struct rules_out out = {0};
    SCOPED(arena) scratch = arena_empty(RULES_APPLY_ARENA_MAX);
    TRY(bank_tables_type(b, "bank_order", args, &typed));
    TRY(state_cache_try(d->mirror, &b->law, &typed, &scratch, &out));
    return take_trial(b, &out, &scratch, ret);
}

/* ---- her balance ---- */

/* The account families of the bundled contracts: credit first, then where debts may be kept. A
 * contract with other names owes and is owed only what it would order. */
enum { FAMILIES_MAX = 4 };
static const char *const FAMILIES[][FAMILIES_MAX] = {
    {"payable", "receivable", "arrears", "debt"}, {"ap", "ar"}, {"wallet"}};

static bool has_family(const struct bank_tables *b, const char *name)
{
    for (size_t i = 0; name != NULL && bank_schema_party_family(&b->schema, i).size > 0; i++) {
        if (bytes_equal(bank_schema_party_family(&b->schema, i), bytes_text(name))) {
            return true;
        }
    }
    return false;
}

static err add_balance(struct bank_tables *b, const char *family, const char *party, int64_t *sum,
                       bool *known)
{
    struct session *s = &b->session;
    const char *place = arena_printf(&s->arena, "%s[\"%s\"]", family, party);
    const struct balance_request request = {
        .account = {.contract = bytes_text(b->law.name), .place = bytes_text(place)},
        .local = b->settings.local};
    struct balance_reply *reply = NULL;
    struct bytes answer;
    buf_clear(&s->request);
    balance_request_encode(&request, &s->request);
    TRY(session_ask(s, METHOD_BALANCE, &answer));
    TRY(balance_reply_decode(answer, &s->arena, &reply, &s->why));
    if (bytes_equal(reply->measure, bytes_text("EUR"))) {
        *sum += reply->quanta;
        *known = true;
    }
    return err_ok();
}

static err read_balance(struct bank_tables *b, const char *party, int64_t *sum, bool *known)
{
    for (size_t i = 0; i < sizeof FAMILIES / sizeof *FAMILIES && !*known; i++) {
        for (size_t k = 0; k < FAMILIES_MAX && has_family(b, FAMILIES[i][0]); k++) {
            if (has_family(b, FAMILIES[i][k])) {
                TRY(add_balance(b, FAMILIES[i][k], party, sum, known));
            }
        }
    }
    return err_ok();
}

/* ---- due dates ---- */

/* Payments cover the oldest charges first, so the debt is that of the newest. */
static void date_debt(const struct dues *d, const struct bank_charge *newest, int64_t cents,
                      struct arena *a, struct dues_debt *debt)
{
    size_t room = 1;
    for (const struct bank_charge *c = newest; c != NULL; c = c->earlier) {
        room++;
    }
    struct dues_part *part = (struct dues_part *)arena_new(a, room, sizeof *part) + room;
    for (const struct bank_charge *c = newest; c != NULL && cents > 0; c = c->earlier) {
        if (c->cents > 0) {
            *--part = (struct dues_part){c->cents < cents ? c->cents : cents, c->due,
                                         c->due < d->request.today};
            debt->billed = c->issued != NO_DAY && c->issued < c->due ? c->issued : c->due;
            cents -= part->cents;
            debt->count++;
        }
    }
    if (cents > 0) { /* where every charge has a term, this is older than them all */
        *--part = (struct dues_part){cents, NO_DAY, bank_tables_has(&d->tables, "charged")};
        debt->billed = NO_DAY;
        debt->count++;
    }
    debt->parts = part;
}

/* A reminder from before the debt was overdue is about another one. */
static err read_reminder(struct bank_tables *b, const char *party, struct dues_debt *debt)
{
    if (debt->count == 0 || !debt->parts->overdue ||
        !program_has_field(b->schema.program, "reminder", "pay_by") ||
        bank_schema_key(&b->schema, bytes_text("reminder"), "who") != 0 ||
        bank_schema_key(&b->schema, bytes_text("reminder"), "day") != 1) {
        return err_ok();
    }
    const struct bytes key = bytes_text(party);
    struct rows_query query = {.request = bank_tables_rows_of(b->law.name, "reminder"),
                               .table = bank_schema_table(&b->schema, "reminder"),
                               .view = ROWS_OPTIONAL};
    query.request.keys = &key;
    query.request.key_count = 1;
    query.request.local = b->settings.local;
    struct rows rows;
    rows_open(&rows, &b->session, &query);
    while (rows_next(&rows)) {
        if (field_day(&rows.row, "day") > debt->parts->due) {
            debt->pay_by = field_day(&rows.row, "pay_by");
        }
    }
    return rows_close(&rows);
}

static err read_charges(struct dues *d, const char *party, struct dues_case *c,
                        const struct bank_charge **ret)
{
    if (!d->invoices.is_read) {
        TRY(bank_invoices_read_with_charges(&d->tables, &d->invoices));
    }
    *ret = bank_invoices_charges(&d->invoices, party);
    for (const struct bank_charge *one = *ret; one != NULL; one = one->earlier) {
        if (one->issued > c->last_issued) {
            c->last_issued = one->issued;
        }
    }
    return err_ok();
}

/* ---- the case ---- */

static enum payment_reason reason_for_rest(const struct dues_case *c, const struct trial *payout)
{
    if (c->open > dues_planned(c) || payout->withheld > 0) {
        return PAYMENT_WITHHELD;
    }
    if (payout->too_small > 0) {
        return PAYMENT_MINIMUM;
    }
    for (size_t i = 0; i < c->count; i++) {
        if (c->payments[i].ordered && c->payments[i].cents > 0) {
            return PAYMENT_OVERPAID;
        }
    }
    return PAYMENT_KEPT;
}

/* After its orders. An ordered payout has left her account already; an ordered debit has not. */
static int64_t open_by_balance(const struct dues_case *c, int64_t balance)
{
    int64_t open = -balance;
    for (size_t i = 0; i < c->count; i++) {
        open += c->payments[i].cents < 0 ? c->payments[i].cents : 0;
    }
    return open;
}

err dues_read_account(struct dues *d, const char *party, struct arena *a, struct dues_cases *ret)
{
    struct bank_tables *b = &d->tables;
    struct dues_case *c = arena_new(a, 1, sizeof *c);
    const struct bank_charge *charges = NULL;
    struct trial debit;
    struct trial payout;
    int64_t balance = 0;
    bool knows_balance = false;
    c->id = c->reference = arena_text(a, bytes_text(party));
    c->last_issued = NO_DAY;
    *ret = (struct dues_cases){c, 1};
    TRY(read_balance(b, party, &balance, &knows_balance));
    TRY(try_order(d, party, true, &debit));
    TRY(try_order(d, party, false, &payout));
    TRY(dues_add_orders(d, party, a, c));
    TRY(read_charges(d, party, c, &charges));

    int64_t owed = debit.ordered + debit.too_small;
    c->open = knows_balance
                  ? open_by_balance(c, balance)
                  : dues_planned(c) + owed - payout.ordered - payout.too_small - payout.withheld;
    if (!b->schema.collects) {
        owed = c->open - dues_planned(c) + payout.ordered;
    }
    struct dues_debt debt = {.in_one_debit = true,
                             .smallest_debit = debit.too_small > 0 ? INT64_MAX : 0,
                             .pay_by = NO_DAY};
    date_debt(d, charges, owed, a, &debt);
    TRY(read_reminder(b, party, &debt));
    TRY(dues_add_debt(d, party, &debt, a, c));
    TRY(dues_add_payout(d, party, payout.ordered, a, c));
    dues_carry_rest(c, reason_for_rest(c, &payout), a);
    require(dues_planned(c) == c->open);
    return err_ok();
}
