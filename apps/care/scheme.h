/* The contracts of a deployed care scheme. Users name only the care contract; its `uses` lead to
 * the others. */
#ifndef APPS_CARE_SCHEME_H
#define APPS_CARE_SCHEME_H

#include "clients/core/contract_fetch.h"

enum scheme_part { SCHEME_CARE, SCHEME_REGISTERS, SCHEME_DOCUMENTS, SCHEME_MANDATES, SCHEME_PARTS };

struct scheme {
    struct law parts[SCHEME_PARTS];
    char *names[SCHEME_PARTS]; /* owned */
};

/* Loads the care contract. INVALID if it is none. Call scheme_done also after a failure. */
err scheme_load(struct session *s, const char *care, struct scheme *ret) ERR_MUST_USE;

/* One of its contracts, which is fetched and compiled on first use. */
err scheme_part(struct scheme *scheme, enum scheme_part part, struct law **ret) ERR_MUST_USE;

#define SCHEME_OUT_OF_DATE                                                                         \
    "the scheme is out of date (`concordat care apply` upgrades all its contracts)"

/* The check of each command that records. DENIED, with the commands that upgrade the scheme. */
err scheme_require_current(struct scheme *scheme) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void scheme_done(struct scheme *scheme);

#endif
