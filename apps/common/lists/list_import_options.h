/* What the user chooses for the import of a list. */
#ifndef APPS_COMMON_LISTS_LIST_IMPORT_OPTIONS_H
#define APPS_COMMON_LISTS_LIST_IMPORT_OPTIONS_H

#include "apps/formats/table/notation.h"
#include "cli/common/option_values.h"

/* A text is NULL if it was not given. The struct does not own its texts. */
struct list_import_options {
    const char *path, *event, *batch;
    const char *dates;                /* dmy or mdy */
    const char *decimal;              /* point or comma */
    struct option_values signers;     /* none: the party that the contract names */
    struct option_values columns;     /* NAME=HEADING */
    struct option_values constants;   /* NAME=VALUE, for every event */
    struct option_values left_out;    /* headings of columns that are not to be read */
    struct option_values same_people; /* confirmed party names, or "*" */
    bool split;                       /* rows that exceed a list argument make several events */
    bool member_dates;                /* see struct list_options */
    bool check;
    bool quiet;          /* no progress */
    bool write_unsigned; /* requests go to a file instead of a node */
};

struct list_import_options list_import_options_of(const struct given *g);

/* What --dates and --decimal say. INVALID. */
err list_import_notation(const struct list_import_options *options, enum meter_dates *ret_dates,
                         enum meter_decimal *ret_decimal, struct errtext *reterr) ERR_MUST_USE;

#endif
