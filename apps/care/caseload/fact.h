/* One value of a caseload. */
#ifndef APPS_CARE_CASELOAD_FACT_H
#define APPS_CARE_CASELOAD_FACT_H

#include "base/arena.h"

/* What a cell states. Equal values have equal texts, spelt as in events. */
struct fact {
    const char *text; /* kinds of care are sorted, with commas between them */
    int64_t
        number;    /* a day, cents, minutes, 1 for yes; 1 for a party or id that is given in full */
    uint64_t line; /* 0: it comes from --arg */
    const char *funder; /* under whom a number was found, or NULL */
};

/* Of "12.50 EUR" or "12.50 EUR/h". False if it has more decimals, or is too large. */
bool case_cents_parse(const char *amount, int64_t *ret);

const char *case_cents_text(struct arena *a, int64_t cents, const char *unit);

const char *case_day_text(struct arena *a, int64_t day);

#endif
