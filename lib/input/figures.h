/* The integer units of figures in documents: money in cents, energy in mWh, prices in
 * 0.00001 EUR/kWh, rates in 0.0001 %, and days since 1970. */
#ifndef INPUT_FIGURES_H
#define INPUT_FIGURES_H

#include <stdint.h>

#define FIGURE_MAX INT64_C(10000000000000) /* so that sums fit */
#define FIGURE_UNKNOWN INT64_MIN           /* the ledger does not hold it; not zero */
#define NO_DAY INT32_MIN

enum { EUR_DECIMALS = 2, KWH_DECIMALS = 6, PRICE_DECIMALS = 5, RATE_DECIMALS = 4 };

#endif
