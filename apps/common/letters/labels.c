#include "apps/common/letters/labels.h"

#include "base/scoped.h"
#include "base/utf8.h"
#include "cli/template/modules.h"
#include "crypto/keyfile.h"
#include "input/json_access.h"
#include "input/plain_text.h"
#include "rules/explain/placeholders.h"
#include "rules/model/program.h"

enum { FILE_BYTES_MAX = 16 << 20 };

/* "EVENT" or "EVENT.ARGUMENT". */
static bool declares(const struct rules_program *program, const char *name)
{
    const size_t size = strcspn(name, ".");
    const struct event *event = program_event(program, bytes_of(name, size));
    for (uint32_t i = 0; event != NULL && name[size] == '.' && i < event->arg_count; i++) {
        if (bytes_equal(event->args[i].name, bytes_text(name + size + 1))) {
            return true;
        }
    }
    return event != NULL && name[size] == '\0';
}

static const char *text_at(const json_t *list, size_t index)
{
    const char *text = json_string_value(json_array_get(list, index));
    return text == NULL ? "" : text;
}

/* The higher, the earlier its labels apply; 0: it does not match. */
static size_t rank_of(const json_t *file, const struct rules_program *program)
{
    const json_t *contracts = json_object_get(json_object_get(file, "match"), "contracts");
    const json_t *events = json_object_get(json_object_get(file, "match"), "events");
    for (size_t i = 0; i < json_array_size(contracts); i++) {
        if (bytes_equal(bytes_text(text_at(contracts, i)), program->facts.contract)) {
            return SIZE_MAX;
        }
    }
    for (size_t i = 0; i < json_array_size(events); i++) {
        if (!declares(program, text_at(events, i))) {
            return 0;
        }
    }
    return json_array_size(events);
}

static void merge_matching(json_t *files, const struct rules_program *program, struct labels *ret)
{
    for (;;) {
        size_t best = 0;
        for (size_t i = 1; i < json_array_size(files); i++) {
            if (rank_of(json_array_get(files, i), program) >
                rank_of(json_array_get(files, best), program)) {
                best = i;
            }
        }
        if (rank_of(json_array_get(files, best), program) == 0) {
            return;
        }
        const json_t *file = json_array_get(files, best);
        json_object_update_missing(ret->by_key, json_object_get(file, "labels"));
        json_object_update_missing(ret->phrases, json_object_get(file, "phrases"));
        json_array_remove(files, best);
    }
}

static err parse(const char *path, struct bytes text, const struct rules_program *program,
                 struct labels *ret, struct errtext *reterr)
{
    text = utf8_without_mark(text);
    json_error_t error;
    json_t *file = json_loadb((const char *)text.data, text.size, JSON_REJECT_DUPLICATES, &error);
    if (file == NULL) {
        return err_fail(reterr, ERR_INVALID, "%s: line %d: %s", path, error.line, error.text);
    }
    const bool is_foreign = json_is_object(file) && rank_of(file, program) == 0;
    json_auto_t *files = json_is_array(file) ? file : json_pack("[o]", file);
    if (ret->by_key == NULL) {
        *ret = (struct labels){json_object(), json_object()};
    }
    merge_matching(files, program, ret);
    return is_foreign
               ? err_fail(reterr, ERR_INVALID, "%s: its `match` does not fit this contract", path)
               : err_ok();
}

err labels_read(const char *path, const struct rules_program *program, struct labels *ret,
                struct errtext *reterr)
{
    *ret = (struct labels){NULL, NULL};
    if (path == NULL) {
        return err_ok();
    }
    SCOPED(buf) text = buf_empty(FILE_BYTES_MAX);
    TRY(keyfile_read_public(path, &text, reterr));
    return parse(path, buf_bytes(&text), program, ret, reterr);
}

err labels_read_with_delivered(const char *path, const struct rules_program *program,
                               struct labels *ret, struct errtext *reterr)
{
    const err e = labels_read(path, program, ret, reterr);
    const bool was_parsed = ret->by_key != NULL;
    return failed(e) && !was_parsed ? e : parse("delivered", TRANSLATIONS, program, ret, reterr);
}

const char *labels_phrase(const struct labels *labels, const struct locale *locale,
                          const char *source)
{
    const json_t *texts = json_object_get(labels->phrases, source);
    const char *text = json_get_text_or_null(texts, locale_tag(locale));
    if (text == NULL) {
        text = json_get_text_or_null(texts, "en");
    }
    return text != NULL ? text : source;
}

const char *labels_phrase_filled(const struct labels *labels, const struct locale *locale,
                                 struct bytes source, const struct rules_program *program,
                                 int32_t day)
{
    const char *phrase = labels_phrase(labels, locale, arena_text(locale->arena, source));
    return plain_text(locale->arena, rules_filled(bytes_text(phrase), program, day,
                                                  locale->language, locale->arena));
}

const char *labels_find(const struct labels *labels, const struct locale *locale, const char *key)
{
    json_t *texts = json_object_get(labels->by_key, key);
    const json_t *text = json_object_get(texts, locale_tag(locale));
    if (text == NULL) {
        text = json_object_get(texts, "en");
    }
    return json_string_value(text != NULL ? text : json_object_iter_value(json_object_iter(texts)));
}

void labels_done(struct labels *labels)
{
    json_decref(labels->by_key);
    json_decref(labels->phrases);
    *labels = (struct labels){NULL, NULL};
}
