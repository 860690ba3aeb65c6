#include "apps/common/directory/expired_documents.h"

#include <stdlib.h>

#include "base/limits.h"
#include "base/name.h"
#include "input/json_access.h"

static bool ends_with_recipient(const json_t *document)
{
    const char *number = json_get_text(document, "number");
    const char *who = json_get_text(document, "who");
    if (strlen(number) <= strlen(who)) {
        return false;
    }
    const char *suffix = number + strlen(number) - strlen(who);
    return suffix[-1] == '-' && strcmp(suffix, who) == 0;
}

err expired_documents_begin(struct archive *archive, int32_t floor, struct expired_documents *ret)
{
    *ret = (struct expired_documents){.by_recipient = json_object(), .needed = json_object()};
    TRY(archive_list_before(archive, floor, &ret->old));
    JSON_EACH (document, ret->old) {
        const char *who = json_get_text(document, "who");
        if (!ends_with_recipient(document)) {
            continue;
        }
        if (json_object_get(ret->by_recipient, who) == NULL) {
            json_object_set_new(ret->by_recipient, who, json_array());
        }
        json_array_append(json_object_get(ret->by_recipient, who), document);
    }
    return err_ok();
}

void expired_documents_done(struct expired_documents *d)
{
    json_decref(d->old);
    json_decref(d->by_recipient);
    json_decref(d->needed);
    *d = (struct expired_documents){0};
}

/* ---- rows ---- */

static bool has_start_of(const json_t *texts, const char *number)
{
    for (size_t size = strlen(number); size > 0; size--) {
        if (strchr("-/._ ", number[size]) != NULL &&
            json_object_getn(texts, number, size) != NULL) {
            return true;
        }
    }
    return false;
}

/* An advice's facts begin with "payout=7", and the rows of that payout have such a column. They may
 * outlast the bank order, and a payout that was set off in full has none. */
static bool has_first_fact(const struct table_row *row, const char *facts)
{
    char column[NAME_BYTES_MAX + 1] = "";
    const size_t size = strcspn(facts, "=");
    if (facts[size] == '\0' || size >= sizeof column) {
        return false;
    }
    memcpy(column, facts, size);
    struct table_row copy = *row; /* which takes the fault, if the row lacks that column */
    return field_int(&copy, column) == strtoll(facts + size + 1, NULL, 10) && copy.fault == NULL;
}

void expired_documents_see(void *documents, struct table_row *row, json_t *its_texts)
{
    const struct expired_documents *d = documents;
    for (void *at = json_object_iter(its_texts); at != NULL;
         at = json_object_iter_next(its_texts, at)) {
        const json_t *hers = json_object_get(d->by_recipient, json_object_iter_key(at));
        JSON_EACH (document, hers) {
            if (has_start_of(its_texts, json_get_text(document, "number")) ||
                has_first_fact(row, json_get_text(document, "facts"))) {
                json_object_set_new(d->needed, json_get_text(document, "key"), json_true());
            }
        }
    }
}

static bool is_needed(const struct expired_documents *d, const json_t *texts,
                      const json_t *document)
{
    const char *number = json_get_text(document, "number");
    if (!ends_with_recipient(document)) {
        return has_start_of(texts, number);
    }
    return json_object_get(texts, number) != NULL ||
           json_object_get(d->needed, json_get_text(document, "key")) != NULL;
}

void expired_documents_list(const struct expired_documents *d, const json_t *texts, json_t *ret)
{
    for (size_t i = 0; i < json_array_size(d->old); i++) {
        if (!is_needed(d, texts, json_array_get(d->old, i))) {
            json_array_append(ret, json_array_get(d->old, i));
        }
    }
}

/* ---- people ---- */

static void add_if_listed(struct list_index *list, const char *text, json_t *people)
{
    if (text != NULL && name_party_valid(bytes_text(text)) &&
        index_versions(list, text).count > 0) {
        json_object_set_new(people, text, json_true());
    }
}

static void add_named(struct list_index *list, json_t *value, json_t *people)
{
    add_if_listed(list, json_string_value(value), people);
    for (size_t i = 0; i < json_array_size(value); i++) {
        add_named(list, json_array_get(value, i), people);
    }
    for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at)) {
        add_if_listed(list, json_object_iter_key(at), people);
        add_named(list, json_object_iter_value(at), people);
    }
}

err expired_documents_find_people(struct archive *archive, struct list_index *list,
                                  const json_t *document, json_t *people)
{
    json_t *details = NULL;
    TRY(archive_read_details(archive, document, &details));
    json_object_set_new(people, json_get_text(document, "who"), json_true());
    add_named(list, details, people);
    json_decref(details);
    return err_ok();
}
