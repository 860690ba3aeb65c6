/* Reasons and answers of tax decisions. The contract's rows do not keep them, so that an erasure
 * reaches them; they are read from the requests that wrote those rows. */
#ifndef APPS_TAX_TAX_TEXTS_H
#define APPS_TAX_TAX_TEXTS_H

#include "base/map.h"
#include "cli/common/session.h"

struct tax_text {
    const char *text; /* empty if its request was erased or pruned */
};

/* A row of the contract. `what` and `no` are the further keys of a correction, else NULL and 0. */
struct tax_row_key {
    const char *table, *id, *what;
    int64_t no;
};

struct tax_texts {
    struct arena *arena; /* owns the texts */
    struct map wanted;   /* struct tax_text, by row */
    struct map payers;   /* of those rows */
    struct bytes *payer_list;
};

void tax_texts_init(struct tax_texts *t, struct arena *arena);
void tax_texts_done(struct tax_texts *t);

/* The text of a row: `stored` if an earlier version has kept it there, or else what tax_texts_read
 * will find. */
const struct tax_text *tax_texts_want(struct tax_texts *t, struct tax_row_key row,
                                      const char *payer, const char *stored);

/* Fills in the wanted texts. It asks no node if there are none. INVALID, DENIED, TIMEOUT. */
err tax_texts_read(struct tax_texts *t, struct session *s, const char *contract) ERR_MUST_USE;

#endif
