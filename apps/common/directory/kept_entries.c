#include "apps/common/directory/kept_entries.h"

#include <stdlib.h>

#include "apps/formats/bank/sepa.h"
#include "base/require.h"
#include "base/scoped.h"
#include "input/json_access.h"

enum { FILE_VERSION = 1 };

static const char *const PERSONAL[] = {"name", "iban", "mandate", "text"};

err kept_entries_damaged(const struct folder *folder, struct errtext *reterr)
{
    return err_fail(reterr, ERR_CORRUPT,
                    "%s/" KEPT_ENTRIES_FILE
                    " is unreadable, damaged or of a later release; restore it, or "
                    "delete it and import the statements with waiting lines again",
                    folder->path);
}

err kept_entries_load(const struct folder *folder, json_t **ret, struct errtext *reterr)
{
    char path[PATH_MAX];
    json_t *file =
        folder_find(folder, KEPT_ENTRIES_FILE, path)
            ? json_load_file(path, 0, NULL)
            : json_pack("{s:i,s:[],s:[]}", "version", FILE_VERSION, "statements", "decisions");
    if (json_get_int(file, "version") != FILE_VERSION ||
        !json_is_array(json_object_get(file, "statements")) ||
        !json_is_array(json_object_get(file, "decisions"))) {
        json_decref(file);
        return kept_entries_damaged(folder, reterr);
    }
    *ret = file;
    return err_ok();
}

err kept_entries_save(struct folder *folder, const json_t *file, struct errtext *reterr)
{
    SCOPED_FREE char *text = json_dumps(file, JSON_COMPACT);
    require(text != NULL);
    return folder_put(folder, KEPT_ENTRIES_FILE, bytes_text(text), reterr);
}

void kept_entries_each(const json_t *statement, kept_entries_visitor *visit, void *context)
{
    const json_t *entries = json_object_get(statement, "entries");
    JSON_EACH (entry, entries) {
        const json_t *payments = json_object_get(entry, "payments");
        for (size_t k = 0; k < json_array_size(payments); k++) {
            visit(context, entry, json_array_get(payments, k));
        }
    }
}

bool kept_entries_waits(const json_t *payment)
{
    return json_array_size(json_object_get(payment, "open")) > 0;
}

bool kept_entries_has_waiting(const json_t *entry)
{
    JSON_EACH (payment, json_object_get(entry, "payments")) {
        if (kept_entries_waits(payment)) {
            return true;
        }
    }
    return false;
}

bool kept_entries_may_be_forgotten(const json_t *entry)
{
    return json_get_bool(entry, "may_be_forgotten");
}

void kept_entries_mark_forgotten(json_t *entry)
{
    json_object_set_new(entry, "may_be_forgotten", json_true());
}

static void note_day(void *context, const json_t *entry, json_t *payment)
{
    const char **oldest = context;
    if (kept_entries_waits(payment) &&
        (*oldest == NULL || strcmp(json_get_text(entry, "day"), *oldest) < 0)) {
        *oldest = json_get_text(entry, "day");
    }
}

static void visit_all(const json_t *file, kept_entries_visitor *visit, void *context)
{
    const json_t *statements = json_object_get(file, "statements");
    for (size_t i = 0; i < json_array_size(statements); i++) {
        kept_entries_each(json_array_get(statements, i), visit, context);
    }
}

const char *kept_entries_oldest(const json_t *file)
{
    const char *oldest = NULL;
    visit_all(file, note_day, (void *)&oldest);
    return oldest;
}

static err visit_file(const struct folder *folder, kept_entries_visitor *visit, void *context,
                      struct errtext *reterr)
{
    json_t *file = NULL;
    TRY(kept_entries_load(folder, &file, reterr));
    visit_all(file, visit, context);
    json_decref(file);
    return err_ok();
}

static void note_account(void *accounts, const json_t *entry, json_t *payment)
{
    json_object_set_new(accounts, json_get_text(payment, "iban"), json_true());
}

err kept_entries_accounts(const struct folder *folder, json_t *ret, struct errtext *reterr)
{
    return visit_file(folder, note_account, ret, reterr);
}

/* ---- one person ---- */

static enum payment_link link_of(const struct bank_identity *identity, const json_t *payment)
{
    json_auto_t *folded = bank_identity_fold(payment);
    const enum payment_link link = bank_identity_link(identity, folded);
    return link;
}

static void collect(void *context, const json_t *entry, json_t *payment)
{
    const struct kept_search *search = context;
    const enum payment_link link = link_of(search->identity, payment);
    json_t *found = link == PAYMENT_HERS ? search->hers : search->doubtful;
    char amount[SEPA_AMOUNT_SIZE];
    if (link == PAYMENT_NOT_HERS || found == NULL) {
        return;
    }
    /* The reference that --assign and --skip take. */
    const json_t *open = json_array_get(json_object_get(payment, "open"), 0);
    const char *ref = json_get_text(open != NULL ? open : entry, "ref");
    sepa_amount(json_get_int(payment, "cents"), amount);
    json_t *one = json_pack("{ss ss ss ss+ ss}", "contract", search->contract, "day",
                            json_get_text(entry, "day"), "ref", ref, "amount", amount, " EUR",
                            "name", json_get_text(payment, "name"));
    for (size_t i = 0; i < sizeof PERSONAL / sizeof *PERSONAL && link == PAYMENT_HERS; i++) {
        json_set_text(one, PERSONAL[i], json_get_text(payment, PERSONAL[i]));
    }
    for (size_t i = 0; i < PAYMENT_ID_COUNT && link == PAYMENT_HERS; i++) {
        json_set_text(one, PAYMENT_IDS[i], json_get_text(payment, PAYMENT_IDS[i]));
    }
    json_array_append_new(found, one);
}

err kept_entries_find(const struct folder *folder, const struct kept_search *search,
                      struct errtext *reterr)
{
    struct kept_search context = *search;
    return visit_file(folder, collect, &context, reterr);
}

struct erasing {
    const struct bank_identity *identity;
    bool changed;
};

static void erase(void *context, const json_t *entry, json_t *payment)
{
    struct erasing *erasing = context;
    if (link_of(erasing->identity, payment) != PAYMENT_HERS) {
        return;
    }
    for (size_t i = 0; i < sizeof PERSONAL / sizeof *PERSONAL; i++) {
        json_object_del(payment, PERSONAL[i]);
    }
    /* Other ids may name an order. And a payment without any may be matched by its amount. */
    for (size_t i = 0; i < PAYMENT_ID_COUNT; i++) {
        if (bank_identity_is_in_id(erasing->identity, json_get_text(payment, PAYMENT_IDS[i]))) {
            json_set_text(payment, PAYMENT_IDS[i], "erased");
        }
    }
    erasing->changed = true;
}

static void mark_doubtful(struct erasing *erasing, const json_t *statement)
{
    JSON_EACH (entry, json_object_get(statement, "entries")) {
        JSON_EACH (payment, json_object_get(entry, "payments")) {
            if (link_of(erasing->identity, payment) != PAYMENT_NOT_HERS) {
                kept_entries_mark_forgotten(entry);
                erasing->changed = true;
            }
        }
    }
}

err kept_entries_forget(struct folder *folder, const struct bank_identity *identity,
                        struct errtext *reterr)
{
    json_t *file = NULL;
    struct erasing erasing = {.identity = identity};
    TRY(kept_entries_load(folder, &file, reterr));
    visit_all(file, erase, &erasing);
    JSON_EACH (statement, json_object_get(file, "statements")) {
        mark_doubtful(&erasing, statement);
    }
    const err e = erasing.changed ? kept_entries_save(folder, file, reterr) : err_ok();
    json_decref(file);
    return e;
}
