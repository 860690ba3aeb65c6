#include "apps/formats/bank/partial_days.h"

#include <stdio.h>

#include "apps/formats/bank/mandates.h"

/* A table's opening day is the day before its first row. */
static bool is_on_edge_of_table(const struct movement *v)
{
    const struct camt_statement *s = v->statement;
    return s->format == CAMT_TABLE && (v->day <= s->opening_day + 1 || v->day >= s->closing_day);
}

/* The ledger does not know a booking's format. But a row's reference is generated, and has two
 * check digits and a fingerprint between its hyphens, as in 261228D450-00e3b0-1. */
static bool may_name_row(const char *ref)
{
    char middle[7] = "";
    char after = '\0';
    return sscanf(ref, "%*6[0-9]%*1[CD]%*[0-9]-%6[0-9a-f]%c", middle, &after) == 2 &&
           strlen(middle) == sizeof middle - 1 && after == '-';
}

bool partial_days_may_separate(const struct match *m, const struct movement *row,
                               const struct movement *known)
{
    if (!is_on_edge_of_table(row) || (row->order != NULL && row->order == known->order) ||
        mandates_agree(m, row->entry, known)) {
        return false;
    }
    return known->statement == NULL ? may_name_row(known->ref) : is_on_edge_of_table(known);
}
