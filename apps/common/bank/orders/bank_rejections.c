#include "apps/common/bank/orders/bank_rejections.h"

#include <stdlib.h>

#include "apps/common/bank/orders/bank_old_ids.h"
#include "apps/common/directory/expired_bank_notes.h"
#include "apps/formats/bank/returns.h"
#include "base/require.h"
#include "base/scoped.h"
#include "input/json_access.h"

enum { FILE_VERSION = 1 };

struct change {
    const struct match_order *orders;
    const bool *contradicted; /* for each order; NULL: no report was read */
    size_t count;
};

/* The caller frees *ret, also on failure. */
static err load(struct bank_tables *b, json_t **ret)
{
    char path[PATH_MAX];
    if (!folder_find(&b->folder, REJECTIONS_FILE, path)) {
        *ret = json_pack("{s:i,s:{}}", "version", FILE_VERSION, "orders");
        return err_ok();
    }
    *ret = json_load_file(path, 0, NULL);
    json_t *orders = json_object_get(*ret, "orders");
    bool sound = json_get_int(*ret, "version") == FILE_VERSION && json_is_object(orders);
    for (void *at = json_object_iter(orders); at != NULL; at = json_object_iter_next(orders, at)) {
        sound = sound && json_string_length(json_object_iter_value(at)) == RETURN_CODE_LENGTH;
    }
    if (!sound) {
        return err_fail(&b->session.why, ERR_CORRUPT,
                        "%s is damaged or of a later release; restore it, or delete it and import "
                        "the bank's status reports again",
                        path);
    }
    return err_ok();
}

static const char *row_key(struct bank_tables *b, const char *part, const char *who)
{
    return arena_printf(&b->arena, "%s %s", part, who);
}

static err take_row(struct bank_tables *b, void *recorded, const json_t *key, const json_t *row)
{
    const char *part = json_string_value(json_array_get(key, 0));
    const char *who = json_string_value(json_array_get(key, 1));
    json_t *code = json_object_get(row, "return_code");
    if (part != NULL && who != NULL && json_string_length(code) == RETURN_CODE_LENGTH) {
        json_object_set_new(recorded, row_key(b, part, who), json_copy(code));
    }
    return err_ok();
}

/* `line` may be NULL. */
static struct match_reports reports_of(const json_t *batch, const json_t *line)
{
    return (struct match_reports){.file_accepted = json_get_int(batch, "accepted"),
                                  .line_accepted = json_get_int(line, "accepted"),
                                  .file_rejected = json_get_int(line, "file_rejected"),
                                  .line_rejected = json_get_int(line, "rejected"),
                                  .duplicate = json_get_int(line, "duplicate"),
                                  .revived = json_get_bool(line, "revived")};
}

/* `recorded` is the code on the ledger, or NULL. */
static err read_order(struct bank_tables *b, const json_t *file, const char *recorded,
                      struct match_order *o)
{
    const json_t *noted = json_object_get(json_object_get(file, "orders"), o->id);
    const json_t *line = json_object_get(json_object_get(file, "lines"), o->id);
    const json_t *batch = json_object_get(json_object_get(file, "files"), o->batch);
    bool is_hers = false;
    if (noted != NULL || line != NULL) {
        TRY(bank_old_ids_is_true(b, o, &is_hers));
    }
    o->reports = reports_of(batch, is_hers ? line : NULL);
    const char *code = return_code_prefer(is_hers ? json_string_value(noted) : NULL, recorded);
    o->rejection =
        code == NULL || o->reports.revived ? NULL : arena_text(&b->arena, bytes_text(code));
    return err_ok();
}

err bank_rejections_read(struct bank_tables *b)
{
    json_auto_t *file = NULL;
    json_auto_t *recorded = json_object();
    bool has_withdrawn = false;
    for (size_t i = 0; i < b->order_count; i++) {
        has_withdrawn |= b->orders[i].state == MATCH_WITHDRAWN;
    }
    err e =
        has_withdrawn ? bank_tables_each_row(b, "bank_rejection", take_row, recorded) : err_ok();
    if (!failed(e) || err_is(e, ERR_DENIED)) { /* it may be closed to the party that only books */
        e = load(b, &file);
    }
    for (size_t i = 0; i < b->order_count && !failed(e); i++) {
        struct match_order *o = &b->orders[i];
        const json_t *row = o->state == MATCH_WITHDRAWN
                                ? json_object_get(recorded, row_key(b, o->part, o->who))
                                : NULL;
        e = read_order(b, file, json_string_value(row), o);
    }
    return e;
}

static void add_rejection(json_t *stored, const struct match_order *o)
{
    const char *known = json_get_text_or_null(stored, o->id);
    if (o->rejection != NULL && return_code_prefer(o->rejection, known) == o->rejection) {
        require(strlen(o->rejection) == RETURN_CODE_LENGTH);
        json_set_text(stored, o->id, o->rejection);
    }
}

/* Adds the object if the parent lacks it. */
static json_t *member(json_t *parent, const char *key)
{
    if (!json_is_object(json_object_get(parent, key))) {
        json_object_set_new(parent, key, json_object());
    }
    return json_object_get(parent, key);
}

static void set_time(json_t *file, const char *section, const char *id, const char *key,
                     int64_t time)
{
    if (time != 0) {
        json_set_int(member(member(file, section), id), key, time);
    }
}

static void add_reports(json_t *file, const struct match_order *o)
{
    const struct match_reports *r = &o->reports;
    set_time(file, "files", o->batch, "accepted", r->file_accepted);
    /* Some banks accept each line, and the file should not grow with every order. */
    if (o->state == MATCH_BOOKED && r->file_rejected == 0 && r->line_rejected == 0) {
        json_object_del(json_object_get(file, "lines"), o->id);
        return;
    }
    set_time(file, "lines", o->id, "accepted", r->line_accepted);
    set_time(file, "lines", o->id, "rejected", r->line_rejected);
    set_time(file, "lines", o->id, "file_rejected", r->file_rejected);
    set_time(file, "lines", o->id, "duplicate", r->duplicate);
    if (r->revived) {
        json_object_set_new(member(member(file, "lines"), o->id), "revived", json_true());
    }
}

/* Returns whether the file is different afterwards. */
static bool apply(json_t *file, const struct change *change)
{
    json_auto_t *before = json_deep_copy(file);
    json_t *stored = json_object_get(file, "orders");
    for (size_t i = 0; i < change->count; i++) {
        const struct match_order *o = &change->orders[i];
        add_rejection(stored, o);
        if (change->contradicted != NULL) {
            add_reports(file, o);
        }
        if (o->rejection != NULL) { /* also a person's word, after she has asked the bank */
            json_object_del(json_object_get(json_object_get(file, "lines"), o->id), "revived");
        } else if (change->contradicted != NULL && change->contradicted[i]) {
            json_object_del(stored, o->id);
        }
    }
    const bool changed = !json_equal(before, file);
    return changed;
}

static err store_locked(struct bank_tables *b, const struct change *change)
{
    json_auto_t *file = NULL;
    err e = load(b, &file);
    if (!failed(e) && apply(file, change)) {
        SCOPED_FREE char *text = json_dumps(file, JSON_COMPACT);
        require(text != NULL);
        e = folder_put(&b->folder, REJECTIONS_FILE, bytes_text(text), &b->session.why);
    }
    return e;
}

static err store(struct bank_tables *b, const struct change *change)
{
    json_auto_t *file = NULL;
    const err e = load(b, &file);
    const bool changed = !failed(e) && apply(file, change);
    if (!changed) {
        return e;
    }
    TRY(folder_lock(&b->folder, &b->session.why));
    return store_locked(b, change);
}

void bank_rejections_store_reports(struct bank_tables *b, const struct match_order *orders,
                                   const bool *contradicted, size_t count)
{
    if (failed(store(b, &(struct change){orders, contradicted, count}))) {
        report_warning("the rejections of %s are not kept in the directory, so later commands "
                       "know only those that the contract records: %s",
                       b->law.name, b->session.why.text);
    }
}

void bank_rejections_store(struct bank_tables *b, const struct match_order *orders, size_t count)
{
    bank_rejections_store_reports(b, orders, NULL, count);
}

/* ---- withdrawn orders that the bank may execute ---- */

/* The ledger does not link a booking to a withdrawn order. */
static bool is_booked(const struct bank_tables *b, const struct match_order *o)
{
    for (const struct match_booking *k = b->bookings; k < b->bookings + b->booking_count; k++) {
        if (k->cents == o->cents && k->day >= o->due && strcmp(k->who, o->who) == 0) {
            return true;
        }
    }
    return false;
}

/* An order for the same party and way that was made since and is not withdrawn; or NULL. */
static const struct match_order *find_replacement(const struct bank_tables *b,
                                                  const struct bank_tables_batch *batch,
                                                  const struct match_order *o)
{
    for (const struct bank_tables_batch *next = b->batches; next < b->batches + b->batch_count;
         next++) {
        if (next == batch || next->collects != batch->collects || next->made_s < batch->made_s) {
            continue;
        }
        for (size_t i = next->first; i < next->first + next->count; i++) {
            if (b->orders[i].state != MATCH_WITHDRAWN && strcmp(b->orders[i].who, o->who) == 0) {
                return &b->orders[i];
            }
        }
    }
    return NULL;
}

void bank_rejections_find_revived(const struct bank_tables *b, json_t *ids)
{
    for (const struct bank_tables_batch *batch = b->batches; batch < b->batches + b->batch_count;
         batch++) {
        for (size_t i = batch->first; i < batch->first + batch->count; i++) {
            const struct match_order *o = &b->orders[i];
            if (!o->reports.revived || o->return_code != NULL || is_booked(b, o)) {
                continue;
            }
            const struct match_order *again = find_replacement(b, batch, o);
            if (again == NULL) {
                json_set_text(ids, o->who, o->id);
            } else if (again->state == MATCH_OPEN) {
                report_warning("%s repeats the withdrawn order %s of %s, which the bank may "
                               "execute; ask the bank before you upload it. To take it back, run: "
                               "concordat bank withdraw %s %s %s",
                               again->batch, o->id, o->who, b->law.name, again->batch, o->who);
            }
        }
    }
}

/* ---- withdrawals ---- */

void bank_rejections_warn_open(struct bank_tables *b)
{
    for (const struct match_order *o = b->orders; o < b->orders + b->order_count; o++) {
        if (o->state == MATCH_OPEN && o->rejection != NULL) {
            report_warning("the bank has rejected the order %s, which is still open; run: %s",
                           o->id, bank_rejections_command(b, o, o->who));
        }
    }
}

struct bank_tables_event bank_rejections_withdrawal(struct bank_tables *b,
                                                    const struct match_order *o, const char *who)
{
    return (struct bank_tables_event){.contract = b,
                                      .action = "bank_withdraw",
                                      .args = json_pack("{s:s,s:s,s:s*}", "batch", o->part, "who",
                                                        who, "return_code", o->rejection)};
}

const char *bank_rejections_command(struct bank_tables *b, const struct match_order *o,
                                    const char *who)
{
    require(o->rejection != NULL);
    return arena_printf(&b->arena, "concordat bank withdraw %s %s %s --reason %s", b->law.name,
                        o->batch, who, o->rejection);
}
