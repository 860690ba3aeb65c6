/* concordat community import members, request import: the rows of a list as events. */
#include "apps/energy/commands.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "apps/common/bank/bank_holders.h"
#include "apps/common/directory/folder.h"
#include "apps/common/directory/issuer_list.h"
#include "apps/common/directory/list_store.h"
#include "apps/energy/import/billed_months.h"
#include "apps/energy/import/member_changes.h"
#include "apps/energy/import/member_list.h"
#include "apps/energy/import/member_points.h"
#include "cli/common/findings_report.h"
#include "cli/common/show.h"
#include "cli/common/unsigned.h"

enum { PREVIEW_ROWS = 10 };

/* `import list` takes all but these first ones. */
enum { MEMBERS_ONLY_OPTIONS = 4 };

static const struct option OPTIONS[] = {
    REGISTER_OPTION,
    CHECKER_OPTION,
    DIRECTORY_OPTION,
    {"remove-missing", NULL,
     "cancel the recorded meters and spans that a listed member's\n"
     "rows lack, also for the past",
     false},
    {"contract", "NAME", "contract that receives the events", false},
    {"event", "NAME", "event of each row; for members, default: the one that fits", false},
    {"as", "PARTY", "signing party; default: the one that the contract names", true},
    {"column", "NAME=HEADING", "read this argument from the column with that heading", true},
    {"arg", "NAME=VALUE", "use this value in every row", true},
    {"dates", "dmy|mdy", "order of day and month in dates such as 04/11/2025", false},
    {"decimal", "point|comma", "decimal separator, for ambiguous numbers such as 1.250", false},
    {"split", NULL, "send several events if the rows exceed a list argument's size", false},
    {"batch", "LABEL", "record rows again that were imported under another label", false},
    {"dry-run", NULL, "show what would be done without submitting", false},
    {"same-person", "NAME",
     "confirm that a name in use elsewhere in the ledger is the same\n"
     "person; '*' confirms every name of the list",
     true},
    UNSIGNED_OPTION("out"),
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* A list without meter numbers need not be a valid people list, but may serve as one. A pipe
 * cannot be read again. */
static void check_accounts(struct list_import *m)
{
    struct people people = {0};
    struct findings unused = {0};
    struct stat file;
    if (stat(m->path, &file) == 0 && S_ISREG(file.st_mode)) {
        people_read(m->path, m->law->name, &people, &unused);
        holders_check(&people, &m->findings);
    }
    people_done(&people);
    findings_done(&unused);
}

/* Checks a member list for its later uses too, and appends the name behind each pseudonym. */
static void check_member_list(struct list_import *m, const json_t *pseudonyms)
{
    json_t *names = json_object_get(pseudonyms, "people");
    json_t *meters = json_object_get(pseudonyms, "meters");
    struct points_list points;
    struct people people = {0};
    if (member_points_read(m->path, m->law->name, list_import_names_meters(m->law), &points,
                           &m->findings)) {
        people_read(m->path, m->law->name, &people, &m->findings);
        people_bind_roles(&people, law_today(m->law));
        holders_check(&people, &m->findings);
    } else {
        check_accounts(m);
    }
    for (size_t i = 0; i < people.count; i++) {
        const char *const *cells = people.list[i].cells;
        json_array_append_new(names, json_pack("{ss so}", "party", cells[PEOPLE_PARTY], "name",
                                               show_text(bytes_text(cells[PEOPLE_NAME]))));
    }
    for (size_t i = 0; i < points.count; i++) {
        json_array_append_new(meters, json_pack("{ss so}", "party", points.known[i].point, "meter",
                                                show_text(bytes_text(points.known[i].id))));
    }
    people_done(&people);
    points_done(&points);
}

/* The member list as the signer's stored people list. */
struct storing {
    bool wanted, done;
    struct folder folder;
    struct unsigned_requests unsent;
    struct list_store store;
};

/* Otherwise the file only admits parties, and must not replace the people list. */
static bool has_personal_details(const struct list_import *m)
{
    struct people people = {0};
    struct findings unused = {0};
    struct stat file;
    if (stat(m->path, &file) == 0 && S_ISREG(file.st_mode)) {
        people_read(m->path, m->law->name, &people, &unused);
    }
    const bool has = people.count > 0 && (people.has[PEOPLE_IBAN] || people.has[PEOPLE_NAME] ||
                                          people.list[0].cells[PEOPLE_NAME][0] != '\0');
    people_done(&people);
    findings_done(&unused);
    return has;
}

/* The web UI runs this command as a preview, and stores the list with another job. */
static err prepare_storing(struct list_import *m, struct storing *s)
{
    const struct given *g = m->session->given;
    const char *owner =
        m->facts->signer_count > 0 ? arena_text(&m->arena, m->facts->signers[0]) : "";
    TRY(folder_open(given_value(g, "directory"), &m->session->profile, m->law->name, &s->folder,
                    &m->session->why));
    s->wanted = given_has(g, "register") || given_has(g, "checker");
    if (!s->wanted && !s->folder.in_job && owner[0] != '\0' && has_personal_details(m)) {
        TRY(issuer_list_is_registered(m->law, owner, &s->wanted));
    }
    const struct list_store_request request = {.law = m->law,
                                               .folder = &s->folder,
                                               .path = m->path,
                                               .owner = owner,
                                               .checker = given_value(g, "checker"),
                                               .unsent =
                                                   m->options.write_unsigned ? &s->unsent : NULL,
                                               .registers = given_has(g, "register"),
                                               .check = m->options.check};
    return s->wanted ? list_store_prepare(&request, &s->store) : err_ok();
}

/* Unsigned requests follow those of the admissions. */
static err finish_storing(struct session *session, struct storing *s)
{
    TRY(list_store_commit(&s->store));
    s->done = true;
    if (s->unsent.count == 0) {
        return err_ok();
    }
    const char *path = given_value(session->given, "out");
    FILE *file = fopen(path, "ae");
    const bool written =
        file != NULL && fwrite(s->unsent.lines.data, s->unsent.lines.size, 1, file) == 1;
    if (file == NULL || fclose(file) != 0 || !written) {
        return err_fail(&session->why, ERR_IO, "cannot write %s: %s", path, strerror(errno));
    }
    return err_ok();
}

static err import(struct list_import *m, json_t *names, struct storing *storing, int *ret_code)
{
    const struct given *g = m->session->given;
    *ret_code = EXIT_USAGE;
    if (m->by_state && m->findings.fault_count == 0) {
        check_member_list(m, names);
    }
    if (m->by_state) {
        TRY(member_changes_plan(m, given_has(g, "remove-missing"),
                                json_object_get(names, "changes")));
    }
    if (m->findings.fault_count > 0) {
        return err_ok();
    }
    if (g->command == &COMMUNITY_IMPORT_MEMBERS) {
        TRY(prepare_storing(m, storing));
    }
    if (storing->store.findings.fault_count > 0) {
        findings_write(&storing->store.findings);
        return err_ok();
    }
    if (!m->by_state) {
        TRY(list_import_find_recorded(m));
        list_import_report_replaced(m);
    }
    if (m->admits) {
        TRY(member_list_check_names(m));
    }
    *ret_code = EXIT_REFUSED;
    if (json_array_size(m->taken) > 0) {
        return err_ok();
    }
    if (given_has(g, "out") && !m->by_state && !g->json) {
        find_notice(&m->findings, NULL, bytes_of(NULL, 0),
                    "only the values were checked; the contract can still reject a signed row");
    }
    if (!given_has(g, "dry-run") || given_has(g, "out")) {
        TRY(list_import_submit(m));
    } else if (!m->by_state) {
        TRY(list_import_simulate(m));
    }
    *ret_code = m->rejected > 0 ? EXIT_REFUSED : EXIT_DONE;
    return storing->wanted ? finish_storing(m->session, storing) : err_ok();
}

static json_t *skipped_json(const struct list_import *m)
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

static void print_skipped(const struct list_import *m)
{
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        if (!row->there || json_object_get(row->extra, "last_day") != NULL) {
            continue;
        }
        char time[SHOW_TIME_SIZE];
        char *args = json_dumps(row->args, 0);
        show_time(row->recorded_ns, time);
        const bool dated = !m->by_state && row->recorded_ns != 0;
        const char *undated = m->by_state ? "already admitted" : "submitted in the pruned history";
        complain(EXIT_DONE, "%s:%llu: skipped, %s%s: %s", m->path, (unsigned long long)row->at.line,
                 dated ? "recorded on " : undated, dated ? time : "", args);
        free(args);
    }
    if (m->there > 0 && !m->by_state) {
        complain(EXIT_DONE,
                 "if a skipped row is a new payment or restores an earlier value, import it with a "
                 "new --batch LABEL; that records every row of the file, so first remove the rows "
                 "that must not count again");
    }
}

static void report_members(const struct list_import *m, json_t *names,
                           const struct storing *storing, bool check)
{
    if (storing->done && !m->session->given->json) {
        list_store_print(&storing->store);
    }
    const size_t listed = m->row_count - m->derived;
    json_t *changes = json_object_get(names, "changes");
    if (!m->session->given->json) {
        member_changes_print(changes);
        billed_months_print(m->law, changes);
    }
    if (m->session->given->json) {
        show_json_line(json_pack(
            "{sI sI sI sI sO sO sO so sO so*}", "members", (json_int_t)listed, "there",
            (json_int_t)m->there, "admitted", (json_int_t)m->accepted, "rejected",
            (json_int_t)m->rejected, "taken", m->taken, "people", json_object_get(names, "people"),
            "meters", json_object_get(names, "meters"), "skipped_rows", skipped_json(m), "changes",
            changes, "directory", storing->done ? list_store_json(&storing->store) : NULL));
    } else if (check) {
        printf("%zu would be admitted, %zu are there already\n", listed - m->there - m->rejected,
               m->there);
    } else {
        printf("%zu admitted, %zu refused, %zu were there already\n", m->accepted, m->rejected,
               m->there);
    }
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
        json_t *lines = rejected_lines(m);
        char *text = json_dumps(lines, 0);
        fprintf(stderr, "rejected lines: %.*s\n", (int)strlen(text) - 2, text + 1);
        free(text);
        json_decref(lines);
    }
    if (m->session->given->json) {
        show_json_line(json_pack(
            "{sI sI sI sI sO sO* sO* so so*}", "events", (json_int_t)m->row_count, "skipped",
            (json_int_t)m->there, "accepted", (json_int_t)m->accepted, "rejected",
            (json_int_t)m->rejected, "taken", m->taken, "preview", check ? m->events : NULL,
            "mapping", m->mapping, "skipped_rows", skipped_json(m), "rejected_lines",
            m->rejected > 0 ? rejected_lines(m) : NULL));
        return;
    }
    show_plain_output();
    for (size_t i = 0; check && i < m->row_count && i < PREVIEW_ROWS; i++) {
        char *args = json_dumps(m->rows[i].args, 0);
        printf("line %llu: %s\n", (unsigned long long)m->rows[i].at.line, args);
        free(args);
    }
    printf("%zu %s, %zu rejected, %zu already recorded\n", m->row_count - m->there - m->rejected,
           check ? "to submit" : "accepted", m->rejected, m->there);
}

static int run(const struct given *g)
{
    struct session s;
    struct law law = {0};
    struct list_import m = {0};
    struct storing storing = {0};
    const bool members = g->command == &COMMUNITY_IMPORT_MEMBERS;
    const bool check = given_has(g, "out") || given_has(g, "dry-run");
    if (!given_has(g, "contract")) {
        return complain(EXIT_USAGE, "%s needs --contract NAME", g->command->name);
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    json_t *names = json_pack("{s[] s[] s[]}", "people", "meters", "changes");
    err e = law_load(&s, given_value(g, "contract"), &law);
    struct list_import_options options = list_import_options_of(g);
    options.member_dates = members && !failed(e) && member_changes_supported(&law);
    options.member_amounts = options.member_dates && member_changes_take_amounts(&law);
    e = failed(e) ? e : list_import_read(&law, &options, members, &m);
    e = failed(e) ? e : import(&m, names, &storing, &code);
    (void)findings_report(&m.findings);
    if (!failed(e) && code != EXIT_USAGE && (g->json || json_array_size(m.taken) == 0)) {
        if (!g->json) {
            print_skipped(&m);
        }
        if (members) {
            report_members(&m, names, &storing, check);
        } else {
            report_list(&m, check);
        }
    } else if (!failed(e) && g->json && m.mapping != NULL) {
        show_json_line(json_pack("{sO}", "mapping", m.mapping));
    }
    json_decref(names);
    list_store_done(&storing.store);
    unsigned_done(&storing.unsent);
    folder_close(&storing.folder);
    list_import_done(&m);
    law_done(&law);
    return failed(e) ? session_fail(&s, e) : session_close(&s, code);
}

const struct command REQUEST_IMPORT = {
    "request import",
    "[CONTRACT] FILE",
    1,
    1,
    "Submit one event for each row of a list\n\n"
    "FILE is CSV or a workbook of at most 100,000 rows. Its header names arguments of\n"
    "--event; other columns are not sent. If a list argument has no column, the rows\n"
    "are its items, grouped by the other arguments.\n\n"
    "All values are checked first (exit code 2), then events are submitted in order.\n"
    "Run it again after a rejection (exit code 1) or an interruption: accepted events\n"
    "are skipped and listed. A changed row or group is a new event. Give each\n"
    "period's list and each correction, its own --batch, so equal rows count again.\n"
    "Request IDs hash the row and survive erasure; a random, secret --batch prevents\n"
    "guessing.\n\n"
    "A unit or scale in the file, as in 'Heat in kWh', is applied or refused. Without\n"
    "one, the argument's unit is assumed and printed.",
    OPTIONS + MEMBERS_ONLY_OPTIONS,
    "  concordat request import city.tax roll.csv --event assess --dry-run \\\n"
    "      --column 'base=Taxable value' --arg kind=land\n"
    "  concordat request import city.vote voters.xlsx --event enrol \\\n"
    "      --arg id=budget --split\n",
    run};

const struct command COMMUNITY_IMPORT_MEMBERS = {
    "community import members",
    "[CONTRACT] FILE",
    1,
    1,
    "Import community members and producers from a list\n\n"
    "FILE is CSV or a workbook with one row per meter. With a column `Member number`,\n"
    "member 17 becomes the party CONTRACT.m17, and the same file serves as --points\n"
    "and --people. Otherwise the header names arguments of the admission event, such\n"
    "as `meter,price`. Other columns are not sent. Existing members are skipped. All\n"
    "rows are validated before anything is submitted.\n\n"
    "With a column `Last day`, the list states who has which meter from when to when.\n"
    "`Consumer price` is a meter's own energy price, from `Price since`. `Opening\n"
    "balance` is what a member owed on `Opening day`; credit is negative. Changes are\n"
    "shown with their old value, new value and first day. Members who are not in the\n"
    "list stay as they are.\n\n"
    "Party names are global. If a name belongs to another contract or institution,\n"
    "nothing is submitted (exit code 1) until --same-person confirms it.\n\n"
    "With --register, and in every later import, FILE also replaces the stored people\n"
    "list, as with `directory store`. It must then list all members.",
    OPTIONS,
    "  concordat community import members solar.roquefort members.csv --register\n"
    "  concordat community import members solar.roquefort members.csv --same-person lea.martin\n"
    "  concordat community import members solar.sonnental members.csv --arg "
    "opening_day=2026-12-31\n"
    "  concordat community import members solar.keys members.xlsx --dry-run\n",
    run};
