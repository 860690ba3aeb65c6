/* concordat community write-keys: a month's allocation coefficients, for the grid operator. */
#include "apps/energy/commands.h"

#include <stdio.h>

#include "apps/common/directory/folder.h"
#include "apps/energy/import/community.h"
#include "apps/energy/import/meter_aliases.h"
#include "apps/energy/import/meter_numbers.h"
#include "apps/energy/keys/key_text.h"
#include "apps/energy/prices/price_options.h"
#include "base/scoped.h"
#include "cli/common/findings_report.h"
#include "cli/common/proofs.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "clients/core/row_fields.h"
#include "input/json_access.h"
#include "storage/dir.h"

enum { FILE_BYTES_MAX = 256 << 20 };

#define OPERATION_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

static const struct option OPTIONS[] = {
    {"out", "DIR", "folder for the files; it is created if needed", false},
    {"layout", "NAME|FILE",
     "fr-producer (default), fr-operation, fr-static, es-fixed,\n"
     "es-hourly, or a layout of your own",
     false},
    {"operation", "ID", "the grid operator's name for the community; default: CONTRACT", false},
    {"points", "FILE", "member list or meter mapping; default: the stored list", false},
    {"allow-gaps", NULL, "count missing readings as zero instead of refusing", false},
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct writing {
    struct law law;
    struct arena arena;
    struct key_layout layout;
    struct point_table points;
    struct points_list numbers;
    struct key_table table;
    struct findings findings;
    char stored_path[PATH_MAX];
    int32_t month;
    json_t *files;
    int code;
};

static err write_file(struct writing *w, const struct key_column *producer, struct buf *text)
{
    struct session *s = w->law.session;
    const char *operation = given_value(s->given, "operation");
    const struct key_file file = {.layout = &w->layout,
                                  .table = &w->table,
                                  .operation = operation != NULL ? operation : w->law.name,
                                  .producer = producer};
    buf_clear(text);
    key_file_name(&file, text);
    const char *path = arena_printf(&w->arena, "%s/%s", given_value(s->given, "out"),
                                    arena_text(&w->arena, buf_bytes(text)));
    buf_clear(text);
    const struct key_file_facts facts = key_file_text(&file, text);
    if (text->overflow) {
        return err_fail(&s->why, ERR_LIMIT, "%s would exceed 256 MiB; shorten the layout", path);
    }
    TRY(proofs_write(path, buf_bytes(text), &s->why));
    if (w->layout.expects_whole && facts.below_whole > 0) {
        find_warning(&w->findings, &(struct place){.file = path}, bytes_of(NULL, 0),
                     "the coefficients add up to less than 100 %% in %zu of %zu periods; the grid "
                     "operator may require exactly 100 %%",
                     facts.below_whole, facts.periods);
    }
    json_array_append_new(w->files,
                          json_pack("{so ss* sI}", "path", show_text(bytes_text(path)), "producer",
                                    producer == NULL ? NULL : producer->number, "periods",
                                    (json_int_t)facts.periods));
    return err_ok();
}

static size_t count_meters(const struct key_table *t, bool produces)
{
    size_t count = 0;
    for (size_t i = 0; i < t->column_count; i++) {
        count += t->columns[i].produces == produces;
    }
    return count;
}

static err write_files(struct writing *w)
{
    const struct key_table *t = &w->table;
    SCOPED(buf) text = buf_empty(FILE_BYTES_MAX);
    TRY(dir_make(given_value(w->law.session->given, "out"), &w->law.session->why));
    err e = w->layout.per_producer ? err_ok() : write_file(w, NULL, &text);
    for (size_t i = 0; i < t->column_count && w->layout.per_producer && !failed(e); i++) {
        if (t->columns[i].produces) {
            e = write_file(w, &t->columns[i], &text);
        }
    }
    return e;
}

static err read_meters(struct writing *w, struct session *s)
{
    const struct given *g = s->given;
    const char *path = given_value(g, "points");
    TRY(law_load(s, g->arguments[0], &w->law));
    if (!community_is_template(&w->law)) {
        return community_refuse_other(&w->law);
    }
    if (path == NULL) {
        TRY(meter_numbers_find_stored(&w->law, given_value(g, "directory"), w->stored_path));
    }
    meter_numbers_read(path != NULL ? path : w->stored_path, w->law.name, &w->numbers,
                       &w->findings);
    TRY(meter_aliases_rename(&w->law, NULL, &w->numbers));
    return point_table_read(&w->law, &w->points);
}

static err write_keys(struct writing *w, struct session *s)
{
    const struct key_request request = {.law = &w->law,
                                        .month = w->month,
                                        .layout = &w->layout,
                                        .points = &w->points,
                                        .numbers = &w->numbers,
                                        .allows_gaps = given_has(s->given, "allow-gaps"),
                                        .findings = &w->findings};
    w->code = EXIT_USAGE;
    TRY(read_meters(w, s));
    if (w->findings.fault_count == 0) {
        key_table_init(&request, &w->table);
    }
    if (w->findings.fault_count > 0) {
        return err_ok();
    }
    if (count_meters(&w->table, true) == 0 || count_meters(&w->table, false) == 0) {
        return err_fail(&s->why, ERR_INVALID, "no producer or no consumer takes part in %s",
                        s->given->arguments[1]);
    }
    w->code = EXIT_REFUSED;
    TRY(w->layout.source == KEY_STATIC ? key_table_read_key(&request, &w->table)
                                       : key_table_read_shares(&request, &w->table));
    if (w->findings.fault_count > 0) {
        return err_ok();
    }
    w->code = EXIT_DONE;
    return write_files(w);
}

static void report(const struct writing *w, const struct given *g)
{
    const size_t consumers = count_meters(&w->table, false);
    const size_t count = json_array_size(w->files);
    if (g->json) {
        show_json_line(json_pack("{ss ss sI sO}", "contract", w->law.name, "month", g->arguments[1],
                                 "consumers", (json_int_t)consumers, "files", w->files));
        return;
    }
    for (size_t i = 0; i < count; i++) {
        printf("%s\n", json_get_text_or_null(json_array_get(w->files, i), "path"));
    }
    printf("%s: %zu file%s for %zu consuming meter%s\n", g->arguments[1], count,
           count == 1 ? "" : "s", consumers, consumers == 1 ? "" : "s");
}

static int read_options(const struct given *g, struct writing *w)
{
    const char *layout = given_value(g, "layout");
    const char *operation = given_value(g, "operation");
    int32_t days[2];
    struct errtext why;
    if (!date_or_month_parse(bytes_text(g->arguments[1]), days) || days[0] == days[1]) {
        return complain(EXIT_USAGE, "a month is written 2027-03, not '%s'", g->arguments[1]);
    }
    w->month = days[0];
    if (!given_has(g, "out")) {
        return complain(EXIT_USAGE, "give the folder for the files with --out DIR");
    }
    if (operation != NULL && (operation[0] == '\0' || strlen(operation) > NAME_BYTES_MAX ||
                              operation[strspn(operation, OPERATION_CHARACTERS)] != '\0')) {
        return complain(EXIT_USAGE, "--operation has only letters, digits, dots and hyphens");
    }
    const err e = key_layout_load(layout != NULL ? layout : DELIVERED_LAYOUTS[0].name, &w->arena,
                                  &w->layout, &why);
    return failed(e) ? complain(EXIT_USAGE, "%s", why.text) : EXIT_DONE;
}

static int run_in_session(const struct given *g, struct writing *w)
{
    struct session s;
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    w->files = json_array();
    const err e = write_keys(w, &s);
    if (findings_report(&w->findings) && !failed(e)) {
        report(w, g);
    }
    json_decref(w->files);
    key_table_done(&w->table);
    points_done(&w->numbers);
    point_table_done(&w->points);
    law_done(&w->law);
    return session_finish(&s, e, w->code);
}

static int run(const struct given *g)
{
    struct writing w = {0};
    arena_init(&w.arena, SESSION_ARENA);
    int code = read_options(g, &w);
    if (code == EXIT_DONE) {
        code = run_in_session(g, &w);
    }
    arena_done(&w.arena);
    return code;
}

const struct command COMMUNITY_WRITE_KEYS = {
    "community write-keys",
    "CONTRACT MONTH",
    2,
    2,
    "Write a month's allocation coefficients for the grid operator\n\n"
    "A dynamic key has each consumer's share of the production, as the contract has\n"
    "computed it from the readings. It needs a settled and complete month, and the\n"
    "profile of the party that signs the readings. A static key has the fixed shares\n"
    "of the member list. Coefficients are rounded down, so they never exceed 100 %.\n\n"
    "The delivered layouts are not confirmed by a grid operator. Have the first file\n"
    "checked, and adapt a copy of the layout if needed.",
    OPTIONS,
    "  concordat community write-keys solar.roq 2027-03 --out keys\n"
    "  concordat community write-keys solar.roq 2027-03 --out keys --layout fr-operation \\\n"
    "      --operation ACC00000001\n",
    run};
