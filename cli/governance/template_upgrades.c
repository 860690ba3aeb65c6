#include "cli/governance/template_upgrades.h"

#include "cli/governance/proposals.h"
#include "formats/template/header.h"
#include "formats/template/provenance.h"
#include "formats/template/values.h"
#include "ledger/governance/proposals.h"
#include "ledger/state/level.h"

struct planner {
    struct session *session;
    struct template_input *in;
    struct contract_template from; /* borrowed, with an arena that is reset for each contract */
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
    for (bool more = p->list == NULL; more;) {
        const struct list_contracts_request q = {.page_size = PAGE_SIZE_MAX,
                                                 .page_token = buf_bytes(&s->token)};
        struct list_contracts_reply *r = NULL;
        struct bytes answer;
        list_contracts_request_encode(&q, &s->request);
        TRY(session_ask(s, METHOD_LIST_CONTRACTS, &answer));
        TRY(list_contracts_reply_decode(answer, &s->arena, &r, &s->why));
        for (size_t i = 0; i < r->contract_count; i++) {
            add_contract(p, r->contracts[i].name);
        }
        more = session_next_page(s, r->next_page_token);
    }
    return err_ok();
}

static void mark_pending(struct planner *p, const struct proposal_shown *proposal)
{
    const struct bytes heading = proposal_heading(proposal_argument(proposal, "text"));
    for (struct template_upgrade *u = p->list; u != NULL; u = u->next) {
        const char *start = arena_printf(p->from.arena, "contract %s ", u->contract);
        if (bytes_has_prefix(heading, bytes_text(start))) {
            u->state = UPGRADE_PENDING;
            u->detail = arena_printf(&p->in->arena, "see proposal %llu",
                                     (unsigned long long)proposal->number);
        }
    }
    arena_reset(p->from.arena);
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

/* A policy that was voted separately must not be replaced unnoticed. */
static bool has_own_policy(const struct planner *p, const struct get_contract_reply *deployed,
                           const struct template_header *header)
{
    struct provenance old;
    if (deployed->policy.size == 0) {
        return false;
    }
    template_provenance(deployed->text, p->from.arena, &old);
    if (old.status == PROVENANCE_VERIFIED &&
        bytes_equal(old.rendered.source.policy, deployed->policy)) {
        return false;
    }
    return failed(template_render(&p->from, &header->settings, (int64_t)deployed->contract.version,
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
    if (next->policy.size > 0 && p->in->env.level >= LEVEL_3) {
        rules_args_put_text(&args, "policy", next->policy);
    } else if (next->policy.size > 0) {
        u->detail = arena_printf(
            &p->in->arena, "%s; its read policy needs feature level 3 and is left out", u->detail);
    }
    u->state = UPGRADE_READY;
    u->args = buf_bytes(&args);
}

static void warn_of_values(const struct planner *p, const struct template_build *built)
{
    const char *contract = built->output.source.name;
    const char *fault = template_example_fault(&p->from, built);
    for (const struct violation *v = built->violations; v != NULL; v = v->next) {
        complain(EXIT_DONE, "warning: %s: %s", contract, violation_text(v, p->from.arena));
    }
    if (fault != NULL) {
        complain(EXIT_DONE, "warning: %s: %s", contract, fault);
    }
}

static void plan_upgrade(struct planner *p, const struct get_contract_reply *deployed,
                         const struct template_header *header, struct template_upgrade *u)
{
    struct template_build built;
    struct errtext why;
    err e = template_build(&p->from, &p->in->settings, deployed->text, &p->in->env, &built, &why);
    e = failed(e) ? e : template_check_strict(p->session->given, &p->from, &built, &why);
    const unsigned long long version = deployed->contract.version;
    u->state = UPGRADE_FAILED;
    if (built.unchanged) {
        u->state = UPGRADE_CURRENT;
        u->detail = arena_printf(&p->in->arena, "version %llu needs no change", version);
    } else if (failed(e)) {
        u->detail = arena_text(&p->in->arena, bytes_text(why.text));
    } else if (!given_has(p->session->given, "replace-policy") &&
               has_own_policy(p, deployed, header)) {
        u->detail = "its read policy is not the template's; give --replace-policy, or use "
                    "`contract new --replaces` and `propose contract --policy`";
    } else {
        u->detail = arena_printf(&p->in->arena, "version %llu", version + 1);
        warn_of_values(p, &built);
        schedule(p, &built.output.source, u);
    }
    template_close(&built.compiled);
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
        struct bytes answer;
        arena_reset(&s->arena);
        arena_reset(p->from.arena);
        get_contract_request_encode(&(struct get_contract_request){.name = bytes_text(u->contract)},
                                    &s->request);
        TRY(session_ask(s, METHOD_GET_CONTRACT, &answer));
        TRY(get_contract_reply_decode(answer, &s->arena, &r, &s->why));
        if (template_header_read(r->text, p->from.arena, &header) &&
            header.delivered == p->from.source.delivered &&
            strcmp(header.name, p->from.source.name) == 0) {
            if (u->state != UPGRADE_PENDING) {
                plan_upgrade(p, r, &header, u);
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
    struct arena scratch;
    struct template_settings checked;
    struct planner p = {.session = s, .in = in, .from = in->from};
    TRY(template_check_settings(&in->from, &in->settings, &checked, &s->why));
    const char *name = template_settings_text(&checked, SETTING_NAME, "");
    if (name != NULL) { /* the settings of one contract are not applied to the others */
        add_contract(&p, bytes_text(name));
    }
    arena_init(&scratch, TEMPLATE_ARENA_MAX);
    p.from.arena = &scratch;
    const err e = plan_all(&p, institution);
    arena_done(&scratch);
    *ret = p.list;
    return e;
}
