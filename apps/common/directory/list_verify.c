#include "apps/common/directory/list_verify.h"

#include "apps/common/directory/list_adoption.h"
#include "apps/common/directory/lost_change.h"
#include "cli/common/findings_report.h"
#include "cli/common/show.h"
#include "input/json_access.h"

struct verifying {
    struct list_in_force *list;
    struct errtext *why;
    json_t *erased, *not_signed, *problems;
    size_t people;
};

static void add_problem(struct verifying *v, const char *party, const char *problem,
                        const char *text)
{
    json_array_append_new(v->problems, json_pack("{ss* ss so}", "party", party, "problem", problem,
                                                 "text", show_text(bytes_text(text))));
}

static err reopen_locked(struct verifying *v)
{
    TRY(folder_lock(v->list->stored.folder, v->why));
    return stored_list_open(&v->list->stored);
}

static err verify_unregistered(struct verifying *v)
{
    struct stored_list *stored = &v->list->stored;
    TRY(stored_list_refresh(stored));
    if (index_is_changed(stored->index)) {
        TRY(reopen_locked(v));
        TRY(stored_list_refresh(stored));
        TRY(stored_list_save(stored));
    }
    v->people = (size_t)index_source(stored->index).people;
    return err_ok();
}

static void find_restored(struct verifying *v)
{
    json_array_clear(v->erased);
    for (size_t i = 0; i < v->list->entries.count; i++) {
        const struct registry_entry *entry = v->list->entries.list[i];
        if (!entry->erased) {
            continue;
        }
        const struct index_versions versions = index_versions(v->list->stored.index, entry->party);
        if (versions.count > 0 && commitment_erases(&entry->commitment, versions.rows[0].salt)) {
            json_array_append_new(v->erased, json_string(entry->party));
        }
    }
}

static err repeat_erasures(struct verifying *v)
{
    size_t versions = 0;
    find_restored(v);
    if (json_array_size(v->erased) == 0) {
        return err_ok();
    }
    err e = reopen_locked(v);
    if (!failed(e)) {
        find_restored(v);
        e = in_force_forget(v->list, v->erased, &versions);
    }
    if (failed(e)) {
        json_array_clear(v->erased);
        return err_wrapf(v->why, e, "erased people are still in this folder");
    }
    return stored_list_open(&v->list->stored);
}

/* The browser that signed an edit may have been closed before it could say so. */
static err adopt_edits(struct verifying *v)
{
    struct stored_list *stored = &v->list->stored;
    TRY(list_adopt_signed(v->list, INT_MAX));
    if (!index_is_changed(stored->index) && !index_has_unsaved_edits(stored->index)) {
        return err_ok();
    }
    TRY(reopen_locked(v));
    registry_entries_done(&v->list->entries);
    TRY(in_force_read_entries(v->list, NULL));
    TRY(list_adopt_signed(v->list, INT_MAX));
    return stored_list_save(stored);
}

static void check_entries(struct verifying *v)
{
    for (size_t i = 0; i < v->list->entries.count; i++) {
        const struct registry_entry *entry = v->list->entries.list[i];
        v->people += !entry->erased;
        if (lost_change_exists(v->list, entry->party)) {
            json_t *problem = json_pack("{ss ss}", "party", entry->party, "problem", "outdated");
            json_object_update_new(problem, lost_change_json(v->list, entry->party));
            json_array_append_new(v->problems, problem);
        }
    }
}

/* Commands ignore the unsigned rows of an upload, but stop at a file that was edited. */
static void check_file(struct verifying *v)
{
    const struct stored_list *stored = &v->list->stored;
    struct findings findings = {0};
    struct people file;
    stored_list_parse(stored, stored->path, &file, &findings);
    json_auto_t *parties = findings.fault_count > 0 ? NULL : in_force_differences(v->list, &file);
    if (parties == NULL) {
        findings_write(&findings);
        add_problem(v, NULL, "damaged", "the stored file has errors; store the list again");
    }
    JSON_EACH (party, parties) {
        if (lost_change_exists(v->list, json_string_value(party))) {
            continue;
        }
        if (stored->is_indexed) {
            json_array_append(v->not_signed, party);
        } else {
            add_problem(v, json_string_value(party), "edited",
                        "the stored file was edited or replaced; store the correct list again");
        }
    }
    findings_done(&findings);
    people_done(&file);
}

static err verify(struct verifying *v)
{
    struct list_in_force *list = v->list;
    TRY(stored_list_open(&list->stored));
    index_check(list->stored.index);
    TRY(stored_list_status(&list->stored));
    if (!list->registration.registered) {
        return verify_unregistered(v);
    }
    if (!list->stored.has_index || !list->stored.has_file) {
        return err_fail(v->why, ERR_NOT_FOUND, "%s/%s.%s is missing; restore it from the backup",
                        list->stored.folder->path, list->stored.owner,
                        list->stored.has_file ? "db" : "csv");
    }
    TRY(in_force_check_readable(list));
    TRY(repeat_erasures(v));
    TRY(adopt_edits(v));
    check_entries(v);
    check_file(v);
    if (list->registration.loading) {
        add_problem(v, NULL, "unfinished", "the list is only partly signed; store it again");
    }
    return stored_list_status(&list->stored);
}

static const char *problem_of(err e)
{
    if (err_is(e, ERR_NOT_FOUND)) {
        return "missing";
    }
    return err_is(e, ERR_DENIED) || err_is(e, ERR_IO) ? "inaccessible" : "damaged";
}

err list_verify(struct list_in_force *list, json_t **ret)
{
    struct verifying v = {.list = list,
                          .why = &list->stored.law->session->why,
                          .erased = json_array(),
                          .not_signed = json_array(),
                          .problems = json_array()};
    /* Entries first: a concurrent store writes its rows before it signs them. */
    const err read = in_force_read_entries(list, NULL);
    const err e = failed(read) ? err_ok() : verify(&v);
    if (failed(e)) {
        add_problem(&v, NULL, problem_of(e), v.why->text);
    }
    *ret = json_pack("{ss sb sI so so so}", "owner", list->stored.owner, "registered",
                     list->registration.registered, "people", (json_int_t)v.people, "erased",
                     v.erased, "unsigned", v.not_signed, "problems", v.problems);
    return read;
}
