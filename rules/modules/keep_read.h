/* Reads a `keep` declaration (docs/reference/language/modules.md). */
#ifndef RULES_MODULES_KEEP_READ_H
#define RULES_MODULES_KEEP_READ_H

#include "base/limits.h"
#include "rules/modules/pieces.h"

enum { KEEP_ITEMS_MAX = 32 };

/* The declaration of one of the contract's own tables. */
struct keep_table {
    const struct piece *name;
    const struct piece *keys[RULES_KEYS_MAX];
    struct span types[RULES_KEYS_MAX];
    size_t key_count;
};

/* [each] VALUE [if CONDITION]. An absent part is an empty span. */
struct keep_item {
    struct span value, condition;
    bool is_list;
};

struct keep_items {
    struct keep_item at[KEEP_ITEMS_MAX];
    size_t count;
};

/* A `while` or an `after`. */
struct keep_guard {
    struct span condition, reason;
    bool is_after;
};

/* An item of `with`. */
struct keep_dependent {
    struct keep_table table;
    size_t keys_given;
    struct span equal_keys; /* those without `<=` */
    bool has_bound;         /* its last key is `<= …` */
};

enum keep_form { KEEP_FOR_A_PERIOD, KEEP_FOREVER, KEEP_UNTIL };

struct keep {
    const struct piece *site, *end;
    struct span comments; /* above it */
    enum keep_form form;
    struct keep *next;

    /* forever, until */
    struct span names;
    const struct piece *reason;

    /* For a period. In the sections, `this` has been replaced by `row`. */
    struct keep_table table;
    struct span row;                          /* TABLE[KEY, …] */
    const struct piece *keys[RULES_KEYS_MAX]; /* each a name or a literal */
    const struct piece *clause;               /* its number; the title follows */
    struct span signers;                      /* `by …`, of forget_TABLE */
    struct span kind, dated, prepare, gradually, until, then;
    struct keep_items since, of, with;
    struct keep_dependent dependents[KEEP_ITEMS_MAX]; /* of the items of `with` */
    struct keep_guard guards[KEEP_ITEMS_MAX];
    size_t guard_count;
    long page, batch; /* rows that one sweep examines, and deletes at most */
};

static inline bool keep_has(struct span part)
{
    return part.first < part.end;
}

/* `site` is the word `keep` in the text. Fails with INVALID or LIMIT. */
err keep_read(struct expander *x, struct span text, const struct piece *site,
              struct keep *ret) ERR_MUST_USE;

#endif
