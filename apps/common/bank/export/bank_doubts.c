#include "apps/common/bank/export/bank_doubts.h"

#include "apps/common/bank/export/bank_export_run.h"
#include "input/json_access.h"

#define CAUSE_OUTDATED "outdated"
#define CAUSE_LOST "lost"
#define CAUSE_WAITING "unbooked"
#define CAUSE_GAP "gap"
#define CAUSE_RECEIPT "unbooked_receipt"
#define CAUSE_LOWERED "lowered"

struct bank_doubts bank_doubts_new(void)
{
    return (struct bank_doubts){.outdated = {.parties = json_object(), .periods = json_array()},
                                .lost = {json_object(), json_object()},
                                .waiting = json_object(),
                                .set_offs = json_object(),
                                .lowered = json_object()};
}

void bank_doubts_done(struct bank_doubts *d)
{
    json_decref(d->outdated.parties);
    json_decref(d->outdated.periods);
    json_decref(d->lost[false]);
    json_decref(d->lost[true]);
    json_decref(d->waiting);
    json_decref(d->set_offs);
    json_decref(d->lowered);
}

/* ---- finding them ---- */

/* A name such as DD260817-1-3FA9C1 has the way and the due date. */
static bool batch_of_name(struct bank_tables *b, const char *name, struct bank_tables_batch *ret)
{
    *ret =
        (struct bank_tables_batch){.name = name,
                                   .collects = bytes_has_prefix(bytes_text(name), bytes_text("DD")),
                                   .made_s = BANK_NOT_ORDERED};
    if (strlen(name) < strlen("DD260817")) {
        return false;
    }
    const char *due = arena_printf(&b->arena, "20%.2s-%.2s-%.2s", name + 2, name + 4, name + 6);
    return rules_day_parse(bytes_text(due), &ret->due);
}

err bank_doubts_add_lost(struct bank_export *x, const char *batch)
{
    struct bank_tables *b = x->tables;
    struct bank_tables_batch lost;
    struct bank_file file = {0};
    err e =
        batch_of_name(b, batch, &lost) ? bank_file_find(b, &x->archive, &lost, &file) : err_ok();
    if (!failed(e) && file.count == 0) {
        e = err_fail(&b->session.why, ERR_CORRUPT,
                     "the ledger has lost the orders of %s, and the archive cannot tell whom they "
                     "concern; restore the directory from its backup",
                     batch);
    }
    for (size_t i = 0; i < file.count && !failed(e); i++) {
        json_set_text(x->doubts.lost[lost.collects], file.payments[i].who, batch);
    }
    bank_file_done(&file);
    return e;
}

bool bank_doubts_restores(const struct bank_export *x, const char *who, bool collects)
{
    const char *batch = json_get_text_or_null(x->doubts.lost[collects], who);
    return batch != NULL &&
           bytes_has_prefix(bytes_text(batch), bytes_text(bank_export_name_prefix(x, collects)));
}

bool bank_doubts_defer_set_off(struct bank_export *x, const char *who, int64_t cents)
{
    const bool waits = x->unbooked_receipts.count > 0 || x->doubts.gap != 0;
    if (waits) {
        json_set_int(x->doubts.set_offs, who, cents);
    }
    return waits;
}

/* ---- their causes ---- */

static struct bank_obstacle outdated(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    const char *period = json_string_value(json_array_get(x->doubts.outdated.periods, 0));
    return (struct bank_obstacle){
        .cause = CAUSE_OUTDATED,
        .why = arena_printf(&b->arena,
                            "%s has changed since it was billed; close it again with `concordat "
                            "community close %s %s`",
                            period, b->law.name, period)};
}

static struct bank_obstacle lost(struct bank_export *x, const char *batch)
{
    return (struct bank_obstacle){
        .cause = CAUSE_LOST,
        .why = arena_printf(&x->tables->arena,
                            "%s was issued, but the ledger has lost its orders. Export with its "
                            "due date, which records them again; if the bank never got that file, "
                            "add --release WHO",
                            batch)};
}

static struct bank_obstacle waiting(struct bank_export *x, const char *ref, const char *holder)
{
    return (struct bank_obstacle){
        .cause = CAUSE_WAITING,
        .why = arena_printf(&x->tables->arena,
                            "the line %s names her and is not assigned; assign or skip it with "
                            "`bank import`, or add --release %s",
                            ref, holder)};
}

static struct bank_obstacle anonymous(struct bank_export *x)
{
    return (struct bank_obstacle){
        .cause = CAUSE_WAITING,
        .why = arena_printf(&x->tables->arena,
                            "the line %s does not show whose it is, and may be her payment or "
                            "objection; import its statement again, or assign or skip it",
                            x->doubts.anonymous_line)};
}

static struct bank_obstacle gap(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    return (struct bank_obstacle){
        .cause = CAUSE_GAP,
        .why = arena_printf(&b->arena,
                            "the statements have a gap of %s, which may be her payment; import the "
                            "missing statement, or run `bank import --skip gap`",
                            bank_tables_amount(b, x->doubts.gap))};
}

static struct bank_obstacle unbooked_receipt(struct bank_export *x)
{
    struct arena *a = &x->tables->arena;
    if (x->doubts.gap != 0) {
        return gap(x);
    }
    return (struct bank_obstacle){
        .cause = CAUSE_RECEIPT,
        .why = arena_printf(a,
                            "a debt would be set off while these receipts are not booked: %s. One "
                            "may repay it, so book or skip them with `bank import`",
                            name_list_text(&x->unbooked_receipts, a))};
}

static struct bank_obstacle lowered(struct bank_export *x, const char *excess)
{
    return (struct bank_obstacle){
        .cause = CAUSE_LOWERED,
        .why = arena_printf(&x->tables->arena,
                            "the transfer includes %s that officers doubt or have "
                            "found too much; they must correct the claim, if need be again with "
                            "the same days",
                            excess)};
}

struct bank_obstacle bank_doubts_obstacle(struct bank_export *x, const struct match_order *order,
                                          bool collects)
{
    const struct bank_doubts *d = &x->doubts;
    const char *batch = json_get_text_or_null(d->lost[collects], order->who);
    const char *line = json_get_text_or_null(d->waiting, order->holder);
    line = line != NULL ? line : json_get_text_or_null(d->waiting, order->who);
    const char *excess = json_get_text_or_null(d->lowered, order->who);
    if (bank_doubts_restores(x, order->who, collects)) {
        return (struct bank_obstacle){0}; /* the bank has that order already */
    }
    if (batch != NULL && !bank_export_names(&x->options->release, order)) {
        return lost(x, batch);
    }
    if (d->outdated.everybody || json_object_get(d->outdated.parties, order->who) != NULL) {
        return outdated(x);
    }
    if (collects && d->gap != 0) {
        return gap(x);
    }
    if (line != NULL && !bank_export_names(&x->options->release, order)) {
        return waiting(x, line, order->holder);
    }
    if (collects && d->anonymous_line != NULL) {
        return anonymous(x);
    }
    if (json_object_get(d->set_offs, order->who) != NULL) {
        return unbooked_receipt(x);
    }
    return excess != NULL ? lowered(x, excess) : (struct bank_obstacle){0};
}

/* ---- the report ---- */

static bool has_cause(const json_t *left, const char *cause)
{
    return strcmp(json_get_text(left, "cause"), cause) == 0;
}

static void leave_set_offs(struct bank_export *x)
{
    json_auto_t *rest = json_copy(x->doubts.set_offs);
    JSON_EACH (one, x->report->left) {
        if (has_cause(one, CAUSE_RECEIPT) || has_cause(one, CAUSE_GAP) ||
            has_cause(one, CAUSE_WAITING)) {
            json_object_del(rest, json_get_text(one, "who"));
        }
    }
    for (void *at = json_object_iter(rest); at != NULL; at = json_object_iter_next(rest, at)) {
        bank_export_leave(x, json_object_iter_key(at), false,
                          json_integer_value(json_object_iter_value(at)), unbooked_receipt(x));
    }
}

void bank_doubts_report(struct bank_export *x)
{
    static const char *const CAUSES[] = {CAUSE_OUTDATED, CAUSE_LOST,    CAUSE_WAITING,
                                         CAUSE_GAP,      CAUSE_RECEIPT, CAUSE_LOWERED};
    struct arena *a = &x->tables->arena;
    leave_set_offs(x);
    for (size_t i = 0; i < sizeof CAUSES / sizeof *CAUSES; i++) {
        struct name_list names = {0};
        JSON_EACH (one, x->report->left) {
            if (has_cause(one, CAUSES[i])) {
                name_list_add(&names, json_get_text(one, "who"), a);
            }
        }
        if (names.count > 0) {
            report_error("nothing is ordered for %s, since the amount is in doubt; the report has "
                         "the cause",
                         name_list_text(&names, a));
        }
    }
}
