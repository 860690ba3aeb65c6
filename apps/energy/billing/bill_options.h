/* What a billing run covers and writes. The struct owns nothing. */
#ifndef APPS_ENERGY_BILLING_BILL_OPTIONS_H
#define APPS_ENERGY_BILLING_BILL_OPTIONS_H

#include "cli/common/option_values.h"
#include "rules/explain/explain.h"

/* Texts are NULL if absent. */
struct bill_options {
    struct option_values members;                  /* empty: all */
    const char *people;                            /* the path of the stored list */
    enum rules_language language;                  /* for those who have none in the list */
    const char *out, *mail, *xml;                  /* directories */
    const char *html, *xlsx, *csv, *pdf, *journal; /* files */
    const char *issued_since;                      /* a date, not validated */
    struct option_values accounts;                 /* NAME=NUMBER, not validated */
    bool draft, reissue, json;
    bool local; /* a follower may answer */
};

/* Whether e-mails or e-invoices are requested, which no draft may be. */
bool bill_options_for_sending(const struct bill_options *options);

/* Whether anything is requested that a member may receive. */
bool bill_options_write_documents(const struct bill_options *options);

/* Whether any file is requested. */
bool bill_options_write_files(const struct bill_options *options);

#endif
