/* A billing period of a contract in which the community is the seller (contracts/community.rules).
 *
 * Drafts come from evaluating the contract's own closing event locally, so nothing here computes an
 * amount. Units are those of apps/energy/bill/bill.h. */
#ifndef APPS_ENERGY_BILLING_SELLER_H
#define APPS_ENERGY_BILLING_SELLER_H

#include "apps/common/retention/retention.h"
#include "apps/energy/billing/bill_options.h"
#include "apps/energy/billing/bill_source.h"
#include "apps/energy/invoice/invoice.h"

#define SELLER_EVENT "close_part"

enum { SELLER_MONTHS_MAX = 12, SELLER_DAYS_MAX = 366 };

/* A calendar month, quarter or year. */
struct seller_period {
    int32_t first, months;
};

/* Reads "2026-07", "2026-07-01", "2026-Q3" or "2026". */
bool seller_period_parse(const char *text, struct seller_period *ret);
const char *seller_period_text(struct arena *a, struct seller_period p);

/* The first day of its month n, from 0; with n = p.months, the day after the period. */
int32_t seller_month(struct seller_period p, int32_t n);

/* The contract's name of each enum invoice_item. */
extern const char *const SELLER_ITEMS[INVOICE_ITEMS];

struct seller_document {
    struct invoice invoice; /* as recorded: without contacts, lines, usage and payment */
    struct invoice_line *lines;
    size_t line_count;
    int64_t revision, standing, payout;
    int64_t charged_later; /* by the member's newer documents; read only for a reissue */
    const struct seller_document *previous; /* the one that it corrects, or NULL */
    struct seller_document *next;
};

/* An earlier membership of a meter. */
struct seller_stay {
    int32_t since, until;
    const struct seller_stay *earlier;
};

enum reading_issue {
    READING_GAPS,        /* the meter takes part, but the day lacks readings */
    READING_SUBSTITUTES, /* estimated or provisional readings */
    READING_OUTSIDE,     /* energy on a day on which the meter does not take part */
    READING_ISSUES,
};

/* `first` and `last` only with a count. */
struct seller_days {
    int32_t count, first, last;
};

struct seller_meter {
    const char *name;
    bool made;
    int32_t since, until;
    const struct seller_stay *stays;
    struct seller_days issues[READING_ISSUES];
    bool whole[SELLER_DAYS_MAX]; /* by day of the period: it has all its readings */
    struct bill_day months[SELLER_MONTHS_MAX];
    struct seller_meter *next;
};

struct seller_member {
    const char *party;
    struct seller_meter *meters;
    struct seller_document *documents; /* issued ones, then drafts */
    int64_t balance, asked;            /* today; asked: direct debits under way */
    int64_t debit;                     /* the last of those, due on debit_day */
    int32_t debit_day;
    bool issues[READING_ISSUES]; /* of any of her meters */
    bool uncompared;             /* the reader may not see all that a draft needs */
};

struct seller {
    struct law *law;
    struct seller_period period;
    struct option_values filter;
    const char *organiser;
    struct seller_member **members; /* in order of party; those that the filter accepts */
    size_t member_count, document_count;
    struct map parties;      /* the members by name */
    bool partial;            /* the reader does not see all members */
    struct bill_month month; /* has the arena of all the above, and today's date */
    /* private */
    struct bill_source source;
    struct seller_period closed[SELLER_MONTHS_MAX]; /* by their first month */
    struct retention_floors floors;                 /* of the invoices, then of the readings */
    struct map meters, batches;
    struct mirror *mirror;
    bool drafting, reissuing;
};

/* Whether the contract has this model. */
bool seller_supports(const struct law *law);

/* Reads the members and their meters. The law outlives *ret, which the caller frees either way. */
err seller_open(struct law *law, struct seller_period period, const struct bill_options *options,
                struct seller *ret) ERR_MUST_USE;

/* Reads documents, energy and balances, and adds the drafts. If the period was billed as
 * part of a longer one, it becomes that one. */
err seller_read(struct seller *s) ERR_MUST_USE;

/* Reads only the energy, and sets the `issues` of members and meters. seller_read includes it. */
err seller_read_energy(struct seller *s) ERR_MUST_USE;

/* After seller_read_energy. */
bool seller_meter_takes_part(const struct seller_meter *meter, int32_t day);

/* CONFLICT if the period lies before the invoices' retention floor. */
err seller_check_retained(const struct seller *s) ERR_MUST_USE;

/* Adds the documents that closing a period would issue to the member, even if it is not over yet.
 * DENIED: the contract would reject it, or data is hidden. CONFLICT: the period lies before the
 * retention floor, and no legal hold keeps it open. */
err seller_draft(struct seller *s, struct seller_period period,
                 const struct seller_member *member) ERR_MUST_USE;

/* The arguments of SELLER_EVENT, a new object. */
json_t *seller_arguments(struct seller_period period, const char *party);

/* Accepts an all-zero struct. */
void seller_done(struct seller *s);

#endif
