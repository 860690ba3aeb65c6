/* How a grid operator wants coefficients written: a small YAML file with templates of lines. */
#ifndef APPS_ENERGY_KEYS_KEY_LAYOUT_H
#define APPS_ENERGY_KEYS_KEY_LAYOUT_H

#include "base/arena.h"
#include "base/err.h"

enum key_source { KEY_BY_QUARTER_HOUR, KEY_BY_HOUR, KEY_STATIC };

/* What stands in braces in a template. */
enum key_field {
    KEY_OPERATION,
    KEY_PRODUCER,
    KEY_YEAR,
    KEY_MONTH,
    KEY_DAY,
    KEY_LAST_DAY,
    KEY_HOUR,
    KEY_MINUTE,
    KEY_OFFSET,
    KEY_HOUR_OF_YEAR,
    KEY_METER,
    KEY_COEFFICIENT,
    KEY_FIELDS,
};

/* A text, and then a field unless it is the last part. */
struct key_part {
    struct bytes text;
    enum key_field field;
    const struct key_part *next;
};

struct key_layout {
    enum key_source source;
    bool is_percent, stamps_end, uses_crlf;
    bool final_line_end;
    bool expects_whole; /* the operator may refuse coefficients that add up to less */
    uint32_t decimals;
    uint32_t meter_digits; /* a shorter number has lost its leading zeros */
    char decimal_sign;
    bool per_producer;
    /* NULL where the layout has none. Without `row_each`, each consumer has a row of her own. */
    const struct key_part *file, *header, *header_each, *row, *row_each;
};

struct delivered_layout {
    const char *name, *text;
};

/* Ended by a NULL name. The first is the default. */
extern const struct delivered_layout DELIVERED_LAYOUTS[];

/* Loads a delivered layout, or else a file, into the arena. INVALID, IO, LIMIT. */
err key_layout_load(const char *name_or_path, struct arena *a, struct key_layout *ret,
                    struct errtext *reterr) ERR_MUST_USE;

#endif
