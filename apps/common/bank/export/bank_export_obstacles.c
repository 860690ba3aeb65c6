/* Decides who gets no order although an amount is due. */
#include "apps/common/bank/export/bank_export_run.h"
#include "apps/common/bank/orders/bank_rejections.h"
#include "apps/common/bank/statements/bank_waiting.h"
#include "base/scoped.h"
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

/* Another contract may hold the lines of this account. One that hides them is not the issuer's. */
static err read_waiting(struct bank_export *x, struct bank_waiting *waiting)
{
    struct bank_tables *b = x->tables;
    err e = bank_waiting_read(waiting, b);
    if (err_is(e, ERR_DENIED)) {
        return err_fail(
            &b->session.why, ERR_DENIED,
            "this profile may not read what the statements of %s show; let its read "
            "policy allow the tables bank_account and bank_line to the party that orders",
            b->law.name);
    }
    for (struct bank_related *r = x->related; r != NULL && !failed(e); r = r->next) {
        e = bank_waiting_read(waiting, &r->tables);
        e = err_is(e, ERR_DENIED) ? err_ok() : e;
        if (failed(e)) {
            b->session.why = r->tables.session.why;
        }
    }
    return e;
}

static void note_gap(struct bank_export *x, const struct bank_lines *lines)
{
    struct bank_tables *b = x->tables;
    const char *own = bank_lines_account_id(b->own->iban, &b->arena);
    for (size_t i = 0; i < lines->account_count; i++) {
        const struct line_account *a = lines->accounts[i];
        if (lines_has_gap(&a->state) && (a->contract == 0 || strcmp(a->id, own) == 0)) {
            x->doubts.gap = a->state.gap;
        }
    }
}

static void warn_of_repeated_transfers(const struct bank_export *x, const json_t *paid)
{
    const struct bank_tables *b = x->tables;
    for (const struct match_order *o = b->orders; o < b->orders + b->order_count; o++) {
        const char *line = json_get_text_or_null(paid, o->holder);
        line = line != NULL ? line : json_get_text_or_null(paid, o->who);
        if (o->state == MATCH_OPEN && o->cents < 0 && line != NULL) {
            report_warning("%s may pay %s again, since the payment %s to her is not assigned; "
                           "unless the bank has the file and cannot stop it, run: concordat bank "
                           "withdraw %s %s %s",
                           o->batch, o->who, line, b->law.name, o->batch, o->who);
        }
    }
}

err bank_export_find_waiting(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    SCOPED(bank_waiting) waiting = {0};
    TRY(read_waiting(x, &waiting));
    json_auto_t *list = bank_waiting_list(&waiting, b);
    json_auto_t *paid = json_object();
    note_gap(x, &waiting.lines);
    JSON_EACH (one, list) {
        const char *ref = json_get_text(one, "ref");
        const bool is_outgoing = json_get_text(one, "amount")[0] == '-';
        if (!is_outgoing) {
            name_list_add(&x->unbooked_receipts, ref, &b->arena);
        }
        if (json_get_bool(one, "anonymous")) {
            x->doubts.anonymous_line = arena_text(&b->arena, bytes_text(ref));
        }
        JSON_EACH (who, json_object_get(one, "named")) {
            json_object_set_new(x->doubts.waiting, json_string_value(who), json_string(ref));
            json_object_set_new(is_outgoing ? paid : NULL, json_string_value(who),
                                json_string(ref));
        }
    }
    bank_rejections_find_revived(b, x->revived);
    warn_of_repeated_transfers(x, paid);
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
