/* Symbolic expressions and an implication prover for rules/tools/lint.c. The prover is sound but
 * incomplete. It never affects the outcome of an event.
 *
 * Glossary
 *   claim     a symbolic value or condition over arguments, unknowns and the state. Equal claims
 *             are one object, so a `let` and its formula are the same pointer
 *   unknown   a free variable: an argument, or the item of a loop
 *   edition   the version of a table or account family between two writes
 *   known     a stack of assumptions; leaving a block pops those that it added */
#ifndef RULES_TOOLS_IMPLICATION_H
#define RULES_TOOLS_IMPLICATION_H

#include "base/tree.h"
#include "rules/model/program.h"

enum claim_kind {
    CLAIM_UNKNOWN, /* number: which */
    CLAIM_OTHER,   /* a function of its parts that is not looked into; ref and number: which */
    CLAIM_NOT,
    CLAIM_AND,     /* any number of parts; `||` is written with NOT */
    CLAIM_AT_MOST, /* part 0 <= part 1; the other three orders are written with it */
    CLAIM_MIN,
    CLAIM_MAX,
    CLAIM_CAME_IN, /* the amount part 0 was the last credit of the balance part 1 */
    CLAIM_FIELD,   /* of part 0; number: index */
    CLAIM_ROW,     /* ref: table; parts: keys; number: edition of its writes */
    CLAIM_HAS,     /* the same, and behind the keys the edition of its removals: while that stays, a
                      row that is there is so after later writes; one that is not may come */
    CLAIM_HAS_ANY, /* the same with `<=` */
    CLAIM_SCAN,    /* the same with fewer keys */
    CLAIM_IN,      /* part 0 is an item of the list part 1 */
    CLAIM_ALL,     /* list, unknown, condition */
    CLAIM_SELECT,  /* list, unknown, condition, value: filter and map */
};

struct claim {
    enum claim_kind kind;
    const void *ref;
    uint64_t number;
    struct claim **parts;
    uint32_t count, depth;
    uint64_t newest;      /* the latest unknown in it */
    uint64_t visit;       /* of claim_replace, */
    struct claim *became; /* and its result */
};

struct known {
    const struct known *next;
    struct claim *claim;
};

struct claims {
    struct arena *arena; /* not owned; it must allow CLAIMS_ARENA_MAX */
    struct tree made;
    uint64_t counter;
    int64_t fuel; /* when it is spent, nothing follows and every new claim is an unknown */
    struct claim *anything;
};

#define CLAIMS_ARENA_MAX ((size_t)1 << 30)

void claims_init(struct claims *c, struct arena *arena);

/* A number that was not given before: for editions. */
uint64_t claims_fresh(struct claims *c);

struct claim *claim_unknown(struct claims *c);

/* The one object for kind, ref, number and parts of the shape; the parts are copied. */
struct claim *claim_make(struct claims *c, struct claim shape);

struct claim *claim_of(struct claims *c, enum claim_kind kind, struct claim *a, struct claim *b);
struct claim *claim_not(struct claims *c, struct claim *a);
struct claim *claim_implies(struct claims *c, struct claim *a, struct claim *b);
struct claim *claim_true(struct claims *c);
struct claim *claim_zero(struct claims *c); /* of any measure */

/* A literal: 2.5 EUR and 2.50 EUR are one. */
struct claim *claim_literal(struct claims *c, const struct type *type, struct value value);

/* The claim with `by` in every place of the unknown. */
struct claim *claim_replace(struct claims *c, struct claim *in, const struct claim *unknown,
                            struct claim *by);

const struct known *known_add(struct claims *c, const struct known *known, struct claim *claim);

/* All that was added to `since`, as one claim. */
struct claim *known_since(struct claims *c, const struct known *known, const struct known *since);

bool implication_holds(struct claims *c, const struct known *known, struct claim *goal);

#endif
