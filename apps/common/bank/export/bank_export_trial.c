/* The contract says what is due: its bank_order is tried here, on the ledger's state. */
#include "apps/common/bank/export/bank_export_run.h"
#include "apps/common/people/counterparties.h"
#include "base/limits.h"
#include "base/progress.h"
#include "base/scoped.h"
#include "clients/core/state_cache.h"
#include "input/json_access.h"

err bank_export_try(struct bank_tables *b, struct state_cache *mirror,
                    struct bank_tables_event event, struct arena *a, struct rules_out *ret)
{
    struct law_event typed;
    const err e = bank_tables_type(b, event.action, event.args, &typed);
    json_decref(event.args);
    TRY(e);
    TRY(state_cache_prefetch(mirror, &b->law, &typed));
    return state_cache_try(mirror, &b->law, &typed, a, ret);
}

static struct bank_tables_event trial_order(struct bank_export *x, bool collects,
                                            const char *const *whom, size_t count)
{
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(list, json_string(whom[i]));
    }
    return (struct bank_tables_event){
        .action = "bank_order",
        .args = bank_export_order_arguments(x, BANK_TRIAL_BATCH, collects, list)};
}

/* ---- what is due ---- */

err bank_export_check_trial(struct bank_tables *b, const struct rules_out *out)
{
    return out->end == RULES_ACCEPTED
               ? err_ok()
               : err_fail(&b->session.why, ERR_DENIED,
                          "%s would refuse the order by clause %s: %s%s", b->law.name,
                          arena_text(&b->arena, out->clause), arena_text(&b->arena, out->why),
                          rules_fault_name(out->fault));
}

err bank_export_tried_item(struct bank_tables *b, const struct rules_row_change *c, struct arena *a,
                           struct match_order *ret)
{
    const struct rules_program *p = b->law.programs[0];
    struct buf key;
    struct buf row;
    if (c->removed ||
        !bytes_equal(rules_program_table(p, c->table)->name, bytes_text("bank_item"))) {
        *ret = (struct match_order){0};
        return err_ok();
    }
    buf_init_in(&key, a, 1 << 16);
    buf_init_in(&row, a, 1 << 16);
    TRY(rules_key_print(p, c->key, &key));
    TRY(rules_row_print(p, c->table, c->row, &row));
    json_auto_t *keys = json_loadb((const char *)key.data, key.size, 0, NULL);
    json_auto_t *fields = json_loadb((const char *)row.data, row.size, 0, NULL);
    return bank_tables_item(b, keys, fields, ret);
}

static err take_change(struct bank_export *x, const struct rules_row_change *c, struct arena *a)
{
    struct match_order item;
    TRY(bank_export_tried_item(x->tables, c, a, &item));
    if (item.who == NULL) {
        return err_ok();
    }
    if (x->owed_count == x->tables->known_count) {
        return err_fail(&x->tables->session.why, ERR_INVALID, "bank_order orders for others");
    }
    x->owed[x->owed_count++] = item;
    return err_ok();
}

static const char *why_withheld(struct bank_tables *b)
{
    if (bank_schema_has_bills(&b->schema)) {
        return "not refunded, because it goes to the payer's other bills first";
    }
    if (rules_program_event_find(law_today(&b->law), bytes_text("write_off")) == NULL) {
        return "withheld for a debt that is not final yet, or was written off";
    }
    return "withheld for a debt that is not final yet, or was written off. In that case submit "
           "write_off: with a negative amount the credit pays the debt, and with waived=true it "
           "is paid out";
}

static struct bank_obstacle reason_to_wait(struct bank_tables *b, const char *cause)
{
    const char *why = "the contract lets it wait";
    if (strcmp(cause, "minimum") == 0) {
        why = "less than the contract's minimum; it is ordered once it has grown";
    } else if (strcmp(cause, "withheld") == 0) {
        why = why_withheld(b);
    }
    return (struct bank_obstacle){.cause = cause, .why = why};
}

static err take_emit(struct bank_export *x, bool collects, const struct rules_emit *emit)
{
    struct bank_tables *b = x->tables;
    const bool waits = bytes_equal(emit->name, bytes_text("order_waits"));
    if (!waits && !bytes_equal(emit->name, bytes_text("set_off_made"))) {
        return err_ok();
    }
    json_auto_t *fields = json_loadb((const char *)emit->json.data, emit->json.size, 0, NULL);
    const char *who = json_get_text_or_null(fields, "who");
    const char *cause = json_get_text_or_null(fields, "why");
    int64_t cents = 0;
    const bool fits = who != NULL && bank_tables_cents(json_object_get(fields, "amount"), &cents) &&
                      (!waits || cause != NULL);
    if (fits && waits) {
        bank_export_leave(x, who, collects, cents, reason_to_wait(b, cause));
    } else if (fits) {
        bank_set_off_note(x, who, cents);
    }
    return fits ? err_ok()
                : err_fail(&b->session.why, ERR_INVALID,
                           "%s: %s has other fields than docs/reference/bank.md specifies",
                           b->law.name, arena_text(&b->arena, emit->name));
}

static err try_order(struct bank_export *x, bool collects, const char *const *whom, size_t count)
{
    struct bank_tables *b = x->tables;
    struct rules_out out = {0};
    SCOPED(arena) a = arena_empty(RULES_APPLY_ARENA_MAX);
    err e = bank_export_try(b, x->mirror, trial_order(x, collects, whom, count), &a, &out);
    e = failed(e) ? e : bank_export_check_trial(b, &out);
    for (size_t i = 0; i < out.row_count && !failed(e); i++) {
        e = take_change(x, &out.rows[i], &a);
    }
    for (size_t i = 0; i < out.emit_count && !failed(e); i++) {
        e = take_emit(x, collects, &out.emits[i]);
    }
    return e;
}

/* Each trial starts from the ledger's state. So a payer whose bills are in several of them is
 * refunded her credit in each, whereas the ledger refunds it once. */
static void drop_repeated_refunds(struct bank_export *x)
{
    json_auto_t *refunded = json_object();
    size_t kept = 0;
    for (size_t i = 0; i < x->owed_count; i++) {
        if (json_object_get(refunded, x->owed[i].holder) == NULL) {
            json_object_set_new(refunded, x->owed[i].holder, json_true());
            x->owed[kept++] = x->owed[i];
        }
    }
    x->owed_count = kept;
}

err bank_export_try_all(struct bank_export *x, bool collects)
{
    struct bank_tables *b = x->tables;
    struct progress progress;
    size_t done = 0;
    err e = err_ok();
    x->owed_count = 0;
    progress_begin(&progress, "accounts", b->known_count, x->options->json);
    while (done < b->known_count && !failed(e)) {
        size_t count = b->known_count - done < x->list_max ? b->known_count - done : x->list_max;
        e = try_order(x, collects, b->known + done, count);
        done += count;
        progress_show(&progress, done, "");
    }
    progress_end(&progress, done, "");
    if (!collects && bank_schema_has_bills(&b->schema)) {
        drop_repeated_refunds(x);
    }
    return e;
}
