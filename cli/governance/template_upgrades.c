#include "cli/governance/template_upgrades.h"

#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/current_level.h"
#include "cli/governance/contract_fit.h"
#include "cli/governance/proposals.h"
#include "cli/governance/provenance_show.h"
#include "cli/governance/version_list.h"
#include "cli/template/header.h"
#include "cli/template/provenance.h"
#include "cli/template/values.h"
#include "input/json_access.h"
#include "ledger/governance/proposals.h"
#include "ledger/state/level.h"

struct planner {
    struct session *session;
    struct template_input *in;
    struct contract_template from; /* borrowed, with an arena that is reset for each contract */
    struct version_list deployed;
    struct fit_target target;
    struct template_upgrade *list;
    size_t open, own; /* proposals, including planned ones */
};

static void add_contract(struct planner *p, struct bytes name)
{
    struct template_upgrade **at = &p->list;
    while (*at != NULL && !bytes_equal(bytes_text((*at)->contract), name)) {
        at = &(*at)->next;
    }
    if (*at == NULL) {
        *at = arena_new(&p->in->arena, 1, sizeof **at);
        (*at)->contract = arena_text(&p->in->arena, name);
    }
}

static err list_contracts(struct planner *p)
{
    struct session *s = p->session;
    for (size_t i = 0; given_each(s->given, "contract", i) != NULL; i++) {
        add_contract(p, bytes_text(given_each(s->given, "contract", i)));
    }
    TRY(version_list_fetch(s, &p->in->arena, &p->deployed));
    p->target = (struct fit_target){.registry = p->in->registry, .level = p->in->level};
    fit_target_add_list(&p->target, &p->deployed);
    if (p->list == NULL) {
        for (const struct contract_versions *c = p->deployed.first; c != NULL; c = c->next) {
            add_contract(p, bytes_text(c->name));
        }
    }
    return err_ok();
}

static void mark_pending(struct planner *p, const struct proposal_shown *proposal)
{
    const struct proposal_heading heading = proposal_heading(proposal_argument(proposal, "text"));
    for (struct template_upgrade *u = p->list; u != NULL; u = u->next) {
        if (strcmp(heading.contract, u->contract) == 0) {
            u->state = UPGRADE_PENDING;
            u->detail = arena_printf(&p->in->arena, "see proposal %llu",
                                     (unsigned long long)proposal->number);
        }
    }
}

static err list_proposals(struct planner *p, const char *institution)
{
    struct session *s = p->session;
    for (bool more = true; more;) {
        const struct list_proposals_request q = {.page_token = buf_bytes(&s->token)};
        struct list_proposals_reply *r = NULL;
        TRY(proposals_ask(s, &q, &r));
        for (size_t i = 0; i < r->proposal_count; i++) {
            p->open++;
            p->own += bytes_equal(r->proposals[i].institution, session_text(institution));
            mark_pending(p, &r->proposals[i]);
        }
        more = session_next_page(s, r->next_page_token);
    }
    return err_ok();
}

bool template_has_own_policy(const struct contract_template *t,
                             const struct get_contract_reply *deployed)
{
    struct template_header header;
    struct provenance old;
    if (deployed->policy.size == 0) {
        return false;
    }
    template_provenance(deployed->text, t->arena, &old);
    if (bytes_equal(old.rendered.source.policy, deployed->policy)) {
        return false;
    }
    return !template_header_read(deployed->text, t->arena, &header) ||
           failed(template_render(t, &header.settings, (int64_t)deployed->contract.version,
                                  &old.rendered, NULL)) ||
           !bytes_equal(old.rendered.source.policy, deployed->policy);
}

static void schedule(struct planner *p, const struct template_source *next,
                     struct template_upgrade *u)
{
    struct buf args;
    if (p->open >= PROPOSALS_OPEN_MAX || p->own >= PROPOSALS_OWN_MAX) {
        u->state = UPGRADE_DEFERRED;
        u->detail = "too many proposals are open; repeat this command after the vote";
        return;
    }
    p->open++;
    p->own++;
    buf_init_in(&args, &p->in->arena, BODY_BYTES_MAX);
    rules_args_put_text(&args, "text", next->text);
    if (next->policy.size > 0) {
        rules_args_put_text(&args, "policy", next->policy);
    }
    u->state = UPGRADE_READY;
    u->args = buf_bytes(&args);
}

/* {key: value}, without the effective date of the version. NULL unless the text is verified. */
static json_t *settings_by_key(struct bytes text)
{
    json_auto_t *provenance = provenance_json(text, bytes_text(""));
    const json_t *list = json_object_get(provenance, "settings");
    json_t *values = list == NULL ? NULL : json_object();
    JSON_EACH (one, list) {
        json_object_set(values, json_get_text_or_null(one, "key"), json_object_get(one, "value"));
    }
    json_object_del(values, "effective");
    return values;
}

static const char *copy_value(const json_t *values, const char *key, struct arena *a)
{
    const char *value = json_get_text_or_null(values, key);
    return value == NULL ? NULL : arena_printf(a, "%s", value);
}

static struct setting_change *compare_settings(struct bytes old, struct bytes new, struct arena *a)
{
    json_auto_t *before = settings_by_key(old);
    json_auto_t *after = settings_by_key(new);
    json_auto_t *keys = json_copy(after);
    struct setting_change *first = NULL;
    struct setting_change **link = &first;
    json_object_update_missing(keys, before);
    for (void *at = json_object_iter(keys); at != NULL; at = json_object_iter_next(keys, at)) {
        const char *key = json_object_iter_key(at);
        if (before != NULL &&
            !json_equal(json_object_get(before, key), json_object_get(after, key))) {
            *link = arena_new(a, 1, sizeof **link);
            **link = (struct setting_change){arena_printf(a, "%s", key), copy_value(before, key, a),
                                             copy_value(after, key, a), NULL};
            link = &(*link)->next;
        }
    }
    return first;
}

/* Renders a step as the successor of *source, which it replaces. */
static err render_step(struct planner *p, const struct upgrade_step *step,
                       struct template_source *source, struct setting_change **ret_changes)
{
    struct session *s = p->session;
    struct get_contract_reply *base = NULL;
    struct template_build built;
    TRY(version_fetch(s, bytes_text(source->name), (uint64_t)step->based_on, &base));
    if (!given_has(s->given, "replace-policy") && template_has_own_policy(&p->from, base)) {
        return err_fail(&s->why, ERR_INVALID,
                        "its read policy is not the template's; give --replace-policy, or use "
                        "`contract new --replaces` and `proposal new contract --policy`");
    }
    err e = template_build(&p->from, &step->settings, source->text, &p->in->env, &built, &s->why);
    e = failed(e) ? e : template_check_level(p->in, &built, &s->why);
    e = failed(e) ? e : template_check_values(&p->from, &built, &s->why);
    if (!failed(e) && given_has(s->given, "dry-run")) {
        *ret_changes = compare_settings(base->text, built.output.source.text, &p->in->arena);
    }
    *source = built.output.source;
    template_close(&built.compiled);
    return e;
}

/* Plans a later step as a proposal that follows `last`, and returns it. */
static struct template_upgrade *schedule_follower(struct planner *p, struct template_upgrade *last,
                                                  const struct template_source *source,
                                                  long long version, const char *day)
{
    struct arena *a = &p->in->arena;
    last->follower = arena_new(a, 1, sizeof *last->follower);
    last->follower->contract = last->contract;
    last->follower->detail = arena_printf(a, "version %lld, from %s", version, day);
    schedule(p, source, last->follower);
    return last->follower;
}

/* Renders the steps after the first, and schedules all. */
static err plan_steps(struct planner *p, const struct upgrade_step *first,
                      const struct template_source *next, long long version,
                      struct template_upgrade *u)
{
    struct template_source later[UPGRADE_STEPS_MAX] = {*next};
    struct setting_change *changes[UPGRADE_STEPS_MAX] = {NULL};
    size_t count = 1;
    for (const struct upgrade_step *step = first->next; step != NULL; step = step->next, count++) {
        require(count < UPGRADE_STEPS_MAX);
        later[count] = later[count - 1];
        TRY(render_step(p, step, &later[count], &changes[count]));
        template_warn_overridden(step);
    }
    schedule(p, next, u);
    const struct upgrade_step *step = first->next;
    for (size_t i = 1; i < count && u->state == UPGRADE_READY; i++, step = step->next) {
        u = schedule_follower(p, u, &later[i], version + (long long)i,
                              template_settings_text(&step->settings, SETTING_EFFECTIVE, ""));
        u->changes = changes[i];
    }
    return err_ok();
}

/* Later steps are rendered too, so that a plan that cannot be finished is not begun. */
static err plan_upgrade(struct planner *p, const struct upgrade_base *base,
                        const struct template_settings *changes, struct template_upgrade *u)
{
    struct arena *a = &p->in->arena;
    const long long version = (long long)base->version;
    struct upgrade_request request = base->request;
    struct upgrade_plan plan;
    request.changes = changes;
    TRY(template_upgrade_plan(&p->from, base->history, &request, &plan, &p->session->why));
    if (plan.first == NULL) {
        u->state = UPGRADE_CURRENT;
        u->detail =
            arena_printf(a, "version %lld needs no change%s", version,
                         plan.repairable ? "; earlier versions do, which takes --repair" : "");
        return err_ok();
    }
    struct template_source next = {.name = u->contract, .text = base->text};
    TRY(render_step(p, plan.first, &next, &u->changes));
    template_warn_overridden(plan.first);
    template_note_withheld(plan.first, a);
    u->detail = arena_printf(a, "version %lld", version + 1);
    const char *day = template_settings_text(&plan.first->settings, SETTING_EFFECTIVE, "");
    if (strcmp(day, template_settings_text(request.changes, SETTING_EFFECTIVE, "")) != 0) {
        u->detail = arena_printf(a, "%s, from %s", u->detail, day);
    }
    return plan_steps(p, plan.first, &next, version + 1, u);
}

static err plan_if_fitting(struct planner *p, const struct get_contract_reply *latest,
                           struct template_upgrade *u)
{
    struct session *s = p->session;
    const struct contract_versions *c = version_list_find(&p->deployed, bytes_text(u->contract));
    const long long version = (long long)latest->contract.version;
    if (c == NULL || c->history.versions[c->history.count - 1].number != version) {
        return err_fail(&s->why, ERR_INVALID, "version %lld was just deployed; repeat this command",
                        version);
    }
    struct upgrade_base base = {&c->history, version, latest->text,
                                template_upgrade_request(s->given, p->in)};
    struct template_source first_step;
    TRY(template_render_upgrade(&base, &p->from, &p->in->settings, &first_step, &s->why));
    if (first_step.text.size > 0) {
        struct arena *a = p->from.arena;
        TRY(contract_fit_require(
            &p->target, &first_step,
            fit_upgrade_command(s->given->arguments[0], bytes_text(u->contract), a), a));
    }
    return plan_upgrade(p, &base, &p->in->settings, u);
}

/* A contract that cannot be upgraded does not stop the others. */
static err plan_or_fail(struct planner *p, const struct get_contract_reply *latest,
                        struct template_upgrade *u)
{
    const err e = plan_if_fitting(p, latest, u);
    if (!err_is(e, ERR_INVALID) && !err_is(e, ERR_LIMIT) && !err_is(e, ERR_CONFLICT)) {
        return e;
    }
    u->state = UPGRADE_FAILED;
    u->detail = arena_text(&p->in->arena, bytes_text(p->session->why.text));
    return err_ok();
}

/* A delivered file that was deployed as it is has no settings to render from. Its successor is the
 * newer file, and its operator must learn that it lacks the corrections. */
static void report_outdated_file(const struct planner *p, const struct template_upgrade *u,
                                 const struct get_contract_reply *latest)
{
    const struct template_source *wanted = &p->from.source;
    const struct template_source *file =
        template_unedited(&(struct template_source){.text = latest->text});
    const long long version = (long long)rules_program_facts(p->from.program)->version;
    if (file == NULL || !wanted->delivered || strcmp(file->name, wanted->name) != 0 ||
        (long long)latest->contract.version >= version || u->state == UPGRADE_PENDING) {
        return;
    }
    struct arena *a = p->from.arena;
    const char *folder =
        wanted->release == NULL
            ? CONCORDAT_CONTRACTS
            : arena_printf(a, "%s/released/%s", CONCORDAT_CONTRACTS, wanted->release);
    report_error(
        "%s is not upgraded, because it was deployed as the delivered file, without "
        "settings; it lacks the corrections of version %lld until you run `%s`",
        u->contract, version,
        fit_deploy_command(&p->target, arena_printf(a, "%s/%s.rules", folder, wanted->name), a));
}

static err plan_all(struct planner *p, const char *institution)
{
    struct session *s = p->session;
    TRY(list_contracts(p));
    TRY(list_proposals(p, institution));
    for (struct template_upgrade **at = &p->list; *at != NULL;) {
        struct template_upgrade *u = *at;
        struct get_contract_reply *r = NULL;
        struct template_header header;
        arena_reset(&s->arena);
        arena_reset(p->from.arena);
        TRY(version_fetch(s, bytes_text(u->contract), 0, &r));
        report_outdated_file(p, u, r);
        if (template_header_read(r->text, p->from.arena, &header) &&
            header.delivered == p->from.source.delivered &&
            strcmp(header.name, p->from.source.name) == 0) {
            if (u->state != UPGRADE_PENDING) {
                TRY(plan_or_fail(p, r, u));
            }
            at = &u->next;
        } else if (given_has(s->given, "contract")) {
            return err_fail(&s->why, ERR_INVALID, "%s was not made from template %s", u->contract,
                            s->given->arguments[0]);
        } else {
            *at = u->next;
        }
    }
    return err_ok();
}

err template_upgrades_plan(struct session *s, struct template_input *in, const char *institution,
                           struct template_upgrade **ret)
{
    SCOPED(arena) scratch = arena_empty(TEMPLATE_ARENA_MAX);
    struct template_settings checked;
    struct planner p = {.session = s, .in = in, .from = in->from};
    TRY(level_require_current(s));
    TRY(template_check_settings(&in->from, &in->settings, &checked, &s->why));
    const char *name = template_settings_text(&checked, SETTING_NAME, "");
    if (name != NULL) { /* the settings of one contract are not applied to the others */
        add_contract(&p, bytes_text(name));
    }
    p.from.arena = &scratch;
    const err e = plan_all(&p, institution);
    *ret = p.list;
    return e;
}
