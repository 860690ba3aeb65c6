/* The words of energy bills in one language, as plain text in the locale's arena. */
#ifndef APPS_ENERGY_BILL_TEXT_H
#define APPS_ENERGY_BILL_TEXT_H

#include "apps/energy/bill/bill.h"
#include "apps/energy/bill/bill_catalog.h"
#include "apps/formats/text/locale.h"

/* The rows of words.tsv. */
SAY_ROWS(CATALOG_DECLARE)

/* With their units; a dash for FIGURE_UNKNOWN. Only bill_text_kwh rounds, to whole Wh. */
const char *bill_text_kwh(const struct locale *locale, int64_t mwh);
const char *bill_text_energy(const struct locale *locale, int64_t mwh);
const char *bill_text_price(const struct locale *locale, int64_t price);

/* "Invoice"; "Invoice no. 12". */
const char *bill_text_title(const struct locale *locale, const struct bill_document *d);
const char *bill_text_document(const struct locale *locale, const struct bill_document *d);

/* What a line is for; and how its net and VAT come about, in sentences. */
const char *bill_text_line(const struct locale *locale, const struct bill_month *m,
                           const struct bill_line *l);
const char *bill_text_why(const struct locale *locale, const struct bill_line *l);

const char *bill_text_move(const struct locale *locale, const struct bill_month *m,
                           const struct bill_move *move);
const char *bill_text_notice(const struct locale *locale, const struct bill_notice *n);

/* "the buyer's name"; and the sentence with all that a document lacks, or "". */
const char *bill_text_mention(const struct locale *locale, enum bill_mention mention);
const char *bill_text_missing(const struct locale *locale, uint32_t missing);

#endif
