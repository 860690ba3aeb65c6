/* Reads an hours file: a row for each visit. It needs no ledger. */
#ifndef APPS_CARE_HOURS_VISITS_H
#define APPS_CARE_HOURS_VISITS_H

#include <jansson.h>

#include "apps/formats/list/further_answers.h"
#include "apps/formats/list/time_unit.h"
#include "apps/formats/table/notation.h"
#include "input/figures.h"
#include "input/findings.h"
#include "rules/model/civil.h"

enum { DAY_MINUTES = 1440, VISITS_MAX = 100000 };

struct visit {
    struct place at;
    const char *client, *agreement, *caregiver, *budget, *care; /* as written; "" if blank */
    const char *client_name, *caregiver_name;                   /* likewise */
    int32_t day;                                                /* on which it began */
    int32_t received, handed_over;                              /* or NO_DAY */
    int64_t minutes;                                            /* 1 to DAY_MINUTES */
    int64_t start_s, end_s; /* since 1970; equal if not stated */
    int64_t rate, amount;   /* in cents, or FIGURE_UNKNOWN */
    bool is_rounded;        /* it has an amount, and its duration was no whole minutes */
};

struct visits_options {
    const char *const *columns; /* NAME=HEADING; ends with NULL */
    struct stated_time unit;    /* for a column that states none */
    struct further_answers further;
    enum meter_dates dates;
    enum meter_decimal decimal;
    struct civil_zone zone; /* of start and end times */
};

struct visits {
    struct list *list;   /* owned; holds the texts and the items */
    struct visit *items; /* in the order of the file */
    size_t count;
    struct visit *cancelled; /* the rows with a day and 0 hours */
    size_t cancelled_count;
    bool names_clients; /* it has a column of clients or agreements */
    json_t *mapping;    /* owned; see apps/care/mapping.h. May be NULL */
};

/* False after an error; then no visit may be used. Call visits_done either way. */
bool visits_read(const char *path, const struct visits_options *options, struct findings *f,
                 struct visits *ret);

/* Accepts an all-zero struct. */
void visits_done(struct visits *v);

#endif
