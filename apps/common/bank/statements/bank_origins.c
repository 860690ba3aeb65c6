#include "apps/common/bank/statements/bank_origins.h"

#include <stdlib.h>

#include "apps/common/directory/expired_bank_notes.h"
#include "input/json_access.h"

static const char *file_name(struct bank_tables *b, int32_t day)
{
    return arena_printf(&b->arena, ORIGINS_FOLDER "%.7s.json", bank_tables_day(b, day));
}

static const char *entry_key(struct bank_tables *b, const char *contract, const char *ref)
{
    return arena_printf(&b->arena, "%s/%.*s", contract, (int)strcspn(ref, "#"), ref);
}

/* The entries of one file, which `cache` owns. */
static json_t *load(json_t *cache, const struct folder *folder, const char *name)
{
    char path[PATH_MAX];
    json_t *entries = json_object_get(cache, name);
    if (entries == NULL) {
        entries = json_object();
        json_object_set_new(cache, name, entries);
        if (folder_find(folder, name, path) &&
            json_object_update_new(entries, json_load_file(path, 0, NULL)) != 0) {
            report_warning("%s is unreadable or damaged, and is ignored", path);
        }
    }
    return entries;
}

static void mark_from(const struct folder *folder, struct bank_tables *b, const char *contract,
                      const char *own, int32_t since)
{
    json_auto_t *cache = json_object();
    for (size_t i = 0; i < b->booking_count; i++) {
        struct match_booking *k = &b->bookings[i];
        const json_t *entries = k->day < since ? NULL : load(cache, folder, file_name(b, k->day));
        const char *stored = json_object_size(entries) == 0
                                 ? NULL
                                 : json_get_text_or_null(entries, entry_key(b, contract, k->ref));
        if (stored != NULL && k->account != MATCH_THIS_ACCOUNT) {
            k->account = strcmp(stored, own) == 0 ? MATCH_THIS_ACCOUNT : MATCH_OTHER_ACCOUNT;
        }
    }
}

void bank_origins_mark(struct bank_account *a, struct bank_tables *from, const char *contract,
                       int32_t since)
{
    const char *own = a->own->id;
    struct folder folder = {0};
    for (size_t i = 0; i < a->count; i++) {
        mark_from(&a->tables[i].folder, from, contract, own, since);
    }
    if (strcmp(contract, from->law.name) != 0 &&
        !failed(folder_locate(from->settings.directory, &from->session, contract, &folder))) {
        mark_from(&folder, from, contract, own, since);
        folder_close(&folder);
    }
}
