/* concordat bank list-files: the recorded batches, and whether their files were written. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/bank/orders/bank_file.h"
#include "apps/common/bank/tables/bank_due.h"
#include "apps/common/bank/tables/bank_options.h"
#include "apps/common/bank/tables/bank_plans.h"
#include "apps/common/bank/tables/bank_totals.h"
#include "cli/common/show.h"
#include "input/json_access.h"

static const struct option OPTIONS[] = {
    DIRECTORY_OPTION, BANK_SIGNER_OPTION,        REGISTRY_OPTION,
    SESSION_OPTIONS,  {NULL, NULL, NULL, false},
};

struct listing {
    struct bank_tables *tables;
    struct archive archive;
    struct bank_plans plans; /* read for the first batch without a file: they may be large */
    json_t *totals;
    json_t *files;
};

static err find_state(struct listing *l, const char *batch, const char **ret)
{
    const struct archive_id id = {.kind = BANK_FILE_KIND, .number = batch};
    bool issued = false;
    const err e = archive_was_issued(&l->archive, &id, &issued);
    TRY(err_is(e, ERR_DENIED) ? err_ok() : e); /* seals may be closed to the party that books */
    if (!issued && l->plans.batches == NULL) {
        TRY(bank_plans_read(l->tables, bank_today(), &l->plans));
    }
    *ret = issued ? "written" : bank_plans_has(&l->plans, batch) ? "pending" : "unknown";
    return err_ok();
}

static err add_batch(struct listing *l, const struct bank_tables_batch *batch)
{
    const char *state = NULL;
    TRY(find_state(l, batch->name, &state));
    const json_t *total = json_object_get(l->totals, batch->name);
    json_array_append_new(l->files, json_pack("{s:s,s:s,s:s,s:s,s:O*,s:O*}", "batch", batch->name,
                                              "way", batch->collects ? "collect" : "pay", "due",
                                              bank_tables_day(l->tables, batch->due), "file", state,
                                              "orders", json_object_get(total, "orders"), "sum",
                                              json_object_get(total, "sum")));
    return err_ok();
}

static err open_archive(struct listing *l)
{
    struct bank_tables *b = l->tables;
    struct archive_request request = {
        .law = &b->law, .folder = &b->folder, .issuer = bank_tables_signer(b, "bank_order")};
    if (request.issuer == NULL) {
        return err_fail(&b->session.why, ERR_INVALID, "no signer: give --as PARTY");
    }
    const err e = issuer_list_is_registered(&b->law, request.issuer, &request.registered);
    if (!err_is(e, ERR_DENIED)) {
        TRY(e);
    }
    return archive_begin(&request, &l->archive);
}

static err list(struct listing *l, const struct given *g)
{
    struct bank_tables *b = l->tables;
    TRY(bank_tables_read_batches(b));
    TRY(open_archive(l));
    for (size_t i = 0; i < b->batch_count && g->argument_count == 1; i++) {
        TRY(add_batch(l, &b->batches[i]));
    }
    for (size_t i = 1; i < g->argument_count; i++) {
        const struct bank_tables_batch *batch = bank_tables_batch(b, g->arguments[i]);
        if (batch == NULL) {
            return err_fail(&b->session.why, ERR_INVALID,
                            "no batch %s; a batch has the name of its file, without .xml",
                            g->arguments[i]);
        }
        TRY(add_batch(l, batch));
    }
    return err_ok();
}

static void print_files(const json_t *files)
{
    static const char *const COLUMNS[] = {"batch", "way", "due", "file"};
    for (size_t i = 0; i < json_array_size(files); i++) {
        const char *cells[sizeof COLUMNS / sizeof *COLUMNS];
        for (size_t k = 0; k < sizeof COLUMNS / sizeof *COLUMNS; k++) {
            cells[k] = json_get_text_or_null(json_array_get(files, i), COLUMNS[k]);
        }
        printf("%-24s %-8s due %s  %s\n", cells[0], cells[1], cells[2], cells[3]);
    }
    if (json_array_size(files) == 0) {
        printf("nothing was ordered\n");
    }
}

static int run(const struct given *g)
{
    struct bank_tables b;
    const int code = bank_options_open(g, bank_options_settings(g), &b);
    if (code != EXIT_DONE) {
        return code;
    }
    struct listing l = {.tables = &b, .totals = bank_totals_read(&b), .files = json_array()};
    const err e = list(&l, g);
    if (!failed(e) && g->json) {
        show_json_line(json_pack("{s:O}", "batches", l.files));
    } else if (!failed(e)) {
        print_files(l.files);
    }
    json_decref(l.files);
    json_decref(l.totals);
    bank_plans_done(&l.plans);
    archive_done(&l.archive);
    return bank_tables_close(&b, e, EXIT_DONE);
}

const struct command BANK_LIST_FILES = {
    "bank list-files",
    "CONTRACT [BATCH...]",
    1,
    ARGUMENTS_MAX,
    "List the ordered batches, and which files were written\n\n"
    "written: the file is in the archive, or sealed on the ledger. pending: the batch\n"
    "was ordered from this directory, and `bank export --batch` has yet to write its\n"
    "file. unknown: it was ordered elsewhere. No order is read, so this is fast for\n"
    "batches of any size.",
    OPTIONS,
    "  concordat bank list-files solar.roq\n",
    run};
