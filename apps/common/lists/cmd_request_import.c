/* concordat request import: the rows of a list as events of any contract. */
#include "apps/common/commands.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/common/directory/folder.h"
#include "apps/common/lists/list_command.h"
#include "base/scoped.h"
#include "cli/common/rejected_item.h"
#include "cli/common/sender.h"
#include "cli/common/show.h"

enum { PREVIEW_ROWS = 10, SEARCHED_EVENTS_MAX = 10 };

static const struct option OPTIONS[] = {
    DIRECTORY_OPTION,
    {"ignore-column", "HEADING,...", "confirm that these columns are not to be read", true},
    LIST_COMMAND_OPTIONS,
    {NULL, NULL, NULL, false},
};

static bool has_several_records(const struct import_row *row)
{
    for (void *at = json_object_iter(row->args); at != NULL;
         at = json_object_iter_next(row->args, at)) {
        if (json_is_object(json_array_get(json_object_iter_value(at), 1))) {
            return true;
        }
    }
    return false;
}

static void note_rejected_parts(const struct list_import *m)
{
    if (!m->options.split || m->rejected == 0) {
        return;
    }
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        if (!row->rejected && has_several_records(row)) {
            report_note("only some parts are rejected. Correct their rows in place: to "
                        "add, delete or move a row changes the other parts too");
            return;
        }
    }
}

/* The findings name only the line on which such an event begins. */
static void name_rejected_items(struct list_import *m)
{
    struct bytes owner = {0};
    size_t count = 0;
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        if (row->rejected && has_several_records(row) && count++ < SEARCHED_EVENTS_MAX &&
            !failed(list_import_owner(m, &owner))) {
            const struct event event = event_from_typed(m->law, &row->typed);
            rejected_item_print(m->session, row->typed.program, owner, &event,
                                arena_printf(&m->arena, "%s:%llu: of the rows that begin here, ",
                                             m->path, (unsigned long long)row->at.line));
        }
    }
}

static err import(const struct given *g, struct list_command *c)
{
    struct list_import_options options = list_import_options_of(g);
    options.left_out = given_all(g, "ignore-column");
    c->checks_typos = true;
    TRY(law_load(&c->session, g->contract, &c->law));
    TRY(list_import_read(&c->law, &options, false, &c->import));
    return c->import.findings.fault_count > 0 ? err_ok() : list_command_send(c);
}

/* The findings name only the first and last line of each reason. */
static json_t *rejected_lines(const struct list_import *m)
{
    json_t *lines = json_array();
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        if (row->rejected) {
            json_array_append_new(lines, json_integer((json_int_t)row->at.line));
        }
    }
    return lines;
}

static void report_list(const struct list_import *m, bool check)
{
    if (m->rejected > 2 && !m->session->given->json) {
        json_auto_t *lines = rejected_lines(m);
        SCOPED_FREE char *text = json_dumps(lines, 0);
        fprintf(stderr, "rejected lines: %.*s\n", (int)strlen(text) - 2, text + 1);
    }
    if (m->session->given->json) {
        show_json_line(json_pack(
            "{sI sI sI sI sO sO* sO* so so*}", "events", (json_int_t)m->row_count, "skipped",
            (json_int_t)m->there, "accepted", (json_int_t)m->accepted, "rejected",
            (json_int_t)m->rejected, "taken", m->taken, "preview", check ? m->events : NULL,
            "mapping", m->mapping, "skipped_rows", list_command_skipped_json(m), "rejected_lines",
            m->rejected > 0 ? rejected_lines(m) : NULL));
        return;
    }
    note_rejected_parts(m);
    show_plain_output();
    for (size_t i = 0; check && i < m->row_count && i < PREVIEW_ROWS; i++) {
        SCOPED_FREE char *args = json_dumps(m->rows[i].args, 0);
        printf("line %llu: %s\n", (unsigned long long)m->rows[i].at.line, args);
    }
    printf("%zu %s, %zu rejected, %zu already recorded\n", m->row_count - m->there - m->rejected,
           check ? "to submit" : "accepted", m->rejected, m->there);
}

static int run(const struct given *g)
{
    struct list_command c;
    const int code = list_command_open(g, &c);
    if (code != EXIT_DONE) {
        return code;
    }
    const err e = import(g, &c);
    if (list_command_report(&c, e)) {
        name_rejected_items(&c.import);
        report_list(&c.import, given_has(g, "out") || given_has(g, "dry-run"));
    } else if (!failed(e) && g->json && c.import.mapping != NULL) {
        show_json_line(json_pack("{sO}", "mapping", c.import.mapping));
    }
    return list_command_close(&c, e);
}

const struct command REQUEST_IMPORT = {
    "request import",
    "CONTRACT FILE",
    1,
    1,
    "Submit one event for each row of a list\n\n"
    "FILE is CSV or a workbook of at most 100,000 rows. Its header names arguments of\n"
    "--event; any other column with values needs --ignore-column. If a list argument has\n"
    "no column, the rows are its items, grouped by the other arguments.\n\n"
    "All values are checked first (exit code 2), then events are submitted in order.\n"
    "Run it again after a rejection (exit code 1) or an interruption: accepted events\n"
    "are skipped and listed. A corrected version of a recorded list is refused (exit\n"
    "code 2). Give each period's list its own --batch: its rows then count again.\n"
    "Request IDs hash the row and survive erasure; a random, secret --batch prevents\n"
    "guessing.\n\n"
    "A unit or scale in the file, as in 'Heat in kWh', is applied or refused. Without\n"
    "one, the argument's unit is assumed and printed.",
    OPTIONS,
    "  concordat request import city.tax roll.csv --event assess --dry-run \\\n"
    "      --column 'base=Taxable value' --arg kind=land\n"
    "  concordat request import city.vote voters.xlsx --event enrol \\\n"
    "      --arg id=budget --split\n",
    run};
