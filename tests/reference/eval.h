/* The evaluator: one machine runs one event. It walks the checked tree, charges steps, writes the
 * trace, and lays the event's own effects over the store. The first fault or rejection ends the
 * event: machine_fault and machine_reject jump to the frame of rules_apply; everything lies in the
 * caller's arena or in the machine's buffers, so a jump leaks nothing. Recursion follows the tree,
 * whose depth the parser limits. */
#ifndef TESTS_REFERENCE_EVAL_H
#define TESTS_REFERENCE_EVAL_H

#include <setjmp.h>

#include "base/limits.h"
#include "rules/model/program.h"
#include "tests/reference/tree.h"

struct vector {
    void *at; /* in the arena */
    size_t count, capacity;
};

/* A row as the event sees it; key: u16 table index, components. */
struct row_entry {
    const struct table *table;
    struct tree_node *node;     /* of this entry; live while `now` is a row */
    const struct value *before; /* all fields, keys first; NULL: no such row */
    const struct value *now;
    uint32_t line; /* of the last write */
    uint32_t rest; /* octets at the end of the stored row, of fields that newer versions added */
    bool written;
};

static inline struct bytes row_components(const struct row_entry *e)
{
    return bytes_of(e->node->key.data + 2, e->node->key.size - 2);
}

/* key: u16 family index, components. */
struct account_entry {
    const struct family *family;
    const struct value *keys;
    struct bytes key; /* full, as stored */
    int64_t before, now;
};

struct issuance_entry {
    bool loaded;
    int64_t now;
};

struct tally_entry {
    int128 sum;
};

/* Rows under one first key. */
struct count_entry {
    int64_t count;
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
    int64_t spent;
    bool in_test; /* optional fields may be read; an absent one is a missing row */
    bool loose;   /* a tool's signer is no party name: bounds do not count it */
    /* where it stands */
    struct bytes clause;
    uint32_t line;
    /* overlay */
    struct tree rows, accounts, tallies, counts;
    struct vector scanned;            /* the ranges of stored keys that pages have read */
    struct issuance_entry *issuances; /* one per family */
    const struct type **layouts;      /* one per table: how its stored rows are written */
    struct buf key, full, row;        /* scratch */
    /* results */
    struct buf trace, effects;
    bool first_trace, first_effect;
    struct vector postings, changes, schedules, emits;
    enum rules_end end;
    enum rules_fault fault;
    struct bytes why, missing;
    jmp_buf stop;
};

/* ---- ends ---- */
_Noreturn void machine_fault(struct machine *m, enum rules_fault fault);
/* The fault `row`, which keeps the name of the row (missing.c). */
_Noreturn void machine_miss(struct machine *m, const struct table *t, const struct value *keys,
                            bool at_most);
/* Rejection by a rule of clause 0 at the present line (or, with line 0, after all). */
_Noreturn void machine_reject(struct machine *m, const char *clause, uint32_t line,
                              struct bytes why);
/* Turns the end of a function of num or civil into a fault; returns on NUM_OK. */
void machine_check(struct machine *m, enum num_end end);

static inline void machine_charge(struct machine *m, int64_t steps)
{
    m->spent += steps;
}

void *machine_push(struct machine *m, struct vector *v, size_t size);

/* ---- expressions: eval.c, eval_call.c ---- */
struct value eval(struct machine *m, const struct node *n);
struct value eval_macro(struct machine *m, const struct node *n);
struct value eval_call(struct machine *m, const struct node *n);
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
/* The row with the greatest last key not above keys[last], or NULL. */
struct row_entry *overlay_seek(struct machine *m, const struct table *t, const struct value *keys);
struct value overlay_scan(struct machine *m, const struct table *t, const struct value *keys,
                          uint32_t count);
/* The rows of a PAGE node; `keys` are the values of its items. */
struct value overlay_page(struct machine *m, const struct node *n, const struct value *keys);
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

/* ---- trace: begins an entry [clause,line,kind ; the caller writes the rest and closes it ---- */
void trace_begin(struct machine *m, const char *kind);
void trace_end(struct machine *m);
void effect_begin(struct machine *m, const char *kind, bool with_clause, uint32_t line);
void effect_end(struct machine *m);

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
/* The net change of a row. */
void effect_row(struct machine *m, const struct row_entry *e, const struct value *keys);

/* ---- the life of an event: apply.c ---- */
void machine_init(struct machine *m, const struct rules_program *p, const struct rules_store *store,
                  struct arena *arena);
/* Hands postings, rows, schedules and emits over. */
void machine_effects(const struct machine *m, struct rules_out *ret);

#endif
