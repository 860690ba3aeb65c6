/* The name that the ledger has for a meter of a member list (members.h).
 *
 * A name contains a hash of the meter number. Earlier releases also hashed the zeros that a
 * spreadsheet appends, as in "...001.0". A name that was recorded that way stays in use. A meter
 * without a recorded name gets that of the plain number. */
#ifndef APPS_FORMATS_LIST_METER_NAMES_H
#define APPS_FORMATS_LIST_METER_NAMES_H

#include "base/arena.h"
#include "base/bytes.h"

struct listed_meter {
    const char *id;   /* the plain number */
    size_t decimals;  /* the zeros that followed it in the list */
    const char *name; /* as the row gives it, or NULL */
};

/* Reads a cell. The id is in the arena, and the name is NULL. */
struct listed_meter meter_names_read_number(struct bytes cell, struct arena *a);

/* Whether `name` is the name of the owner's meter with this number, in the current form or in that
 * of an earlier release. */
bool meter_names_match(const char *name, const char *owner, bool produces, const char *number);

/* The name to use: a text in the arena, or meter->name if that was not made from the number. */
const char *meter_names_recorded(const struct listed_meter *meter,
                                 bool (*is_recorded)(const void *ctx, const char *name),
                                 const void *ctx, struct arena *a);

#endif
