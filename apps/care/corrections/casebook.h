/* The claims that an officer reads and has selected, with the proposals that wait. Reasons of
 * failures are in the session's `why`. */
#ifndef APPS_CARE_CORRECTIONS_CASEBOOK_H
#define APPS_CARE_CORRECTIONS_CASEBOOK_H

#include "apps/care/corrections/entry.h"
#include "apps/care/scheme.h"
#include "clients/core/rows.h"

/* Both commands take them, so that the second officer can select what the first one did. */
#define CASEBOOK_OPTIONS                                                                           \
    {"client", "PARTY", "only this client's claims", true},                                        \
        {"agreement", "ID", "only the claims of this agreement", true},                            \
        {"claim", "ID", "only this claim", true},                                                  \
        {"from", "DATE", "only claims whose period ends on or after this day", false},             \
        {"through", "DATE", "only claims whose period begins on or before this day", false},       \
    {                                                                                              \
        "as", "PARTY", "the officer; default: the profile's party", false                          \
    }

struct casebook {
    struct session *session;
    struct scheme scheme;
    struct law *law; /* of the care contract */
    const char *officer;
    struct arena arena; /* holds claims and entries */
    /* By client and period, which is the order of confirmation. Withdrawn ones are left out. */
    struct care_claim **claims;
    size_t count;
    json_t *budgets; /* owned; the client of each budget that the officer reads */
};

/* Loads the contract, and checks the officer. Call casebook_done also after a failure. */
err casebook_open(struct session *s, struct casebook *ret) ERR_MUST_USE;

/* Reads or rereads the claims. Fails with INVALID if an option is malformed. Fails with NOT_FOUND
 * if one matches no claim. */
err casebook_read(struct casebook *book) ERR_MUST_USE;

/* The rows of a table that the officer reads; all, or those with this first key. None if the
 * contract lacks the table. */
err casebook_scan(struct casebook *book, const char *table, const char *key,
                  void (*on_row)(void *ctx, struct table_row *row), void *ctx) ERR_MUST_USE;

/* An entry that changes nothing yet, in the arena. */
struct entry *casebook_entry(struct casebook *book, const struct care_claim *claim,
                             enum entry_kind kind);

/* Whether the officer decides the cases of this budget. */
bool casebook_handles(const struct casebook *book, const char *budget);

/* The command that confirms this list, with today's selection and further options. */
const char *casebook_confirm_command(struct casebook *book, const char *options,
                                     const struct entries *list);

/* Accepts an all-zero struct. */
void casebook_done(struct casebook *book);

#endif
