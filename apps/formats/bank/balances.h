/* Checks the balance column of a bank's table against its amounts. The oldest or the newest row may
 * come first, some rows may lack a balance, and a user may have sorted the table. */
#ifndef APPS_FORMATS_BANK_BALANCES_H
#define APPS_FORMATS_BANK_BALANCES_H

#include <stddef.h>
#include <stdint.h>

/* All zero before the first row. Amounts are cents. */
struct balances {
    int64_t sum;
    int64_t opening, closing; /* if the oldest, or the newest, row comes first */
    bool not_ascending, not_descending;
    bool lacks_some;
    int64_t *before, *after; /* owned; the balances around each row that states one */
    size_t count;
};

/* `balance` is that after the row, or NULL if it states none. */
void balances_add(struct balances *b, int64_t cents, const int64_t *balance);

/* False unless all rows state a balance, and are in order of time. */
bool balances_find_ends(const struct balances *b, int64_t *ret_opening, int64_t *ret_closing);

/* False if the stated balances show money that no row has. Call it after the last row. */
bool balances_agree(struct balances *b);

void balances_done(struct balances *b);

#endif
