/* Whom `bank export` will not debit after a final return, for documents that announce debits. */
#ifndef APPS_COMMON_BANK_BANK_HOLDS_H
#define APPS_COMMON_BANK_BANK_HOLDS_H

#include "apps/common/archive/archive.h"
#include "apps/common/people/people.h"

struct bank_holds {
    json_t *parties; /* owned; the keys of an object */
    bool unknown;    /* a payment was returned, but the profile cannot read all orders */
};

/* The caller frees ret->parties either way. The reason of a failure is in the session's `why`. */
err bank_holds_read(struct archive *archive, const struct people *people,
                    struct bank_holds *ret) ERR_MUST_USE;

#endif
