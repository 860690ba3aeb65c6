/* concordat community import members: a member list as admissions and changes. */
#include "apps/energy/commands.h"

#include <stdio.h>

#include "apps/common/directory/folder.h"
#include "apps/common/directory/issuer_list.h"
#include "apps/common/directory/list_store.h"
#include "apps/common/lists/list_command.h"
#include "apps/common/people/bank_details.h"
#include "apps/common/people/contacts.h"
#include "apps/energy/import/billed_months.h"
#include "apps/energy/import/community.h"
#include "apps/energy/import/member_changes.h"
#include "apps/energy/import/member_list.h"
#include "apps/energy/import/member_points.h"
#include "apps/energy/import/predecessor.h"
#include "apps/energy/import/settle.h"
#include "apps/energy/prices/price_options.h"
#include "cli/common/findings_report.h"
#include "cli/common/show.h"
#include "cli/common/unsigned.h"
#include "input/json_access.h"

static const struct option OPTIONS[] = {
    {"reason", "TEXT", "why billed months change; the ledger does not record it", false},
    CHECKER_OPTION,
    OVERWRITE_OPTION,
    DIRECTORY_OPTION,
    {"remove-missing", NULL,
     "cancel the recorded meters and spans that a listed member's\n"
     "rows lack, also for the past",
     false},
    {"withdraw-key", "DATE", "take back the allocation key that begins on this day", true},
    {"balances-from", "CONTRACT",
     "take the opening balances from this contract of the template solar\n"
     "or solar-bill, which the community replaces",
     false},
    LIST_COMMAND_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* A list without meter numbers need not be a valid people list, but may serve as one. */
static void check_accounts(struct list_import *m)
{
    struct people people;
    member_list_read_people(m, &people);
    if (people.count > 0) {
        bank_details_check(&people, &m->findings);
        contacts_check_numbers(&people, &m->findings);
    }
    people_done(&people);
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
        bank_details_check(&people, &m->findings);
        contacts_check_numbers(&people, &m->findings);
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

/* A markup, a lowest price or an excise may well be that small. */
static void check_prices(struct list_import *m)
{
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        const json_t *const cells[] = {json_object_get(row->args, "price"),
                                       json_object_get(row->extra, "consumer_price"),
                                       json_object_get(row->extra, "highest_price")};
        for (size_t i = 0; i < sizeof cells / sizeof(const json_t *); i++) {
            int64_t price = 0;
            bool rounded = false;
            if (price_parse(json_string_value(cells[i]), &price, &rounded)) {
                price_check_tiny(price, &row->at, &m->findings, &m->arena);
            }
        }
    }
}

static bool has_key(const void *object, const char *key)
{
    return json_object_get(object, key) != NULL;
}

/* Planning has given the rows the names that their meters have in the ledger. */
static void use_recorded_names(struct list_import *m, const struct meter_aliases *aliases,
                               json_t *meters)
{
    json_auto_t *planned = json_object();
    for (size_t i = 0; i < m->row_count; i++) {
        const char *name = json_get_text_or_null(m->rows[i].args, "meter");
        json_object_set_new(planned, name == NULL ? "" : name, json_true());
    }
    JSON_EACH (entry, meters) {
        const struct meter_known meter = {.id = json_get_text_or_null(entry, "meter"),
                                          .point = json_get_text_or_null(entry, "party")};
        const char *name = member_points_recorded_name(&meter, has_key, planned, &m->arena);
        json_set_text(entry, "party", meter_aliases_recorded(aliases, name));
    }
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
    struct people people;
    member_list_read_people(m, &people);
    const bool has = people.count > 0 && (people.has[PEOPLE_IBAN] || people.has[PEOPLE_NAME] ||
                                          people.list[0].cells[PEOPLE_NAME][0] != '\0');
    people_done(&people);
    return has;
}

/* The web UI runs this command as a preview, and stores the list with another job. */
static err prepare_storing(struct list_import *m, struct storing *s)
{
    const struct given *g = m->session->given;
    const char *owner =
        m->facts->signer_count > 0 ? arena_text(&m->arena, m->facts->signers[0]) : "";
    TRY(folder_open(given_value(g, "directory"), m->session, m->law->name, &s->folder));
    s->wanted = given_has(g, "checker");
    if (!s->wanted && !s->folder.in_job && owner[0] != '\0' && has_personal_details(m)) {
        struct succession line;
        struct registration registration;
        TRY(succession_find(m->law, owner, &line));
        TRY(registration_find(m->law, &line, &registration));
        s->wanted = registration.has_registry;
    }
    const struct list_store_request request = {.law = m->law,
                                               .folder = &s->folder,
                                               .path = m->path,
                                               .owner = owner,
                                               .checker = given_value(g, "checker"),
                                               .unsent =
                                                   m->options.write_unsigned ? &s->unsent : NULL,
                                               .same_people = m->options.same_people,
                                               .check = m->options.check,
                                               .overwrite = given_has(g, "overwrite")};
    return s->wanted ? list_store_prepare(&request, &s->store) : err_ok();
}

/* Unsigned requests follow those of the admissions. */
static err finish_storing(struct session *session, struct storing *s)
{
    TRY(list_store_commit(&s->store));
    s->done = true;
    return unsigned_append(&s->unsent, session);
}

static struct settle_forecast forecast_of(const struct list_import *m)
{
    struct settle_forecast forecast = {.first_changed = CIVIL_DAY_MAX,
                                       .last_changed = CIVIL_DAY_MAX};
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        const struct law_event *event = &row->typed;
        if (bytes_equal(event->action, bytes_text("set_key")) ||
            bytes_equal(event->action, bytes_text("withdraw_key")) ||
            bytes_equal(event->action, bytes_text("set_time_price"))) {
            forecast.changes_days = true;
            if (event->legal < forecast.first_changed) {
                forecast.first_changed = event->legal;
            }
        }
    }
    return forecast;
}

/* Such a list settles even if it sends nothing, which finishes an interrupted import. */
static bool states_key_or_schedule(const struct list_import *m)
{
    bool states = given_has(m->session->given, "withdraw-key");
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        states |= json_is_string(json_object_get(row->extra, "key_since")) ||
                  json_is_string(json_object_get(row->extra, "schedule"));
    }
    return states;
}

static err settle(struct list_command *c, struct settle_result *ret)
{
    struct list_import *m = &c->import;
    const struct settle_forecast forecast = forecast_of(m);
    const struct settle_request request = settle_request_of(m->law);
    if (m->options.write_unsigned) {
        return forecast.changes_days ? settle_append_unsigned(&request, &forecast) : err_ok();
    }
    if (given_has(m->session->given, "dry-run") ||
        !(forecast.changes_days || states_key_or_schedule(m))) {
        return err_ok();
    }
    TRY(settle_run(&request, &m->findings, ret));
    if (ret->left > 0) {
        c->code = EXIT_REFUSED;
    }
    return err_ok();
}

static err plan_changes(struct list_import *m, json_t *names, struct billed_months *billed)
{
    const struct given *g = m->session->given;
    const struct predecessor_request old = {given_value(g, "balances-from"),
                                            given_value(g, "directory"), given_has(g, "dry-run")};
    json_auto_t *moved = old.contract == NULL ? NULL : json_object();
    if (moved != NULL && m->findings.fault_count == 0) {
        TRY(predecessor_read(m, &old, moved));
    }
    struct meter_aliases aliases;
    const struct member_request request = {given_has(g, "remove-missing"),
                                           given_all(g, "withdraw-key"), moved, &aliases, billed};
    err e = meter_aliases_read(m->law, NULL, &aliases);
    e = failed(e) ? e : member_changes_plan(m, &request, json_object_get(names, "changes"));
    use_recorded_names(m, &aliases, json_object_get(names, "meters"));
    meter_aliases_done(&aliases);
    return e;
}

/* What the import means for the days that are recorded already. */
struct effects {
    struct billed_months billed;
    struct settle_result settled;
};

static err import(const struct given *g, struct list_command *c, json_t *names,
                  struct storing *storing, struct effects *effects)
{
    struct list_import *m = &c->import;
    struct list_import_options options = list_import_options_of(g);
    TRY(law_load(&c->session, g->contract, &c->law));
    TRY(community_require_current(&c->law));
    options.member_dates = community_is_template(&c->law);
    TRY(list_import_read(&c->law, &options, true, m));
    if (m->by_state && m->findings.fault_count == 0) {
        check_member_list(m, names);
        check_prices(m);
    }
    if (m->by_state) {
        TRY(plan_changes(m, names, &effects->billed));
    }
    if (m->findings.fault_count > 0) {
        return err_ok();
    }
    TRY(prepare_storing(m, storing));
    if (storing->store.findings.fault_count > 0) {
        findings_write(&storing->store.findings);
        return err_ok();
    }
    TRY(list_command_send(c));
    if (c->code == EXIT_USAGE || json_array_size(m->taken) > 0) {
        return err_ok();
    }
    if (storing->wanted) {
        TRY(finish_storing(m->session, storing));
    }
    return settle(c, &effects->settled);
}

static void print_counts(const struct list_import *m, bool check)
{
    const size_t listed = m->row_count - m->derived;
    const size_t sent = check ? listed - m->there - m->rejected : m->accepted;
    size_t changed = 0;
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        changed += row->amends && !row->there && !row->rejected && changed < sent;
    }
    if (check) {
        printf("%zu would be admitted, %zu are there already", sent - changed, m->there);
    } else {
        printf("%zu admitted, %zu refused, %zu were there already", sent - changed, m->rejected,
               m->there);
    }
    if (changed > 0) {
        printf(", %zu %s", changed, check ? "would change" : "changed");
    }
    putchar('\n');
}

static void report_members(const struct list_import *m, json_t *names,
                           const struct storing *storing, const struct effects *effects, bool check)
{
    if (storing->done && !m->session->given->json) {
        list_store_print(&storing->store);
        list_store_note_folder(&storing->store);
    }
    const size_t listed = m->row_count - m->derived;
    json_t *changes = json_object_get(names, "changes");
    if (!m->session->given->json) {
        member_changes_print(changes);
        settle_print(&effects->settled);
        billed_months_print(&effects->billed);
    }
    if (m->session->given->json) {
        show_json_line(json_pack("{sI sI sI sI sO sO sO so sO so so*}", "members",
                                 (json_int_t)listed, "there", (json_int_t)m->there, "admitted",
                                 (json_int_t)m->accepted, "rejected", (json_int_t)m->rejected,
                                 "taken", m->taken, "people", json_object_get(names, "people"),
                                 "meters", json_object_get(names, "meters"), "skipped_rows",
                                 list_command_skipped_json(m), "changes", changes, "days",
                                 settle_json(&effects->settled), "directory",
                                 storing->done ? list_store_json(&storing->store) : NULL));
    } else {
        print_counts(m, check);
    }
}

static int run(const struct given *g)
{
    const char *reason = given_value(g, "reason");
    if (reason != NULL && reason[0] == '\0') {
        return complain(EXIT_USAGE, "--reason needs a text");
    }
    struct list_command c;
    const int code = list_command_open(g, &c);
    if (code != EXIT_DONE) {
        return code;
    }
    struct storing storing = {0};
    json_auto_t *names = json_pack("{s[] s[] s[]}", "people", "meters", "changes");
    struct effects effects = {0};
    const err e = import(g, &c, names, &storing, &effects);
    if (list_command_report(&c, e)) {
        report_members(&c.import, names, &storing, &effects,
                       given_has(g, "out") || given_has(g, "dry-run"));
    }
    list_store_done(&storing.store);
    unsigned_done(&storing.unsent);
    folder_close(&storing.folder);
    return list_command_close(&c, e);
}

const struct command COMMUNITY_IMPORT_MEMBERS = {
    "community import members",
    "CONTRACT FILE",
    1,
    1,
    "Import community members and producers from a list\n\n"
    "FILE is CSV or a workbook with one row per meter. With a column `Member number`,\n"
    "member 17 becomes the party CONTRACT.m17, and the same file serves as --points\n"
    "for the readings. Otherwise the header names arguments of the admission event,\n"
    "such as `meter,price`. Other columns are not sent. Existing members are skipped.\n"
    "All rows are validated before anything is submitted.\n\n"
    "With a column `Last day`, the list states who has which meter from when to when.\n"
    "`Consumer price` is a meter's own energy price, from `Price since`. `Opening\n"
    "balance` is what a member owed on `Opening day`; credit is negative. Changes are\n"
    "shown with their old value, new value and first day. Members who are not in the\n"
    "list stay as they are. A change that reaches a billed month needs --reason.\n\n"
    "`Share`, `Rank` and `Rounds` state the allocation key from `Key since`; other\n"
    "meters keep their parts. `Price since` also dates `Schedule` with `Markup`,\n"
    "`Lowest price` and `Highest price`. `Tax since` dates `VAT rate`, `Excise` and\n"
    "`VAT exemption`; without it, they change on the next first of a month.\n"
    "`Invoice prefix` and `First number` are a selling producer's. Days that a change\n"
    "affects are settled again.\n\n"
    "With --balances-from, the old contract must be paused, and have no unbilled month\n"
    "and no open bank order. --dry-run names these, and the months with invoices that\n"
    "were never written.\n\n"
    "Party names are global. If a name belongs to another contract or institution,\n"
    "nothing is submitted (exit code 1) until --same-person confirms it.\n\n"
    "If FILE has names or accounts, it also replaces the stored people list, as with\n"
    "`directory store`. It must then list all who have a meter, a balance or a month\n"
    "that can be corrected. A row whose name and account both change is refused,\n"
    "unless --same-person names that member.",
    OPTIONS,
    "  concordat community import members solar.roq members.csv\n"
    "  concordat community import members solar.roq members.csv --same-person lea.martin\n"
    "  concordat community import members solar.roq members.csv --arg "
    "opening_day=2026-12-31\n"
    "  concordat community import members solar.roq members.csv --arg key_since=2027-03-01\n"
    "  concordat community import members solar.roq members.xlsx --dry-run\n",
    run};
