/* Reads the books of a contract from the template `community`, and checks them against its
 * accounts. */
#ifndef APPS_ENERGY_BOOKS_BOOKS_FETCH_H
#define APPS_ENERGY_BOOKS_BOOKS_FETCH_H

#include "apps/common/people/people.h"
#include "apps/energy/billing/bill_options.h"
#include "apps/energy/books/books.h"
#include "cli/common/law.h"

struct books_query {
    const struct bill_options *options; /* `members` and `local` */
    const struct people *people;        /* for names; may be all zero */
    /* The documents in this range get their lines, and the profile must read everything.
     * NULL: no lines, and only the parties that it reads. */
    const struct books_range *whole;
};

/* Reads "2026-07", "2026-Q3" or "2026", and gives its usual spelling in the arena. INVALID. */
err books_parse_period(const char *text, struct arena *a, struct books_range *ret,
                       const char **ret_name, struct errtext *reterr) ERR_MUST_USE;

/* Today in the contract's time zone. */
int32_t books_today(const struct law *law);

/* The result is in the arena. INVALID: another template. DENIED: the profile reads too
 * little. CONFLICT: the entries do not add up to the ledger's accounts or to their documents.
 * TIMEOUT. The reason is in the session. */
err books_fetch(struct law *law, const struct books_query *query, struct arena *a,
                struct books *ret) ERR_MUST_USE;

/* Lets a range without a first day begin at the retention floor. CONFLICT: it begins before. */
err books_check_range(const struct law *law, const struct books *b,
                      struct books_range *range) ERR_MUST_USE;

#endif
