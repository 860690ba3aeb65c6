/* An invoice, credit note or debit note of any contract.
 *
 * The community issues it and handles the money; a member receives it. The community is the seller,
 * the buyer (self-billing), or an agent that bills in the name of each seller.
 *
 * Units are those of figures.h: mWh, cents, 0.00001 EUR/kWh, 0.0001 %, days since 1970.
 * Amounts are positive when the buyer owes them to the seller. Zero or NULL omits an optional
 * field. The struct owns nothing. */
#ifndef APPS_ENERGY_INVOICE_INVOICE_H
#define APPS_ENERGY_INVOICE_INVOICE_H

#include "apps/energy/bill/text.h"
#include "apps/formats/document/payment.h"

enum invoice_item {
    ITEM_ENERGY,     /* shared within the community */
    ITEM_SURPLUS,    /* not used within the community */
    ITEM_ENERGY_FEE, /* per kWh */
    ITEM_FIXED_FEE,  /* per period */
    ITEM_CHARGE,     /* one-off */
    ITEM_EXCISE,
    INVOICE_ITEMS,
};

struct invoice_days {
    int32_t first, last;
};

struct invoice_line {
    enum invoice_item item;
    const char *text;        /* optional; replaces the item's name */
    const char *meter;       /* optional */
    const char *band;        /* optional: of a price by time */
    bool average;            /* the price varied, so `net` is not quite quantity times price */
    const char *exemption;   /* optional: why it has no VAT; see exemption.h */
    int32_t first, last;     /* optional: days of supply, if not the whole period */
    struct invoice_days own; /* optional: of those, the days of membership */
    const char *unit; /* of quantity and price, as contracts spell it; NULL: kWh; "": pieces */
    int64_t quantity, price; /* both 0 for a lump sum; quantity is in millionths */
    bool unpriced;           /* a share of a cost: the quantity is only shown */
    int64_t net;
    int64_t tax;        /* only if the invoice has tax_by_line */
    int64_t rate;       /* of VAT */
    bool reverse;       /* the buyer owes the VAT */
    bool billed_before; /* in a correction: takes back a line of the corrected document */
};

/* For information: energy of one meter or month. */
struct invoice_usage {
    const char *meter; /* optional */
    int32_t month;     /* optional: its first day */
    int64_t total;     /* consumed, or produced if self-billed; 0 if unknown */
    int64_t local;     /* of that, shared within the community */
};

/* Documents of several sellers that a member pays, or is credited, in one amount. */
struct invoice_joint {
    const struct invoice *documents; /* the last one requests or announces the amount */
    size_t count;                    /* 0: the document stands alone */
    int64_t payable;                 /* the sum of their invoice_payable */
    int64_t paid_since;              /* and of their paid_since */
};

struct invoice {
    struct contact seller, buyer;
    const struct contact *agent; /* optional; may be the seller or the buyer too */
    bool self_billed;            /* the member sells, and the community issues the document */
    bool passes_through;  /* the agent owes the seller the gross amount, with her VAT and excise */
    bool sellers_copy;    /* says nothing about the buyer's payment */
    bool reasons_by_line; /* see exemption.h */
    const char *delivered_to; /* optional: the buyer's meters, if the lines name the seller's */
    struct invoice_joint joint;
    bool unfinished;    /* documents that are paid with it may follow, so it requests nothing yet */
    bool general;       /* of a contract's own tables, so it says nothing about energy */
    bool draft;         /* no number, payment instructions, e-invoice, e-mail or journal entry */
    const char *number; /* "SON-2026-00017" */
    const char *corrects;    /* optional: the number of the corrected document */
    int32_t corrects_issued; /* optional: its day */
    int32_t issued, due;
    int32_t first, last;     /* the billing period */
    struct invoice_days own; /* optional: of those, the days of membership */
    const struct invoice_line *lines;
    size_t line_count;
    int64_t net, tax;   /* as recorded; invoice_adds_up compares them with the lines */
    bool tax_by_line;   /* the contract rounds VAT per line, not per rate */
    bool miscalculated; /* a line is known not to match its quantity, price and rate */
    /* What the member's account offsets. Positive: her credit. With an agent: the part of this
     * document that is paid, offset or being debited. */
    int64_t carried;
    int64_t earlier;    /* her remaining balance, which earlier documents request or announce */
    bool not_debited;   /* no direct debit will collect any of her debt */
    int64_t kept;       /* her credit that is not paid out with the rest */
    int64_t paid_since; /* of what it requests, as of today; only a reissue deducts it */
    const char *settled_with; /* optional: the number of the document that asks for payment */
    bool keeps_credit;        /* a remaining credit is carried forward, not paid out */
    int32_t debit_day;        /* optional: of the direct debit, or NO_DAY; default: the due date */
    /* Optional: the dues of her whole account, where the bank moves it in one amount. They replace
     * what this document alone would announce. */
    const struct payment *payments;
    size_t payment_count;
    int64_t smallest_debit; /* optional: if it requests less, that waits for a later debit */
    const char *reference;  /* for transfers; default: the member's party and the number */
    const struct invoice_usage *usage;
    size_t usage_count;
    const char *contract; /* optional */
    bool archived;        /* the details are those of its issue */
    bool without_profile; /* it was archived without the rules of its country (profile.h) */
    int32_t replaced_on;  /* optional: the day of a reissue */
    bool no_payment;      /* a copy without payment instructions or e-invoice */
};

/* The community, and the member. */
const struct contact *invoice_issuer(const struct invoice *in);
const struct contact *invoice_recipient(const struct invoice *in);

/* The days of supply that a document shows. */
struct invoice_days invoice_supply_days(const struct invoice *in);

/* The same for a line; all zero if it has none of its own. */
struct invoice_days invoice_line_days(const struct invoice *in, const struct invoice_line *l);

/* Whether an agent issues it for another seller than itself. */
bool invoice_is_third_party(const struct invoice *in);

/* The lines at one VAT rate. Without tax_by_line, tax is net times rate, rounded half away from
 * zero. Lines that were billed before are rounded separately, so that a correction takes back
 * exactly their tax. */
struct invoice_rates {
    struct bill_rate *list;
    size_t count;
};

struct invoice_rates invoice_rates(struct arena *a, const struct invoice *in);

/* Rounded half away from zero. */
int64_t invoice_tax_on(int64_t net, int64_t rate);

/* Whether net and tax are the sums of invoice_rates, and no line is miscalculated. */
bool invoice_adds_up(struct arena *a, const struct invoice *in);

/* What the member has to pay after `carried`. A negative amount is a credit. */
int64_t invoice_payable(const struct invoice *in);

/* The number of the document that requests or announces the amount instead of this one, or NULL. */
const char *invoice_settled_with(const struct invoice *in);

/* What this document requests: nothing if it is settled with another, or else also their part. */
int64_t invoice_requested(const struct invoice *in);

/* The text for a transfer. */
const char *invoice_reference(struct arena *a, const struct invoice *in);

/* The TARGET business day on which a direct debit is collected. */
int32_t invoice_debit_day(const struct invoice *in);

/* The ISO code of a contact's country, which defaults to the community's. "" if unknown. */
const char *invoice_country(struct arena *a, const struct invoice *in, const struct contact *c);

/* A clean contact's VAT identifier without separators. "" for none, or a national tax number. */
const char *invoice_vat_id(struct arena *a, const struct contact *c);

/* The legal details that the contacts lack: a bit for each enum bill_mention. */
uint32_t invoice_missing(struct arena *a, const struct invoice *in);

/* In the locale's language: "Credit note"; "Local energy"; why the seller charges no VAT, or "". */
const char *invoice_kind(const struct locale *locale, const struct invoice *in);
const char *invoice_line_name(const struct locale *locale, const struct invoice_line *l);
const char *invoice_exemption(const struct locale *locale, const struct invoice *in);

/* The mark of a reissue, or "". */
const char *invoice_reissue_mark(const struct locale *locale, const struct invoice *in);

#endif
