#include "clients/c/place.h"

#include "base/limits.h"
#include "clients/c/errors.h"
#include "rules/model/canon.h"

enum { PLACE_BYTES_MAX = 256 << 10 }; /* all keys, with each byte escaped */

static bool is_bare(const char *key)
{
    static const char SIGNS[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.:+-";
    return key[0] != '\0' && key[strspn(key, SIGNS)] == '\0';
}

static void put_bare(const char *name, const char *const keys[], size_t count, struct buf *out)
{
    buf_put_text(out, name);
    for (size_t i = 0; i < count; i++) {
        buf_printf(out, "%s%s%s", i == 0 ? "[" : ",", keys[i], i + 1 == count ? "]" : "");
    }
}

static void put_json(const char *name, const char *const keys[], size_t count, struct buf *out)
{
    buf_put_text(out, "[");
    canon_put_string(out, bytes_text(name));
    for (size_t i = 0; i < count; i++) {
        buf_put_text(out, ",");
        canon_put_string(out, bytes_text(keys[i]));
    }
    buf_put_text(out, "]");
}

bool place_of(const char *name, const char *const *const lists[2], struct arena *a,
              struct bytes *ret, struct concordat_error **error)
{
    const char *keys[RULES_KEYS_MAX];
    size_t count = 0;
    bool bare = true;
    struct buf place;
    if (!error_unless_text(error, name, "the name of the table or family")) {
        return false;
    }
    for (size_t i = 0; i < 2; i++) {
        for (const char *const *key = lists[i]; key != NULL && *key != NULL; key++) {
            if (count == RULES_KEYS_MAX) {
                return ERROR_MISUSE(error, "a list of at most %d keys ends with NULL",
                                    RULES_KEYS_MAX);
            }
            if (!error_unless_text(error, *key, "a key")) {
                return false;
            }
            bare = bare && is_bare(*key);
            keys[count++] = *key;
        }
    }
    buf_init_in(&place, a, PLACE_BYTES_MAX);
    (bare ? put_bare : put_json)(name, keys, count, &place);
    *ret = buf_bytes(&place);
    return !place.overflow || ERROR_MISUSE(error, "the keys are too long");
}
