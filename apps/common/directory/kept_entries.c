#include "apps/common/directory/kept_entries.h"

#include <stdlib.h>
#include <strings.h>

#include "apps/formats/bank/sepa.h"
#include "base/require.h"

enum { FILE_VERSION = 1 };

static const char *const PERSONAL[] = {"name", "iban", "mandate", "text"};

static const char *text_of(const json_t *object, const char *name)
{
    const char *text = json_string_value(json_object_get(object, name));
    return text == NULL ? "" : text;
}

err kept_entries_damaged(const struct folder *folder, struct errtext *reterr)
{
    return err_fail(reterr, ERR_CORRUPT,
                    "%s/" KEPT_ENTRIES_FILE
                    " is unreadable, damaged or of a later release; restore it, or "
                    "delete it and import the statements with unbooked entries again",
                    folder->path);
}

err kept_entries_load(const struct folder *folder, json_t **ret, struct errtext *reterr)
{
    char path[PATH_MAX];
    json_t *file =
        folder_find(folder, KEPT_ENTRIES_FILE, path)
            ? json_load_file(path, 0, NULL)
            : json_pack("{s:i,s:[],s:[]}", "version", FILE_VERSION, "statements", "decisions");
    if (json_integer_value(json_object_get(file, "version")) != FILE_VERSION ||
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
    char *text = json_dumps(file, JSON_COMPACT);
    require(text != NULL);
    const err e = folder_put(folder, KEPT_ENTRIES_FILE, bytes_text(text), reterr);
    free(text);
    return e;
}

void kept_entries_each(const json_t *statement, kept_entries_visitor *visit, void *context)
{
    const json_t *entries = json_object_get(statement, "entries");
    for (size_t i = 0; i < json_array_size(entries); i++) {
        const json_t *entry = json_array_get(entries, i);
        const json_t *payments = json_object_get(entry, "payments");
        for (size_t k = 0; k < json_array_size(payments); k++) {
            visit(context, entry, json_array_get(payments, k));
        }
    }
}

static void note_day(void *context, const json_t *entry, json_t *payment)
{
    const char **oldest = context;
    if (*oldest == NULL || strcmp(text_of(entry, "day"), *oldest) < 0) {
        *oldest = text_of(entry, "day");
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

/* ---- one person ---- */

struct search {
    struct index_versions versions;
    json_t *found;
    bool changed;
};

static bool has_her_account(const struct search *s, const json_t *payment)
{
    char iban[COMMITTED_VALUE_SIZE];
    for (size_t i = 0; i < s->versions.count && text_of(payment, "iban")[0] != '\0'; i++) {
        const struct person *p = &s->versions.rows[i].person;
        if (strcmp(committed_value(p, PEOPLE_IBAN, iban), text_of(payment, "iban")) == 0) {
            return true;
        }
    }
    return false;
}

static bool has_her_name(const struct search *s, const json_t *payment)
{
    const char *name = text_of(payment, "name");
    for (size_t i = 0; i < s->versions.count && name[0] != '\0'; i++) {
        const struct person *p = &s->versions.rows[i].person;
        if (strcasecmp(p->cells[PEOPLE_NAME], name) == 0 ||
            strcasecmp(p->cells[PEOPLE_HOLDER], name) == 0) {
            return true;
        }
    }
    return false;
}

bool kept_entries_may_be_hers(struct index_versions versions, const json_t *payment)
{
    const struct search s = {.versions = versions};
    return has_her_account(&s, payment) || has_her_name(&s, payment);
}

/* A name is not enough, because a namesake's payment must not be disclosed. */
static void collect(void *context, const json_t *entry, json_t *payment)
{
    struct search *s = context;
    char amount[SEPA_AMOUNT_SIZE];
    if (!has_her_account(s, payment)) {
        return;
    }
    sepa_amount(json_integer_value(json_object_get(payment, "cents")), amount);
    json_t *one = json_pack("{s:s,s:s+}", "day", text_of(entry, "day"), "amount", amount, " EUR");
    for (size_t i = 0; i < sizeof PERSONAL / sizeof *PERSONAL; i++) {
        json_object_set_new(one, PERSONAL[i], json_string(text_of(payment, PERSONAL[i])));
    }
    json_array_append_new(s->found, one);
}

static void erase(void *context, const json_t *entry, json_t *payment)
{
    struct search *s = context;
    if (!kept_entries_may_be_hers(s->versions, payment)) {
        return;
    }
    for (size_t i = 0; i < sizeof PERSONAL / sizeof *PERSONAL; i++) {
        json_object_del(payment, PERSONAL[i]);
    }
    s->changed = true;
}

err kept_entries_of(const struct folder *folder, struct index_versions versions, json_t *ret,
                    struct errtext *reterr)
{
    json_t *file = NULL;
    TRY(kept_entries_load(folder, &file, reterr));
    visit_all(file, collect, &(struct search){.versions = versions, .found = ret});
    json_decref(file);
    return err_ok();
}

err kept_entries_forget(struct folder *folder, struct index_versions versions,
                        struct errtext *reterr)
{
    json_t *file = NULL;
    struct search s = {.versions = versions};
    TRY(kept_entries_load(folder, &file, reterr));
    visit_all(file, erase, &s);
    const err e = s.changed ? kept_entries_save(folder, file, reterr) : err_ok();
    json_decref(file);
    return e;
}
