/* One event through both evaluators. They must agree on all that rules_apply answers, and must ask
 * the store the same questions in the same order: a ledger keeps the answers alone, and explains an
 * old record by replaying them. */
#ifndef TESTS_REFERENCE_BOTH_H
#define TESTS_REFERENCE_BOTH_H

#include "rules/rules.h"

struct both {
    struct arena arenas[2];
    struct buf told[2]; /* questions and answer of each */
    bool grown;         /* stored rows end with a field that a newer version has added */
    uint64_t events, ends[RULES_FAULT + 1], faults[RULES_FAULT_CIVIL + 1];
    uint64_t at_bound; /* events that spent all the steps that they may */
};

void both_init(struct both *b);
void both_done(struct both *b);

/* Exits with 1 at a difference, which it prints. *ret is valid until the next call. */
void both_apply(struct both *b, const struct rules_program *program, const struct rules_event *ev,
                const struct rules_store *store, struct rules_out *ret);

typedef void evaluator(const struct rules_program *program, const struct rules_event *event,
                       const struct rules_store *store, struct arena *arena, struct rules_out *ret);

/* The linker's name for rules_apply itself, whose callers it sends to differ.c. */
evaluator __real_rules_apply;
evaluator reference_rules_apply;

#endif
