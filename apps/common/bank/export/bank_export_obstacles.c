/* Decides who gets no order although an amount is due. */
#include "apps/common/bank/export/bank_export_run.h"
#include "apps/common/bank/orders/bank_rejections.h"
#include "apps/common/bank/statements/bank_kept.h"
#include "input/figures.h"
#include "input/json_access.h"

static struct bank_obstacle on_hold(struct bank_tables *b, const struct match_order *hold,
                                    const char *holder)
{
    const char *code = hold->return_code;
    const char *meaning = code == NULL ? NULL : sepa_final_return(code);
    struct bank_obstacle held = {.cause = "held", .return_code = code};
    if (code == NULL) {
        held.why = arena_printf(&b->arena,
                                "on hold, because %s came back without a reason code, and she may "
                                "have objected. Record the reason with `concordat bank withdraw "
                                "CONTRACT %s %s --reason CODE`, or add --release %s",
                                hold->id, hold->batch, hold->who, holder);
    } else if (sepa_hold_of(code) == SEPA_HOLD_MANDATE) {
        held.why =
            arena_printf(&b->arena,
                         "on hold after an objection to %s: %s (%s). Enter a new mandate, or "
                         "get her consent and add --release %s",
                         hold->id, meaning, code, holder);
    } else if (bank_order_is_accepted(hold)) {
        held.why = arena_printf(&b->arena,
                                "on hold, because the bank returned %s: %s (%s). Enter a new "
                                "account or mandate, or add --release %s",
                                hold->id, meaning, code, holder);
    } else {
        held.why = arena_printf(&b->arena,
                                "on hold, because the bank rejected %s: %s (%s). Enter a new "
                                "account or mandate, or add --release %s",
                                hold->id, meaning, code, holder);
    }
    return held;
}

static struct bank_obstacle lapsed(struct bank_tables *b, const struct mandate_life *life,
                                   const char *holder)
{
    const char *use = life->last_used == NO_DAY ? "the ledger has no direct debit under it"
                                                : arena_printf(&b->arena, "it was last used on %s",
                                                               bank_tables_day(b, life->last_used));
    return (struct bank_obstacle){
        .cause = "lapsed",
        .why = arena_printf(&b->arena,
                            "the mandate lapses after %d months without use, and %s. Enter a new "
                            "mandate or, if it was used elsewhere since, add --release %s",
                            SEPA_MANDATE_IDLE_MONTHS_MAX, use, holder)};
}

static err check_history(struct bank_export *x, const struct bank_tables_batch *batch,
                         const struct match_order *o, struct bank_obstacle *ret)
{
    struct bank_tables *b = x->tables;
    const struct sepa_holder *account = holders_find(&b->holders, o->holder);
    struct bank_stop stop;
    TRY(bank_related_find_stop(&x->history, x->related, account, batch, &stop));
    if (!stop.held_here) {
        bank_related_warn(x->related, account);
    }
    if (stop.hold != NULL) {
        *ret = on_hold(b, stop.hold, o->holder);
        return err_ok();
    }
    if (stop.lapsed) {
        *ret = lapsed(b, &stop.life, o->holder);
    } else if (stop.is_old && stop.life.last_used == NO_DAY) {
        name_list_add(&x->old_mandates, o->holder, &b->arena);
    }
    return err_ok();
}

struct unbooked {
    struct bank_export *export;
    json_t *withdrawn; /* a set: the ids of withdrawn transfers that the bank has executed */
};

static void note_unbooked(void *context, const struct bank_kept_part *part)
{
    const struct unbooked *u = context;
    struct bank_export *x = u->export;
    if (part->withdrawn_order[0] != '\0') {
        json_object_set_new(u->withdrawn, part->withdrawn_order, json_true());
    }
    if (part->cents > 0) {
        name_list_add(&x->unbooked_receipts, part->ref, &x->tables->arena);
    } else if (part->is_return) {
        bank_doubts_add_return(x, part->ref, part->payment);
    }
}

static err add_unbooked(struct bank_export *x, const struct folder *folder, json_t *ids)
{
    return folder->path[0] == '\0' ? err_ok()
                                   : bank_kept_each_unbooked(x->tables, folder, note_unbooked,
                                                             &(struct unbooked){x, ids});
}

static const char *paid_unbooked(const struct bank_export *x, const struct match_order *o)
{
    return json_get_text_or_null(x->paid_unbooked, o->holder);
}

err bank_export_find_unbooked(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    const struct match_order *const end = b->orders + b->order_count;
    json_auto_t *ids = json_object();
    TRY(add_unbooked(x, &b->folder, ids));
    for (const struct bank_related *r = x->related; r != NULL; r = r->next) {
        TRY(add_unbooked(x, &r->tables.folder, ids)); /* it may have come first in the import */
    }
    for (const struct match_order *o = b->orders; o < end; o++) {
        if (o->state == MATCH_WITHDRAWN && json_object_get(ids, o->id) != NULL) {
            json_set_text(x->paid_unbooked, o->holder, o->id);
        }
    }
    bank_rejections_find_revived(b, x->revived);
    for (const struct match_order *o = b->orders; o < end; o++) {
        if (o->state == MATCH_OPEN && o->cents < 0 && paid_unbooked(x, o) != NULL) {
            report_warning("%s pays %s again, since a statement shows the withdrawn order %s; "
                           "unless the bank has the file and cannot stop it, run: concordat bank "
                           "withdraw %s %s %s",
                           o->batch, o->who, paid_unbooked(x, o), b->law.name, o->batch, o->who);
        }
    }
    return err_ok();
}

err bank_export_find_obstacle(struct bank_export *x, const struct bank_tables_batch *batch,
                              const struct match_order *o, struct bank_obstacle *ret)
{
    if (bank_export_names(&x->options->except, o)) {
        *ret = (struct bank_obstacle){.cause = "except", .why = "--except"};
        return err_ok();
    }
    *ret = bank_recoveries_obstacle(x->recoveries, o->who);
    if (ret->cause == NULL) {
        *ret = bank_obstacle_to_order(x->tables, batch, o);
    }
    if (ret->cause == NULL) {
        *ret = bank_doubts_obstacle(x, o, batch->collects);
    }
    if (ret->cause != NULL || bank_export_names(&x->options->release, o)) {
        return err_ok();
    }
    if (!batch->collects && paid_unbooked(x, o) != NULL) {
        *ret = (struct bank_obstacle){
            .cause = "unbooked",
            .why = arena_printf(&x->tables->arena,
                                "on hold, because a statement shows the withdrawn order %s, which "
                                "is not booked. Book it with `bank import`, or add --release %s",
                                paid_unbooked(x, o), o->holder)};
        return err_ok();
    }
    const char *revived = json_get_text_or_null(x->revived, o->who);
    if (revived != NULL) {
        *ret = (struct bank_obstacle){
            .cause = "accepted",
            .why = arena_printf(&x->tables->arena,
                                "on hold, because the bank reports that it may execute the "
                                "withdrawn order %s. Import its statement, or add --release %s",
                                revived, o->holder)};
        return err_ok();
    }
    return check_history(x, batch, o, ret);
}

void bank_export_warn_old_mandates(const struct bank_export *x)
{
    if (x->untraced_mandates.count > 0) {
        report_warning(
            "earlier direct debits of %s may be deleted or missing from this archive, "
            "so the file cannot announce a change since then; if her IBAN or your creditor "
            "identifier has changed, get a new mandate",
            name_list_text(&x->untraced_mandates, &x->tables->arena));
    }
    if (x->old_mandates.count > 0) {
        report_warning(
            "the mandates of %s are older than %d months, and the ledger has no "
            "direct debit under them; unless your earlier system used them in that time, "
            "they have lapsed and need a new signature",
            name_list_text(&x->old_mandates, &x->tables->arena), SEPA_MANDATE_IDLE_MONTHS_MAX);
    }
}
