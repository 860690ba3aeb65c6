/* What a list import checks if its event admits members. */
#ifndef APPS_ENERGY_IMPORT_MEMBER_LIST_H
#define APPS_ENERGY_IMPORT_MEMBER_LIST_H

#include "apps/common/lists/list_import.h"
#include "apps/common/people/people.h"
#include "clients/core/rows.h"

enum member_rejections { MEMBER_REPORT_REJECTIONS, MEMBER_DEFER_REJECTIONS };

/* Evaluates every row by itself against the contract's state, and marks those that would change
 * nothing. A list with departures leaves its rejections to member_order_try. DENIED, TIMEOUT. */
err member_list_compare(struct list_import *m, enum member_rejections rejections) ERR_MUST_USE;

/* The argument `meter` of a listed or derived event, in the import's arena. */
struct bytes member_list_meter(struct list_import *m, const struct import_row *event);

/* Reports an event that the contract has rejected, if possible with its cell and the remedy. */
void member_list_reject(struct list_import *m, const struct import_row *event,
                        const struct rules_out *out);

/* The file as a people list, without findings; nobody if it is a pipe. The caller frees *ret. */
void member_list_read_people(const struct list_import *m, struct people *ret);

/* The day in one of a row's values. `blank` if there is none, or after an error. */
int32_t member_list_day(struct list_import *m, const struct import_row *row, const json_t *value,
                        int32_t blank);

/* The party in one of a row's arguments, as the ledger writes it; in the import's arena. */
const char *member_list_party(struct list_import *m, const struct import_row *row,
                              const char *argument);

/* A cell of the further columns, or an argument: a new string in the ledger's notation, or null if
 * it is blank. NULL if there is no such column, or after an error. */
json_t *member_list_price(struct list_import *m, const struct import_row *row, const json_t *cell);
json_t *member_list_percentage(struct list_import *m, const struct import_row *row,
                               const json_t *cell);

/* The millionths of a text such as "12.5 pct". False if it is none, or has more decimals. */
bool member_list_millionths(const char *percentage, int64_t *ret);

/* "12.5000 pct", in the import's arena. */
const char *member_list_percentage_text(struct list_import *m, int64_t millionths);

/* The whole number in a row's further column; 0 if there is none, or after an error. */
int64_t member_list_count(struct list_import *m, const struct import_row *row, const char *column);

/* The first day of the contract's first version. DENIED, TIMEOUT. */
err member_list_first_day(struct list_import *m, int32_t *ret) ERR_MUST_USE;

/* By the ledger's clock, in the contract's zone. DENIED, TIMEOUT. */
err member_list_today(struct list_import *m, int32_t *ret) ERR_MUST_USE;

/* Like rows_for_each. DENIED also if rows are hidden from the profile. */
err member_list_read_all(struct list_import *m, const struct table_scan *scan) ERR_MUST_USE;

#endif
