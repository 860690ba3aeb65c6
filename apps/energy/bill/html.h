/* Bills as one HTML page that prints on A4 and needs no other file, no script and no network.
 *
 *   html_begin > html_bill, for each member > html_end */
#ifndef APPS_ENERGY_BILL_HTML_H
#define APPS_ENERGY_BILL_HTML_H

#include "apps/energy/bill/text.h"
#include "apps/formats/text/markup.h"

/* whose: for the page's title; NULL if it has several bills. */
void html_begin(const struct markup *k, const struct bill_month *m,
                const struct bill_member *whose);

/* Each bill begins a sheet of paper, and may have a language of its own. */
void html_bill(const struct markup *k, const struct bill_month *m, const struct bill_member *one);

void html_end(const struct markup *k);

#endif
