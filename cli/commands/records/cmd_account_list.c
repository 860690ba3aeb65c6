/* concordat account list: the accounts of a family with their balances. */
#include "cli/commands/commands.h"

#include <stdio.h>

#include "cli/common/session.h"
#include "cli/common/show.h"

static const struct option OPTIONS[] = {
    {"negative", NULL, "only accounts below zero, such as those who owe", false},
    {"positive", NULL, "only accounts above zero", false},
    LOCAL_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static bool is_wanted(const struct given *g, int64_t quanta)
{
    const bool negative = given_has(g, "negative");
    const bool positive = given_has(g, "positive");
    return (!negative && !positive) || (negative && quanta < 0) || (positive && quanta > 0);
}

static void print_account(const struct given *g, const struct accounts_reply *page,
                          const struct listed_account *one)
{
    if (!g->json) {
        printf("%-44.*s %20.*s %9llu\n", BYTES_ARG(one->place), BYTES_ARG(one->amount),
               (unsigned long long)one->postings);
        return;
    }
    show_json_line(
        show_filtered(json_pack("{so sI so so sI sI}", "account", show_text(one->place), "quanta",
                                (json_int_t)one->quanta, "amount", show_text(one->amount),
                                "measure", show_text(one->measure), "postings",
                                (json_int_t)one->postings, "height", (json_int_t)page->at.height),
                      page->filtered));
}

static err list_accounts(struct session *s, struct accounts_request *q)
{
    struct accounts_reply *page = NULL;
    struct bytes answer;
    do {
        q->page_token = buf_bytes(&s->token);
        accounts_request_encode(q, &s->request);
        TRY(session_ask(s, METHOD_ACCOUNTS, &answer));
        TRY(accounts_reply_decode(answer, &s->arena, &page, &s->why));
        if (q->page_token.size == 0 && !s->given->json) {
            show_plain_output();
            printf("%-44s %20s %9s\n", "ACCOUNT", "BALANCE", "POSTINGS");
        }
        if (q->page_token.size == 0 && page->filtered) {
            session_note_filtered("only the accounts that it may read are listed");
        }
        for (size_t i = 0; i < page->account_count; i++) {
            if (is_wanted(s->given, page->accounts[i].quanta)) {
                print_account(s->given, page, &page->accounts[i]);
            }
        }
    } while (session_next_page(s, page->next_page_token));
    return err_ok();
}

static int run(const struct given *g)
{
    struct session s;
    struct accounts_request q = {.local = given_has(g, "local")};
    if (!given_place(g, &q.contract, &q.family)) {
        return EXIT_USAGE;
    }
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    const err e = list_accounts(&s, &q);
    return session_finish(&s, e, EXIT_DONE);
}

const struct command ACCOUNT_LIST = {
    "account list",
    "CONTRACT/FAMILY",
    1,
    2,
    "List the accounts of a family\n\n"
    "Shows each account that was ever posted to and that the profile may read. FAMILY may\n"
    "name the first keys. A long list is read in pages of 256, each at one height.",
    OPTIONS,
    "  concordat account list solar.roq/wallet\n"
    "  concordat account list 'coins.roquefort/voucher[c01]'\n"
    "  concordat account list heat.nord/wallet --negative --json\n",
    run};
