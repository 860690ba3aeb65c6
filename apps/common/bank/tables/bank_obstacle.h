/* Why an order cannot enter a bank file. */
#ifndef APPS_COMMON_BANK_TABLES_BANK_OBSTACLE_H
#define APPS_COMMON_BANK_TABLES_BANK_OBSTACLE_H

#include "apps/common/bank/tables/bank_plans.h"

/* The texts are static or in the arena of the tables. */
struct bank_obstacle {
    const char *cause; /* for programs (docs/reference/bank-export.md); NULL: there is none */
    const char *why;
    const char *payable;     /* the day on which a wait ends, or NULL */
    const char *return_code; /* of a hold, or NULL */
    bool is_input_error;     /* rather than a refusal; it decides the exit code */
};

/* Returns what the holder's row in the people list lacks for an order. `h` may be NULL. */
struct bank_obstacle bank_obstacle_in_list(const struct bank_tables *b,
                                           const struct bank_tables_batch *batch,
                                           const struct sepa_holder *h);

/* All that the people list says against ordering it. */
struct bank_obstacle bank_obstacle_to_order(struct bank_tables *b,
                                            const struct bank_tables_batch *batch,
                                            const struct match_order *order);

/* The same for a recorded order, whose accounts must also be those of the time of ordering. */
struct bank_obstacle bank_obstacle_to_file(struct bank_tables *b, const struct bank_plans *plans,
                                           const struct bank_tables_batch *batch,
                                           const struct match_order *order);

/* A new {who, cause, why, payable?, return_code?}. */
json_t *bank_obstacle_json(const char *who, struct bank_obstacle obstacle);

/* INVALID if the list lacks the creditor identifier for a batch of direct debits. */
err bank_check_creditor(struct bank_tables *b, const struct bank_tables_batch *batch) ERR_MUST_USE;

#endif
