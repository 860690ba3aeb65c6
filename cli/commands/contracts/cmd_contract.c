/* concordat contract deploy, policy, list, get: contracts on the ledger. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "base/hex.h"
#include "cli/common/law.h"
#include "cli/common/show.h"
#include "cli/governance/deployment.h"
#include "cli/governance/govern.h"
#include "cli/governance/pauses.h"
#include "cli/governance/version_list.h"
#include "crypto/keyfile.h"
#include "rules/rules.h"

#define TEXT(b) (int)(b).size, (const char *)(b).data

/* ---- deploy ---- */

#define DECISION_OPTIONS                                                                           \
    {"key", "INSTITUTION=FILE", "governance key; default: all governance keys in the profile",     \
     true},                                                                                        \
        {"out", "FILE", "write the request to a file for others to sign; do not submit it",        \
         false},                                                                                   \
        {"dry-run", NULL, "show the outcome as if all had signed; needs no key", false},           \
        REGISTRY_OPTION, SESSION_OPTIONS

static const struct option DEPLOY_OPTIONS[] = {
    DEPLOYMENT_POLICY_OPTIONS, DECISION_OPTIONS, {NULL, NULL, NULL, false}};

static int decide(const struct given *g,
                  err (*build)(struct session *s, const char **ret_action, struct buf *args))
{
    struct session s;
    struct signers signers = {.count = 0};
    struct buf args;
    const char *action = NULL;
    struct body body;
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    buf_init(&args, BODY_BYTES_MAX);
    err e = build(&s, &action, &args);
    if (failed(e)) {
        buf_done(&args);
        return s.why.text[0] == '\0' ? session_close(&s, EXIT_REFUSED) : session_fail(&s, e);
    }
    const bool dry = given_has(g, "dry-run");
    e = dry ? err_ok() : govern_signers(g, &s.profile, &s.arena, &signers, &s.why);
    struct event event = {
        .contract = bytes_text("ledger"), .action = bytes_text(action), .args = buf_bytes(&args)};
    if (!failed(e) && args.size > event_args_max(&event)) {
        e = err_fail(&s.why, ERR_LIMIT, "%s: with its frame larger than %zu bytes", g->arguments[0],
                     event_args_max(&event));
    }
    if (!failed(e)) {
        govern_body(&s.profile, &event, dry ? "ledger" : signers.list[0].party, &body);
        e = dry                   ? govern_dry_run(&s, &body, &code)
            : given_has(g, "out") ? govern_write(g, &body, &signers, &s.why)
                                  : govern_submit(&s, &body, &signers, &code);
    }
    buf_done(&args);
    signers_done(&signers);
    return failed(e) ? session_fail(&s, e) : session_close(&s, code);
}

static int run_deploy(const struct given *g)
{
    return decide(g, deployment_of_contract);
}

const struct command CONTRACT_DEPLOY = {
    "contract deploy",
    "FILE",
    1,
    1,
    "Deploy a contract version\n\n"
    "Requires the signatures of a majority of institutions. From feature level 3,\n"
    "the read policy beside FILE is tested and deployed with it. Without one, a later\n"
    "version keeps the policy of the previous one.",
    DEPLOY_OPTIONS,
    "  concordat contract deploy contracts/community.rules\n"
    "  concordat contract deploy community.rules --dry-run\n"
    "  concordat contract deploy community.rules --key ville=governance.key --out next.request\n",
    run_deploy};

/* ---- policy ---- */

static const struct option POLICY_OPTIONS[] = {DECISION_OPTIONS, {NULL, NULL, NULL, false}};

static int run_policy(const struct given *g)
{
    return decide(g, deployment_of_policy);
}

const struct command CONTRACT_POLICY = {
    "contract set-policy",
    "NAME FILE",
    2,
    2,
    "Set the read policy of a deployed contract\n\n"
    "Tests FILE against the version that it names and replaces its policy.\n"
    "Requires feature level 3 and the same signatures as `contract deploy`.",
    POLICY_OPTIONS,
    "  concordat contract set-policy care.pgb care.access --dry-run\n"
    "  concordat contract set-policy care.pgb care.access\n",
    run_policy};

/* ---- list ---- */

static const struct option READ_OPTIONS[] = {
    LOCAL_OPTION, SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static json_t *info_json(const struct contract_info *c)
{
    char day[11];
    rules_day_print(c->effective_date, day);
    json_t *j =
        json_pack("{s:o,s:I,s:s,s:I,s:o,s:o,s:o,s:I,s:I}", "name", show_text(c->name), "version",
                  (json_int_t)c->version, "effective", day, "replaces", (json_int_t)c->replaces,
                  "title", show_text(c->title), "text_hash", show_hex(bytes_of(c->text_hash, 32)),
                  "code_hash", show_hex(bytes_of(c->code_hash, 32)), "text_size",
                  (json_int_t)c->text_size, "height", (json_int_t)c->height);
    if (c->paused_since_s != 0) {
        json_object_set_new(j, "paused_since", show_time_json(c->paused_since_s * NS_PER_S));
    }
    if (c->grace_end_s != 0) {
        json_object_set_new(j, "grace_end", show_time_json(c->grace_end_s * NS_PER_S));
    }
    return j;
}

static void print_info(const struct contract_info *c)
{
    char day[11];
    char hash[65];
    rules_day_print(c->effective_date, day);
    hex_encode(bytes_of(c->text_hash, 32), hash);
    printf("%-24.*s %7llu  %s  %.16s  %.*s\n", TEXT(c->name), (unsigned long long)c->version, day,
           hash, TEXT(c->title));
}

static err list_page(struct session *s, struct version_list *seen, bool *ret_more)
{
    struct bytes answer;
    struct list_contracts_reply *r;
    struct list_contracts_request q = {.page_size = PAGE_SIZE_MAX,
                                       .page_token = buf_bytes(&s->token),
                                       .local = given_has(s->given, "local")};
    list_contracts_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_LIST_CONTRACTS, &answer));
    TRY(list_contracts_reply_decode(answer, &s->arena, &r, &s->why));
    for (size_t i = 0; i < r->contract_count; i++) {
        version_list_add(seen, &r->contracts[i]);
        if (s->given->json) {
            show_json_line(info_json(&r->contracts[i]));
        } else {
            print_info(&r->contracts[i]);
        }
        if (!s->given->json && (i + 1 == r->contract_count ||
                                !bytes_equal(r->contracts[i].name, r->contracts[i + 1].name))) {
            (void)fflush(stdout);
            pause_print(&r->contracts[i], clock_system().wall_ns(NULL), stderr);
        }
    }
    *ret_more = session_next_page(s, r->next_page_token);
    return err_ok();
}

static int run_list(const struct given *g)
{
    struct session s;
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    if (!g->json) {
        printf("%-24s %7s  %-10s  %-16s  %s\n", "CONTRACT", "VERSION", "FROM", "TEXT HASH",
               "TITLE");
    }
    struct arena arena;
    struct version_list seen = {.session = &s, .arena = &arena};
    err e = err_ok();
    arena_init(&arena, SESSION_ARENA);
    for (bool more = true; more && !failed(e);) {
        e = list_page(&s, &seen, &more);
    }
    e = failed(e) ? e : version_list_warn_unfinished(&seen);
    arena_done(&arena);
    return failed(e) ? session_fail(&s, e) : session_close(&s, EXIT_DONE);
}

const struct command CONTRACT_LIST = {"contract list",
                                      "",
                                      0,
                                      0,
                                      "List all deployed contracts and their versions",
                                      READ_OPTIONS,
                                      "  concordat contract list --json\n",
                                      run_list};

/* ---- get ---- */

static const struct option GET_OPTIONS[] = {
    {"version", "N", "contract version; default: the latest", false},
    {"policy", NULL, "print the read policy instead", false},
    LOCAL_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static int run_get(const struct given *g)
{
    struct session s;
    struct bytes answer;
    struct get_contract_reply *r = NULL;
    struct get_contract_request q = {.name = bytes_text(g->arguments[0]),
                                     .local = given_has(g, "local")};
    if (!given_number(g, "version", 1, UINT64_MAX / 2, &q.version)) {
        return EXIT_USAGE;
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    get_contract_request_encode(&q, &s.request);
    err e = session_ask(&s, METHOD_GET_CONTRACT, &answer);
    if (!failed(e)) {
        e = get_contract_reply_decode(answer, &s.arena, &r, &s.why);
    }
    if (failed(e)) {
        return session_fail(&s, e);
    }
    if (given_has(g, "policy") && r->policy.size == 0) {
        complain(EXIT_REFUSED, "%s version %llu has no read policy", g->arguments[0],
                 (unsigned long long)r->contract.version);
        return session_close(&s, EXIT_REFUSED);
    }
    if (g->json) {
        json_t *j = info_json(&r->contract);
        json_object_set_new(j, "text", show_text(r->text));
        if (r->policy.size > 0) {
            json_object_set_new(j, "policy", show_text(r->policy));
        }
        show_json_line(j);
    } else if (given_has(g, "policy")) {
        fwrite(r->policy.data, 1, r->policy.size, stdout);
    } else {
        fwrite(r->text.data, 1, r->text.size, stdout);
    }
    return session_close(&s, EXIT_DONE);
}

const struct command CONTRACT_GET = {"contract get",
                                     "NAME",
                                     1,
                                     1,
                                     "Print a contract's source, byte for byte",
                                     GET_OPTIONS,
                                     "  concordat contract get solar.roq > community.rules\n",
                                     run_get};
