/* What a billing run covers and writes. The structs own nothing. */
#ifndef APPS_ENERGY_BILLING_BILL_OPTIONS_H
#define APPS_ENERGY_BILLING_BILL_OPTIONS_H

#include "rules/explain/explain.h"

/* The members to bill; empty: all. */
struct member_filter {
    const char *const *parties;
    size_t count;
};

bool member_filter_accepts(const struct member_filter *filter, const char *party);

/* Texts are NULL if absent. */
struct bill_options {
    struct member_filter members;
    const char *people;                            /* the path of the people list */
    enum rules_language language;                  /* for those who have none in the list */
    const char *out, *mail, *xml;                  /* directories */
    const char *html, *xlsx, *csv, *pdf, *journal; /* files */
    const char *issued_since;                      /* a date, not validated */
    const char *const *accounts;                   /* NAME=NUMBER, not validated */
    size_t account_count;
    bool draft, strict, json;
    bool local; /* a follower may answer */
};

/* Whether PDF, e-mail, e-invoices or the journal are requested by their own options. */
bool bill_options_need_invoices(const struct bill_options *options);

/* Whether an incomplete or wrong invoice prevents all output. */
bool bill_options_for_sending(const struct bill_options *options);

/* Whether any file is requested. */
bool bill_options_write_files(const struct bill_options *options);

#endif
