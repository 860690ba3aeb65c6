/* concordat contract restore: brings back an earlier version's rules. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "cli/commands/governance/propose.h"
#include "cli/common/law.h"
#include "cli/common/policy_file.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "cli/governance/proposal_diff.h"
#include "cli/governance/restoration.h"
#include "cli/governance/templates.h"
#include "cli/governance/version_review.h"
#include "cli/template/tokens.h"
#include "crypto/keyfile.h"
#include "input/json_access.h"

enum { REQUEST_FRAME_BYTES = 16 << 10 }; /* room for all but the events' arguments */

/* ---- the report ---- */

static json_t *day_json(int32_t day)
{
    char text[11];
    rules_day_print(day, text);
    return json_string(text);
}

/* Tests that only keep their date are no change of the rules. */
static json_t *changed_parts(const struct restoration_step *step)
{
    json_t *parts = proposal_diff_of_texts(step->displaced_text, step->version.text);
    for (size_t i = json_array_size(parts); i-- > 0;) {
        const char *title = json_get_text_or_null(json_array_get(parts, i), "part");
        if (strncmp(title, "test ", 5) == 0 || strncmp(title, "//", 2) == 0) {
            json_array_remove(parts, i);
        }
    }
    return parts;
}

static err add_steps(const struct restoration *r, size_t taken, json_t *report)
{
    json_t *restores = json_array();
    json_t *remaining = json_array();
    json_object_set_new(report, "restores", restores);
    json_object_set_new(report, "remaining", remaining);
    for (size_t i = taken; i < r->count; i++) {
        json_array_append_new(remaining, day_json(r->steps[i].effective));
    }
    if (r->unplanned != INT32_MAX) {
        json_array_append_new(remaining, day_json(r->unplanned));
    }
    for (const struct restoration_step *step = r->steps; step < r->steps + taken; step++) {
        json_t *one = NULL;
        TRY(restoration_describe_step(r, step, &one));
        json_object_update_new(
            one, json_pack("{s:o,s:I,s:b,s:I,s:o}", "effective", day_json(step->effective),
                           "displaces", (json_int_t)step->displaces, "planned",
                           step->effective > r->contract->history.today, "tests_removed",
                           (json_int_t)step->version.tests_removed, "parts", changed_parts(step)));
        json_array_append_new(restores, one);
    }
    return err_ok();
}

static void print_steps(struct restoration *r, const json_t *restores)
{
    const struct reader english = {RULES_ENGLISH, &r->arena};
    for (size_t i = 0; i < json_array_size(restores); i++) {
        const struct restoration_step *step = &r->steps[i];
        const json_t *one = json_array_get(restores, i);
        printf("From %s, version %lld replaces %sversion %lld with the rules of version %lld:\n",
               json_get_text_or_null(one, "effective"), (long long)json_get_int(one, "version"),
               json_get_bool(one, "planned") ? "the planned " : "", (long long)step->displaces,
               (long long)step->rules_of);
        proposal_diff_print_parts(json_object_get(one, "parts"), &english);
        if (step->version.tests_removed > 0) {
            printf("\ntests removed, because they fail with the new date or limits: %zu\n",
                   step->version.tests_removed);
        }
        printf("\n");
    }
}

/* Superseded versions may have decided records too. */
static void print_records(const struct restoration *r, int64_t restored)
{
    const struct version_history *h = &r->contract->history;
    printf("Existing records, balances and rows stay as they are. To list what the later versions "
           "posted:\n");
    for (const struct deployed_version *v = h->versions; v < h->versions + h->count; v++) {
        if (v->number > restored) {
            printf("  concordat ledger watch --contract %s --version %lld --postings\n",
                   r->contract->name, (long long)v->number);
        }
    }
}

static bool reads_contract(const struct rules_program *p, const char *name)
{
    for (size_t i = 0; i < rules_program_facts(p)->table_count; i++) {
        if (bytes_equal(rules_program_table(p, i)->owner, bytes_text(name))) {
            return true;
        }
    }
    return false;
}

/* An optional contract that an upgrade has added, such as a register of holds, must not be lost
 * unnoticed. */
static void warn_of_lost_imports(const struct restoration_step *step, struct arena *a)
{
    struct source_tokens k = {0};
    const char *previous = "";
    if (failed(tokens_read(step->displaced_text, a, &k, NULL))) {
        return;
    }
    for (size_t i = 0; i < k.count; i = tokens_skip(&k, i)) {
        const size_t first = tokens_used_contract(&k, i);
        const char *name =
            first == 0 ? previous : tokens_join(&k, first, tokens_name_end(&k, first), a);
        if (strcmp(name, previous) != 0 && !reads_contract(step->version.program, name)) {
            report_warning("version %lld reads %s, and the restored rules do not",
                           (long long)step->displaces, name);
        }
        previous = name;
    }
}

/* Describes the first `taken` steps, and names the dates of the others. */
static err report(struct session *s, struct restoration *r, size_t taken)
{
    struct bytes args[UPGRADE_STEPS_MAX];
    for (size_t i = 0; i < taken; i++) {
        args[i] = r->steps[i].args;
    }
    json_t *j = taken > 0 ? version_review_json(s, args, taken) : json_object();
    json_set_text(j, "contract", r->contract->name);
    const err e = add_steps(r, taken, j);
    const json_t *remaining = json_object_get(j, "remaining");
    if (failed(e)) {
        json_decref(j);
        return e;
    }
    if (s->given->json) {
        show_json_line(json_incref(j));
    } else if (taken == 0) {
        printf("%s has the rules of version %s on every date; nothing to restore\n",
               r->contract->name, s->given->arguments[1]);
    } else {
        print_steps(r, json_object_get(j, "restores"));
        print_records(r, strtoll(s->given->arguments[1], NULL, 10));
    }
    (void)fflush(stdout);
    version_review_complain(j);
    for (size_t i = 0; i < taken; i++) {
        warn_of_lost_imports(&r->steps[i], &r->arena);
    }
    for (size_t i = 0; i < json_array_size(remaining); i++) {
        report_warning("%s: a later version still applies from %s; repeat this command once "
                       "this one is deployed",
                       r->contract->name, json_string_value(json_array_get(remaining, i)));
    }
    json_decref(j);
    return err_ok();
}

/* ---- files ---- */

/* The first step goes to NAME.rules and later ones to NAME-DATE.rules, as with `contract new`. */
static err write_step(struct session *s, struct restoration *r, const struct restoration_step *step)
{
    const char *out = given_value(s->given, "write");
    const char *stem = arena_printf(&r->arena, "%.*s", (int)(strrchr(out, '.') - out), out);
    char day[11];
    rules_day_print(step->effective, day);
    if (step != r->steps) {
        stem = arena_printf(&r->arena, "%s-%s", stem, day);
    }
    const char *path = arena_printf(&r->arena, "%s.rules", stem);
    const char *policy = arena_printf(&r->arena, "%s.access", stem);
    const struct bytes text = step->version.text;
    TRY(template_check_overwrite(s->given, path, text, &r->arena, &s->why));
    if (step->version.policy.size > 0) {
        TRY(template_check_overwrite(s->given, policy, step->version.policy, &r->arena, &s->why));
        TRY(keyfile_write_public(policy, step->version.policy, &s->why));
    } else if (policy_file_beside(path, &r->arena) != NULL) {
        return err_fail(&s->why, ERR_INVALID,
                        "%s would be deployed with %s, whose rules had no read policy; remove it",
                        policy, path);
    }
    TRY(keyfile_write_public(path, text, &s->why));
    report_progress("wrote %s; deploy it with `concordat contract deploy %s`", path, path);
    return err_ok();
}

static err write_steps(struct session *s, struct restoration *r)
{
    for (size_t i = 0; i < r->count && r->steps[i].version.text.size > 0; i++) {
        TRY(write_step(s, r, &r->steps[i]));
    }
    return err_ok();
}

/* ---- the command ---- */

/* The result must be closed in any case. */
static err plan(struct session *s, struct restoration *ret)
{
    const char *text = s->given->arguments[1];
    if (text[0] < '1' || text[strspn(text, "0123456789")] != '\0' || strlen(text) > 18) {
        return err_fail(&s->why, ERR_INVALID,
                        "'%s': a version number is expected; see `concordat contract list`", text);
    }
    const err e = restoration_plan(s, s->given->arguments[0], strtoull(text, NULL, 10), ret);
    if (!failed(e) || ret->count == 0 || (!err_is(e, ERR_INVALID) && !err_is(e, ERR_LIMIT))) {
        return e;
    }
    const struct errtext cause = s->why;
    if (given_has(s->given, "write")) {
        TRY(write_steps(s, ret));
    }
    return err_fail(
        &s->why, ERR_DENIED,
        "%.300s; correct the source that `contract restore --write FILE` writes, and deploy that",
        cause.text);
}

static size_t steps_in_one_request(const struct restoration *r)
{
    size_t count = 0;
    for (size_t size = REQUEST_FRAME_BYTES;
         count < r->count && size + r->steps[count].args.size <= BODY_BYTES_MAX; count++) {
        size += r->steps[count].args.size;
    }
    return count;
}

/* A dry run changes nothing, so the ledger can judge only the first step. The others were checked
 * against their predecessors when they were built. */
static err send_steps(struct session *s, const struct restoration *r, size_t count, int *ret_code)
{
    const struct given *g = s->given;
    struct event events[UPGRADE_STEPS_MAX];
    struct signers signers = {.count = 0};
    struct body body;
    for (size_t i = 0; i < count; i++) {
        events[i] = (struct event){.contract = bytes_text("ledger"),
                                   .action = bytes_text("contract_deploy"),
                                   .args = r->steps[i].args};
    }
    if (given_has(g, "dry-run")) {
        govern_body(&s->profile, events, "ledger", &body);
        return govern_dry_run(s, &body, ret_code);
    }
    err e = govern_signers(g, &s->profile, &s->profile.arena, &signers, &s->why);
    if (!failed(e)) {
        govern_body(&s->profile, events, signers.list[0].party, &body);
        body.event_count = (uint32_t)count;
        e = given_has(g, "out") ? govern_write(g, &body, &signers, &s->why)
                                : govern_submit(s, &body, &signers, ret_code);
    }
    signers_done(&signers);
    return e;
}

static err restore(struct session *s, struct restoration *r, int *ret_code)
{
    TRY(plan(s, r));
    const bool write = given_has(s->given, "write");
    const size_t count = write ? r->count : steps_in_one_request(r);
    TRY(report(s, r, count));
    return write ? write_steps(s, r) : count > 0 ? send_steps(s, r, count, ret_code) : err_ok();
}

/* A proposal holds one version. */
static err first_step(struct session *s, const char **ret_action, struct buf *args)
{
    struct restoration r = {.count = 0};
    err e = plan(s, &r);
    e = failed(e) ? e : report(s, &r, r.count > 0 ? 1 : 0);
    if (!failed(e) && r.count > 0) {
        *ret_action = "contract_deploy";
        buf_put_bytes(args, r.steps[0].args);
    }
    restoration_close(&r);
    return e;
}

static int run_restore(const struct given *g)
{
    struct session s;
    struct restoration r = {.count = 0};
    const char *write = given_value(g, "write");
    if (write != NULL &&
        (strrchr(write, '.') == NULL || strcmp(strrchr(write, '.'), ".rules") != 0)) {
        return complain(EXIT_USAGE, "--write %s: must end in .rules, so that its policy is found",
                        write);
    }
    if (write != NULL &&
        (given_has(g, "out") || given_has(g, "dry-run") || given_has(g, "propose"))) {
        return complain(
            EXIT_USAGE,
            "--write only writes files; give it without --out, --dry-run and --propose");
    }
    if (!given_has(g, "propose") && (given_has(g, "note") || given_has(g, "closes"))) {
        return complain(EXIT_USAGE, "--note and --closes belong to a proposal: add --propose");
    }
    if (given_has(g, "propose") && !given_has(g, "dry-run")) {
        return propose_run(g, first_step);
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    const err e = restore(&s, &r, &code);
    restoration_close(&r);
    return session_finish(&s, e, code);
}

static const struct option OPTIONS[] = {
    {"write", "FILE", "only write the source NAME.rules and its read policy, for editing", false},
    {"force", NULL, "overwrite these files", false},
    {"propose", NULL, "open a proposal, which takes effect once a majority has voted yes", false},
    {"dry-run", NULL, "show the outcome as if all had signed; needs no key", false},
    PROPOSE_OPTIONS,
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

const struct command CONTRACT_RESTORE = {
    "contract restore",
    "CONTRACT VERSION",
    2,
    2,
    "Restore the rules of an earlier version\n\n"
    "VERSION is the last good one. Every later version, also a planned one, is\n"
    "replaced from its effective date by a new version with the rules and read policy\n"
    "that applied on that date before. Tables, fields and accounts that were added\n"
    "since are kept. Existing records do not change. Requires the same signatures as\n"
    "`contract deploy`. A proposal holds only the earliest date, so repeat it after\n"
    "each vote. With --json, prints the plan and then the outcome.",
    OPTIONS,
    "  concordat contract restore club.town 1 --dry-run\n"
    "  concordat contract restore club.town 1 --key ville=governance.key --out restore.request\n"
    "  concordat contract restore club.town 1 --propose --note 'Version 2 overcharges'\n"
    "  concordat contract restore club.town 1 --write club.rules\n",
    run_restore};
