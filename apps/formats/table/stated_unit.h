/* Finds the unit and scale that a table states for its numbers: "Wärme in kWh", "heat_kwh",
 * "Base en k€", "Price (ct/kWh)", "Amounts in thousands". Callers convert the numbers, and refuse a
 * unit that they cannot convert. */
#ifndef APPS_FORMATS_TABLE_STATED_UNIT_H
#define APPS_FORMATS_TABLE_STATED_UNIT_H

#include "base/bytes.h"

enum { STATED_NAME_SIZE = 16 }; /* a ledger's currency has at most 8 letters */

/* All zero: nothing is stated. */
struct stated_unit {
    char name[STATED_NAME_SIZE]; /* as contracts spell it: "kWh", "EUR", "pct"; or empty */
    char per[STATED_NAME_SIZE];  /* the denominator, or empty */
    int32_t exponent;            /* numbers are multiples of 10^exponent of the unit */
    bool ambiguous;              /* several units, an unsupported one, or a doubtful word */
    bool mismatch;               /* a unit of another quantity than the expected one */
    bool other_words;            /* the text says more than a unit */
};

/* Reads a heading or a cell. `expected` is any unit of the column's quantity, such as "Wh" or
 * "EUR/kWh", and decides what short words mean: "min" is a unit only in a column of durations. */
struct stated_unit stated_unit_read(struct bytes text, struct bytes expected);

/* Reads a title or a note. Amounts ("a 30 kW plant") and units of other quantities are ignored. */
struct stated_unit stated_unit_read_title(struct bytes text, struct bytes expected);

/* Splits a unit as a contract spells it. */
struct stated_unit stated_unit_of(struct bytes unit);

bool stated_unit_is_empty(const struct stated_unit *u);

/* Adds a second statement about the same numbers. A contradiction makes *u ambiguous. */
void stated_unit_merge(struct stated_unit *u, const struct stated_unit *other);

#endif
