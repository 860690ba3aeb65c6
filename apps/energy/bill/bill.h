/* The figures that invoices, their checks and the books share. Units are those of input/figures.h.
 */
#ifndef APPS_ENERGY_BILL_BILL_H
#define APPS_ENERGY_BILL_BILL_H

#include "input/figures.h"

enum { BILL_DAYS_MAX = 31 }; /* of a month */

/* What an invoice must say (Directive 2006/112/EC, article 226; the register number in France). */
enum bill_mention {
    BILL_SELLER_NAME,
    BILL_SELLER_ADDRESS,
    BILL_SELLER_VAT,
    BILL_SELLER_REGISTRATION,
    BILL_EXEMPTION,
    BILL_BUYER_NAME,
    BILL_BUYER_ADDRESS,
    BILL_BUYER_VAT,
    BILL_MENTIONS,
};

/* The lines of a document at one rate of VAT. */
struct bill_rate {
    int64_t rate, net, tax;
    bool reverse;
};

enum bill_side { BILL_USED, BILL_MADE, BILL_SIDES };

struct bill_day {
    bool read;             /* false: no reading at all */
    int64_t energy, local; /* local: what came from the community, or went to it */
};

/* Local energy in tenths of a per cent of all; FIGURE_UNKNOWN if there is none. */
int64_t bill_share(const struct bill_day *day);

/* Energy to the nearest Wh. */
int64_t bill_whole(int64_t energy);

#endif
