/* A billing period of a contract from the template `community`: its members, with their energy and
 * their documents. The seller of a document is the community, a producer in whose name it issues
 * it, or a producer whom it credits by self-billing.
 *
 * Nothing here computes an amount; see seller_drafts.h. Units are those of apps/energy/bill/bill.h.
 */
#ifndef APPS_ENERGY_BILLING_SELLER_H
#define APPS_ENERGY_BILLING_SELLER_H

#include "apps/common/retention/retention.h"
#include "apps/energy/billing/bill_options.h"
#include "apps/energy/billing/bill_source.h"
#include "apps/energy/billing/document_rows.h"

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

/* From a row's field `months` and the named first day. */
struct seller_period seller_period_of(struct table_row *row, const char *start);

/* An earlier membership of a meter. */
struct seller_stay {
    int32_t since, until;
    const struct seller_stay *earlier;
};

enum reading_issue {
    READING_GAPS,        /* the meter takes part, but the day lacks readings */
    READING_SUBSTITUTES, /* estimated or provisional readings */
    READING_OUTSIDE,     /* energy on a day on which the meter does not take part */
    READING_IDLE,        /* a plant has produced nothing for SELLER_IDLE_DAYS_MIN days or more */
    READING_ISSUES,
};

/* Snow may cover a plant for a week. A household that uses nothing may be away for months. */
enum { SELLER_IDLE_DAYS_MIN = 14 };

enum { SELLER_RANGES_MAX = 4 };

/* `first` and `last` only with a count. */
struct seller_days {
    int32_t count, first, last;
    int32_t range_count; /* runs of consecutive days, of which `ranges` has the first few */
    struct {
        int32_t first, last;
    } ranges[SELLER_RANGES_MAX];
};

struct seller_meter {
    const char *name;
    const struct seller_member *owner;
    bool made;
    int32_t since, until;
    const struct seller_stay *stays;
    struct seller_days issues[READING_ISSUES];
    bool whole[SELLER_DAYS_MAX];   /* by day of the period: it has all its readings */
    bool is_zero[SELLER_DAYS_MAX]; /* it has readings, and all are zero */
    bool doubted[SELLER_DAYS_MAX]; /* it has one of the issues */
    bool excused;                  /* its readings are billed as they are; see uncertain.h */
    struct bill_day months[SELLER_MONTHS_MAX];
    struct seller_meter *next;
};

/* A producer who has supplied or billed a member. */
struct seller_supplier {
    const struct seller_member *producer;
    uint32_t months; /* bit 1 for January */
    struct seller_supplier *next;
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
    bool selected;               /* by the filter; the others have only meters and suppliers */
    bool needs_closing;          /* SELLER_EVENT would change something for her */
    bool uncertain;              /* see uncertain.h */
    struct seller_supplier *suppliers; /* in order of party */
    bool has_hidden_supplier;          /* the reader does not see whose meter supplied her */
    bool sells;                        /* she is somebody's supplier */
    struct seller_document *sales;     /* in her name, linked by next_sale */
    size_t sale_count;
    /* private */
    bool is_member;
    struct seller_document *last_sale;
    struct seller_member *next_other;
};

struct seller {
    struct law *law;
    struct seller_period period;
    struct option_values filter;
    const char *organiser;
    struct seller_member **members; /* in order of party; those that the filter accepts */
    size_t member_count, document_count;
    struct map parties;    /* the members by name */
    bool partial;          /* the reader does not see all members */
    size_t unsettled_days; /* with any, nothing is drafted */
    int32_t today;
    struct arena arena; /* of all the above */
    /* private */
    struct bill_source source;
    struct seller_period closed[SELLER_MONTHS_MAX]; /* by their first month */
    struct retention_floors floors;                 /* of the invoices, then of the readings */
    struct map everybody, meters, batches;
    struct seller_member *others; /* the members that the filter excludes */
    struct document_rows_index index;
    const struct seller_reason *reasons, *sellers; /* these and the two maps: line_details.c */
    struct map meter_reasons, bands;
    struct state_cache *mirror;
    bool reissuing, has_documents, has_sales;
};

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

/* Reads who has supplied whom. seller_read includes it. */
err seller_read_suppliers(struct seller *s) ERR_MUST_USE;

/* Whether any member is billed for the period. */
err seller_read_closed(struct seller *s, bool *ret) ERR_MUST_USE;

/* Sets `unsettled_days`. seller_read includes it. */
err seller_read_unsettled(struct seller *s) ERR_MUST_USE;

/* After that. CONFLICT, with the command to run, if a day of the period is not settled. */
err seller_check_settled(struct seller *s) ERR_MUST_USE;

/* Any party that was read, also one that the filter excludes; or NULL. */
struct seller_member *seller_party(const struct seller *s, const char *party);

/* ---- for the other files that fill a struct seller ---- */

/* month: the first key, or NO_DAY for all rows. A table that is missing or hidden has none. */
err seller_read_rows(struct seller *s, const char *table, int32_t month,
                     void (*on_row)(void *seller, struct table_row *row)) ERR_MUST_USE;

/* Each takes a row of the community's or of the producers' table, and returns NULL if the filter
 * excludes the row. */
struct seller_document *seller_add_document(struct seller *s, struct table_row *row);
void seller_on_line(void *seller, struct table_row *row);

/* Accepts an all-zero struct. */
void seller_done(struct seller *s);

#endif
