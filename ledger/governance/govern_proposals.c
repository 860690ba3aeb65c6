/* Institutions decide together: proposals, votes, and what comes of them
 * (ledger/governance/proposals.h). */
#include <string.h>

#include "base/require.h"
#include "ledger/governance/govern_deed.h"
#include "ledger/governance/proposals.h"
#include "ledger/governance/voting_rule.h"
#include "ledger/query/backtest.h"
#include "ledger/state/level.h"
#include "ledger/state/outcome.h"
#include "ledger/state/settings.h"
#include "ledger/state/timers.h"

enum {
    CLOSES_SECONDS_MAX = 366 * 86400, /* from now: longer, and the members are others */
    FROM_SECONDS_MAX = 2 * 366 * 86400,
    OBJECT_SECONDS = 7 * 86400, /* for an institution whose keys are said to be lost */
    NOTICE_SECONDS = HISTORY_NOTICE_DAYS * 86400,
    TEXTS_MAX = 2, /* contracts that proposals have judged in one block: one institution alone
                      makes all nodes compile them, and run their examples */
};

static int64_t block_seconds(const struct ledger *l)
{
    return rules_time_of_ns(l->apply.head.time_ns).seconds;
}

/* ---- effects: a list that its last one closes ---- */

static void effect_begin(struct deed *d, const char *name, const char *clause, uint64_t number)
{
    buf_put_text(&d->effects, d->effects.size == 0 ? "[" : ",");
    buf_printf(&d->effects, "[\"%s\",\"%s\",0,%llu", name, clause, (unsigned long long)number);
}

static void effects_close(struct deed *d)
{
    buf_put_text(&d->effects, d->effects.size == 0 ? "[]" : "]");
}

/* ---- votes ---- */

/* The institutions in force, each with the vote that it gave: others do not count. */
static void members_take(const struct ledger *l, struct ledger_proposal *p)
{
    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions(l, &count);
    struct ledger_vote votes[INSTITUTIONS_MAX] = {{.ballot = BALLOT_NONE}};
    require(count <= INSTITUTIONS_MAX);
    for (size_t i = 0; i < count; i++) {
        votes[i].institution = all[i].name;
        for (size_t k = 0; k < p->vote_count; k++) {
            if (bytes_equal(p->votes[k].institution, all[i].name)) {
                votes[i] = p->votes[k];
            }
        }
    }
    memcpy(p->votes, votes, sizeof(votes));
    p->vote_count = count;
}

/* Of the action in `asked`, by the members and the threshold of the block. */
static struct voting_tally weigh(const struct deed *asked, struct ledger_proposal *p)
{
    members_take(asked->l, p);
    p->rule = voting_rule_of(asked, p);
    p->needed = p->rule.needed;
    return voting_count(&p->rule, p);
}

/* Whether a setting's change could be vetoed depended on its value then, which is not stored. But
 * all votes on it count, so only a veto refuses it while it can still reach the threshold. */
static bool was_vetoed(const struct deed *asked, const struct ledger_proposal *p)
{
    const struct ledger_rule rule = voting_rule_of(asked, p);
    const struct voting_tally w = voting_count(&rule, p);
    return asked->action == ACTION_SETTING_CHANGE ? w.yes + w.silent >= p->needed : w.vetoed;
}

void govern_proposal_describe(const struct ledger *l, struct arena *a, struct ledger_proposal *p)
{
    require(l != NULL);
    struct deed asked = {.l = (struct ledger *)(uintptr_t)l}; /* nothing is made */
    (void)deed_take(&asked, p->action, p->args);
    if (p->ended_height != 0) {
        p->vetoed = p->state == PROPOSAL_REFUSED && was_vetoed(&asked, p);
        return;
    }
    (void)weigh(&asked, p);
    if (asked.action == ACTION_NONE) {
        p->rule = (struct ledger_rule){.needed = 0};
    }
    const enum setting setting = setting_find(asked.args[ARG_NAME]);
    if (asked.action == ACTION_SETTING_CHANGE && setting < ledger_settings_count(l)) {
        p->current_value = bytes_text(setting_text(l, setting, a));
    }
}

/* False: it is no member. */
static bool cast(struct ledger_proposal *p, struct bytes institution, enum ledger_ballot ballot,
                 uint64_t height)
{
    for (size_t i = 0; i < p->vote_count; i++) {
        if (bytes_equal(p->votes[i].institution, institution)) {
            p->votes[i].ballot = ballot;
            p->votes[i].height = height;
            return true;
        }
    }
    return false;
}

static const char *ballot_name(enum ledger_ballot ballot)
{
    return ballot == BALLOT_YES ? "yes" : ballot == BALLOT_NO ? "no" : "abstain";
}

static enum ledger_ballot ballot_read(struct bytes text)
{
    for (enum ledger_ballot b = BALLOT_YES; b <= BALLOT_ABSTAIN; b++) {
        if (bytes_equal(text, bytes_text(ballot_name(b)))) {
            return b;
        }
    }
    return BALLOT_NONE;
}

/* The votes of all institutions whose governance keys signed: ["vote","21",0,7,"ville","yes"]. */
static void cast_all(struct deed *d, struct ledger_proposal *p, enum ledger_ballot ballot)
{
    members_take(d->l, p);
    for (size_t i = 0; i < d->request->signer_count; i++) {
        const struct party *party = d->request->parties[i];
        const struct bytes institution = bytes_text(party->institution);
        if (party->kind == PARTY_GOVERNANCE &&
            cast(p, institution, ballot, d->l->apply.head.height)) {
            effect_begin(d, "vote", "21", p->number);
            buf_put_u8(&d->effects, ',');
            json_put_string(&d->effects, institution);
            buf_printf(&d->effects, ",\"%s\"]", ballot_name(ballot));
        }
    }
}

/* ---- dates ---- */

static struct timer timer_of(const struct ledger_proposal *p)
{
    const struct rules_time date = {.seconds = p->state == PROPOSAL_AGREED ? p->from : p->closes};
    return (struct timer){
        .at = p->wakes_ns != 0 ? rules_time_of_ns(p->wakes_ns) : date,
        .position = p->timer,
        .contract = bytes_text(GOVERNANCE_CONTRACT),
        .event = bytes_text(GOVERNANCE_TIMER_EVENT),
    };
}

static void schedule(struct deed *d, struct ledger_proposal *p)
{
    struct buf args;
    p->timer = d->l->apply.head.position;
    struct timer timer = timer_of(p);
    buf_init(&args, 64);
    rules_args_put_int(&args, "proposal", (int64_t)p->number);
    timer.args = buf_bytes(&args);
    timer.legal = d->l->apply.day;
    memcpy(timer.salt, d->salt, sizeof(timer.salt));
    event_hash(d->l->apply.head.digest, 0, timer.hash);
    timer_enqueue(d->l, &timer);
    buf_done(&args);
}

static void unschedule(struct deed *d, struct ledger_proposal *p)
{
    if (p->timer != PROPOSAL_NO_TIMER) {
        const struct timer timer = timer_of(p);
        timer_dequeue(d->l, &timer);
    }
    p->timer = PROPOSAL_NO_TIMER;
    p->wakes_ns = 0;
}

/* ---- predecessors ---- */

/* The open proposal that follows this one; 0: none. */
static uint64_t follower_of(const struct proposals_open *open, uint64_t number)
{
    require(number > 0);
    for (size_t i = 0; i < open->count; i++) {
        if (open->list[i].after == number) {
            return open->list[i].number;
        }
    }
    return 0;
}

/* The follower is settled by a timer of the next block. So it sees all that its predecessor has
 * changed, and a block compiles one contract of a chain at most. */
static void wake_follower(struct deed *d, const struct proposals_open *open,
                          const struct ledger_proposal *ended)
{
    struct ledger_proposal next;
    const uint64_t number = follower_of(open, ended->number);
    if (number == 0) {
        return;
    }
    const bool there = proposal_get(d->l, number, &d->l->apply.event_arena, &next);
    require(there && next.after_state == PROPOSAL_OPEN);
    unschedule(d, &next);
    next.after_state = ended->state;
    next.wakes_ns = d->l->apply.head.time_ns + 1;
    schedule(d, &next);
    proposal_put(d->l, &next);
}

static bool awaits_predecessor(const struct deed *d, const struct ledger_proposal *p)
{
    return p->after != 0 &&
           (p->after_state == PROPOSAL_OPEN || d->l->apply.head.time_ns < p->wakes_ns);
}

static bool has_lost_predecessor(const struct ledger_proposal *p)
{
    return p->after != 0 && p->after_state != PROPOSAL_OPEN && p->after_state != PROPOSAL_EXECUTED;
}

/* ---- the end ---- */

static const char *end_name(enum ledger_proposal_state state)
{
    switch (state) {
    case PROPOSAL_OPEN:
        return "open";
    case PROPOSAL_AGREED:
        return "agreed";
    case PROPOSAL_EXECUTED:
        return "executed";
    case PROPOSAL_FAILED:
        return "failed";
    case PROPOSAL_REFUSED:
        return "refused";
    case PROPOSAL_EXPIRED:
        return "expired";
    case PROPOSAL_WITHDRAWN:
        return "withdrawn";
    }
    require(false);
    return "?";
}

static void forget_open(struct deed *d, struct proposals_open *open, uint64_t number)
{
    size_t kept = 0;
    for (size_t i = 0; i < open->count; i++) {
        if (open->list[i].number != number) {
            open->list[kept++] = open->list[i];
        }
    }
    require(kept + 1 == open->count);
    open->count = kept;
    proposals_open_put(d->l, open);
}

/* ["proposal_end","23",0,7,"failed","1.3","version 2 is not above ..."]; the last two only then. */
static void end_effect(struct deed *d, const struct ledger_proposal *p)
{
    effect_begin(d, "proposal_end", "23", p->number);
    buf_printf(&d->effects, ",\"%s\"", end_name(p->state));
    if (p->state == PROPOSAL_FAILED) {
        buf_put_u8(&d->effects, ',');
        json_put_string(&d->effects, p->clause);
        buf_put_u8(&d->effects, ',');
        json_put_string(&d->effects, p->why);
    }
    buf_put_u8(&d->effects, ']');
}

static void end(struct deed *d, struct ledger_proposal *p, enum ledger_proposal_state state)
{
    struct proposals_open open;
    unschedule(d, p);
    p->state = state;
    p->ended_height = d->l->apply.head.height;
    p->ended_ns = d->l->apply.head.time_ns;
    end_effect(d, p);
    proposals_open_get(d->l, &d->l->apply.event_arena, &open);
    forget_open(d, &open, p->number);
    wake_follower(d, &open, p);
}

static void reject_predecessor(struct deed *d, uint64_t number, enum ledger_proposal_state state)
{
    deed_reject(d, "20.7", "it follows proposal %llu, which has ended as %s; propose both again",
                (unsigned long long)number, end_name(state));
}

/* The deed's own effects stand in the same record, behind those of the proposal. */
static void execute(struct deed *d, struct deed *asked, struct ledger_proposal *p)
{
    buf_init(&asked->effects, EFFECTS_BYTES_MAX);
    if (asked->clause == NULL) {
        deed_decide(asked);
    }
    if (asked->clause != NULL) {
        p->clause = bytes_text(asked->clause);
        p->why = arena_copy(&d->l->apply.event_arena, deed_why(asked));
        end(d, p, PROPOSAL_FAILED);
    } else {
        const struct bytes made = buf_bytes(&asked->effects);
        end(d, p, PROPOSAL_EXECUTED);
        require(!asked->effects.overflow && made.size > 2);
        buf_put_u8(&d->effects, ',');
        buf_put(&d->effects, made.data + 1, made.size - 2); /* without its brackets */
    }
    buf_done(&asked->effects);
}

/* Whether the leader has to consent before it enters: then no clock may bring it about. */
static bool asks_leader(const struct deed *asked)
{
    return govern_node_deed(asked->action) != LEDGER_NODE_NOTHING;
}

/* Also checked at the end: a longer period, once proposed, may have become a shorter one. */
static void check_notice(struct deed *asked, int64_t opened, int64_t closes, bool has_from)
{
    if (voting_needs_notice(asked) && (closes < opened + NOTICE_SECONDS || has_from)) {
        deed_reject(asked, "20.2",
                    "args.closes: at least %d days after it is proposed, in which any institution "
                    "can object; it then takes effect, so args.from is not allowed",
                    HISTORY_NOTICE_DAYS);
    }
}

/* Where the votes stand now: it ends, or goes on. Closes the list of effects. */
static void settle(struct deed *d, struct ledger_proposal *p)
{
    struct deed asked = {.l = d->l, .salt = d->salt};
    const int64_t now = block_seconds(d->l);
    const bool over = now >= p->closes;
    (void)deed_take(&asked, p->action, p->args);
    const struct voting_tally w = weigh(&asked, p);
    const bool agreed = w.yes >= p->needed && !(over && asks_leader(&asked));
    const bool objected = w.vetoed;
    const bool follows = awaits_predecessor(d, p);
    if (has_lost_predecessor(p)) {
        reject_predecessor(&asked, p->after, p->after_state);
        execute(d, &asked, p);
    } else if (agreed && now >= p->rule.earliest && !follows && !objected) {
        check_notice(&asked, rules_time_of_ns(p->opened_ns).seconds, p->closes, p->from != 0);
        execute(d, &asked, p);
    } else if (!agreed && over && !objected) {
        end(d, p, PROPOSAL_EXPIRED);
    } else if (objected || w.yes + w.silent < p->needed) {
        end(d, p, PROPOSAL_REFUSED);
    } else if (over) {
        p->state = PROPOSAL_AGREED;
        end_effect(d, p);
        if (!follows) { /* else the end of its predecessor wakes it */
            schedule(d, p);
        }
    } else if (p->timer == PROPOSAL_NO_TIMER) {
        schedule(d, p);
    }
    proposal_put(d->l, p);
    effects_close(d);
}

/* ---- propose ---- */

static bool dates_good(struct deed *d, const struct deed *asked)
{
    const int64_t now = block_seconds(d->l);
    const int64_t closes = d->numbers[ARG_CLOSES];
    const int64_t from = d->numbers[ARG_FROM];
    if (closes <= now || closes > now + CLOSES_SECONDS_MAX) {
        deed_reject(d, "20.2", "args.closes: a time within the next 366 days is expected");
    } else if (asked->action == ACTION_KEYS_RESTORE && closes < now + OBJECT_SECONDS) {
        deed_reject(d, "20.2",
                    "args.closes: at least a week from now, in which the institution can object");
    } else if (d->args[ARG_FROM].data != NULL && asks_leader(asked)) {
        deed_reject(d, "20.2",
                    "args.from: nodes change when it is agreed, since the leader has to see that a "
                    "quorum stays");
    } else if (d->args[ARG_FROM].data != NULL && (from < closes || from > now + FROM_SECONDS_MAX)) {
        deed_reject(d, "20.2",
                    "args.from: a time from the closing date on is expected, within two years");
    }
    return d->clause == NULL;
}

/* Checks the month for the backtest that any node can run on request (ledger/query/backtest.h). */
static bool trial_good(struct deed *d, const struct deed *asked)
{
    int32_t from = 0;
    int32_t until = 0;
    if (d->args[ARG_TRIAL].data != NULL &&
        (asked->action != ACTION_DEPLOY || !backtest_month(d->args[ARG_TRIAL], &from, &until) ||
         until > d->l->apply.day)) {
        deed_reject(d, "20.6",
                    "args.trial: for a contract, a month that is over is expected, as 2026-07");
    }
    return d->clause == NULL;
}

static bool room_good(struct deed *d, const struct proposals_open *open)
{
    size_t own = 0;
    for (size_t i = 0; i < open->count; i++) {
        own += bytes_equal(open->list[i].institution, bytes_text(d->institution));
    }
    if (open->count == PROPOSALS_OPEN_MAX || own >= PROPOSALS_OWN_MAX) {
        deed_reject(d, "20.3",
                    "%zu proposals are open, %zu of %s (at most %d and %d): withdraw one, or wait "
                    "until one ends",
                    open->count, own, d->institution, PROPOSALS_OPEN_MAX, PROPOSALS_OWN_MAX);
    }
    return d->clause == NULL;
}

/* Sets asked->early if it has to wait. A predecessor that was executed while the request was under
 * way is no mistake, and is ignored. */
static bool predecessor_good(struct deed *d, struct deed *asked, const struct proposals_open *open)
{
    struct ledger_proposal before;
    const int64_t number = d->numbers[ARG_AFTER];
    if (d->args[ARG_AFTER].data == NULL) {
        return true;
    }
    if (asks_leader(asked) || voting_needs_notice(asked)) {
        deed_reject(d, "20.7",
                    "args.after: a change of nodes or a deletion of history cannot wait for "
                    "another proposal; propose it when that has been executed");
    } else if (number <= 0 ||
               !proposal_get(d->l, (uint64_t)number, &d->l->apply.event_arena, &before)) {
        deed_reject(d, "20.7", "args.after: there is no proposal %lld", (long long)number);
    } else if (before.ended_height != 0) {
        if (before.state != PROPOSAL_EXECUTED) {
            reject_predecessor(d, before.number, before.state);
        }
    } else if (follower_of(open, before.number) != 0) {
        deed_reject(d, "20.7",
                    "args.after: proposal %llu already follows proposal %lld; name the last of "
                    "the chain",
                    (unsigned long long)follower_of(open, before.number), (long long)number);
    } else {
        asked->early = true;
    }
    return d->clause == NULL;
}

/* Checks the proposed action against the current state, so that nobody votes on an impossible
 * one. */
static bool asked_good(struct deed *d, struct deed *asked, const struct proposals_open *open)
{
    if (d->args[ARG_ARGS].size > ARGS_BYTES_MAX &&
        deed_action(d->args[ARG_ACTION]) != ACTION_DEPLOY) {
        deed_reject(d, "0.1", "args.args: longer than %d bytes", ARGS_BYTES_MAX);
        return false;
    }
    if (deed_take(asked, d->args[ARG_ACTION], d->args[ARG_ARGS]) && dates_good(d, asked) &&
        trial_good(d, asked) && predecessor_good(d, asked, open)) {
        if (asked->action == ACTION_DEPLOY && d->l->apply.texts++ >= TEXTS_MAX) {
            deed_reject(d, "20.5", "%d contracts were proposed in this block: propose it again",
                        TEXTS_MAX);
            return false;
        }
        check_notice(asked, block_seconds(d->l), d->numbers[ARG_CLOSES],
                     d->args[ARG_FROM].data != NULL);
        if (asked->clause == NULL) {
            deed_decide(asked);
        }
    }
    if (asked->clause != NULL) {
        d->clause = asked->clause;
        d->why = asked->why;
    }
    return d->clause == NULL;
}

/* ["propose","20",0,7,"ville","contract_deploy",closes,from or 0], and its predecessor if any */
static void propose_effect(struct deed *d, const struct ledger_proposal *p)
{
    effect_begin(d, "propose", "20", p->number);
    buf_put_u8(&d->effects, ',');
    json_put_string(&d->effects, p->institution);
    buf_put_u8(&d->effects, ',');
    json_put_string(&d->effects, p->action);
    buf_printf(&d->effects, ",%lld,%lld", (long long)p->closes, (long long)p->from);
    if (p->after != 0) {
        buf_printf(&d->effects, ",%llu", (unsigned long long)p->after);
    }
    buf_put_u8(&d->effects, ']');
}

void govern_propose(struct deed *d)
{
    struct deed asked = {.l = d->l, .trial = true};
    struct proposals_open open;
    proposals_open_get(d->l, &d->l->apply.event_arena, &open);
    const struct bytes note = d->args[ARG_NOTE];
    if (note.size > PROPOSAL_NOTE_BYTES_MAX ||
        (note.size > 0 && memchr(note.data, 0, note.size) != NULL)) {
        deed_reject(d, "20.4", "args.note: at most %d bytes, none of them zero",
                    PROPOSAL_NOTE_BYTES_MAX);
        return;
    }
    if (!room_good(d, &open) || !asked_good(d, &asked, &open)) {
        return;
    }
    struct ledger_proposal p = {
        .number = open.last + 1,
        .state = PROPOSAL_OPEN,
        .institution = bytes_text(d->institution),
        .action = d->args[ARG_ACTION],
        .args = d->args[ARG_ARGS],
        .note = note,
        .trial = d->args[ARG_TRIAL],
        .closes = d->numbers[ARG_CLOSES],
        .from = d->numbers[ARG_FROM],
        .after = asked.early ? (uint64_t)d->numbers[ARG_AFTER] : 0,
        .after_state = PROPOSAL_OPEN,
        .position = d->l->apply.head.position,
        .opened_ns = d->l->apply.head.time_ns,
        .timer = PROPOSAL_NO_TIMER,
    };
    open.last = p.number;
    open.list[open.count].number = p.number;
    open.list[open.count].after = p.after;
    open.list[open.count++].institution = p.institution;
    proposals_open_put(d->l, &open);
    propose_effect(d, &p);
    cast_all(d, &p, BALLOT_YES);
    settle(d, &p);
}

/* ---- vote, withdraw ---- */

/* The proposal of the arguments, on which votes count; false: rejected. */
static bool votable(struct deed *d, struct ledger_proposal *ret)
{
    const int64_t number = d->numbers[ARG_PROPOSAL];
    if (number <= 0 || !proposal_get(d->l, (uint64_t)number, &d->l->apply.event_arena, ret)) {
        deed_reject(d, "21.1", "there is no proposal %lld", (long long)number);
    } else if (ret->ended_height != 0) {
        deed_reject(d, "21.2", "proposal %lld has ended in block %llu: %s", (long long)number,
                    (unsigned long long)ret->ended_height, end_name(ret->state));
    } else if (ret->state == PROPOSAL_AGREED || block_seconds(d->l) >= ret->closes) {
        deed_reject(d, "21.2", "the closing date of proposal %lld is past", (long long)number);
    }
    return d->clause == NULL;
}

/* A vote without a digest is for whatever has its number. */
static bool is_vote_for(const struct deed *d, const struct ledger_proposal *p)
{
    uint8_t digest[32];
    if (d->args[ARG_DIGEST].data == NULL) {
        return true;
    }
    ledger_proposal_digest(p->action, p->args, p->from, digest);
    return bytes_equal(d->args[ARG_DIGEST], bytes_of(digest, sizeof(digest)));
}

void govern_vote(struct deed *d)
{
    struct ledger_proposal p;
    const enum ledger_ballot ballot = ballot_read(d->args[ARG_VOTE]);
    if (ballot == BALLOT_NONE) {
        deed_reject(d, "21.3", "args.vote: yes, no or abstain is expected");
        return;
    }
    if (!votable(d, &p)) {
        return;
    }
    if (!is_vote_for(d, &p)) {
        deed_reject(d, "21.4",
                    "args.digest: the vote was signed for other content than that of proposal "
                    "%llu; read the proposal, and vote again",
                    (unsigned long long)p.number);
        return;
    }
    cast_all(d, &p, ballot);
    settle(d, &p);
}

void govern_withdraw(struct deed *d)
{
    struct ledger_proposal p;
    struct deed asked = {.l = d->l};
    if (!votable(d, &p)) {
        return;
    }
    if (!bytes_equal(p.institution, bytes_text(d->institution))) {
        deed_reject(d, "22.1", "proposal %llu is of %.*s", (unsigned long long)p.number,
                    (int)p.institution.size, (const char *)p.institution.data);
        return;
    }
    (void)deed_take(&asked, p.action, p.args);
    if (weigh(&asked, &p).yes >= p.needed) {
        deed_reject(d, "22.2",
                    "proposal %llu is agreed, and waits for its %s: who has changed its mind "
                    "votes no",
                    (unsigned long long)p.number,
                    awaits_predecessor(d, &p) ? "predecessor" : "date");
        return;
    }
    end(d, &p, PROPOSAL_WITHDRAWN);
    proposal_put(d->l, &p);
    effects_close(d);
}

/* ---- by the clock ---- */

void govern_proposal_due(struct deed *d, const struct timer *timer)
{
    struct ledger_proposal p;
    struct rules_arg number;
    size_t at = 0;
    bool more = false;
    err e = rules_args_next(timer->args, &at, &number, &more);
    require(!failed(e) && more);
    bool there = proposal_get(d->l, (uint64_t)number.number, &d->l->apply.event_arena, &p);
    require(there && p.ended_height == 0);
    p.timer = PROPOSAL_NO_TIMER; /* it has fired */
    p.wakes_ns = 0;
    settle(d, &p);
}

/* ---- what a request asks, for a leader ---- */

bool govern_asks(const struct ledger *l, const struct envelope *e, struct event *event,
                 struct arena *a)
{
    struct deed d = {.l = (struct ledger *)(uintptr_t)l, .action = deed_action(event->action)};
    struct deed asked = {.l = d.l};
    struct ledger_proposal p = {.state = PROPOSAL_OPEN};
    struct errtext why;
    const bool opens = d.action == ACTION_PROPOSE;
    if ((!opens && d.action != ACTION_VOTE) || !level_at_least(l, next_height(l), LEVEL_2) ||
        !deed_arguments(&d, event->args)) {
        return true;
    }
    if (opens) {
        p.action = d.args[ARG_ACTION];
        p.args = d.args[ARG_ARGS];
    } else if (ballot_read(d.args[ARG_VOTE]) != BALLOT_YES || d.numbers[ARG_PROPOSAL] <= 0 ||
               failed(proposal_read(l, (uint64_t)d.numbers[ARG_PROPOSAL], a, &p, &why)) ||
               p.state != PROPOSAL_OPEN || !is_vote_for(&d, &p)) {
        return true;
    }
    if (!deed_take(&asked, p.action, p.args)) {
        return true;
    }
    members_take(l, &p);
    for (uint32_t i = 0; i < e->signature_count; i++) {
        const struct ledger_key *key = NULL;
        const struct party *party = parties_find_key(&l->parties, e->signatures[i].key_id, &key);
        if (party != NULL && party->kind == PARTY_GOVERNANCE) {
            (void)cast(&p, bytes_text(party->institution), BALLOT_YES, 0);
        }
    }
    event->action = p.action;
    event->args = p.args;
    return weigh(&asked, &p).yes >= p.needed;
}
