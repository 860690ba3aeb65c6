/* An office's caseload, read from one flat table (docs/reference/caseload.md). No ledger access.
 *
 *   client > budgets
 *          > mandates, each of a representative
 *          > agreements > wordings, by first day, each with a caregiver
 *
 * Each record collects the facts of all rows that name it. */
#ifndef APPS_CARE_CASELOAD_CASELOAD_H
#define APPS_CARE_CASELOAD_CASELOAD_H

#include <jansson.h>

#include "apps/care/caseload/columns.h"
#include "apps/care/caseload/fact.h"
#include "apps/common/people/people.h"
#include "crypto/sha256.h"

enum { CASELOAD_ROWS_MAX = 200000, CASELOAD_BYTES_MAX = 1 << 30 }; /* all is checked in memory */

struct case_record {
    const char *key; /* the party, or the id; of a mandate, the representative */
    uint64_t line;   /* of its first row */
    const struct fact *facts[CASE_COLUMNS]; /* NULL: not stated */
    const struct case_record *client;       /* of a client: herself */
    struct case_record *next;
    struct case_record *budgets, *mandates, *agreements; /* of a client */
    struct case_record *wordings;                        /* of an agreement */
    struct sha256 *rows; /* of a client: the unfinished hash of the headings and her rows */
};

struct case_person {
    struct person person;
    uint64_t lines[PEOPLE_COLUMNS];
    bool is[CASE_PERSONS];
    bool in_full; /* the file gives her party name, and no number */
    struct case_person *next;
};

struct caseload {
    const char *path;
    struct case_record *clients; /* in the order of the file */
    struct case_person *people;  /* likewise */
    bool has[CASE_COLUMNS];      /* the file has this column, so an empty cell says something */
    json_t *mapping;             /* owned; see apps/care/mapping.h. May be NULL */
    struct arena arena;
};

/* With an error in the findings, the result must not be used. Free it either way. */
void caseload_read(const struct case_options *options, struct findings *f, struct caseload *ret);

/* Accepts an all-zero struct. */
void caseload_done(struct caseload *c);

#endif
