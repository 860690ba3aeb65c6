/* Decides which documents of `concordat invoice write` are not written, and reports why.
 *
 * A document that must not be sent takes its recipient's other new ones with it, because they are
 * paid together. Drafts, and the copies that others than the issuer print, say on their face what
 * they lack, so they are left out only of files for sending. */
#ifndef APPS_ENERGY_BILLING_LEFT_OUT_H
#define APPS_ENERGY_BILLING_LEFT_OUT_H

#include "apps/energy/billing/invoice_files.h"
#include "base/map.h"

struct left_out {
    struct map numbers; /* of the documents */
};

/* Also reports the problems of the documents that are written, as warnings. */
void left_out_find(const struct bill_options *options, const struct invoice_run *run,
                   struct left_out *ret);

bool left_out_has(const struct left_out *l, const struct invoice *in);

void left_out_done(struct left_out *l);

#endif
