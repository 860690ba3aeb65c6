/* concordat account check: sums the account families that the caller may read, and checks those
 * contracts of which it reads all. */
#include "cli/commands/commands.h"

#include <stdckdint.h>
#include <stdio.h>
#include <string.h>

#include "cli/common/session.h"
#include "cli/common/show.h"
#include "rules/model/num.h"

static const struct option OPTIONS[] = {LOCAL_OPTION, SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static json_t *line_json(const struct trial_balance_line *t)
{
    return json_pack("{s:o,s:o,s:o,s:I,s:o,s:o,s:I,s:I,s:I}", "contract", show_text(t->contract),
                     "family", show_text(t->family), "measure", show_text(t->measure), "accounts",
                     (json_int_t)t->accounts, "debit", show_text(t->debit), "credit",
                     show_text(t->credit), "debit_quanta", (json_int_t)t->debit_quanta,
                     "credit_quanta", (json_int_t)t->credit_quanta, "sum",
                     (json_int_t)t->sum_quanta);
}

enum { TOTALS_MAX = 256, TOTAL_NAME_MAX = 96 };

/* One quantum is step / 10^decimals of the unit. */
struct scale {
    uint64_t step;
    unsigned decimals;
};

/* All families of one contract and measure together: a transfer may go from one to another. */
struct total {
    char contract[TOTAL_NAME_MAX], measure[TOTAL_NAME_MAX];
    int64_t sum;
    struct scale scale;
    bool filtered; /* the contract has hidden families */
};

struct trial {
    struct session *s;
    json_t *lines;
    struct total totals[TOTALS_MAX];
    size_t total_count;
    uint64_t height;
    bool filtered;
};

/* One quantum, from an amount and its count of quanta: "-0.75 h" and -3 give 25/100. A zero amount
 * gives the decimals alone. */
static struct scale scale_of(struct bytes amount, int64_t quanta)
{
    struct scale scale = {.decimals = 0};
    uint128 digits = 0;
    bool fraction = false;
    for (size_t i = 0; i < amount.size && amount.data[i] != ' '; i++) {
        const uint8_t c = amount.data[i];
        fraction = fraction || c == '.';
        if (c >= '0' && c <= '9' && scale.decimals < NUM_DECIMALS_MAX) {
            digits = 10 * digits + (unsigned)(c - '0');
            scale.decimals += fraction;
        }
    }
    scale.step = quanta == 0 || digits < num_abs(quanta) ? 1 : (uint64_t)(digits / num_abs(quanta));
    return scale;
}

static err add_total(struct trial *t, const struct trial_balance_line *l)
{
    struct total one = {.sum = l->sum_quanta, .filtered = l->filtered};
    one.scale = l->debit_quanta != 0 ? scale_of(l->debit, l->debit_quanta)
                                     : scale_of(l->credit, l->credit_quanta);
    snprintf(one.contract, sizeof one.contract, "%.*s", BYTES_ARG(l->contract));
    snprintf(one.measure, sizeof one.measure, "%.*s", BYTES_ARG(l->measure));
    for (size_t i = 0; i < t->total_count; i++) {
        struct total *have = &t->totals[i];
        if (strcmp(have->contract, one.contract) == 0 && strcmp(have->measure, one.measure) == 0) {
            if (one.sum != 0) {
                have->scale = one.scale;
            }
            return ckd_add(&have->sum, have->sum, one.sum)
                       ? err_fail(&t->s->why, ERR_LIMIT, "the sums of %s overflow", one.contract)
                       : err_ok();
        }
    }
    if (t->total_count == TOTALS_MAX) {
        return err_fail(&t->s->why, ERR_LIMIT, "more than %d contracts and measures", TOTALS_MAX);
    }
    t->totals[t->total_count++] = one;
    return err_ok();
}

static err trial_page(struct trial *t, bool *ret_more)
{
    struct session *s = t->s;
    struct bytes answer;
    struct trial_balance_reply *r;
    struct trial_balance_request q = {.page_size = PAGE_SIZE_MAX,
                                      .page_token = buf_bytes(&s->token),
                                      .local = given_has(s->given, "local")};
    trial_balance_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_TRIAL_BALANCE, &answer));
    TRY(trial_balance_reply_decode(answer, &s->arena, &r, &s->why));
    for (size_t i = 0; i < r->line_count; i++) {
        const struct trial_balance_line *l = &r->lines[i];
        TRY(add_total(t, l));
        json_array_append_new(t->lines, show_filtered(line_json(l), l->filtered));
        if (!s->given->json) {
            printf("%-24.*s %-14.*s %9llu %20.*s %20.*s\n", BYTES_ARG(l->contract),
                   BYTES_ARG(l->family), (unsigned long long)l->accounts, BYTES_ARG(l->debit),
                   BYTES_ARG(l->credit));
        }
    }
    t->filtered = t->filtered || r->filtered;
    t->height = r->at.height;
    *ret_more = session_next_page(s, r->next_page_token);
    return err_ok();
}

static void print_total(const struct total *total)
{
    char amount[NUM_TEXT_MAX];
    const size_t size =
        num_print_decimal(total->sum, total->scale.step, total->scale.decimals, amount);
    printf("%-24s %s accounts in %s sum to %.*s %s%s\n", total->contract,
           total->filtered ? "the visible" : "all", total->measure, (int)size, amount,
           total->measure, total->filtered ? " (not checked)" : "");
}

static void print_verdict(const struct trial *t, bool balanced, size_t checked)
{
    const char *verdict = !balanced      ? "NOT BALANCED"
                          : !t->filtered ? "balanced"
                          : checked > 0  ? "the fully visible contracts are balanced"
                                         : "no contract is fully visible: nothing checked";
    printf("%s at height %llu\n", verdict, (unsigned long long)t->height);
}

static bool show_totals(const struct trial *t)
{
    bool balanced = true;
    size_t checked = 0;
    json_auto_t *totals = json_array();
    for (size_t i = 0; i < t->total_count; i++) {
        const struct total *one = &t->totals[i];
        json_t *total = json_pack("{s:s,s:s,s:I}", "contract", one->contract, "measure",
                                  one->measure, "sum", (json_int_t)one->sum);
        json_array_append_new(totals, show_filtered(total, one->filtered));
        balanced = balanced && (one->filtered || one->sum == 0);
        checked += !one->filtered;
        if (!t->s->given->json) {
            print_total(one);
        }
    }
    if (t->s->given->json) {
        json_t *all = json_pack("{s:I,s:b,s:O,s:O}", "height", (json_int_t)t->height, "balanced",
                                balanced, "lines", t->lines, "totals", totals);
        show_json_line(show_filtered(all, t->filtered));
    } else {
        print_verdict(t, balanced, checked);
    }
    if (t->filtered) {
        session_note_filtered("some account families are left out; an officer reads all of them at "
                              "the node of its own institution");
    }
    return balanced;
}

static int run_trial(const struct given *g)
{
    struct session s;
    struct trial t = {.s = &s};
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    t.lines = json_array();
    if (!g->json) {
        printf("%-24s %-14s %9s %20s %20s\n", "CONTRACT", "FAMILY", "ACCOUNTS", "DEBIT", "CREDIT");
    }
    err e = err_ok();
    for (bool more = true; more && !failed(e);) {
        e = trial_page(&t, &more);
    }
    bool balanced = !failed(e) && show_totals(&t);
    json_decref(t.lines);
    return failed(e) ? session_fail(&s, e) : session_close(&s, balanced ? EXIT_DONE : EXIT_REFUSED);
}

const struct command ACCOUNT_CHECK = {
    "account check",
    "",
    0,
    0,
    "Check that each contract's accounts sum to zero\n\n"
    "Sums are per contract and measure, across account families, because a transfer\n"
    "can cross families (a payment and its tax). Exits with 1 if a sum is not zero.\n\n"
    "Families that the profile may not read are omitted with a notice (\"sifted\":\n"
    "true in JSON), and their contracts are not checked. Officers can read all\n"
    "families on their own institution's node.",
    OPTIONS,
    "  concordat account check\n",
    run_trial};
