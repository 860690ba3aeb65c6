#include "cli/governance/restoration.h"

#include "base/limits.h"
#include "base/scoped.h"
#include "cli/common/law.h"
#include "cli/governance/read_widening.h"
#include "rules/model/program.h"

/* Each is fetched and compiled whenever a voter looks at a proposal. */
enum { RECOGNIZED_VERSIONS_MAX = 16 };

/* A deployed version. */
struct loaded {
    struct rules_program *program; /* owned */
    struct bytes policy;           /* in the session's arena */
};

static err load(const struct contract_versions *c, int64_t version,
                const struct rules_registry *registry, struct loaded *ret)
{
    struct get_contract_reply *r = NULL;
    struct rules_diag diag;
    TRY(version_fetch(c->session, bytes_text(c->name), (uint64_t)version, &r));
    *ret = (struct loaded){law_compile_deployed(r->text, registry, &diag), r->policy};
    return ret->program != NULL ? err_ok()
                                : err_fail(&c->session->why, ERR_INVALID,
                                           "%s version %lld does not compile here: %s", c->name,
                                           (long long)version, diag.message);
}

/* ---- describing ---- */

static err widening(const struct contract_versions *c, const struct read_rules *next, json_t **ret)
{
    const struct version_history *h = &c->history;
    const struct deployed_version *today = version_in_force(h, h->count, h->today);
    struct loaded now = {0};
    *ret = json_null();
    if (today == NULL) { /* until a contract begins, its earliest version decides who reads */
        today = version_in_force(h, h->count, version_next_date(h, h->today));
    } else if (next->program->facts.effective < today->effective) {
        return err_ok();
    }
    TRY(load(c, today->number, next->program->env.registry, &now));
    *ret = read_widening(&(struct read_rules){now.program, now.policy}, next);
    rules_program_free(now.program);
    return err_ok();
}

static err describe(const struct contract_versions *c, const struct read_rules *next,
                    int64_t rules_of, const struct restore_match *match, json_t **ret)
{
    json_t *wider = NULL;
    TRY(widening(c, next, &wider));
    *ret = json_pack("{s:I,s:I,s:b,s:s,s:o}", "version", (json_int_t)next->program->facts.version,
                     "rules_of", (json_int_t)rules_of, "same_policy", match->policy, "adapted",
                     match->notes, "widening", wider);
    return err_ok();
}

err restoration_describe_step(const struct restoration *r, const struct restoration_step *step,
                              json_t **ret)
{
    const struct restored *v = &step->version;
    return describe(r->contract, &(struct read_rules){v->program, v->policy}, step->rules_of,
                    &(struct restore_match){true, !step->keeps_policy, v->notes}, ret);
}

/* The notes are in the session's arena. */
static err compare_with(const struct contract_versions *c, int64_t version,
                        const struct read_rules *next, struct restore_match *ret)
{
    struct loaded old = {0};
    SCOPED(arena) scratch = arena_empty(TEMPLATE_ARENA_MAX);
    TRY(load(c, version, next->program->env.registry, &old));
    *ret = restore_compare(old.program, old.policy, next->program, next->policy, &scratch);
    ret->notes = arena_text(&c->session->arena, bytes_text(ret->notes));
    rules_program_free(old.program);
    return err_ok();
}

err restoration_recognize(const struct contract_versions *c, const struct rules_program *next,
                          struct bytes policy, json_t **ret)
{
    const struct version_history *h = &c->history;
    const struct read_rules rules = {next, policy};
    const struct deployed_version *displaced = version_in_force(h, h->count, next->facts.effective);
    const size_t first =
        h->count > RECOGNIZED_VERSIONS_MAX ? h->count - RECOGNIZED_VERSIONS_MAX : 0;
    struct restore_match best = {.notes = ""};
    struct restore_match match;
    int64_t found = 0;
    *ret = NULL;
    for (const struct deployed_version *v = h->versions + first; v < h->versions + h->count; v++) {
        TRY(compare_with(c, v->number, &rules, &match));
        if (match.rules && v == displaced && (match.policy || !best.policy)) {
            return err_ok();
        }
        if (match.rules && (found == 0 || match.policy > best.policy)) {
            best = match;
            found = v->number;
        }
    }
    return found == 0 ? err_ok() : describe(c, &rules, found, &best, ret);
}

/* ---- planning ---- */

struct planner {
    struct restoration *plan;
    struct session *session;
    struct rules_env env;
    size_t kept; /* the number of versions up to the restored one */
    struct loaded latest;
};

/* Before the first kept version began, that one is the closest. */
static const struct deployed_version *base_of(const struct planner *p, int32_t day)
{
    struct version_history kept = p->plan->contract->history;
    kept.count = p->kept;
    const struct deployed_version *v = version_in_force(&kept, kept.count, day);
    return v != NULL ? v : version_in_force(&kept, kept.count, version_next_date(&kept, day));
}

static err build_step(struct planner *p, struct restoration_step *step)
{
    struct restoration *r = p->plan;
    struct loaded old = {0};
    struct buf args;
    TRY(load(r->contract, step->rules_of, r->registry, &old));
    step->keeps_policy = old.policy.size == 0 && p->latest.policy.size > 0;
    const struct restore_request request = {
        old.program, step->keeps_policy ? p->latest.policy : arena_copy(&r->arena, old.policy),
        step == r->steps ? p->latest.program : step[-1].version.program, step->effective, &p->env};
    const err e = restore_build(&request, &r->arena, &step->version, &p->session->why);
    rules_program_free(old.program);
    if (failed(e)) {
        return err_wrapf(&p->session->why, e,
                         "the rules of version %lld cannot follow the later versions unedited",
                         (long long)step->rules_of);
    }
    buf_init_in(&args, &r->arena, BODY_BYTES_MAX);
    rules_args_put_text(&args, "text", step->version.text);
    if (step->version.policy.size > 0) {
        rules_args_put_text(&args, "policy", step->version.policy);
    }
    step->args = buf_bytes(&args);
    return args.size <= DEPLOY_ARGS_BYTES_MAX
               ? err_ok()
               : err_fail(&p->session->why, ERR_LIMIT,
                          "the restored contract and its policy exceed %d bytes",
                          DEPLOY_ARGS_BYTES_MAX);
}

static err plan_day(struct planner *p, const struct deployed_version *held)
{
    struct restoration *r = p->plan;
    struct restoration_step step = {.rules_of = base_of(p, held->effective)->number,
                                    .displaces = held->number,
                                    .effective = held->effective};
    struct loaded now = {0};
    struct restore_match match;
    TRY(load(r->contract, held->number, r->registry, &now));
    const err e = compare_with(r->contract, step.rules_of,
                               &(struct read_rules){now.program, now.policy}, &match);
    step.displaced_text = arena_copy(&r->arena, now.program->facts.text);
    rules_program_free(now.program);
    TRY(e);
    struct get_contract_reply *restored = NULL;
    TRY(version_fetch(p->session, bytes_text(r->contract->name), (uint64_t)step.rules_of,
                      &restored));
    if (match.rules && (match.policy || restored->policy.size == 0)) {
        return err_ok();
    }
    if (r->count == UPGRADE_STEPS_MAX) {
        r->unplanned = held->effective;
        return err_ok();
    }
    r->steps[r->count] = step;
    return build_step(p, &r->steps[r->count++]);
}

static err plan_days(struct planner *p)
{
    const struct version_history *h = &p->plan->contract->history;
    TRY(load(p->plan->contract, h->versions[h->count - 1].number, p->plan->registry, &p->latest));
    p->latest.policy = arena_copy(&p->plan->arena, p->latest.policy);
    for (int32_t day = version_next_date(h, INT32_MIN); day < p->plan->unplanned;
         day = version_next_date(h, day)) {
        const struct deployed_version *held = version_in_force(h, h->count, day);
        if (held >= h->versions + p->kept) {
            TRY(plan_day(p, held));
        }
    }
    return err_ok();
}

err restoration_plan(struct session *s, const char *contract, uint64_t version,
                     struct restoration *ret)
{
    struct planner p = {.plan = ret, .session = s};
    struct version_list deployed;
    struct law_file ledger = {0};
    *ret = (struct restoration){.unplanned = INT32_MAX};
    arena_init(&ret->arena, TEMPLATE_ARENA_MAX);
    TRY(law_file_ask(s, &ledger));
    ret->registry = ledger.registry;
    p.env = ledger.env;
    TRY(version_list_fetch(s, &ret->arena, &deployed));
    ret->contract = version_list_find(&deployed, bytes_text(contract));
    const struct version_history *h = ret->contract == NULL ? NULL : &ret->contract->history;
    for (size_t i = 0; h != NULL && i < h->count; i++) {
        if ((uint64_t)h->versions[i].number == version) {
            p.kept = i + 1;
        }
    }
    if (p.kept == 0) {
        return err_fail(&s->why, ERR_DENIED,
                        "the ledger has no version %llu of %s; see `concordat contract list`",
                        (unsigned long long)version, contract);
    }
    if (p.kept == h->count) {
        return err_fail(
            &s->why, ERR_DENIED,
            "version %llu is the latest of %s; name the last good version, not the faulty one",
            (unsigned long long)version, contract);
    }
    const err e = plan_days(&p);
    rules_program_free(p.latest.program);
    return e;
}

void restoration_close(struct restoration *r)
{
    for (size_t i = 0; i < r->count; i++) {
        rules_program_free(r->steps[i].version.program);
    }
    rules_registry_free(r->registry);
    arena_done(&r->arena);
}
