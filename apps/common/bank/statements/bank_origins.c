#include "apps/common/bank/statements/bank_origins.h"

#include <stdlib.h>

#include "apps/common/directory/expired_bank_notes.h"
#include "base/hex.h"
#include "base/scoped.h"
#include "crypto/sha256.h"
#include "input/json_access.h"

enum { DIGEST_BYTES = 4 };

static const char *account_digest(const struct bank_account *a)
{
    uint8_t digest[SHA256_SIZE];
    char *text = arena_new(&a->tables->arena, 2 * DIGEST_BYTES + 1, 1);
    sha256(a->iban, strlen(a->iban), digest);
    hex_encode(bytes_of(digest, DIGEST_BYTES), text);
    return text;
}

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
                      const char *own)
{
    json_auto_t *cache = json_object();
    for (size_t i = 0; i < b->booking_count; i++) {
        struct match_booking *k = &b->bookings[i];
        const json_t *entries = load(cache, folder, file_name(b, k->day));
        const char *stored = json_get_text_or_null(entries, entry_key(b, contract, k->ref));
        if (stored != NULL && k->account != MATCH_THIS_ACCOUNT) {
            k->account = strcmp(stored, own) == 0 ? MATCH_THIS_ACCOUNT : MATCH_OTHER_ACCOUNT;
        }
    }
}

void bank_origins_mark(struct bank_account *a, struct bank_tables *from, const char *contract)
{
    const char *own = account_digest(a);
    struct folder folder = {0};
    for (size_t i = 0; i < a->count; i++) {
        mark_from(&a->tables[i].folder, from, contract, own);
    }
    if (strcmp(contract, from->law.name) != 0 &&
        !failed(folder_locate(from->settings.directory, &from->session, contract, &folder))) {
        mark_from(&folder, from, contract, own);
        folder_close(&folder);
    }
}

static err store(struct bank_account *a, const struct match *m, json_t *files,
                 struct errtext *reterr)
{
    struct bank_tables *b = a->tables;
    const char *own = account_digest(a);
    TRY(folder_lock(&b->folder, reterr));
    for (size_t i = 0; i < m->step_count; i++) {
        const struct match_booking *k = &m->steps[i].booking;
        const char *contract = m->contracts[match_contract_of(m, k->who)].name;
        json_set_text(load(files, &b->folder, file_name(b, k->day)),
                      entry_key(b, contract, match_ledger_ref(m, k->ref)), own);
    }
    for (void *at = json_object_iter(files); at != NULL; at = json_object_iter_next(files, at)) {
        SCOPED_FREE char *text = json_dumps(json_object_iter_value(at), JSON_COMPACT);
        TRY(folder_put(&b->folder, json_object_iter_key(at), session_text(text), reterr));
    }
    return err_ok();
}

void bank_origins_store(struct bank_account *a, const struct match *m)
{
    struct errtext why;
    json_auto_t *files = json_object();
    if (m->step_count > 0 && folder_is_writable(&a->tables->folder) &&
        failed(store(a, m, files, &why))) {
        report_warning("the account of these entries could not be stored: %s", why.text);
    }
}
