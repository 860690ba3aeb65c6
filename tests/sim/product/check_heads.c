#include "tests/sim/product/check_heads.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/level.h"
#include "ledger/state/tree.h"
#include "server/heads/heads_note.h"
#include "server/parts.h"
#include "tests/sim/product/fixture.h"
#include "tests/sim/product/model.h"

enum { HEAD_FRAME = 20, EVIDENCE_FRAME = 21 };

void heads_check_clear(struct signed_heads *t)
{
    free(t->roots);
    *t = (struct signed_heads){0};
}

/* Whether the note bears a line of this machine's witness key: its name ends in "/ID". */
static bool signed_by(const struct machine *m, const struct note *note)
{
    char end[24];
    snprintf(end, sizeof end, "/%llu", (unsigned long long)m->id);
    size_t size = strlen(end);
    for (size_t i = 0; i < note->signature_count; i++) {
        struct bytes name = note->signatures[i].name;
        if (name.size > size && memcmp(name.data + name.size - size, end, size) == 0) {
            return true;
        }
    }
    return false;
}

static uint64_t beginning_of(const struct merkle_hash *root)
{
    uint64_t value;
    memcpy(&value, root->bytes, sizeof value);
    return value | 1;
}

/* It is the head of a block, and of these records. */
static void check_root(struct machine *m, const char *what, const struct heads_head *head)
{
    struct merkle_hash right;
    if (!model_root(m->model, head->size, &right)) {
        violation(m->world, "node %llu %s a head of %llu records, where no block ends",
                  (unsigned long long)m->id, what, (unsigned long long)head->size);
    }
    if (head->named != model_names_ledger(m->model, head->size)) {
        violation(m->world, "node %llu %s a head of %llu records that %s its ledger",
                  (unsigned long long)m->id, what, (unsigned long long)head->size,
                  head->named ? "names" : "does not name");
    }
    if (memcmp(&right, &head->root, sizeof right) != 0) {
        violation(m->world, "node %llu %s another root than that of %llu records",
                  (unsigned long long)m->id, what, (unsigned long long)head->size);
    }
}

static void check_head(struct machine *m, struct signed_heads *t, const struct heads_head *head)
{
    check_root(m, "signs", head);
    uint64_t root = beginning_of(&head->root);
    if (head->size >= t->capacity) {
        size_t capacity = (size_t)head->size + 1024;
        t->roots = mem_resize(t->roots, capacity, sizeof *t->roots);
        memset(t->roots + t->capacity, 0, (capacity - t->capacity) * sizeof *t->roots);
        t->capacity = capacity;
    }
    if (t->roots[head->size] != 0 && t->roots[head->size] != root) {
        violation(m->world, "node %llu signs two roots of %llu records", (unsigned long long)m->id,
                  (unsigned long long)head->size);
    }
    m->world->counts.heads += t->roots[head->size] == 0;
    t->roots[head->size] = root;
    t->largest = head->size > t->largest ? head->size : t->largest;
}

/* Its lines may leave later, or never, and out of order: a link was down. */
void heads_check_signing(const struct machine *m, const struct signed_heads *t, uint64_t size)
{
    if (size < t->largest) {
        violation(m->world, "node %llu signs a head of %llu records after one of %llu",
                  (unsigned long long)m->id, (unsigned long long)size,
                  (unsigned long long)t->largest);
    }
}

/* A node that is being closed may still send. */
static struct heads_ledger ledger_of(const struct machine *m)
{
    require(m->ledger != NULL);
    return (struct heads_ledger){
        .origin = bytes_text(FIXTURE_ORIGIN),
        .id = ledger_id(m->ledger),
        .named_from = UINT64_MAX, /* of whatever form */
    };
}

void heads_check_sent(struct machine *m, struct signed_heads *t, uint8_t type, struct bytes frame)
{
    struct note note;
    struct heads_head head;
    if (type == HEAD_FRAME && frame.size > 1) {
        struct bytes wire = bytes_of(frame.data + 1, frame.size - 1);
        const struct heads_ledger of = ledger_of(m);
        bool read = heads_note_read(&of, wire, &note, &head);
        require(read);
        if (signed_by(m, &note)) {
            check_head(m, t, &head);
        }
    } else if (type == EVIDENCE_FRAME) { /* every node here is honest */
        violation(m->world, "node %llu accuses another", (unsigned long long)m->id);
    }
}

/* The id at the end of a witness's name, and that of its machine's institution; 0: the log's. */
static uint32_t institution_of(const struct world *w, struct bytes name)
{
    uint64_t id = 0;
    uint64_t unit = 1;
    size_t at = name.size;
    while (at > 0 && name.data[at - 1] >= '0' && name.data[at - 1] <= '9') {
        id += unit * (uint64_t)(name.data[--at] - '0');
        unit *= 10;
    }
    bool witness = at > 0 && at < name.size && name.data[at - 1] == '/';
    const struct machine *m = witness ? machine_of(w, id) : NULL;
    return m == NULL ? 0 : m->institution;
}

static void remember(struct machine *m, uint64_t size, struct bytes note)
{
    struct known_head *head = &m->world->head;
    if (!machine_is_past(m) && size > head->size) {
        free(head->note);
        *head = (struct known_head){size, mem_copy(note.data, note.size), note.size};
    }
}

void heads_check_turn(struct machine *m, struct signed_heads *t)
{
    struct note note;
    struct heads_head head;
    uint32_t signers = 0;
    uint64_t size = m->node == NULL ? 0 : m->node->heads.newest_size;
    if (size == 0 || size == t->complete) {
        return;
    }
    t->complete = size;
    struct bytes wire = buf_bytes(&m->node->heads.newest);
    const struct heads_ledger of = ledger_of(m);
    bool read = heads_note_read(&of, wire, &note, &head);
    require(read);
    require(head.size == size);
    check_root(m, "takes for complete", &head);
    for (size_t i = 0; i < note.signature_count; i++) {
        signers |= UINT32_C(1) << institution_of(m->world, note.signatures[i].name);
    }
    uint32_t institutions = (uint32_t)__builtin_popcount(signers & ~UINT32_C(1));
    if (2 * institutions <= model_institutions(m->model, size)) {
        violation(m->world, "node %llu takes a head of %llu records for complete: %u institutions",
                  (unsigned long long)m->id, (unsigned long long)size, institutions);
    }
    m->world->counts.heads_complete++;
    remember(m, size, wire);
}

static void check_past(struct machine *m, void *arg)
{
    const struct past *e = arg;
    struct errtext why = {""};
    struct buf policy;
    buf_init(&policy, POLICY_BYTES_MAX);
    err told = ledger_policy(m->ledger, e->head.size, &policy, &why);
    require(!failed(told));
    struct bytes note = bytes_of(e->head.note, e->head.note_size);
    bool accepted = !failed(heads_accepted(buf_bytes(&policy), note, &why));
    bool kept = e->head.size <= e->kept;
    buf_done(&policy);
    if (accepted != kept) {
        violation(m->world, "a head of %llu records, signed before a recovery from %llu, is %s: %s",
                  (unsigned long long)e->head.size, (unsigned long long)e->kept,
                  accepted ? "accepted after it" : "refused", why.text);
    }
    m->world->counts.lost_heads += !kept;
}

void heads_check_past(struct machine *m)
{
    for (uint32_t i = 0; i + 1 < m->world->epoch; i++) {
        struct past *e = &m->world->past[i];
        if (e->head.size > 0 && e->head.size <= model_records(m->model)) {
            machine_call(m, check_past, e);
        }
    }
}

bool heads_check_covers(const struct machine *m)
{
    return m->node->heads.newest_size == model_records(m->model);
}

void heads_check_started(const struct machine *m)
{
    uint64_t signed_size = m->node->heads.plan.signed_size;
    uint64_t applied = ledger_head(m->ledger).position;
    if (m->node->lost_tail && !m->was_incomplete) {
        violation(m->world, "node %llu abstains although its log is intact",
                  (unsigned long long)m->id);
    }
    if (applied < signed_size && !ledger_outdated(m->ledger) && !m->was_incomplete) {
        violation(m->world, "node %llu starts with %llu records and had signed %llu",
                  (unsigned long long)m->id, (unsigned long long)applied,
                  (unsigned long long)signed_size);
    }
}
