/* Whose words decide which state is the ledger's: those of a majority of the voters. */
#include <string.h>

#include "server/checkpoint/signatures.h"
#include "server/parts.h"

/* What a voter has told of that place: NULL nothing. */
static const struct frame_checkpoint *word_of(const struct node *n, uint64_t voter, uint64_t index)
{
    for (size_t i = 0; i < NODES_MAX; i++) {
        const struct checkpoint_told *t = &n->checkpoints.told[i];
        for (uint8_t k = 0; t->id == voter && k < t->list.count; k++) {
            if (t->list.items[k].index == index) {
                return &t->list.items[k];
            }
        }
    }
    return NULL;
}

static bool same_state(const struct frame_checkpoint *a, const struct frame_checkpoint *b)
{
    return a->height == b->height && memcmp(a->digest, b->digest, 32) == 0 &&
           memcmp(a->state_digest, b->state_digest, 32) == 0;
}

static struct frame_checkpoint word_for(const struct checkpoint_id *id)
{
    struct frame_checkpoint w = {.index = id->index, .height = id->height};
    memcpy(w.digest, id->digest, 32);
    memcpy(w.state_digest, id->state_digest, 32);
    return w;
}

bool checkpoint_has(const struct node *n, uint64_t id, const struct checkpoint_id *state)
{
    const struct frame_checkpoint want = word_for(state);
    const struct frame_checkpoint *word = word_of(n, id, state->index);
    return word != NULL && same_state(word, &want);
}

/* Those whose words count: the voters but this node, and how many voters there are. */
struct electorate {
    uint64_t others[NODES_MAX];
    size_t other_count, all;
    bool self; /* this node votes too */
};

static void electorate_add(const struct node *n, uint64_t id, struct electorate *e)
{
    e->all++;
    if (id != n->id) {
        e->others[e->other_count++] = id;
    }
}

/* Who votes by the table that the operator gave, or by the genesis. It names this node too, which
 * has nothing to say yet, and who leaves for as long as it is needed (members.h). */
static void electorate_of_table(const struct node *n, struct electorate *ret)
{
    const struct members *m = &n->members;
    bool given = m->bootstrap.count > 0;
    const struct ledger_node *rows = given ? m->bootstrap.nodes : m->rows;
    size_t count = given ? m->bootstrap.count : m->count;
    *ret = (struct electorate){0};
    for (size_t i = 0; i < count; i++) {
        if (rows[i].wish != LEDGER_WISH_STANDBY && rows[i].id != n->id) {
            electorate_add(n, rows[i].id, ret);
        }
    }
}

/* The voters that this node knows: by its log, unless it has none, or was away for so long that its
 * operator gave it a table. */
static void electorate_known(const struct node *n, struct electorate *ret)
{
    struct consensus_status s;
    consensus_status(n->consensus, &s);
    if (s.voters == 0 || n->members.bootstrap.count > 0) {
        electorate_of_table(n, ret);
        return;
    }
    *ret = (struct electorate){.self = s.member == CONSENSUS_VOTER};
    for (uint32_t i = 0; i < s.peer_count; i++) {
        if (s.peers[i].member == CONSENSUS_VOTER) {
            electorate_add(n, s.peers[i].id, ret);
        }
    }
    ret->all += ret->self;
}

static bool institution_speaks(const struct node *n, const struct electorate *e, struct bytes name)
{
    for (size_t i = 0; i < e->other_count; i++) {
        if (bytes_equal(members_find(n, e->others[i])->institution, name)) {
            return true;
        }
    }
    return false;
}

/* Of the nodes that took part when the checkpoint that is being fetched was made, as it says, those
 * that speak to this node, one of each institution: a standby has the same state as a voter. False:
 * it is not that one, or they are too few. */
static bool electorate_offered(const struct node *n, const struct checkpoint_id *id,
                               struct electorate *ret)
{
    const struct fetch *f = &n->checkpoints.fetch;
    uint64_t ids[NODES_MAX];
    if (f->phase != FETCH_AGREE || f->manifest == NULL ||
        !checkpoint_id_equal(&f->manifest->id, id)) {
        return false;
    }
    size_t count = consensus_conf_members(f->manifest->conf, ids);
    *ret = (struct electorate){0};
    for (size_t i = 0; i < count; i++) {
        const struct ledger_node *row = members_find(n, ids[i]);
        if (ids[i] != n->id && row != NULL && members_hears(n, ids[i]) &&
            !institution_speaks(n, ret, row->institution)) {
            electorate_add(n, ids[i], ret);
        }
    }
    return ret->all > 1;
}

static enum checkpoint_verdict judged_by(const struct node *n, const struct checkpoint_id *id,
                                         const struct electorate *e)
{
    struct frame_checkpoint words[NODES_MAX + 1];
    size_t count = 0;
    const struct frame_checkpoint ours = word_for(id);
    const struct checkpoint *own = checkpoint_find(n, id->index);
    if (e->self && own != NULL) {
        words[count++] = word_for(&own->manifest->id);
    }
    for (size_t i = 0; i < e->other_count; i++) {
        const struct frame_checkpoint *w = word_of(n, e->others[i], id->index);
        if (w != NULL) {
            words[count++] = *w;
        }
    }
    for (size_t i = 0; i < count; i++) {
        size_t votes = 0;
        for (size_t k = 0; k < count; k++) {
            votes += same_state(&words[i], &words[k]);
        }
        if (votes > e->all / 2) {
            return same_state(&words[i], &ours) ? CHECKPOINT_AGREED : CHECKPOINT_REFUTED;
        }
    }
    return CHECKPOINT_UNDECIDED;
}

/* A node that was away may know voters who are gone, and who never confirm anything, and not know
 * those who came: then a majority of those who took part there and are known here is as good. Each
 * of them is known by its key, and they are of two institutions at least, so that none alone can
 * make up both a state and its members. */
enum checkpoint_verdict checkpoint_verdict(const struct node *n, const struct checkpoint_id *id)
{
    struct electorate e;
    electorate_known(n, &e);
    enum checkpoint_verdict verdict = judged_by(n, id, &e);
    if (verdict == CHECKPOINT_UNDECIDED &&
        signatures_confirm(n, id, e.others, e.other_count, e.all / 2 + 1)) {
        return CHECKPOINT_AGREED;
    }
    if (verdict == CHECKPOINT_UNDECIDED && electorate_offered(n, id, &e) &&
        judged_by(n, id, &e) == CHECKPOINT_AGREED) {
        return CHECKPOINT_AGREED;
    }
    return verdict;
}
