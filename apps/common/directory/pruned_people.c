#include "apps/common/directory/pruned_people.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/hex.h"
#include "base/limits.h"
#include "base/require.h"
#include "base/scoped.h"
#include "crypto/sha256.h"
#include "input/json_access.h"

enum { FORMAT_VERSION = 1, KEY_SIZE = (2 * SHA256_SIZE) + 1 };

static void key_of(const char *owner, const char *party, char ret[KEY_SIZE])
{
    char both[(2 * NAME_BYTES_MAX) + 2];
    uint8_t hash[SHA256_SIZE];
    (void)snprintf(both, sizeof both, "%.*s %.*s", (int)NAME_BYTES_MAX, owner, (int)NAME_BYTES_MAX,
                   party);
    sha256((const uint8_t *)both, strlen(both), hash);
    hex_encode(bytes_of(hash, sizeof hash), ret);
}

err pruned_people_load(const struct folder *folder, json_t **ret, struct errtext *reterr)
{
    char path[PATH_MAX];
    if (!folder_find(folder, PRUNED_PEOPLE_FILE, path)) {
        *ret = json_object();
        return err_ok();
    }
    json_auto_t *file = json_load_file(path, 0, NULL);
    const bool is_known = json_get_int(file, "version") == FORMAT_VERSION;
    *ret = json_incref(json_object_get(file, "people"));
    return is_known && json_is_object(*ret)
               ? err_ok()
               : err_fail(reterr, ERR_CORRUPT, "%s is unreadable or damaged; restore or delete it",
                          path);
}

bool pruned_people_has(const json_t *loaded, const struct succession *owners, const char *party)
{
    for (size_t i = 0; i < owners->count; i++) {
        char key[KEY_SIZE];
        key_of(owners->parties[i], party, key);
        if (json_object_get(loaded, key) != NULL) {
            return true;
        }
    }
    return false;
}

/* Returns whether anything has changed. */
static bool update(json_t *people, const struct pruned_people *pruned)
{
    const size_t count = json_object_size(people);
    const char *old;
    json_t *entry;
    void *next;
    json_object_foreach_safe(people, next, old, entry)
    {
        if (json_get_int(entry, "day") < pruned->floor) {
            json_object_del(people, old);
        }
    }
    for (size_t i = 0; i < json_array_size(pruned->parties); i++) {
        char key[KEY_SIZE];
        key_of(pruned->owner, json_string_value(json_array_get(pruned->parties, i)), key);
        json_object_set_new(people, key, json_pack("{si}", "day", pruned->today));
    }
    return json_array_size(pruned->parties) > 0 || json_object_size(people) != count;
}

err pruned_people_record(struct folder *folder, const struct pruned_people *pruned,
                         struct errtext *reterr)
{
    json_auto_t *people = NULL;
    err e = pruned_people_load(folder, &people, reterr);
    if (!failed(e) && update(people, pruned)) {
        json_auto_t *file = json_pack("{si sO}", "version", FORMAT_VERSION, "people", people);
        SCOPED_FREE char *text = json_dumps(file, JSON_COMPACT | JSON_SORT_KEYS);
        require(text != NULL);
        e = folder_put(folder, PRUNED_PEOPLE_FILE, bytes_text(text), reterr);
    }
    return e;
}
