#include "cli/governance/brake_review.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "cli/governance/pauses.h"
#include "cli/governance/proposals.h"
#include "cli/governance/timer_review.h"
#include "clients/core/contract_fetch.h"
#include "input/json_access.h"
#include "rules/tools/grace_risk.h"

/* ---- whether the contract bears a grace period ---- */

static err version_risk(struct session *s, const char *contract, int64_t version, json_t **ret)
{
    struct law law;
    TRY(law_load_version(s, contract, (uint64_t)version, &law));
    const struct rules_grace_risk risk = rules_grace_risk(law.programs[0]);
    if (risk.kind != RULES_GRACE_SAFE) {
        *ret = json_pack("{s:s,s:I,s:o,s:I}", "kind",
                         risk.kind == RULES_GRACE_PRICE ? "price" : "timer", "version",
                         (json_int_t)version, "event", show_text(risk.event), "line",
                         (json_int_t)risk.line);
    }
    law_done(&law);
    return err_ok();
}

/* A timer or a correction can have any legal date, so each version that applies on some day counts.
 * *ret stays NULL if none has a risk. */
static err history_risk(struct session *s, const struct contract_versions *c, json_t **ret)
{
    const struct version_history *h = &c->history;
    for (size_t i = h->count; *ret == NULL && i-- > 0;) {
        if (version_in_force(h, h->count, h->versions[i].effective) == &h->versions[i]) {
            TRY(version_risk(s, c->name, h->versions[i].number, ret));
        }
    }
    return err_ok();
}

/* A new object; NULL if there is no risk, or no such contract. */
static err find_risk(struct session *s, struct bytes contract, json_t **ret)
{
    struct version_list deployed;
    SCOPED(arena) a = arena_empty(SESSION_ARENA);
    *ret = NULL;
    err e = version_list_fetch(s, &a, &deployed);
    const struct contract_versions *c = failed(e) ? NULL : version_list_find(&deployed, contract);
    if (c != NULL) {
        e = history_risk(s, c, ret);
    }
    return e;
}

/* ---- reviewing ---- */

struct tally {
    int64_t due_before_s; /* of a resume */
    struct bytes event;   /* of a cancellation */
    uint64_t selected, others;
};

static bool count_due(void *ctx, const struct timer_shown *t)
{
    struct tally *tally = ctx;
    tally->selected += t->due_s < tally->due_before_s;
    return t->due_s < tally->due_before_s;
}

static bool count_event(void *ctx, const struct timer_shown *t)
{
    struct tally *tally = ctx;
    tally->selected += bytes_equal(t->event, tally->event);
    tally->others += t->event.size > 0 && !bytes_equal(t->event, tally->event);
    return true;
}

/* The pause's time is known to the second. A version of that second counts as an earlier one. */
static bool has_same_rules(struct session *s, const struct contract_info *newest)
{
    struct history_reply *r = NULL;
    return !failed(session_history(s, (newest->paused_since_s + 1) * NS_PER_S, &r)) &&
           newest->height <= r->before.height;
}

static err review_resume(struct session *s, const struct proposal_shown *p, json_t **ret)
{
    const struct bytes contract = proposal_argument(p, "contract");
    struct contract_info info;
    struct timers_reply *timers = NULL;
    TRY(pause_ask(s, contract, &info));
    TRY(pause_ask_timers(s, contract, &timers));
    int64_t grace_s = 0;
    const bool is_given = pause_grace_given(p->args, &grace_s);
    if (info.paused_since_s == 0 || grace_s < 0 || grace_s > PAUSE_GRACE_SECONDS_MAX) {
        return err_ok(); /* the ledger rejects it, and says why */
    }
    /* The last block of an idle ledger can be old. */
    const uint64_t wall_ns = clock_system().wall_ns(NULL);
    const int64_t now_s =
        (int64_t)((wall_ns > timers->at.time_ns ? wall_ns : timers->at.time_ns) / NS_PER_S);
    if (!is_given) {
        grace_s = now_s - (int64_t)info.outage_begin_s + 1;
        if (grace_s >= PAUSE_GRACE_SECONDS_MAX) {
            grace_s = PAUSE_GRACE_SECONDS_MAX;
        }
    }
    /* An announced end stays. It is a whole second, and a new period begins with the next one. */
    const int64_t announced_s = (int64_t)info.announced_end_s - now_s - 1;
    if (announced_s > grace_s) {
        grace_s = announced_s;
    }
    json_t *risk = NULL;
    if (grace_s > 0) {
        TRY(find_risk(s, contract, &risk));
    }
    struct tally tally = {.due_before_s = now_s + grace_s + 1};
    const bool complete = !failed(timer_review_each(s, contract, &tally, count_due));
    *ret = json_pack("{s:{s:I,s:I,s:I,s:b,s:b,s:o*}}", "resume", "grace_s", (json_int_t)grace_s,
                     "grace_end_s", (json_int_t)(grace_s == 0 ? 0 : tally.due_before_s), "timers",
                     (json_int_t)tally.selected, "complete", complete, "same_rules",
                     has_same_rules(s, &info), "risk", risk);
    return err_ok();
}

static err review_cancel(struct session *s, const struct proposal_shown *p, json_t **ret)
{
    const struct bytes contract = proposal_argument(p, "contract");
    struct tally tally = {.event = proposal_argument(p, "event")};
    struct timers_reply *timers = NULL;
    TRY(pause_ask_timers(s, contract, &timers));
    uint64_t most = timers->waiting;
    bool complete = true;
    if (tally.event.size > 0) {
        complete = !failed(timer_review_each(s, contract, &tally, count_event));
        most -= tally.others < most ? tally.others : most;
        complete = complete && tally.selected == most;
    }
    *ret = json_pack("{s:{s:I,s:I,s:b}}", "cancel", "timers", (json_int_t)most, "waiting",
                     (json_int_t)timers->waiting, "complete", complete);
    return err_ok();
}

json_t *brake_review_json(struct session *s, struct bytes action, struct bytes args)
{
    const struct proposal_shown p = {.args = args};
    const bool resumes = bytes_equal(action, bytes_text("contract_resume"));
    json_t *review = NULL;
    if (!resumes && !bytes_equal(action, bytes_text("timer_cancel"))) {
        return NULL;
    }
    if (!failed(resumes ? review_resume(s, &p, &review) : review_cancel(s, &p, &review)) &&
        review != NULL) {
        json_object_set_new(review, "contract", show_text(proposal_argument(&p, "contract")));
    }
    s->why.text[0] = '\0'; /* a lasting failure recurs when the request is sent */
    s->refusal.reason = REASON_NONE;
    return review;
}

/* ---- in words ---- */

enum { LINES_MAX = 3 };

static uint64_t number_of(const json_t *object, const char *key)
{
    return (uint64_t)json_get_int(object, key);
}

static const char *count_of(const json_t *part, enum word bound, const struct reader *r)
{
    const char *count = reader_number(r, number_of(part, "timers"));
    return json_get_bool(part, "complete") ? count : TOLD(r, bound, count);
}

static const char *risk_text(const char *contract, const json_t *risk, const struct reader *r)
{
    const bool is_price = strcmp(json_get_text_or_null(risk, "kind"), "price") == 0;
    return TOLD(r, is_price ? WORD_GRACE_PRICE : WORD_GRACE_TIMER, contract,
                arena_printf(r->arena, "%llu", (unsigned long long)number_of(risk, "version")),
                arena_printf(r->arena, "%llu", (unsigned long long)number_of(risk, "line")),
                json_get_text_or_null(risk, "event"));
}

static size_t make_lines(const json_t *review, const struct reader *r, const char *ret[LINES_MAX])
{
    const char *contract = json_get_text_or_null(review, "contract");
    const json_t *resume = json_object_get(review, "resume");
    const json_t *cancel = json_object_get(review, "cancel");
    if (cancel != NULL) {
        ret[0] = TOLD(r, WORD_CANCEL_TIMERS, contract, count_of(cancel, WORD_UP_TO, r),
                      reader_number(r, number_of(cancel, "waiting")));
        ret[1] = words_text(r->language, WORD_CANCEL_UNSEEN);
        return json_get_bool(cancel, "complete") ? 1 : 2;
    }
    if (resume == NULL) {
        return 0;
    }
    char grace[PAUSE_GRACE_TEXT_SIZE];
    const char *count = count_of(resume, WORD_AT_LEAST, r);
    pause_grace_print((int64_t)number_of(resume, "grace_s"), grace);
    ret[0] = number_of(resume, "grace_s") == 0
                 ? TOLD(r, WORD_RESUME_NO_GRACE, contract, count)
                 : TOLD(r, WORD_RESUME_GRACE, contract, grace, count,
                        reader_time(r, number_of(resume, "grace_end_s") * NS_PER_S));
    const json_t *risk = json_object_get(resume, "risk");
    size_t lines = 1;
    if (risk != NULL) {
        ret[lines++] = TOLD(r, WORD_WARNING, risk_text(contract, risk, r));
    }
    if (json_get_bool(resume, "same_rules")) {
        ret[lines++] = TOLD(r, WORD_WARNING, TOLD(r, WORD_RESUME_SAME_RULES, contract));
    }
    return lines;
}

void brake_review_print(const json_t *review, const struct reader *r)
{
    const char *lines[LINES_MAX] = {NULL};
    const size_t count = make_lines(review, r, lines);
    for (size_t i = 0; i < count; i++) {
        printf("%s%s\n", i == 0 ? "\n" : "", lines[i]);
    }
}

void brake_review_warn(struct session *s, struct bytes action, struct bytes args)
{
    const char *lines[LINES_MAX] = {NULL};
    json_auto_t *review = brake_review_json(s, action, args);
    const size_t count = make_lines(review, &(struct reader){RULES_ENGLISH, &s->arena}, lines);
    for (size_t i = 0; i < count; i++) {
        /* Only the lines after a resume's first tell of a risk. They begin with a label. */
        if (i > 0 && json_object_get(review, "resume") != NULL) {
            report_warning("%s", strchr(lines[i], ' ') + 1);
        } else {
            report_note("%s", lines[i]);
        }
    }
}

err brake_review_check(struct session *s, struct bytes action, struct bytes args)
{
    const struct bytes contract =
        proposal_argument(&(struct proposal_shown){.args = args}, "contract");
    int64_t grace_s = 0;
    json_t *risk = NULL;
    if (!bytes_equal(action, bytes_text("contract_resume")) ||
        (pause_grace_given(args, &grace_s) && grace_s <= 0)) {
        return err_ok();
    }
    TRY(find_risk(s, contract, &risk));
    if (risk == NULL) {
        return err_ok();
    }
    const char *name = arena_text(&s->arena, contract);
    const char *cause = risk_text(name, risk, &(struct reader){RULES_ENGLISH, &s->arena});
    json_decref(risk);
    return err_fail(&s->why, ERR_DENIED,
                    "%s. Resume it without one: `concordat contract resume %s --grace 0` (see "
                    "docs/how-to/govern/stop-a-faulty-contract.md)",
                    cause, name);
}
