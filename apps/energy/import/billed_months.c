#include "apps/energy/import/billed_months.h"

#include <stdio.h>
#include <string.h>

#include "apps/common/retention/retention.h"
#include "cli/common/command.h"
#include "clients/core/rows.h"
#include "input/json_access.h"

enum { MONTH_SIZE = sizeof "YYYY-MM" - 1 };

struct billed {
    const char *since; /* a date; empty: the start */
    int32_t floor;
    size_t count;
    char first[MONTH_SIZE + 1], last[MONTH_SIZE + 1];
};

/* NULL if no change concerns an invoice. */
static const char *earliest_change(const json_t *changes)
{
    const char *earliest = NULL;
    JSON_EACH (change, changes) {
        const char *field = json_get_text_or_null(change, "field");
        const char *since = json_get_text_or_null(change, "since");
        if (since == NULL) {
            since = "";
        }
        if (strcmp(field, "opening_balance") != 0 && strcmp(field, "invoice_prefix") != 0 &&
            strcmp(field, "first_number") != 0 &&
            (earliest == NULL || strcmp(since, earliest) < 0)) {
            earliest = since;
        }
    }
    return earliest;
}

static void on_closed(void *ctx, struct table_row *row)
{
    struct billed *billed = ctx;
    const char *period = field_text(row, "period");
    if (strncmp(period, billed->since, MONTH_SIZE) < 0 ||
        (billed->floor != NO_DAY && field_day(row, "period") < billed->floor)) {
        return;
    }
    (void)snprintf(billed->last, sizeof billed->last, "%s", period);
    if (billed->count++ == 0) {
        memcpy(billed->first, billed->last, sizeof billed->first);
    }
}

static err read_billed(const struct law *law, struct billed *billed)
{
    const struct table_scan scan = {law->programs[0], "closed",  NULL,
                                    ROWS_OPTIONAL,    on_closed, billed};
    struct retention_floors floors;
    struct rows rows;
    TRY(retention_read_floors(law, "invoices", &floors));
    billed->floor = floors.earliest;
    return rows_for_each(law->session, &scan, false, &rows);
}

void billed_months_print(const struct law *law, const json_t *changes)
{
    struct billed billed = {.since = earliest_change(changes)};
    if (billed.since == NULL) {
        return;
    }
    if (failed(read_billed(law, &billed))) {
        report_warning("cannot read which months are billed: %s", law->session->why.text);
    } else if (billed.count == 1) {
        printf("%s is billed, and may have to be closed again.\n", billed.first);
    } else if (billed.count > 1) {
        printf("%zu months from %s to %s are billed, and each may have to be closed again.\n",
               billed.count, billed.first, billed.last);
    }
}
