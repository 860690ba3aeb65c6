/* concordat bank import: records the lines of the bank's statements, assigns them, and applies
 * status reports. */
#include "apps/common/commands.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "apps/common/bank/statements/bank_events.h"
#include "apps/common/bank/statements/bank_failed_debits.h"
#include "apps/common/bank/statements/bank_files.h"
#include "apps/common/bank/statements/bank_mapping.h"
#include "apps/common/bank/statements/bank_report.h"
#include "apps/common/bank/statements/bank_words.h"
#include "apps/common/bank/tables/bank_options.h"
#include "base/mem.h"
#include "base/scoped.h"
#include "cli/common/findings_report.h"
#include "cli/common/show.h"
#include "input/figures.h"

static const struct option OPTIONS[] = {
    DIRECTORY_OPTION,
    {"own", "PARTY|IBAN",
     "the statements' account, or the party whose row has it; default:\nthe signer's, or one that "
     "her stored row had before",
     false},
    {"with", "CONTRACT", "another contract that uses this bank account", true},
    {"fees", "WHO", "party that pays the bank's fees, or @fees for the office", false},
    {"assign", "REF=WHO",
     "assign a line to a party, bill, order or batch, or to a booking\nthat was entered by hand",
     true},
    {"split", "REF=WHO:AMOUNT", "one share of a line; the shares must add up to it", true},
    {"skip", "REF",
     "set a line aside as unrelated money; 'fees' does that for the\nbank's fees, and 'gap' "
     "accepts "
     "that a statement is missing",
     true},
    {"undo", "REF", "take a line's assignment back, so that it waits for your decision", true},
    {"replace-from", "DATE",
     "the files are right from that day on: strike the recorded lines\nthat they lack, and undo "
     "their bookings",
     false},
    {"column", "FIELD=HEADING",
     "a table's column, by heading or number; fields include\ndate, amount, credit, debit, name, "
     "iban and text",
     true},
    {"dates", "dmy|mdy", "order of day and month in a table's dates with slashes", false},
    {"mapping", "FILE", "read the columns and the date order from this file", false},
    {"save-mapping", "FILE", "confirm the columns and save them for --mapping", false},
    {"dry-run", NULL, "show what would be booked without recording it", false},
    UNSIGNED_OPTION("out"),
    {"no-keep", NULL, "with --out, keep nothing in the directory", false},
    BANK_SIGNER_OPTION,
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct importing {
    struct bank_account account;
    struct bank_tables *books; /* of the first contract */
    struct camt camt;
    struct columns columns;
    struct bank_mapping mapping;
    struct match match;
    struct bank_kept kept;
    struct bank_recording recording;
    struct bank_status status;
    bool dry;
    bool sends; /* to the ledger, or to the file of --out */
    bool keeps; /* it writes to the directory */
};

static err read_options(struct importing *u, const struct given *g)
{
    struct errtext *why = &u->books->session.why;
    const char *day = given_value(g, "replace-from");
    u->recording = (struct bank_recording){.replace_from = NO_DAY,
                                           .lists_assigned = u->dry && g->argument_count == 1};
    u->match.lines_since = CIVIL_DAY_MAX;
    if (day != NULL && !rules_day_parse(bytes_text(day), &u->recording.replace_from)) {
        return err_fail(why, ERR_INVALID,
                        "--replace-from %s: a date such as 2027-12-01 is expected", day);
    }
    if (day != NULL && g->argument_count == 1) {
        return err_fail(why, ERR_INVALID, "--replace-from needs the statements that are right");
    }
    return bank_words_read(u->books, &u->match, &u->recording.skips_gap);
}

static err read_files(struct importing *u)
{
    struct findings findings = {0};
    u->camt.findings = &findings;
    u->account.camt = &u->camt;
    const bool is_own =
        bank_files_read(&u->account, u->books->session.given, &u->columns, &u->camt);
    camt_finish(&u->camt);
    u->camt.findings = NULL;
    if (findings_report(&findings)) {
        return err_ok();
    }
    if (!is_own) {
        complain(EXIT_USAGE,
                 "for the statement of a predecessor's account, add --own PARTY, and "
                 "for another former account, --own IBAN; import each account by itself");
    }
    return err_fail(&u->books->session.why, ERR_INVALID, "nothing was booked");
}

/* Without statements, the party that only orders withdraws what is rejected, and books nothing.
 * The lock makes a second import with this directory wait, and then see the first one's lines. */
static err record(struct importing *u)
{
    struct bank_account *a = &u->account;
    struct bank_tables *b = u->books;
    a->orders_only = u->camt.statement_count == 0 && !bank_tables_may_sign(b, "bank_paid");
    if (u->keeps && !a->orders_only) {
        TRY(folder_lock(&b->folder, &b->session.why));
    }
    TRY(bank_account_read_waiting(a));
    if (a->orders_only) {
        return err_ok();
    }
    TRY(bank_kept_load(a, u->sends, &u->kept));
    return bank_recording_run(&u->recording, &u->kept, &u->match);
}

static err assign(struct importing *u)
{
    struct match *m = &u->match;
    TRY(bank_account_read(&u->account, m));
    TRY(bank_words_resolve(&u->account, m));
    if (m->lines_since < CIVIL_DAY_MAX) {
        bank_files_name_own_accounts(&u->account, m);
    }
    bank_status_apply(&u->account, m, &u->status);
    match_run(m);
    return bank_words_check(u->books, m);
}

/* The details are stored first, so that no line waits without them after an interruption. */
static err send_all(struct importing *u)
{
    const bool keeps_details = u->keeps && !u->account.orders_only;
    if (u->keeps) {
        bank_status_store(&u->status);
    }
    if (keeps_details) {
        TRY(bank_kept_store(&u->kept, &u->match, false));
    }
    TRY(bank_events_send(&u->account, &u->match, &u->status));
    return keeps_details && !u->dry ? bank_kept_store(&u->kept, &u->match, true) : err_ok();
}

static err report_conflict(struct importing *u, int *ret_code)
{
    struct bank_tables *b = u->books;
    json_auto_t *conflict = bank_recording_report_conflict(&u->recording, &u->account);
    if (b->settings.json) {
        show_json_line(json_pack("{s:O,s:[],s:[],s:[],s:b,s:o*}", "conflict", conflict, "booked",
                                 "left", "kept", "equal", false, "mapping",
                                 bank_mapping_json(&u->mapping, &u->columns)));
    }
    *ret_code = EXIT_REFUSED;
    return unsigned_write(&b->unsent, &b->session);
}

static void report(struct importing *u, const struct given *g, int *ret_code)
{
    json_auto_t *mapping = bank_mapping_json(&u->mapping, &u->columns);
    const struct bank_outcome outcome = {.account = &u->account,
                                         .match = &u->match,
                                         .recording = &u->recording,
                                         .kept = &u->kept,
                                         .status = &u->status,
                                         .mapping = mapping,
                                         .dry = u->dry,
                                         .has_files = g->argument_count > 1};
    *ret_code = bank_report_print(&outcome) ? EXIT_DONE : EXIT_REFUSED;
    if (!u->dry && !g->json) {
        bank_failed_debits_advise(&u->status);
    }
}

static struct bank_mapping mapping_of(const struct given *g, struct arena *a)
{
    const char **columns = (const char **)arena_new(a, g->value_count + 1, sizeof *columns);
    for (size_t i = 0; i < g->value_count; i++) {
        columns[i] = given_each(g, "column", i);
    }
    return (struct bank_mapping){.path = given_value(g, "mapping"),
                                 .save_path = given_value(g, "save-mapping"),
                                 .columns = columns,
                                 .dates = given_value(g, "dates")};
}

static err import(const struct given *g, struct importing *u, int *ret_code)
{
    u->mapping = mapping_of(g, &u->books->arena);
    TRY(read_options(u, g));
    TRY(bank_mapping_load(u->books, &u->mapping, &u->columns));
    TRY(read_files(u));
    TRY(record(u));
    if (u->recording.outcome.conflict.kind != LINE_NO_CONFLICT) {
        return report_conflict(u, ret_code);
    }
    TRY(assign(u));
    const bool changes = u->account.own->is_changed || u->match.step_count > 0;
    TRY(bank_mapping_confirm(u->books, &u->mapping, &u->columns, changes && u->sends));
    if (u->sends) {
        TRY(send_all(u));
    }
    report(u, g, ret_code);
    return err_ok();
}

/* A page then offers the columns. */
static void report_mapping(const struct importing *u)
{
    json_auto_t *mapping = bank_mapping_json(&u->mapping, &u->columns);
    if (mapping != NULL) {
        show_json_line(json_pack("{s:O}", "mapping", mapping));
    }
}

static int open_contracts(const struct given *g, struct bank_account *a, char iban[SEPA_ID_SIZE])
{
    struct bank_settings settings = bank_options_settings(g);
    settings.records = settings.imports = true;
    settings.needs_people = true;
    if (settings.own != NULL && isupper((unsigned char)settings.own[0])) { /* no party's name is */
        const char *fault = iban_parse(settings.own, iban);
        if (fault != NULL) {
            return complain(EXIT_USAGE, "--own %s: %s", settings.own, fault);
        }
        a->iban = iban;
        settings.own = NULL;
    }
    if (given_each(g, "with", MATCH_CONTRACTS_MAX - 1) != NULL) {
        return complain(EXIT_USAGE, "--with: up to %d contracts can share an account",
                        MATCH_CONTRACTS_MAX);
    }
    while (settings.contract != NULL) {
        for (size_t i = 0; i < a->count; i++) {
            if (strcmp(a->tables[i].law.name, settings.contract) == 0) {
                return complain(EXIT_USAGE, "'%s' is given twice", settings.contract);
            }
        }
        const int code = bank_options_open(g, settings, &a->tables[a->count]);
        if (code != EXIT_DONE) {
            return code;
        }
        settings.contract = given_each(g, "with", a->count++);
        settings.shares_account = true;
    }
    return EXIT_DONE;
}

static int run(const struct given *g)
{
    if (given_has(g, "no-keep") && !given_has(g, "out")) {
        return complain(EXIT_USAGE, "--no-keep needs --out");
    }
    SCOPED_FREE struct bank_tables *tables = mem_new(MATCH_CONTRACTS_MAX, sizeof *tables);
    struct importing u = {.account = {.tables = tables},
                          .books = tables,
                          .dry = given_has(g, "dry-run") || given_has(g, "out"),
                          .sends = !given_has(g, "dry-run") || given_has(g, "out")};
    u.keeps = u.sends && !given_has(g, "no-keep");
    char iban[SEPA_ID_SIZE];
    int code = open_contracts(g, &u.account, iban);
    const err e = code == EXIT_DONE ? import(g, &u, &code) : err_ok();
    if (failed(e) && g->json) {
        report_mapping(&u);
    }
    match_done(&u.match);
    bank_recording_done(&u.recording);
    bank_status_done(&u.status);
    bank_kept_done(&u.kept);
    camt_done(&u.camt);
    bank_account_done(&u.account);
    for (size_t i = u.account.count; i-- > 0;) {
        code = bank_tables_close(&tables[i], i == 0 ? e : err_ok(), code);
    }
    return code;
}

const struct command BANK_IMPORT = {
    "bank import",
    "CONTRACT [FILE...]",
    1,
    ARGUMENTS_MAX,
    "Record bank statements and assign their lines\n\n"
    "A FILE is camt.052, camt.053, camt.054, a status report (pain.002), a ZIP archive\n"
    "of those, MT940, CSV or .xlsx. Each line is recorded once, however the files\n"
    "overlap. A file that conflicts with the recorded lines records nothing. Orders\n"
    "that a report rejects are withdrawn.\n\n"
    "A line is assigned if its ids, account or reference leave one result. The others\n"
    "wait, and are listed with a suggestion. --assign, --split, --skip and --undo\n"
    "decide on any line, also on an assigned one, and need no FILE.\n\n"
    "Exits with 1 if a line of the files waits, a statement is missing, or a report\n"
    "cannot be applied. Without a FILE, every waiting line counts.\n\n"
    "If contracts share the account, name the others with --with; WHO can then be\n"
    "CONTRACT/WHO. For the office's own money, WHO is @funding, @treasury or @fees.\n"
    "In a care scheme, @funding:FUNDER books it as that funder's advance.",
    OPTIONS,
    "  concordat bank import solar.roq august.xml --fees roq.office\n"
    "  concordat bank import solar.roq august.xml \\\n"
    "      --assign 2026081700042=solar.roq.m1 --skip 2026082000007\n"
    "  concordat bank import solar.roq --assign 2026081700042=solar.roq.m1\n"
    "  concordat bank import solar.roq august.csv \\\n"
    "      --column text=Details --save-mapping bank.yaml --dry-run\n"
    "  concordat bank import solar.roq august.sta \\\n"
    "      --split 2026081700042=solar.roq.m1:12.50 --split 2026081700042=solar.roq.m2:30\n"
    "  concordat bank import care.pgb august.xml --with care.recovery \\\n"
    "      --fees @fees --assign 2026080300001=@funding --assign 2026081700042=care.recovery/els\n",
    run};
