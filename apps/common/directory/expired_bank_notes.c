#include "apps/common/directory/expired_bank_notes.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>

#include "apps/common/directory/kept_entries.h"
#include "base/require.h"
#include "base/scoped.h"
#include "input/json_access.h"

/* ---- kept entries ---- */

static bool is_before(const json_t *dated, int32_t floor)
{
    int32_t day = 0;
    return rules_day_parse(session_text(json_get_text_or_null(dated, "day")), &day) && day < floor;
}

err expired_entries_find(struct expired_entries *e)
{
    e->old = json_array();
    TRY(kept_entries_load(e->folder, &e->file, &e->law->session->why));
    const json_t *statements = json_object_get(e->file, "statements");
    for (size_t i = 0; i < json_array_size(statements); i++) {
        const json_t *entries = json_object_get(json_array_get(statements, i), "entries");
        JSON_EACH (entry, entries) {
            if (is_before(entry, e->floor) && kept_entries_has_waiting(entry)) {
                json_array_append(e->old, json_object_get(entry, "day"));
            }
        }
    }
    return err_ok();
}

size_t expired_entries_count(const struct expired_entries *e)
{
    return json_array_size(e->old);
}

static bool has_entry_on(const struct expired_entries *e, const json_t *day)
{
    JSON_EACH (old, e->old) {
        if (json_equal(old, day)) {
            return true;
        }
    }
    return false;
}

static bool delete_assigned(struct expired_entries *e)
{
    bool has_deleted = false;
    JSON_EACH (statement, json_object_get(e->file, "statements")) {
        json_t *entries = json_object_get(statement, "entries");
        for (size_t i = json_array_size(entries); i-- > 0;) {
            const json_t *entry = json_array_get(entries, i);
            if (is_before(entry, e->floor) && !kept_entries_has_waiting(entry)) {
                json_array_remove(entries, i);
                has_deleted = true;
            }
        }
    }
    return has_deleted;
}

err expired_decisions_delete(struct expired_entries *e)
{
    require(e->folder->locked);
    json_t *decisions = json_object_get(e->file, "decisions");
    const size_t count = json_array_size(decisions);
    for (size_t i = count; i-- > 0;) {
        const json_t *decision = json_array_get(decisions, i);
        if (is_before(decision, e->floor) && !has_entry_on(e, json_object_get(decision, "day"))) {
            json_array_remove(decisions, i);
        }
    }
    return delete_assigned(e) || json_array_size(decisions) < count
               ? kept_entries_save(e->folder, e->file, &e->law->session->why)
               : err_ok();
}

void expired_entries_done(struct expired_entries *e)
{
    json_decref(e->file);
    json_decref(e->old);
    *e = (struct expired_entries){0};
}

/* ---- reasons ---- */

/* An order's id is that of its batch, "-" and a number. */
static bool has_expired(const char *order, const void *batches)
{
    const char *number = strrchr(order, '-');
    return number != NULL && json_object_getn(batches, order, (size_t)(number - order)) == NULL;
}

static bool is_gone(const char *batch, const void *batches)
{
    return json_object_get(batches, batch) == NULL;
}

typedef bool expiry_test(const char *name, const void *context);

/* Returns how many it has deleted. The object may be NULL. */
static size_t delete_keys(json_t *object, expiry_test *is_expired, const void *context)
{
    const size_t count = json_object_size(object);
    for (void *at = json_object_iter(object); at != NULL;) {
        const char *key = json_object_iter_key(at);
        at = json_object_iter_next(object, at);
        if (is_expired(key, context)) {
            json_object_del(object, key);
        }
    }
    return count - json_object_size(object);
}

static err delete_rejections(struct folder *folder, const json_t *batches, struct errtext *reterr)
{
    char path[PATH_MAX];
    if (!folder_find(folder, REJECTIONS_FILE, path)) {
        return err_ok();
    }
    json_auto_t *file = json_load_file(path, 0, NULL);
    json_t *orders = json_object_get(file, "orders");
    err e = json_is_object(orders) && json_get_int(file, "version") == 1
                ? err_ok()
                : err_fail(reterr, ERR_CORRUPT, "%s is damaged or of a later release", path);
    size_t count = delete_keys(orders, has_expired, batches);
    count += delete_keys(json_object_get(file, "lines"), has_expired, batches);
    count += delete_keys(json_object_get(file, "files"), is_gone, batches);
    if (!failed(e) && count > 0) {
        SCOPED_FREE char *text = json_dumps(file, JSON_COMPACT);
        require(text != NULL);
        e = folder_put(folder, REJECTIONS_FILE, bytes_text(text), reterr);
    }
    return e;
}

static err delete_files(struct folder *folder, const char *subfolder, expiry_test *is_expired,
                        const void *context, struct errtext *reterr)
{
    char path[PATH_MAX + NAME_MAX];
    struct dirent **files = NULL;
    snprintf(path, sizeof path, "%s/%s", folder->path, subfolder);
    const int count = scandir(path, &files, NULL, alphasort);
    err e = err_ok();
    for (int i = 0; i < count; i++) {
        snprintf(path, sizeof path, "%s%s", subfolder, files[i]->d_name);
        if (!failed(e) && folder_name_valid(path) && is_expired(files[i]->d_name, context)) {
            e = folder_remove(folder, path, reterr);
        }
        free(files[i]);
    }
    free((void *)files);
    return e;
}

err expired_reasons_delete(struct folder *folder, const json_t *batches, struct errtext *reterr)
{
    require(folder->locked);
    TRY(delete_rejections(folder, batches, reterr));
    return delete_files(folder, RETURNS_FOLDER, has_expired, batches, reterr);
}

/* ---- accounts of bookings ---- */

static bool is_earlier_month(const char *name, const void *floor)
{
    return strlen(name) == strlen("YYYY-MM.json") && strncmp(name, floor, strlen("YYYY-MM")) < 0;
}

err expired_origins_delete(struct folder *folder, int32_t floor, struct errtext *reterr)
{
    char day[CIVIL_DATE_TEXT_MAX];
    require(folder->locked);
    civil_day_print(floor, day);
    return delete_files(folder, ORIGINS_FOLDER, is_earlier_month, day, reterr);
}
