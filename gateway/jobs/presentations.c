#include "gateway/jobs/presentations.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <jansson.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/utf8.h"
#include "crypto/keyfile.h"
#include "gateway/http/limits.h"

#define SUFFIX ".ui.json"

static int is_presentation(const struct dirent *entry)
{
    return fnmatch("*" SUFFIX, entry->d_name, FNM_PERIOD) == 0;
}

static bool is_name_list(const json_t *list)
{
    size_t i = 0;
    while (json_is_string(json_array_get(list, i))) {
        i++;
    }
    return i > 0 && i == json_array_size(list);
}

static bool is_translation(json_t *texts)
{
    void *at = json_object_iter(texts);
    while (at != NULL && json_is_string(json_object_iter_value(at))) {
        at = json_object_iter_next(texts, at);
    }
    return at == NULL && json_is_object(texts);
}

static err check_texts(const char *name, json_t *section, struct errtext *reterr)
{
    if (section != NULL && !json_is_object(section)) {
        return err_fail(reterr, ERR_INVALID, "%s: expected an object", name);
    }
    for (void *at = json_object_iter(section); at != NULL;
         at = json_object_iter_next(section, at)) {
        if (!is_translation(json_object_iter_value(at))) {
            return err_fail(reterr, ERR_INVALID,
                            "%s: '%s': expected texts by language, as in {\"de\": \"Text\"}", name,
                            json_object_iter_key(at));
        }
    }
    return err_ok();
}

static err check(json_t *file, struct errtext *reterr)
{
    json_t *events = NULL;
    json_t *contracts = NULL;
    json_t *labels = NULL;
    json_t *phrases = NULL;
    json_t *view = NULL;
    json_t *tasks = NULL;
    json_t *person = NULL;
    json_t *admit = NULL;
    const char *staff = NULL;
    json_error_t error;
    if (json_unpack_ex(file, &error, JSON_STRICT, "{s{s?o s?o} s?o s?o s?o s?o s?o s?o s?s}",
                       "match", "events", &events, "contracts", &contracts, "labels", &labels,
                       "phrases", &phrases, "view", &view, "tasks", &tasks, "person", &person,
                       "admit", &admit, "staff", &staff) != 0) {
        return err_fail(reterr, ERR_INVALID,
                        "%s; the keys are match, labels, phrases, view, tasks, person, admit and "
                        "staff",
                        error.text);
    }
    if ((events != NULL && contracts != NULL) ||
        !is_name_list(events != NULL ? events : contracts)) {
        return err_fail(reterr, ERR_INVALID, "match: expected a list of events or of contracts");
    }
    /* The web UI checks the sections, because that needs the contract's schema. */
    if (view != NULL && !json_is_array(view)) {
        return err_fail(reterr, ERR_INVALID, "view: expected a list of sections");
    }
    if (person != NULL && !json_is_array(person)) {
        return err_fail(reterr, ERR_INVALID, "person: expected a list of sections");
    }
    if (admit != NULL && !json_is_object(admit)) {
        return err_fail(reterr, ERR_INVALID, "admit: expected an object");
    }
    if (tasks != NULL && !json_is_array(tasks)) {
        return err_fail(reterr, ERR_INVALID, "tasks: expected a list");
    }
    TRY(check_texts("labels", labels, reterr));
    return check_texts("phrases", phrases, reterr);
}

static err add_text(struct bytes text, const char *name, bool local, struct buf *out,
                    struct errtext *reterr)
{
    text = utf8_without_mark(text);
    json_error_t error;
    json_t *file = json_loadb((const char *)text.data, text.size, JSON_REJECT_DUPLICATES, &error);
    const err e = file == NULL
                      ? err_fail(reterr, ERR_INVALID, "line %d: %s", error.line, error.text)
                      : check(file, reterr);
    if (!failed(e)) {
        json_object_set_new(file, "name", json_stringn(name, strlen(name) - strlen(SUFFIX)));
        json_object_set_new(file, "local", json_boolean(local));
        char *compact = json_dumps(file, JSON_COMPACT);
        buf_put_text(out, out->data[out->size - 1] == '[' ? "" : ",");
        buf_put_text(out, compact);
        free(compact);
    }
    json_decref(file);
    return e;
}

static err add_file(const char *folder, const char *name, bool local, struct buf *out,
                    struct errtext *reterr)
{
    char path[PATH_MAX];
    struct buf text;
    (void)snprintf(path, sizeof path, "%s/%s", folder, name);
    buf_init(&text, SITE_FILE_BYTES_MAX);
    err e = keyfile_read_public(path, &text, reterr);
    if (!failed(e)) {
        e = add_text(buf_bytes(&text), name, local, out, reterr);
        e = failed(e) ? err_wrapf(reterr, e, "%s", path) : e;
    }
    buf_done(&text);
    return e;
}

static err add_folder(const char *folder, bool local, struct buf *out, struct errtext *reterr)
{
    struct dirent **entries = NULL;
    const int count = scandir(folder, &entries, is_presentation, alphasort);
    err e = count < 0 ? err_fail(reterr, ERR_IO, "%s: %s", folder, strerror(errno)) : err_ok();
    for (int i = 0; i < count; i++) {
        e = failed(e) ? e : add_file(folder, entries[i]->d_name, local, out, reterr);
        free(entries[i]);
    }
    free((void *)entries);
    return e;
}

err presentations_join(const char *delivered, const char *local, struct buf *out,
                       struct errtext *reterr)
{
    buf_put_u8(out, '[');
    TRY(delivered == NULL ? err_ok() : add_folder(delivered, false, out, reterr));
    TRY(local == NULL ? err_ok() : add_folder(local, true, out, reterr));
    buf_put_u8(out, ']');
    return out->overflow ? err_fail(reterr, ERR_LIMIT, "the presentation files exceed %d MiB",
                                    SITE_FILE_BYTES_MAX >> 20)
                         : err_ok();
}

/* Leaves each key its text in that language, or else the English one, as the pages do. */
static void keep_language(json_t *section, const char *language)
{
    for (void *at = json_object_iter(section); at != NULL;
         at = json_object_iter_next(section, at)) {
        const json_t *texts = json_object_iter_value(at);
        const char *kept = json_object_get(texts, language) != NULL ? language : "en";
        json_object_iter_set_new(section, at,
                                 json_pack("{sO*}", kept, json_object_get(texts, kept)));
    }
}

static void put_and_free(json_t *files, struct buf *out)
{
    char *compact = json_dumps(files, JSON_COMPACT);
    buf_put_text(out, compact != NULL ? compact : "[]");
    free(compact);
    json_decref(files);
}

void presentations_in_language(struct bytes joined, const char *language, struct buf *out)
{
    json_t *files = json_loadb((const char *)joined.data, joined.size, 0, NULL);
    for (size_t i = 0; i < json_array_size(files); i++) {
        keep_language(json_object_get(json_array_get(files, i), "labels"), language);
        keep_language(json_object_get(json_array_get(files, i), "phrases"), language);
    }
    put_and_free(files, out);
}

void presentations_in_brief(struct bytes joined, struct buf *out)
{
    json_t *files = json_loadb((const char *)joined.data, joined.size, 0, NULL);
    for (size_t i = 0; i < json_array_size(files); i++) {
        json_t *file = json_array_get(files, i);
        if (json_is_false(json_object_get(file, "local"))) {
            json_object_del(file, "phrases");
        }
    }
    put_and_free(files, out);
}
