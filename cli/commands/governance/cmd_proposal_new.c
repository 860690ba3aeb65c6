/* concordat proposal new: what several institutions are to decide. */
#include "cli/commands/commands.h"

#include <stdlib.h>
#include <string.h>

#include "base/hex.h"
#include "cli/commands/governance/propose.h"
#include "cli/common/law.h"
#include "cli/common/show.h"
#include "cli/governance/brake_review.h"
#include "cli/governance/deployment.h"
#include "cli/governance/govern.h"
#include "cli/governance/node_change.h"
#include "cli/governance/proposals.h"
#include "cli/governance/template_upgrades.h"
#include "cli/governance/version_review.h"
#include "crypto/cert.h"
#include "crypto/public_key.h"
#include "ledger/state/govern.h"
#include "rules/model/civil.h"
#include "rules/rules.h"

/* ---- a contract ---- */

static const struct option CONTRACT_OPTIONS[] = {
    PROPOSE_OPTIONS,
    {"backtest", "MONTH", "show voters a backtest on this month, such as 2026-07", false},
    {"from", "DATE", "deploy on this day, not before voting closes; default: on approval", false},
    {"after", "NUMBER",
     "deploy once this open proposal has been executed, such as that of a\n"
     "contract that FILE uses; requires feature level 5",
     false},
    DEPLOYMENT_POLICY_OPTIONS,
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static int run_contract(const struct given *g)
{
    return propose_run(g, deployment_for_proposal);
}

const struct command PROPOSAL_NEW_CONTRACT = {
    "proposal new contract",
    "FILE",
    1,
    1,
    "Propose a contract version for a vote\n\n"
    "Proposing counts as a yes vote. Once enough institutions approve, the contract\n"
    "is deployed as if they had signed `contract deploy`. All proposal commands\n"
    "require feature level 2.",
    CONTRACT_OPTIONS,
    "  concordat proposal new contract tariff.rules --backtest 2026-07\n"
    "  concordat proposal new contract billing.rules --after 7\n"
    "  concordat proposal new contract tariff.rules --closes $(date -d '+7 days' +%F) \\\n"
    "      --from $(date -d '+2 months' +%Y-%m-01) --note 'New prices, as discussed'\n",
    run_contract};

/* ---- all contracts made from a template ---- */

static const struct option UPGRADES_OPTIONS[] = {
    {"effective", "DATE", "first day of the new versions; required", false},
    {"settings", "FILE", "settings to change from that day; with a name, in that contract only",
     false},
    {"contract", "NAME", "upgrade only this contract", true},
    DROP_PENDING_OPTION,
    REPAIR_OPTION,
    USES_OPTION,
    {"replace-policy", NULL, "also replace read policies that are not the template's", false},
    {"dry-run", NULL, "list the versions and changed settings; needs no key", false},
    {"closes", "DATE", "end of voting; default: in two weeks", false},
    {"note", "TEXT", "rationale shown to voters", false},
    {"key", "INSTITUTION=FILE", "governance key; default: all governance keys in the profile",
     true},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static json_t *changes_json(const struct setting_change *first)
{
    json_t *list = json_array();
    for (const struct setting_change *c = first; c != NULL; c = c->next) {
        json_array_append_new(list, json_pack("{s:s,s:s?,s:s?}", "key", c->key, "before", c->before,
                                              "after", c->after));
    }
    return list;
}

static void print_upgrade(const struct given *g, const struct template_upgrade *u)
{
    static const char *const STATES[] = {[UPGRADE_READY] = "ready",
                                         [UPGRADE_DEFERRED] = "deferred",
                                         [UPGRADE_PENDING] = "pending",
                                         [UPGRADE_CURRENT] = "current",
                                         [UPGRADE_FAILED] = "failed"};
    if (g->json) {
        show_json_line(json_pack("{s:s,s:s,s:o,s:o*}", "contract", u->contract, "state",
                                 STATES[u->state], "detail", show_text(bytes_text(u->detail)),
                                 "changes",
                                 given_has(g, "dry-run") ? changes_json(u->changes) : NULL));
        return;
    }
    printf("%-24s %-8s  %s\n", u->contract, STATES[u->state], u->detail);
    for (const struct setting_change *c = u->changes; c != NULL; c = c->next) {
        printf("  %s: %s (before: %s)\n", c->key, c->after != NULL ? c->after : "the default",
               c->before != NULL ? c->before : "not set");
    }
}

/* Proposes the versions of one contract, each after the one before. Without signers, it only lists
 * them. */
static err propose_versions(struct session *s, struct template_input *in,
                            const struct signers *signers, const struct template_upgrade *first,
                            int *ret_code)
{
    uint64_t after = 0;
    *ret_code = first->state == UPGRADE_FAILED ? EXIT_REFUSED : EXIT_DONE;
    for (const struct template_upgrade *u = first; u != NULL; u = u->follower) {
        print_upgrade(s->given, u);
        if (u->state == UPGRADE_READY && (u == first || after != 0)) {
            version_review_warn_after(s, after, u->args);
        }
        if (u->state == UPGRADE_READY && signers != NULL) {
            struct buf args;
            buf_init_in(&args, &in->arena, BODY_BYTES_MAX);
            TRY(propose_put_args(s, "contract_deploy", u->args, &args));
            if (after != 0) {
                rules_args_put_int(&args, "after", (int64_t)after);
            }
            TRY(proposal_open(s, signers, &args, &after, ret_code));
        }
        if (*ret_code != EXIT_DONE) {
            break;
        }
    }
    return err_ok();
}

static err propose_upgrades(struct session *s, struct template_input *in, struct signers *signers,
                            int *ret_code)
{
    struct template_upgrade *plan = NULL;
    const bool dry = given_has(s->given, "dry-run");
    if (!dry) {
        TRY(govern_signers(s->given, &s->profile, &s->profile.arena, signers, &s->why));
    }
    const char *institution = dry ? NULL : signers->list[0].party + strlen("ledger.");
    TRY(template_upgrades_plan(s, in, institution, &plan));
    if (plan == NULL) {
        *ret_code = complain(EXIT_REFUSED, "found no contract that was made from template %s",
                             s->given->arguments[0]);
    }
    for (const struct template_upgrade *u = plan; u != NULL; u = u->next) {
        int code = EXIT_DONE;
        TRY(propose_versions(s, in, dry ? NULL : signers, u, &code));
        if (code != EXIT_DONE) {
            *ret_code = code;
        }
    }
    return err_ok();
}

static int run_upgrades(const struct given *g)
{
    struct session s;
    struct template_input in;
    struct signers signers = {.count = 0};
    if (!given_has(g, "effective")) {
        return complain(EXIT_USAGE, "give --effective DATE, the first day of the new versions");
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = template_input_open(g, &s, &in, &s.why);
    if (!failed(e)) {
        e = propose_upgrades(&s, &in, &signers, &code);
    }
    signers_done(&signers);
    template_input_close(&in);
    return session_finish(&s, e, code);
}

const struct command PROPOSAL_NEW_UPGRADES = {
    "proposal new upgrades",
    "TEMPLATE",
    1,
    1,
    "Propose upgrades of all contracts from a template\n\n"
    "Each contract keeps its settings and past values. Versions with later dates get\n"
    "the change too: from feature level 5 at once, and below it one proposal at a\n"
    "time. An institution can have eight open proposals. So repeat the command after\n"
    "the votes until all are current.",
    UPGRADES_OPTIONS,
    "  first=$(date -d '+2 months' +%Y-%m-01)\n"
    "  concordat proposal new upgrades community --effective $first --dry-run\n"
    "  concordat proposal new upgrades community --effective $first --settings vat.yaml\n"
    "  concordat proposal new upgrades care --repair --effective 2000-01-01\n",
    run_upgrades};

/* ---- a read policy ---- */

static const struct option POLICY_OPTIONS[] = {
    PROPOSE_OPTIONS,
    {"from", "DATE", "effective date, not before voting closes; default: on approval", false},
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static int run_policy(const struct given *g)
{
    return propose_run(g, deployment_of_policy);
}

const struct command PROPOSAL_NEW_POLICY = {
    "proposal new policy",
    "NAME FILE",
    2,
    2,
    "Propose a read policy for a deployed contract\n\n"
    "Tests FILE against the version that it names. Once approved, it replaces\n"
    "that version's policy. Requires feature level 3.",
    POLICY_OPTIONS,
    "  concordat proposal new policy care.pgb care.access --note 'Parents read budgets'\n",
    run_policy};

/* ---- nodes ---- */

static const struct option NODE_OPTIONS[] = {
    PROPOSE_OPTIONS, INSTITUTION_OPTION,        NEW_NODE_OPTIONS,
    SESSION_OPTIONS, {NULL, NULL, NULL, false},
};

static err ask_node(struct session *s, const char **ret_action, struct buf *args)
{
    const struct given *g = s->given;
    const struct node_change *c = node_change_find(g->arguments[0]);
    if (c == NULL) {
        return err_fail(&s->why, ERR_INVALID,
                        "'%s': add, promote, demote, remove, replace or update is expected",
                        g->arguments[0]);
    }
    if (g->argument_count != 1U + c->has_old + c->is_new) {
        return err_fail(&s->why, ERR_INVALID, "usage: concordat proposal new node %s%s%s", c->verb,
                        c->has_old ? " NODE" : "", c->is_new ? " NAME" : "");
    }
    *ret_action = c->action;
    return node_change_args(s, c, 1, args);
}

static int run_node(const struct given *g)
{
    return propose_run(g, ask_node);
}

const struct command PROPOSAL_NEW_NODE = {
    "proposal new node",
    "CHANGE [NODE] [NAME]",
    2,
    3,
    "Propose a node membership change for a vote\n\n"
    "CHANGE is add, promote, demote, remove, replace or update, with the arguments\n"
    "and options of `concordat node`. The deciding vote is refused while the change\n"
    "would put the quorum at risk.",
    NODE_OPTIONS,
    "  concordat proposal new node promote ville2 --closes $(date -d '+7 days' +%F)\n"
    "  concordat proposal new node add ville2 --institution ville --peer 10.0.0.9:7102 \\\n"
    "      --client 10.0.0.9:7101 --certificate node.crt --head-key head.key.pub\n",
    run_node};

/* ---- any other action ---- */

static const struct option ACTION_OPTIONS[] = {
    PROPOSE_OPTIONS,
    {"arg", "NAME=VALUE",
     "action argument; give keys, hashes and certificates in hex or as\n"
     "@FILE",
     true},
    {"from", "DATE", "effective date, not before voting closes; default: on approval", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* The certificate, or the public key, that a file holds. */
static err put_file(struct session *s, const char *name, const char *path, struct buf *args)
{
    struct cert *cert = NULL;
    struct buf der;
    uint8_t key[SIGN_PUBLIC_SIZE];
    if (!failed(govern_public_key(path, key, &s->why))) {
        rules_args_put_octets(args, name, bytes_of(key, sizeof key));
        return err_ok();
    }
    err e = cert_read(path, &cert, &s->why);
    if (failed(e)) {
        return err_wrapf(&s->why, e, "--arg %s, which takes a certificate or a public key", name);
    }
    buf_init(&der, (size_t)2 * CERT_BYTES_MAX);
    cert_der(cert, &der);
    rules_args_put_octets(args, name, buf_bytes(&der));
    buf_done(&der);
    cert_free(cert);
    return err_ok();
}

static err put_octets(struct session *s, const char *name, const char *value, struct buf *args)
{
    const struct bytes text = bytes_text(value);
    if (value[0] == '@') {
        return put_file(s, name, value + 1, args);
    }
    uint8_t *octets = arena_new(&s->profile.arena, text.size / 2 + 1, 1);
    if (text.size % 2 != 0 || failed(hex_decode(text, octets, text.size / 2))) {
        return err_fail(&s->why, ERR_INVALID, "--arg %s: hexadecimal digits or @FILE are expected",
                        name);
    }
    rules_args_put_octets(args, name, bytes_of(octets, text.size / 2));
    return err_ok();
}

static err put_argument(struct session *s, const char *name, const char *value, struct buf *args)
{
    char *end = NULL;
    switch (govern_arg_kind(bytes_text(name))) {
    case RULES_ARG_TEXT:
        rules_args_put_text(args, name, bytes_text(value));
        return err_ok();
    case RULES_ARG_OCTETS:
        return put_octets(s, name, value, args);
    case RULES_ARG_INT:
        rules_args_put_int(args, name, strtoll(value, &end, 10));
        return end != value && *end == '\0'
                   ? err_ok()
                   : err_fail(&s->why, ERR_INVALID, "--arg %s: a number is expected", name);
    case RULES_ARG_BOOL:
        rules_args_put_bool(args, name, strcmp(value, "true") == 0);
        return strcmp(value, "true") == 0 || strcmp(value, "false") == 0
                   ? err_ok()
                   : err_fail(&s->why, ERR_INVALID, "--arg %s: true or false is expected", name);
    case RULES_ARG_NONE:
    case RULES_ARG_DATE:
        break;
    }
    return err_fail(&s->why, ERR_INVALID, "--arg %s: no action has such an argument", name);
}

/* Below level 3 the ledger would register an invalid key. */
static err check_new_keys(struct session *s, struct bytes args)
{
    static const char *const NAMES[] = {"key", "head_key", "next_head_key"};
    const struct proposal_shown proposal = {.args = args};
    for (size_t i = 0; i < sizeof NAMES / sizeof *NAMES; i++) {
        const struct bytes key = proposal_argument(&proposal, NAMES[i]);
        const err e = key.size == SIGN_PUBLIC_SIZE ? public_key_check(key.data, &s->why) : err_ok();
        if (failed(e)) {
            return err_wrapf(&s->why, e, "--arg %s", NAMES[i]);
        }
    }
    return err_ok();
}

static err ask_action(struct session *s, const char **ret_action, struct buf *args)
{
    const char *text;
    *ret_action = s->given->arguments[0];
    for (size_t i = 0; (text = given_each(s->given, "arg", i)) != NULL; i++) {
        const char *equals = strchr(text, '=');
        if (equals == NULL || equals == text) {
            return err_fail(&s->why, ERR_INVALID, "--arg %s: NAME=VALUE is expected", text);
        }
        const struct bytes name = bytes_of(text, (size_t)(equals - text));
        TRY(put_argument(s, arena_text(&s->profile.arena, name), equals + 1, args));
    }
    TRY(brake_review_check(s, bytes_text(*ret_action), buf_bytes(args)));
    return strcmp(*ret_action, "key_revoke") == 0 ? err_ok() : check_new_keys(s, buf_bytes(args));
}

static int run_action(const struct given *g)
{
    return propose_run(g, ask_action);
}

const struct command PROPOSAL_NEW_ACTION = {
    "proposal new action",
    "ACTION",
    1,
    1,
    "Propose any governance action for a vote\n\n"
    "Actions and their arguments are those of the reserved contract `ledger`\n"
    "(docs/reference/formats/state.md).",
    ACTION_OPTIONS,
    "  concordat proposal new action institution_add --arg institution=sigra \\\n"
    "      --arg certificate=@sigra/ca.crt --arg key=@sigra/governance.key.pub\n"
    "  concordat proposal new action institution_remove --arg institution=sigra\n",
    run_action};
