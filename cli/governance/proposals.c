#include "cli/governance/proposals.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "cli/governance/pauses.h"
#include "cli/governance/predecessors.h"
#include "cli/governance/sentences.h"
#include "cli/governance/version_list.h"
#include "cli/template/tokens.h"
#include "input/json_access.h"
#include "ledger/governance/proposals.h"
#include "rules/rules.h"

enum { WHAT_SIZE = 200, VALUE_SHOWN = 60 };

err proposals_ask(struct session *s, const struct list_proposals_request *q,
                  struct list_proposals_reply **ret)
{
    struct bytes answer;
    list_proposals_request_encode(q, &s->request);
    TRY(session_ask(s, METHOD_LIST_PROPOSALS, &answer));
    return list_proposals_reply_decode(answer, &s->arena, ret, &s->why);
}

/* ---- what is proposed ---- */

static struct rules_arg find_argument(const struct proposal_shown *p, const char *name)
{
    struct rules_arg arg;
    size_t at = 0;
    bool more = false;
    while (!failed(rules_args_next(p->args, &at, &arg, &more)) && more) {
        if (bytes_equal(arg.name, bytes_text(name))) {
            return arg;
        }
    }
    return (struct rules_arg){.kind = RULES_ARG_NONE};
}

struct bytes proposal_argument(const struct proposal_shown *p, const char *name)
{
    return find_argument(p, name).bytes;
}

int64_t proposal_number(const struct proposal_shown *p, const char *name)
{
    return find_argument(p, name).number;
}

struct proposal_shown proposal_asked_by(struct bytes action, struct bytes args)
{
    const struct proposal_shown own = {.action = action, .args = args};
    return bytes_equal(action, bytes_text("propose"))
               ? (struct proposal_shown){.action = proposal_argument(&own, "action"),
                                         .args = proposal_argument(&own, "args")}
               : own;
}

struct proposal_heading proposal_heading(struct bytes text)
{
    enum { NAME = 3, DATE_TOKENS = 5 }; /* the name follows `rules 1 contract` */
    SCOPED(arena) a = arena_empty(RULES_COMPILE_ARENA_MAX);
    struct proposal_heading h = {.version = 0};
    struct source_tokens k = {0};
    if (failed(tokens_read(text, &a, &k, NULL)) || k.count <= NAME ||
        !token_is(&k.at[NAME - 1], "contract")) {
        return h;
    }
    const size_t name_end = tokens_name_end(&k, NAME);
    const size_t date = name_end + 3; /* after `version N effective` */
    const size_t date_end = date + DATE_TOKENS;
    if (date_end > k.count) {
        return h;
    }
    snprintf(h.contract, sizeof h.contract, "%s", tokens_join(&k, NAME, name_end, &a));
    h.version = k.at[name_end + 1].number;
    snprintf(h.effective, sizeof h.effective, "%04u-%02u-%02u", (uint16_t)k.at[date].number,
             (uint8_t)k.at[date + 2].number, (uint8_t)k.at[date + 4].number);
    const char *replaces = "";
    if (token_is(&k.at[date_end], "replaces")) {
        h.replaces = k.at[date_end + 1].number;
        replaces = arena_printf(&a, " replaces %llu", (unsigned long long)h.replaces);
    }
    snprintf(h.line, sizeof h.line, "contract %s version %llu effective %s%s", h.contract,
             (unsigned long long)h.version, h.effective, replaces);
    return h;
}

/* "contract solar.roquefort version 4 effective ...", or "node_promote node 4". */
static void what_of(const struct proposal_shown *p, char ret[WHAT_SIZE])
{
    const struct proposal_heading heading = proposal_heading(proposal_argument(p, "text"));
    struct rules_arg arg;
    size_t at = 0;
    bool more = false;
    if (heading.line[0] != '\0') {
        snprintf(ret, WHAT_SIZE, "%s", heading.line);
        return;
    }
    int used = snprintf(ret, WHAT_SIZE, "%.*s", BYTES_ARG(p->action));
    while (!failed(rules_args_next(p->args, &at, &arg, &more)) && more && used < WHAT_SIZE) {
        char *to = ret + used;
        const size_t room = (size_t)(WHAT_SIZE - used);
        if (arg.kind == RULES_ARG_INT && bytes_equal(arg.name, bytes_text("grace"))) {
            char grace[PAUSE_GRACE_TEXT_SIZE];
            pause_grace_print(arg.number, grace);
            used += snprintf(to, room, " grace %s", grace);
        } else if (arg.kind == RULES_ARG_INT) {
            used += snprintf(to, room, " %.*s %lld", BYTES_ARG(arg.name), (long long)arg.number);
        } else if (arg.kind == RULES_ARG_TEXT && arg.bytes.size <= VALUE_SHOWN) {
            used += snprintf(to, room, " %.*s %.*s", BYTES_ARG(arg.name), BYTES_ARG(arg.bytes));
        }
    }
}

static enum word state_word(enum proposal_state state)
{
    switch (state) {
    case PROPOSAL_STATE_OPEN:
        return WORD_OPEN;
    case PROPOSAL_STATE_AGREED:
        return WORD_AGREED;
    case PROPOSAL_STATE_EXECUTED:
        return WORD_EXECUTED;
    case PROPOSAL_STATE_FAILED:
        return WORD_FAILED;
    case PROPOSAL_STATE_REFUSED:
        return WORD_REFUSED;
    case PROPOSAL_STATE_EXPIRED:
        return WORD_EXPIRED;
    case PROPOSAL_STATE_WITHDRAWN:
        return WORD_WITHDRAWN;
    case PROPOSAL_STATE_UNSPECIFIED:
        break;
    }
    return WORD_UNKNOWN;
}

void proposal_digest(const struct proposal_shown *p, uint8_t ret[32])
{
    ledger_proposal_digest(p->action, p->args, (int64_t)(p->from_ns / NS_PER_S), ret);
}

const char *proposal_state_name(enum proposal_state state)
{
    return words_text(RULES_ENGLISH, state_word(state));
}

static const char *ballot_name(enum vote ballot)
{
    return ballot == VOTE_YES ? "yes" : ballot == VOTE_NO ? "no" : "abstain";
}

uint32_t proposal_agreed(const struct proposal_shown *p)
{
    uint32_t count = 0;
    for (size_t i = 0; i < p->vote_count; i++) {
        count += p->votes[i].ballot == VOTE_YES &&
                 !bytes_equal(p->votes[i].institution, p->rule.not_counted);
    }
    return count;
}

uint64_t proposal_awaited(const struct proposal_shown *p)
{
    return p->waiting ? p->after : 0;
}

/* ---- showing ---- */

static json_t *time_or_null(uint64_t ns)
{
    return ns == 0 ? json_null() : show_time_json(ns);
}

static json_t *text_or_null(struct bytes text)
{
    return text.size == 0 ? json_null() : show_text(text);
}

static json_t *rule_json(const struct voting_rule *rule)
{
    if (rule->needed == 0) {
        return json_null();
    }
    json_t *required = json_array();
    for (size_t i = 0; i < rule->required_count; i++) {
        json_array_append_new(required, show_text(rule->required[i]));
    }
    return json_pack("{s:i,s:i,s:o,s:o,s:b,s:o,s:o}", "needed", (int)rule->needed, "counted",
                     (int)rule->counted, "required", required, "not_counted",
                     text_or_null(rule->not_counted), "any_veto", rule->any_veto, "veto",
                     text_or_null(rule->veto), "earliest", time_or_null(rule->earliest_ns));
}

json_t *proposal_json(const struct proposal_shown *p)
{
    char what[WHAT_SIZE];
    json_t *votes = json_object();
    what_of(p, what);
    for (size_t i = 0; i < p->vote_count; i++) {
        const struct vote_shown *v = &p->votes[i];
        json_object_setn_new(votes, (const char *)v->institution.data, v->institution.size,
                             v->ballot == VOTE_NONE ? json_null()
                                                    : json_string(ballot_name(v->ballot)));
    }
    json_t *j = json_pack("{s:I,s:s,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:i,s:i,s:o}", "number",
                          (json_int_t)p->number, "state", proposal_state_name(p->state),
                          "institution", show_text(p->institution), "action", show_text(p->action),
                          "what", show_text(bytes_text(what)), "note", show_text(p->note), "opened",
                          show_time_json(p->opened_ns), "closes", show_time_json(p->closes_ns),
                          "from", time_or_null(p->from_ns), "needed", (int)p->needed, "agreed",
                          (int)proposal_agreed(p), "votes", votes);
    json_object_set_new(j, "ended", time_or_null(p->ended_ns));
    json_object_set_new(j, "month", p->trial.size == 0 ? json_null() : show_text(p->trial));
    json_object_set_new(j, "rule", rule_json(&p->rule));
    if (p->current_value.size > 0) {
        json_object_set_new(j, "current_value", show_text(p->current_value));
    }
    if (p->vetoed) {
        json_object_set_new(j, "vetoed", json_true());
    }
    if (p->after != 0) {
        json_set_int(j, "after", (json_int_t)p->after);
        json_object_set_new(j, "waiting", json_boolean(p->waiting));
    }
    if (p->state == PROPOSAL_STATE_FAILED) {
        json_object_set_new(j, "clause", show_text(p->clause));
        json_object_set_new(j, "why", show_text(p->why));
    }
    return j;
}

void proposal_print_line(const struct proposal_shown *p)
{
    char what[WHAT_SIZE];
    char closes[SHOW_TIME_SIZE];
    what_of(p, what);
    show_time(p->ended_ns != 0 ? p->ended_ns : p->closes_ns, closes);
    printf("%6llu  %-9s  %-14.*s  %u of %-2u  %.16s  %s", (unsigned long long)p->number,
           proposal_state_name(p->state), BYTES_ARG(p->institution), proposal_agreed(p), p->needed,
           closes, what);
    if (p->waiting) {
        printf(" (waits for %llu)", (unsigned long long)p->after);
    }
    printf("%s\n", p->vetoed ? " (vetoed)" : "");
}

/* "  yes: energie, ville"; nothing if nobody voted so. */
static void print_votes(const struct proposal_shown *p, const struct reader *r, enum vote ballot,
                        enum word words)
{
    const char *names = NULL;
    for (size_t i = 0; i < p->vote_count; i++) {
        if (p->votes[i].ballot == ballot) {
            names = arena_printf(r->arena, "%s%s%.*s", names == NULL ? "" : names,
                                 names == NULL ? "" : ", ", BYTES_ARG(p->votes[i].institution));
        }
    }
    if (names != NULL) {
        printf("  %s\n", TOLD(r, words, names));
    }
}

static void print_sentences(struct sentences all)
{
    for (size_t i = 0; i < all.count; i++) {
        printf("  %s\n", all.list[i]);
    }
}

static void print_dates(const struct proposal_shown *p, const struct reader *r)
{
    if (p->ended_height != 0) {
        const char *height = arena_printf(r->arena, "%llu", (unsigned long long)p->ended_height);
        printf("  %s\n", TOLD(r, WORD_ENDED, height, reader_time(r, p->ended_ns)));
    } else if (p->state == PROPOSAL_STATE_OPEN) {
        printf("  %s\n", TOLD(r, WORD_UNTIL, reader_time(r, p->closes_ns)));
    }
}

void proposal_print_content(const struct proposal_shown *p, const struct reader *r)
{
    char what[WHAT_SIZE];
    const char *deed = sentences_title(p, r);
    what_of(p, what);
    printf("%s\n",
           TOLD(r, WORD_PROPOSAL, arena_printf(r->arena, "%llu", (unsigned long long)p->number),
                arena_text(r->arena, p->institution), deed == NULL ? what : deed));
    if (deed != NULL) {
        printf("  %s\n", what);
    }
    const struct bytes positions = proposal_argument(p, "positions");
    if (positions.size > VALUE_SHOWN) {
        printf("  positions %.*s\n", BYTES_ARG(positions));
    }
    print_sentences(sentences_change(p, r));
    if (p->note.size > 0) {
        printf("  %s\n", TOLD(r, WORD_NOTE, arena_text(r->arena, p->note)));
    }
}

static void print_state(const struct proposal_shown *p, const struct reader *r)
{
    proposal_print_content(p, r);
    printf("  %s\n", TOLD(r, WORD_AGREE, words_text(r->language, state_word(p->state)),
                          reader_number(r, proposal_agreed(p)), reader_number(r, p->needed)));
    if (p->state == PROPOSAL_STATE_FAILED) {
        printf("  %s\n",
               TOLD(r, WORD_IMPOSSIBLE, arena_text(r->arena, p->clause), reader_reason(r, p->why)));
    }
    print_votes(p, r, VOTE_YES, WORD_YES);
    print_votes(p, r, VOTE_NO, WORD_NO);
    print_votes(p, r, VOTE_ABSTAIN, WORD_ABSTAIN);
    print_votes(p, r, VOTE_NONE, p->ended_height != 0 ? WORD_SILENT : WORD_MISSING);
    print_dates(p, r);
}

void proposal_print(const struct proposal_shown *p, const struct reader *r)
{
    print_state(p, r);
    print_sentences(sentences_rule(p, r));
}

const char *proposal_overtaken(struct session *s, const struct proposal_shown *p,
                               const struct reader *r)
{
    if (p->ended_height != 0 || !bytes_equal(p->action, bytes_text("contract_deploy"))) {
        return NULL;
    }
    const struct proposal_heading heading = proposal_heading(proposal_argument(p, "text"));
    SCOPED(arena) a = arena_empty(TEMPLATE_ARENA_MAX);
    struct version_list deployed;
    if (failed(version_list_fetch(s, &a, &deployed))) {
        s->why.text[0] = '\0'; /* it is only advice */
        s->refusal.reason = REASON_NONE;
        return NULL;
    }
    const struct contract_versions *c = version_list_find(&deployed, bytes_text(heading.contract));
    const uint64_t latest =
        c == NULL ? 0 : (uint64_t)c->history.versions[c->history.count - 1].number;
    if (c == NULL || latest < heading.version) {
        return NULL;
    }
    return TOLD(r, WORD_OVERTAKEN, arena_text(r->arena, bytes_text(heading.contract)),
                reader_number(r, latest));
}

void proposal_print_current(struct session *s, const struct proposal_shown *p,
                            const struct reader *r)
{
    const char *overtaken = proposal_overtaken(s, p, r);
    if (overtaken == NULL) {
        proposal_print(p, r);
    } else {
        print_state(p, r);
        printf("  %s\n", overtaken);
    }
}

/* ---- requests ---- */

/* The hour makes it a full two weeks for the ledger too, as pruning requires. */
enum { CLOSES_SECONDS_DEFAULT = 14 * 86400 + 3600 };

static err put_dates(struct session *s, struct buf *args)
{
    const int64_t now = (int64_t)(clock_system().wall_ns(NULL) / NS_PER_S);
    int64_t closes = now + CLOSES_SECONDS_DEFAULT;
    int64_t from;
    if (given_has(s->given, "closes")) {
        TRY(govern_date(s, "closes", true, &closes));
    }
    rules_args_put_int(args, "closes", closes);
    if (given_has(s->given, "from")) {
        TRY(govern_date(s, "from", false, &from));
        rules_args_put_int(args, "from", from);
    }
    return err_ok();
}

err propose_put_args(struct session *s, const char *action, struct bytes inner, struct buf *args)
{
    static const char *const TEXTS[] = {"note", "trial"};
    static const char *const FROM_OPTIONS[] = {"note", "backtest"};
    rules_args_put_text(args, "action", bytes_text(action));
    rules_args_put_octets(args, "args", inner);
    TRY(put_dates(s, args));
    uint64_t after = 0;
    TRY(predecessor_option(s, &after));
    if (after != 0) {
        rules_args_put_int(args, "after", (int64_t)after);
    }
    for (size_t i = 0; i < 2; i++) {
        const char *text = given_value(s->given, FROM_OPTIONS[i]);
        if (text != NULL) {
            rules_args_put_text(args, TEXTS[i], bytes_text(text));
        }
    }
    return err_ok();
}

static err show_after(struct session *s, const struct submit_reply *sent, uint64_t *number)
{
    struct list_proposals_reply *r = NULL;
    struct list_proposals_request q = {
        .number = *number, .has_position = *number == 0, .position = sent->outcomes[0].position};
    TRY(proposals_ask(s, &q, &r));
    if (r->proposal_count != 1) {
        return err_fail(&s->why, ERR_INVALID, "the node did not return the proposal");
    }
    *number = r->proposals[0].number;
    if (s->given->json) {
        json_t *j = show_reply_json(sent);
        json_object_set_new(j, "proposal", proposal_json(&r->proposals[0]));
        show_json_line(j);
    } else {
        struct reader reader = {.arena = &s->arena};
        (void)reader_language(NULL, &reader.language);
        proposal_print_current(s, &r->proposals[0], &reader);
    }
    if (r->proposals[0].state == PROPOSAL_STATE_FAILED) {
        report_error("proposal %llu has its votes, but could not be carried out: %.*s",
                     (unsigned long long)*number, BYTES_ARG(r->proposals[0].why));
    }
    return err_ok();
}

/* *number: 0 for `propose`, which sets it. */
static err send_action(struct session *s, const struct signers *signers, const char *action,
                       const struct buf *args, uint64_t *number, int *ret_code)
{
    const struct event event = {
        .contract = bytes_text("ledger"), .action = bytes_text(action), .args = buf_bytes(args)};
    struct body body;
    struct submit_reply *r = NULL;
    if (args->size > event_args_max(&event) || args->overflow) {
        return err_fail(&s->why, ERR_LIMIT, "what is proposed is larger than %zu bytes",
                        event_args_max(&event));
    }
    govern_body(&s->profile, &event, signers->list[0].party, &body);
    if (given_has(s->given, "out")) {
        return govern_write(s->given, &body, signers, &s->why);
    }
    TRY(govern_send(s, &body, signers, &r));
    *ret_code = request_code(r);
    if (*ret_code == EXIT_DONE && r->outcome_count == 1) {
        return show_after(s, r, number);
    }
    show_reply(r, s->given->json);
    if (r->outcome_count == 1 && bytes_has_prefix(r->outcomes[0].text, bytes_text("event: "))) {
        (void)complain(EXIT_REFUSED, "votes need a ledger at level 2: `concordat upgrade status`");
    }
    return err_ok();
}

err proposal_send_as(struct session *s, const struct signers *signers, const char *action,
                     const struct buf *args, uint64_t number, int *ret_code)
{
    return send_action(s, signers, action, args, &number, ret_code);
}

err proposal_open(struct session *s, const struct signers *signers, const struct buf *args,
                  uint64_t *ret_number, int *ret_code)
{
    *ret_number = 0;
    return send_action(s, signers, "propose", args, ret_number, ret_code);
}

err proposal_send(struct session *s, const char *action, const struct buf *args, uint64_t number,
                  int *ret_code)
{
    SCOPED(signers) signers = {.count = 0};
    TRY(govern_signers(s->given, &s->profile, &s->profile.arena, &signers, &s->why));
    return proposal_send_as(s, &signers, action, args, number, ret_code);
}
