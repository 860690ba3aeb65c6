/* The printed numbers of contracts that keep only a serial number for each seller: SERIES/SERIAL.
 * Results are in the arena. */
#ifndef APPS_COMMON_ARCHIVE_SERIES_H
#define APPS_COMMON_ARCHIVE_SERIES_H

#include "base/arena.h"

/* In the state of an archived invoice: its number, if that is not series_number. */
#define SERIES_ARCHIVED_NUMBER "number"

struct folder;

struct serial {
    const char *contract, *seller;
    int64_t number;
};

/* CONTRACT/SELLER/SERIAL. */
const char *series_number(struct arena *a, struct serial s);

/* The same within the limits of a country that has any: at most 35 characters, of which none is a
 * full stop. */
const char *series_short_number(struct arena *a, struct serial s);

/* Whichever of the two a new invoice gets in the seller's country, an ISO code or "". */
const char *series_new_number(struct arena *a, struct serial s, const char *country);

/* What the archive and file names call the invoice. */
const char *series_archive_name(struct arena *a, struct serial s);

/* The number with which it was issued. NULL if the folder has no readable record of it. */
const char *series_issued_number(struct arena *a, struct serial s, const struct folder *folder);

#endif
