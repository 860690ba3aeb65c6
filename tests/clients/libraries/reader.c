/* reader PROFILE JOB: does one read for library_reads.py and prints the result as JSON. */
#include <jansson.h>

#include "base/hex.h"
#include "base/require.h"
#include "clients/c/concordat.h"

enum { ACTIONS_MAX = 8, TIMEOUT_MS = 120000 };

static struct concordat_error *error;

static const char *text(const json_t *job, const char *name)
{
    return json_string_value(json_object_get(job, name));
}

static json_t *request_json(struct concordat_watch *w, const struct concordat_entry *e)
{
    char id[2 * CONCORDAT_ID_SIZE + 1];
    const char *named = concordat_watch_named_effects(w, &error);
    hex_encode(bytes_of(e->request_id, e->request_id == NULL ? 0 : CONCORDAT_ID_SIZE), id);
    return json_pack("{s:s,s:s,s:o,s:b,s:b,s:o?}", "party", e->party, "request_id", id, "args",
                     json_loads(e->args, 0, NULL), "request_sifted", e->request_sifted, "erased",
                     e->erased, "named_effects", json_loads(named, 0, NULL));
}

/* The position in the cursor file; NULL without one. */
static json_t *saved_json(const char *checkpoint)
{
    json_t *file = json_load_file(checkpoint, 0, NULL);
    json_t *position = json_incref(json_object_get(file, "next_position"));
    json_decref(file);
    return position;
}

static json_t *read_watch(struct concordat_ledger *l, const json_t *job)
{
    const char *actions[ACTIONS_MAX + 1] = {NULL};
    uint8_t digest[CONCORDAT_HASH_SIZE];
    const char *given = text(job, "digest");
    require(given == NULL || !failed(hex_decode(bytes_text(given), digest, sizeof digest)));
    for (size_t i = 0; i < ACTIONS_MAX; i++) {
        actions[i] = json_string_value(json_array_get(json_object_get(job, "actions"), i));
    }
    const struct concordat_watch_options o = {
        .contract = text(job, "contract"),
        .actions = actions,
        .from_position = (uint64_t)json_integer_value(json_object_get(job, "position")),
        .checkpoint = text(job, "checkpoint"),
        .checkpoint_every = (size_t)json_integer_value(json_object_get(job, "every")),
        .until_now = true,
        .skip_pruned = json_is_true(json_object_get(job, "skip_pruned")),
        .digest = given == NULL ? NULL : digest};
    struct concordat_watch *w = concordat_watch_new(l, &o, &error);
    json_t *entries = json_array();
    for (const struct concordat_entry *e; (e = concordat_watch_next(w, -1, &error)) != NULL;) {
        char hex[2 * CONCORDAT_HASH_SIZE + 1];
        hex_encode(bytes_of(e->record->digest, CONCORDAT_HASH_SIZE), hex);
        json_t *entry =
            json_pack("{s:b,s:I,s:s,s:o?,s:o?}", "sifted", e->sifted, "position",
                      (json_int_t)e->record->position, "digest", hex, "effects",
                      json_loads(e->effects, 0, NULL), "saved", saved_json(o.checkpoint));
        json_object_update_new(entry, request_json(w, e));
        json_array_append_new(entries, entry);
    }
    json_t *result = json_pack("{s:o,s:b,s:s?}", "entries", entries, "sifted",
                               concordat_watch_sifted(w), "warning", concordat_watch_warning(w));
    concordat_watch_free(w);
    return result;
}

static json_t *read_rows(struct concordat_ledger *l, const json_t *job)
{
    const struct concordat_rows_options o = {.page_size = 1};
    struct concordat_rows *rows =
        concordat_rows_new(l, text(job, "contract"), text(job, "table"), NULL, &o, &error);
    int count = 0;
    while (concordat_rows_next(rows, &error) != NULL) {
        count++;
    }
    json_t *result = json_pack("{s:i,s:b}", "count", count, "sifted", concordat_rows_sifted(rows));
    concordat_rows_free(rows);
    return result;
}

int main(int argc, char **argv)
{
    require(argc == 3);
    json_t *job = json_loads(argv[2], 0, NULL);
    struct concordat_ledger *l = concordat_open(argv[1], NULL, &error);
    concordat_set_timeout(l, TIMEOUT_MS);
    json_t *result = text(job, "table") != NULL ? read_rows(l, job) : read_watch(l, job);
    if (error != NULL) {
        json_object_set_new(result, "error",
                            json_string(error->reason[0] != '\0' ? error->reason : error->name));
        json_object_set_new(result, "text", json_string(error->message));
    }
    require(json_dumpf(result, stdout, 0) == 0);
    json_decref(result);
    json_decref(job);
    concordat_error_clear(&error);
    concordat_close(l);
    return 0;
}
