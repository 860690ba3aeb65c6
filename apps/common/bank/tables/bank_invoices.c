#include "apps/common/bank/tables/bank_invoices.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "input/figures.h"
#include "input/json_access.h"

enum { GROWTH = 1024, SKIPPED_DOCUMENTS_MAX = 64 };

/* One party's side of a document. Each party has a list of them, newest first. */
struct item {
    const struct bank_invoice *invoice;
    int64_t owed_cents;
    struct item *older;
};

struct reader {
    struct bank_invoices *invoices;
    size_t payer_key, seller_key, side_key, period_key;
    bool as_seller; /* settings.only is looked for among the sellers */
};

static struct bytes field_text(const json_t *row, const char *name)
{
    return session_text(json_get_text_or_null(row, name));
}

static void append(struct bank_invoices *all, struct bank_invoice one)
{
    if (all->count % GROWTH == 0) {
        all->list = mem_resize(all->list, all->count + GROWTH, sizeof one);
    }
    all->list[all->count++] = one;
}

static int64_t cents_if(const json_t *row, const char *name)
{
    int64_t cents = 0;
    return bank_tables_cents(json_object_get(row, name), &cents) ? cents : 0;
}

/* A row of doc_head. */
static err take_document(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct bytes kind = field_text(row, "kind");
    const bool is_invoice =
        bytes_equal(kind, bytes_text("invoice")) || bytes_equal(kind, bytes_text("credit_note"));
    const int64_t cents = cents_if(row, "net") + cents_if(row, "tax") - cents_if(row, "paid");
    struct bank_invoice one = {
        .number = arena_text(&b->arena, session_text(json_string_value(json_array_get(key, 0)))),
        .reference = arena_text(&b->arena, field_text(row, "reference")),
        .payer = arena_text(&b->arena, field_text(row, "who")),
        .cents = cents};
    if (is_invoice && rules_day_parse(field_text(row, "issued"), &one.issued)) {
        if (!rules_day_parse(field_text(row, "due"), &one.due)) {
            one.due = one.issued;
        }
        append(((const struct reader *)ctx)->invoices, one);
    }
    return err_ok();
}

static err take_invoice(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct reader *r = ctx;
    struct bank_invoices *all = r->invoices;
    const char *seller = json_string_value(json_array_get(key, r->seller_key));
    const char *side = json_string_value(json_array_get(key, r->side_key));
    const char *party =
        arena_text(&b->arena, session_text(json_string_value(json_array_get(key, r->payer_key))));
    if (r->as_seller && strcmp(party, b->settings.only) == 0) {
        return err_ok(); /* it was read as hers already */
    }
    struct bank_invoice one = {.number = arena_text(&b->arena, field_text(row, "number"))};
    if (!bank_tables_cents(json_object_get(row, "gross"), &one.cents) ||
        !rules_day_parse(field_text(row, "due"), &one.due)) {
        return err_ok(); /* not an invoice in euros */
    }
    (void)rules_day_parse(field_text(row, "issued"), &one.issued); /* optional */
    (void)rules_day_parse(session_text(json_string_value(json_array_get(key, r->period_key))),
                          &one.period);
    one.corrects = json_object_get(row, "cites") != NULL;
    if (side != NULL && strcmp(side, "made") == 0) {
        one.payee = party;
    } else {
        one.payer = party;
        one.payee = seller == NULL ? NULL : arena_text(&b->arena, bytes_text(seller));
    }
    append(all, one);
    return err_ok();
}

/* Rows have only the day of issue. On one day, periods are billed in their order, and then
 * corrected. The documents of one closing are equal. */
static bool is_newer(const struct bank_invoice *a, const struct bank_invoice *b)
{
    if (a->issued != b->issued) {
        return a->issued > b->issued;
    }
    return a->corrects != b->corrects ? a->corrects : a->period > b->period;
}

static void post(struct bank_invoices *all, const char *party, struct item item, struct arena *a)
{
    if (party == NULL || item.invoice->number[0] == '\0') {
        return;
    }
    struct item *newest = map_get(&all->by_party, bytes_text(party));
    struct item **place = &newest;
    while (*place != NULL && is_newer((*place)->invoice, item.invoice)) {
        place = &(*place)->older;
    }
    item.older = *place;
    *place = arena_new(a, 1, sizeof item);
    **place = item;
    (void)map_put(&all->by_party, bytes_text(party), newest);
}

static void post_all(struct bank_invoices *all, bool of_organiser, struct arena *a)
{
    for (size_t i = 0; i < all->count; i++) {
        const struct bank_invoice *one = &all->list[i];
        if ((one->payer == NULL || one->payee == NULL) == of_organiser) {
            post(all, one->payer, (struct item){one, one->cents, NULL}, a);
            post(all, one->payee, (struct item){one, -one->cents, NULL}, a);
        }
    }
}

/* A producer has many sales, and owes only on those that were corrected downwards. */
static err query_hers(struct bank_tables *b, struct rows_request q, const char *table,
                      struct reader *r)
{
    const struct bytes name = bytes_text(table);
    const char *payer = bank_schema_key(&b->schema, name, "payer") != SIZE_MAX ? "payer" : "who";
    const char *seller =
        bank_schema_key(&b->schema, name, "seller") != SIZE_MAX ? "seller" : "producer";
    const char *only = b->settings.only;
    TRY(bank_tables_query(b, bank_tables_where(b, q, payer, ROW_ONE_OF, only), take_invoice, r));
    if (r->seller_key == SIZE_MAX) {
        return err_ok();
    }
    r->as_seller = true;
    q = bank_tables_where(b, q, seller, ROW_ONE_OF, only);
    return bank_tables_query(b, bank_tables_where(b, q, "gross", ROW_BELOW, "0.00 EUR"),
                             take_invoice, r);
}

static err query(struct bank_tables *b, struct rows_request q, const char *table, struct reader *r)
{
    const char *only = b->settings.only;
    if (strcmp(table, "doc_head") == 0) {
        if (only != NULL) {
            q = bank_tables_where(b, q, "who", ROW_ONE_OF, only);
        }
        return bank_tables_query(b, q, take_document, r);
    }
    return only == NULL ? bank_tables_query(b, q, take_invoice, r) : query_hers(b, q, table, r);
}

err bank_invoices_read(struct bank_tables *b, bool all, struct bank_invoices *ret)
{
    const struct rules_program *p = b->schema.program;
    *ret = (struct bank_invoices){0};
    map_init(&ret->by_party, 0, 0);
    for (size_t i = 0; i < rules_program_facts(p)->table_count; i++) {
        const struct rules_table_facts *t = rules_program_table(p, i);
        struct reader r = {.invoices = ret};
        const bool is_interface = bytes_equal(t->name, bytes_text("doc_head"));
        if (!bytes_equal(t->owner, bytes_text(b->law.name)) ||
            (!is_interface && !bank_schema_payer_key(&b->schema, t->name, &r.payer_key))) {
            continue;
        }
        r.seller_key = bank_schema_key(&b->schema, t->name, "seller");
        if (r.seller_key == SIZE_MAX) {
            r.seller_key = bank_schema_key(&b->schema, t->name, "producer");
        }
        r.side_key = bank_schema_key(&b->schema, t->name, "side");
        r.period_key = bank_schema_key(&b->schema, t->name, "period");
        const char *table = arena_text(&b->arena, t->name);
        const char *date = bank_schema_has_date(&b->schema, table, "issued") ? "issued" : "due";
        struct rows_request q = bank_tables_rows_of(b->law.name, table);
        if (!all && bank_schema_has_date(&b->schema, table, date)) {
            q = bank_window_since(b, q, date);
        }
        const err e = query(b, q, table, &r);
        if (failed(e) && !session_is_hidden(&b->session, e)) {
            return e;
        }
    }
    /* The organiser's own document is the last of its closing, and has announced the debit. So it
     * is cited first, before the text is full. */
    post_all(ret, false, &b->arena);
    post_all(ret, true, &b->arena);
    return err_ok();
}

/* ---- charges ---- */

static void charge(struct bank_invoices *all, const char *party, struct bank_charge one,
                   struct arena *a)
{
    if (party == NULL) {
        return;
    }
    struct bank_charge *last = map_get(&all->charges, bytes_text(party));
    struct bank_charge **place = &last;
    while (*place != NULL && (*place)->due > one.due) {
        place = &(*place)->earlier;
    }
    one.earlier = *place;
    *place = arena_new(a, 1, sizeof one);
    **place = one;
    (void)map_put(&all->charges, bytes_text(party), last);
}

/* A row of `adjustment` or `deposit` in a community. */
static err take_charge(struct bank_tables *b, void *all, const json_t *key, const json_t *row)
{
    struct bank_charge one = {.cents = cents_if(row, "owed") + cents_if(row, "change"),
                              .issued = NO_DAY};
    if (one.cents > 0 && rules_day_parse(field_text(row, "due"), &one.due)) {
        charge(all, json_string_value(json_array_get(key, 0)), one, &b->arena);
    }
    return err_ok();
}

err bank_invoices_read_with_charges(struct bank_tables *b, struct bank_invoices *ret)
{
    static const char *const TABLES[] = {"adjustment", "deposit"};
    const struct bytes only = session_text(b->settings.only);
    TRY(bank_invoices_read(b, false, ret));
    ret->is_read = true;
    for (size_t i = 0; i < ret->count; i++) {
        const struct bank_invoice *in = &ret->list[i];
        charge(ret, in->payer, (struct bank_charge){in->cents, in->issued, in->due, NULL},
               &b->arena);
        charge(ret, in->payee, (struct bank_charge){-in->cents, in->issued, in->due, NULL},
               &b->arena);
    }
    for (size_t i = 0; i < sizeof TABLES / sizeof *TABLES; i++) {
        if (bank_schema_table(&b->schema, TABLES[i]) != NULL &&
            bank_schema_key(&b->schema, bytes_text(TABLES[i]), "who") == 0) {
            struct rows_request q = bank_tables_rows_of(b->law.name, TABLES[i]);
            q.keys = &only;
            q.key_count = only.size > 0;
            const err e = bank_tables_query(b, q, take_charge, ret);
            if (!session_is_hidden(&b->session, e)) {
                TRY(e);
            }
        }
    }
    return err_ok();
}

const struct bank_charge *bank_invoices_charges(const struct bank_invoices *invoices,
                                                const char *party)
{
    return map_get(&invoices->charges, bytes_text(party));
}

/* ---- remittance texts ---- */

/* Consecutive items; `end` is not included. */
struct run {
    const struct item *first, *end;
};

/* Contracts keep balances, not open items. An order settles the latest documents that add up to it,
 * which after a return need not be the newest. Failing that, payments count against the oldest. */
static struct run find_settled(const struct item *newest, int64_t cents)
{
    const struct item *first = newest;
    for (size_t i = 0; first != NULL && i < SKIPPED_DOCUMENTS_MAX; i++, first = first->older) {
        int64_t sum = 0;
        for (const struct item *p = first; p != NULL; p = p->older) {
            sum += p->owed_cents;
            if (sum == cents) {
                return (struct run){first, p->older};
            }
        }
    }
    int64_t covered = 0;
    for (const struct item *p = newest; p != NULL; p = p->older) {
        covered += cents > 0 ? p->owed_cents : -p->owed_cents;
        const bool ends_closing = p->older == NULL || is_newer(p->invoice, p->older->invoice);
        if (ends_closing && covered >= llabs(cents)) {
            return (struct run){newest, p->older};
        }
    }
    return (struct run){covered > 0 ? newest : NULL, NULL};
}

void bank_invoices_cite(const struct bank_invoices *invoices, const struct match_order *order,
                        int32_t day, char text[SEPA_TEXT_SIZE])
{
    static const char MORE[] = " ...";
    const struct item *newest = map_get(&invoices->by_party, bytes_text(order->who));
    while (newest != NULL && newest->invoice->issued > day) {
        newest = newest->older;
    }
    const struct run run = find_settled(newest, order->cents);
    for (const struct item *p = run.first; p != NULL && p != run.end; p = p->older) {
        const size_t used = strlen(text);
        const size_t room = SEPA_TEXT_SIZE - used;
        const char *number = p->invoice->number;
        if (1 + strlen(number) + sizeof MORE > room) {
            snprintf(text + used, room, "%s", room < sizeof MORE ? "" : MORE);
            return;
        }
        snprintf(text + used, room, " %s", number);
    }
}

void bank_invoices_done(struct bank_invoices *invoices)
{
    free(invoices->list);
    map_done(&invoices->by_party);
    map_done(&invoices->charges);
    *invoices = (struct bank_invoices){0};
}
