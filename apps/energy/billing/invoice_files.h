/* Writes invoices to the files that the options of `concordat invoice write` ask for. */
#ifndef APPS_ENERGY_BILLING_INVOICE_FILES_H
#define APPS_ENERGY_BILLING_INVOICE_FILES_H

#include "apps/common/letters/issuing.h"
#include "apps/energy/billing/bill_options.h"
#include "apps/energy/invoice/journal.h"
#include "apps/energy/invoice/sales.h"

struct invoice_run {
    const char *period;   /* "2026-07", "2026-Q3" or "2026": the start of file names */
    bool only_pdf_in_out; /* one document: no pages and tables of its period */
    const struct invoice *invoices;
    size_t count;
    struct issuing *issuing;                /* NULL: no archive */
    struct issuing_plan *plans;             /* with it, one for each invoice */
    const struct journal_payment *payments; /* of the period, for the journal */
    size_t payment_count;
    const struct sales *sales; /* each gets an overview, followed by its copies */
    size_t sales_count;
};

/* The name of an invoice's files in --out and --mail, without the extension. */
const char *invoice_file_stem(struct arena *a, const char *period, const struct invoice *in);

/* The same for a producer's overview. */
const char *invoice_sales_stem(struct arena *a, const char *period, const struct sales *sales);

/* Writes the files, without the documents that must not be sent (left_out.h). Returns the exit
 * code. */
int invoice_files_write(const struct bill_options *options, const struct invoice_run *run);

#endif
