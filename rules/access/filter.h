/* Filters a contract's data by a reader's permissions (rules/access/rights.h). The reader gets the
 * tables, account families and decisions that one of its parties may read in full, and of the rest
 * whatever refers to one of its parties. */
#ifndef RULES_ACCESS_FILTER_H
#define RULES_ACCESS_FILTER_H

#include "rules/access/rights.h"

/* Who asks. */
struct rules_reader {
    bool (*owns)(const void *ctx, struct bytes party);    /* is that party one of theirs? */
    bool (*granted)(const void *ctx, struct bytes place); /* may they see that table or family? */
    const void *ctx;
};

/* A contract, and what its text says of it. */
struct rules_book {
    const struct rules_program *program;
    const struct rules_rights *sight;
};

bool rules_filter_allows_table(const struct rules_book *b, size_t table,
                               const struct rules_reader *who);
bool rules_filter_allows_family(const struct rules_book *b, size_t family,
                                const struct rules_reader *who);
bool rules_filter_allows_event(const struct rules_book *b, size_t event,
                               const struct rules_reader *who);

/* Whether an account bears a party of theirs; key: as stored. */
bool rules_filter_owns_account(const struct rules_program *program, struct bytes key,
                               const struct rules_reader *who);

/* Whether a row does; json: {"key":["2026-07-01","c01"],"row":{"energy":"1.000 Wh"}} */
bool rules_filter_owns_row(const struct rules_program *program, size_t table, struct bytes json,
                           const struct rules_reader *who);

/* Appends those of an event's effects that they see, as a list again; returns how many. What
 * the book says of a table or family counts, also for what an earlier version did. */
size_t rules_filter_effects(const struct rules_book *b, struct bytes effects,
                            const struct rules_reader *who, struct buf *ret);

/* Whether that part of an effect alone is this text; for the ledger's own decisions. */
bool rules_filter_effect_names(struct bytes effects, size_t part, struct bytes text);

#endif
