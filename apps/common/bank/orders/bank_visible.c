#include "apps/common/bank/orders/bank_visible.h"

#include "apps/common/bank/orders/bank_old_ids.h"
#include "apps/common/bank/orders/bank_returns.h"
#include "base/mem.h"
#include "input/figures.h"
#include "rules/model/civil.h"

enum { SECONDS_PER_DAY = 86400, NAME_DIGITS = 6 };

/* ---- orders ---- */

static err take_asked(struct bank_tables *b, void *cents, const json_t *key, const json_t *row)
{
    (void)bank_tables_cents(json_object_get(row, "amount"), cents);
    return err_ok();
}

static err query_key(struct bank_tables *b, const char *table, const char *first_key,
                     bank_tables_on_row *take, void *ctx)
{
    const struct bytes key = bytes_text(first_key);
    struct rows_request q = bank_tables_rows_of(b->law.name, table);
    q.keys = &key;
    q.key_count = 1;
    return bank_tables_has(b, table) ? bank_tables_query(b, q, take, ctx) : err_ok();
}

/* `bank export` names a batch DD or CT and YYMMDD. Otherwise `bank_asked` tells the way. */
static err guess_batch(struct bank_tables *b, const struct match_order *o,
                       struct bank_tables_batch *ret)
{
    const char *name = o->batch;
    *ret = (struct bank_tables_batch){.name = name, .due = NO_DAY, .is_guessed = true};
    if ((strncmp(name, "DD", 2) == 0 || strncmp(name, "CT", 2) == 0) &&
        strspn(name + 2, "0123456789") == NAME_DIGITS) {
        const char *day = arena_printf(&b->arena, "20%.2s-%.2s-%.2s", name + 2, name + 4, name + 6);
        if (rules_day_parse(bytes_text(day), &ret->due)) {
            ret->collects = name[0] == 'D';
            ret->made_s = (int64_t)ret->due * SECONDS_PER_DAY;
            return err_ok();
        }
    }
    int64_t asked = 0;
    TRY(query_key(b, "bank_asked", o->who, take_asked, &asked));
    ret->due = NO_DAY;
    ret->collects = asked >= o->cents;
    return err_ok();
}

/* The orders of a batch come together. */
static err find_batch(struct bank_tables *b, const struct match_order *o,
                      struct bank_tables_batch **ret)
{
    for (size_t i = b->batch_count; i-- > 0;) {
        *ret = &b->batches[i];
        if (strcmp((*ret)->name, o->batch) == 0 &&
            ((*ret)->count == 0 || (*ret)->first + (*ret)->count == b->order_count)) {
            return err_ok();
        }
    }
    b->batches = mem_resize(b->batches, b->batch_count + 1, sizeof *b->batches);
    *ret = &b->batches[b->batch_count++];
    return guess_batch(b, o, *ret);
}

static err take_order(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    struct match_order o;
    struct bank_tables_batch *batch = NULL;
    TRY(bank_tables_item(b, key, row, &o));
    char *name = arena_text(&b->arena, bytes_text(o.batch));
    o.no = bank_tables_cut_part(name) * BANK_PART_ORDERS_MAX;
    o.part = o.batch;
    o.batch = name;
    o.id = "";
    TRY(find_batch(b, &o, &batch));
    if (batch->count++ == 0) {
        batch->first = b->order_count;
    }
    o.due = batch->due;
    if (!batch->collects) {
        o.cents = -o.cents;
    }
    bank_tables_append_order(b, o);
    return err_ok();
}

static err read_orders(struct bank_tables *b)
{
    struct rows_request q = bank_tables_rows_of(b->law.name, "bank_item");
    TRY(bank_tables_read_batches(b));
    if (b->settings.only != NULL) {
        q = bank_tables_where(b, q, b->schema.who_is_party ? "who" : "holder", ROW_ONE_OF,
                              b->settings.only);
    }
    return bank_tables_query(b, q, take_order, NULL);
}

/* ---- returns ---- */

static err take_undone(struct bank_tables *b, void *who, const json_t *key, const json_t *row)
{
    struct match_booking one;
    TRY(bank_tables_booking(b, key, row, &one));
    if (one.undone && (who == NULL || strcmp(one.who, who) == 0)) {
        bank_tables_append_booking(b, one);
    }
    return err_ok();
}

/* Only undone bookings matter to a history. */
static err read_undone(struct bank_tables *b)
{
    const struct rows_request all = bank_tables_rows_of(b->law.name, "bank_entry");
    b->booking_count = 0;
    if (b->settings.only == NULL) {
        return bank_tables_query(b, all, take_undone, NULL);
    }
    struct map seen = {0};
    err e = err_ok();
    for (size_t i = 0; i < b->order_count && !failed(e); i++) {
        char *who = arena_text(&b->arena, bytes_text(b->orders[i].who));
        if (b->orders[i].state == MATCH_BOOKED && map_put(&seen, bytes_text(who), b) == NULL) {
            e = bank_tables_query(b, bank_tables_where(b, all, "who", ROW_ONE_OF, who), take_undone,
                                  who);
        }
    }
    map_done(&seen);
    return e;
}

/* ---- ids ---- */

struct counting {
    const char *who;
    uint32_t seen, place;
};

static err count_order(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    struct counting *c = ctx;
    c->seen++;
    if (bytes_equal(session_text(json_string_value(json_array_get(key, 1))), bytes_text(c->who))) {
        c->place = c->seen;
    }
    return err_ok();
}

/* By counting the batch's orders, if the profile sees them all; or else from its archived file. */
static err identify(struct bank_tables *b, struct archive *archive, struct match_order *o)
{
    struct counting counting = {.who = o->who};
    if (bank_tables_batch(b, o->batch)->has_issued_ids) {
        return err_ok();
    }
    b->filtered = false;
    TRY(query_key(b, "bank_item", o->part, count_order, &counting));
    if (!b->filtered) {
        o->no += counting.place;
        o->id = arena_printf(&b->arena, "%s-%u", o->batch, o->no);
        return err_ok();
    }
    struct bank_file file;
    const err e = bank_file_find(b, archive, bank_tables_batch(b, o->batch), &file);
    const struct bank_payment *payment = failed(e) ? NULL : bank_file_payment(&file, o);
    o->id = payment == NULL ? "" : payment->pain.id;
    bank_file_done(&file);
    return e;
}

/* Whether it has failed, and only the directory may have the reason. */
static bool lacks_reason(const struct bank_tables *b, const struct archive *archive,
                         const struct map *undone, const struct match_order *o)
{
    if (o->state == MATCH_WITHDRAWN) {
        return archive->as_issuer || !bank_schema_records_rejections(law_today(&b->law));
    }
    const struct match_booking *k = map_get(undone, bytes_text(o->ref));
    return k != NULL && k->return_code == NULL;
}

static err read_reasons(struct bank_tables *b, struct archive *archive)
{
    struct map undone = {0};
    err e = err_ok();
    for (size_t i = 0; i < b->booking_count; i++) {
        (void)map_put(&undone, bytes_text(b->bookings[i].ref), &b->bookings[i]);
    }
    for (size_t i = 0; i < b->order_count && !failed(e); i++) {
        struct match_order *o = &b->orders[i];
        e = lacks_reason(b, archive, &undone, o) ? identify(b, archive, o) : err_ok();
    }
    map_done(&undone);
    TRY(e);
    TRY(bank_returns_read(b));
    /* A later file that ends a hold names its order. */
    for (size_t i = 0; i < b->order_count; i++) {
        struct match_order *o = &b->orders[i];
        const bool holds = sepa_hold_of(o->return_code) != SEPA_HOLD_NONE;
        if (holds && o->id[0] == '\0') {
            TRY(identify(b, archive, o));
        }
    }
    return err_ok();
}

err bank_visible_read(struct bank_tables *b, struct archive *archive, struct bank_history *ret)
{
    b->reads_visible = true;
    TRY(read_orders(b));
    TRY(bank_old_ids_restore(b, archive));
    TRY(read_undone(b));
    TRY(read_reasons(b, archive));
    bank_history_index(b, archive, ret);
    return err_ok();
}
