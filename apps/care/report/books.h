/* What the funders of a care scheme owe its payer (docs/reference/contracts/care.md, "What a funder
 * owes"), as read from the care contract and its recovery contracts. Amounts are in cents. */
#ifndef APPS_CARE_REPORT_BOOKS_H
#define APPS_CARE_REPORT_BOOKS_H

#include "apps/common/bank/tables/funders.h"
#include "clients/core/rows.h"

enum { FUNDER_BOOKS_CONTRACTS_MAX = 8 };

enum owed_item {
    ITEM_COST,
    ITEM_OVERPAID,
    ITEM_PENALTY,
    ITEM_RECOVERED,
    ITEM_WRITTEN_OFF,
    ITEM_ADVANCE,
    ITEM_COUNT
};

/* As in the table `charge`, and in JSON. */
extern const char *const OWED_ITEM_NAMES[ITEM_COUNT];

struct owed_line {
    const char *funder; /* today's successor */
    const char *month;  /* "2027-03" */
    enum owed_item item;
    const char *law; /* of ITEM_COST; otherwise "" */
    int64_t cents;   /* above zero: the funder owes more */
};

enum report_role { ROLE_PAYER = 1, ROLE_FUNDER = 2, ROLE_OFFICER = 4 };

struct funder_books {
    struct session *session;
    struct arena *arena;
    struct law *laws[FUNDER_BOOKS_CONTRACTS_MAX]; /* the care contract first; the caller's */
    size_t law_count;
    struct funders funders;
    const char *payer, *reader;
    unsigned roles;     /* of the reader: a set of enum report_role */
    const char *funder; /* the only one that she is shown; NULL for the payer */

    struct owed_line *lines; /* owned; sorted by their fields, and none is zero */
    size_t line_count;
};

/* Reads the lines again. Fails with DENIED, TIMEOUT or INVALID. */
err funder_books_read(struct funder_books *b) ERR_MUST_USE;

/* Calls `on_row` for the rows that the reader may see; the payer must see all if `is_whole`. */
struct books_scan {
    const struct law *law;
    const char *table;
    bool is_whole;
    struct condition *where; /* may be NULL */
    void (*on_row)(void *ctx, struct table_row *row);
    void *ctx;
};
err funder_books_scan(const struct books_scan *scan) ERR_MUST_USE;

/* Adds the balance of each account of a family to `by_place`, an object of integers. Unless
 * `is_whole`, hidden accounts are left out. */
err funder_books_balances(const struct law *law, const char *family, bool is_whole,
                          json_t *by_place) ERR_MUST_USE;

/* "-12.50 EUR", in the arena. */
const char *funder_books_amount(const struct funder_books *b, int64_t cents);

#endif
