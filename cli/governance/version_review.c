#include "cli/governance/version_review.h"

#include <stdio.h>
#include <string.h>

#include "base/scoped.h"
#include "cli/common/measures.h"
#include "cli/common/show.h"
#include "cli/governance/brake_review.h"
#include "cli/governance/handover_review.h"
#include "cli/governance/kept_policy.h"
#include "cli/governance/predecessors.h"
#include "cli/governance/proposals.h"
#include "cli/governance/read_widening.h"
#include "cli/governance/restoration.h"
#include "cli/governance/timer_review.h"
#include "clients/core/contract_fetch.h"
#include "input/json_access.h"
#include "ledger/state/level.h"
#include "rules/tools/lint.h"
#include "rules/tools/timer_chains.h"

/* ---- reviewing ---- */

struct reviewer {
    struct session *session;
    struct arena arena;
    struct rules_registry *registry;                /* owned */
    struct rules_program *added[UPGRADE_STEPS_MAX]; /* owned */
    struct bytes policies[UPGRADE_STEPS_MAX];
    size_t count;
    json_t *result;
};

static struct bytes argument(struct bytes args, const char *name)
{
    return proposal_argument(&(struct proposal_shown){.args = args}, name);
}

struct loop_search {
    json_t *result;
    const struct rules_facts *version;
};

/* Appends to the list under that key, and returns the new item. */
static json_t *add_finding(const struct loop_search *search, const char *key, uint32_t line,
                           struct bytes event)
{
    json_t *item = json_pack("{s:I,s:I,s:o}", "version", (json_int_t)search->version->version,
                             "line", (json_int_t)line, "event", show_text(event));
    if (json_object_get(search->result, key) == NULL) {
        json_object_set_new(search->result, key, json_array());
        json_object_set_new(search->result, "contract", show_text(search->version->contract));
    }
    json_array_append_new(json_object_get(search->result, key), item);
    return item;
}

static void add_loop(void *search, const struct rules_lint_finding *found)
{
    if (found->kind == RULES_LINT_MULTIPLY) {
        (void)add_finding(search, "multiplying", found->line, found->what);
    }
}

static void add_stale_term(void *search, const struct rules_stale_term *stale)
{
    json_object_set_new(add_finding(search, "stale_terms", stale->line, stale->event), "term",
                        show_text(stale->term));
}

static void review_loops(struct reviewer *r, const struct rules_program *p)
{
    struct loop_search search = {r->result, rules_program_facts(p)};
    for (size_t i = 0; i < search.version->event_count; i++) {
        if (rules_program_event(p, i)->clock) {
            rules_lint(p, i, &search, add_loop);
        }
    }
    rules_stale_terms(p, &search, add_stale_term);
}

/* Stops at a text that is not a later version of the same contract; the ledger reports it. */
static void compile_all(struct reviewer *r, const struct bytes *args, size_t count)
{
    for (size_t i = 0; i < count && i < UPGRADE_STEPS_MAX; i++) {
        struct rules_diag diag;
        struct rules_program *p =
            law_compile_deployed(argument(args[i], "text"), r->registry, &diag);
        if (p != NULL) {
            review_loops(r, p);
        }
        if (p == NULL || rules_program_facts(p)->replaces == 0 ||
            (i > 0 && failed(rules_successor_check(r->added[i - 1], p, NULL)))) {
            rules_program_free(p);
            return;
        }
        r->policies[r->count] = argument(args[i], "policy");
        r->added[r->count++] = p;
    }
}

static struct version_history history_after(struct reviewer *r,
                                            const struct version_history *before)
{
    struct version_history after = *before;
    struct deployed_version *all = arena_new(&r->arena, before->count + r->count, sizeof *all);
    memcpy(all, before->versions, before->count * sizeof *all);
    for (size_t i = 0; i < r->count; i++) {
        const struct rules_facts *f = rules_program_facts(r->added[i]);
        all[after.count++] = (struct deployed_version){f->version, f->effective};
    }
    after.versions = all;
    return after;
}

/* All after the line that states the version and its day. */
static struct bytes rules_of(struct bytes text)
{
    const uint8_t *heading = memmem(text.data, text.size, "\ncontract ", strlen("\ncontract "));
    const uint8_t *end = text.data + text.size;
    const uint8_t *rest =
        heading == NULL ? NULL : memchr(heading + 1, '\n', (size_t)(end - heading - 1));
    return rest == NULL ? text : bytes_of(rest, (size_t)(end - rest));
}

/* Then the new version only extends today's rules to earlier days. */
static err has_same_rules(struct reviewer *r, const struct deployed_version *today, bool *ret)
{
    struct session *s = r->session;
    const struct rules_facts *last = rules_program_facts(r->added[r->count - 1]);
    const struct get_contract_request q = {.name = last->contract,
                                           .version = (uint64_t)today->number};
    struct get_contract_reply *reply = NULL;
    struct bytes answer;
    get_contract_request_encode(&q, &s->request);
    err e = session_ask_into(s, METHOD_GET_CONTRACT, &r->arena, &answer);
    e = failed(e) ? e : get_contract_reply_decode(answer, &r->arena, &reply, &s->why);
    *ret = !failed(e) && bytes_equal(rules_of(reply->text), rules_of(last->text));
    return err_is(e, ERR_DENIED) ? err_ok() : e;
}

static err review_date(struct reviewer *r, const struct version_history *after)
{
    const struct deployed_version *first = after->versions + after->count - r->count;
    const struct deployed_version *today = version_in_force(after, after->count, after->today);
    bool is_extension = false;
    if (today == NULL || today >= first || today->effective <= first->effective) {
        return err_ok();
    }
    TRY(has_same_rules(r, today, &is_extension));
    if (!is_extension) {
        char day[11];
        rules_day_print(today->effective, day);
        json_object_set_new(r->result, "shadowed",
                            json_pack("{s:I,s:I,s:s}", "version", (json_int_t)first->number, "by",
                                      (json_int_t)today->number, "effective", day));
    }
    return err_ok();
}

static void review_timers(struct reviewer *r, struct bytes contract,
                          const struct version_history *after)
{
    const struct timer_review review = {contract, after,
                                        (const struct rules_program *const *)r->added, r->count};
    json_auto_t *timers = timer_review(r->session, &review);
    if (json_is_false(json_object_get(timers, "complete")) ||
        json_array_size(json_object_get(timers, "groups")) > 0) {
        json_object_set(r->result, "timers", timers);
    }
}

static err review_restorations(struct reviewer *r, const struct contract_versions *c)
{
    for (size_t i = 0; i < r->count; i++) {
        json_t *found = NULL;
        TRY(restoration_recognize(c, r->added[i], r->policies[i], &found));
        if (found != NULL && json_object_get(r->result, "restores") == NULL) {
            json_object_set_new(r->result, "restores", json_array());
        }
        if (found != NULL) {
            json_array_append_new(json_object_get(r->result, "restores"), found);
        }
    }
    return err_ok();
}

/* Fills in the policies that versions keep, and finds the first that lifts a restriction. */
static err review_policies(struct reviewer *r, const struct contract_versions *c)
{
    const struct deployed_version *last = &c->history.versions[c->history.count - 1];
    struct get_contract_reply *deployed = NULL;
    struct rules_diag diag;
    uint32_t level = 0;
    TRY(session_level(r->session, &level));
    TRY(version_fetch(r->session, bytes_text(c->name), (uint64_t)last->number, &deployed));
    if (deployed->policy.size == 0) {
        return err_ok();
    }
    struct rules_program *program = law_compile_deployed(deployed->text, r->registry, &diag);
    struct read_rules before = {program, deployed->policy};
    json_t *opened = NULL;
    for (size_t i = 0; program != NULL && i < r->count; i++) {
        const int64_t version = rules_program_facts(r->added[i])->version;
        if (r->policies[i].size == 0 && level >= LEVEL_6) {
            r->policies[i] = kept_policy_for(before.policy, version, &r->arena);
        }
        const struct read_rules after = {r->added[i], r->policies[i]};
        opened = opened != NULL ? opened : read_opening(&before, &after);
        before = after;
    }
    rules_program_free(program);
    if (opened != NULL) {
        json_object_set_new(r->result, "opens", opened);
    }
    return err_ok();
}

static err review_handover(struct reviewer *r, const struct version_list *deployed)
{
    json_auto_t *kept = json_array();
    const err e = handover_review(deployed, r->registry, r->added[0], kept);
    if (json_array_size(kept) > 0) {
        json_object_set(r->result, "kept_roles", kept);
    }
    return e;
}

static err review(struct reviewer *r, const struct bytes *args, size_t count)
{
    struct version_list deployed;
    TRY(registry_fetch(r->session, &r->registry));
    compile_all(r, args, count);
    if (r->count == 0) {
        return err_ok();
    }
    const struct rules_facts *first = rules_program_facts(r->added[0]);
    TRY(version_list_fetch(r->session, &r->arena, &deployed));
    const struct contract_versions *c = version_list_find(&deployed, first->contract);
    if (c == NULL || c->history.versions[c->history.count - 1].number >= first->version) {
        return err_ok();
    }
    const struct version_history after = history_after(r, &c->history);
    TRY(review_date(r, &after));
    review_timers(r, first->contract, &after);
    TRY(review_policies(r, c));
    TRY(review_restorations(r, c));
    if (json_object_get(r->result, "restores") != NULL) {
        json_object_del(r->result, "opens"); /* a restoration names its new readers itself */
    }
    return review_handover(r, &deployed);
}

json_t *version_review_json(struct session *s, const struct bytes *args, size_t count)
{
    struct reviewer r = {.session = s, .result = json_object()};
    arena_init(&r.arena, TEMPLATE_ARENA_MAX);
    if (failed(review(&r, args, count))) {
        s->why.text[0] = '\0'; /* a lasting failure recurs when the request is sent */
    }
    s->refusal.reason = REASON_NONE;
    if (r.count > 0 && json_object_size(r.result) > 0) {
        json_object_set_new(r.result, "contract",
                            show_text(rules_program_facts(r.added[0])->contract));
    }
    for (size_t i = 0; i < r.count; i++) {
        rules_program_free(r.added[i]);
    }
    rules_registry_free(r.registry);
    arena_done(&r.arena);
    return r.result;
}

/* A party keeps no role in a contract whose proposed version does not name her. */
static void drop_handed_over(json_t *review, const struct predecessor *before)
{
    json_t *kept = json_object_get(review, "kept_roles");
    for (size_t i = json_array_size(kept); i-- > 0;) {
        const json_t *one = json_array_get(kept, i);
        const char *party = json_get_text_or_null(one, "party");
        const char *contract = json_get_text_or_null(one, "contract");
        const struct predecessor *p = predecessors_find(before, bytes_text(contract));
        if (p != NULL && memmem(p->text.data, p->text.size, party, strlen(party)) == NULL) {
            json_array_remove(kept, i);
        }
    }
    if (json_array_size(kept) == 0) {
        json_object_del(review, "kept_roles");
    }
}

json_t *version_review_json_after(struct session *s, uint64_t after, struct bytes args)
{
    const struct proposal_heading heading = proposal_heading(argument(args, "text"));
    struct bytes all[UPGRADE_STEPS_MAX];
    struct predecessor *before = NULL;
    size_t count = 0;
    if (failed(predecessors_fetch(s, after, &before))) {
        s->why.text[0] = '\0'; /* it is reviewed alone */
    }
    for (const struct predecessor *p = before; p != NULL && count + 1 < UPGRADE_STEPS_MAX;
         p = p->next) {
        if (bytes_equal(p->contract, bytes_text(heading.contract))) {
            all[count++] = p->args;
        }
    }
    all[count++] = args;
    json_t *review = version_review_json(s, all, count);
    drop_handed_over(review, before);
    return review;
}

/* ---- in words ---- */

struct printer {
    const struct reader *reader;
    const char *contract;
    bool to_stderr;
    size_t lines;
    const char *text; /* unless it is NULL, the lines are appended to it instead */
};

static const char *text_of(const struct printer *p, const json_t *object, const char *key)
{
    const json_t *value = json_object_get(object, key);
    return json_is_integer(value)
               ? arena_printf(p->reader->arena, "%lld", (long long)json_integer_value(value))
               : json_string_value(value);
}

static const char *joined(const struct printer *p, const json_t *list)
{
    const char *text = "";
    for (size_t i = 0; i < json_array_size(list); i++) {
        text = arena_printf(p->reader->arena, "%s%s%s", text, i == 0 ? "" : ", ",
                            json_string_value(json_array_get(list, i)));
    }
    return text;
}

static void say(struct printer *p, const char *line)
{
    if (p->text != NULL) {
        p->text = arena_printf(p->reader->arena, "%s%s\n", p->text, line);
    } else if (p->to_stderr) {
        report_note("%s", line);
    } else {
        printf("%s%s\n", p->lines++ == 0 ? "\n" : "", line);
    }
}

static void warn(struct printer *p, const char *line)
{
    if (p->to_stderr) {
        report_warning("%s: %s", p->contract, line);
    } else {
        say(p, TOLD(p->reader, WORD_WARNING, line));
    }
}

static void print_widening(struct printer *p, const char *version, const json_t *widening)
{
    const struct reader *r = p->reader;
    const json_t *unmarked = json_object_get(widening, "not_sensitive");
    const char *reader;
    json_t *data;
    json_object_foreach(json_object_get(widening, "readers"), reader, data)
    {
        warn(p, TOLD(r, WORD_READS_MORE, version, reader, joined(p, data)));
    }
    if (json_array_size(unmarked) > 0) {
        warn(p, TOLD(r, WORD_NOT_SENSITIVE, version, joined(p, unmarked)));
    }
}

static void print_restoration(struct printer *p, const json_t *one)
{
    const struct reader *r = p->reader;
    const char *version = text_of(p, one, "version");
    const bool same_policy = json_get_bool(one, "same_policy");
    say(p, TOLD(r, same_policy ? WORD_RESTORES : WORD_RESTORES_RULES, version,
                text_of(p, one, "rules_of")));
    if (text_of(p, one, "adapted")[0] != '\0') {
        say(p, TOLD(r, WORD_RESTORES_ADAPTED, text_of(p, one, "adapted")));
    }
    print_widening(p, version, json_object_get(one, "widening"));
}

static void print_kept_roles(struct printer *p, const json_t *one)
{
    const json_t *roles = json_object_get(one, "roles");
    const char *successor = text_of(p, one, "successor");
    const char *parties = "";
    for (size_t i = 0; i < json_array_size(roles); i++) {
        parties = arena_printf(p->reader->arena, "%s%s%s: %s", parties, i == 0 ? "" : ", ",
                               json_string_value(json_array_get(roles, i)), successor);
    }
    warn(p, TOLD(p->reader, WORD_KEEPS_ROLES, text_of(p, one, "party"), text_of(p, one, "contract"),
                 joined(p, roles), arena_printf(p->reader->arena, "parties: {%s}", parties)));
}

static enum word reason_word(const char *reason)
{
    return strcmp(reason, "earlier") == 0     ? WORD_TIMERS_EARLIER
           : strcmp(reason, "later") == 0     ? WORD_TIMERS_LATER
           : strcmp(reason, "no_event") == 0  ? WORD_TIMERS_NO_EVENT
           : strcmp(reason, "arguments") == 0 ? WORD_TIMERS_ARGUMENTS
           : strcmp(reason, "dated") == 0     ? WORD_TIMERS_DATED
                                              : WORD_TIMERS_HIDDEN;
}

static void print_timers(struct printer *p, const json_t *timers)
{
    const struct reader *r = p->reader;
    const json_t *groups = json_object_get(timers, "groups");
    const bool incomplete = json_is_false(json_object_get(timers, "complete"));
    JSON_EACH (g, groups) {
        const enum word word = reason_word(text_of(p, g, "reason"));
        const char *count = reader_number(r, (uint64_t)json_get_int(g, "count"));
        const char *events = joined(p, json_object_get(g, "events"));
        const char *line = TOLD(r, word, incomplete ? TOLD(r, WORD_AT_LEAST, count) : count,
                                events[0] == '\0' ? "" : arena_printf(r->arena, " (%s)", events),
                                text_of(p, g, "version"), text_of(p, g, "date"));
        if (word == WORD_TIMERS_EARLIER && !json_get_bool(g, "dated")) {
            line = arena_printf(
                r->arena, "%s; %s", line,
                TOLD(r, WORD_TIMERS_REMEDY, text_of(p, g, "first_legal"), p->contract));
        }
        warn(p, line);
    }
    if (incomplete) {
        warn(p, TOLD(r, WORD_TIMERS_INCOMPLETE, p->contract));
    }
}

static void print_review(const json_t *review, struct printer *p)
{
    const json_t *restores = json_object_get(review, "restores");
    const json_t *shadowed = json_object_get(review, "shadowed");
    const json_t *loops = json_object_get(review, "multiplying");
    const json_t *stale = json_object_get(review, "stale_terms");
    const json_t *kept = json_object_get(review, "kept_roles");
    const json_t *opens = json_object_get(review, "opens");
    p->contract = text_of(p, review, "contract");
    print_widening(p, text_of(p, opens, "version"), opens);
    for (size_t i = 0; i < json_array_size(kept); i++) {
        print_kept_roles(p, json_array_get(kept, i));
    }
    for (size_t i = 0; i < json_array_size(restores); i++) {
        print_restoration(p, json_array_get(restores, i));
    }
    if (shadowed != NULL) {
        warn(p, TOLD(p->reader, WORD_SHADOWED, text_of(p, shadowed, "version"),
                     text_of(p, shadowed, "by"), text_of(p, shadowed, "effective")));
    }
    JSON_EACH (loop, loops) {
        warn(p, TOLD(p->reader, WORD_TIMERS_MULTIPLY, text_of(p, loop, "version"),
                     text_of(p, loop, "line"), text_of(p, loop, "event")));
    }
    JSON_EACH (one, stale) {
        warn(p, TOLD(p->reader, WORD_TIMERS_STALE_TERM, text_of(p, one, "version"),
                     text_of(p, one, "line"), text_of(p, one, "event"), text_of(p, one, "term")));
    }
    print_timers(p, json_object_get(review, "timers"));
}

void version_review_print(const json_t *review, const struct reader *r)
{
    print_review(review, &(struct printer){.reader = r});
}

const char *version_review_text(const json_t *review, const struct reader *r)
{
    struct printer p = {.reader = r, .text = ""};
    print_review(review, &p);
    return p.text;
}

void version_review_complain(const json_t *review)
{
    SCOPED(arena) a = arena_empty(SESSION_ARENA);
    print_review(review, &(struct printer){.reader = &(struct reader){RULES_ENGLISH, &a},
                                           .to_stderr = true});
}

/* ---- for signers ---- */

void version_review_warn(struct session *s, const struct bytes *args, size_t count)
{
    json_auto_t *review = version_review_json(s, args, count);
    version_review_complain(review);
}

void version_review_warn_after(struct session *s, uint64_t after, struct bytes args)
{
    json_auto_t *review = version_review_json_after(s, after, args);
    version_review_complain(review);
}

static bool is_deployment(struct bytes action)
{
    return bytes_equal(action, bytes_text("contract_deploy"));
}

void version_review_warn_vote(struct session *s, uint64_t number)
{
    struct list_proposals_reply *r = NULL;
    if (failed(proposals_ask(s, &(struct list_proposals_request){.number = number}, &r)) ||
        r->proposal_count != 1 || r->proposals[0].ended_height != 0) {
        return;
    }
    const char *overtaken =
        proposal_overtaken(s, &r->proposals[0], &(struct reader){RULES_ENGLISH, &s->arena});
    if (overtaken != NULL) {
        report_warning("%s", overtaken);
    } else if (is_deployment(r->proposals[0].action)) {
        version_review_warn_after(s, proposal_awaited(&r->proposals[0]), r->proposals[0].args);
    } else {
        brake_review_warn(s, r->proposals[0].action, r->proposals[0].args);
    }
}

void version_review_warn_request(struct session *s, const struct body *body)
{
    struct bytes args[UPGRADE_STEPS_MAX];
    size_t count = 0;
    int64_t vote = 0;
    for (const struct event *e = body->events;
         e < body->events + body->event_count && count < UPGRADE_STEPS_MAX; e++) {
        if (!bytes_equal(e->contract, bytes_text("ledger"))) {
            continue;
        }
        const struct proposal_shown asked = proposal_asked_by(e->action, e->args);
        brake_review_warn(s, asked.action, asked.args);
        if (is_deployment(asked.action)) {
            if (count > 0 && strcmp(proposal_heading(argument(args[0], "text")).contract,
                                    proposal_heading(argument(asked.args, "text")).contract) != 0) {
                version_review_warn(s, args, count); /* a review covers one contract */
                count = 0;
            }
            args[count++] = asked.args;
        } else if (bytes_equal(argument(e->args, "vote"), bytes_text("yes"))) {
            vote = proposal_number(&(struct proposal_shown){.args = e->args}, "proposal");
        }
    }
    if (count > 0) {
        version_review_warn(s, args, count);
    } else if (vote > 0) {
        version_review_warn_vote(s, (uint64_t)vote);
    }
}
