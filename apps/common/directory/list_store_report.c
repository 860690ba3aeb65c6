/* Reports what storing a people list changes. */
#include <stdio.h>

#include "apps/common/directory/backup_age.h"
#include "apps/common/directory/list_store.h"
#include "cli/common/show.h"

json_t *list_store_json(const struct list_store *store)
{
    const struct list_changes *c = &store->changes;
    const bool keeps = json_array_size(store->upload.kept) > 0;
    return json_pack(
        "{sO* sI sb sb sI sI sI sI sO sO sO* so* so* so* sO* so* sO*}", "people",
        store->request.names_max > 0 ? store->as_written : NULL, "count",
        (json_int_t)store->people.count, "registered", store->signs, "first", store->first, "added",
        (json_int_t)c->added, "changed", (json_int_t)c->changed, "removed", (json_int_t)c->removed,
        "requests", (json_int_t)store->writer.sender.requests, "changes", c->items, "shared",
        store->shared, "kept", keeps ? store->upload.kept : NULL, "keeps_edits",
        keeps || json_array_size(store->kept_meters) > 0 ? json_true() : NULL,
        "needs_remove_missing", store->needs_remove_missing ? json_true() : NULL, "needs_lost",
        store->needs_lost ? json_true() : NULL, "reverted",
        json_array_size(store->reverted) > 0 ? store->reverted : NULL, "needs_revert_account",
        store->needs_revert_account ? json_true() : NULL, "kept_meters", store->kept_meters);
}

static const char *outcome_text(const struct list_store *s)
{
    if (s->request.check) {
        return "nothing was stored";
    }
    if (!s->signs) {
        return "stored, not registered";
    }
    return s->request.unsent != NULL && s->writer.sender.requests > 0
               ? "stored; now sign the requests"
               : "stored and signed";
}

void list_store_print(const struct list_store *store)
{
    const struct list_changes *c = &store->changes;
    const size_t hidden = c->added + c->changed + c->removed - json_array_size(c->items);
    show_plain_output();
    list_changes_print(c->items);
    if (hidden > 0 && !store->first) {
        printf("and %zu more\n", hidden);
    }
    if (json_array_size(store->upload.kept) > 0) {
        puts("The file lacks these later edits. They stay, unless you give --overwrite:");
        list_changes_print(store->upload.kept);
    }
    shared_accounts_warn(store->shared);
    printf("people: %zu (%zu added, %zu changed, %zu removed); %s\n", store->people.count, c->added,
           c->changed, c->removed, outcome_text(store));
    if (store->signs && !store->list.registration.registered && store->request.checker == NULL) {
        report_note("without --checker, every changed account waits its full time. Later, only the "
                    "trustee of " REGISTRY_CONTRACT
                    " can name one: `concordat submit " REGISTRY_CONTRACT
                    " appoint --as TRUSTEE --arg owner=%s --arg list_of=%s --arg checker=PARTY`",
                    store->request.owner, store->request.law->name);
    }
    const struct registration *r = &store->list.registration;
    const bool may_wait = (r->registered && !r->loading) || json_object_size(store->replaced) > 0;
    if (may_wait && list_changes_waiting(c->items) != NULL) {
        printf("%s: see `concordat directory list-waiting %s`.\n", list_changes_waiting(c->items),
               store->request.law->name);
    }
}

void list_store_note_folder(const struct list_store *store)
{
    const struct list_store_request *r = &store->request;
    if (!r->check && !r->folder->in_job && r->law->session->profile.nodes[0].gateway != NULL &&
        !backup_age_read(r->folder).configured) {
        report_note("the list is in %s, which has no backup. A gateway with another directory "
                    "does not see it: store it there, under Names and addresses, or name that "
                    "directory in $CONCORDAT_DIRECTORY",
                    r->folder->path);
    }
}
