/* A list of prices that buyers have agreed with producers. */
#ifndef APPS_ENERGY_PRICES_PAIRS_H
#define APPS_ENERGY_PRICES_PAIRS_H

#include "apps/energy/prices/price_options.h"

/* Figures are FIGURE_UNKNOWN where they are not stated. With neither a price nor a schedule, the
 * buyer pays the meter's own price. */
struct pair_terms {
    int64_t price;
    const char *schedule; /* NULL: none; only a schedule has the following */
    int64_t markup, lowest, highest;
};

struct pair_row {
    struct place at;
    const char *producer; /* a meter number, member number or party, as the file has it */
    const char *member;   /* the party of that member number; NULL if it cannot be one */
    const char *buyer;    /* a party */
    int32_t since;        /* the first of a month, or NO_DAY */
    struct pair_terms terms;
    struct pair_row *next;
};

/* All zero: none. */
struct pair_rows {
    struct pair_row *first, *last;
};

/* For list_find_header. */
size_t pairs_score_header(const struct row *row);

/* Appends the rows of a list whose header was found. They are in the arena. */
void pairs_read(struct list *l, const struct price_options *o, struct arena *a,
                struct pair_rows *to);

/* For people, such as "0.13000 EUR/kWh". */
const char *pair_terms_text(const struct pair_terms *t, struct arena *a);

#endif
