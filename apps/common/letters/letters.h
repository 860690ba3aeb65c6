/* Form letters from a contract's data. `concordat letters` handles options, people and files; a
 * letter kind reads the ledger and composes each letter between letters_begin and letters_end. */
#ifndef APPS_COMMON_LETTERS_LETTERS_H
#define APPS_COMMON_LETTERS_LETTERS_H

#include "apps/common/people/people.h"
#include "cli/common/law.h"
#include "cli/common/option_values.h"
#include "cli/common/session.h"
#include "formats/document/payment.h"

struct document_output;
struct table_scan;

struct letters {
    struct session session; /* errors go to session.why */
    const char *contract;
    struct law law;
    const char *selection;   /* the command's third argument, such as a year, or NULL */
    int32_t date;            /* --date, or today in the contract's time zone */
    struct option_values to; /* the recipients; empty: all */
    bool local;              /* a follower may answer */
    struct people people;
    int64_t total_cents; /* a kind adds each letter's amount, for the summary */
    /* Private. */
    char sender[PEOPLE_CELL_MAX], first_unaddressed[PEOPLE_CELL_MAX];
    size_t unaddressed;
    struct arena arena;
    struct locale locale;
    struct document document;
    struct document_output *output;
};

struct letter_kind {
    const char *name;   /* "tax-notice" */
    const char *sender; /* a role in the contract's header */
    err (*write)(struct letters *l);
};

/* Whether --to is absent or names this party. */
bool letters_wanted(const struct letters *l, const char *party);

/* Reads a table of the contract; scan.program is set here. */
err letters_read(struct letters *l, struct table_scan scan) ERR_MUST_USE;

/* Starts a letter with letterhead, address and date. It and its arena last until letters_end. */
struct document *letters_begin(struct letters *l, const char *party);

/* Appends the sender's note and writes the letter. `name` is unique and names its files. */
err letters_end(struct letters *l, const char *name) ERR_MUST_USE;

#endif
