#include "server/members/tables.h"

#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/institutions.h"
#include "server/frames.h"
#include "server/host.h"
#include "server/parts.h"

enum {
    LOST_SECONDS = 10,      /* several elections: who gets nothing for so long waits in vain */
    LEND_SECONDS = 10,      /* by then it had believed the others, if enough of them could speak */
    HOPELESS_SECONDS = 120, /* others have had the time to believe, to hand over, to catch up */
    TELL_AGAIN_MS = 500,
    TABLES_ARENA = NODES_MAX * BOOTSTRAP_BYTES_MAX, /* the keys of NODES_MAX tables */
    BELIEVED_ARENA = NODES_MAX * 2048,
};

/* ---- what is believed (pure) ---- */

static bool same_node(const struct ledger_node *a, const struct ledger_node *b)
{
    return a->id == b->id && bytes_equal(a->institution, b->institution) &&
           bytes_equal(a->name, b->name) && bytes_equal(a->peer_address, b->peer_address) &&
           bytes_equal(a->client_address, b->client_address) &&
           bytes_equal(a->transport_key, b->transport_key) &&
           bytes_equal(a->transport_key_next, b->transport_key_next) &&
           bytes_equal(a->head_key, b->head_key) && bytes_equal(a->head_key_next, b->head_key_next);
}

static bool tells(const struct bootstrap *table, const struct ledger_node *row)
{
    for (size_t i = 0; i < table->count; i++) {
        if (same_node(&table->nodes[i], row)) {
            return true;
        }
    }
    return false;
}

static bool is_believed(const struct table_voice voices[], size_t count, uint32_t institutions,
                        const struct ledger_node *row)
{
    uint32_t set = 0;
    for (size_t i = 0; i < count; i++) {
        set |= tells(voices[i].table, row) ? UINT32_C(1) << voices[i].institution : 0;
    }
    return (uint32_t)__builtin_popcount(set) > institutions / 2;
}

size_t tables_believed(const struct table_voice voices[], size_t count, uint32_t institutions,
                       const struct ledger_node *ret[NODES_MAX])
{
    size_t found = 0;
    require(institutions <= INSTITUTIONS_MAX);
    for (size_t i = 0; i < count; i++) {
        require(voices[i].institution < INSTITUTIONS_MAX);
        for (size_t k = 0; k < voices[i].table->count && found < NODES_MAX; k++) {
            const struct ledger_node *row = &voices[i].table->nodes[k];
            bool there = false;
            for (size_t j = 0; j < found; j++) {
                there = there || ret[j]->id == row->id;
            }
            if (!there && is_believed(voices, count, institutions, row)) {
                ret[found++] = row;
            }
        }
    }
    return found;
}

/* ---- what was told ---- */

void tables_init(struct tables *t)
{
    arena_init(&t->arena, BELIEVED_ARENA);
    for (size_t i = 0; i < NODES_MAX; i++) {
        buf_init(&t->told[i].text, BOOTSTRAP_BYTES_MAX);
    }
}

static void forget_told(struct tables *t)
{
    for (size_t i = 0; i < NODES_MAX; i++) {
        t->told[i].id = 0;
        buf_done(&t->told[i].text);
        buf_init(&t->told[i].text, BOOTSTRAP_BYTES_MAX);
    }
}

void tables_done(struct tables *t)
{
    for (size_t i = 0; i < NODES_MAX; i++) {
        buf_done(&t->told[i].text);
    }
    arena_done(&t->arena);
}

void tables_heard(struct node *n, uint64_t from, struct bytes frame)
{
    struct tables *t = &n->members.tables;
    struct bytes text;
    if (!members_hears(n, from)) {
        return; /* its disk is not the one it had: it may be anybody's */
    }
    if (!frame_table_read(frame, &text)) {
        host_frame_refused(n, from, "a malformed node table");
        return;
    }
    struct table_text *place = NULL;
    for (size_t i = 0; i < NODES_MAX; i++) {
        struct table_text *one = &t->told[i];
        if (one->id == from) {
            place = one;
            break;
        }
        place = place == NULL && one->id == 0 ? one : place;
    }
    if (t->lost && place != NULL) {
        place->id = from;
        buf_clear(&place->text);
        buf_put_bytes(&place->text, text);
    }
}

void tables_tell(struct node *n, uint64_t to)
{
    const struct members *m = &n->members;
    struct buf frame;
    if (!members_may_tell(n, to, TELL_AGAIN_MS * NS_PER_MS)) {
        return;
    }
    buf_init(&frame, 1 + BOOTSTRAP_BYTES_MAX);
    buf_put_u8(&frame, TABLE_FRAME_VERSION);
    bootstrap_encode(ledger_id(n->ledger), ledger_head(n->ledger).height, m->rows, m->count,
                     &frame);
    if (!frame.overflow) {
        struct bytes part = buf_bytes(&frame);
        err e = peer_send(n->links, to, FRAME_TABLE, &part, 1);
        (void)e; /* It says again that it is lost. */
    }
    buf_done(&frame);
}

/* ---- is this node lost? ---- */

static bool institution_of(const struct node *n, uint64_t id, uint32_t *ret)
{
    size_t count = 0;
    const struct ledger_institution *list = ledger_institutions(n->ledger, &count);
    const struct ledger_node *row = members_find(n, id);
    for (size_t i = 0; row != NULL && i < count; i++) {
        if (bytes_equal(list[i].name, row->institution)) {
            *ret = (uint32_t)i;
            return true;
        }
    }
    return false;
}

static void believe(struct node *n, const struct ledger_node *row)
{
    struct tables *t = &n->members.tables;
    if (t->count == NODES_MAX) {
        t->count = 0; /* most of them are known by now; what is lacking is told again */
        arena_reset(&t->arena);
    }
    t->rows[t->count++] = members_copy(&t->arena, row);
    log_warn("this node was away, and does not know node %llu (%.*s of %.*s): nodes of a majority "
             "of institutions do, so it is admitted",
             (unsigned long long)row->id, (int)row->name.size, (const char *)row->name.data,
             (int)row->institution.size, (const char *)row->institution.data);
    members_wake(n);
}

/* Looks through all that was told; what is of no use is passed over. */
static void judge(struct node *n)
{
    struct tables *t = &n->members.tables;
    struct bootstrap *tables = mem_new(NODES_MAX, sizeof *tables);
    struct table_voice voices[NODES_MAX];
    const struct ledger_node *rows[NODES_MAX];
    struct errtext why;
    struct arena a;
    size_t institutions = 0;
    size_t count = 0;
    (void)ledger_institutions(n->ledger, &institutions);
    arena_init(&a, TABLES_ARENA);
    for (size_t i = 0; i < NODES_MAX; i++) {
        struct bootstrap *b = &tables[count];
        bool usable = t->told[i].id != 0 &&
                      institution_of(n, t->told[i].id, &voices[count].institution) &&
                      !failed(bootstrap_decode(buf_bytes(&t->told[i].text), &a, b, &why)) &&
                      memcmp(b->ledger_id, ledger_id(n->ledger), sizeof b->ledger_id) == 0;
        voices[count].table = b;
        count += usable;
    }
    size_t found = tables_believed(voices, count, (uint32_t)institutions, rows);
    for (size_t i = 0; i < found; i++) {
        if (members_find(n, rows[i]->id) == NULL) {
            believe(n, rows[i]);
        }
    }
    arena_done(&a);
    free(tables);
}

static bool is_fresh(const struct node *n, const struct told *t)
{
    return t->id != 0 && t->id != n->id && loop_now_ns(n->loop) - t->received_ns < TOLD_FRESH_NS;
}

static uint64_t others_reached(const struct node *n)
{
    uint64_t most = 0;
    for (size_t i = 0; i < NODES_MAX; i++) {
        const struct told *t = &n->told[i];
        most = is_fresh(n, t) && t->height > most ? t->height : most;
    }
    return most;
}

static bool says_lost(const struct node *n, const struct told *t)
{
    return is_fresh(n, t) && t->lost;
}

bool tables_hear_lost(const struct node *n)
{
    for (size_t i = 0; i < NODES_MAX; i++) {
        if (says_lost(n, &n->told[i])) {
            return true;
        }
    }
    return false;
}

bool tables_is_lost(const struct node *n, uint64_t id)
{
    for (size_t i = 0; i < NODES_MAX; i++) {
        if (n->told[i].id == id) {
            return says_lost(n, &n->told[i]);
        }
    }
    return false;
}

/* ---- is this leader a stranger to a lost node? ---- */

static bool misses_member(const struct node *n, const struct consensus_status *s)
{
    uint64_t now_ms = clock_monotonic_ns(&n->clock) / NS_PER_MS;
    for (uint32_t i = 0; i < s->peer_count; i++) {
        const struct consensus_peer *p = &s->peers[i];
        if (!p->contacted || now_ms > p->last_contact_ms + LOST_SECONDS * 1000) {
            return true;
        }
    }
    return false;
}

/* Hands over to the first who hears it and may lead now: a voter that is level. */
static void lend_to(struct node *n, const uint64_t ids[], size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (consensus_transfer(n->consensus, ids[i]) == CONSENSUS_OK) {
            log_info("handing leadership over to node %llu: another node was away, and does not "
                     "know this one",
                     (unsigned long long)ids[i]);
            n->members.tables.lend_seconds = 0;
            return;
        }
    }
}

static void lend(struct node *n, const struct consensus_status *s)
{
    struct tables *t = &n->members.tables;
    uint64_t ids[NODES_MAX];
    size_t count = 0;
    for (size_t i = 0; i < NODES_MAX; i++) {
        if (is_fresh(n, &n->told[i]) && n->told[i].hears_lost) {
            ids[count++] = n->told[i].id;
        }
    }
    bool lends = s->ready && count > 0 && !tables_hear_lost(n) && misses_member(n, s);
    t->lend_seconds = lends ? t->lend_seconds + 1 : 0;
    if (t->lend_seconds >= LEND_SECONDS) {
        lend_to(n, ids, count);
    }
}

void tables_hopeless(void)
{
    log_warn("too few of the peers that this node knows can help it; if it stays behind, give it "
             "the table that `concordat node list --bootstrap` prints now, as 'bootstrap:' in its "
             "configuration, and restart it");
}

void tables_second(struct node *n)
{
    struct tables *t = &n->members.tables;
    struct consensus_status s;
    consensus_status(n->consensus, &s);
    uint64_t height = ledger_head(n->ledger).height;
    bool moved = height != t->height || s.last_index != t->last_index;
    bool behind = s.role != CONSENSUS_LEADER && others_reached(n) > height;
    t->height = height;
    t->last_index = s.last_index;
    t->still_seconds = behind && !moved && !n->progress.blocked ? t->still_seconds + 1 : 0;
    bool lost = t->still_seconds >= LOST_SECONDS;
    if (lost && !t->lost) {
        log_info("this node is behind, and nothing comes: it asks the others who takes part");
    } else if (!lost && t->lost) {
        forget_told(t);
    }
    t->lost = lost;
    if (lost) {
        judge(n);
    }
    if (t->still_seconds == HOPELESS_SECONDS && !s.installing) {
        tables_hopeless();
    }
    lend(n, &s);
}
