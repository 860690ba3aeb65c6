#include "apps/common/bank/bank_rejections.h"

#include <stdlib.h>

#include "apps/common/bank/bank_old_ids.h"
#include "apps/common/directory/expired_bank_notes.h"
#include "apps/formats/bank/returns.h"
#include "base/require.h"

enum { FILE_VERSION = 1 };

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
    bool sound = json_integer_value(json_object_get(*ret, "version")) == FILE_VERSION &&
                 json_is_object(orders);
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

err bank_rejections_read(struct bank_tables *b)
{
    json_t *file = NULL;
    json_t *recorded = json_object();
    bool has_withdrawn = false;
    for (size_t i = 0; i < b->order_count; i++) {
        has_withdrawn |= b->orders[i].state == MATCH_WITHDRAWN;
    }
    err e =
        has_withdrawn ? bank_tables_each_row(b, "bank_rejection", take_row, recorded) : err_ok();
    if (!failed(e) || err_is(e, ERR_DENIED)) { /* it may be closed to the party that only books */
        e = load(b, &file);
    }
    const json_t *stored = json_object_get(file, "orders");
    for (size_t i = 0; i < b->order_count && !failed(e); i++) {
        struct match_order *o = &b->orders[i];
        const json_t *row = o->state == MATCH_WITHDRAWN
                                ? json_object_get(recorded, row_key(b, o->part, o->who))
                                : NULL;
        bool is_hers = false;
        e = json_object_get(stored, o->id) == NULL ? e : bank_old_ids_is_true(b, o, &is_hers);
        const json_t *noted = is_hers ? json_object_get(stored, o->id) : NULL;
        const char *code = return_code_prefer(json_string_value(noted), json_string_value(row));
        o->rejection = code == NULL ? NULL : arena_text(&b->arena, bytes_text(code));
    }
    json_decref(recorded);
    json_decref(file);
    return e;
}

/* Returns whether that is a change. */
static bool add_orders(json_t *file, const struct match_order *orders, size_t count)
{
    json_t *stored = json_object_get(file, "orders");
    bool changed = false;
    for (const struct match_order *o = orders; o < orders + count; o++) {
        const char *known = json_string_value(json_object_get(stored, o->id));
        if (o->rejection != NULL && (known == NULL || strcmp(known, o->rejection) != 0) &&
            return_code_prefer(o->rejection, known) == o->rejection) {
            require(strlen(o->rejection) == RETURN_CODE_LENGTH);
            json_object_set_new(stored, o->id, json_string(o->rejection));
            changed = true;
        }
    }
    return changed;
}

static err store_locked(struct bank_tables *b, const struct match_order *orders, size_t count)
{
    json_t *file = NULL;
    err e = load(b, &file);
    if (!failed(e) && add_orders(file, orders, count)) {
        char *text = json_dumps(file, JSON_COMPACT);
        require(text != NULL);
        e = folder_put(&b->folder, REJECTIONS_FILE, bytes_text(text), &b->session.why);
        free(text);
    }
    json_decref(file);
    return e;
}

static err store(struct bank_tables *b, const struct match_order *orders, size_t count)
{
    json_t *file = NULL;
    const err e = load(b, &file);
    const bool changed = !failed(e) && add_orders(file, orders, count);
    json_decref(file);
    if (!changed) {
        return e;
    }
    TRY(folder_lock(&b->folder, &b->session.why));
    return store_locked(b, orders, count);
}

void bank_rejections_store(struct bank_tables *b, const struct match_order *orders, size_t count)
{
    if (failed(store(b, orders, count))) {
        complain(EXIT_DONE,
                 "warning: the rejections of %s are not kept in the directory, so later commands "
                 "know only those that the contract records: %s",
                 b->law.name, b->session.why.text);
    }
}

void bank_rejections_warn_open(struct bank_tables *b)
{
    for (const struct match_order *o = b->orders; o < b->orders + b->order_count; o++) {
        if (o->state == MATCH_OPEN && o->rejection != NULL) {
            complain(EXIT_DONE,
                     "warning: the bank has rejected the order %s, which is still open; run: %s",
                     o->id, bank_rejections_command(b, o, o->who));
        }
    }
}

struct bank_tables_event bank_rejections_withdrawal(struct bank_tables *b,
                                                    const struct match_order *o, const char *who)
{
    const bool takes_code = bank_schema_records_rejections(law_today(&b->law));
    return (struct bank_tables_event){.contract = b,
                                      .action = "bank_withdraw",
                                      .args = json_pack("{s:s,s:s,s:s*}", "batch", o->part, "who",
                                                        who, "return_code",
                                                        takes_code ? o->rejection : NULL)};
}

const char *bank_rejections_command(struct bank_tables *b, const struct match_order *o,
                                    const char *who)
{
    require(o->rejection != NULL);
    return arena_printf(&b->arena, "concordat bank withdraw %s %s %s --reason %s", b->law.name,
                        o->batch, who, o->rejection);
}
