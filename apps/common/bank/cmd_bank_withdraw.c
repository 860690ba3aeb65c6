/* concordat bank withdraw: orders that the bank will not execute become due again. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/bank/bank_options.h"
#include "cli/common/show.h"

static const struct option WITHDRAW_OPTIONS[] = {
    BANK_SIGNER_OPTION, REGISTRY_OPTION, SESSION_OPTIONS, {NULL, NULL, NULL, false}};

/* Marks the orders that the arguments name; without any, all that are open. */
static err choose(struct bank_tables *b, const struct bank_tables_batch *batch, bool *ret)
{
    const struct given *g = b->session.given;
    const struct match_order *orders = b->orders + batch->first;
    for (size_t k = 0; k < batch->count; k++) {
        ret[k] = g->argument_count == 2 && orders[k].state == MATCH_OPEN;
    }
    for (size_t i = 2; i < g->argument_count; i++) {
        size_t k = 0;
        while (k < batch->count && strcmp(orders[k].who, g->arguments[i]) != 0 &&
               strcmp(orders[k].id, g->arguments[i]) != 0) {
            k++;
        }
        if (k == batch->count) {
            return err_fail(&b->session.why, ERR_INVALID, "%s has no order for %s", batch->name,
                            g->arguments[i]);
        }
        if (orders[k].state == MATCH_BOOKED) {
            return err_fail(&b->session.why, ERR_DENIED,
                            "the bank has carried out the order for %s; its return comes with a "
                            "statement",
                            orders[k].who);
        }
        ret[k] = orders[k].state == MATCH_OPEN;
    }
    return err_ok();
}

static err withdraw(struct bank_tables *b, int *ret_code)
{
    const struct given *g = b->session.given;
    TRY(bank_tables_read_orders(b));
    const struct bank_tables_batch *batch = bank_tables_batch(b, g->arguments[1]);
    if (batch == NULL) {
        return err_fail(&b->session.why, ERR_INVALID,
                        "no batch %s; a batch has the name of its file, without .xml",
                        g->arguments[1]);
    }
    bool *chosen = arena_new(&b->arena, batch->count + 1, sizeof *chosen);
    struct bank_tables_event *events = arena_new(&b->arena, batch->count + 1, sizeof *events);
    size_t count = 0;
    size_t refused = 0;
    TRY(choose(b, batch, chosen));
    for (size_t k = 0; k < batch->count; k++) {
        if (chosen[k]) {
            events[count++] = (struct bank_tables_event){
                .action = "bank_withdraw",
                .args = json_pack("{s:s,s:s}", "batch", b->orders[batch->first + k].part, "who",
                                  b->orders[batch->first + k].who)};
        }
    }
    TRY(bank_tables_send(b, events, count));
    for (size_t i = 0; i < count; i++) {
        if (events[i].refusal != NULL) {
            refused++;
            *ret_code = complain(EXIT_REFUSED, "%s", events[i].refusal);
        }
    }
    if (g->json) {
        show_json_line(json_pack("{s:s,s:I,s:I}", "batch", batch->name, "withdrawn",
                                 (json_int_t)(count - refused), "refused", (json_int_t)refused));
    } else {
        printf("%s: %zu withdrawn, which the next export orders again; delete the batch's file\n",
               batch->name, count - refused);
    }
    return err_ok();
}

static int run_withdraw(const struct given *g)
{
    struct bank_tables b;
    int code = bank_options_open(g, bank_options_settings(g), &b);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = withdraw(&b, &code);
    return bank_tables_close(&b, e, code);
}

const struct command BANK_WITHDRAW = {
    "bank withdraw",
    "CONTRACT BATCH [WHO...]",
    2,
    ARGUMENTS_MAX,
    "Withdraw orders that the bank refused or never received\n\n"
    "The amounts become due again. Without WHO, all open orders of the batch are\n"
    "withdrawn.\n\n"
    "Warning: the bank is not notified. Withdraw only orders that it will not\n"
    "execute.",
    WITHDRAW_OPTIONS,
    "  concordat bank withdraw solar.roq DD260817-1-3FA9C1 solar.roq.m1\n",
    run_withdraw};
