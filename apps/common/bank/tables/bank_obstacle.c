#include "apps/common/bank/tables/bank_obstacle.h"

#include <stdlib.h>

#include "cli/common/show.h"

static struct bank_obstacle because(const char *cause, const char *why)
{
    return (struct bank_obstacle){.cause = cause, .why = why};
}

static struct bank_obstacle input_error(const char *cause, const char *why)
{
    return (struct bank_obstacle){.cause = cause, .why = why, .is_input_error = true};
}

static struct bank_obstacle unconfirmed(struct bank_tables *b, const char *party)
{
    const struct account_status status = issuer_list_account(&b->holders.source, party);
    if (status.state == ACCOUNT_PAYABLE) {
        return (struct bank_obstacle){0};
    }
    if (status.state == ACCOUNT_DISPUTED) {
        return because("disputed", "the account is disputed");
    }
    const char *day = bank_tables_day(b, status.payable_from);
    return (struct bank_obstacle){
        .cause = "waiting",
        .why = arena_printf(&b->arena, "the new account waits for confirmation, or until %s", day),
        .payable = day};
}

struct bank_obstacle bank_obstacle_in_list(const struct bank_tables *b,
                                           const struct bank_tables_batch *batch,
                                           const struct sepa_holder *h)
{
    if (h == NULL || h->iban[0] == '\0') {
        return input_error("no_iban", "no IBAN in the list");
    }
    if (strcmp(h->iban, b->own->iban) == 0) {
        return input_error("own_account", "it is the contract's own account");
    }
    if (batch->collects && h->mandate[0] == '\0') {
        return input_error("no_mandate", "no mandate in the list");
    }
    if (batch->collects && h->signed_day > batch->due) {
        return input_error("mandate_later", "the mandate is signed after that day");
    }
    return (struct bank_obstacle){0};
}

struct bank_obstacle bank_obstacle_to_order(struct bank_tables *b,
                                            const struct bank_tables_batch *batch,
                                            const struct match_order *order)
{
    const struct bank_obstacle listed =
        bank_obstacle_in_list(b, batch, holders_find(&b->holders, order->holder));
    if (listed.cause != NULL) {
        return listed;
    }
    if (llabs(order->cents) > SEPA_CENTS_MAX) {
        return input_error("too_large", "more than SEPA takes at once");
    }

    /* Transfers need not wait for the own account: its bank checks who may pay from it. */
    struct bank_obstacle own = unconfirmed(b, b->own->party);
    if (batch->collects && own.cause != NULL) {
        own.cause = "own_waiting";
        own.why = arena_printf(&b->arena, "%s cannot collect: %s", b->own->party, own.why);
        return own;
    }
    return unconfirmed(b, order->holder);
}

static bool has_changed(struct bank_tables *b, const struct bank_plans *plans,
                        const struct bank_tables_batch *batch, const struct sepa_holder *account)
{
    const enum bank_plan_match match = bank_plans_compare(plans, b, batch->name, account);
    if (match != BANK_PLAN_NONE) {
        return match == BANK_PLAN_DIFFERS;
    }
    if (b->holders.source.registered) {
        return issuer_list_account(&b->holders.source, account->party).changed_s > batch->made_s;
    }
    return issuer_list_replaced_iban(&b->holders.source, account->party,
                                     bank_tables_day_ordered(b, batch)) != NULL;
}

struct bank_obstacle bank_obstacle_to_file(struct bank_tables *b, const struct bank_plans *plans,
                                           const struct bank_tables_batch *batch,
                                           const struct match_order *order)
{
    char id[SEPA_ID_SIZE];
    if (sepa_mandate(order->id, id) != NULL) {
        return input_error("bad_id", "its name is no SEPA identifier");
    }
    const struct sepa_holder *account = holders_find(&b->holders, order->holder);
    if (account != NULL && has_changed(b, plans, batch, account)) {
        return because("account_changed", "the account was changed after the order");
    }
    if (has_changed(b, plans, batch, b->own)) {
        return because("account_changed", "the contract's own account was changed after the order");
    }
    return bank_obstacle_to_order(b, batch, order);
}

json_t *bank_obstacle_json(const char *who, struct bank_obstacle obstacle)
{
    return json_pack("{s:s,s:s,s:o,s:s*,s:s*}", "who", who, "cause", obstacle.cause, "why",
                     show_text(bytes_text(obstacle.why)), "payable", obstacle.payable,
                     "return_code", obstacle.return_code);
}

err bank_check_creditor(struct bank_tables *b, const struct bank_tables_batch *batch)
{
    if (batch->collects && b->own->creditor[0] == '\0') {
        return err_fail(&b->session.why, ERR_INVALID,
                        "%s: direct debits need the creditor identifier that the bank gave %s, in "
                        "a column 'creditor'",
                        b->holders.source.path, b->own->party);
    }
    return err_ok();
}
