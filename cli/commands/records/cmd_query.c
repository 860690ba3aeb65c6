/* concordat balance, rows, statement, outcome: what the ledger says. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hex.h"
#include "cli/commands/records/personal_data.h"
#include "cli/common/filled_reply.h"
#include "cli/common/proofs.h"
#include "cli/common/query_options.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "clients/core/conditions.h"
#include "rules/model/place.h"

/* The first argument and KEY_OPTION; keys: room for them. */
static bool account_given(const struct given *g, struct bytes keys[RULES_KEYS_MAX],
                          struct account *ret)
{
    ret->keys = keys;
    return reading_account(g->arguments[0], ret) &&
           reading_keys(g, ret->place, keys, &ret->key_count);
}

#define TEXT(b) (int)(b).size, (const char *)(b).data

/* ---- balance ---- */

static const struct option READ_OPTIONS[] = {
    LOCAL_OPTION, SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static const struct option BALANCE_OPTIONS[] = {
    KEY_OPTION, LOCAL_OPTION, SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static int run_balance(const struct given *g)
{
    struct session s;
    struct bytes answer;
    struct balance_reply *r = NULL;
    struct balance_request q = {.local = given_has(g, "local")};
    struct bytes keys[RULES_KEYS_MAX];
    if (!account_given(g, keys, &q.account)) {
        return EXIT_USAGE;
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    balance_request_encode(&q, &s.request);
    err e = session_ask(&s, METHOD_BALANCE, &answer);
    if (!failed(e)) {
        e = balance_reply_decode(answer, &s.arena, &r, &s.why);
    }
    if (failed(e)) {
        return session_fail(&s, e);
    }
    if (g->json) {
        show_json_line(json_pack("{s:s,s:o,s:I,s:o,s:I,s:o}", "account", g->arguments[0], "amount",
                                 show_text(r->amount), "quanta", (json_int_t)r->quanta, "measure",
                                 show_text(r->measure), "postings", (json_int_t)r->postings, "at",
                                 show_at(&r->at)));
    } else {
        printf("%.*s\n", TEXT(r->amount));
    }
    return session_close(&s, EXIT_DONE);
}

const struct command BALANCE = {
    "account show",
    "ACCOUNT",
    1,
    1,
    "Show the balance of an account\n\n"
    "An account is CONTRACT/FAMILY[KEY, KEY]. Put a key in double quotes to keep its\n"
    "commas and spaces. For arbitrary text, use --key or JSON:\n"
    "CONTRACT/[\"FAMILY\",\"KEY\",\"KEY\"].",
    BALANCE_OPTIONS,
    "  concordat account show 'solar.roq/wallet[solar.roq.m1]'\n"
    "  concordat account show solar.roq/wallet --key solar.roq.m1\n",
    run_balance};

/* ---- rows ---- */

static const struct option ROWS_OPTIONS[] = {
    {"prefix", "KEYS", "only rows with this key prefix, such as 2026-07-01,p02", false},
    KEY_OPTION,
    {"from", "KEYS", "start at these keys (inclusive)", false},
    {"through", "KEYS", "stop after the rows that begin with these keys", false},
    {"before", "KEYS", "stop before these keys", false},
    {"where", "CONDITION",
     "only rows with FIELD=VALUE; also <, <=, >, >=, 'FIELD is null'\n"
     "and 'FIELD is not null'",
     true},
    {"descending", NULL, "sort by key in descending order", false},
    {"limit", "N", "maximum number of rows; default: all", false},
    LOCAL_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* The keys of an option, which follow those of the request, as a place. */
static err bound_given(struct session *s, const char *option, const struct rows_request *q,
                       struct bytes *ret)
{
    struct arena *a = &s->profile.arena;
    const char *text = given_value(s->given, option);
    struct rules_place within;
    struct rules_place more;
    struct bytes keys[2 * RULES_KEYS_MAX];
    struct buf place;
    if (text == NULL) {
        return err_ok();
    }
    const char *written =
        text[0] == '[' ? arena_printf(a, "[\"\",%s", text + 1) : arena_printf(a, "t[%s]", text);
    if (text[0] == '\0' || !rules_place_read(bytes_text(written), &s->arena, &more)) {
        return err_fail(&s->why, ERR_INVALID,
                        "--%s: keys are written as 2026-07-01,p02 or in JSON as "
                        "[\"2026-07-01\",\"p02\"]; not '%.80s'",
                        option, text);
    }
    if (!rules_place_read(q->place, &s->arena, &within)) {
        return err_fail(&s->why, ERR_INVALID, "rows are written as table or table[key, key]");
    }
    const size_t count = q->key_count > 0 ? q->key_count : within.count;
    memcpy(keys, q->key_count > 0 ? q->keys : within.keys, count * sizeof *keys);
    memcpy(keys + count, more.keys, more.count * sizeof *keys);
    buf_init(&place, GRPC_MESSAGE_BYTES_MAX);
    rules_place_print(within.name, keys, count + more.count, &place);
    *ret = arena_copy(a, buf_bytes(&place));
    buf_done(&place);
    return err_ok();
}

static err rows_page(struct session *s, struct rows_request *q, uint64_t *limit, bool *filtered)
{
    struct bytes answer;
    struct rows_reply *r;
    q->page_size = *limit < PAGE_SIZE_MAX ? (uint32_t)*limit : PAGE_SIZE_MAX;
    q->page_token = buf_bytes(&s->token);
    rows_request_encode(q, &s->request);
    TRY(session_ask(s, METHOD_ROWS, &answer));
    TRY(rows_reply_decode(answer, &s->arena, &r, &s->why));
    if (r->filtered && !*filtered) {
        *filtered = true;
        session_note_filtered("only rows that name one of its parties are listed");
    }
    for (size_t i = 0; i < r->row_count; i++) {
        printf("%.*s\n", TEXT(r->rows[i].json));
    }
    *limit -= r->row_count < *limit ? r->row_count : *limit;
    if (!session_next_page(s, r->next_page_token)) {
        *limit = 0;
    }
    return err_ok();
}

static err rows_print(struct session *s, struct rows_request *q, uint64_t limit)
{
    TRY(bound_given(s, "from", q, &q->from_place));
    TRY(bound_given(s, "through", q, &q->through_place));
    TRY(bound_given(s, "before", q, &q->before_place));
    for (size_t i = 0; given_each(s->given, "where", i) != NULL; i++) {
        TRY(conditions_add(q, given_each(s->given, "where", i), &s->profile.arena, &s->why));
    }
    bool filtered = false;
    while (limit > 0) {
        TRY(rows_page(s, q, &limit, &filtered));
    }
    return err_ok();
}

static int run_rows(const struct given *g)
{
    struct session s;
    struct bytes keys[RULES_KEYS_MAX];
    uint64_t limit = UINT64_MAX;
    struct rows_request q = {
        .local = given_has(g, "local"), .keys = keys, .descending = given_has(g, "descending")};
    if (!given_place(g, &q.contract, &q.place) ||
        !given_number(g, "limit", 1, UINT64_MAX / 2, &limit)) {
        return EXIT_USAGE;
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    const char *prefix = given_value(g, "prefix");
    if (prefix != NULL) {
        q.place = bytes_text(arena_printf(&s.profile.arena, "%.*s[%s]", TEXT(q.place), prefix));
    }
    if (!reading_keys(g, q.place, keys, &q.key_count)) {
        return session_close(&s, EXIT_USAGE);
    }
    err e = rows_print(&s, &q, limit);
    return failed(e) ? session_fail(&s, e) : session_close(&s, EXIT_DONE);
}

const struct command ROWS = {
    "row list",
    "CONTRACT/TABLE",
    1,
    2,
    "Print the rows of a contract table as JSON lines\n\n"
    "The keys of --from, --through and --before continue the key prefix, if one is\n"
    "given. Write them as 2026-07-01,p02 or, for arbitrary text, as a JSON array like\n"
    "the \"key\" of a row.\n\n"
    "The node applies --where. All conditions must hold, but several FIELD=VALUE for one\n"
    "field mean any of the values.",
    ROWS_OPTIONS,
    "  concordat row list solar.roq/monthly --prefix 2026-07-01\n"
    "  concordat row list 'solar.roq/document[2026-07-01,solar.roq.m1]' --limit 10\n"
    "  concordat row list solar.roq/monthly --from 2026-07-01 --through 2026-07-31\n"
    "  concordat row list solar.roq/monthly --descending --limit 10\n"
    "  concordat row list taxes.annecy/bill --where status=due --where 'amount>=500 EUR'\n",
    run_rows};

/* ---- statement ---- */

static const struct option STATEMENT_OPTIONS[] = {
    {"from", "POSITION", "start at this record position (inclusive)", false},
    {"to", "POSITION", "stop before this record position", false},
    {"since", "DAY|TIME", "start at this day or time (inclusive)", false},
    {"until", "DAY|TIME", "stop after this day, or before this time", false},
    {"newest-first", NULL, "list the newest posting first", false},
    {"limit", "N", "maximum number of postings; default: 100", false},
    {"all", NULL, "list all postings", false},
    {"prove", "FILE", "write a statement with a completeness proof to this file", false},
    KEY_OPTION,
    LOCAL_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

json_t *posting_json(const struct posting *p)
{
    return json_pack("{s:I,s:I,s:I,s:o,s:I,s:I,s:o,s:o,s:o,s:o,s:o*}", "number",
                     (json_int_t)p->number, "position", (json_int_t)p->position, "ordinal",
                     (json_int_t)p->ordinal, "time", show_time_json(p->time_ns), "quanta",
                     (json_int_t)p->quanta, "balance_quanta", (json_int_t)p->balance_quanta,
                     "amount", show_text(p->amount), "balance", show_text(p->balance), "counter",
                     show_text(p->counter), "clause", show_text(p->clause), "counter_place",
                     p->counter_place.size > 0 ? show_text(p->counter_place) : NULL);
}

static void print_posting(const struct posting *p)
{
    char time[SHOW_TIME_SIZE];
    show_time(p->time_ns, time);
    printf("%6llu  %-20.19s %9llu  %-28.*s %-6.*s %16.*s %16.*s\n", (unsigned long long)p->number,
           time, (unsigned long long)p->position, TEXT(p->counter), TEXT(p->clause),
           TEXT(p->amount), TEXT(p->balance));
}

struct statement_walk {
    struct session *s;
    struct statement_request q;
    uint64_t left, shown;
    bool more; /* there are postings that were not shown */
};

static err statement_ask(struct session *s, const struct statement_request *q,
                         struct statement_reply **ret)
{
    struct bytes answer;
    statement_request_encode(q, &s->request);
    TRY(session_ask(s, METHOD_STATEMENT, &answer));
    return statement_reply_decode(answer, &s->arena, ret, &s->why);
}

static err statement_page(struct statement_walk *w, bool *ret_last)
{
    struct session *s = w->s;
    struct statement_reply *r;
    w->q.page_size = w->left < PAGE_SIZE_MAX ? (uint32_t)w->left : PAGE_SIZE_MAX;
    w->q.page_token = buf_bytes(&s->token);
    TRY(statement_ask(w->s, &w->q, &r));
    if (!s->given->json && w->shown == 0) {
        printf("%6s  %-20s %9s  %-28s %-6s %16s %16s\n", "NUMBER", "TIME", "POSITION", "WITH",
               "CLAUSE", "AMOUNT", "BALANCE");
    }
    if (w->shown == 0 && r->pruned_postings > 0 && w->q.from_position == 0 &&
        w->q.from_time_ns == 0) {
        fprintf(stderr,
                "concordat: the first %llu postings were pruned; the balances include them\n",
                (unsigned long long)r->pruned_postings);
    }
    for (size_t i = 0; i < r->posting_count; i++) {
        if (s->given->json) {
            show_json_line(posting_json(&r->postings[i]));
        } else {
            print_posting(&r->postings[i]);
        }
    }
    w->shown += r->posting_count;
    w->left -= r->posting_count < w->left ? r->posting_count : w->left;
    w->more = r->next_page_token.size > 0;
    *ret_last = w->left == 0 || !w->more;
    if (*ret_last && !s->given->json) {
        const bool ends = w->q.to_position > 0 || w->q.until_time_ns > 0 || w->q.newest_first;
        printf("%s: %.*s%s position %llu\n", s->given->arguments[0], TEXT(r->balance),
               ends ? " at present, before" : ", complete up to", (unsigned long long)r->at.size);
    }
    (void)session_next_page(s, r->next_page_token);
    return err_ok();
}

/* A proof is of positions. Its range ends at the nearest postings outside the times, which it
 * shows: so whoever checks it sees that nothing of these times is missing. */
static err range_of_times(struct statement_walk *w, struct prove_statement_request *q)
{
    struct statement_request near = {.account = q->account, .page_size = 1, .local = q->local};
    struct statement_reply *r;
    if (w->q.until_time_ns > 0) {
        near.from_time_ns = w->q.until_time_ns;
        near.to_position = q->to_position;
        TRY(statement_ask(w->s, &near, &r));
        if (r->posting_count > 0) {
            q->to_position = r->postings[0].position;
        }
    }
    if (w->q.from_time_ns > 0) {
        near.from_time_ns = 0;
        near.until_time_ns = w->q.from_time_ns;
        near.from_position = q->from_position;
        near.newest_first = true;
        TRY(statement_ask(w->s, &near, &r));
        if (r->posting_count > 0) {
            q->from_position = r->postings[0].position + 1;
        }
    }
    return err_ok();
}

/* The statement for others, who do not believe this node. */
static int prove_statement(struct session *s, struct statement_walk *w)
{
    uint32_t marks = 0;
    const char *path = given_value(s->given, "prove");
    struct prove_statement_request q = {.account = w->q.account,
                                        .from_position = w->q.from_position,
                                        .to_position = w->q.to_position,
                                        .local = w->q.local};
    err e = range_of_times(w, &q);
    if (!failed(e)) {
        e = proofs_statement(s, &q, path, &marks);
    }
    if (failed(e)) {
        return session_fail(s, e);
    }
    if (s->given->json) {
        show_json_line(json_pack("{s:s,s:I}", "file", path, "end_marks", (json_int_t)marks));
    } else if (marks > 0) {
        printf("%s: %u institutions say that nothing followed\n", path, marks);
    } else {
        printf("%s: complete up to its last record\n", path);
    }
    return session_close(s, EXIT_DONE);
}

/* The ledger's zone gives the days their times. */
static err statement_begin(struct statement_walk *w)
{
    const struct given *g = w->s->given;
    struct statement_request *q = &w->q;
    struct civil_zone zone;
    if (q->from_time_ns == 0 && q->until_time_ns == 0) {
        return err_ok();
    }
    TRY(govern_zone(w->s, &zone));
    (void)reading_times(g, zone, &q->from_time_ns, &q->until_time_ns);
    return q->until_time_ns == 0 || q->from_time_ns < q->until_time_ns
               ? err_ok()
               : err_fail(&w->s->why, ERR_INVALID, "--until is before --since");
}

static int run_statement(const struct given *g)
{
    struct session s;
    struct bytes keys[RULES_KEYS_MAX];
    uint64_t limit = given_has(g, "all") ? UINT64_MAX : 100;
    struct statement_walk w = {
        .s = &s,
        .q = {.local = given_has(g, "local"), .newest_first = given_has(g, "newest-first")}};
    if (!account_given(g, keys, &w.q.account) ||
        !given_number(g, "limit", 1, UINT64_MAX / 2, &limit) ||
        !given_number(g, "from", 0, UINT64_MAX / 2, &w.q.from_position) ||
        !given_number(g, "to", 1, INT64_MAX, &w.q.to_position) ||
        !reading_times(g, (struct civil_zone){0}, &w.q.from_time_ns, &w.q.until_time_ns)) {
        return EXIT_USAGE;
    }
    if (w.q.newest_first && given_has(g, "prove")) {
        return complain(EXIT_USAGE, "a proof has one order: leave out --newest-first");
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = statement_begin(&w);
    if (failed(e)) {
        return session_fail(&s, e);
    }
    if (given_value(g, "prove") != NULL) {
        return prove_statement(&s, &w);
    }
    w.left = limit;
    for (bool last = false; !last;) {
        e = statement_page(&w, &last);
        if (failed(e)) {
            return session_fail(&s, e);
        }
    }
    if (w.more) {
        fprintf(stderr, "concordat: there are more postings: --all shows them\n");
    }
    return session_close(&s, EXIT_DONE);
}

const struct command STATEMENT = {
    "statement show",
    "ACCOUNT",
    1,
    1,
    "List an account's postings with a running balance\n\n"
    "A day (2026-07-01) is in the ledger's time zone; a time is written as\n"
    "2026-07-01T08:30:00+02:00. Both filter by block time, which is listed in UTC,\n"
    "not by legal date.\n\n"
    "With --json, prints one object per posting and line. With --prove, lists nothing\n"
    "and writes a file that others can verify with only the policy (`concordat\n"
    "statement verify` or `concordat-verify`).",
    STATEMENT_OPTIONS,
    "  concordat statement show 'solar.roq/wallet[solar.roq.m1]' --all\n"
    "  concordat statement show 'solar.roq/wallet[solar.roq.m1]' --newest-first --limit 10\n"
    "  concordat statement show 'solar.roq/wallet[solar.roq.m1]' --since 2026-07-01 --until "
    "2026-07-31\n"
    "  concordat statement show 'solar.roq/wallet[solar.roq.m1]' --prove m1.statement\n",
    run_statement};

/* ---- outcome ---- */

static int run_outcome(const struct given *g)
{
    struct session s;
    struct bytes answer;
    struct submit_reply *r = NULL;
    struct get_outcome_request q = {.party = bytes_text(g->arguments[0]),
                                    .local = given_has(g, "local")};
    if (failed(hex_decode(bytes_text(g->arguments[1]), q.request_id, sizeof q.request_id))) {
        return complain(EXIT_USAGE, "a request id is 32 hexadecimal digits");
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    get_outcome_request_encode(&q, &s.request);
    err e = session_ask(&s, METHOD_GET_OUTCOME, &answer);
    if (!failed(e)) {
        e = submit_reply_decode(answer, &s.arena, &r, &s.why);
    }
    if (failed(e)) {
        return session_fail(&s, e);
    }
    filled_reply_show(&s, r);
    return session_close(&s, EXIT_DONE);
}

const struct command OUTCOME = {
    "request show",
    "PARTY REQUEST_ID",
    2,
    2,
    "Show the outcome of a request",
    READ_OPTIONS,
    "  concordat request show enedis 00112233445566778899aabbccddeeff\n",
    run_outcome};
