/* How an office's own numbers and words are spelt in the ledger. Stored parties and ids depend on
 * these rules, so they may never change. */
#ifndef APPS_CARE_CASELOAD_NAMES_H
#define APPS_CARE_CASELOAD_NAMES_H

#include "apps/care/caseload/columns.h"
#include "base/arena.h"

/* Before a cell's text: it is a party or id of the ledger, and not the office's number. */
#define CASE_IN_FULL "id:"

enum { CASE_BUDGET_ID_MAX = 32, CASE_AGREEMENT_ID_MAX = 40, CASE_CARE_MAX = 24 };

/* FUNDER.c17 for the letter c and the number 17. NULL if the text is no such number. */
const char *case_party(struct arena *a, const char *funder, char letter, struct bytes number);

/* FUNDER.NUMBER; where that exceeds size_max, a hash of the funder's name stands for it. A number
 * has no dot, so two funders never get the same id. NULL if the text is no such number. */
const char *case_id(struct arena *a, const char *funder, struct bytes number, size_t size_max);

/* One of the two, by what the number is of. */
const char *case_name(struct arena *a, const char *funder, enum case_subject subject,
                      struct bytes number);

/* "guidance" for "Begeleiding": the kinds of care that the pages translate. NULL for others. */
const char *case_kind_of_care(struct bytes text);

#endif
