#include "apps/common/directory/planned_accounts.h"

#include <stdlib.h>

#include "base/require.h"
#include "base/scoped.h"
#include "input/json_access.h"

static void forget_in_plan(json_t *plan, const json_t *parties)
{
    json_t *accounts = json_object_get(plan, "accounts");
    JSON_EACH (party, parties) {
        if (json_object_get(accounts, json_string_value(party)) != NULL) {
            json_object_set_new(accounts, json_string_value(party), json_null());
        }
        if (json_equal(json_object_get(plan, "owner"), party)) {
            json_object_set_new(plan, "own", json_null());
        }
    }
}

err planned_accounts_forget(struct folder *folder, const json_t *parties, struct errtext *reterr)
{
    char path[PATH_MAX];
    if (!folder_find(folder, PLANNED_ACCOUNTS_FILE, path)) {
        return err_ok();
    }
    json_t *plans = json_load_file(path, 0, NULL);
    if (plans == NULL) {
        return err_fail(reterr, ERR_CORRUPT, "%s is unreadable or damaged; restore or delete it",
                        path);
    }
    for (void *at = json_object_iter(plans); at != NULL; at = json_object_iter_next(plans, at)) {
        forget_in_plan(json_object_iter_value(at), parties);
    }
    SCOPED_FREE char *text = json_dumps(plans, JSON_COMPACT);
    require(text != NULL);
    const err e = folder_put(folder, PLANNED_ACCOUNTS_FILE, bytes_text(text), reterr);
    json_decref(plans);
    return e;
}
