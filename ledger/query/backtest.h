/* Backtests a proposed contract version on a past month. The contract's events are replayed in
 * memory: those with a legal date in that month by the new version, the others by their original
 * version. The result is each account's replayed balance minus its actual balance.
 *
 *   new --> step, step ... (until done) --> report --> free
 *
 * Blocks may be applied between steps. For privacy, groups of fewer than BACKTEST_GROUP_MIN
 * accounts are not reported. Use this module only on the event loop. */
#ifndef LEDGER_QUERY_BACKTEST_H
#define LEDGER_QUERY_BACKTEST_H

#include "ledger/ledger.h"

enum {
    BACKTEST_GROUP_MIN = 5,
    BACKTEST_PARTS_MAX = 10,        /* a group's distribution: tenths, if it is large enough */
    BACKTEST_BYTES_MAX = 128 << 20, /* of rows in memory: a year of thirty meters */
};

struct ledger_backtest; /* opaque */

struct ledger_backtest_query {
    struct bytes text;  /* of the contract */
    struct bytes month; /* "2026-07" */
    struct bytes loss;  /* count losses above this, "5.00 EUR"; if empty, any loss */
};

/* Starts a backtest. Fails with INVALID if the month is malformed or not over, if the loss is
 * malformed, or if the contract is new or reads other contracts' tables. */
err ledger_backtest_new(const struct ledger *l, const struct ledger_backtest_query *query,
                        struct ledger_backtest **ret, struct errtext *reterr) ERR_MUST_USE;

/* The contract's name; lives as long as the backtest. */
struct bytes ledger_backtest_contract(const struct ledger_backtest *p);

/* Accepts NULL. */
void ledger_backtest_free(struct ledger_backtest *p);

/* Evaluates one more event, or skips some blocks. Fails with LIMIT if the rows exceed
 * BACKTEST_BYTES_MAX or the lower limit of a node with little memory, or with CORRUPT or IO. */
err ledger_backtest_step(struct ledger_backtest *p, const struct ledger *l, bool *ret_more,
                         struct errtext *reterr) ERR_MUST_USE;

/* A quantile of a group. The parts are ordered from the greatest loss to the greatest gain. */
struct ledger_backtest_part {
    uint64_t accounts;
    int64_t quanta; /* change of each, on the average */
    struct bytes average;
};

struct ledger_backtest_group {
    struct bytes family, institution; /* empty: of parties that no institution has registered */
    uint64_t accounts;
    int64_t quanta; /* change of all together */
    struct bytes total;
    bool has_losing; /* false if `losing` would single out too few accounts */
    uint64_t losing; /* how many lose more than the sum that was asked for */
    struct ledger_backtest_part parts[BACKTEST_PARTS_MAX];
    size_t part_count;
};

struct ledger_backtest_result {
    struct ledger_backtest_group *groups; /* by family, then institution */
    size_t count;
    uint64_t hidden; /* accounts in groups that are too small to report */
};

/* Builds the result. Call it after the last step and before the next block. Fails with LIMIT,
 * CORRUPT or IO. */
err ledger_backtest_report(struct ledger_backtest *p, const struct ledger *l, struct arena *a,
                           struct ledger_backtest_result *ret, struct errtext *reterr) ERR_MUST_USE;

/* ---- internal to ledger/ ---- */

/* Parses a month into its first day and the first day of the next month. */
bool backtest_month(struct bytes text, int32_t *ret_from, int32_t *ret_until);

/* The change of one account. */
struct backtest_change {
    struct bytes institution;
    size_t family; /* of the program */
    int64_t quanta;
};

struct backtest_loss {
    int64_t number; /* the amount is number / parts of the unit; 0 means any */
    uint64_t parts;
    char unit[64]; /* "": of every measure */
};

/* Sorts the changes and aggregates them into groups (backtest_groups.c). */
err backtest_groups(const struct rules_program *program, const struct backtest_loss *loss,
                    struct backtest_change *changes, size_t count, struct arena *a,
                    struct ledger_backtest_result *ret, struct errtext *reterr) ERR_MUST_USE;

/* Parses an amount such as "5.00 EUR". An empty text means any loss. */
bool backtest_loss_parse(struct bytes text, struct backtest_loss *ret);

#endif
