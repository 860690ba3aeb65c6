/* The evaluator: one machine runs one event. It walks the checked tree, charges steps, writes the
 * trace, and lays the event's own effects over the store. The first fault or rejection ends the
 * event: machine_fault and machine_reject jump to the frame of rules_apply; everything lies in the
 * caller's arena or in the machine's buffers, so a jump leaks nothing. Recursion follows the tree,
 * whose depth the parser limits.
 *
 * The store's answers are kept for explanations, so even the order of the questions must stay.
 * tests/reference holds the same machine without any short cut, and compares the two. */
#ifndef RULES_EVAL_H
#define RULES_EVAL_H

#include <setjmp.h>

#include "base/key_ranges.h"
#include "base/limits.h"
#include "base/require.h"
#include "base/tree.h"
#include "rules/eval/specialize.h"
#include "rules/model/canon.h"

struct vector {
    void *at; /* in the arena */
    size_t count, capacity;
};

/* A row as the event sees it. Every kind of entry in a tree begins with its keys. */
struct row_entry {
    struct value *keys; /* with room for the fields; `before`, if the row is stored */
    const struct table *table;
    struct tree_node *node;     /* of this entry; live while `now` is a row */
    const struct value *before; /* all fields, keys first; NULL: no such row */
    const struct value *now;
    uint32_t line; /* of the last write */
    uint32_t rest; /* octets at the end of the stored row, of fields that newer versions added */
    uint32_t lead; /* octets of the key before its last component; 0: not known */
    bool written;
};

struct account_entry {
    struct value *keys;
    const struct family *family;
    struct bytes key;  /* full, as stored */
    struct bytes json; /* as postings name it; empty before the first */
    int64_t before, now;
};

struct tally_entry {
    struct value *keys;
    int64_t sum;
};

struct issuance_entry {
    bool loaded;
    int64_t now;
};

/* Rows under one first key. */
struct count_entry {
    struct value *keys;
    int64_t count;
};

/* Each table, family and tally has a tree of its own, so that a loop over an ordered list finds
 * every key beside the last one. Rows and accounts stand under their stored keys. */
struct table_overlay {
    const struct type *layout; /* how its stored rows are written */
    struct tree rows, counts;
    struct key_ranges paged; /* every stored row with such a key is in `rows` */
};

struct family_overlay {
    struct tree accounts;
    struct issuance_entry issuance;
};

struct machine {
    const struct rules_program *p;
    const struct event *event;
    const struct rules_store *store;
    struct arena *arena;
    struct value *frame;
    struct civil_time now;
    bool has_legal;
    int32_t legal;
    uint64_t timers_waiting;
    uint32_t timers_max;
    int64_t spent;
    bool in_test; /* optional fields may be read; an absent one is a missing row */
    bool loose;   /* a tool's signer is no party name: bounds do not count it */
    /* where it stands */
    struct bytes clause;
    uint32_t line;
    const struct stmt_label *label; /* of both */
    /* overlay */
    struct table_overlay **tables; /* by index; NULL: not touched */
    struct family_overlay *families;
    struct vector tallies; /* of struct tree, by index */
    size_t written;        /* rows */
    struct buf key, full;  /* scratch */
    /* results */
    struct buf trace, effects, stored; /* stored: the changed rows, one after the other */
    bool first_trace, first_effect;
    const struct stmt *posted; /* the last posting, and how its effect began */
    struct bytes posted_head;
    struct vector postings, changes, schedules, emits;
    enum rules_end end;
    enum rules_fault fault;
    struct bytes why, missing;
    jmp_buf stop;
};

/* ---- ends, and room: machine.c ---- */
_Noreturn void machine_fault(struct machine *m, enum rules_fault fault);
/* The fault `row`, which keeps the name of the row (missing.c). */
_Noreturn void machine_miss(struct machine *m, const struct table *t, const struct value *keys,
                            bool at_most);
/* Rejection by a rule of clause 0 at the present line (or, with line 0, after all). */
_Noreturn void machine_reject(struct machine *m, const char *clause, uint32_t line,
                              struct bytes why);
/* Turns the end of a function of num or civil into a fault; machine_check returns on NUM_OK. */
_Noreturn void machine_fail(struct machine *m, enum num_end end);

static inline void machine_check(struct machine *m, enum num_end end)
{
    if (end != NUM_OK) {
        machine_fail(m, end);
    }
}

/* a + b of the language's `int`, and of whatever has its 64 bits. */
static inline int64_t machine_add(struct machine *m, int64_t a, int64_t b)
{
    int64_t sum = 0;
    if (__builtin_add_overflow(a, b, &sum)) {
        machine_fault(m, RULES_FAULT_OVERFLOW);
    }
    return sum;
}

static inline void machine_charge(struct machine *m, int64_t steps)
{
    m->spent += steps;
}

void machine_reserve(struct machine *m, struct vector *v, size_t capacity, size_t size);

/* Room for one more, which is not zeroed. */
static inline void *machine_push(struct machine *m, struct vector *v, size_t size)
{
    if (v->count == v->capacity) {
        machine_reserve(m, v, v->capacity == 0 ? 4 : v->capacity * 4, size);
    }
    return (char *)v->at + size * v->count++;
}

/* Gives a buffer of results four times its room. Most of it is never written, so it is not zeroed,
 * as it would be if the buffer grew by itself. */
void machine_widen(struct machine *m, struct buf *list);

/* Before an entry: after it MACHINE_ROOM octets are spare. */
enum { MACHINE_ROOM = 512 };
static inline void machine_make_room(struct machine *m, struct buf *list)
{
    if (list->capacity - list->size <= MACHINE_ROOM) {
        machine_widen(m, list);
    }
}

/* It stays valid: a buffer in an arena leaves its former place behind when it grows. */
static inline struct bytes machine_written(const struct buf *list, size_t start)
{
    return bytes_of(list->data + start, list->size - start);
}

/* ---- expressions: eval.c, eval_call.c ---- */

/* A field that is read and not there: the fault `row`, which only a test can meet. */
_Noreturn void eval_absent(struct machine *m);

/* By the walk of a node, whose own step is charged already. */
extern union datum (*const eval_walkers[WALK_COUNT])(struct machine *m, const struct node *n);

static inline union datum eval_present(struct machine *m, const struct value *field)
{
    if (!field->present) {
        eval_absent(m);
    }
    return field->as;
}

/* The checker lets no expression be absent. Names, their fields and literals, which are most of all
 * nodes, cost no call. */
ALWAYS union datum eval_datum(struct machine *m, const struct node *n)
{
    machine_charge(m, 1);
    if (n->walk == NODE_SLOT) {
        return m->frame[n->slot].as;
    }
    if (n->walk == WALK_FIELD) {
        machine_charge(m, 1); /* of the name */
        return eval_present(m, &m->frame[n->slot].as.fields[n->index]);
    }
    return n->walk == NODE_LITERAL ? n->constant.as : eval_walkers[n->walk](m, n);
}

/* Evaluates into a slot, key, field or item. */
ALWAYS void eval_into(struct machine *m, const struct node *n, struct value *ret)
{
    ret->as = eval_datum(m, n);
    ret->present = true;
}

ALWAYS void eval_all(struct machine *m, struct node *const *nodes, uint32_t count,
                     struct value *ret)
{
    for (uint32_t i = 0; i < count; i++) {
        eval_into(m, nodes[i], &ret[i]);
    }
}

/* The 64 bits that go into a place; their narrowing costs no call. */
ALWAYS int64_t eval_quanta(struct machine *m, const struct node *n)
{
    if (n->walk == WALK_NARROW) {
        machine_charge(m, 1);
        int128 v = eval_datum(m, n->a).number;
        if (v != (int64_t)v) {
            machine_fault(m, RULES_FAULT_OVERFLOW);
        }
        return (int64_t)v;
    }
    return (int64_t)eval_datum(m, n).number;
}

static inline struct value eval(struct machine *m, const struct node *n)
{
    return (struct value){eval_datum(m, n), true};
}

union datum eval_macro(struct machine *m, const struct node *n);
union datum eval_call(struct machine *m, const struct node *n);
union datum eval_free_call(struct machine *m, const struct node *n);
/* The value of a term or parameter on a day; charges nothing. */
struct value eval_term_on(struct machine *m, const struct term *t, int32_t day);
/* A condition, conjunct by conjunct, for the trace of a require. */
struct conjunct {
    uint32_t index;            /* of the one that failed */
    const struct node *failed; /* NULL: all held */
    struct value left, right;  /* of a comparison that failed */
};
bool eval_conjuncts(struct machine *m, const struct node *n, struct conjunct *ret);

/* ---- statements: exec.c ---- */
void exec_block(struct machine *m, const struct block *block);
/* Also used for postings and rows: exec_effect.c */
void exec_posting(struct machine *m, const struct stmt *s);
void exec_set(struct machine *m, const struct stmt *s);
void exec_add(struct machine *m, const struct stmt *s);
void exec_remove(struct machine *m, const struct stmt *s);
void exec_emit(struct machine *m, const struct stmt *s);
void exec_schedule(struct machine *m, const struct stmt *s);
void exec_apportion(struct machine *m, const struct stmt *s);
void exec_clear(struct machine *m, const struct stmt *s);

/* ---- the overlay: overlay.c ---- */
struct row_entry *overlay_row(struct machine *m, const struct table *t, const struct value *keys);
/* Room for the next content of a row, with its keys; the fields are absent. */
struct value *overlay_blank(struct machine *m, const struct row_entry *e);
/* The row with the greatest last key not above keys[last], or NULL. */
struct row_entry *overlay_seek(struct machine *m, const struct table *t, const struct value *keys);
struct value overlay_scan(struct machine *m, const struct table *t, const struct value *keys,
                          uint32_t count);
/* The rows of a PAGE node; `keys` are the values of its items. */
union datum overlay_page(struct machine *m, const struct node *n, const struct value *keys);
/* What newer versions added to the stored row, as stored: a write by this version keeps it. Valid
 * until the store is asked again. */
struct bytes overlay_rest(struct machine *m, const struct row_entry *e);
/* Gives a row its new content (NULL: removed); rejects by 0.5 if the table is full. */
void overlay_write(struct machine *m, struct row_entry *e, const struct value *now);
struct account_entry *overlay_account(struct machine *m, const struct family *f,
                                      const struct value *keys);
/* The same for both sides of a transfer. */
void overlay_accounts(struct machine *m, const struct family *const families[2],
                      const struct value *const keys[2], struct account_entry *ret[2]);
struct issuance_entry *overlay_issuance(struct machine *m, const struct family *f);
struct tally_entry *overlay_tally(struct machine *m, const struct tally *t,
                                  const struct value *keys);

struct tally_entry *overlay_tally_far(struct machine *m, const struct tally *t, union datum key);

/* The entry of a tally under keys that are still to be evaluated: eval.c. */
struct tally_entry *eval_any_tally(struct machine *m, const struct tally *t,
                                   struct node *const *nodes);

/* The same, but in line if it has one key, as most do, and the entry follows the last one used. */
ALWAYS struct tally_entry *eval_tally_entry(struct machine *m, const struct tally *t,
                                            struct node *const *nodes)
{
    if (t->key_count != 1) {
        return eval_any_tally(m, t, nodes);
    }
    const union datum key = eval_datum(m, nodes[0]);
    if (t->index < m->tallies.count) {
        struct tree *sums = (struct tree *)m->tallies.at + t->index;
        struct tree_node *n = sums->near != NULL ? sums->near->next : NULL;
        struct tally_entry *e = n != NULL ? n->value : NULL;
        if (n != NULL && datum_identical(t->keys->type, e->keys->as, key)) {
            sums->near = n;
            return e;
        }
    }
    return overlay_tally_far(m, t, key);
}

/* ---- trace: begins an entry [clause,line,kind ; the caller writes the rest and closes it ---- */
void trace_place(struct machine *m); /* up to the quote that opens the kind */

ALWAYS void trace_begin(struct machine *m, const char *kind)
{
    trace_place(m);
    const size_t size = strlen(kind);
    uint8_t *at = m->trace.data + m->trace.size; /* within MACHINE_ROOM */
    m->trace.size += size + 2;
    canon_copy(at, bytes_of(kind, size));
    canon_copy(at + size, bytes_text("\","));
}

static inline void trace_end(struct machine *m)
{
    buf_put_u8(&m->trace, ']');
    require(!m->trace.overflow); /* the static bound says so */
}

/* ---- the same for effects; effect_next writes the comma, and says where the effect is ---- */
static inline size_t effect_next(struct machine *m)
{
    machine_make_room(m, &m->effects);
    if (!m->first_effect) {
        m->effects.data[m->effects.size++] = ',';
    }
    m->first_effect = false;
    return m->effects.size;
}

void effect_head(struct machine *m, const char *kind, bool with_clause, uint32_t line);

static inline void effect_end(struct machine *m)
{
    buf_put_u8(&m->effects, ']');
    require(!m->effects.overflow); /* the static bound says so */
}

/* ---- effects whose operands are known; timers and rows also write their JSON ---- */
/* from or to is NULL: issued, retired. */
void effect_post(struct machine *m, uint32_t line, struct account_entry *from,
                 struct account_entry *to, int64_t quanta);
struct timer_due {
    const struct event *event;
    struct civil_time at;
    int32_t legal;
};
void effect_schedule(struct machine *m, uint32_t line, const struct timer_due *due,
                     const struct value *args);
/* The last row of a table, and an effect that begins as its own does: the next one copies as much
 * of that as is the same. */
struct row_effect {
    const struct row_entry *entry; /* NULL: none yet */
    size_t start, key_ends[RULES_KEYS_MAX]; /* in the effects; from start */
};
/* The net change of a row. */
void effect_row(struct machine *m, const struct row_entry *e, struct row_effect *last);

/* ---- the life of an event: apply.c ---- */
void machine_init(struct machine *m, const struct rules_program *p, const struct rules_store *store,
                  struct arena *arena);
/* Hands postings, rows, schedules and emits over. */
void machine_effects(const struct machine *m, struct rules_out *ret);

#endif
