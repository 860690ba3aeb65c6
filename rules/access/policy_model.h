/* A compiled read policy, as its compiler, evaluator and tools share it. Everything is in the arena
 * of `program`, a private copy of the contract with the policy's `uses` and `define` appended. */
#ifndef RULES_ACCESS_POLICY_MODEL_H
#define RULES_ACCESS_POLICY_MODEL_H

#include "rules/access/policy.h"
#include "rules/model/program.h"

/* The frame slots of `this`, and of the name after `anyone as`. */
enum { POLICY_SLOT_THIS, POLICY_SLOT_READER };

struct policy_expr {
    const struct node *node; /* NULL: the rule has no such part */
    bool reads_item;         /* it mentions `this` */
    bool reads_fields;       /* and not only its keys */
    bool reads_imports;      /* it reads a table that the policy declares with `uses` */
    int64_t steps;           /* static bound */
};

/* A table, account family, emitted event or event that the policy refers to. */
struct policy_target {
    enum rules_subject_kind kind;
    struct bytes name, prefix; /* prefix: of the stored keys */
    const struct type *type;   /* of `this`: keys first */
    bool *used;                /* by field: some rule reads it */
    int64_t steps;             /* static bound of all its rules */
    bool only;                 /* an `only` or `secret` statement names it */
    bool secret;
};

/* One `to` line for one subject. */
struct policy_rule {
    struct rules_route route;
    const struct policy_target *target;
    bool anyone; /* the condition is tried with each of the reader's parties */
    struct policy_expr party, condition;
    /* The condition's leading `&&` operands that do not read the item. A reader who fails them
     * reads nothing by this rule, so no scan is needed. */
    struct policy_expr guard;
};

enum policy_statement_kind {
    POLICY_ALLOW,
    POLICY_REPRESENTATIVES,
    POLICY_SENSITIVE,
    POLICY_DEFINE,
    POLICY_ONLY,
    POLICY_SECRET,
};

/* A statement as written, for descriptions. */
struct policy_statement {
    enum policy_statement_kind kind;
    struct bytes title; /* DEFINE: its source */
    struct rules_subject **subjects;
    size_t subject_count;
    struct bytes **readers; /* the source of each `to` line, without comments */
    size_t reader_count;
    bool *lookups; /* by table index */
};

/* The test step `then X reads Y`: a STEP_THEN without a value. A row or account is in
 * `step.place`. Its keys, an emitted event's fields or the arguments are in `step.args`. */
struct policy_assertion {
    struct step step;
    struct bytes reader;
    bool reads;
    struct rules_subject subject;
    const struct policy_target *target;
    struct bytes source; /* of the item */
};

struct rules_policy {
    struct rules_program *program; /* its tests are the policy's */
    struct rules_policy_facts facts;
    size_t first_import; /* index of the first table that the policy declares */
    uint32_t slot_count; /* of the largest frame */
    struct policy_target **targets;
    size_t target_count;
    struct policy_rule **rules; /* facts.route_count of them */
    struct policy_statement **statements;
    size_t statement_count;
    const struct table *mandates; /* NULL: no representatives */
    struct policy_expr in_force;
};

/* The index of a record's field, or `field_count` if there is none. */
static inline uint32_t policy_field(const struct type *record, struct bytes name)
{
    uint32_t i = 0;
    while (i < record->field_count && !bytes_equal(record->fields[i].name, name)) {
        i++;
    }
    return i;
}

/* NULL if the policy does not refer to it. */
static inline struct policy_target *policy_find_target(const struct rules_policy *policy,
                                                       const struct rules_subject *subject)
{
    for (size_t i = 0; i < policy->target_count; i++) {
        struct policy_target *t = policy->targets[i];
        if (t->kind == subject->kind && bytes_equal(t->name, subject->name)) {
            return t;
        }
    }
    return NULL;
}

/* The keyword of a kind of subject. */
static inline const char *policy_keyword(enum rules_subject_kind kind)
{
    static const char *const KEYWORDS[] = {"table", "account", "emit", "argument"};
    return KEYWORDS[kind];
}

#endif
