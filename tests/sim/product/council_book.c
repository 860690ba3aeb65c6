#include "tests/sim/product/council_book.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "ledger/governance/proposals.h"
#include "ledger/state/level.h"
#include "ledger/state/settings.h"
#include "tests/sim/product/council.h"
#include "tests/sim/product/council_page.h"
#include "tests/sim/product/deeds.h"
#include "tests/sim/product/keyring.h"
#include "tests/sim/product/roster.h"
#include "tests/sim/product/swarm_book.h"

struct council_book {
    struct world *world;
    struct keyring keys;
    struct page *pages; /* by height; the first is the genesis */
    size_t count, capacity;
    uint64_t height; /* of the block that is being written */
    int64_t now;     /* its seconds */
    uint64_t now_ns;
};

struct council_book *book_new(struct world *w)
{
    struct council_book *b = mem_new(1, sizeof *b);
    b->world = w;
    b->capacity = 16;
    b->pages = mem_new(b->capacity, sizeof *b->pages);
    b->count = 1;
    keyring_found(&b->keys, w->founders);
    roster_begin(&b->pages[0].nodes, w->first_nodes, w->hosts);
    for (uint32_t i = 0; i < COUNCIL_SETTINGS; i++) {
        b->pages[0].values[i] = council_setting(i)->values[0];
    }
    return b;
}

struct council_book *book_copy(const struct council_book *b)
{
    struct council_book *copy = mem_copy(b, sizeof *b);
    copy->pages = mem_copy(b->pages, b->count * sizeof *b->pages);
    copy->capacity = b->count;
    return copy;
}

void book_free(struct council_book *b)
{
    free(b->pages);
    free(b);
}

/* ---- pages ---- */

static const struct page *page_at(const struct council_book *b, uint64_t height)
{
    size_t at = b->count - 1;
    while (b->pages[at].height > height) {
        at--;
    }
    return &b->pages[at];
}

/* By what the block before has left it is judged who has to agree. */
static const struct page *before(const struct council_book *b)
{
    return page_at(b, b->height - 1);
}

/* The page of this block, to write on. */
static struct page *now(struct council_book *b)
{
    if (b->pages[b->count - 1].height == b->height) {
        return &b->pages[b->count - 1];
    }
    if (b->count == b->capacity) {
        b->capacity *= 2;
        b->pages = mem_resize(b->pages, b->capacity, sizeof *b->pages);
    }
    struct page *page = &b->pages[b->count++];
    *page = page[-1];
    page->height = b->height;
    return page;
}

bool book_has_changed(const struct council_book *b, uint64_t height)
{
    return height > 0 && page_at(b, height)->height == height;
}

void book_cut(struct council_book *b, uint64_t height)
{
    while (b->pages[b->count - 1].height > height) {
        b->count--;
    }
    keyring_cut(&b->keys, height);
}

const struct keyring *book_keys(const struct council_book *b)
{
    return &b->keys;
}

uint32_t book_with_nodes(const struct council_book *b)
{
    return roster_institutions(&b->pages[b->count - 1].nodes);
}

uint32_t book_opened_by(const struct council_book *b, uint64_t number)
{
    const struct page *page = &b->pages[b->count - 1];
    uint32_t i = page->count;
    while (i > 0 && page->motions[i - 1].number != number) {
        i--;
    }
    return book_is_open(b, i) ? i : 0;
}

bool book_is_free(const struct council_book *b, uint32_t proposal)
{
    const struct page *page = &b->pages[b->count - 1];
    return proposal == 0 || proposal > page->count ||
           council_deed_of(page->motions[proposal - 1].number).about != ABOUT_NODES;
}

uint32_t book_proposals(const struct council_book *b)
{
    return b->pages[b->count - 1].count;
}

bool book_is_open(const struct council_book *b, uint32_t proposal)
{
    const struct page *page = &b->pages[b->count - 1];
    return proposal > 0 && proposal <= page->count &&
           page->motions[proposal - 1].state == PROPOSAL_OPEN;
}

/* ---- who has to agree ---- */

static uint32_t count_of(const char *rule, uint32_t institutions)
{
    return strcmp(rule, "majority") == 0     ? institutions / 2 + 1
           : strcmp(rule, "two_thirds") == 0 ? (2 * institutions + 2) / 3
                                             : institutions - 1;
}

static const char *value_of(const struct page *page, const char *setting)
{
    uint32_t i = 0;
    while (strcmp(council_setting(i)->name, setting) != 0) {
        i++;
    }
    return page->values[i];
}

/* Nobody lowers a threshold who would not reach it. */
static uint32_t needed_to_set(const struct page *page, uint32_t setting, uint32_t members)
{
    const uint32_t needed = count_of(value_of(page, "agree_setting_change"), members);
    const bool is_threshold =
        setting < COUNCIL_SETTINGS && strncmp(council_setting(setting)->name, "agree_", 6) == 0;
    const uint32_t own = is_threshold ? count_of(page->values[setting], members) : 0;
    return own > needed ? own : needed;
}

/* How many have to agree, and whose voice counts, by bit. */
struct quorum {
    uint32_t needed, voices;
};

/* By what this page says for the blocks after it. */
static struct quorum quorum_of(const struct council_book *b, const struct page *page,
                               struct council_deed asked)
{
    struct quorum q = {.voices = keyring_members(&b->keys, page->height + 1)};
    const uint32_t members = (uint32_t)__builtin_popcount(q.voices);
    const char *rule = asked.about == ABOUT_JOIN    ? value_of(page, "agree_institution_add")
                       : asked.about == ABOUT_LEAVE ? value_of(page, "agree_institution_remove")
                                                    : "majority";
    if (strcmp(rule, "all_but_concerned") == 0) {
        q.voices &= ~(UINT32_C(1) << asked.key.institution);
    }
    q.needed = asked.about == ABOUT_SETTING ? needed_to_set(page, asked.setting, members)
                                            : count_of(rule, members);
    return q;
}

static uint32_t votes_of(const struct motion *p, enum ledger_ballot ballot, struct quorum q)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < SIM_INSTITUTIONS_MAX; i++) {
        count += p->votes[i] == ballot && (q.voices >> i & 1) != 0;
    }
    return count;
}

static bool is_agreed(const struct council_book *b, const struct page *page, const struct motion *p)
{
    const struct quorum q = quorum_of(b, page, council_deed_of(p->number));
    return votes_of(p, BALLOT_YES, q) >= q.needed;
}

static bool is_about_keys(const struct motion *p)
{
    return p->state == PROPOSAL_OPEN && council_deed_of(p->number).about == ABOUT_KEYS;
}

bool book_restores(const struct council_book *b, uint32_t institution)
{
    const struct page *page = &b->pages[b->count - 1];
    bool any = false;
    for (uint32_t i = 0; i < page->count; i++) {
        const struct motion *p = &page->motions[i];
        any =
            any || (is_about_keys(p) && council_deed_of(p->number).key.institution == institution);
    }
    return any;
}

bool book_awaits_week(const struct council_book *b)
{
    const struct page *page = &b->pages[b->count - 1];
    bool any = false;
    for (uint32_t i = 0; i < page->count; i++) {
        const struct motion *p = &page->motions[i];
        any = any || (is_about_keys(p) && is_agreed(b, page, p));
    }
    return any;
}

/* ---- what may come of it; clauses as in ledger/state/govern.h, NULL: accepted ---- */

/* Most institutions must be able to sign heads, with the new one and without the old. */
static const char *member_clause(const struct council_book *b, const struct page *page,
                                 struct council_deed asked)
{
    const uint32_t whom = UINT32_C(1) << asked.key.institution;
    const uint32_t members = keyring_members(&b->keys, UINT64_MAX);
    const uint32_t count = (uint32_t)__builtin_popcount(members);
    const uint32_t with_nodes = roster_institutions(&page->nodes);
    const uint32_t signers = (uint32_t)__builtin_popcount(with_nodes & ~whom);
    if (asked.about == ABOUT_NODES) {
        return roster_clause(&page->nodes, asked.node, members, true);
    }
    if (asked.about == ABOUT_KEYS) {
        return (members & whom) == 0 ? "25.1" : keyring_has(&b->keys, asked.key) ? "3.4" : NULL;
    }
    if (asked.about == ABOUT_JOIN) {
        return keyring_has(&b->keys, asked.key) ? "11.2"
               : count >= INSTITUTIONS_MAX      ? "11.3"
               : signers < (count + 1) / 2 + 1  ? "11.4"
                                                : NULL;
    }
    return (members & whom) == 0           ? "11.5"
           : count <= INSTITUTIONS_MIN     ? "11.6"
           : (with_nodes & whom) != 0      ? "11.7"
           : signers < (count - 1) / 2 + 1 ? "11.4"
                                           : NULL;
}

static const char *decision_clause(const struct council_book *b, const struct page *page,
                                   struct council_deed asked)
{
    if (asked.about == ABOUT_BRAKE) {
        return swarm_book_clause(b->world->swarm_book, asked.brake);
    }
    if (asked.about != ABOUT_SETTING) {
        return member_clause(b, page, asked);
    }
    const char *const *values = council_setting(asked.setting)->values;
    return asked.setting == COUNCIL_SETTINGS                               ? "24.1"
           : asked.value == COUNCIL_VALUES - 1                             ? "24.2"
           : strcmp(page->values[asked.setting], values[asked.value]) == 0 ? "24.3"
                                                                           : NULL;
}

static void change_nodes(struct council_book *b, struct page *page, struct member_deed deed)
{
    b->world->counts.newcomers += deed.what == MEMBER_ADD && deed.node != 0;
    roster_change(&page->nodes, deed);
}

/* NULL: it is done; or why it cannot be. */
static const char *execute(struct council_book *b, struct page *page, struct council_deed asked)
{
    const char *clause = decision_clause(b, page, asked);
    if (clause != NULL) {
        return clause;
    }
    switch (asked.about) {
    case ABOUT_KEYS:
        keyring_restore(&b->keys, asked.key, b->height);
        b->world->counts.keys_restored++;
        return NULL;
    case ABOUT_JOIN:
        keyring_join(&b->keys, asked.key.institution, b->height);
        b->world->counts.institutions_joined++;
        council_joined(b->world, asked.key.institution);
        return NULL;
    case ABOUT_LEAVE:
        keyring_leave(&b->keys, asked.key.institution, b->height);
        b->world->counts.institutions_left++;
        return NULL;
    case ABOUT_NODES:
        change_nodes(b, page, asked.node);
        b->world->counts.nodes_voted++;
        return NULL;
    case ABOUT_BRAKE:
        swarm_book_decide(b->world->swarm_book, asked.brake);
        b->world->counts.brakes_voted += asked.what == COUNCIL_PROPOSE;
        return NULL;
    case ABOUT_SETTING:
        break;
    }
    page->values[asked.setting] = council_setting(asked.setting)->values[asked.value];
    page->changed[asked.setting] = b->height;
    b->world->counts.settings_changed++;
    return NULL;
}

static void end(struct council_book *b, struct motion *p, enum ledger_proposal_state state)
{
    struct counts *counts = &b->world->counts;
    p->state = state;
    p->ended = b->height;
    p->needed = quorum_of(b, before(b), council_deed_of(p->number)).needed;
    struct page *page = now(b);
    struct motion *follower = follower_of(page, (uint32_t)(p - page->motions) + 1);
    if (follower != NULL) {
        follower->wakes_ns = b->now_ns + 1;
        follower->order = page->order++;
    }
    counts->executed += state == PROPOSAL_EXECUTED;
    counts->not_possible += state == PROPOSAL_FAILED;
    counts->voted_down += state == PROPOSAL_REFUSED;
    counts->expired += state == PROPOSAL_EXPIRED;
    counts->withdrawn += state == PROPOSAL_WITHDRAWN;
}

/* Keys are said to be lost, and their institution has them. */
static bool is_objected(const struct motion *p, struct council_deed asked)
{
    return asked.about == ABOUT_KEYS && p->votes[asked.key.institution] == BALLOT_NO;
}

/* After a vote, or when its date has come. */
static void settle(struct council_book *b, struct page *page, struct motion *p)
{
    const struct council_deed asked = council_deed_of(p->number);
    const struct quorum q = quorum_of(b, before(b), asked);
    const uint32_t yes = votes_of(p, BALLOT_YES, q);
    const bool over = b->now >= p->closes;
    const bool early =
        b->now < p->from || (asked.about == ABOUT_KEYS && !over) || is_waiting(page, p, b->height);
    const bool hopeless = !over && yes + votes_of(p, BALLOT_NONE, q) < q.needed;
    if (has_failed(page, p->after)) {
        end(b, p, PROPOSAL_FAILED);
    } else if (hopeless || is_objected(p, asked)) {
        end(b, p, PROPOSAL_REFUSED);
    } else if (yes >= q.needed && !early) {
        const bool possible = execute(b, page, asked) == NULL;
        end(b, p, possible ? PROPOSAL_EXECUTED : PROPOSAL_FAILED);
    } else if (over && yes < q.needed) {
        end(b, p, PROPOSAL_EXPIRED);
    } else if (over) {
        p->state = PROPOSAL_AGREED;
        p->order = page->order++;
    }
}

/* ---- blocks ---- */

/* In nanoseconds; UINT64_MAX: it has none. */
static uint64_t date_of(const struct page *page, const struct motion *p)
{
    return p->ended != 0                     ? UINT64_MAX
           : p->wakes_ns != 0                ? p->wakes_ns
           : p->state == PROPOSAL_OPEN       ? (uint64_t)p->closes * NS_PER_S
           : is_waiting(page, p, UINT64_MAX) ? UINT64_MAX
                                             : (uint64_t)p->from * NS_PER_S;
}

/* The proposal whose date comes first; count: none. */
static uint32_t next_date(const struct page *page)
{
    uint32_t next = page->count;
    for (uint32_t i = 0; i < page->count; i++) {
        const struct motion *p = &page->motions[i];
        const struct motion *first = next == page->count ? NULL : &page->motions[next];
        const bool sooner = first == NULL || date_of(page, p) < date_of(page, first) ||
                            (date_of(page, p) == date_of(page, first) && p->order < first->order);
        next = date_of(page, p) != UINT64_MAX && sooner ? i : next;
    }
    return next;
}

void book_block(struct council_book *b, const struct ledger_head *head, uint64_t dates_max)
{
    b->height = head->height;
    b->now = (int64_t)(head->time_ns / NS_PER_S);
    b->now_ns = head->time_ns;
    for (uint64_t i = 0; i < dates_max; i++) {
        const struct page *last = &b->pages[b->count - 1];
        const uint32_t next = next_date(last);
        if (next == last->count || date_of(last, &last->motions[next]) > b->now_ns) {
            return;
        }
        struct page *page = now(b);
        page->motions[next].wakes_ns = 0;
        page->motions[next].order = page->order++;
        settle(b, page, &page->motions[next]);
    }
}

/* ---- requests ---- */

static const char *propose(struct council_book *b, struct page *page, uint64_t number)
{
    const struct council_deed deed = council_deed_of(number);
    const int64_t closes = council_seconds(deed.week, deed.closes);
    const int64_t least = deed.about == ABOUT_KEYS ? b->now + WEEK_S : b->now + 1;
    uint32_t own = 0;
    uint32_t open = 0;
    for (uint32_t i = 0; i < page->count; i++) {
        const bool is = page->motions[i].ended == 0;
        open += is;
        own += is && council_deed_of(page->motions[i].number).institution == deed.institution;
    }
    if (open >= PROPOSALS_OPEN_MAX || own >= PROPOSALS_OWN_MAX) {
        return "20.3";
    }
    if (closes < least) {
        return "20.2";
    }
    const bool follows =
        deed.after != 0 && deed.after <= page->count && page->motions[deed.after - 1].ended == 0;
    if (deed.after > page->count || has_failed(page, deed.after) ||
        (follows && follower_of(page, deed.after) != NULL)) {
        return "20.7";
    }
    const char *clause = decision_clause(b, page, deed);
    if (clause != NULL) {
        return clause;
    }
    require(page->count < COUNCIL_PROPOSALS_MAX);
    struct motion *p = &page->motions[page->count++];
    *p = (struct motion){
        .state = PROPOSAL_OPEN,
        .number = number,
        .closes = closes,
        .from = deed.from == 0 ? 0 : closes + deed.from - 1,
        .after = follows ? deed.after : 0,
        .order = page->order++,
    };
    p->votes[deed.institution] = BALLOT_YES;
    b->world->counts.proposals++;
    settle(b, page, p);
    return NULL;
}

/* A vote, or the end of all votes. */
static const char *turn_to(struct council_book *b, struct page *page, struct council_deed deed)
{
    if (deed.what == COUNCIL_VOTE && deed.ballot == BALLOT_NONE) {
        return "21.3";
    }
    if (deed.proposal == 0 || deed.proposal > page->count) {
        return "21.1";
    }
    struct motion *p = &page->motions[deed.proposal - 1];
    if (p->state != PROPOSAL_OPEN || b->now >= p->closes) {
        return "21.2";
    }
    if (deed.what == COUNCIL_VOTE) {
        b->world->counts.minds_changed +=
            p->votes[deed.institution] != BALLOT_NONE && p->votes[deed.institution] != deed.ballot;
        b->world->counts.votes++;
        p->votes[deed.institution] = (enum ledger_ballot)deed.ballot;
        settle(b, page, p);
        return NULL;
    }
    const struct council_deed asked = council_deed_of(p->number);
    if (asked.institution != deed.institution) {
        return "22.1";
    }
    if (is_agreed(b, before(b), p)) {
        return "22.2";
    }
    end(b, p, PROPOSAL_WITHDRAWN);
    return NULL;
}

static const char *decide(struct council_book *b, uint64_t number)
{
    const struct council_deed deed = council_deed_of(number);
    struct counts *counts = &b->world->counts;
    struct page *page = now(b);
    const char *clause = NULL;
    if (deed.what != COUNCIL_CHANGE &&
        (keyring_members(&b->keys, b->height) >> deed.institution & 1) == 0) {
        return "0.2"; /* it has left */
    }
    switch (deed.what) {
    case COUNCIL_PROPOSE:
        return propose(b, page, number);
    case COUNCIL_VOTE:
    case COUNCIL_WITHDRAW:
        return turn_to(b, page, deed);
    case COUNCIL_CHANGE:
        return deed.institution < quorum_of(b, before(b), deed).needed ? "0.2"
                                                                       : execute(b, page, deed);
    case COUNCIL_KEY_ADD:
    case COUNCIL_KEY_REVOKE:
        clause = keyring_decide(&b->keys, deed, b->height);
        counts->keys_added += clause == NULL && deed.what == COUNCIL_KEY_ADD;
        counts->keys_revoked += clause == NULL && deed.what == COUNCIL_KEY_REVOKE;
        break;
    }
    return clause;
}

/* The first release knows keys of clients alone, and nothing else of all this. */
static const char *clause_of_level_1(uint64_t number)
{
    return council_deed_of(number).what >= COUNCIL_KEY_ADD ? "3.1" : "0.1";
}

static void check_outcome(const struct council_book *b, uint64_t number,
                          const struct ledger_outcome *outcome, const char *clause)
{
    const bool same = clause == NULL ? outcome->end == LEDGER_ACCEPTED
                                     : outcome->end == LEDGER_REJECTED &&
                                           bytes_equal(outcome->clause, bytes_text(clause));
    if (!same) {
        violation(b->world,
                  "request %llx of institutions ended with outcome %d, clause '%.*s', "
                  "and not with '%s'",
                  (unsigned long long)number, (int)outcome->end, (int)outcome->clause.size,
                  (const char *)outcome->clause.data, clause == NULL ? "" : clause);
    }
}

void book_record(struct council_book *b, uint64_t number, const struct ledger_outcome *outcome,
                 uint32_t level)
{
    const bool too_new = level < LEVEL_5 && council_deed_of(number).after != 0;
    const char *clause = level < LEVEL_2 ? clause_of_level_1(number)
                         : too_new       ? "0.1"
                                         : decide(b, number);
    check_outcome(b, number, outcome, clause);
}

void book_change(struct council_book *b, uint64_t number, const struct ledger_outcome *outcome,
                 uint32_t level, uint32_t signers)
{
    const struct member_deed deed = member_deed_of(number);
    const uint32_t members = keyring_members(&b->keys, UINT64_MAX);
    const uint32_t before = keyring_members(&b->keys, b->height);
    const char *clause = NULL;
    if (deed.opener != 0) {
        clause = level < LEVEL_2 ? "0.1" : decide(b, number);
    } else if (2 * signers <= (uint32_t)__builtin_popcount(before)) {
        clause = "0.2";
    } else {
        struct page *page = now(b);
        clause = roster_clause(&page->nodes, deed, members, level >= LEVEL_2);
        if (clause == NULL) {
            change_nodes(b, page, deed);
        }
    }
    check_outcome(b, number, outcome, clause);
}

void book_epoch(struct council_book *b, uint32_t nodes)
{
    roster_begin(&now(b)->nodes, nodes, b->world->hosts);
}

void book_vote_down(struct council_book *b)
{
    struct page *page = now(b);
    struct motion *p = page->motions;
    const struct motion *last = page->motions + page->count;
    const uint32_t members = keyring_members(&b->keys, b->height - 1);
    while (p < last && (p->state != PROPOSAL_OPEN || b->now >= p->closes)) {
        p++;
    }
    if (p == last) {
        return; /* one about pruning, which this book does not follow */
    }
    for (int i = 0, signers = __builtin_popcount(members) / 2 + 1; signers > 0; i++) {
        if ((members >> i & 1) != 0) {
            p->votes[i] = BALLOT_NO;
            signers--;
        }
    }
    settle(b, page, p);
}

/* ---- what a node says ---- */

static void check_settings(const struct page *page, const struct machine *m, struct arena *a)
{
    const struct ledger_setting *all = ledger_settings(m->ledger, a);
    for (uint32_t i = 0; i < COUNCIL_SETTINGS; i++) {
        uint32_t at = 0;
        while (at < SETTINGS_COUNT &&
               !bytes_equal(all[at].name, bytes_text(council_setting(i)->name))) {
            at++;
        }
        if (at == SETTINGS_COUNT || all[at].height != page->changed[i] ||
            !bytes_equal(all[at].value, bytes_text(page->values[i]))) {
            violation(m->world, "on node %llu %s is not %s, as was decided in block %llu",
                      (unsigned long long)m->id, council_setting(i)->name, page->values[i],
                      (unsigned long long)page->changed[i]);
        }
    }
}

/* Institutions are in the order of their names. */
static bool is_same(const struct council_book *b, const struct page *page, const struct motion *p,
                    const struct ledger_proposal *shown)
{
    const uint32_t needed =
        p->ended == 0 ? quorum_of(b, page, council_deed_of(p->number)).needed : p->needed;
    const uint32_t members = keyring_members(&b->keys, p->ended == 0 ? page->height + 1 : p->ended);
    size_t count = 0;
    bool same = shown->state == p->state && shown->ended_height == p->ended &&
                shown->closes == p->closes && shown->from == p->from && shown->after == p->after &&
                shown->needed == needed && shown->vote_count == (size_t)__builtin_popcount(members);
    for (uint32_t i = 0; same && i < SIM_INSTITUTIONS_MAX; i++) {
        same = (members >> i & 1) == 0 || shown->votes[count++].ballot == p->votes[i];
    }
    return same;
}

/* The proposals from this one on that are there, one at most. */
static struct ledger_proposals show(const struct machine *m, uint32_t proposal, struct arena *a)
{
    struct ledger_proposals found;
    struct errtext why = {""};
    const struct ledger_proposals_query query = {.ended = true, .from = proposal, .limit = 1};
    if (failed(ledger_query_proposals(m->ledger, &query, a, &found, &why))) {
        violation(m->world, "node %llu cannot tell the proposals: %s", (unsigned long long)m->id,
                  why.text);
    }
    return found;
}

static void check_proposals(const struct council_book *b, const struct page *page, bool all,
                            const struct machine *m, struct arena *a)
{
    for (uint32_t i = 0; i < page->count; i++) {
        const struct motion *p = &page->motions[i];
        if (!all && p->ended != 0 && p->ended != page->height) {
            continue;
        }
        const struct ledger_proposals found = show(m, i + 1, a);
        if (found.count != 1 || found.list[0].number != i + 1 ||
            !is_same(b, page, p, &found.list[0])) {
            violation(m->world, "node %llu has another proposal %u than was recorded until %llu",
                      (unsigned long long)m->id, i + 1, (unsigned long long)page->height);
        }
    }
    if (show(m, page->count + 1, a).count != 0) {
        violation(m->world, "node %llu has a proposal that nobody made", (unsigned long long)m->id);
    }
}

void book_check(const struct council_book *b, bool all, struct machine *m)
{
    const struct page *page = page_at(b, ledger_head(m->ledger).height);
    const uint64_t fault = m->kv_fault; /* it is for the node, not for this */
    struct arena a;
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    m->kv_fault = 0;
    check_settings(page, m, &a);
    if (!b->world->options.prune) {
        check_proposals(b, page, all, m, &a);
    }
    keyring_check(&b->keys, m);
    m->kv_fault = fault;
    arena_done(&a);
}
