/* Brings planned versions to the institutions: as one file to sign, or as proposals. */
#include "apps/care/apply/versions.h"

#include "apps/common/retention/hold_seats.h"
#include "base/scoped.h"
#include "cli/common/current_level.h"
#include "cli/common/measures.h"
#include "cli/governance/contract_fit.h"
#include "cli/governance/govern.h"
#include "cli/governance/proposals.h"
#include "cli/governance/request_file.h"
#include "cli/governance/version_review.h"
#include "input/json_access.h"
#include "ledger/governance/proposals.h"
#include "proto/methods.h"

struct deployment {
    struct run *run;
    struct signers signers; /* none in a dry run */
    bool can_govern;
    bool has_sent_last; /* the previous version is deployed, or in the chain */
    struct rules_registry *registry;
    json_t *told;      /* the set of kept roles that were warned of */
    json_t *open;      /* contract: the numbers of its open proposals */
    const char *votes; /* the numbers to vote on, each after a blank */
    /* Each proposal of a run follows the one before, so one round decides all. */
    const struct planned_version *chain[PROPOSALS_OWN_MAX];
    size_t chain_count;
    uint64_t chain_end; /* the number of the last one, or 0 */
    bool is_stuck;      /* an earlier version is neither deployed nor in the file */
    const struct planned_version *versions[REQUEST_FILE_REQUESTS_MAX]; /* for the file */
    size_t count;
};

static void report(struct deployment *d, enum step_state state, const struct planned_version *v,
                   const char *detail)
{
    /* A funder can be admitted while its role in the register waits for the vote. */
    d->run->lacks_versions |= state != STEP_DONE && strcmp(v->contract, HOLDS_CONTRACT) != 0;
    d->has_sent_last = state == STEP_DONE;
    run_report(d->run, state, v->what, RUN_TEXT(d->run, "%s%s", detail, v->differences));
}

static struct bytes arguments_of(struct deployment *d, const struct planned_version *v)
{
    struct buf args;
    buf_init_in(&args, &d->run->arena, BODY_BYTES_MAX);
    rules_args_put_text(&args, "text", v->text);
    if (v->policy.size > 0) {
        rules_args_put_text(&args, "policy", v->policy);
    }
    return buf_bytes(&args);
}

static struct event governance_event(const char *action, struct bytes args)
{
    return (struct event){
        .contract = bytes_text("ledger"), .action = bytes_text(action), .args = args};
}

/* ---- warnings ---- */

/* Whether the file leaves the party a part in the scheme, or sets the roles of that contract. */
static bool is_kept_on_purpose(const struct run *r, const char *party, const char *contract)
{
    bool is_meant = scheme_file_funder(r->file, party) != NULL;
    for (size_t i = 0; i < CARE_ROLES; i++) {
        is_meant |= strcmp(r->roles[i], party) == 0;
    }
    for (size_t i = 0; i < CARE_CONTRACTS; i++) {
        is_meant |= strcmp(r->file->contracts[i], contract) == 0;
    }
    return is_meant;
}

/* Takes the review. It sees one contract, and takes each changed role for a party that leaves. */
static void warn(struct deployment *d, json_t *review)
{
    json_t *kept = json_object_get(review, "kept_roles");
    for (size_t i = json_array_size(kept); i-- > 0;) {
        const json_t *one = json_array_get(kept, i);
        const char *party = json_get_text_or_null(one, "party");
        const char *contract = json_get_text_or_null(one, "contract");
        const char *key = RUN_TEXT(d->run, "%s %s", party, contract);
        if (is_kept_on_purpose(d->run, party, contract) || json_object_get(d->told, key) != NULL) {
            json_array_remove(kept, i);
        }
        json_object_set_new(d->told, key, json_true());
    }
    version_review_complain(review);
    json_decref(review);
}

static void warn_of_file(struct deployment *d)
{
    struct bytes args[REQUEST_FILE_REQUESTS_MAX];
    size_t count = 0;
    for (size_t i = 0; i < d->count; i++) {
        args[count++] = arguments_of(d, d->versions[i]);
        if (i + 1 == d->count || !d->versions[i + 1]->follows_planned) {
            warn(d, version_review_json(d->run->session, args, count));
            count = 0;
        }
    }
}

/* ---- proposals ---- */

static err list_open_proposals(struct deployment *d)
{
    struct session *s = d->run->session;
    buf_clear(&s->token);
    for (bool more = true; more;) {
        const struct list_proposals_request q = {.page_token = buf_bytes(&s->token)};
        struct list_proposals_reply *r = NULL;
        TRY(proposals_ask(s, &q, &r));
        for (const struct proposal_shown *p = r->proposals; p < r->proposals + r->proposal_count;
             p++) {
            const char *contract = arena_printf(
                &s->arena, "%s", proposal_heading(proposal_argument(p, "text")).contract);
            if (json_object_get(d->open, contract) == NULL) {
                json_object_set_new(d->open, contract, json_array());
            }
            json_array_append_new(json_object_get(d->open, contract),
                                  json_integer((json_int_t)p->number));
        }
        more = session_next_page(s, r->next_page_token);
    }
    return err_ok();
}

/* Sets *ret to what keeps the ledger from taking the version after the chain, or to NULL. */
static err find_obstacle(struct deployment *d, const struct planned_version *v, const char **ret)
{
    struct run *r = d->run;
    struct fit_target target = {.registry = d->registry, .level = level_current()};
    const struct template_source source = {.name = v->contract, .text = v->text};
    struct obstacle obstacle = {NULL, NULL};
    SCOPED(arena) scratch = arena_empty(TEMPLATE_ARENA_MAX);
    struct version_list list = r->deployed;
    list.arena = &scratch;
    fit_target_add_list(&target, &list);
    for (size_t i = 0; i < d->chain_count; i++) {
        fit_target_expect(&target, bytes_text(d->chain[i]->contract), d->chain[i]->text, &scratch);
    }
    const err e = contract_fit(&target, &source, &scratch, &obstacle, &r->session->why);
    *ret = failed(e) || obstacle.reason == NULL ? NULL : RUN_TEXT(r, "%s", obstacle.reason);
    return e;
}

static void then_vote(struct deployment *d, uint64_t number)
{
    d->votes = RUN_TEXT(d->run, "%s %llu", d->votes, (unsigned long long)number);
}

/* `number` is 0 in a dry run. */
static void extend_chain(struct deployment *d, const struct planned_version *v, uint64_t number)
{
    d->chain[d->chain_count++] = v;
    d->chain_end = number;
    d->has_sent_last = true;
}

static err propose(struct deployment *d, const struct planned_version *v)
{
    struct run *r = d->run;
    struct session *s = r->session;
    const struct bytes inner = arguments_of(d, v);
    struct submit_reply *reply = NULL;
    struct list_proposals_reply *shown = NULL;
    struct body body;
    struct buf args;
    warn(d, version_review_json_after(s, d->chain_end, inner));
    buf_init_in(&args, &r->arena, BODY_BYTES_MAX);
    TRY(propose_put_args(s, "contract_deploy", inner, &args));
    if (d->chain_end != 0) {
        rules_args_put_int(&args, "after", (int64_t)d->chain_end);
    }
    const struct event event = governance_event("propose", buf_bytes(&args));
    govern_body(&s->profile, &event, d->signers.list[0].party, &body);
    TRY(govern_send(s, &body, &d->signers, &reply));
    if (!request_accepted(reply)) {
        d->is_stuck = true;
        report(d, STEP_FAILED, v, arena_text(&r->arena, reply->outcomes[0].text));
        return err_ok();
    }
    const struct list_proposals_request q = {.has_position = true,
                                             .position = reply->outcomes[0].position};
    TRY(proposals_ask(s, &q, &shown));
    if (shown->proposal_count != 1) {
        return err_fail(&s->why, ERR_INVALID, "the node did not return the proposal");
    }
    const struct proposal_shown *p = &shown->proposals[0];
    const char *number = RUN_TEXT(r, "proposal %llu", (unsigned long long)p->number);
    if (p->state == PROPOSAL_STATE_EXECUTED) { /* the profile has enough institutions' keys */
        report(d, STEP_DONE, v, number);
        return run_refresh(r);
    }
    d->is_stuck = true;
    if (p->state == PROPOSAL_STATE_FAILED) {
        report(d, STEP_FAILED, v, RUN_TEXT(r, "%s: %s", number, arena_text(&r->arena, p->why)));
        return err_ok();
    }
    report(d, STEP_PROPOSED, v, number);
    then_vote(d, p->number);
    extend_chain(d, v, p->number);
    return err_ok();
}

/* ---- one file ---- */

static bool is_undecided(struct session *s, const struct body *body)
{
    struct get_outcome_request q = {.party = body->on_behalf};
    struct bytes answer;
    memcpy(q.request_id, body->request_id, sizeof q.request_id);
    get_outcome_request_encode(&q, &s->request);
    return failed(session_ask(s, METHOD_GET_OUTCOME, &answer));
}

/* Whether it has just these versions, and can still be submitted. */
static bool is_still_right(struct deployment *d, const struct request_file *file)
{
    struct session *s = d->run->session;
    bool same = file->count == d->count;
    for (size_t i = 0; same && i < d->count; i++) {
        const struct body *body = &file->requests[i].body;
        same = memcmp(body->ledger_id, s->profile.ledger_id, sizeof body->ledger_id) == 0 &&
               body->event_count == 1 &&
               bytes_equal(body->events->contract, bytes_text("ledger")) &&
               bytes_equal(body->events->action, bytes_text("contract_deploy")) &&
               bytes_equal(body->events->args, arguments_of(d, d->versions[i])) &&
               is_undecided(s, body);
    }
    return same;
}

/* A repeated run must not discard the signatures that the file has collected. Each version has a
 * request of its own, which fits whatever limits the ledger has. */
static err save_requests(struct deployment *d, const char *path)
{
    struct session *s = d->run->session;
    struct arena *a = &d->run->arena;
    struct request_file *file = arena_new(a, 1, sizeof *file);
    if (failed(request_file_read(path, a, file, &s->why))) {
        file->count = 0;
    } else if (!is_still_right(d, file)) {
        const struct envelope *last = &file->requests[file->count - 1];
        if (last->signature_count > d->signers.count && is_undecided(s, &last->body)) {
            report_note("%s had other requests, so all must sign it again", path);
        }
        file->count = 0;
    }
    while (file->count < d->count) {
        const struct event event =
            governance_event("contract_deploy", arguments_of(d, d->versions[file->count]));
        struct body body;
        govern_body(&s->profile, &event, d->signers.list[0].party, &body);
        TRY(request_file_add(file, &body, a, &s->why));
    }
    warn_of_file(d);
    return request_file_sign(file, &d->signers, path, a, &s->why);
}

static err write_file(struct deployment *d)
{
    struct run *r = d->run;
    const char *path = run_request_path(r);
    if (!r->is_dry) {
        TRY(save_requests(d, path));
    }
    for (size_t i = 0; i < d->count; i++) {
        report(d, r->is_dry ? STEP_PLANNED : STEP_WRITTEN, d->versions[i],
               RUN_TEXT(r, "in %s", path));
    }
    run_then(r, RUN_TEXT(r,
                         "other institutions, up to a majority, run `concordat request sign %s "
                         "--as ledger.INSTITUTION`",
                         path));
    run_then(r, RUN_TEXT(r, "one of them runs `concordat submit %s`", path));
    return err_ok();
}

/* ---- each version ---- */

/* *ret_waits: only a later run can send it. */
static err send_version(struct deployment *d, const struct planned_version *v, bool *ret_waits)
{
    struct run *r = d->run;
    const json_t *open = json_object_get(d->open, v->contract);
    const char *obstacle = NULL;
    if (open != NULL && !v->follows_planned) {
        d->is_stuck = true;
        report(d, STEP_WAITING, v,
               RUN_TEXT(r, "proposal %lld for this contract is open",
                        (long long)json_integer_value(json_array_get(open, 0))));
        for (size_t i = 0; i < json_array_size(open); i++) {
            then_vote(d, (uint64_t)json_integer_value(json_array_get(open, i)));
        }
        return err_ok();
    }
    if (!d->can_govern) {
        obstacle = "it needs an institution's governance key";
    } else if (given_has(r->given, "out")) {
        obstacle = d->is_stuck                             ? "it follows an open proposal"
                   : d->count == REQUEST_FILE_REQUESTS_MAX ? "the file is full"
                                                           : NULL;
    } else if (v->follows_planned && !d->has_sent_last) {
        obstacle = "after the previous version";
    } else if (d->chain_count == PROPOSALS_OWN_MAX) {
        obstacle = "the institution has too many open proposals";
    } else {
        TRY(find_obstacle(d, v, &obstacle));
    }
    if (obstacle != NULL) {
        *ret_waits = true;
        report(d, STEP_WAITING, v, obstacle);
    } else if (given_has(r->given, "out")) {
        d->versions[d->count++] = v;
    } else if (r->is_dry) {
        report(d, STEP_PLANNED, v, "as a proposal");
        extend_chain(d, v, 0);
    } else {
        return propose(d, v);
    }
    return err_ok();
}

static err send_all(struct deployment *d, const struct planned_version *first)
{
    struct run *r = d->run;
    struct session *s = r->session;
    bool waits = false;
    if (d->can_govern && !r->is_dry) {
        TRY(govern_signers(r->given, &s->profile, &r->arena, &d->signers, &s->why));
    }
    TRY(registry_fetch(s, &d->registry));
    TRY(list_open_proposals(d));
    for (const struct planned_version *v = first; v != NULL; v = v->next) {
        TRY(send_version(d, v, &waits));
    }
    if (d->votes[0] != '\0') {
        run_then(
            r, RUN_TEXT(r, "the other institutions run `concordat proposal vote%s yes`", d->votes));
    }
    if (d->count > 0) {
        TRY(write_file(d));
    }
    if (waits) {
        run_then(r, RUN_TEXT(r,
                             "an institution runs `concordat care apply %s` for the contracts "
                             "that wait; `--out FILE` puts them into one file",
                             r->path));
    }
    return err_ok();
}

err deployment_apply(struct run *r, const struct planned_version *first)
{
    if (first == NULL) {
        return err_ok();
    }
    struct deployment d = {.run = r,
                           .can_govern =
                               r->signer == NULL && govern_has_key(r->given, &r->session->profile),
                           .told = json_object(),
                           .open = json_object(),
                           .votes = ""};
    const err e = send_all(&d, first);
    signers_done(&d.signers);
    rules_registry_free(d.registry);
    json_decref(d.open);
    json_decref(d.told);
    return e;
}
