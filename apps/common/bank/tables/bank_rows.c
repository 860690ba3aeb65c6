/* Reads the orders and bookings of bank_tables.h. */
#include <stdlib.h>

#include "apps/common/bank/tables/bank_advances.h"
#include "apps/common/bank/tables/bank_tables.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/scoped.h"
#include "clients/core/rows.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"
#include "rules/model/civil.h"

enum { GROWTH = 1024 };

static struct bytes bytes_in(const json_t *value)
{
    return session_text(json_string_value(value));
}

static err misfit(struct bank_tables *b, const char *table)
{
    return err_fail(
        &b->session.why, ERR_INVALID,
        "%s: the table %s has other fields than docs/how-to/use/bank-files.md specifies",
        b->law.name, table);
}

bool bank_tables_has(const struct bank_tables *b, const char *name)
{
    const struct rules_program *p = b->law.programs[0];
    for (size_t i = 0; i < rules_program_facts(p)->table_count; i++) {
        if (bytes_equal(rules_program_table(p, i)->name, bytes_text(name))) {
            return true;
        }
    }
    return false;
}

err bank_tables_query(struct bank_tables *b, struct rows_request request, bank_tables_on_row *take,
                      void *ctx)
{
    struct rows_query query = {.request = request, .view = ROWS_VISIBLE};
    query.request.page_size = PAGE_SIZE_MAX;
    query.request.local = b->settings.local;
    if (b->reads_visible) {
        query.view = ROWS_OPTIONAL;
    } else if (bytes_has_prefix(query.request.place, bytes_text("bank_"))) {
        query.view = ROWS_ALL; /* a file or a match from some of the orders would look complete */
        query.remedy = "use one of the party that signs the bank events, or of its institution";
    }
    struct rows rows;
    err e = err_ok();
    rows_open(&rows, &b->session, &query);
    while (!failed(e) && rows_next(&rows)) {
        e = take(b, ctx, rows.row.keys, rows.row.fields);
    }
    TRY(rows_close(&rows));
    b->filtered = b->filtered || rows.partial;
    return e;
}

struct rows_request bank_tables_rows_of(const char *contract, const char *table)
{
    return (struct rows_request){.contract = bytes_text(contract), .place = bytes_text(table)};
}

struct rows_request bank_tables_where(struct bank_tables *b, struct rows_request q,
                                      const char *field, enum row_test test, const char *value)
{
    struct condition *all = arena_new(&b->arena, q.where_count + 1, sizeof *all);
    struct bytes *text = arena_new(&b->arena, 1, sizeof *text);
    for (size_t i = 0; i < q.where_count; i++) {
        all[i] = q.where[i];
    }
    *text = session_text(value);
    all[q.where_count++] = (struct condition){bytes_text(field), test, text, value != NULL};
    q.where = all;
    return q;
}

err bank_tables_each_row(struct bank_tables *b, const char *table, bank_tables_on_row *take,
                         void *ctx)
{
    return bank_tables_has(b, table)
               ? bank_tables_query(b, bank_tables_rows_of(b->law.name, table), take, ctx)
               : err_ok();
}

static void *grown(void *array, size_t count, size_t size)
{
    return count % GROWTH == 0 ? mem_resize(array, count + GROWTH, size) : array;
}

err bank_tables_item(struct bank_tables *b, const json_t *key, const json_t *row,
                     struct match_order *ret)
{
    struct bytes state = bytes_in(json_object_get(row, "state"));
    const json_t *holder = json_object_get(row, "holder");
    const json_t *ref = json_object_get(row, "ref");
    *ret =
        (struct match_order){.batch = arena_text(&b->arena, bytes_in(json_array_get(key, 0))),
                             .who = arena_text(&b->arena, bytes_in(json_array_get(key, 1))),
                             .state = bytes_equal(state, bytes_text("open"))     ? MATCH_OPEN
                                      : bytes_equal(state, bytes_text("booked")) ? MATCH_BOOKED
                                                                                 : MATCH_WITHDRAWN,
                             .ref = arena_text(&b->arena, bytes_in(ref))};
    ret->holder = json_is_string(holder) ? arena_text(&b->arena, bytes_in(holder)) : ret->who;
    bool fits = state.size > 0 && bank_tables_cents(json_object_get(row, "amount"), &ret->cents);
    return fits && ret->cents > 0 ? err_ok() : misfit(b, "bank_item");
}

void bank_tables_append_order(struct bank_tables *b, struct match_order one)
{
    b->orders = grown(b->orders, b->order_count, sizeof one);
    b->orders[b->order_count++] = one;
}

static err take_item(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    struct match_order o;
    TRY(bank_tables_item(b, key, row, &o));
    bank_tables_append_order(b, o);
    return err_ok();
}

uint32_t bank_tables_cut_part(char *name)
{
    char *mark = strchr(name, '~');
    if (mark == NULL || strspn(mark + 1, "0123456789") != 4 || mark[5] != '\0') {
        return 0;
    }
    *mark = '\0';
    return (uint32_t)strtoul(mark + 1, NULL, 10);
}

static err note_if_open(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    if (bytes_equal(bytes_in(json_object_get(row, "state")), bytes_text("open"))) {
        char *name = arena_text(&b->arena, bytes_in(json_array_get(key, 0)));
        (void)bank_tables_cut_part(name);
        (void)map_put(&b->window.open_batches, bytes_text(name), b);
    }
    return err_ok();
}

static err read_part(struct bank_tables *b, const struct bank_tables_batch *batch, const char *part)
{
    struct bank_window *w = &b->window;
    if (batch->due < w->start && map_get(&w->open_batches, bytes_text(batch->name)) == NULL) {
        w->unread_parts = grown(w->unread_parts, w->unread_part_count, sizeof *w->unread_parts);
        w->unread_parts[w->unread_part_count++] = part;
        return err_ok();
    }
    const struct bytes key = bytes_text(part);
    struct rows_request q = bank_tables_rows_of(b->law.name, "bank_item");
    q.keys = &key;
    q.key_count = 1;
    return bank_tables_query(b, q, take_item, NULL);
}

/* Both tables come in the order of the batches' names. Rows of a batch are never added, so their
 * numbers stay, even if another part is recorded later, until retention removes some. */
static err take_batch(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    size_t *next = ctx;
    struct civil_time made;
    const char *part = arena_text(&b->arena, bytes_in(json_array_get(key, 0)));
    char *name = arena_text(&b->arena, bytes_text(part));
    const uint32_t first_no = bank_tables_cut_part(name) * BANK_PART_ORDERS_MAX;
    struct bank_tables_batch one = {
        .name = name,
        .collects = bytes_equal(bytes_in(json_object_get(row, "way")), bytes_text("collect")),
        .first = *next};
    if (!rules_day_parse(bytes_in(json_object_get(row, "due")), &one.due) ||
        civil_time_parse(bytes_in(json_object_get(row, "made")), &made) != NUM_OK) {
        return misfit(b, "bank_batch");
    }
    one.made_s = made.seconds;
    if (b->window.is_set) {
        TRY(read_part(b, &one, part));
    }
    for (; *next < b->order_count && strcmp(b->orders[*next].batch, part) == 0; (*next)++) {
        struct match_order *o = &b->orders[*next];
        o->batch = name;
        o->part = part;
        o->no = first_no + (uint32_t)++one.count;
        o->id = arena_printf(&b->arena, "%s-%u", one.name, o->no);
        o->due = one.due;
        if (!one.collects) {
            o->cents = -o->cents;
        }
    }
    struct bank_tables_batch *last = b->batch_count == 0 ? NULL : &b->batches[b->batch_count - 1];
    if (last != NULL && strcmp(last->name, name) == 0 && last->collects == one.collects &&
        last->due == one.due) {
        last->count += one.count;
        return err_ok();
    }
    b->batches = grown(b->batches, b->batch_count, sizeof one);
    b->batches[b->batch_count++] = one;
    return err_ok();
}

static err find_open_batches(struct bank_tables *b)
{
    struct rows_request items = bank_tables_rows_of(b->law.name, "bank_item");
    if (b->window.knows_open_batches || !bank_tables_has(b, "bank_item")) {
        return err_ok();
    }
    b->window.knows_open_batches = true;
    map_init(&b->window.open_batches, 0, 0);
    /* Two comparisons: a test for one state would make each node build its party index. */
    items = bank_tables_where(b, items, "state", ROW_ABOVE, "booked");
    items = bank_tables_where(b, items, "state", ROW_BELOW, "withdrawn");
    return bank_tables_query(b, items, note_if_open, NULL);
}

err bank_tables_read_orders(struct bank_tables *b)
{
    size_t next = 0;
    b->order_count = b->batch_count = b->window.unread_part_count = 0;
    TRY(b->window.is_set ? find_open_batches(b)
                         : bank_tables_each_row(b, "bank_item", take_item, NULL));
    TRY(bank_tables_each_row(b, "bank_batch", take_batch, &next));
    return next == b->order_count ? err_ok()
                                  : err_fail(&b->session.why, ERR_DENIED,
                                             "this profile does not see all orders of %s; take "
                                             "one of the institution that signs them",
                                             b->law.name);
}

err bank_tables_read_batches(struct bank_tables *b)
{
    size_t next = 0;
    require(!b->window.is_set);
    b->order_count = b->batch_count = 0;
    return bank_tables_each_row(b, "bank_batch", take_batch, &next);
}

const struct bank_tables_batch *bank_tables_batch(const struct bank_tables *b, const char *name)
{
    for (size_t i = 0; i < b->batch_count; i++) {
        if (strcmp(b->batches[i].name, name) == 0) {
            return &b->batches[i];
        }
    }
    return NULL;
}

int32_t bank_tables_day_ordered(const struct bank_tables *b, const struct bank_tables_batch *batch)
{
    require(batch->made_s != BANK_NOT_ORDERED);
    const struct civil_time made = {.seconds = batch->made_s};
    int32_t day = 0;
    return civil_time_day(made, b->session.clock.zone, &day) == NUM_OK ? day : batch->due;
}

err bank_tables_booking(struct bank_tables *b, const json_t *key, const json_t *row,
                        struct match_booking *ret)
{
    struct match_booking one = {.ref = arena_text(&b->arena, bytes_in(json_array_get(key, 0))),
                                .who = arena_text(&b->arena, bytes_in(json_object_get(row, "who"))),
                                .undone = json_get_bool(row, "undone")};
    if (!bank_tables_cents(json_object_get(row, "amount"), &one.cents) ||
        !rules_day_parse(bytes_in(json_object_get(row, "booked")), &one.day)) {
        return misfit(b, "bank_entry");
    }
    const struct bytes reason = bytes_in(json_object_get(row, "return_code"));
    one.return_code = reason.size == 0 ? NULL : arena_text(&b->arena, reason);
    const char *purpose = json_get_text_or_null(row, "purpose");
    if (purpose != NULL && bank_schema_books_own(b->schema.program)) {
        one.who = arena_printf(&b->arena, "@%s", purpose);
    }
    *ret = one;
    return err_ok();
}

void bank_tables_append_booking(struct bank_tables *b, struct match_booking one)
{
    b->bookings = grown(b->bookings, b->booking_count, sizeof one);
    b->bookings[b->booking_count++] = one;
}

static err take_booking(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    struct match_booking one;
    TRY(bank_tables_booking(b, key, row, &one));
    bank_tables_append_booking(b, one);
    return err_ok();
}

static err take_reversal(struct bank_tables *b, void *undone, const json_t *key, const json_t *row)
{
    struct match_booking *k = map_get(undone, bytes_in(json_array_get(key, 0)));
    if (k != NULL) {
        k->reverses = arena_text(&b->arena, bytes_in(json_object_get(row, "of")));
        k->is_undo = strcmp(json_get_text(row, "kind"), "undo") == 0;
    }
    return err_ok();
}

/* A reader of the bookings who may not read this table finds the undos by their names. */
static err read_reversals(struct bank_tables *b)
{
    SCOPED(map) undone = {0};
    for (struct match_booking *k = b->bookings; k < b->bookings + b->booking_count; k++) {
        if (k->undone) {
            map_put(&undone, bytes_text(k->ref), k);
        }
    }
    const err e = undone.count == 0
                      ? err_ok()
                      : bank_tables_each_row(b, "bank_reversal", take_reversal, &undone);
    return err_is(e, ERR_DENIED) ? err_ok() : e;
}

static err read_entries(struct bank_tables *b, const char *contract)
{
    const struct rows_request all = bank_tables_rows_of(contract, "bank_entry");
    b->booking_count = 0;
    return bank_tables_query(b, bank_window_since(b, all, "booked"), take_booking, NULL);
}

err bank_tables_read_bookings_of(struct bank_tables *b, const char *contract)
{
    TRY(read_entries(b, contract));
    match_mark_void(b->bookings, b->booking_count);
    return err_ok();
}

err bank_tables_read_bookings(struct bank_tables *b)
{
    TRY(read_entries(b, b->law.name));
    TRY(read_reversals(b));
    match_mark_void(b->bookings, b->booking_count);
    return bank_advances_name_bookings(b);
}
