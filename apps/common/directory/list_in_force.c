#include "apps/common/directory/list_in_force.h"

#include <stdio.h>

#include "apps/common/directory/kept_entries.h"
#include "apps/common/directory/planned_accounts.h"
#include "apps/common/directory/returning_owner.h"
#include "apps/common/people/counterparties.h"
#include "apps/common/people/people_merge.h"
#include "cli/common/show.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

static const char *first_with_file(const struct folder *folder, const struct succession *line)
{
    for (size_t i = 0; i < line->count; i++) {
        if (stored_list_exists(folder, line->parties[i])) {
            return line->parties[i];
        }
    }
    return line->parties[0];
}

err in_force_find(struct law *law, struct folder *folder, const char *party,
                  struct list_in_force *ret)
{
    *ret = (struct list_in_force){.stored = {.law = law, .folder = folder}};
    TRY(succession_find(law, party, &ret->line));
    TRY(registration_find(law, &ret->line, &ret->registration));
    const bool registered = ret->registration.registered;
    ret->stored.owner = registered ? ret->registration.owner : first_with_file(folder, &ret->line);
    ret->stored.header = header_naming(law, registered ? ret->stored.owner : party);
    return err_ok();
}

void in_force_done(struct list_in_force *list)
{
    stored_list_close(&list->stored);
    registry_entries_done(&list->entries);
}

bool in_force_is_inherited(const struct list_in_force *list)
{
    return strcmp(list->stored.owner, list->line.parties[0]) != 0;
}

err in_force_check_own(const struct list_in_force *list)
{
    return in_force_is_inherited(list)
               ? err_fail(&list->stored.law->session->why, ERR_DENIED,
                          "the list is still that of %s; first store it as yours",
                          list->stored.owner)
               : returning_owner_check(list);
}

err in_force_read_entries(struct list_in_force *list, const char *who)
{
    return registry_entries_read(list->stored.law, &list->registration, who, &list->entries);
}

/* A key suggests, but does not prove, that the certificate names its party. */
static bool reads_as(const struct list_in_force *list, const char *party)
{
    const struct profile *profile = &list->stored.law->session->profile;
    if (profile->party != NULL) {
        return strcmp(profile->party, party) == 0;
    }
    return profile_key_path(profile, party) != NULL &&
           (list->entries.count > 1 || list->registration.loading);
}

err in_force_check_readable(const struct list_in_force *list)
{
    const struct registration *r = &list->registration;
    if (!list->entries.partial || reads_as(list, r->owner) || reads_as(list, r->checker) ||
        reads_as(list, list->line.parties[0]) ||
        (int64_t)list->entries.count >= index_source(list->stored.index).people) {
        return err_ok();
    }
    return err_fail(&list->stored.law->session->why, ERR_DENIED,
                    "this profile cannot read all entries of the people list of %s; use a profile "
                    "of its owner or checker",
                    r->owner);
}

const struct index_row *in_force_row(const struct list_in_force *list,
                                     struct index_versions versions)
{
    if (!list->registration.registered || versions.count == 0) {
        return list->stored.has_file ? index_listed(versions) : NULL;
    }
    const struct registry_entry *entry =
        registry_entries_listed(&list->entries, versions.rows[0].person.cells[PEOPLE_PARTY]);
    return entry == NULL ? NULL
                         : index_committed(versions, list->stored.law->name, &entry->commitment);
}

int64_t in_force_edition(const struct list_in_force *list)
{
    const struct registry_entry *own =
        registry_entries_listed(&list->entries, list->registration.owner);
    return own == NULL ? INT64_MAX : own->no;
}

struct collecting {
    const struct list_in_force *list;
    struct people *people;
    json_t *missing;
};

static void collect(void *context, const char *party)
{
    const struct collecting *c = context;
    const struct index_row *row =
        in_force_row(c->list, index_versions(c->list->stored.index, party));
    if (row != NULL) {
        people_add(c->people, &row->person);
    } else {
        json_array_append_new(c->missing, json_string(party));
    }
}

void in_force_people(const struct list_in_force *list, struct people *ret, json_t *missing)
{
    struct collecting c = {list, ret, missing};
    people_init(ret);
    if (!list->registration.registered && list->stored.has_file) {
        index_each_listed(list->stored.index, collect, &c);
    }
    for (size_t i = 0; i < list->entries.count; i++) {
        if (!list->entries.list[i]->erased) {
            collect(&c, list->entries.list[i]->party);
        }
    }
}

bool in_force_is_signed(const struct list_in_force *list, const struct person *p)
{
    const char *party = p->cells[PEOPLE_PARTY];
    const struct registry_entry *entry = registry_entries_find(&list->entries, party);
    const struct index_versions versions = index_versions(list->stored.index, party);
    if (entry == NULL || versions.count == 0) {
        return false;
    }
    const struct commitment c = commitment_of(list->stored.law->name, p, versions.rows[0].salt);
    return commitment_equal(&c, &entry->commitment);
}

json_t *in_force_differences(const struct list_in_force *list, const struct people *file)
{
    json_t *parties = json_array();
    for (size_t i = 0; i < file->count; i++) {
        if (!in_force_is_signed(list, &file->list[i])) {
            json_array_append_new(parties,
                                  show_text(bytes_text(file->list[i].cells[PEOPLE_PARTY])));
        }
    }
    for (size_t i = 0; i < list->entries.count; i++) {
        const struct registry_entry *entry = list->entries.list[i];
        if (!entry->erased && people_find(file, entry->party) == NULL) {
            json_array_append_new(parties, json_string(entry->party));
        }
    }
    return parties;
}

static void set_value(json_t *object, const char *key, const struct index_row *row,
                      enum people_column column)
{
    char value[COMMITTED_VALUE_SIZE];
    const char *text = row == NULL ? "" : committed_value(&row->person, column, value);
    json_object_set_new(object, key, show_text(bytes_text(text)));
}

json_t *in_force_account(const struct list_in_force *list, const struct registry_entry *entry)
{
    static const char *const STATES[] = {[ACCOUNT_PAYABLE] = "payable",
                                         [ACCOUNT_WAITING] = "waiting",
                                         [ACCOUNT_DISPUTED] = "disputed"};
    const struct index_versions versions = index_versions(list->stored.index, entry->party);
    const struct index_row *row = in_force_row(list, versions);
    const char *checker = list->registration.checker;
    json_t *account =
        json_pack("{ss ss sI ss ss ss*}", "owner", list->stored.owner, "party", entry->party, "no",
                  (json_int_t)entry->no, "state", STATES[entry->status.state], "commitment",
                  entry->commitment.account, "checker", checker[0] == '\0' ? NULL : checker);
    if (entry->status.state == ACCOUNT_WAITING) {
        char day[CIVIL_DATE_TEXT_MAX];
        civil_day_print(entry->status.payable_from, day);
        json_set_text(account, "payable", day);
        json_object_set_new(account, "payable_at",
                            show_time_json((uint64_t)entry->status.payable_s * NS_PER_S));
    }
    json_t *disputes = json_object_get(list->entries.objections, entry->party);
    if (disputes != NULL) {
        json_object_set(account, "disputes", disputes);
    }
    set_value(account, "name", row, PEOPLE_NAME);
    set_value(account, "holder", row, PEOPLE_HOLDER);
    set_value(account, "iban", row, PEOPLE_IBAN);
    if (row != NULL) {
        int64_t changed_s = 0;
        const struct index_row *previous = index_previous_account(versions, row, &changed_s);
        if (previous != NULL) {
            set_value(account, "old_iban", previous, PEOPLE_IBAN);
        }
        json_object_set_new(account, "proof", commitment_proof(&row->person, row->salt));
    }
    return account;
}

/* The list of one owner in the succession. Close it either way. */
static err open_in_line(const struct list_in_force *list, size_t index, bool quick,
                        struct stored_list *ret)
{
    const char *owner = list->line.parties[index];
    *ret = (struct stored_list){.law = list->stored.law,
                                .folder = list->stored.folder,
                                .owner = owner,
                                .header = header_naming(list->stored.law, owner),
                                .quick = quick};
    TRY(stored_list_open(ret));
    return ret->has_index ? err_ok() : stored_list_refresh(ret);
}

/* Only the accounts of kept payments are checked for sharing, as each check may scan the list. */
static err identify_in(const struct stored_list *stored, const json_t *parties,
                       json_t *kept_accounts, struct bank_identity *identity)
{
    for (size_t i = 0; i < json_array_size(parties); i++) {
        const char *party = json_string_value(json_array_get(parties, i));
        bank_identity_add(identity, index_versions(stored->index, party));
    }
    for (void *at = json_object_iter(kept_accounts); at != NULL;
         at = json_object_iter_next(kept_accounts, at)) {
        bank_identity_check_shared(identity, stored->index, json_object_iter_key(at), parties);
    }
    return stored_list_status(stored);
}

/* The oldest list comes first, so that the one in force is asked about all former accounts. */
err in_force_identify(const struct list_in_force *list, const json_t *parties,
                      struct bank_identity *identity)
{
    json_auto_t *accounts = json_object();
    err e = kept_entries_accounts(list->stored.folder, accounts, &list->stored.law->session->why);
    for (size_t i = list->line.count; i > 0 && !failed(e); i--) {
        struct stored_list stored;
        e = open_in_line(list, i - 1, true, &stored);
        e = failed(e) ? e : identify_in(&stored, parties, accounts, identity);
        stored_list_close(&stored);
    }
    return e;
}

void in_force_add_readers(const struct list_in_force *list, const struct index_row *row,
                          json_t *set)
{
    const char *readers = row->person.cells[PEOPLE_VISIBLE];
    for (size_t size = 0; *readers != '\0'; readers += size + (readers[size] != '\0')) {
        size = strcspn(readers, PEOPLE_READER_SEPARATORS);
        if (size > 0 &&
            !rules_declares_party(law_today(list->stored.law), bytes_of(readers, size))) {
            json_object_setn_new(set, readers, size, json_true());
        }
    }
}

json_t *in_force_circle(const struct list_in_force *list, const char *party, json_t *clients)
{
    struct list_index *index = list->stored.index;
    const struct index_versions versions = index_versions(index, party);
    json_auto_t *readers = json_object();
    json_t *circle = clients == NULL ? json_object() : json_copy(clients);
    json_object_set_new(circle, party, json_true());
    for (size_t i = 0; i < versions.count; i++) {
        in_force_add_readers(list, &versions.rows[i], readers);
    }
    for (void *at = json_object_iter(readers); at != NULL;
         at = json_object_iter_next(readers, at)) {
        if (index_versions(index, json_object_iter_key(at)).count > 0) {
            json_object_set_new(circle, json_object_iter_key(at), json_true());
        }
    }
    return circle;
}

static err forget_in_bank_files(const struct list_in_force *list, const json_t *parties)
{
    struct errtext *why = &list->stored.law->session->why;
    TRY(planned_accounts_forget(list->stored.folder, parties, why));
    struct bank_identity identity = bank_identity_new();
    err e = in_force_identify(list, parties, &identity);
    e = failed(e) ? e : kept_entries_forget(list->stored.folder, &identity, why);
    bank_identity_done(&identity);
    return e;
}

static err forget_in(struct stored_list *stored, const json_t *parties, size_t *versions)
{
    for (size_t i = 0; i < json_array_size(parties); i++) {
        const char *party = json_string_value(json_array_get(parties, i));
        *versions += index_versions(stored->index, party).count;
    }
    return stored_list_forget(stored, parties);
}

/* The list in force comes last, so that it shows an interrupted run as unfinished. */
err in_force_forget(const struct list_in_force *list, const json_t *parties, size_t *ret_versions)
{
    *ret_versions = 0;
    TRY(forget_in_bank_files(list, parties));
    for (size_t i = list->line.count; i > 0; i--) {
        struct stored_list stored;
        err e = open_in_line(list, i - 1, false, &stored);
        e = failed(e) ? e : forget_in(&stored, parties, ret_versions);
        stored_list_close(&stored);
        TRY(e);
    }
    return err_ok();
}

err in_force_each(struct law *law, struct folder *folder, in_force_visitor *visit, void *context)
{
    json_auto_t *parties = counterparties_of_header(law);
    err e = err_ok();
    for (size_t i = 0; i < json_array_size(parties) && !failed(e); i++) {
        struct list_in_force list;
        e = in_force_find(law, folder, json_string_value(json_array_get(parties, i)), &list);
        if (!failed(e) &&
            (list.registration.registered || stored_list_exists(folder, list.stored.owner))) {
            e = visit(context, &list);
        }
        in_force_done(&list);
    }
    return e;
}
