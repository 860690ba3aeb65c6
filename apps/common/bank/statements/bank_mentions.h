/* What the statements of an import, and the user's decisions on them, refer to. It decides how much
 * history the import reads (bank_window.h). */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_MENTIONS_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_MENTIONS_H

#include "apps/common/bank/tables/bank_tables.h"

struct bank_mentions {
    const struct match *match;
    const struct camt *camt;
    struct map batches; /* by name: the due date */
    int32_t last_due;   /* of those; 0 if there are none */
};

/* `m` has its lines and words. */
void bank_mentions_init(struct bank_mentions *ret, const struct match *m, const struct camt *c);

err bank_mentions_add_batches(struct bank_mentions *mentions, struct bank_tables *b) ERR_MUST_USE;

/* Early enough for the lines' days, for every batch that they or the reports name, and for any
 * order if a return names none. Without lines, the last batch stands for their days. */
int32_t bank_mentions_window_start(const struct bank_mentions *mentions);

/* About the credits that are neither an order nor its return. */
struct bank_transfers {
    bool any;
    bool has_unknown_number; /* in a text, which may be of an old invoice or a paid bill */
};
struct bank_transfers bank_mentions_transfers(const struct bank_mentions *mentions,
                                              struct match_contract *contracts, size_t count);

void bank_mentions_done(struct bank_mentions *mentions);

#endif
