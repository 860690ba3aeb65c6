/* Backtests a proposed contract version on a past month. The contract's events are replayed in
 * memory: those with a legal date in that month by the new version, the others by their original
 * version. The result is each account's replayed balance minus its actual balance.
 *
 *   new --> step, step ... (until done) --> report --> free
 *
 * Blocks may be applied between steps. For privacy, groups of fewer than BACKTEST_GROUP_MIN
 * accounts are not reported. Loop thread only. */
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
    struct bytes loss;  /* "5.00 EUR": how many lose more than that? Empty: who loses anything */
};

/* INVALID: no such month, or it is not over; no such sum; a new contract, which has no past, or one
 * that reads tables of others. */
err ledger_backtest_new(const struct ledger *l, const struct ledger_backtest_query *query,
                        struct ledger_backtest **ret, struct errtext *reterr) ERR_MUST_USE;

/* The contract's name; lives as long as the backtest. */
struct bytes ledger_backtest_contract(const struct ledger_backtest *p);

/* Accepts NULL. */
void ledger_backtest_free(struct ledger_backtest *p);

/* Judges one more event, or passes over some blocks. LIMIT: more rows than BACKTEST_BYTES_MAX,
 * or than a node with little memory takes.
 * CORRUPT, IO. */
err ledger_backtest_step(struct ledger_backtest *p, const struct ledger *l, bool *ret_more,
                         struct errtext *reterr) ERR_MUST_USE;

/* Accounts of one family and institution, from those that lose most to those that gain most. */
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
    bool has_losing; /* false: it would tell of fewer than BACKTEST_GROUP_MIN */
    uint64_t losing; /* how many lose more than the sum that was asked for */
    struct ledger_backtest_part parts[BACKTEST_PARTS_MAX];
    size_t part_count;
};

struct ledger_backtest_result {
    struct ledger_backtest_group *groups; /* by family, then institution */
    size_t count;
    uint64_t hidden; /* accounts of groups that are not told */
};

/* After the last step, before the next block. LIMIT, CORRUPT, IO. */
err ledger_backtest_report(struct ledger_backtest *p, const struct ledger *l, struct arena *a,
                           struct ledger_backtest_result *ret, struct errtext *reterr) ERR_MUST_USE;

/* ---- for this folder ---- */

/* The days of a month: from its first up to, not including, the first of the next. */
bool backtest_month(struct bytes text, int32_t *ret_from, int32_t *ret_until);

/* The change of one account. */
struct backtest_change {
    struct bytes institution;
    size_t family; /* of the program */
    int64_t quanta;
};

struct backtest_loss {
    int64_t number; /* so many times one over `parts` of the unit; 0: any */
    uint64_t parts;
    char unit[64]; /* "": of every measure */
};

/* backtest_groups.c: sorts the changes and tells them. */
err backtest_groups(const struct rules_program *program, const struct backtest_loss *loss,
                    struct backtest_change *changes, size_t count, struct arena *a,
                    struct ledger_backtest_result *ret, struct errtext *reterr) ERR_MUST_USE;

/* "5.00 EUR"; empty: any. */
bool backtest_loss_parse(struct bytes text, struct backtest_loss *ret);

#endif
