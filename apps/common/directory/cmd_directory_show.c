/* concordat directory show */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/directory/directory_command.h"
#include "apps/common/directory/edit_values.h"
#include "apps/common/directory/edited_table.h"
#include "apps/common/directory/list_store.h"
#include "apps/common/directory/lost_change.h"
#include "cli/common/show.h"
#include "input/json_access.h"

static const struct option OPTIONS[] = {
    {"meters", NULL, "also her meters in a member list; reads the whole list", false},
    OWNER_OPTION,
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

enum { VERSIONS_SHOWN_MAX = 50 };

static json_t *day_json(const struct law *law, int64_t seconds)
{
    char day[CIVIL_DATE_TEXT_MAX];
    civil_day_print(registry_day(law, seconds), day);
    return json_string(day);
}

static json_t *fields_json(const struct index_row *row, struct arena *a)
{
    char value[COMMITTED_VALUE_SIZE];
    json_t *fields = json_object();
    for (enum people_column c = PEOPLE_NAME; row != NULL && c < PEOPLE_COLUMNS; c++) {
        if (row->person.cells[c][0] != '\0') {
            json_object_set_new(fields, edit_values_heading(c, a),
                                show_text(bytes_text(committed_value(&row->person, c, value))));
        }
    }
    return fields;
}

/* From `row` backwards, without those that were never signed or that changed nothing. */
static json_t *versions_json(const struct law *law, struct index_versions versions,
                             const struct index_row *row)
{
    const struct index_row *end = versions.rows + versions.count;
    json_t *all = json_array();
    while (row < end && json_array_size(all) < VERSIONS_SHOWN_MAX) {
        const struct index_row *older = row + 1;
        while (older < end && older->abandoned) {
            older++;
        }
        if (older == end || !committed_row_equal(&older->person, &row->person)) {
            json_t *item = list_changes_item(older == end ? NULL : &older->person, &row->person);
            json_object_set_new(item, "day", day_json(law, row->kept_s));
            json_array_append_new(all, item);
        }
        row = older;
    }
    return all;
}

/* NULL if she has none. */
static json_t *account_json(const struct list_in_force *list, const char *party)
{
    char iban[COMMITTED_VALUE_SIZE];
    int64_t changed_s = 0;
    const struct registry_entry *entry = registry_entries_listed(&list->entries, party);
    const struct index_versions versions = index_versions(list->stored.index, party);
    const struct index_row *row = in_force_row(list, versions);
    if (row == NULL || row->person.cells[PEOPLE_IBAN][0] == '\0') {
        return NULL;
    }
    if (entry != NULL) {
        json_t *account = in_force_account(list, entry);
        json_object_del(account, "proof");
        return account;
    }
    const struct index_row *old = index_previous_account(versions, row, &changed_s);
    return json_pack("{ss ss*}", "state", "payable", "old_iban",
                     old == NULL ? NULL : committed_value(&old->person, PEOPLE_IBAN, iban));
}

static err describe(struct directory_command *c, struct list_in_force *list, json_t *person)
{
    const char *party = c->given->arguments[1];
    list->stored.quick = true;
    TRY(stored_list_open(&list->stored));
    TRY(list->registration.registered ? in_force_read_entries(list, party)
                                      : stored_list_refresh(&list->stored));
    const bool is_lost = lost_change_exists(list, party);
    if (is_lost) {
        TRY(in_force_read_entries(list, list->stored.owner));
        json_object_set_new(person, "lost", lost_change_json(list, party));
    }
    const struct index_versions versions = index_versions(list->stored.index, party);
    const struct index_row *row =
        is_lost ? lost_change_last_row(list, versions) : in_force_row(list, versions);
    const struct index_row *last = row != NULL ? row : versions.rows;
    while (row == NULL && versions.count > 0 && last < versions.rows + versions.count &&
           last->abandoned) {
        last++;
    }
    TRY(stored_list_status(&list->stored));
    json_object_update_new(
        person,
        json_pack("{ss ss sb sb so so}", "party", party, "owner", list->stored.owner, "registered",
                  list->registration.registered, "listed", row != NULL || is_lost, "fields",
                  fields_json(row, &c->session.arena), "versions",
                  versions.count == 0 ? json_array() : versions_json(&c->law, versions, last)));
    json_object_update_new(person, json_pack("{so*}", "account", account_json(list, party)));
    if (!given_has(c->given, "meters") || !list->stored.has_file) {
        return stored_list_status(&list->stored);
    }
    struct people_table *table = NULL;
    const err e = stored_list_table(&list->stored, &table);
    if (!failed(e)) {
        json_object_set_new(person, "meters", edited_table_meters(table, party));
        json_object_set_new(person, "meter_columns", edited_table_meter_columns(table));
    }
    edited_table_free(table);
    return e;
}

static void print_values(json_t *values)
{
    const char *heading;
    const json_t *value;
    json_object_foreach(values, heading, value)
    {
        printf("  %-15s ", heading);
        json_dumpf(value, stdout, JSON_ENCODE_ANY);
        putchar('\n');
    }
}

static void print_person(const json_t *person)
{
    const json_t *account = json_object_get(person, "account");
    const json_t *lost = json_object_get(person, "lost");
    const json_t *meters = json_object_get(person, "meters");
    const json_t *versions = json_object_get(person, "versions");
    const char *until = json_get_text_or_null(account, "payable");
    const char *old = json_get_text_or_null(account, "old_iban");
    show_plain_output();
    printf("%s %s the list of %s\n", json_get_text_or_null(person, "party"),
           json_get_bool(person, "listed") ? "is in" : "is not in",
           json_get_text_or_null(person, "owner"));
    if (lost != NULL) {
        printf("%s\nher last known row, which is outdated:\n", json_get_text_or_null(lost, "text"));
    }
    print_values(json_object_get(person, "fields"));
    for (size_t i = 0; i < json_array_size(meters); i++) {
        print_values(json_array_get(meters, i));
    }
    if (account != NULL) {
        printf("account: %s%s%s%s%s\n", json_get_text_or_null(account, "state"),
               until == NULL ? "" : " until ", until == NULL ? "" : until,
               old == NULL ? "" : "; before it was ", old == NULL ? "" : old);
    }
    for (size_t i = 0; i < json_array_size(versions); i++) {
        json_auto_t *one = json_pack("[O]", json_array_get(versions, i));
        printf("%s ", json_get_text_or_null(json_array_get(versions, i), "day"));
        list_changes_print(one);
    }
}

static err show(struct directory_command *c)
{
    char owner[PARTY_SIZE];
    struct list_in_force list;
    TRY(directory_command_check_party(c, c->given->arguments[1]));
    TRY(directory_command_owner(c, owner));
    TRY(list_check_owner(&c->law, owner));
    json_auto_t *person = json_object();
    err e = in_force_find(&c->law, &c->folder, owner, &list);
    if (!failed(e)) {
        e = describe(c, &list, person);
    }
    if (!failed(e) && c->given->json) {
        show_json_line(json_incref(person));
    } else if (!failed(e)) {
        print_person(person);
    }
    const bool is_current =
        json_get_bool(person, "listed") && json_object_get(person, "lost") == NULL;
    c->code = is_current ? EXIT_DONE : EXIT_REFUSED;
    in_force_done(&list);
    return e;
}

static int run(const struct given *g)
{
    return directory_command_run(g, g->arguments[0], show);
}

const struct command DIRECTORY_SHOW = {
    "directory show",
    "CONTRACT PARTY",
    2,
    2,
    "Show one person of a list, with her account and versions\n\n"
    "Of a registered list, it shows what is signed. Exits with 1 if she is not in the list,\n"
    "or if her row is outdated because a restored backup lacks a change.",
    OPTIONS,
    "  concordat directory show solar.roq solar.roq.m17\n"
    "  concordat directory show solar.roq solar.roq.m17 --meters --json\n",
    run};
