/* concordat proposal list, show, export, verify, vote, withdraw: deciding together. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/hex.h"
#include "base/scoped.h"
#include "cli/common/applications.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/governance/backtest.h"
#include "cli/governance/govern.h"
#include "cli/governance/history.h"
#include "cli/governance/margin_change.h"
#include "cli/governance/proposal_diff.h"
#include "cli/governance/proposal_proof.h"
#include "cli/governance/proposals.h"
#include "cli/governance/version_review.h"
#include "ledger/state/level.h"
#include "rules/rules.h"

#define KEY_OPTION                                                                                 \
    {"key", "INSTITUTION=FILE", "governance key; default: all governance keys in the profile", true}

static bool read_number(const char *text, uint64_t *ret)
{
    char *end = NULL;
    *ret = strtoull(text, &end, 10);
    if (text[0] < '1' || text[0] > '9' || *end != '\0' || strlen(text) > 18) {
        complain(EXIT_USAGE,
                 "'%s': the number of a proposal is expected; see `concordat proposal list`", text);
        return false;
    }
    return true;
}

/* ---- proposals ---- */

static const struct option LIST_OPTIONS[] = {
    {"all", NULL, "include closed proposals", false},
    LOCAL_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static err list_page(struct session *s, bool *ret_more)
{
    struct list_proposals_reply *r = NULL;
    const struct list_proposals_request q = {.ended = given_has(s->given, "all"),
                                             .page_token = buf_bytes(&s->token),
                                             .local = given_has(s->given, "local")};
    TRY(proposals_ask(s, &q, &r));
    for (size_t i = 0; i < r->proposal_count; i++) {
        if (s->given->json) {
            show_json_line(proposal_json(&r->proposals[i]));
        } else {
            proposal_print_line(&r->proposals[i]);
        }
    }
    *ret_more = session_next_page(s, r->next_page_token);
    return err_ok();
}

static err list_proposals(struct session *s)
{
    const struct given *g = s->given;
    if (!g->json) {
        printf("%6s  %-9s  %-14s  %-7s  %-16s  %s\n", "NUMBER", "STATE", "OF", "AGREE",
               given_has(g, "all") ? "CLOSES, ENDED" : "CLOSES", "WHAT");
    }
    for (bool more = true; more;) {
        TRY(list_page(s, &more));
    }
    return err_ok();
}

static int run_list(const struct given *g)
{
    return session_run(g, list_proposals);
}

const struct command PROPOSAL_LIST = {"proposal list",
                                      "",
                                      0,
                                      0,
                                      "List open proposals",
                                      LIST_OPTIONS,
                                      "  concordat proposal list\n"
                                      "  concordat proposal list --all --json\n",
                                      run_list};

/* ---- proposal show ---- */

static const struct option SHOW_OPTIONS[] = {
    {"backtest", "MONTH", "backtest the contract on this month; default: the proposal's month",
     false},
    {"no-backtest", NULL, "skip the backtest that the proposal names", false},
    {"loss", "SUM", "count accounts that lose more than this in the backtest: '5.00 EUR'", false},
    {"text", NULL, "print only the proposed contract source, byte for byte", false},
    {"policy", NULL, "print only the proposed read policy, byte for byte", false},
    {"lang", "LANG",
     "output language: en, fr, nl or de; default: from LC_ALL, LC_MESSAGES\n"
     "or LANG",
     false},
    LOCAL_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* Who votes far from the network needs no more than this. */
static void print_how(struct session *s, const struct proposal_shown *p, const struct reader *r)
{
    char id[65];
    char hex[65];
    uint8_t digest[32];
    uint32_t level = 0;
    if (p->state != PROPOSAL_STATE_OPEN) {
        return;
    }
    hex_encode(bytes_of(s->profile.ledger_id, 32), id);
    proposal_digest(p, digest);
    hex_encode(bytes_of(digest, sizeof digest), hex);
    const char *vote =
        arena_printf(r->arena, "concordat proposal vote %llu yes", (unsigned long long)p->number);
    const bool takes_digest = !failed(session_level(s, &level)) && level >= LEVEL_5;
    const char *offline = arena_printf(
        r->arena,
        "%s --ledger %s \\\n%s"
        "    --key INSTITUTION=governance.key --out vote.request",
        vote, id, takes_digest ? arena_printf(r->arena, "    --digest %s \\\n", hex) : "");
    printf("\n%s\n%s\n", vote, TOLD(r, WORD_OFFLINE, offline));
}

static err show(struct session *s, uint64_t number, const struct reader *reader)
{
    struct list_proposals_reply *r = NULL;
    const struct list_proposals_request q = {.number = number,
                                             .local = given_has(s->given, "local")};
    struct proposal_diff difference;
    TRY(proposals_ask(s, &q, &r));
    if (r->proposal_count != 1) {
        return err_fail(&s->why, ERR_INVALID, "the node did not return the proposal");
    }
    const struct proposal_shown *p = &r->proposals[0];
    if (given_has(s->given, "text") || given_has(s->given, "policy")) {
        const struct bytes text =
            proposal_argument(p, given_has(s->given, "text") ? "text" : "policy");
        if (text.size > 0) {
            fwrite(text.data, 1, text.size, stdout);
        }
        return err_ok();
    }
    const struct bytes loss = session_text(given_value(s->given, "loss"));
    struct trial_reply *trial = NULL;
    const bool named = p->trial.size > 0 && p->ended_height == 0;
    if (given_has(s->given, "backtest") || (named && !given_has(s->given, "no-backtest"))) {
        TRY(backtest_ask(s, number, session_text(given_value(s->given, "backtest")), loss, &trial));
    }
    TRY(proposal_diff_make(s, p, &difference));
    if (s->given->json) {
        json_t *j = proposal_json(p);
        json_object_set_new(j, "difference", difference.json);
        json_object_set_new(j, "trial", trial == NULL ? json_null() : backtest_json(trial));
        show_json_line(j);
        return err_ok();
    }
    proposal_print_current(s, p, reader);
    if (bytes_equal(p->action, bytes_text("contract_deploy"))) {
        static const char *const TAGS[RULES_LANGUAGES] = {"en", "fr", "nl", "de"};
        const struct applications *apps = applications_of(s->given);
        if (apps != NULL && json_is_integer(json_object_get(difference.json, "replaces"))) {
            apps->print_contract_changes(s, p, reader);
        }
        printf("\n%s\n  concordat contract show --proposal %llu --text --lang %s\n",
               words_text(reader->language, WORD_READING), (unsigned long long)number,
               TAGS[reader->language]);
    }
    proposal_diff_print(&difference, reader);
    json_decref(difference.json);
    if (trial != NULL) {
        backtest_print(trial, loss, reader);
    }
    print_how(s, p, reader);
    return err_ok();
}

static int run_show(const struct given *g)
{
    struct session s;
    struct reader reader = {.arena = &s.arena};
    uint64_t number;
    if (!read_number(g->arguments[0], &number)) {
        return EXIT_USAGE;
    }
    if (!reader_language(given_value(g, "lang"), &reader.language)) {
        return complain(EXIT_USAGE, "--lang is en, fr, nl or de");
    }
    if (given_has(g, "backtest") && given_has(g, "no-backtest")) {
        return complain(EXIT_USAGE, "give --backtest or --no-backtest, not both");
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = show(&s, number, &reader);
    return session_finish(&s, e, EXIT_DONE);
}

const struct command PROPOSAL_SHOW = {
    "proposal show",
    "NUMBER",
    1,
    1,
    "Show a proposal's changes, votes and deadline\n\n"
    "For a contract, shows the differences from the previous version by clause. For a\n"
    "node change, shows the number of voters and tolerated failures before and after.\n\n"
    "A contract can be backtested on a past month: the node replays that month from\n"
    "its own blocks and reports what the balances would be today. This can take\n"
    "minutes. Groups of fewer than five accounts are suppressed.",
    SHOW_OPTIONS,
    "  concordat proposal show 7\n"
    "  concordat proposal show 7 --lang fr\n"
    "  concordat proposal show 7 --backtest 2026-07 --loss '5.00 EUR'\n"
    "  concordat proposal show 7 --text > tariff.rules\n",
    run_show};

/* ---- export, verify ---- */

static const struct option EXPORT_OPTIONS[] = {
    {"out", "FILE", "output file; default: standard output", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static int run_export(const struct given *g)
{
    struct session s;
    uint64_t number;
    if (!read_number(g->arguments[0], &number)) {
        return EXIT_USAGE;
    }
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    const err e = proposal_proof_export(&s, number, given_value(g, "out"));
    return session_finish(&s, e, EXIT_DONE);
}

const struct command PROPOSAL_EXPORT = {
    "proposal export",
    "NUMBER",
    1,
    1,
    "Write an open proposal and its proof to a file\n\n"
    "For whoever votes without access to a node, such as a non-hosting member.",
    EXPORT_OPTIONS,
    "  concordat proposal export 7 --out 7.proposal --profile care/profile.json\n",
    run_export};

#define TRUST_OPTION                                                                               \
    {"policy", "FILE", "trust policy of the ledger (`concordat ledger get-policy`)", false}

static const struct option VERIFY_OPTIONS[] = {
    TRUST_OPTION,
    {"arg", "NAME", "print only this argument, byte for byte: `text` is a contract", false},
    {"lang", "LANG", "output language: en, fr, nl or de; default: from the locale", false},
    {NULL, NULL, NULL, false},
};

static int print_argument(const struct proposal_shown *p, const char *name)
{
    const struct bytes value = proposal_argument(p, name);
    if (value.size == 0) {
        return complain(EXIT_USAGE, "--arg %s: the proposal has no text or bytes of that name",
                        name);
    }
    fwrite(value.data, 1, value.size, stdout);
    return EXIT_DONE;
}

static int run_verify(const struct given *g)
{
    struct arena a;
    struct errtext why;
    struct proposal_proof proof;
    struct reader reader = {.arena = &a};
    int code = EXIT_DONE;
    if (!given_has(g, "policy")) {
        return complain(EXIT_USAGE, "proposal verify needs --policy FILE");
    }
    if (!reader_language(given_value(g, "lang"), &reader.language)) {
        return complain(EXIT_USAGE, "--lang is en, fr, nl or de");
    }
    arena_init(&a, PROPOSAL_PROOF_ARENA_MAX);
    const err e =
        proposal_proof_verify(g->arguments[0], given_value(g, "policy"), &a, &proof, &why);
    if (!given_has(g, "arg") || isatty(STDOUT_FILENO) == 1) {
        show_plain_output(); /* a text that goes to a file keeps its hash */
    }
    if (failed(e)) {
        code = complain_err(e, &why);
    } else if (given_has(g, "arg")) {
        code = print_argument(&proof.proposal, given_value(g, "arg"));
    } else if (g->json) {
        show_json_line(proposal_proof_json(&proof));
    } else {
        proposal_proof_print(&proof, &reader);
    }
    arena_done(&a);
    return code;
}

const struct command PROPOSAL_VERIFY = {
    "proposal verify",
    "FILE",
    1,
    1,
    "Verify and show an exported proposal, offline\n\n"
    "Proves that the ledger gave this number to this content. It does not tell\n"
    "whether the proposal is still open. Exits with 1 if the file is not proved.",
    VERIFY_OPTIONS,
    "  concordat proposal verify 7.proposal --policy care.policy\n"
    "  concordat proposal verify 7.proposal --policy care.policy --arg text > new.rules\n",
    run_verify};

/* ---- vote ---- */

static const struct option VOTE_OPTIONS[] = {
    KEY_OPTION,
    {"out", "FILE",
     "write the signed vote to a file, which anyone can submit with\n"
     "`concordat submit FILE`",
     false},
    {"ledger", "ID", "ledger ID, for --out and --key without a profile", false},
    {"digest", "HEX",
     "count the vote only for the content with this digest, which\n"
     "`proposal show` prints; requires feature level 5",
     false},
    {"proof", "FILE",
     "with --out and --policy: sign only if this file of `proposal export`\n"
     "proves the proposal, and show it",
     false},
    TRUST_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct own_vote {
    uint64_t number;
    const char *ballot;
    bool has_digest;
    uint8_t digest[32];
};

static void put_vote(const struct own_vote *vote, struct buf *args)
{
    rules_args_put_int(args, "proposal", (int64_t)vote->number);
    rules_args_put_text(args, "vote", bytes_text(vote->ballot));
    if (vote->has_digest) {
        rules_args_put_octets(args, "digest", bytes_of(vote->digest, sizeof vote->digest));
    }
}

/* Shows what the number stands for, and binds the vote to that if the ledger's level allows it.
 * DENIED if the file proves another one, or nothing. */
static err check_proof(const struct given *g, const uint8_t ledger_id[32], struct own_vote *vote,
                       struct errtext *reterr)
{
    const char *path = given_value(g, "proof");
    struct arena a;
    struct proposal_proof proof;
    struct reader reader = {.arena = &a};
    arena_init(&a, PROPOSAL_PROOF_ARENA_MAX);
    err e = proposal_proof_verify(path, given_value(g, "policy"), &a, &proof, reterr);
    if (!failed(e) && memcmp(proof.ledger_id, ledger_id, sizeof proof.ledger_id) != 0) {
        e = err_fail(reterr, ERR_DENIED, "%s is of another ledger, %s: use that ledger's --profile",
                     path, arena_text(&a, proof.origin));
    } else if (!failed(e) && proof.proposal.number != vote->number) {
        e = err_fail(reterr, ERR_DENIED, "%s is proposal %llu, not %llu", path,
                     (unsigned long long)proof.proposal.number, (unsigned long long)vote->number);
    } else if (!failed(e) && !g->json) {
        (void)reader_language(NULL, &reader.language);
        show_plain_output();
        proposal_proof_print(&proof, &reader);
        putchar('\n');
    }
    if (!failed(e) && proof.level >= LEVEL_5) {
        vote->has_digest = true;
        proposal_digest(&proof.proposal, vote->digest);
    }
    arena_done(&a);
    return e;
}

/* Signs without asking anybody. */
static err save_vote(const struct given *g, const struct profile *p, const struct buf *args,
                     struct errtext *reterr)
{
    SCOPED(signers) signers = {.count = 0};
    SCOPED(arena) a = arena_empty(1 << 16);
    struct body body;
    const struct event event = {
        .contract = bytes_text("ledger"), .action = bytes_text("vote"), .args = buf_bytes(args)};
    char id[65];
    err e = govern_signers(g, p, &a, &signers, reterr);
    if (!failed(e)) {
        govern_body(p, &event, signers.list[0].party, &body);
        e = govern_save(given_value(g, "out"), &body, &signers, reterr);
    }
    TRY(e);
    hex_encode(bytes_of(p->ledger_id, 32), id);
    printf(g->json ? "{\"request\":\"%s\",\"proposal\":%s,\"vote\":\"%s\",\"ledger_id\":\"%s\"}\n"
                   : "%s: proposal %s, %s, of the ledger %s; anybody at a host enters it with "
                     "`concordat submit`, while votes count\n",
           given_value(g, "out"), g->arguments[0], g->arguments[1], id);
    return err_ok();
}

/* Of a profile the ledger's id alone is needed, and keys unless they are given. */
static int run_save(const struct given *g, struct own_vote *vote)
{
    struct errtext why;
    struct buf args;
    struct profile p = {.path = "--ledger"};
    const char *id = given_value(g, "ledger");
    err e = err_ok();
    if (id == NULL) {
        e = profile_load(g, &p, &why);
    } else if (failed(hex_decode(bytes_text(id), p.ledger_id, sizeof p.ledger_id))) {
        e = err_fail(&why, ERR_INVALID, "--ledger: 64 hexadecimal digits are expected");
    }
    if (!failed(e) && given_has(g, "proof")) {
        e = check_proof(g, p.ledger_id, vote, &why);
    }
    if (!failed(e)) {
        buf_init(&args, 256);
        put_vote(vote, &args);
        e = save_vote(g, &p, &args, &why);
        buf_done(&args);
    }
    if (!failed(e) && !vote->has_digest) {
        report_note("this vote counts for whatever has or gets the number %s. %s", g->arguments[0],
                    given_has(g, "proof")
                        ? "The exported file says that the ledger is below feature level 5: "
                          "discard the vote after a recovery"
                        : "From feature level 5, add the --digest that `proposal show` prints. "
                          "If you cannot read the ledger yourself, sign with --proof");
    }
    profile_done(&p);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

static int run_about(const struct given *g, const char *action, const struct buf *args,
                     uint64_t number)
{
    struct session s;
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = proposal_send(&s, action, args, number, &code);
    return session_finish(&s, e, code);
}

/* One request each, so that a rejected vote does not affect the others. */
static int send_votes(const struct given *g, struct own_vote vote, const uint64_t *numbers,
                      size_t count)
{
    struct session s;
    struct signers signers = {.count = 0};
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = govern_signers(g, &s.profile, &s.profile.arena, &signers, &s.why);
    for (size_t i = 0; i < count && !failed(e); i++) {
        SCOPED(buf) args = buf_empty(256);
        int outcome = EXIT_DONE;
        arena_reset(&s.arena);
        vote.number = numbers[i];
        put_vote(&vote, &args);
        const bool agrees = strcmp(vote.ballot, "yes") == 0;
        e = agrees ? history_check_vote(&s, numbers[i]) : err_ok();
        if (agrees && !failed(e)) {
            version_review_warn_vote(&s, numbers[i]);
            margin_change_warn_vote(&s, numbers[i]);
        }
        e = failed(e) ? e : proposal_send_as(&s, &signers, "vote", &args, numbers[i], &outcome);
        if (count > 1 && (failed(e) || outcome != EXIT_DONE)) {
            complain(outcome, "proposal %s: %s", g->arguments[i],
                     failed(e) ? "stopped here" : "the vote was rejected");
        }
        if (outcome != EXIT_DONE) {
            code = outcome;
        }
    }
    signers_done(&signers);
    return session_finish(&s, e, code);
}

static int run_vote(const struct given *g)
{
    uint64_t numbers[ARGUMENTS_MAX] = {0};
    const size_t count = g->argument_count - 1;
    const char *ballot = g->arguments[count];
    const char *digest = given_value(g, "digest");
    struct own_vote vote = {.ballot = ballot, .has_digest = digest != NULL};
    for (size_t i = 0; i < count; i++) {
        if (!read_number(g->arguments[i], &numbers[i])) {
            return EXIT_USAGE;
        }
    }
    if (strcmp(ballot, "yes") != 0 && strcmp(ballot, "no") != 0 && strcmp(ballot, "abstain") != 0) {
        return complain(EXIT_USAGE, "'%s': yes, no or abstain is expected", ballot);
    }
    if (digest != NULL && failed(hex_decode(bytes_text(digest), vote.digest, sizeof vote.digest))) {
        return complain(EXIT_USAGE, "--digest: 64 hexadecimal digits are expected");
    }
    if (digest != NULL && (count > 1 || given_has(g, "proof"))) {
        return complain(EXIT_USAGE, "--digest names one proposal, and --proof supplies its own");
    }
    if (given_has(g, "ledger") && !given_has(g, "out")) {
        return complain(EXIT_USAGE, "--ledger goes with --out FILE: a vote is sent by a profile");
    }
    if (given_has(g, "proof") != given_has(g, "policy") ||
        (given_has(g, "proof") && !given_has(g, "out"))) {
        return complain(EXIT_USAGE, "--proof FILE goes with --policy FILE and --out FILE");
    }
    if (!given_has(g, "out")) {
        return send_votes(g, vote, numbers, count);
    }
    if (count > 1) {
        return complain(EXIT_USAGE, "--out takes one proposal; save each vote to its own file");
    }
    vote.number = numbers[0];
    return run_save(g, &vote);
}

const struct command PROPOSAL_VOTE = {
    "proposal vote",
    "NUMBER... yes|no|abstain",
    2,
    ARGUMENTS_MAX,
    "Vote on proposals with a governance key\n\n"
    "The proposal is approved by the vote that reaches the threshold. While it is\n"
    "open, an institution can vote again; its last vote counts. To sign offline, you\n"
    "need the key, the proposal number and the ledger ID; `proposal show` prints the\n"
    "command. If you cannot read the ledger yourself, add --proof.",
    VOTE_OPTIONS,
    "  concordat proposal vote 7 yes\n"
    "  concordat proposal vote 8 9 10 yes\n"
    "  concordat proposal vote 7 no --key ville=governance.key\n"
    "  concordat proposal vote 7 yes --ledger a5d60b33...4ebe5f \\\n"
    "      --key ville=governance.key --out vote.request\n"
    "  concordat proposal vote 7 yes --proof 7.proposal --policy care.policy \\\n"
    "      --out vote.request\n",
    run_vote};

/* ---- withdraw ---- */

static const struct option WITHDRAW_OPTIONS[] = {
    KEY_OPTION, SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static int run_withdraw(const struct given *g)
{
    SCOPED(buf) args = buf_empty(64);
    uint64_t number;
    if (!read_number(g->arguments[0], &number)) {
        return EXIT_USAGE;
    }
    rules_args_put_int(&args, "proposal", (int64_t)number);
    int code = run_about(g, "withdraw", &args, number);
    return code;
}

const struct command PROPOSAL_WITHDRAW = {"proposal withdraw",
                                          "NUMBER",
                                          1,
                                          1,
                                          "Withdraw your own proposal before it is approved",
                                          WITHDRAW_OPTIONS,
                                          "  concordat proposal withdraw 7\n",
                                          run_withdraw};
