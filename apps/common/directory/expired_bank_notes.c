#include "apps/common/directory/expired_bank_notes.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>

#include "apps/common/directory/kept_entries.h"
#include "apps/common/directory/stored_list.h"
#include "base/require.h"
#include "base/scoped.h"
#include "input/json_access.h"

/* ---- kept entries ---- */

static bool is_before(const json_t *dated, int32_t floor)
{
    int32_t day = 0;
    return rules_day_parse(session_text(json_get_text_or_null(dated, "day")), &day) && day < floor;
}

static json_t *payments_of(const json_t *old)
{
    return json_object_get(json_object_get(old, "entry"), "payments");
}

static bool stays(const json_t *old)
{
    return json_get_bool(old, "stays");
}

static json_t *fold_payments(const json_t *entry)
{
    const json_t *payments = json_object_get(entry, "payments");
    json_t *folded = json_array();
    for (size_t i = 0; i < json_array_size(payments); i++) {
        json_array_append_new(folded, bank_identity_fold(json_array_get(payments, i)));
    }
    return folded;
}

err expired_entries_find(struct expired_entries *e)
{
    e->old = json_array();
    TRY(kept_entries_load(e->folder, &e->file, &e->law->session->why));
    const json_t *statements = json_object_get(e->file, "statements");
    for (size_t i = 0; i < json_array_size(statements); i++) {
        const json_t *entries = json_object_get(json_array_get(statements, i), "entries");
        JSON_EACH (entry, entries) {
            if (is_before(entry, e->floor)) {
                json_array_append_new(e->old, json_pack("{sO so s{}}", "entry", entry, "folded",
                                                        fold_payments(entry), "payers"));
            }
        }
    }
    return err_ok();
}

struct payer_search {
    const json_t *old;
    struct list_index *list;
    json_t *people;
};

static void on_person(void *context, const char *party)
{
    const struct payer_search *search = context;
    struct bank_identity identity = bank_identity_new();
    bank_identity_add(&identity, index_versions(search->list, party));
    JSON_EACH (old, search->old) {
        const json_t *folded = json_object_get(old, "folded");
        for (size_t k = 0; k < json_array_size(folded); k++) {
            if (bank_identity_link(&identity, json_array_get(folded, k)) != PAYMENT_NOT_HERS) {
                json_object_set_new(json_object_get(old, "payers"), party, json_true());
                json_object_set_new(search->people, party, json_true());
            }
        }
    }
    bank_identity_done(&identity);
}

static err search_list(const struct expired_entries *e, struct stored_list *list, json_t *people)
{
    TRY(stored_list_open(list));
    if (!list->has_index) {
        TRY(stored_list_refresh(list));
    }
    index_each_person(list->index, on_person, &(struct payer_search){e->old, list->index, people});
    return stored_list_status(list);
}

err expired_entries_find_people(struct expired_entries *e, json_t *people)
{
    json_auto_t *owners = stored_list_owners(e->folder);
    err result = err_ok();
    for (size_t i = 0; i < json_array_size(e->old) && json_array_size(owners) == 0; i++) {
        json_object_set_new(json_array_get(e->old, i), "stays", json_true());
    }
    for (size_t i = 0;
         i < json_array_size(owners) && json_array_size(e->old) > 0 && !failed(result); i++) {
        const char *owner = json_string_value(json_array_get(owners, i));
        struct stored_list list = {.law = e->law,
                                   .folder = e->folder,
                                   .owner = owner,
                                   .header = header_naming(e->law, owner)};
        result = search_list(e, &list, people);
        stored_list_close(&list);
    }
    return result;
}

static bool quotes_any(const json_t *old, json_t *numbers)
{
    for (size_t i = 0; i < json_array_size(payments_of(old)); i++) {
        const json_t *payment = json_array_get(payments_of(old), i);
        const char *text = json_get_text_or_null(payment, "text");
        for (void *at = json_object_iter(numbers); at != NULL && text != NULL;
             at = json_object_iter_next(numbers, at)) {
            if (strcasestr(text, json_object_iter_key(at)) != NULL) {
                return true;
            }
        }
    }
    return false;
}

void expired_entries_spare(struct expired_entries *e, const json_t *held, json_t *numbers)
{
    JSON_EACH (old, e->old) {
        json_t *payers = json_object_get(old, "payers");
        bool is_needed = stays(old) || quotes_any(old, numbers);
        for (void *at = json_object_iter(payers); at != NULL && !is_needed;
             at = json_object_iter_next(payers, at)) {
            is_needed = json_object_get(held, json_object_iter_key(at)) != NULL;
        }
        json_object_set_new(old, "stays", json_boolean(is_needed));
    }
}

size_t expired_entries_count(const struct expired_entries *e)
{
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(e->old); i++) {
        count += !stays(json_array_get(e->old, i));
    }
    return count;
}

/* Whether an entry that stays is this very one, or, for a decision, has its day. */
static bool is_spared(const struct expired_entries *e, const json_t *dated, bool is_decision)
{
    for (size_t i = 0; i < json_array_size(e->old); i++) {
        const json_t *entry = json_object_get(json_array_get(e->old, i), "entry");
        const bool matches =
            is_decision ? json_equal(json_object_get(entry, "day"), json_object_get(dated, "day"))
                        : entry == dated;
        if (matches && stays(json_array_get(e->old, i))) {
            return true;
        }
    }
    return false;
}

/* Returns whether there were any. */
static bool remove_expired(const struct expired_entries *e, json_t *list, bool are_decisions)
{
    const size_t count = json_array_size(list);
    for (size_t i = count; i-- > 0;) {
        const json_t *dated = json_array_get(list, i);
        if (is_before(dated, e->floor) && !is_spared(e, dated, are_decisions)) {
            json_array_remove(list, i);
        }
    }
    return json_array_size(list) < count;
}

err expired_entries_delete(struct expired_entries *e)
{
    require(e->folder->locked);
    json_t *statements = json_object_get(e->file, "statements");
    bool changed = remove_expired(e, json_object_get(e->file, "decisions"), true);
    for (size_t i = json_array_size(statements); i-- > 0;) {
        json_t *entries = json_object_get(json_array_get(statements, i), "entries");
        changed |= remove_expired(e, entries, false);
        if (json_array_size(entries) == 0) {
            json_array_remove(statements, i);
        }
    }
    return changed ? kept_entries_save(e->folder, e->file, &e->law->session->why) : err_ok();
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
