#include "apps/energy/import/member_deposits.h"

#include <string.h>

#include "clients/core/rows.h"
#include "input/json_access.h"

/* A member's rows come in the order of their days, so her last one decides. */
static void on_deposit(void *refunds, struct table_row *row)
{
    const char *who = field_text(row, "who");
    const char *change = field_text(row, "change");
    if (change[0] == '-' && strcmp(field_text(row, "held"), "0.00 EUR") == 0) {
        json_object_set_new(
            refunds, who,
            json_pack("{ss ss}", "day", field_text(row, "day"), "amount", change + 1));
    } else {
        json_object_del(refunds, who);
    }
}

/* Adds to a set those who have a meter on the day of their refund, or later. */
static err find_staying(struct member_trial *t, enum member_state state, const json_t *refunds,
                        json_t *staying)
{
    json_t *points = NULL;
    TRY(member_trial_rows(t, state, &points, "point"));
    JSON_EACH (point, points) {
        const char *owner = json_get_text(point, "owner");
        const json_t *refund = json_object_get(refunds, owner);
        if (refund != NULL &&
            strcmp(json_get_text(point, "until"), json_get_text(refund, "day")) > 0) {
            json_object_set_new(staying, owner, json_true());
        }
    }
    json_decref(points);
    return err_ok();
}

static err report_returning(struct member_trial *t, const json_t *refunds, json_t *before,
                            json_t *after)
{
    struct list_import *m = t->import;
    const char *who;
    const json_t *unused;
    TRY(find_staying(t, MEMBER_RECORDED, refunds, before));
    TRY(find_staying(t, MEMBER_PLANNED, refunds, after));
    json_object_foreach(after, who, unused)
    {
        const json_t *refund = json_object_get(refunds, who);
        if (json_object_get(before, who) == NULL) {
            find_warning(&m->findings, NULL, bytes_of(NULL, 0),
                         "the deposit of %s, %s, was credited to her on %s, when she had no meter; "
                         "if she must still hold it, enter it again before the next bank file",
                         who, json_get_text(refund, "amount"), json_get_text(refund, "day"));
        }
    }
    return err_ok();
}

err member_deposits_report(struct member_trial *t)
{
    const struct rules_program *program = t->import->law->programs[0];
    json_auto_t *refunds = json_object();
    json_auto_t *before = json_object();
    json_auto_t *after = json_object();
    const struct table_scan scan = {.program = program,
                                    .table = "deposit",
                                    .view = ROWS_OPTIONAL,
                                    .on_row = on_deposit,
                                    .ctx = refunds};
    struct rows rows;
    const err e = rows_for_each(t->import->session, &scan, false, &rows);
    return failed(e) || json_object_size(refunds) == 0
               ? e
               : report_returning(t, refunds, before, after);
}
