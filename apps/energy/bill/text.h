/* The words of energy bills in one language, as plain text in the locale's arena. */
#ifndef APPS_ENERGY_BILL_TEXT_H
#define APPS_ENERGY_BILL_TEXT_H

#include "apps/energy/bill/bill.h"
#include "apps/energy/bill/bill_catalog.h"
#include "apps/formats/text/locale.h"

/* The rows of words.tsv. */
SAY_ROWS(CATALOG_DECLARE)

/* With their units; a dash for FIGURE_UNKNOWN. Energy is rounded to whole Wh. */
const char *bill_text_kwh(const struct locale *locale, int64_t mwh);
const char *bill_text_price(const struct locale *locale, int64_t price);

/* "the buyer's name"; and the sentence with all that a document lacks, or "". */
const char *bill_text_mention(const struct locale *locale, enum bill_mention mention);
const char *bill_text_missing(const struct locale *locale, uint32_t missing);

#endif
