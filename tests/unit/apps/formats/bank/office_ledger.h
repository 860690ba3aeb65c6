/* The contract of office.h: what its events require and change. */
#ifndef TESTS_UNIT_APPS_FORMATS_BANK_OFFICE_LEDGER_H
#define TESTS_UNIT_APPS_FORMATS_BANK_OFFICE_LEDGER_H

#include "tests/unit/apps/formats/bank/office.h"

enum { OFFICE_SHARES_PER_LINE = 4 };

/* NULL if there is none. */
struct office_line *office_line(const struct office *o, const char *name);

/* Whether `who`, which may be NULL, is of the contract that does not hold the lines. */
bool office_is_elsewhere(const struct office *o, const char *who);

/* Strikes and adds lines, and stores the account's state. */
void office_record(struct office *o, const struct line_account *a, const struct camt *c);

void office_apply(struct office *o, const struct match *m, const struct match_step *step);

#endif
