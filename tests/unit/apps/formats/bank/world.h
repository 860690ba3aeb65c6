/* A bank and 30 members, for import_property.c. Two thirds pay by direct debit, and most owe equal
 * amounts. Times are thousandths of a day, and days count from 0. */
#ifndef TESTS_UNIT_APPS_FORMATS_BANK_WORLD_H
#define TESTS_UNIT_APPS_FORMATS_BANK_WORLD_H

#include "tests/unit/apps/formats/bank/office.h"

enum {
    MEMBERS = 30,
    DEBITED = 20,
    FEES = MEMBERS, /* as a payer: the office, for the bank's fees */
    STRANGER,
    PAYERS,
    SOURCES = 4,
    TICKS = 1000,
    DAY_ZERO = 20700,
    MOVES_MAX = 512,
    ROWS_MAX = 1024,
    ANY_TIME = -100 * TICKS,
};

/* A format, and what it shows. */
struct source {
    const char *name;
    enum camt_format format;
    bool has_ids, has_accounts, has_reasons, itemizes;
    bool has_fee_apart, is_value_dated;
};
extern const struct source SOURCE_LIST[SOURCES];

/* What truly happened to one payer's money. */
struct truth {
    int who;
    int64_t cents;
    const struct match_order *order; /* that is executed or returned */
    const char *reason;              /* of a return; else NULL */
};

enum move_kind { MOVE_TRANSFER, MOVE_BATCH, MOVE_DEBIT, MOVE_RETURN, MOVE_FEE };

struct move {
    enum move_kind kind;
    int time;
    int shift;   /* days to its value date */
    int account; /* of a transfer: the member whose it is; any other is not listed */
    bool has_reference;
    struct truth truths[DEBITED];
    size_t count;
};

/* How a source shows a movement, or a part of it. */
struct row {
    const struct move *move;
    enum move_kind kind;
    int day;
    const struct truth *truths;
    size_t count;
};

struct file {
    const struct source *source;
    int first, last, time;
    bool begins_within_day;
    int64_t opening;
    struct row *rows;
    size_t count;
};

struct world {
    uint64_t random;
    bool books_gross, nests_debits;
    struct sepa_holder holders[MEMBERS];
    const char *names[PAYERS];
    int64_t dues[MEMBERS], billed[PAYERS];
    struct move moves[MOVES_MAX];
    size_t move_count;
    struct arena arena;
};

void world_init(struct world *w, uint64_t seed);
void world_done(struct world *w);

/* From 0 to `count` - 1. */
int world_below(struct world *w, int count);
bool world_chance(struct world *w, int percent);

/* The payer of that name, or STRANGER for NULL. */
int world_payer(const struct world *w, const char *who);

/* A month's dues, and the transfers and fees that follow. */
void world_bill(struct world *w, int day);

/* The bank gets a batch. It rejects some orders at once, and returns others later. */
void world_collect(struct world *w, struct match_order *orders, size_t count);

/* The rows from the day `first` on, and of that day those after the time `after`. */
struct file world_download(struct world *w, const struct source *s, int first, int now, int after);

/* Fills c as a parser would, and returns the row of each payment. The bank rewrites some texts
 * overnight. */
const struct row **world_read(struct world *w, const struct file *f, struct camt *c);

int64_t row_cents(const struct row *r);

#endif
