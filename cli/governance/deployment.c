#include "cli/governance/deployment.h"

#include "base/limits.h"
#include "base/scoped.h"
#include "cli/common/generated_file.h"
#include "cli/common/law.h"
#include "cli/common/measures.h"
#include "cli/common/policy_file.h"
#include "cli/common/policy_level.h"
#include "cli/common/source_map.h"
#include "cli/governance/contract_fit.h"
#include "cli/governance/kept_policy.h"
#include "cli/governance/predecessors.h"
#include "cli/governance/proposals.h"
#include "cli/governance/read_widening.h"
#include "cli/governance/version_list.h"
#include "cli/governance/version_review.h"
#include "cli/template/provenance.h"
#include "cli/template/tokens.h"
#include "ledger/query/successors.h"
#include "proto/service.h"

/* A read policy to deploy. */
struct policy_source {
    const char *path;                 /* NULL: there is none */
    bool named;                       /* by the user, rather than found beside the contract */
    struct bytes kept;                /* the text instead of a file's, if it is not empty */
    const struct predecessor *before; /* the versions that are deployed first */
};

static err already_printed(struct session *s)
{
    s->why.text[0] = '\0';
    return (err){ERR_INVALID};
}

static err ask_status(struct session *s, struct status_reply **ret)
{
    struct bytes answer;
    status_request_encode(&(struct status_request){0}, &s->request);
    TRY(session_ask(s, METHOD_STATUS, &answer));
    return status_reply_decode(answer, &s->arena, ret, &s->why);
}

err deployment_fetch_policy(struct session *s, struct bytes contract, uint64_t version,
                            struct bytes *ret)
{
    struct get_contract_reply *r = NULL;
    TRY(version_fetch(s, contract, version, &r));
    *ret = r->policy;
    return err_ok();
}

static err load_proposed(struct session *s, const char *name, struct bytes text, struct law *ret)
{
    struct rules_diag diag;
    *ret = (struct law){.session = s, .name = name, .count = 1};
    TRY(registry_fetch(s, &ret->registries[0]));
    ret->programs[0] = law_compile_deployed(text, ret->registries[0], &diag);
    if (ret->programs[0] == NULL) {
        law_done(ret);
        return err_fail(&s->why, ERR_INVALID, "the proposed %s: %s", name, diag.message);
    }
    return err_ok();
}

static err load_owner(struct session *s, const char *name, const struct predecessor *before,
                      struct law *ret)
{
    const struct predecessor *proposed = predecessors_find(before, bytes_text(name));
    if (proposed != NULL) {
        return load_proposed(s, name, proposed->text, ret);
    }
    if (strcmp(name, SUCCESSORS_CONTRACT) != 0) {
        return law_load_version(s, name, 0, ret);
    }
    *ret = (struct law){
        .session = s, .name = name, .registries = {rules_registry_default()}, .count = 1};
    ret->programs[0] = successors_program(ret->registries[0]);
    return err_ok();
}

/* A policy must not change the order of deployment. So a missing owner is only a note, and a
 * mismatch a warning unless the user has named the policy. */
static err check_imports(struct session *s, const struct rules_policy *policy,
                         const struct policy_source *source)
{
    const char *path = source->path;
    const struct rules_policy_facts *facts = rules_policy_facts(policy);
    for (size_t i = 0; i < facts->import_count; i++) {
        const char *name = arena_text(&s->arena, facts->imports[i]);
        struct law owner;
        err e = load_owner(s, name, source->before, &owner);
        if (err_is(e, ERR_DENIED)) {
            report_note("%s uses %s, which is not deployed; until it is, the rules that "
                        "depend on it add no readers",
                        path, name);
            continue;
        }
        TRY(e);
        e = rules_policy_uses_check(policy, owner.programs[0], &s->why);
        law_done(&owner);
        if (failed(e) && !source->named) {
            report_warning("%s does not match the deployed %s (%s); until it does, the rules "
                           "that depend on it add no readers",
                           path, name, s->why.text);
        } else if (failed(e)) {
            complain(EXIT_REFUSED, "%s does not match the deployed %s: %s", path, name,
                     s->why.text);
            return already_printed(s);
        }
    }
    return err_ok();
}

static err read_policy(struct session *s, const struct policy_source *source, uint32_t level,
                       struct bytes *ret)
{
    if (source->kept.size > 0) {
        *ret = source->kept;
        return err_ok();
    }
    TRY(policy_file_read(source->path, &s->arena, ret, &s->why));
    if (failed(policy_level_check(*ret, level, &s->why))) {
        complain(EXIT_REFUSED, "%s: %s", source->path, s->why.text);
        return already_printed(s);
    }
    return err_ok();
}

/* An upgrade opens nothing further, and the registries protect the data that is there already. */
static bool begins_application(const struct rules_facts *f)
{
    return f->replaces == 0 && !bytes_has_prefix(f->contract, bytes_text("registry."));
}

static err check_sensitive(struct session *s, const struct rules_program *program,
                           const struct rules_policy *policy, bool access_control)
{
    const err e = policy_file_check_sensitive(policy, access_control, &s->why);
    if (failed(e) && !begins_application(rules_program_facts(program))) {
        report_warning("%s", s->why.text);
        return err_ok();
    }
    return e;
}

static err put_policy(struct session *s, const struct rules_program *program,
                      const struct policy_source *source, const struct status_reply *status,
                      struct buf *args)
{
    const char *path = source->path;
    struct bytes text = {0};
    TRY(read_policy(s, source, status->level, &text));
    struct rules_policy *policy = policy_file_tested(program, text, path);
    if (policy == NULL) {
        return already_printed(s);
    }
    err e = check_imports(s, policy, source);
    if (!failed(e) && !status->strict_reads) {
        e = check_sensitive(s, program, policy, status->closed_books);
    }
    policy_file_warn_retention(program, policy);
    if (source->kept.size == 0) {
        generated_warn((struct source_file){path, text}, SOURCE_POLICY);
        source_report_expansion((struct source_file){path, text}, SOURCE_POLICY);
    }
    rules_args_put_text(args, "policy", text);
    rules_policy_free(policy);
    return e;
}

/* It is sent with the version, so that it is tested, voters see it, and any level keeps it. */
static err put_kept_policy(struct session *s, const struct rules_program *program,
                           const struct predecessor *before, struct buf *args)
{
    const struct rules_facts *f = rules_program_facts(program);
    struct status_reply *status = NULL;
    SCOPED(arena) a = arena_empty(SESSION_ARENA);
    struct policy_source source = {
        .path = arena_printf(&a, "<policy of version %lld>", (long long)f->replaces),
        .before = before};
    TRY(kept_policy_fetch(s, before, f->text, &a, &source.kept));
    if (source.kept.size == 0) {
        policy_file_warn_retention(program, NULL);
        return err_ok();
    }
    TRY(ask_status(s, &status));
    const err e = put_policy(s, program, &source, status, args);
    if (!failed(e)) {
        report_note("version %lld keeps the read policy of version %lld", (long long)f->version,
                    (long long)f->replaces);
    } else if (s->why.text[0] == '\0') {
        complain(EXIT_REFUSED,
                 "version %lld cannot keep the read policy of version %lld; print it with "
                 "`concordat contract get %.*s --policy`, adapt it, and give it as --policy",
                 (long long)f->version, (long long)f->replaces, BYTES_ARG(f->contract));
    }
    return e;
}

static err put_policy_if_any(struct session *s, const struct rules_program *program,
                             const struct policy_source *source, struct buf *args)
{
    struct status_reply *status = NULL;
    if (source->path == NULL) {
        return put_kept_policy(s, program, source->before, args);
    }
    TRY(ask_status(s, &status));
    return put_policy(s, program, source, status, args);
}

static bool replaces_version(const struct template_source *released, const struct law *deployed)
{
    struct rules_diag diag;
    struct rules_program *program =
        law_compile_deployed(released->text, deployed->registries[0], &diag);
    struct errtext unused;
    const bool replaces =
        program != NULL && !failed(rules_successor_check(deployed->programs[0], program, &unused));
    rules_program_free(program);
    return replaces;
}

/* The ledger rejects an edited copy that skips a version, but cannot say where that one is. */
static void hint_skipped_version(struct session *s, const char *path,
                                 const struct rules_facts *next)
{
    const char *slash = strrchr(path, '/');
    char released[PATH_MAX];
    struct law deployed;
    if (next->replaces <= 1 ||
        failed(law_load_version(s, arena_text(&s->arena, next->contract), 0, &deployed))) {
        return; /* a first deployment; other failures recur when it is sent */
    }
    const int64_t version = rules_program_facts(deployed.programs[0])->version;
    for (size_t i = TEMPLATES_CURRENT; version < next->replaces && i < TEMPLATES_COUNT; i++) {
        const struct template_source *t = &TEMPLATES[i];
        const char *file = arena_printf(&s->arena, "%s.rules", t->name);
        if (strcmp(slash == NULL ? path : slash + 1, file) == 0 && replaces_version(t, &deployed) &&
            law_find_released(path, t->release, released)) {
            complain(EXIT_REFUSED,
                     "%s replaces version %lld, but the ledger has version %lld: deploy the "
                     "versions in between first; that of release %s is %s",
                     path, (long long)next->replaces, (long long)version, t->release, released);
            break;
        }
    }
    law_done(&deployed);
}

/* An unedited delivered contract, or the unedited first version rendered from one. */
static bool is_delivered(const struct template_source *file, struct arena *a)
{
    struct provenance origin;
    if (template_unedited(file) != NULL) {
        return true;
    }
    template_provenance(file->text, a, &origin);
    return origin.status == PROVENANCE_VERIFIED && origin.version == 1;
}

/* For a delivered contract, the commands are known that make it fit. */
static err require_fit(struct session *s, struct fit_target *target, struct arena *a,
                       struct bytes text, const struct policy_source *policy)
{
    struct template_source file = {.name = target->file, .text = text};
    if (policy->path != NULL && failed(policy_file_read(policy->path, a, &file.policy, &s->why))) {
        /* An unreadable file is reported when the policy is needed. */
        return source_was_refused(&s->why) ? already_printed(s) : err_ok();
    }
    if (policy->named || !is_delivered(&file, a)) {
        return err_ok();
    }
    TRY(fit_target_fetch(s, a, target));
    for (const struct predecessor *p = policy->before; p != NULL; p = p->next) {
        fit_target_expect(target, p->contract, p->text, a);
    }
    return contract_fit_require(target, &file, fit_deploy_command(target, target->file, a), a);
}

static err put_contract(struct session *s, bool without_vote, struct law_file *file,
                        struct arena *a, struct buf *args)
{
    const char *path = s->given->arguments[0];
    struct predecessor *before = NULL;
    uint64_t after = 0;
    TRY(predecessor_option(s, &after));
    TRY(predecessors_fetch(s, after, &before));
    struct policy_source policy = {.path = given_value(s->given, "policy"), .before = before};
    struct source_file loaded = {.path = path};
    policy.named = policy.path != NULL;
    if (!policy.named && !given_has(s->given, "no-policy")) {
        policy.path = policy_file_beside(path, a);
    }
    err e = law_file_ask(s, file);
    e = failed(e) ? e : source_load(path, SOURCE_CONTRACT, a, &loaded.text, &s->why);
    if (failed(e)) {
        source_complain(e, &s->why);
        return already_printed(s);
    }
    const struct bytes text = loaded.text;
    struct fit_target target = {
        .registry = file->registry, .without_vote = without_vote, .file = path};
    TRY(require_fit(s, &target, a, text, &policy));
    if (!law_text_tested(file, text, path) || !test_folder_passes(path, file->program)) {
        return already_printed(s);
    }
    generated_warn(loaded, SOURCE_CONTRACT);
    source_report_expansion(law_file_loaded(file), SOURCE_CONTRACT);
    if (predecessors_find(before, rules_program_facts(file->program)->contract) == NULL) {
        hint_skipped_version(s, path, rules_program_facts(file->program));
    }
    rules_args_put_text(args, "text", text);
    TRY(put_policy_if_any(s, file->program, &policy, args));
    version_review_warn_after(s, after, buf_bytes(args));
    return err_ok();
}

static err deploy_file(struct session *s, bool without_vote, const char **ret_action,
                       struct buf *args)
{
    struct law_file file = {0};
    SCOPED(arena) arena = arena_empty(TEMPLATE_ARENA_MAX);
    if (given_has(s->given, "policy") && given_has(s->given, "no-policy")) {
        return err_fail(&s->why, ERR_INVALID, "give --policy or --no-policy, not both");
    }
    if (policy_file_named(s->given->arguments[0])) {
        return err_fail(&s->why, ERR_INVALID,
                        "%s is a read policy; use `contract set-policy` or `proposal new policy`",
                        s->given->arguments[0]);
    }
    *ret_action = "contract_deploy";
    const err e = put_contract(s, without_vote, &file, &arena, args);
    law_file_close(&file, EXIT_DONE);
    return e;
}

err deployment_of_contract(struct session *s, const char **ret_action, struct buf *args)
{
    return deploy_file(s, true, ret_action, args);
}

err deployment_for_proposal(struct session *s, const char **ret_action, struct buf *args)
{
    return deploy_file(s, false, ret_action, args);
}

/* The current or pending version that a policy names; otherwise the latest, which refuses it. */
static err policy_target(struct law *law, const char *path, const struct rules_program **ret)
{
    struct session *s = law->session;
    struct source_tokens tokens = {0};
    struct bytes text = {0};
    const int32_t since = rules_program_facts(law_today(law))->effective;
    *ret = law->programs[0];
    TRY(policy_file_read(path, &s->arena, &text, &s->why));
    if (failed(tokens_read(text, &s->arena, &tokens, NULL))) {
        return err_ok(); /* the compiler reports where */
    }
    const size_t at = tokens_find(&tokens, 0, "version") + 1;
    for (size_t i = 0; at < tokens.count && i < law->date_count; i++) {
        if (law->dates[i].version == tokens.at[at].number && law->dates[i].effective >= since) {
            return law_in_force(law, law->dates[i].effective, ret);
        }
    }
    return err_ok();
}

/* Each version has its own policy, so a restriction would end when a pending version begins. */
static err check_pending_policy(struct law *law, const struct read_rules *proposed, int32_t day)
{
    struct session *s = law->session;
    struct read_rules pending = {0};
    TRY(law_in_force(law, day, &pending.program));
    const struct rules_facts *f = rules_program_facts(pending.program);
    TRY(deployment_fetch_policy(s, f->contract, (uint64_t)f->version, &pending.policy));
    json_auto_t *opened = read_opening(proposed, &pending);
    if (opened == NULL) {
        return err_ok();
    }
    char first_day[11];
    rules_day_print(day, first_day);
    complain(EXIT_REFUSED,
             "this policy's restrictions would end on %s, when version %lld begins; first set a "
             "policy `for version %lld` that has them",
             first_day, (long long)f->version, (long long)f->version);
    return already_printed(s);
}

static err check_policy_period(struct law *law, const struct read_rules *proposed)
{
    const struct rules_facts *target = rules_program_facts(proposed->program);
    const struct rules_facts *today = rules_program_facts(law_today(law));
    int32_t until = INT32_MAX;
    char day[11];
    if (target != today) {
        rules_day_print(target->effective, day);
        report_note("this policy applies from %s; for today's readers, set one `for version %lld`",
                    day, (long long)today->version);
    }
    for (const struct law_date *d = law->dates; d < law->dates + law->date_count; d++) {
        if (d->effective > target->effective && d->effective < until) {
            until = d->effective;
        }
    }
    if (until == INT32_MAX) {
        return err_ok();
    }
    TRY(check_pending_policy(law, proposed, until));
    rules_day_print(until, day);
    report_note("this policy ends when the version of %s begins, which has its own", day);
    return err_ok();
}

err deployment_of_policy(struct session *s, const char **ret_action, struct buf *args)
{
    const char *path = s->given->arguments[1];
    const struct rules_program *program = NULL;
    struct status_reply *status = NULL;
    struct law deployed;
    TRY(ask_status(s, &status));
    TRY(law_load(s, s->given->arguments[0], &deployed));
    err e = policy_target(&deployed, path, &program);
    const struct rules_facts *f = rules_program_facts(program);
    *ret_action = "policy_set";
    rules_args_put_text(args, "contract", f->contract);
    rules_args_put_int(args, "version", f->version);
    e = failed(e) ? e
                  : put_policy(s, program, &(struct policy_source){.path = path, .named = true},
                               status, args);
    if (!failed(e)) {
        const struct proposal_shown asked = {.args = buf_bytes(args)};
        e = check_policy_period(&deployed,
                                &(struct read_rules){program, proposal_argument(&asked, "policy")});
    }
    law_done(&deployed);
    return e;
}
