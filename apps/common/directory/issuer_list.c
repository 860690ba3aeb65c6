#include "apps/common/directory/issuer_list.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "apps/common/directory/list_changes.h"
#include "apps/common/directory/lost_change.h"
#include "apps/common/directory/returning_owner.h"
#include "base/mem.h"
#include "base/name.h"
#include "cli/common/command.h"
#include "cli/common/findings_report.h"
#include "cli/common/show.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

enum { CHANGES_DAYS = 35, NAMED_MAX = 50 }; /* a monthly run sees each change; lines of a message */

struct loading {
    const struct issuer_list_request *request;
    struct errtext *why;
    struct list_in_force list;
    const char *recipient; /* only her entry and the issuer's are read; NULL: all */
    struct findings findings;
    struct issuer_list *result;
};

/* ---- which file ---- */

/* A job has the contract's whole folder. Whoever is not the issuer gets her list only for their own
 * documents, which have no more of it than the caller may read. */
static bool may_use_stored(const struct loading *l)
{
    const struct issuer_list_request *r = l->request;
    const char *caller = r->law->session->profile.party;
    if (!r->folder->in_job) {
        return access(r->folder->path, X_OK) == 0;
    }
    return caller != NULL && (strcmp(caller, r->issuer) == 0 ||
                              (r->addressee != NULL && strcmp(caller, r->addressee) == 0));
}

static bool acts_as(const struct loading *l, const char *party)
{
    const struct profile *profile = &l->request->law->session->profile;
    return profile->party != NULL ? strcmp(profile->party, party) == 0
                                  : profile_key_path(profile, party) != NULL;
}

/* At a gateway, only the issuer may read and extend her list's versions. */
static bool has_history(const struct loading *l)
{
    return !l->request->folder->in_job || acts_as(l, l->request->issuer);
}

static bool parse(struct loading *l, struct people *ret)
{
    people_done(ret);
    stored_list_parse(&l->list.stored, l->result->path, ret, &l->findings);
    return l->findings.fault_count == 0;
}

/* Rows from the index stand for those of the stored file. */
static void describe_as_file(struct loading *l)
{
    struct people *people = &l->result->people;
    const uint64_t columns = (uint64_t)index_source(l->list.stored.index).columns;
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        people->has[c] |= ((columns >> c) & 1) != 0;
    }
    for (size_t i = 0; i < people->count; i++) {
        people->list[i].at.file = l->result->path;
    }
}

/* ---- unregistered lists ---- */

static err load_two(struct loading *l)
{
    const char *const parties[] = {l->request->only, l->request->issuer};
    TRY(stored_list_refresh(&l->list.stored));
    for (size_t i = 0; i < sizeof parties / sizeof *parties; i++) {
        const struct index_row *row =
            index_listed(index_versions(l->list.stored.index, parties[i]));
        if (row != NULL) {
            people_add(&l->result->people, &row->person);
        }
    }
    describe_as_file(l);
    return stored_list_status(&l->list.stored);
}

static err add_version(struct loading *l)
{
    const err e = stored_list_refresh(&l->list.stored);
    TRY(err_is(e, ERR_INVALID) ? err_ok() : e); /* another file is in use */
    index_add(l->list.stored.index, &l->result->people, NULL);
    return stored_list_status(&l->list.stored);
}

/* Most runs change nothing, and should not keep other writers waiting. */
static err keep_version(struct loading *l)
{
    const struct issuer_list_request *r = l->request;
    if (!has_history(l)) {
        return err_ok();
    }
    TRY(add_version(l));
    if (r->dry_run || !folder_is_writable(r->folder) || !index_is_changed(l->list.stored.index)) {
        return err_ok();
    }
    TRY(folder_lock(r->folder, l->why));
    TRY(stored_list_open(&l->list.stored));
    TRY(add_version(l));
    return stored_list_save(&l->list.stored);
}

/* The file alone decides, so a failure of the index stops nothing. */
static void load_unregistered(struct loading *l)
{
    const bool wants_all = l->request->only == NULL;
    if (!wants_all && l->list.stored.is_indexed && !failed(load_two(l))) {
        return;
    }
    if (parse(l, &l->result->people) && wants_all && failed(keep_version(l))) {
        report_warning("changed accounts may go unnoticed, as no version is kept: %s",
                       l->why->text);
    }
}

/* ---- registered lists ---- */

static err read_entries(struct loading *l)
{
    const struct issuer_list_request *r = l->request;
    const struct registration *registration = &l->list.registration;
    const char *caller = r->law->session->profile.party;
    const bool reads_all = caller == NULL || strcmp(caller, r->issuer) == 0 ||
                           strcmp(caller, registration->checker) == 0;
    l->recipient = r->only != NULL || reads_all ? r->only : caller;
    if (l->recipient != NULL) {
        if (name_party_valid(bytes_text(l->recipient))) {
            TRY(in_force_read_entries(&l->list, l->recipient));
        }
        TRY(in_force_read_entries(&l->list, r->issuer));
        return in_force_read_entries(&l->list, registration->owner);
    }
    TRY(returning_owner_check(&l->list));
    if (registration->loading) {
        return err_fail(l->why, ERR_CONFLICT,
                        "the people list of %s is only partly signed; store it again",
                        registration->owner);
    }
    TRY(in_force_read_entries(&l->list, NULL));
    return in_force_check_readable(&l->list);
}

/* Drops the rows that are not compared. */
static void keep_rows_with_entries(struct loading *l)
{
    struct people all = l->result->people;
    people_init(&l->result->people);
    for (size_t i = 0; i < l->list.entries.count; i++) {
        const struct person *p = people_find(&all, l->list.entries.list[i]->party);
        if (p != NULL) {
            people_add(&l->result->people, p);
        }
    }
    people_done(&all);
}

static void add_unverified(void *context, const char *party)
{
    struct loading *l = context;
    const struct index_row *row =
        index_as_of(index_versions(l->list.stored.index, party), in_force_edition(&l->list));
    if (row != NULL && registry_entries_find(&l->list.entries, party) == NULL) {
        people_add(&l->result->people, &row->person);
    }
}

/* A recipient's documents may name people whose entries she cannot read, such as a seller. */
static void add_unreadable_rows(struct loading *l)
{
    if (l->recipient == NULL) {
        return;
    }
    if (l->request->only == NULL) {
        index_each_listed(l->list.stored.index, add_unverified, l);
    } else if (!acts_as(l, l->request->issuer) && !acts_as(l, l->recipient)) {
        add_unverified(l, l->recipient);
    }
}

static json_t *load_signed_rows(struct loading *l)
{
    if (l->list.stored.is_indexed) {
        json_t *missing = json_array();
        people_done(&l->result->people);
        in_force_people(&l->list, &l->result->people, missing);
        add_unreadable_rows(l);
        describe_as_file(l);
        return missing;
    }
    if (!parse(l, &l->result->people)) {
        return json_array();
    }
    if (l->recipient != NULL) {
        keep_rows_with_entries(l);
    }
    return in_force_differences(&l->list, &l->result->people);
}

static err refuse_differences(const struct loading *l, const json_t *parties)
{
    const size_t count = json_array_size(parties);
    bool all_lost = count > 0;
    for (size_t i = 0; i < count && all_lost; i++) {
        all_lost = lost_change_exists(&l->list, json_string_value(json_array_get(parties, i)));
    }
    TRY(stored_list_status(&l->list.stored));
    for (size_t i = 0; i < count && i < NAMED_MAX; i++) {
        report_error("the details of %s differ from those signed on the ledger",
                     json_string_value(json_array_get(parties, i)));
    }
    if (all_lost) {
        return err_fail(l->why, ERR_CONFLICT,
                        "the people list is outdated: changes made after its backup are lost "
                        "(people: %zu); `concordat directory verify` says what to enter again",
                        count);
    }
    return count == 0 ? err_ok()
                      : err_fail(l->why, ERR_CONFLICT,
                                 "the people list is outdated or was edited (people who differ: "
                                 "%zu); restore the current list, or check and sign this one with "
                                 "`concordat directory store`",
                                 count);
}

/* The row of a role, such as "organiser", passes to the successor with its state. */
static void take_accounts(struct loading *l)
{
    struct people *people = &l->result->people;
    const char *owner = l->list.registration.owner;
    const struct person *role = people_find(people, owner);
    const size_t signed_count = people->count;
    if (role != NULL && role->is_role) {
        struct person successor = *role;
        successor.cells[PEOPLE_PARTY] = l->request->issuer;
        people_add(people, &successor);
    }
    l->result->accounts = mem_new(people->count + 1, sizeof *l->result->accounts);
    for (size_t i = 0; i < people->count; i++) {
        const char *party = i < signed_count ? people->list[i].cells[PEOPLE_PARTY] : owner;
        const struct registry_entry *entry = registry_entries_find(&l->list.entries, party);
        const struct account_status unverified = {.state = ACCOUNT_WAITING};
        l->result->accounts[i] = entry != NULL ? entry->status : unverified;
    }
}

static err load_registered(struct loading *l)
{
    if (!l->list.stored.has_index) {
        return err_fail(l->why, ERR_CONFLICT,
                        "the people list of %s is registered, but its salts are not in '%s'; "
                        "restore that folder, or name the right one with --directory",
                        l->list.stored.owner, l->request->folder->path);
    }
    TRY(read_entries(l));
    json_auto_t *differing = load_signed_rows(l);
    return refuse_differences(l, differing);
}

/* ---- the result ---- */

static void note_changed_account(struct loading *l, const struct person *p)
{
    if (p == NULL || p->cells[PEOPLE_IBAN][0] == '\0') {
        return;
    }
    const char *party = p->cells[PEOPLE_PARTY];
    const struct index_versions versions = index_versions(l->list.stored.index, party);
    if (versions.count < 2) {
        return;
    }
    const struct index_row *row =
        l->result->registered ? in_force_row(&l->list, versions) : versions.rows;
    if (row == NULL || !committed_value_equal(&row->person, p, PEOPLE_IBAN)) {
        return;
    }
    int64_t changed_s = 0;
    const struct index_row *old = index_previous_account(versions, row, &changed_s);
    if (old == NULL) {
        return;
    }
    char ibans[2][COMMITTED_VALUE_SIZE];
    const int32_t day = registry_day(l->request->law, changed_s);
    json_object_set_new(l->result->changed, party,
                        json_pack("{ss ss si}", "old",
                                  committed_value(&old->person, PEOPLE_IBAN, ibans[0]), "new",
                                  committed_value(p, PEOPLE_IBAN, ibans[1]), "day", day));
}

static void note_accounts(struct loading *l)
{
    const struct people *people = &l->result->people;
    const char *one = l->recipient != NULL ? l->recipient : l->request->only;
    if (one != NULL) {
        /* A new IBAN ends her hold, so her own dues depend on it as the export does. */
        note_changed_account(l, people_find(people, one));
        return;
    }
    for (size_t i = 0; i < people->count && has_history(l); i++) {
        note_changed_account(l, &people->list[i]);
    }
    json_decref(l->result->shared);
    l->result->shared = shared_accounts_find(people);
}

static err load(struct loading *l)
{
    const struct issuer_list_request *r = l->request;
    struct issuer_list *result = l->result;
    TRY(in_force_find(r->law, r->folder, r->issuer, &l->list));
    result->registered = l->list.registration.registered;
    snprintf(result->owner, sizeof result->owner, "%s", l->list.stored.owner);
    result->found = may_use_stored(l) && stored_list_exists(r->folder, l->list.stored.owner);
    if (!result->found) {
        return err_ok();
    }
    l->list.stored.quick = r->only != NULL;
    const err opened = stored_list_open(&l->list.stored);
    snprintf(result->path, PATH_MAX, "%s", l->list.stored.path);
    if (result->registered) {
        TRY(opened);
        TRY(load_registered(l));
    } else {
        if (r->only == NULL && has_history(l)) {
            TRY(returning_owner_check(&l->list));
        }
        load_unregistered(l);
    }
    if (l->findings.fault_count > 0) {
        return err_ok();
    }
    note_accounts(l);
    if (result->registered) {
        take_accounts(l);
    }
    return err_ok();
}

int issuer_list_load(const struct issuer_list_request *request, struct issuer_list *ret)
{
    struct loading l = {.request = request, .why = &request->law->session->why, .result = ret};
    *ret = (struct issuer_list){.changed = json_object(), .shared = json_array()};
    people_init(&ret->people);
    const err e = load(&l);
    const int code = findings_report(&l.findings) ? EXIT_DONE : EXIT_USAGE;
    in_force_done(&l.list);
    return failed(e) ? complain_err(e, l.why) : code;
}

struct account_status issuer_list_account(const struct issuer_list *list, const char *party)
{
    const struct person *p = list->accounts == NULL ? NULL : people_find(&list->people, party);
    const struct account_status payable = {.state = ACCOUNT_PAYABLE};
    return p == NULL ? payable : list->accounts[p - list->people.list];
}

static int32_t change_day(const json_t *change)
{
    return (int32_t)json_get_int(change, "day");
}

const char *issuer_list_replaced_iban(const struct issuer_list *list, const char *party,
                                      int32_t day)
{
    const json_t *change = json_object_get(list->changed, party);
    if (change == NULL || change_day(change) <= day) {
        return NULL;
    }
    const char *old = json_get_text_or_null(change, "old");
    return old[0] == '\0' || strcmp(old, json_get_text_or_null(change, "new")) == 0 ? NULL : old;
}

void issuer_list_warn(const struct issuer_list *list, const struct law *law)
{
    const json_t *change = json_object_get(list->changed, list->owner);
    if (change == NULL || change_day(change) < registry_day(law, time(NULL)) - CHANGES_DAYS) {
        return;
    }
    char day[CIVIL_DATE_TEXT_MAX];
    civil_day_print(change_day(change), day);
    report_warning("the account of %s changed on %s from %s to %s", list->owner, day,
                   json_get_text_or_null(change, "old"), json_get_text_or_null(change, "new"));
}

void issuer_list_done(struct issuer_list *list)
{
    people_done(&list->people);
    free(list->accounts);
    json_decref(list->changed);
    json_decref(list->shared);
    *list = (struct issuer_list){0};
}

err issuer_list_is_registered(struct law *law, const char *issuer, bool *ret)
{
    struct succession line;
    struct registration registration;
    TRY(succession_find(law, issuer, &line));
    TRY(registration_find(law, &line, &registration));
    *ret = registration.registered;
    return err_ok();
}
