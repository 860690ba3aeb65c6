/* Filters a contract's data by a reader's permissions (rules/access/rights.h). The reader gets the
 * tables, account families and decisions that one of its parties may read in full, and of the rest
 * whatever refers to one of its parties or is opened by the read policy. */
#ifndef RULES_ACCESS_FILTER_H
#define RULES_ACCESS_FILTER_H

#include "rules/access/policy.h"
#include "rules/access/rights.h"

/* The reader whose permissions are checked. */
struct rules_reader {
    bool (*owns)(const void *ctx, struct bytes party); /* whether the reader acts as that party */
    /* Whether a grant covers that table or family. */
    bool (*granted)(const void *ctx, struct bytes place);
    const void *ctx;
    const struct rules_policy_reader *policy; /* required if the contract has a read policy */
};

/* A contract with its inferred permissions and its read policy. */
struct rules_permissions {
    const struct rules_program *program;
    const struct rules_rights *rights;
    const struct rules_policy *policy; /* NULL: none */
};

/* Whether the reader may read one row, account, emitted event or argument, by inferred permissions,
 * a grant or the policy. */
bool rules_filter_allows(const struct rules_permissions *b, const struct rules_item *item,
                         const struct rules_reader *who);

/* Whether it is a secret table, whose rows refer to nobody. */
bool rules_filter_is_secret(const struct rules_permissions *b, const struct rules_subject *subject);

/* Whether a row or account refers to one of the reader's parties. A stored key may lack its last
 * components. `owns` is called for each party until it returns true. */
bool rules_filter_owns(const struct rules_permissions *b, const struct rules_item *item,
                       const struct rules_reader *who);

/* Calls on_item for each row, account and emitted event in a list of effects. */
void rules_filter_each_item(struct bytes effects, void *ctx,
                            void (*on_item)(void *ctx, const struct rules_item *item));

/* These four consider inferred readers and grants, not the policy. */
bool rules_filter_allows_subject(const struct rules_permissions *b,
                                 const struct rules_subject *subject,
                                 const struct rules_reader *who);
bool rules_filter_allows_table(const struct rules_permissions *b, size_t table,
                               const struct rules_reader *who);
bool rules_filter_allows_family(const struct rules_permissions *b, size_t family,
                                const struct rules_reader *who);
bool rules_filter_allows_event(const struct rules_permissions *b, size_t event,
                               const struct rules_reader *who);

/* Appends the effects of an event that the reader may read, as a JSON list, and returns their
 * number. The permissions in `b` also apply to the effects of earlier contract versions. */
size_t rules_filter_effects(const struct rules_permissions *b, struct bytes effects,
                            const struct rules_reader *who, struct buf *ret);

/* Whether the element `part` of every effect equals this text. It is meant for governance
 * records. */
bool rules_filter_effect_names(struct bytes effects, size_t part, struct bytes text);

/* Returns the element `part` of the governance effect with that index, in the arena, or an empty
 * text if there is none. */
struct bytes rules_filter_effect_text(struct bytes effects, size_t index, size_t part,
                                      struct arena *a);

#endif
