/* The columns of a caseload, and which heading stands for which (docs/reference/caseload.md).
 *
 * Most headings join a subject and an attribute, in either order: "Naam cliënt", "Budgetnummer",
 * "Fin du contrat". The attributes of a person are the headings of a people list. */
#ifndef APPS_CARE_CASELOAD_COLUMNS_H
#define APPS_CARE_CASELOAD_COLUMNS_H

#include "apps/formats/table/notation.h"

enum case_subject {
    OF_CLIENT,
    OF_REPRESENTATIVE,
    OF_CAREGIVER,
    OF_BUDGET,
    OF_AGREEMENT,
    CASE_SUBJECTS
};
enum { CASE_PERSONS = OF_CAREGIVER + 1 };

enum case_column {
    CASE_CLIENT,
    CASE_DIED,
    CASE_MOVES_TO,
    CASE_REPRESENTATIVE,
    CASE_RELATION,
    CASE_MANDATE_FIRST,
    CASE_MANDATE_LAST,
    CASE_CAREGIVER,
    CASE_BUDGET,
    CASE_LAW,
    CASE_BUDGET_FIRST,
    CASE_BUDGET_LAST,
    CASE_AMOUNT,
    CASE_SPENT,
    CASE_PAID_THROUGH,
    CASE_ANY_PERIOD,
    CASE_SHORT,
    CASE_LATE,
    CASE_EXCESS,
    CASE_REVIEW_ABOVE,
    CASE_AGREEMENT,
    CASE_KIND,
    CASE_ONE_PERSON,
    CASE_RATE,
    CASE_RATE_UNIT,
    CASE_CARE,
    CASE_HOURS,
    CASE_MINUTES,
    CASE_AGREEMENT_FIRST,
    CASE_AGREEMENT_LAST,
    CASE_TOP_UP,
    CASE_COLUMNS
};

enum case_type {
    AS_NUMBER,
    AS_PARTY,
    AS_DAY,
    AS_OPEN_END, /* a last day, or a way to say that there is none */
    AS_MONEY,
    AS_RATE,
    AS_HOURS,
    AS_MINUTES,
    AS_BOOL,
    AS_WORD,
    AS_CARE,
};

struct case_column_facts {
    const char *name; /* for --column, --arg and messages */
    enum case_subject subject;
    enum case_type type;
    const char *attributes; /* folded; beside the subject */
    const char *headings;   /* folded; without it */
};

extern const struct case_column_facts CASE_COLUMN_FACTS[CASE_COLUMNS];

struct case_options {
    const char *path;
    const char *funder; /* whose numbers the file has; NULL: each is looked up in `numbering` */
    const struct numbering *numbering; /* of a funder that has taken others over, or NULL */
    const struct recorded *recorded;   /* needed with `numbering` */
    const char *const *columns;        /* "NAME=HEADING"; NULL-terminated, or NULL */
    const char *const *constants;      /* "NAME=VALUE", for empty cells; likewise */
    const char *laws;                  /* of the scheme: "Wlz | Wmo"; or NULL */
    const char *unit;                  /* of the rates, or NULL */
    enum meter_dates dates;
    enum meter_decimal decimal;
};

#endif
