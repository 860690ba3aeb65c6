/* The energy of a month as a picture (SVG): a bar a day, its local part at the foot. */
#ifndef APPS_ENERGY_BILL_PICTURE_H
#define APPS_ENERGY_BILL_PICTURE_H

#include "apps/energy/bill/text.h"
#include "apps/formats/text/markup.h"

/* The colours are the page's: classes `local` and `rest`. label: for who cannot see it. */
void picture_put(const struct markup *k, const struct bill_month *m, const struct bill_energy *e,
                 const char *label);

#endif
