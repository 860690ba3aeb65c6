#include "apps/common/directory/list_store.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>

#include "apps/common/directory/edited_table.h"
#include "apps/common/directory/former_values.h"
#include "apps/common/directory/list_adoption.h"
#include "apps/common/directory/lost_change.h"
#include "apps/common/directory/needed_people.h"
#include "apps/common/directory/pruned_people.h"
#include "apps/common/directory/returning_owner.h"
#include "apps/common/people/bank_details.h"
#include "apps/common/people/contacts.h"
#include "apps/common/people/people_merge.h"
#include "apps/formats/bank/sepa.h"
#include "apps/formats/table/stored_text.h"
#include "apps/formats/table/utf8_copy.h"
#include "base/name.h"
#include "base/require.h"
#include "cli/common/current_level.h"
#include "cli/common/show.h"
#include "crypto/keyfile.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

enum { PROGRESS_PEOPLE = 100000 };

static struct errtext *why(const struct list_store *s)
{
    return &s->request.law->session->why;
}

/* ---- the file ---- */

err list_check_owner(const struct law *law, const char *owner)
{
    if (rules_declares_party(law_today(law), bytes_text(owner))) {
        return err_ok();
    }
    return err_fail(&law->session->why, ERR_DENIED,
                    "only a party that %s names can store a list for it", law->name);
}

static const char *iban_problem(const struct person *p)
{
    char compact[SEPA_ID_SIZE];
    return p->cells[PEOPLE_IBAN][0] == '\0' ? NULL : iban_parse(p->cells[PEOPLE_IBAN], compact);
}

bool list_replaces_iban(struct list_index *index, const struct person *next)
{
    if (next->cells[PEOPLE_IBAN][0] == '\0') {
        return false;
    }
    const struct index_versions versions = index_versions(index, next->cells[PEOPLE_PARTY]);
    for (size_t i = 0; i < versions.count; i++) {
        const struct person *was = &versions.rows[i].person;
        if (was->cells[PEOPLE_IBAN][0] != '\0' && iban_problem(was) == NULL) {
            return !committed_value_equal(was, next, PEOPLE_IBAN);
        }
    }
    return false;
}

void list_check_people(const struct people *people, bool signs, struct findings *f)
{
    for (size_t i = 0; i < people->count; i++) {
        const struct person *p = &people->list[i];
        const struct bytes party = bytes_text(p->cells[PEOPLE_PARTY]);
        const char *problem = iban_problem(p);
        if (!name_party_valid(party)) {
            find_fault(f, &p->at, party,
                       "no name of a party, which has a-z 0-9 . _ : - and no blank");
        }
        if (problem != NULL && signs) {
            find_fault(f, &p->at, bytes_text(p->cells[PEOPLE_IBAN]), "%s", problem);
        } else if (problem != NULL) { /* the names are usable; bank commands refuse the account */
            find_warning(f, &p->at, bytes_text(p->cells[PEOPLE_IBAN]), "%s", problem);
        }
    }
    contacts_check(people, f);
    contacts_check_numbers(people, f);
    if (signs) {
        contacts_check_creditors(people, f);
    }
}

json_t *list_people_json(const struct people *people, size_t most)
{
    json_t *all = json_array();
    for (size_t i = 0; i < people->count && i < most; i++) {
        const struct person *p = &people->list[i];
        json_array_append_new(all, json_pack("{ss ss sb}", "party", p->cells[PEOPLE_PARTY], "name",
                                             p->cells[PEOPLE_NAME], "role", p->is_role));
    }
    return all;
}

static err read_file(struct list_store *s, const char *path)
{
    struct stat file;
    if (stat(path, &file) != 0) {
        return err_fail(why(s), ERR_NOT_FOUND, "%s: %s", path, strerror(errno));
    }
    if (!S_ISREG(file.st_mode)) {
        return err_fail(why(s), ERR_INVALID, "%s is not a regular file", path);
    }
    if (file.st_size > STORED_LIST_BYTES_MAX) {
        return err_fail(why(s), ERR_LIMIT,
                        "%s is too large: a people list has at most %d MiB; remove unused columns",
                        path, STORED_LIST_BYTES_MAX >> 20);
    }
    people_read(path, s->request.law->name, &s->people, &s->findings);
    people_check_mandates(&s->people, &s->findings);
    if (s->findings.fault_count > 0) {
        return keyfile_read_public(path, &s->content, why(s));
    }
    const bool stored =
        stored_text_is_at(path, s->request.law->name) && stored_text_has_index(path);
    return utf8_copy(path, stored, &s->content, &s->findings, why(s));
}

/* ---- partial files ---- */

/* A workbook has checksums instead. */
static bool ends_within_line(struct bytes content)
{
    require(content.size > 0);
    const uint8_t *last = &content.data[content.size - 1];
    return *last != '\n' && *last != '\r' && !bytes_has_prefix(content, bytes_text("PK\3\4"));
}

static bool has_shortened_cell(const struct person *was, const struct person *is)
{
    for (enum people_column c = 0; was != NULL && c < PEOPLE_COLUMNS; c++) {
        const struct bytes before = bytes_text(was->cells[c]);
        const struct bytes after = bytes_text(is->cells[c]);
        if (after.size < before.size && bytes_has_prefix(before, after)) {
            return true;
        }
    }
    return false;
}

/* Complete files may lack the final line break too, so it takes more signs than that. */
static void check_not_cut_off(struct list_store *s, const struct people *before)
{
    const size_t in_file = s->people.count - s->upload.appended;
    if (in_file == 0 || !ends_within_line(buf_bytes(&s->content))) {
        return;
    }
    const struct person *last = &s->people.list[in_file - 1];
    const bool shortened = has_shortened_cell(people_find(before, last->cells[PEOPLE_PARTY]), last);
    const bool malformed = s->people.ends_short || iban_problem(last) != NULL;
    const bool loses_people = s->changes.removed > 0;
    if (shortened + malformed + loses_people >= 2 || s->people.ends_short) {
        find_fault(&s->findings, &last->at, bytes_of(NULL, 0),
                   "the file seems to be cut off in this row; save it again, or, if it is "
                   "complete, end it with a line break");
    }
}

static bool is_most(size_t part, size_t whole)
{
    return part > 1 && part > whole / 2;
}

static err check_losses(struct list_store *s, size_t people_before)
{
    const struct list_changes *c = &s->changes;
    if (s->request.remove_missing ||
        !(is_most(c->removed, people_before) || is_most(c->accounts_lost, c->accounts_before))) {
        return err_ok();
    }
    s->needs_remove_missing = true;
    return err_fail(why(s), ERR_CONFLICT,
                    "this list lacks %zu of %zu people and %zu of %zu accounts, so nothing was "
                    "stored; use the complete list, or `directory store --remove-missing`",
                    c->removed, people_before, c->accounts_lost, c->accounts_before);
}

/* ---- the comparison ---- */

static void report_erased(struct list_store *s, const struct person *p)
{
    if (s->request.readmit) {
        find_note(&s->findings, &p->at, bytes_of(NULL, 0),
                  "%s was erased, and this list adds her again", p->cells[PEOPLE_PARTY]);
    } else {
        find_fault(&s->findings, &p->at, bytes_of(NULL, 0),
                   "%s was erased; delete her row, or use `directory store --readmit`",
                   p->cells[PEOPLE_PARTY]);
    }
}

/* An old spreadsheet must not undo an erasure unnoticed. */
static err check_erased(struct list_store *s)
{
    for (size_t i = 0; i < s->list.entries.count; i++) {
        const struct registry_entry *entry = s->list.entries.list[i];
        const struct person *p = entry->erased ? people_find(&s->people, entry->party) : NULL;
        if (p != NULL) {
            report_erased(s, p);
        }
    }
    json_auto_t *pruned = NULL;
    const err e = pruned_people_load(s->request.folder, &pruned, why(s));
    for (size_t i = 0; i < s->people.count && json_object_size(pruned) > 0 && !failed(e); i++) {
        const char *party = s->people.list[i].cells[PEOPLE_PARTY];
        /* Whoever has a version again has been readmitted. */
        if (pruned_people_has(pruned, &s->list.line, party) &&
            index_versions(s->list.stored.index, party).count == 0) {
            report_erased(s, &s->people.list[i]);
        }
    }
    return failed(e) ? e : stored_list_status(&s->list.stored);
}

/* A changed IBAN must wait, and only the registry can make it. */
static void find_replaced(struct list_store *s)
{
    for (size_t i = 0; i < s->people.count; i++) {
        const struct person *p = &s->people.list[i];
        if (!list_replaces_iban(s->list.stored.index, p)) {
            continue;
        }
        json_object_set_new(s->replaced, p->cells[PEOPLE_PARTY], json_true());
        if (!s->signs) {
            find_fault(&s->findings, &p->at, bytes_text(p->cells[PEOPLE_PARTY]),
                       "a changed IBAN must wait, which needs registry.directory; ask the "
                       "institutions to deploy the template `directory`");
        }
    }
}

/* The owner is the party that signs, so nobody else can be in her row. */
static void check_successors(struct list_store *s, const struct people *before)
{
    for (const struct person *is = s->people.list; is < s->people.list + s->people.count; is++) {
        const char *party = is->cells[PEOPLE_PARTY];
        if (strcmp(party, s->request.owner) != 0) {
            successor_check(people_find(before, party), is, s->request.same_people, &s->findings);
        }
    }
}

/* After a restore, the ledger has entries whose rows the folder lacks. The file may supply them;
 * otherwise only their last known values can be compared. Returns how many those are. */
static size_t add_missing(struct list_store *s, const json_t *missing, struct people *before)
{
    for (size_t i = 0; i < json_array_size(missing); i++) {
        const char *party = json_string_value(json_array_get(missing, i));
        const struct person *p = people_find(&s->people, party);
        if (p != NULL && in_force_is_signed(&s->list, p)) {
            people_add(before, p);
            continue;
        }
        const struct person unknown = people_blank(party);
        const struct index_row *last =
            lost_change_last_row(&s->list, index_versions(s->list.stored.index, party));
        people_add(before, last != NULL ? &last->person : &unknown);
        const bool changes_account = p != NULL && p->cells[PEOPLE_IBAN][0] != '\0' &&
                                     !lost_change_keeps_account(&s->list, p);
        json_object_set_new(s->lost, party, json_boolean(changes_account));
        if (changes_account && lost_change_reverts_account(&s->list, p)) {
            json_array_append_new(s->reverted, json_string(party));
            find_warning(
                &s->findings, &p->at, bytes_of(NULL, 0),
                "the account of %s changed after the backup, and this row has an older one", party);
        }
    }
    return json_object_size(s->lost);
}

/* The older account comes first, so that nobody follows the advice of --lost without knowing. */
static err check_lost_rows(struct list_store *s, size_t people_before)
{
    const size_t unknown = json_object_size(s->lost);
    const size_t reverted = json_array_size(s->reverted);
    s->needs_lost = !s->request.lost && unknown > people_before / 2;
    s->needs_revert_account = !s->request.lost && !s->request.reverts_accounts && reverted > 0;
    if (s->needs_revert_account) {
        return err_fail(
            why(s), ERR_CONFLICT,
            "this list would put older accounts back in force (people: %zu), so nothing "
            "was stored; enter the new ones, or use `directory store --revert-account`",
            reverted);
    }
    if (s->needs_lost) {
        return err_fail(why(s), ERR_CONFLICT,
                        "'%s' lacks the signed rows of %zu people; restore that folder, or name "
                        "the right one with --directory. If it is lost, use `directory store "
                        "--lost`: their accounts then wait like new ones",
                        s->request.folder->path, unknown);
    }
    return err_ok();
}

static bool has_edited_meters(json_t *edits)
{
    const char *party;
    const json_t *record;
    json_object_foreach(edits, party, record)
    {
        if (json_array_size(json_object_get(record, "meters")) > 0) {
            return true;
        }
    }
    return false;
}

/* A spreadsheet that is older than a colleague's edit must not undo it unnoticed. */
static void keep_edits(struct list_store *s)
{
    if (s->request.overwrite) {
        list_edits_overwrite(s->edits, s->request.merge ? &s->people : NULL);
        return;
    }
    list_edits_apply(s->edits, &s->people, &s->upload);
    if (!s->request.merge && has_edited_meters(s->edits)) {
        edited_table_mark_upload(s->request.path, s->request.law->name, s->edits);
        s->kept_meters = edited_table_report_kept(s->edits, &s->findings);
    }
}

static void merge_into(struct list_store *s, const struct people *before,
                       const struct people *update)
{
    struct people merged;
    people_merge(before, update, &merged);
    people_done(&s->people);
    s->people = merged;
}

static err read_more_files(struct list_store *s, const struct people *before)
{
    for (const char *const *path = s->request.more_paths; path != NULL && *path != NULL; path++) {
        struct people earlier = s->people;
        s->people = (struct people){0};
        buf_clear(&s->content);
        const err e = read_file(s, *path);
        const bool has_roles = earlier.has_roles || s->people.has_roles;
        if (!failed(e)) {
            check_not_cut_off(s, before);
            merge_into(s, &earlier, &s->people);
            s->people.has_roles = has_roles;
        }
        people_done(&earlier);
        TRY(e);
    }
    return err_ok();
}

/* From here on, the list in force with the file's changes stands for the file. */
static err merge(struct list_store *s, struct people *before, size_t unknown)
{
    if (unknown > 0) {
        return err_fail(why(s), ERR_CONFLICT,
                        "'%s' lacks the signed rows of %zu people, so --merge cannot keep them; "
                        "restore that folder, or store the whole list",
                        s->request.folder->path, unknown);
    }
    check_not_cut_off(s, before);
    TRY(read_more_files(s, before));
    keep_edits(s);
    bool has_roles = s->people.has_roles;
    for (size_t i = 0; i < before->count; i++) {
        has_roles |= before->list[i].is_role;
        before->list[i].at.file = s->list.stored.path;
    }
    if (has_roles) {
        return err_fail(why(s), ERR_INVALID,
                        "--merge cannot keep the roles of a member list; store the whole list");
    }
    if (s->request.skips_former) {
        former_values_drop(s->list.stored.index, before, &s->people);
    }
    merge_into(s, before, &s->people);
    if (s->people.count > PEOPLE_MAX) {
        return err_fail(why(s), ERR_LIMIT, "the merged list has more than %d people", PEOPLE_MAX);
    }
    return err_ok();
}

static err compare(struct list_store *s, struct people *before, json_t *missing)
{
    s->edits = index_edits(s->list.stored.index);
    if (!s->request.merge) {
        keep_edits(s);
    }
    people_bind_roles(&s->people, law_today(s->request.law));
    in_force_people(&s->list, before, missing);
    const size_t unknown = add_missing(s, missing, before);
    TRY(stored_list_status(&s->list.stored));
    s->first = before->count == 0;
    if (s->request.merge) {
        TRY(merge(s, before, unknown));
    }
    s->changes = list_changes_find(before, &s->people, s->lost);
    s->shared = shared_accounts_find(&s->people);
    if (!s->list.registration.registered && !s->first) {
        find_replaced(s);
    }
    TRY(check_erased(s));
    list_check_people(&s->people, s->signs, &s->findings);
    if (s->request.merge) { /* after the checks, which name the lines of the given file */
        buf_clear(&s->content);
        people_write(&s->people, &s->content);
    } else {
        check_not_cut_off(s, before);
    }
    if (s->findings.fault_count > 0) {
        return err_ok();
    }
    if (s->signs) {
        bank_details_check(&s->people, &s->findings);
    }
    check_successors(s, before);
    if (!s->request.remove_missing) {
        TRY(needed_people_compare(s->request.law, s->request.owner, before, &s->people,
                                  &s->findings));
    }
    if (s->findings.fault_count > 0) {
        return err_ok();
    }
    TRY(returning_owner_find_reverted(&s->list, before, &s->people, s->reverted, &s->findings));
    TRY(check_lost_rows(s, before->count));
    return check_losses(s, before->count);
}

static err check_checker(const struct list_store *s)
{
    const char *checker = s->request.checker;
    const struct registration *r = &s->list.registration;
    if (checker == NULL) {
        return err_ok();
    }
    if (!s->signs) {
        return err_fail(why(s), ERR_DENIED,
                        "--checker needs " REGISTRY_CONTRACT ", which this ledger lacks; ask the "
                        "institutions to deploy the template `directory`");
    }
    if (!name_party_valid(bytes_text(checker)) || strcmp(checker, s->request.owner) == 0) {
        return err_fail(why(s), ERR_INVALID, "--checker must be a party other than the owner");
    }
    if (r->registered && strcmp(checker, r->checker) != 0) {
        return err_fail(why(s), ERR_DENIED,
                        "the list is already registered; only its checker or the trustee can name "
                        "another checker, with the event `appoint` of " REGISTRY_CONTRACT);
    }
    return err_ok();
}

static err open_current(struct list_store *s)
{
    const struct list_store_request *r = &s->request;
    if (!r->check) {
        TRY(folder_lock(r->folder, why(s)));
    }
    TRY(in_force_find(r->law, r->folder, r->owner, &s->list));
    s->signs = s->list.registration.has_registry;
    TRY(check_checker(s));
    if (s->signs && !r->check) {
        TRY(level_require_current(r->law->session));
        TRY(registry_writer_open(r->law->session, r->owner, r->unsent, &s->writer));
    }
    TRY(stored_list_open(&s->list.stored));
    if (s->list.registration.registered) {
        TRY(in_force_read_entries(&s->list, NULL));
        return list_adopt_signed(&s->list, INT_MAX);
    }
    const err e = stored_list_refresh(&s->list.stored);
    return err_is(e, ERR_INVALID) && !r->merge ? err_ok() : e; /* a bad file can be replaced */
}

err list_store_prepare(const struct list_store_request *request, struct list_store *ret)
{
    *ret = (struct list_store){.request = *request,
                               .lost = json_object(),
                               .reverted = json_array(),
                               .replaced = json_object()};
    ret->upload = (struct edits_upload){
        .is_partial = request->merge, .findings = &ret->findings, .kept = json_array()};
    buf_init(&ret->content, (size_t)2 * STORED_LIST_BYTES_MAX);
    TRY(list_check_owner(request->law, request->owner));
    TRY(read_file(ret, request->path));
    if (ret->findings.fault_count > 0) {
        list_check_people(&ret->people, false, &ret->findings);
        return err_ok();
    }
    ret->as_written = list_people_json(&ret->people, request->names_max);
    TRY(open_current(ret));
    struct people before;
    json_auto_t *missing = json_array();
    const err e = compare(ret, &before, missing);
    people_done(&before);
    return e;
}

/* ---- storing and signing ---- */

/* Marks uploads that were never signed, and drops erased people that a restore brought back. */
static void align_with_ledger(const struct list_in_force *list)
{
    for (size_t i = 0; i < list->entries.count; i++) {
        const char *party = list->entries.list[i]->party;
        const struct index_versions versions = index_versions(list->stored.index, party);
        const struct commitment *signed_as = &list->entries.list[i]->commitment;
        const struct index_row *row = versions.count < 2 ? NULL : in_force_row(list, versions);
        if (list->entries.list[i]->erased && versions.count > 0 &&
            commitment_erases(signed_as, versions.rows[0].salt)) {
            index_forget(list->stored.index, party);
        } else if (row != NULL && row != versions.rows) {
            index_abandon_after(list->stored.index, party, row->version);
        }
    }
}

void list_mark_unconfirmed(const struct list_in_force *list, struct list_index *target,
                           const struct registry_entry *entry, const struct person *next)
{
    if (next == NULL || entry->status.state == ACCOUNT_PAYABLE || entry->status.payable_s == 0) {
        return;
    }
    const struct index_row *row = in_force_row(list, index_versions(target, entry->party));
    if (row != NULL && !committed_value_equal(next, &row->person, PEOPLE_IBAN)) {
        index_mark_unconfirmed(target, entry->party, row->version);
    }
}

static void mark_unconfirmed(const struct list_store *s)
{
    for (size_t i = 0; i < s->list.entries.count; i++) {
        const struct registry_entry *entry = s->list.entries.list[i];
        list_mark_unconfirmed(&s->list, s->list.stored.index, entry,
                              people_find(&s->people, entry->party));
    }
}

static err send_opening(struct list_store *s, const char *code)
{
    const struct registration *inherited = &s->list.registration;
    json_t *args = json_pack("{ss ss}", "list_of", s->request.law->name, "code", code);
    if (inherited->registered) {
        json_set_text(args, "predecessor", inherited->owner);
    } else if (s->request.checker != NULL) {
        json_set_text(args, "checker", s->request.checker);
    }
    return sender_add(&s->writer.sender, "open", args);
}

/* Sends the items as one event and clears them, if there are at least `least`. */
static err send_items(struct list_store *s, const char *action, const char *argument, json_t *items,
                      size_t least)
{
    if (json_array_size(items) >= least) {
        TRY(sender_add(&s->writer.sender, action,
                       json_pack("{ss sO}", "list_of", s->request.law->name, argument, items)));
        json_array_clear(items);
    }
    return err_ok();
}

/* Appends her entry if the ledger has another. The owner's also when any row is newer than it. */
static err add_entry(struct list_store *s, const struct person *p, int64_t *newest, json_t *items)
{
    const char *party = p->cells[PEOPLE_PARTY];
    const bool is_owner = strcmp(party, s->request.owner) == 0;
    const struct index_versions versions = index_versions(s->list.stored.index, party);
    TRY(stored_list_status(&s->list.stored));
    require(versions.count > 0);
    if (versions.rows[0].edition > *newest) {
        *newest = versions.rows[0].edition;
    }
    const struct commitment c = commitment_of(s->request.law->name, p, versions.rows[0].salt);
    const struct registry_entry *entry = registry_entries_find(&s->list.entries, party);
    if (entry == NULL || !commitment_equal(&c, &entry->commitment) ||
        (is_owner && entry->no < *newest)) {
        const int64_t no = is_owner ? s->list.stored.edition : registry_next_number(entry);
        json_array_append_new(items, registry_item(party, no, &c));
    }
    return err_ok();
}

static bool is_replaced(const struct list_store *s, const struct person *p)
{
    return json_object_get(s->replaced, p->cells[PEOPLE_PARTY]) != NULL;
}

/* Sends the entries of either those who are in `replaced` or all others. The owner's comes last;
 * see in_force_edition. */
static err send_entries(struct list_store *s, bool replaced, json_t *items)
{
    const struct person *owner = people_find(&s->people, s->request.owner);
    int64_t newest = 0;
    for (size_t i = 0; i < s->people.count; i++) {
        const struct person *p = &s->people.list[i];
        if (p != owner && is_replaced(s, p) == replaced) {
            TRY(add_entry(s, p, &newest, items));
        }
        TRY(send_items(s, "store", "entries", items, REGISTRY_ITEMS_MAX));
        if ((i + 1) % PROGRESS_PEOPLE == 0 && s->request.unsent == NULL && !replaced) {
            report_progress("signing: %zu of %zu people", i + 1, s->people.count);
        }
    }
    if (owner != NULL && is_replaced(s, owner) == replaced) {
        TRY(add_entry(s, owner, &newest, items));
    }
    return send_items(s, "store", "entries", items, 1);
}

static err send_removals(struct list_store *s, json_t *parties)
{
    for (size_t i = 0; i < s->list.entries.count; i++) {
        const struct registry_entry *entry = s->list.entries.list[i];
        if (!entry->erased && people_find(&s->people, entry->party) == NULL) {
            json_array_append_new(parties, json_string(entry->party));
        }
        TRY(send_items(s, "forget", "people", parties, REGISTRY_ITEMS_MAX));
    }
    return send_items(s, "forget", "people", parties, 1);
}

static err sign(struct list_store *s, bool opens, const char *code, json_t *items)
{
    if (opens) {
        registry_entries_done(&s->list.entries); /* they were the predecessor's */
        TRY(send_opening(s, code));
    }
    TRY(send_entries(s, false, items));
    TRY(send_removals(s, items));
    if (opens || s->list.registration.loading) {
        TRY(sender_add(&s->writer.sender, "finish",
                       json_pack("{ss}", "list_of", s->request.law->name)));
    }
    TRY(send_entries(s, true, items)); /* after the first load, so that these accounts wait */
    return sender_flush(&s->writer.sender);
}

err list_store_commit(struct list_store *store)
{
    char code[COMMITMENT_TEXT_SIZE] = "";
    struct list_in_force *list = &store->list;
    const bool opens = store->signs && strcmp(list->registration.owner, store->request.owner) != 0;
    require(store->findings.fault_count == 0);
    if (store->request.check) {
        return err_ok();
    }
    if (opens) {
        TRY(registration_code(store->request.law, &list->registration, code));
    }
    list_edits_retain(store->edits, &store->people, store->request.merge);
    index_replace_edits(list->stored.index, store->edits);
    if (store->signs) {
        const int64_t least =
            registry_next_number(registry_entries_find(&list->entries, store->request.owner));
        list->stored.edition = list->stored.edition < least ? least : list->stored.edition + 1;
        align_with_ledger(list);
        mark_unconfirmed(store);
    }
    list->stored.owner = store->request.owner; /* a successor continues the inherited index */
    list->stored.header = law_today(store->request.law);
    TRY(stored_list_replace(&list->stored, buf_bytes(&store->content), &store->people));
    json_auto_t *items = json_array();
    const err e = store->signs ? sign(store, opens, code, items) : err_ok();
    return failed(e)
               ? err_wrapf(why(store), e, "not all changes are signed; it is safe to run again")
               : e;
}

void list_store_done(struct list_store *store)
{
    people_done(&store->people);
    findings_done(&store->findings);
    buf_done(&store->content);
    in_force_done(&store->list);
    registry_writer_done(&store->writer);
    json_decref(store->changes.items);
    json_decref(store->shared);
    json_decref(store->lost);
    json_decref(store->reverted);
    json_decref(store->replaced);
    json_decref(store->as_written);
    json_decref(store->edits);
    json_decref(store->kept_meters);
    json_decref(store->upload.kept);
}
