#include "apps/common/directory/person_edit.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "apps/common/directory/edited_table.h"
#include "apps/common/directory/list_adoption.h"
#include "apps/common/directory/list_store.h"
#include "apps/common/directory/lost_change.h"
#include "apps/common/people/bank_details.h"
#include "apps/formats/table/meter_number.h"
#include "base/require.h"
#include "cli/common/current_level.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

/* Of other people's edits that await a signature, each edit looks at the latest few. */
enum { PENDING_CHECKED = 3 };

static struct errtext *why(const struct person_edit *e)
{
    return &e->request.law->session->why;
}

static const struct person *row_before(const struct person_edit *e)
{
    return people_find(&e->rows, e->party);
}

/* She is new, or was added after the backup that this folder comes from. */
static bool has_no_values(const struct person_edit *e)
{
    return row_before(e) == NULL || (e->has_lost_change && *row_before(e)->cells[PEOPLE_NAME] == 0);
}

static bool sets_cells(const struct person_edit_request *r)
{
    bool sets = false;
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        sets |= r->set->cells[c] != NULL;
    }
    return sets;
}

/* ---- the list ---- */

static err open_list(struct person_edit *e)
{
    const struct person_edit_request *r = &e->request;
    struct stored_list *stored = &e->list.stored;
    TRY(list_check_owner(r->law, r->owner));
    if (!r->dry_run) {
        TRY(folder_lock(r->folder, why(e)));
    }
    TRY(in_force_find(r->law, r->folder, r->owner, &e->list));
    TRY(in_force_check_own(&e->list));
    stored->quick = true;
    TRY(stored_list_open(stored));
    if (!e->list.registration.registered) {
        TRY(stored_list_refresh(stored));
        /* A first edit that was never signed has left a list without anybody. */
        e->opens = r->adds && e->list.registration.has_registry &&
                   (!stored->has_file || index_source(stored->index).people == 0);
        return err_ok();
    }
    if (!stored->is_indexed || e->list.registration.loading) {
        return err_fail(why(e), ERR_CONFLICT,
                        "the registered list of %s is missing here, was changed on disk or is only "
                        "partly signed; store it again",
                        r->owner);
    }
    return list_adopt_signed(&e->list, PENDING_CHECKED);
}

static err find_person(struct person_edit *e)
{
    TRY(list_adopt_if_signed(&e->list, e->party));
    e->has_lost_change = lost_change_exists(&e->list, e->party);
    if (e->has_lost_change) {
        TRY(in_force_read_entries(&e->list, e->request.owner));
    }
    const struct registry_entry *entry = registry_entries_find(&e->list.entries, e->party);
    const struct index_versions versions = index_versions(e->list.stored.index, e->party);
    const struct index_row *row = e->has_lost_change ? lost_change_last_row(&e->list, versions)
                                                     : in_force_row(&e->list, versions);
    if (row != NULL || e->has_lost_change) {
        const struct person unknown = people_blank(e->party);
        people_add(&e->rows, row != NULL ? &row->person : &unknown);
    }
    e->record = index_edit_of(e->list.stored.index, e->party);
    if (row == NULL && e->request.adds) {
        json_object_del(e->record, "meters"); /* of somebody whose addition was never signed */
    }
    TRY(stored_list_status(&e->list.stored));
    if (entry != NULL && entry->erased) {
        return err_fail(why(e), ERR_CONFLICT, "%s was erased; use another number or party",
                        e->party);
    }
    return err_ok();
}

/* ---- her cells ---- */

static err refuse_outdated(struct person_edit *e, const char *column, const char *was,
                           const char *current)
{
    e->column = column;
    e->current = arena_text(&e->rows.arena, bytes_text(current));
    return err_fail(why(e), ERR_CONFLICT,
                    "somebody has changed '%s' of %s from '%s' to '%s', so nothing was stored",
                    column, e->party, was, current);
}

static err check_presence(struct person_edit *e)
{
    const struct person_edit_request *r = &e->request;
    const bool sets = r->set->meter != NULL || sets_cells(r);
    if (row_before(e) == NULL && sets && !r->adds) {
        return err_fail(why(e), ERR_CONFLICT, "%s is not in the list of %s", e->party, r->owner);
    }
    if (r->removes && row_before(e) != NULL && strcmp(e->party, r->owner) == 0) {
        return err_fail(why(e), ERR_CONFLICT, "the list's owner cannot be removed from it");
    }
    if (r->removes && !e->has_lost_change &&
        index_versions(e->list.stored.index, e->party).count == 0) {
        return err_fail(why(e), ERR_CONFLICT, "%s is not in the list of %s", e->party, r->owner);
    }
    return err_ok();
}

static bool is_filled(const char *cell)
{
    return cell != NULL && cell[0] != '\0';
}

/* Documents print `address` and `street` together. So an address in the form that she does not have
 * yet replaces the whole earlier one, as in people_merge. */
static bool replaces_address(const struct edit_values *set, const struct person *before)
{
    const char *const *had = before->cells;
    const bool had_parts = is_filled(had[PEOPLE_STREET]) || is_filled(had[PEOPLE_POSTCODE]) ||
                           is_filled(had[PEOPLE_CITY]);
    return is_filled(had[PEOPLE_ADDRESS])
               ? is_filled(set->cells[PEOPLE_STREET]) && !is_filled(had[PEOPLE_STREET])
               : is_filled(set->cells[PEOPLE_ADDRESS]) && had_parts;
}

/* A cell that has the new value already is no conflict, so that an edit can be repeated. */
static err change_cells(struct person_edit *e)
{
    const struct person_edit_request *r = &e->request;
    const struct person *before = row_before(e);
    e->next = before != NULL ? *before : people_blank(e->party);
    e->next.at.file = NULL; /* so that findings name no file */
    const bool moves = replaces_address(r->set, &e->next);
    const bool needs_name = has_no_values(e) && (r->adds || sets_cells(r));
    for (enum people_column c = PEOPLE_NAME; c < PEOPLE_COLUMNS; c++) {
        const char *current = e->next.cells[c];
        const bool is_replaced = moves && c >= PEOPLE_ADDRESS && c <= PEOPLE_COUNTRY;
        const char *wanted = r->set->cells[c] == NULL && is_replaced ? "" : r->set->cells[c];
        const char *was = r->was->cells[c];
        const char *heading = edit_values_heading(c, &e->rows.arena);
        const bool lacks_name = needs_name && c == PEOPLE_NAME;
        if (wanted != NULL && list_edits_same(c, current, wanted) && !lacks_name) {
            continue;
        }
        if (before != NULL && was != NULL && !list_edits_same(c, current, was)) {
            return refuse_outdated(e, heading, was, current);
        }
        if (wanted == NULL && !lacks_name) {
            continue;
        }
        if (before != NULL && r->adds) {
            e->column = was != NULL ? heading : NULL; /* she saw no such person */
            e->current = was != NULL ? current : NULL;
            return err_fail(why(e), ERR_CONFLICT, "%s is in the list already", e->party);
        }
        e->next.cells[c] = wanted == NULL ? "" : wanted;
        edit_values_check(c, e->next.cells[c], &e->findings);
        if (e->findings.fault_count > 0) {
            e->column = heading;
            break;
        }
    }
    return err_ok();
}

/* The index has no mandates, so this reads the whole file. */
static void check_mandate_is_free(struct person_edit *e)
{
    struct people all;
    struct findings of_file = {0};
    stored_list_parse(&e->list.stored, e->list.stored.path, &all, &of_file);
    for (const struct person *other = all.list; other < all.list + all.count; other++) {
        if (strcmp(other->cells[PEOPLE_PARTY], e->party) != 0) {
            bank_details_check_pair(&e->next, other, &e->findings);
        }
    }
    findings_done(&of_file);
    people_done(&all);
}

/* Each value may be valid, and her row as a whole still stop all bank files. */
static void check_row(struct person_edit *e)
{
    const struct person *before = row_before(e);
    const char *mandate = e->next.cells[PEOPLE_MANDATE];
    bank_details_check_one(&e->next, &e->findings);
    if (e->list.stored.has_file && is_filled(mandate) &&
        (before == NULL || strcmp(before->cells[PEOPLE_MANDATE], mandate) != 0)) {
        check_mandate_is_free(e);
    }
    if (strcmp(e->party, e->request.owner) != 0) {
        successor_check(before, &e->next, e->request.same_people, &e->findings);
    }
}

static void add_sharer(void *context, const char *party)
{
    struct person_edit *e = context;
    const struct index_row *row = index_listed(index_versions(e->list.stored.index, party));
    if (row != NULL) {
        people_add(&e->rows, &row->person);
    }
}

static void find_shared_account(struct person_edit *e)
{
    char iban[COMMITTED_VALUE_SIZE];
    struct people all;
    index_each_with_iban(e->list.stored.index, committed_value(&e->next, PEOPLE_IBAN, iban),
                         add_sharer, e);
    people_init(&all);
    people_add(&all, &e->next);
    for (size_t i = 0; i < e->rows.count; i++) {
        people_add(&all, &e->rows.list[i]);
    }
    json_decref(e->shared);
    e->shared = shared_accounts_find(&all);
    people_done(&all);
}

static void find_changes(struct person_edit *e)
{
    const struct person *before = row_before(e);
    const bool stays = !e->request.removes && (before != NULL || e->request.adds);
    const bool replaces_lost = e->has_lost_change && (!stays || sets_cells(&e->request));
    if (!replaces_lost &&
        (stays ? before != NULL && committed_row_equal(before, &e->next) : before == NULL)) {
        return;
    }
    json_t *item = list_changes_item(before, stays ? &e->next : NULL);
    if (replaces_lost) {
        e->matches_entry = stays && in_force_is_signed(&e->list, &e->next);
        list_changes_mark_lost(item, stays && is_filled(e->next.cells[PEOPLE_IBAN]) &&
                                         !lost_change_keeps_account(&e->list, &e->next));
    }
    if (e->matches_entry) {
        json_object_del(item, "lost");
    }
    json_array_append_new(e->changes, item);
    if (json_get_bool(item, "account")) {
        find_shared_account(e);
    }
}

static err check_lost_account(struct person_edit *e)
{
    e->needs_revert_account = e->has_lost_change && json_array_size(e->changes) > 0 &&
                              !e->request.removes && !e->request.reverts_account &&
                              lost_change_reverts_account(&e->list, &e->next);
    return e->needs_revert_account
               ? err_fail(why(e), ERR_CONFLICT,
                          "the account of %s changed after the backup, and this edit would put an "
                          "older one back in force; enter the new account, or give "
                          "--revert-account",
                          e->party)
               : err_ok();
}

/* ---- member lists ---- */

struct sample {
    const struct person_edit *edit;
    bool has_other_party; /* than a member or a role */
};

static void look_at(void *context, const char *party)
{
    struct sample *s = context;
    const struct index_row *row = index_listed(index_versions(s->edit->list.stored.index, party));
    s->has_other_party |= row != NULL && !row->person.is_role &&
                          people_member_number(s->edit->request.law->name, party) == NULL;
}

/* Reads the file only if the index leaves it open. */
static err find_if_numbered(struct person_edit *e, bool *ret)
{
    struct sample sample = {.edit = e};
    struct people_table *table = NULL;
    index_sample_listed(e->list.stored.index, look_at, &sample);
    *ret = false;
    if (sample.has_other_party || !e->list.stored.has_file) {
        return err_ok();
    }
    const err read = stored_list_table(&e->list.stored, &table);
    *ret = edited_table_has_member_numbers(table);
    edited_table_free(table);
    return read;
}

/* A member list names a party that has no member number by her role. */
static err find_role(struct person_edit *e)
{
    static const char *const ROLES[] = {"organiser", "supplier", "tax_office"};
    const struct law *law = e->request.law;
    bool needs_role = e->next.is_role;
    if (has_no_values(e) && people_member_number(law->name, e->party) == NULL) {
        TRY(find_if_numbered(e, &needs_role));
    }
    for (size_t i = 0; needs_role && i < sizeof ROLES / sizeof *ROLES; i++) {
        if (bytes_equal(rules_party_in_role(e->list.stored.header, bytes_text(ROLES[i])),
                        bytes_text(e->party))) {
            json_set_text(e->record, "role", ROLES[i]);
            e->next.is_role = true;
            return err_ok();
        }
    }
    return needs_role ? err_fail(why(e), ERR_INVALID,
                                 "this list has member numbers, so a party is %s.m and a number",
                                 law->name)
                      : err_ok();
}

static json_t *meter_record(struct person_edit *e, const char *meter, bool produces)
{
    json_object_update_missing_new(e->record, json_pack("{s[]}", "meters"));
    json_t *meters = json_object_get(e->record, "meters");
    JSON_EACH (one, meters) {
        if (meter_number_equal(json_get_text(one, "meter"), meter) &&
            json_get_bool(one, "produces") == produces) {
            return one;
        }
    }
    json_array_append_new(meters,
                          json_pack("{ss sb s{}}", "meter", meter, "produces", produces, "cells"));
    return json_array_get(meters, json_array_size(meters) - 1);
}

/* The days of a meter with several rows are edited only in the last one. */
static bool is_day_of_earlier_span(const json_t *rows, const json_t *row, const char *heading)
{
    const json_t *last = row;
    JSON_EACH (other, rows) {
        if (meter_number_equal(json_get_text(other, "meter"), json_get_text(row, "meter")) &&
            (json_object_get(other, "price") == NULL) == (json_object_get(row, "price") == NULL)) {
            last = other;
        }
    }
    return row != last && edited_table_is_day_of_span(heading);
}

/* `row` is one of her `rows`. Both are NULL for a new one. */
static err change_meter(struct person_edit *e, const json_t *rows, const json_t *row,
                        const char *meter, bool produces)
{
    const char *heading;
    const json_t *value;
    json_t *record = meter_record(e, meter, produces);
    if (row == NULL) {
        json_object_del(record, "removed");
        json_object_set_new(record, "added", json_true());
        e->changes_meter = true;
    }
    json_object_foreach(e->request.set->meter, heading, value)
    {
        const char *current = json_get_text(row, heading);
        const char *was = json_get_text_or_null(e->request.was->meter, heading);
        if (strcmp(heading, "meter") == 0 || strcmp(current, json_string_value(value)) == 0 ||
            is_day_of_earlier_span(rows, row, heading)) {
            continue;
        }
        if (was != NULL && strcmp(current, was) != 0) {
            return refuse_outdated(e, heading, was, current);
        }
        list_edits_note_cell(json_object_get(record, "cells"), heading,
                             row == NULL ? NULL : current, json_string_value(value));
        e->changes_meter = true;
    }
    return err_ok();
}

/* It empties every cell, so that the old row yields to the new one if the meter is added again. */
static void remove_meter(struct person_edit *e, const json_t *row, bool produces)
{
    const char *heading;
    const json_t *value;
    json_t *record = meter_record(e, json_get_text(row, "meter"), produces);
    json_object_foreach((json_t *)row, heading, value)
    {
        list_edits_note_cell(json_object_get(record, "cells"), heading, json_string_value(value),
                             "");
    }
    json_object_del(record, "added");
    json_object_set_new(record, "removed", json_true());
    e->changes_meter = true;
}

/* A meter has a row for each direction, and the producing one has a price. */
static err change_meters(struct person_edit *e, const struct people_table *table,
                         const json_t *rows)
{
    const json_t *set = e->request.set->meter;
    const char *meter = json_get_text(set, "meter");
    const bool produces = json_get_text(set, "price")[0] != '\0';
    bool found = false;
    JSON_EACH (row, rows) {
        const bool has_price = json_object_get(row, "price") != NULL;
        if (edited_table_same_meter(json_get_text(row, "meter"), meter) &&
            (json_object_get(set, "price") == NULL || has_price == produces)) {
            if (e->request.removes_meter) {
                remove_meter(e, row, has_price);
            } else {
                TRY(change_meter(e, rows, row, json_get_text(row, "meter"), has_price));
            }
            found = true;
        }
    }
    if (e->request.removes_meter) {
        return err_ok();
    }
    const char *holder = found || table == NULL
                             ? NULL
                             : edited_table_other_holder(table, e->party, meter, produces,
                                                         json_get_text(set, "since"));
    if (holder != NULL) {
        e->column = "meter";
        return err_fail(why(e), ERR_CONFLICT,
                        "%s has the meter %s on that day; set her last day before it", holder,
                        meter);
    }
    return found ? err_ok() : change_meter(e, NULL, NULL, meter, produces);
}

/* The index has no meters, so this reads the whole file. */
static err edit_meters(struct person_edit *e)
{
    struct people_table *table = NULL; /* of a list that begins with this edit */
    if (e->request.set->meter == NULL) {
        return err_ok();
    }
    if (json_get_text(e->request.set->meter, "meter")[0] == '\0') {
        return err_fail(why(e), ERR_INVALID, "say which meter is meant, with --set meter=NUMBER");
    }
    err result = e->list.stored.has_file ? stored_list_table(&e->list.stored, &table) : err_ok();
    if (!failed(result) && ((table != NULL && !edited_table_has_member_numbers(table)) ||
                            people_member_number(e->request.law->name, e->party) == NULL)) {
        e->column = "member number";
        result = err_fail(why(e), ERR_INVALID,
                          "only a list with member numbers has meters, and only for its members");
    }
    if (!failed(result)) {
        json_auto_t *rows = table == NULL ? json_array() : edited_table_meters(table, e->party);
        result = change_meters(e, table, rows);
    }
    edited_table_free(table);
    return result;
}

/* ---- storing and signing ---- */

static err create_list(struct person_edit *e)
{
    const bool is_member = people_member_number(e->request.law->name, e->party) != NULL;
    struct people nobody;
    people_init(&nobody);
    nobody.has[PEOPLE_PARTY] = nobody.has[PEOPLE_NAME] = true;
    const err result = stored_list_replace(
        &e->list.stored, bytes_text(is_member ? "member number;name\r\n" : "party;name\r\n"),
        &nobody);
    people_done(&nobody);
    TRY(result);
    return stored_list_open(&e->list.stored);
}

/* The number in the owner's entry tells residents which upload counts; see in_force_edition. */
static err check_no_unsigned_upload(struct person_edit *e)
{
    if (strcmp(e->party, e->request.owner) == 0 && row_before(e) != NULL &&
        index_has_later_edition(e->list.stored.index, in_force_edition(&e->list))) {
        return err_fail(why(e), ERR_CONFLICT,
                        "the last upload of this list is not signed; store the list again first");
    }
    return err_ok();
}

/* Returns the new version, or 0 for a removal. */
static int64_t add_version(struct person_edit *e)
{
    const struct registry_entry *entry = registry_entries_find(&e->list.entries, e->party);
    struct list_index *target = index_begin_edit(e->list.stored.index, e->party);
    json_set_int(e->record, "pending", time(NULL));
    if (e->request.removes) {
        json_object_set_new(e->record, "removing", json_true());
    }
    index_put_edit(target, e->party, e->record);
    if (e->request.removes) {
        return 0;
    }
    if (entry != NULL) {
        list_mark_unconfirmed(&e->list, target, entry, &e->next);
    }
    return index_add_unsigned(target, &e->next);
}

static err add_entry(struct person_edit *e)
{
    const char *contract = e->request.law->name;
    if (e->request.removes) {
        return sender_add(&e->writer.sender, "forget",
                          json_pack("{ss s[s]}", "list_of", contract, "people", e->party));
    }
    const struct index_versions versions = index_versions(e->list.stored.index, e->party);
    TRY(stored_list_status(&e->list.stored));
    require(versions.count > 0);
    const struct commitment c = commitment_of(contract, &e->next, versions.rows[0].salt);
    const struct registry_entry *entry = registry_entries_find(&e->list.entries, e->party);
    /* The owner's first entry must not hide the uploads so far; see in_force_edition. */
    const bool is_owners_first = entry == NULL && strcmp(e->party, e->request.owner) == 0;
    const int64_t edition = e->list.stored.edition;
    const int64_t no = is_owners_first && edition > 1 ? edition : registry_next_number(entry);
    return sender_add(
        &e->writer.sender, "store",
        json_pack("{ss s[o]}", "list_of", contract, "entries", registry_item(e->party, no, &c)));
}

/* The first load ends at once, so that the next person's account waits. */
static err sign_first_load(struct person_edit *e)
{
    const char *contract = e->request.law->name;
    char code[COMMITMENT_TEXT_SIZE];
    TRY(registration_code(e->request.law, &e->list.registration, code));
    TRY(sender_add(&e->writer.sender, "open",
                   json_pack("{ss ss}", "list_of", contract, "code", code)));
    TRY(add_entry(e));
    return sender_add(&e->writer.sender, "finish", json_pack("{ss}", "list_of", contract));
}

static err sign(struct person_edit *e)
{
    TRY(e->opens ? sign_first_load(e) : add_entry(e));
    return sender_flush(&e->writer.sender);
}

/* The row and its salt are durable before the event is sent. */
static err store_registered(struct person_edit *e)
{
    const struct person_edit_request *r = &e->request;
    struct stored_list *stored = &e->list.stored;
    if (e->matches_entry) {
        list_adopt(stored->index, e->party, add_version(e));
        return stored_list_save(stored);
    }
    TRY(check_no_unsigned_upload(e));
    TRY(level_require_current(r->law->session));
    TRY(registry_writer_open(r->law->session, r->owner, r->unsent, &e->writer));
    if (!stored->has_file) {
        TRY(create_list(e));
    }
    const int64_t version = add_version(e);
    TRY(stored_list_save(stored));
    const err sent = sign(e);
    if (failed(sent)) {
        return err_wrapf(why(e), sent, "the edit may not be signed; it is safe to run again");
    }
    if (r->unsent != NULL) {
        return err_ok();
    }
    TRY(stored_list_open(stored));
    list_adopt(stored->index, e->party, version);
    return stored_list_save(stored);
}

static err store_unregistered(struct person_edit *e)
{
    if (!e->list.stored.has_file) {
        TRY(create_list(e));
    }
    list_adopt(e->list.stored.index, e->party, add_version(e));
    return stored_list_save(&e->list.stored);
}

/* Only the registry can make a changed IBAN wait. */
static err check_can_wait(struct person_edit *e)
{
    const struct registration *r = &e->list.registration;
    if (r->registered || e->opens || e->request.removes ||
        !list_replaces_iban(e->list.stored.index, &e->next)) {
        return err_ok();
    }
    if (r->has_registry) {
        return err_fail(why(e), ERR_CONFLICT,
                        "a changed IBAN must wait, but this list is not registered yet; store the "
                        "whole list once, which registers it");
    }
    return err_fail(why(e), ERR_CONFLICT,
                    "a changed IBAN must wait, which needs registry.directory; ask the "
                    "institutions to deploy the template `directory`");
}

static err store(struct person_edit *e)
{
    if (json_array_size(e->changes) > 0) {
        const bool signs = e->list.registration.registered || e->opens;
        return signs ? store_registered(e) : store_unregistered(e);
    }
    if (e->changes_meter) {
        index_put_edit(index_begin_edit(e->list.stored.index, e->party), e->party, e->record);
    }
    return stored_list_save(&e->list.stored);
}

err person_edit_run(const struct person_edit_request *request, struct person_edit *ret)
{
    require(!(request->adds && request->removes));
    *ret =
        (struct person_edit){.request = *request, .changes = json_array(), .shared = json_array()};
    people_init(&ret->rows);
    snprintf(ret->party, sizeof ret->party, "%s", request->party);
    TRY(open_list(ret));
    TRY(find_person(ret));
    TRY(check_presence(ret));
    TRY(change_cells(ret));
    if (ret->findings.fault_count == 0 && sets_cells(request)) {
        check_row(ret);
    }
    if (ret->findings.fault_count > 0) {
        return err_ok();
    }
    if (row_before(ret) == NULL && request->adds &&
        index_source(ret->list.stored.index).people >= PEOPLE_MAX) {
        return err_fail(why(ret), ERR_LIMIT, "a list has at most %d people", PEOPLE_MAX);
    }
    find_changes(ret);
    TRY(check_lost_account(ret));
    TRY(check_can_wait(ret));
    if (json_array_size(ret->changes) > 0) {
        TRY(find_role(ret));
    }
    TRY(edit_meters(ret));
    return request->dry_run ? stored_list_status(&ret->list.stored) : store(ret);
}

void person_edit_done(struct person_edit *edit)
{
    findings_done(&edit->findings);
    json_decref(edit->changes);
    json_decref(edit->shared);
    json_decref(edit->record);
    in_force_done(&edit->list);
    registry_writer_done(&edit->writer);
    people_done(&edit->rows);
}
