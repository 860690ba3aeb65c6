#include "apps/common/directory/folder_ledger.h"

#include "apps/common/archive/archive.h"
#include "apps/common/directory/list_in_force.h"
#include "base/require.h"

/* Salts are random, so a row that matches an entry of this ledger was stored for it. */
static err look_for_signed_row(void *context, struct list_in_force *list)
{
    bool *found = context;
    list->stored.quick = true;
    if (*found || !list->registration.registered || failed(stored_list_open(&list->stored)) ||
        !list->stored.has_index) {
        return err_ok();
    }
    TRY(in_force_read_entries(list, NULL));
    for (size_t i = 0; i < list->entries.count && !*found; i++) {
        const char *party = list->entries.list[i]->party;
        *found = in_force_row(list, index_versions(list->stored.index, party)) != NULL;
    }
    return err_ok();
}

static err has_signed_row(struct session *s, const char *contract, struct folder *folder, bool *ret)
{
    struct law law;
    *ret = false;
    err e = law_load_outline(s, contract, &law);
    if (failed(e)) {
        return session_is_not_found(s, e) ? err_ok() : e;
    }
    e = in_force_each(&law, folder, look_for_signed_row, ret);
    law_done(&law);
    return e;
}

err folder_ledger_find(struct session *s, const char *contract, struct folder *folder,
                       enum folder_ledger *ret)
{
    char mark[FOLDER_LEDGER_SIZE];
    require(folder->claimant[0] != '\0');
    require(folder->fallback[0] == '\0');
    const bool marked = folder_read_mark(folder, mark);
    if (marked && strcmp(mark, folder->claimant) == 0) {
        *ret = FOLDER_OF_THIS_LEDGER;
        return err_ok();
    }
    const enum archive_origin origin = archive_find_origin(folder, &s->profile);
    if (!marked && origin == ARCHIVE_OF_NO_LEDGER) {
        *ret = FOLDER_OF_NO_LEDGER;
        return err_ok();
    }
    bool is_ours = origin == ARCHIVE_OF_THIS_LEDGER;
    if (!is_ours) {
        TRY(has_signed_row(s, contract, folder, &is_ours));
    }
    *ret = is_ours ? FOLDER_OF_THIS_LEDGER : FOLDER_OF_OTHER_LEDGER;
    return err_ok();
}
