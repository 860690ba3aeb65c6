/* What seller_bills.c has put together, for seller_json.c. */
#ifndef APPS_ENERGY_BILLING_SELLER_OUTPUT_H
#define APPS_ENERGY_BILLING_SELLER_OUTPUT_H

#include "apps/common/letters/issuing.h"
#include "apps/energy/billing/seller.h"
#include "apps/energy/import/member_points.h"
#include "apps/energy/import/meter_aliases.h"
#include "apps/energy/invoice/sales.h"

enum notice {
    NOTICE_OPEN,
    NOTICE_UNFINISHED, /* in place of NOTICE_OPEN, with its code */
    NOTICE_CORRECTED,
    NOTICE_UNSETTLED,
    NOTICE_GAPS,
    NOTICE_SUBSTITUTES,
    NOTICE_OUTSIDE,
    NOTICE_UNCOMPARED,
    NOTICES
};

struct notice_text {
    const char *code, *text;
};

extern const struct notice_text NOTICE_TEXTS[NOTICES];

/* One party's part of the output. Arrays of two are by enum bill_side. */
struct statement {
    const struct seller_member *member;
    struct contact contact;
    const struct invoice *invoices;
    size_t count;
    struct bill_day energy[BILL_SIDES];
    int64_t net[BILL_SIDES], gross[BILL_SIDES];
    const struct sales *sales; /* NULL if nothing was issued in her name */
    bool notices[NOTICES];
};

struct output {
    const struct bill_options *options;
    struct seller *seller;
    struct arena *arena;
    const char *period;
    const struct people *people;
    bool issues_documents; /* neither a preview nor a member's copy */
    struct contact community;
    struct points_list points; /* the meters of the member list */
    struct meter_aliases aliases;
    struct map numbers; /* their numbers by pseudonym */
    struct invoice *invoices;
    struct issuing_plan *plans; /* one for each invoice */
    struct statement *statements;
    struct sales *sales;
    struct invoice *copies;          /* of all `sales` */
    struct issuing_plan *copy_plans; /* one for each */
    size_t invoice_count, count, sales_count, copy_count;
};

/* A new object; docs/reference/bills.md has its fields. */
json_t *seller_json(const struct output *o, const struct statement *st);

#endif
