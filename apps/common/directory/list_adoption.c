#include "apps/common/directory/list_adoption.h"

#include "apps/common/directory/list_edits.h"
#include "input/json_access.h"

void list_adopt(struct list_index *index, const char *party, int64_t version)
{
    struct list_index *target = index_begin_edit(index, party);
    json_auto_t *record = index_edit_of(target, party);
    const struct index_versions versions = index_versions(target, party);
    const struct index_row *before = index_listed(versions);
    const struct person *after = NULL;
    for (size_t i = 0; i < versions.count; i++) {
        if (versions.rows[i].version == version) {
            after = &versions.rows[i].person;
        }
    }
    if (before != NULL || after != NULL) {
        list_edits_note(record, before == NULL ? NULL : &before->person, after);
    }
    json_object_del(record, "pending");
    json_object_del(record, "removing");
    index_put_edit(target, party, record);
    index_set_listed(target, party, version);
}

err list_adopt_if_signed(struct list_in_force *list, const char *party)
{
    struct list_index *index = list->stored.index;
    if (!list->registration.registered) {
        return err_ok();
    }
    TRY(in_force_read_entries(list, party));
    json_auto_t *record = index_edit_of(index, party);
    const bool is_removing = json_get_bool(record, "removing");
    const struct index_row *row = in_force_row(list, index_versions(index, party));
    if (row != NULL && row->abandoned) {
        list_adopt(index, party, row->version);
    } else if (is_removing && registry_entries_find(&list->entries, party) == NULL) {
        list_adopt(index, party, 0);
    }
    return stored_list_status(&list->stored);
}

err list_adopt_signed(struct list_in_force *list, int most)
{
    json_auto_t *parties = index_pending(list->stored.index, most);
    err e = err_ok();
    for (size_t i = 0; i < json_array_size(parties) && !failed(e); i++) {
        e = list_adopt_if_signed(list, json_string_value(json_array_get(parties, i)));
    }
    return e;
}
