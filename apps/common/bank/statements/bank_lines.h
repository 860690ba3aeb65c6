/* Reads the tables of the module bank_lines (docs/reference/bank-statements.md). */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_LINES_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_LINES_H

#include "apps/common/bank/tables/bank_tables.h"

/* Of one or more contracts. It starts all zero, and its texts are in the arenas of their tables. */
struct bank_lines {
    struct line_account **accounts; /* owned */
    size_t account_count;
    struct line_list struck;    /* owned */
    struct match_aside *asides; /* owned */
    size_t aside_count;
    const char **used_names; /* owned */
    size_t used_name_count;
    struct map by_name; /* private */
};

/* The ledger's name for the account with that IBAN. */
const char *bank_lines_account_id(const char *iban, struct arena *a);

/* NULL if it was not read. */
struct line_account *bank_lines_find_account(const struct bank_lines *l, const char *id);

/* An account that has no row yet. */
struct line_account *bank_lines_add_account(struct bank_lines *l, struct bank_tables *b,
                                            size_t contract, const char *id);

/* `contract` is the caller's number for b. The lines of a contract need its accounts, and each is
 * read once. A contract without these tables has none. */
err bank_lines_read_accounts(struct bank_lines *l, struct bank_tables *b,
                             size_t contract) ERR_MUST_USE;
err bank_lines_read_waiting(struct bank_lines *l, struct bank_tables *b,
                            size_t contract) ERR_MUST_USE;
err bank_lines_read_since(struct bank_lines *l, struct bank_tables *b, size_t contract,
                          int32_t since) ERR_MUST_USE;
err bank_lines_read_asides(struct bank_lines *l, struct bank_tables *b, size_t contract,
                           int32_t since) ERR_MUST_USE;

/* NULL if no line of that name was read. */
struct bank_line *bank_lines_find(const struct bank_lines *l, size_t contract, struct bytes name);

/* Lowers *day to that of the line, or of the bookings, with that name. Sets *found if there are
 * any. */
err bank_lines_find_day(struct bank_tables *b, struct bytes name, int32_t *day,
                        bool *found) ERR_MUST_USE;

/* Adds the names between `first` and `last` that lines or bookings before `since` have. */
err bank_lines_read_used(struct bank_lines *l, struct bank_tables *b, const char *first,
                         const char *last, int32_t since) ERR_MUST_USE;

/* Whether the contract, which need not be b's, has recorded lines of that account. */
err bank_lines_is_held_by(struct bank_tables *b, const char *contract, const char *id,
                          bool *ret) ERR_MUST_USE;

/* A new array with the balances of each account. `iban` names the one that it is of, and may be
 * NULL. Needs the waiting lines. */
json_t *bank_lines_balances(const struct bank_lines *l, struct bank_tables *b, const char *iban);

/* Prints that array for people. */
void bank_lines_print_balances(const json_t *balances);

/* The word for a kind of share in the table bank_aside. */
const char *bank_lines_aside_word(enum share_kind kind);

void bank_lines_done(struct bank_lines *l);

#endif
