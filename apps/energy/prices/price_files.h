/* Reads the files of a price import, each as the kind that its header shows. */
#ifndef APPS_ENERGY_PRICES_PRICE_FILES_H
#define APPS_ENERGY_PRICES_PRICE_FILES_H

#include "apps/energy/prices/calendar.h"
#include "apps/energy/prices/pairs.h"

/* It points into itself, so it cannot be copied. */
struct price_files {
    const struct price_options *options;
    struct schedules schedules; /* a day may lack some prices */
    struct pair_rows pairs;

    /* Private. */
    struct calendar calendar;
    struct arena arena;
};

/* `zone` is the community's. The options and findings must outlive *ret. */
void price_files_init(struct price_files *ret, const struct price_options *options,
                      struct civil_zone zone, struct findings *findings);

/* Errors go to the findings. The path must outlive both. */
void price_files_read(struct price_files *f, const char *path);

/* After the last file: adds the calendars' prices for these days to the schedules. */
void price_files_expand(struct price_files *f, int32_t first, int32_t last);

/* Accepts an all-zero struct. */
void price_files_done(struct price_files *f);

#endif
