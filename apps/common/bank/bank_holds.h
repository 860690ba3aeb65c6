/* Which direct debits `bank export` will not make, for the documents that announce them. */
#ifndef APPS_COMMON_BANK_BANK_HOLDS_H
#define APPS_COMMON_BANK_BANK_HOLDS_H

#include "apps/common/archive/archive.h"
#include "apps/common/people/people.h"

struct bank_holds {
    json_t *parties;   /* owned; the keys of an object are those on hold */
    json_t *last_days; /* owned; by party, of the mandates that lapse within a year */
    bool unknown;      /* there may be either, but the profile cannot read all orders */
};

struct bank_holds_request {
    struct archive *archive;
    const struct people *people;
    const char *directory; /* see folder_open; it has the issuer's other contracts */
    int32_t today;
};

/* The caller frees *ret either way. The reason of a failure is in the session's `why`. */
err bank_holds_read(const struct bank_holds_request *request, struct bank_holds *ret) ERR_MUST_USE;

/* Whether her mandate is too old for a direct debit on that day. */
bool bank_holds_lapsed(const struct bank_holds *holds, const char *party, int32_t day);

/* Accepts an all-zero struct. */
void bank_holds_done(struct bank_holds *holds);

/* In cents; less waits for a later direct debit. 0 if the contract collects any amount. */
int64_t bank_smallest_debit(const struct law *law, int32_t day);

#endif
