/* concordat account compare: several accounts at one height. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>

#include "cli/common/query_options.h"
#include "cli/common/show.h"

static const struct option OPTIONS[] = {LOCAL_OPTION, SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static err ask(struct session *s, const struct balances_request *q, struct balances_reply **ret)
{
    struct bytes answer;
    balances_request_encode(q, &s->request);
    TRY(session_ask(s, METHOD_BALANCES, &answer));
    TRY(balances_reply_decode(answer, &s->arena, ret, &s->why));
    return (*ret)->balance_count == q->account_count
               ? err_ok()
               : err_fail(&s->why, ERR_CORRUPT, "the node has answered for other accounts");
}

/* All or nothing first: such a refusal goes from node to node, and finds the one at which an
 * officer sees everything. */
static err fetch(struct session *s, struct balances_request *q, struct balances_reply **ret)
{
    err e = ask(s, q, ret);
    if (err_is(e, ERR_DENIED) || err_is(e, ERR_INVALID)) {
        q->partial = true;
        e = ask(s, q, ret);
    }
    return e;
}

static json_t *balance_json(const char *account, const struct account_balance *b)
{
    if (!b->has_quanta) {
        return json_pack("{s:s,s:o,s:o}", "account", account, "refused", show_text(b->refused),
                         "text", show_text(b->text));
    }
    return json_pack("{s:s,s:o,s:I,s:o,s:I}", "account", account, "amount", show_text(b->amount),
                     "quanta", (json_int_t)b->quanta, "measure", show_text(b->measure), "postings",
                     (json_int_t)b->postings);
}

static void print_json(const struct given *g, const struct balances_reply *r)
{
    json_t *list = json_array();
    for (size_t i = 0; i < r->balance_count; i++) {
        json_array_append_new(list, balance_json(g->arguments[i], &r->balances[i]));
    }
    show_json_line(json_pack("{s:o,s:o}", "balances", list, "at", show_at(&r->at)));
}

static void print_table(const struct given *g, const struct balances_reply *r)
{
    int width = 0;
    for (size_t i = 0; i < r->balance_count; i++) {
        const int own = (int)strlen(g->arguments[i]);
        if (own > width) {
            width = own;
        }
    }
    for (size_t i = 0; i < r->balance_count; i++) {
        const struct account_balance *b = &r->balances[i];
        if (b->has_quanta) {
            printf("%-*s %20s\n", width, g->arguments[i], (const char *)b->amount.data);
        } else {
            printf("%-*s refused: %s: %s\n", width, g->arguments[i], (const char *)b->refused.data,
                   (const char *)b->text.data);
        }
    }
    printf("at height %llu\n", (unsigned long long)r->at.height);
}

static int run(const struct given *g)
{
    struct session s;
    struct account accounts[BALANCES_MAX] = {0};
    struct balances_request q = {
        .accounts = accounts, .account_count = g->argument_count, .local = given_has(g, "local")};
    struct balances_reply *r = NULL;
    if (g->argument_count > BALANCES_MAX) {
        return complain(EXIT_USAGE, "at most %d accounts are read at one height, not %zu",
                        BALANCES_MAX, g->argument_count);
    }
    for (size_t i = 0; i < g->argument_count; i++) {
        if (!reading_account(g->arguments[i], &accounts[i])) {
            return EXIT_USAGE;
        }
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = fetch(&s, &q, &r);
    if (failed(e)) {
        return session_fail(&s, e);
    }
    (g->json ? print_json : print_table)(g, r);
    for (size_t i = 0; i < r->balance_count; i++) {
        if (!r->balances[i].has_quanta) {
            code = EXIT_REFUSED;
        }
    }
    return session_close(&s, code);
}

const struct command ACCOUNT_COMPARE = {
    "account compare",
    "ACCOUNT...",
    1,
    ARGUMENTS_MAX,
    "Show the balances of several accounts at one height\n\n"
    "Accepts up to 256 accounts of any contracts. If an account is refused, it is\n"
    "listed with the reason and the command exits with 1.",
    OPTIONS,
    "  concordat account compare 'solar.roq/wallet[solar.roq.m1]' solar.roq/vat_due\n",
    run};
