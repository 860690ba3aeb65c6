#include "apps/common/lists/list_command.h"

#include <stdlib.h>

#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/findings_report.h"
#include "cli/common/show.h"

enum { SHOWN_ARGS_BYTES_MAX = 2000 }; /* a thousand rows can form one event */

int list_command_open(const struct given *g, struct list_command *ret)
{
    *ret = (struct list_command){.code = EXIT_USAGE};
    return session_open(g, &ret->session);
}

err list_command_send(struct list_command *c)
{
    const struct given *g = c->session.given;
    struct list_import *m = &c->import;
    require(m->findings.fault_count == 0);
    if (!m->by_state) {
        TRY(list_import_find_recorded(m));
        TRY(list_import_refuse_corrected(m));
        if (m->findings.fault_count == 0) {
            list_import_report_replaced(m);
        }
        if (m->findings.fault_count > 0) {
            return err_ok();
        }
    }
    if (m->admits) {
        TRY(list_import_check_names(m));
    }
    if (c->checks_typos) {
        TRY(list_import_find_doubts(m, given_value(g, "directory")));
        if (m->findings.fault_count > 0) {
            return err_ok();
        }
    }
    c->code = EXIT_REFUSED;
    if (json_array_size(m->taken) > 0) {
        return err_ok();
    }
    if (given_has(g, "out") && !m->by_state && !g->json) {
        find_note(&m->findings, NULL, bytes_of(NULL, 0),
                  "only the values were checked; the contract can still reject a signed row");
    }
    if (!given_has(g, "dry-run") || given_has(g, "out")) {
        TRY(list_import_submit(m));
    } else if (!m->by_state) {
        TRY(list_import_simulate(m));
    }
    c->code = m->rejected > 0 ? EXIT_REFUSED : EXIT_DONE;
    return err_ok();
}

static void print_skipped(const struct list_import *m)
{
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        if (!row->there || json_object_get(row->extra, "last_day") != NULL) {
            continue;
        }
        char time[SHOW_TIME_SIZE];
        SCOPED_FREE char *args = json_dumps(row->args, 0);
        show_time(row->recorded_ns, time);
        const bool dated = !m->by_state && row->recorded_ns != 0;
        const char *undated = m->by_state ? "already admitted" : "submitted in the pruned history";
        report_note("%s:%llu: skipped, %s%s: %s", m->path, (unsigned long long)row->at.line,
                    dated ? "recorded on " : undated, dated ? time : "",
                    strlen(args) <= SHOWN_ARGS_BYTES_MAX ? args : "the event that begins here");
    }
    if (m->there > 0 && !m->by_state) {
        report_note(
            "skipped rows are on the ledger, and need nothing more. A new --batch LABEL would "
            "record every row of the file a second time: use it only for a file with just "
            "those rows that are new payments, or that restore an earlier value");
    }
}

bool list_command_report(struct list_command *c, err e)
{
    (void)findings_report(&c->import.findings);
    if (failed(e) || c->code == EXIT_USAGE) {
        return false;
    }
    if (c->session.given->json) {
        return true;
    }
    if (json_array_size(c->import.taken) > 0) {
        return false;
    }
    print_skipped(&c->import);
    return true;
}

json_t *list_command_skipped_json(const struct list_import *m)
{
    json_t *rows = json_array();
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        if (row->there) {
            json_array_append_new(rows, json_pack("{sI so*}", "line", (json_int_t)row->at.line,
                                                  "recorded",
                                                  m->by_state || row->recorded_ns == 0
                                                      ? NULL
                                                      : show_time_json(row->recorded_ns)));
        }
    }
    return rows;
}

int list_command_close(struct list_command *c, err e)
{
    list_import_done(&c->import);
    law_done(&c->law);
    return session_finish(&c->session, e, c->code);
}
