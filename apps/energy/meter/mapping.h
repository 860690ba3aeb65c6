/* Column mappings, for tables whose headings no format knows. */
#ifndef APPS_ENERGY_METER_MAPPING_H
#define APPS_ENERGY_METER_MAPPING_H

#include <stddef.h>
#include <stdint.h>

#include "base/err.h"

enum mapping_field {
    MAPPING_DATE,
    MAPPING_TIME, /* with or without the date */
    MAPPING_END,
    MAPPING_METER,
    MAPPING_DIRECTION,
    MAPPING_UNIT,
    MAPPING_VALUE,
    MAPPING_CONSUMPTION,
    MAPPING_PRODUCTION,
    MAPPING_ALLOCATION, /* the share of the row's reading; of the consumption, if it has both */
    MAPPING_REST,       /* the rest of the same */
    MAPPING_PRODUCTION_ALLOCATION,
    MAPPING_PRODUCTION_REST,
    MAPPING_FIELDS,
};

enum {
    MAPPING_COLUMNS_MAX = 64, /* considered for a proposal */
    MAPPING_TEXT_MAX = 160,
    MAPPING_LAYOUTS_MAX = 64,
};

/* As in --column and in mapping files. */
extern const char *const MAPPING_FIELD_NAMES[MAPPING_FIELDS];

struct mapping_proposal {
    /* A heading that is empty, too long, numeric or repeated is replaced by its column number. */
    char headings[MAPPING_COLUMNS_MAX][MAPPING_TEXT_MAX];
    size_t heading_count;
    uint64_t heading_line;               /* 0: the table has no heading row */
    const char *columns[MAPPING_FIELDS]; /* into headings; NULL: none */
};

struct table;
struct take;

/* Guesses from the first two rows with a time and a number; NULL if there are none. The caller
 * frees it. */
struct mapping_proposal *mapping_propose(const struct table *t, const struct take *take);

/* Fails with INVALID if a column of shares is mapped without the column of their readings. */
err mapping_check_shares(const char *const columns[MAPPING_FIELDS],
                         struct errtext *reterr) ERR_MUST_USE;

/* The column number, from 1, that a mapping's text stands for; 0: it is a heading. */
uint32_t mapping_number(const char *text);

#endif
