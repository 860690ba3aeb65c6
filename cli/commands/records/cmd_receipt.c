/* concordat receipt, policy, consistency: what convinces others, fetched and checked. */
#include "cli/commands/commands.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hex.h"
#include "cli/common/proofs.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "clients/core/trust_refresh.h"
#include "proto/envelope.h"
#include "verify/run.h"

/* ---- receipt get ---- */

static const struct option GET_OPTIONS[] = {
    {"position", "N", "select the record by position instead of by request", false},
    {"index", "N", "index of the event in the request; default: 0, the first", false},
    {"out", "FILE", "output file; default: standard output", false},
    {"content", "PREFIX", "also write PREFIX.outcome and PREFIX.effects", false},
    LOCAL_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static err write_content(struct session *s, uint64_t position, const char *prefix)
{
    struct record_content c;
    TRY(proofs_content(s, position, &c));
    TRY(proofs_write(arena_printf(&s->arena, "%s.outcome", prefix), c.outcome, &s->why));
    if (c.filtered) {
        session_note_filtered("effects that concern others are left out; if there are any, the "
                              ".effects file does not verify against the receipt");
    }
    return proofs_write(arena_printf(&s->arena, "%s.effects", prefix), c.effects, &s->why);
}

static bool read_get(const struct given *g, struct get_receipt_request *q, uint8_t id[])
{
    uint64_t index = 0;
    const char *position = given_value(g, "position");
    q->has_position = position != NULL;
    if (!given_number(g, "position", 0, INT64_MAX, &q->position) ||
        !given_number(g, "index", 0, EVENTS_MAX - 1, &index)) {
        return false;
    }
    q->index = (uint32_t)index;
    q->local = given_has(g, "local");
    if (q->has_position != (g->argument_count == 0) || g->argument_count == 1) {
        complain(EXIT_USAGE, "say PARTY and REQUEST_ID, or --position");
        return false;
    }
    if (q->has_position) {
        return true;
    }
    q->party = bytes_text(g->arguments[0]);
    q->request_id = bytes_of(id, REQUEST_ID_SIZE);
    if (failed(hex_decode(bytes_text(g->arguments[1]), id, REQUEST_ID_SIZE))) {
        complain(EXIT_USAGE, "a request id is 32 hexadecimal digits");
        return false;
    }
    return true;
}

static int run_get(const struct given *g)
{
    struct session s;
    struct bytes answer;
    struct get_receipt_reply *r = NULL;
    struct get_receipt_request q = {0};
    uint8_t id[REQUEST_ID_SIZE];
    if (!read_get(g, &q, id)) {
        return EXIT_USAGE;
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    get_receipt_request_encode(&q, &s.request);
    err e = session_ask(&s, METHOD_GET_RECEIPT, &answer);
    if (!failed(e)) {
        e = get_receipt_reply_decode(answer, &s.arena, &r, &s.why);
    }
    if (!failed(e)) {
        e = proofs_write(given_value(g, "out"), r->receipt, &s.why);
    }
    if (!failed(e) && given_value(g, "content") != NULL) {
        e = write_content(&s, r->position, given_value(g, "content"));
    }
    return failed(e) ? session_fail(&s, e) : session_close(&s, EXIT_DONE);
}

const struct command RECEIPT_GET = {
    "receipt get",
    "[PARTY REQUEST_ID]",
    0,
    2,
    "Fetch the receipt of a request\n\n"
    "A receipt is a permanent, offline proof of what was recorded. It is available\n"
    "once a majority of institutions has cosigned a tree head that covers the record;\n"
    "the command waits for that until --deadline. --content also writes the data\n"
    "behind the receipt's hashes, which cannot be guessed from the receipt.",
    GET_OPTIONS,
    "  concordat receipt get enedis 00112233445566778899aabbccddeeff --out bill.receipt\n"
    "  concordat receipt get --position 73894 --out bill.receipt --content bill\n",
    run_get};

/* ---- receipt verify, show ---- */

#define POLICY_OPTIONS                                                                             \
    {"policy", "FILE", "trust policy of the ledger (`concordat ledger get-policy`)", false},       \
    {                                                                                              \
        "unsealed", NULL, "accept a policy without its seal (the last line)", false                \
    }

static const struct option VERIFY_OPTIONS[] = {
    POLICY_OPTIONS,
    {"request", "FILE", "verify that the record belongs to this submitted request", false},
    {"key", "KEY", "a public key (ed25519:...) that must have signed the request", true},
    {"outcome", "FILE", "verify this outcome; needs --request, or --salt for a timer", false},
    {"effects", "FILE", "verify these effects", false},
    {"trace", "FILE", "verify this evaluation trace", false},
    {"salt", "HEX", "the timer's salt (docs/reference/formats/records.md)", false},
    {NULL, NULL, NULL, false},
};

/* The options that all checks share; false: it was said what is wrong. */
static bool ask_of(const struct given *g, struct verify_ask *ask)
{
    *ask = (struct verify_ask){
        .file = g->arguments[0],
        .policy = given_value(g, "policy"),
        .unsealed = given_has(g, "unsealed"),
        .json = g->json,
    };
    if (ask->policy == NULL) {
        complain(
            EXIT_USAGE,
            "--policy is missing: give the ledger's trust policy (`concordat ledger get-policy`)");
    }
    return ask->policy != NULL;
}

static int run_verify(const struct given *g)
{
    struct verify_ask ask;
    if (!ask_of(g, &ask)) {
        return EXIT_USAGE;
    }
    ask.request = given_value(g, "request");
    ask.outcome = given_value(g, "outcome");
    ask.effects = given_value(g, "effects");
    ask.trace = given_value(g, "trace");
    ask.salt = given_value(g, "salt");
    for (const char *key = NULL; (key = given_each(g, "key", ask.key_count)) != NULL;) {
        if (ask.key_count == VERIFY_KEYS_MAX) {
            return complain(EXIT_USAGE, "at most %d keys", VERIFY_KEYS_MAX);
        }
        ask.keys[ask.key_count++] = key;
    }
    return verify_run_receipt(&ask);
}

const struct command RECEIPT_VERIFY = {
    "receipt verify",
    "FILE",
    1,
    1,
    "Verify a receipt offline\n\n"
    "Exits with 1 and prints the reason if verification fails. The standalone program\n"
    "concordat-verify performs the same check.",
    VERIFY_OPTIONS,
    "  concordat receipt verify bill.receipt --policy roquefort.policy\n"
    "  concordat receipt verify bill.receipt --policy roquefort.policy --request bill.request \\\n"
    "      --outcome bill.outcome --effects bill.effects\n",
    run_verify};

static const struct option NO_OPTIONS[] = {{NULL, NULL, NULL, false}};

static int run_show(const struct given *g)
{
    const struct verify_ask ask = {.file = g->arguments[0], .json = g->json};
    return verify_run_show(&ask);
}

const struct command RECEIPT_SHOW = {"receipt show",
                                     "FILE",
                                     1,
                                     1,
                                     "Show the contents of a receipt without verifying it",
                                     NO_OPTIONS,
                                     "  concordat receipt show bill.receipt\n",
                                     run_show};

/* ---- statement verify ---- */

static const struct option STATEMENT_OPTIONS[] = {
    POLICY_OPTIONS,
    {"from", "WHEN", "start at this position or day (UTC); the range must be complete", false},
    {"to", "WHEN", "stop before this position or day; the range must be complete", false},
    {NULL, NULL, NULL, false},
};

static int run_statement_verify(const struct given *g)
{
    struct verify_ask ask;
    if (!ask_of(g, &ask)) {
        return EXIT_USAGE;
    }
    ask.from = given_value(g, "from");
    ask.to = given_value(g, "to");
    return verify_run_statement(&ask);
}

const struct command STATEMENT_VERIFY = {
    "statement verify",
    "FILE",
    1,
    1,
    "Verify an account statement offline\n\n"
    "Lists the postings and the range in which they are proven complete.",
    STATEMENT_OPTIONS,
    "  concordat statement verify june.statement --policy roquefort.policy \\\n"
    "      --from 2026-06-01 --to 2026-07-01\n",
    run_statement_verify};

/* ---- policy ---- */

static const struct option FETCH_POLICY_OPTIONS[] = {
    {"at", "SIZE", "policy as of this tree size; default: current", false},
    {"verified", NULL, "only the current keys, verified from the profile's ledger id", false},
    {"out", "FILE", "output file; default: standard output", false},
    LOCAL_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static int write_verified_policy(struct session *s)
{
    struct authorities known;
    struct buf trust_list;
    const struct trust_refresh_options ask = {.profile = &s->profile,
                                              .node = given_value(s->given, "node"),
                                              .patient = true,
                                              .trust_list = &trust_list};
    buf_init_in(&trust_list, &s->arena, POLICY_BYTES_MAX);
    authorities_read(s->profile.path, s->profile.ledger_id, &known);
    (void)trust_refresh_run(&ask, &known);
    authorities_done(&known);
    const err e =
        trust_list.size > 0
            ? proofs_write(given_value(s->given, "out"), buf_bytes(&trust_list), &s->why)
            : err_fail(&s->why, ERR_DENIED,
                       "no node proves its keys to this profile; check `concordat status`, or omit "
                       "--verified and compare the last line with the published one");
    return failed(e) ? session_fail(s, e) : session_close(s, EXIT_DONE);
}

static int run_policy(const struct given *g)
{
    struct session s;
    struct bytes answer;
    struct get_policy_reply *r = NULL;
    struct get_policy_request q = {.local = given_has(g, "local"),
                                   .has_size = given_value(g, "at") != NULL};
    if (!given_number(g, "at", 0, INT64_MAX, &q.size)) {
        return EXIT_USAGE;
    }
    if (q.has_size && given_has(g, "verified")) {
        return complain(EXIT_USAGE, "--verified fetches the current keys; omit --at");
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    if (given_has(g, "verified")) {
        return write_verified_policy(&s);
    }
    get_policy_request_encode(&q, &s.request);
    err e = session_ask(&s, METHOD_GET_POLICY, &answer);
    if (!failed(e)) {
        e = get_policy_reply_decode(answer, &s.arena, &r, &s.why);
    }
    if (!failed(e)) {
        e = proofs_write(given_value(g, "out"), r->policy, &s.why);
    }
    return failed(e) ? session_fail(&s, e) : session_close(&s, EXIT_DONE);
}

const struct command POLICY = {
    "ledger get-policy",
    "",
    0,
    0,
    "Fetch the trust policy for verifying receipts\n\n"
    "The policy lists the institutions and their keys. It is a trust anchor: compare\n"
    "its last line with the one that the institutions publish. From feature level 2,\n"
    "--verified instead follows all key changes and recoveries from the genesis. That\n"
    "policy verifies newly fetched receipts, also those of old records.",
    FETCH_POLICY_OPTIONS,
    "  concordat ledger get-policy --out roquefort.policy\n"
    "  concordat ledger get-policy --verified --out current.policy\n"
    "  concordat ledger get-policy --at 73894\n",
    run_policy};

/* ---- consistency ---- */

static const struct option CONSISTENCY_GET_OPTIONS[] = {
    {"out", "FILE", "output file; default: standard output", false},
    LOCAL_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static int run_consistency_get(const struct given *g)
{
    struct session s;
    struct bytes answer;
    struct get_consistency_reply *r = NULL;
    struct get_consistency_request q = {.local = given_has(g, "local")};
    char *end = NULL;
    errno = 0;
    q.old_size = strtoull(g->arguments[0], &end, 10);
    if (errno != 0 || g->arguments[0][0] < '0' || g->arguments[0][0] > '9' || *end != '\0') {
        return complain(EXIT_USAGE, "'%s' is no tree size", g->arguments[0]);
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    get_consistency_request_encode(&q, &s.request);
    err e = session_ask(&s, METHOD_GET_CONSISTENCY, &answer);
    if (!failed(e)) {
        e = get_consistency_reply_decode(answer, &s.arena, &r, &s.why);
    }
    if (!failed(e)) {
        e = proofs_write(given_value(g, "out"), r->proof, &s.why);
    }
    return failed(e) ? session_fail(&s, e) : session_close(&s, EXIT_DONE);
}

const struct command CONSISTENCY_GET = {
    "ledger prove",
    "OLD_SIZE",
    1,
    1,
    "Fetch a proof that the ledger was only appended to\n\n"
    "OLD_SIZE is the tree size of a receipt or signed tree head that you hold.",
    CONSISTENCY_GET_OPTIONS,
    "  concordat ledger prove 73895 --out grown\n",
    run_consistency_get};

static const struct option CONSISTENCY_VERIFY_OPTIONS[] = {
    POLICY_OPTIONS,
    {"old", "FILE", "the older signed tree head, or a receipt that contains it", false},
    {NULL, NULL, NULL, false},
};

static int run_consistency_verify(const struct given *g)
{
    struct verify_ask ask;
    if (!ask_of(g, &ask)) {
        return EXIT_USAGE;
    }
    ask.old = given_value(g, "old");
    return ask.old == NULL ? complain(EXIT_USAGE, "--old is missing: what did you know before?")
                           : verify_run_consistency(&ask);
}

const struct command CONSISTENCY_VERIFY = {
    "ledger verify",
    "FILE",
    1,
    1,
    "Verify offline that no earlier record was rewritten",
    CONSISTENCY_VERIFY_OPTIONS,
    "  concordat ledger verify grown --old bill.receipt --policy roquefort.policy\n",
    run_consistency_verify};
