#include "clients/c/checkpoint.h"

#include <stdio.h>

#include <jansson.h>

#include "base/hex.h"
#include "clients/c/errors.h"
#include "crypto/keyfile.h"

enum { CHECKPOINT_BYTES_MAX = 4096 };

#define REMEDY "mend it, or remove it to begin anew at from_position"

static bool parse(struct bytes text, uint8_t ret_ledger_id[32], struct watch_place *ret)
{
    const char *id = NULL;
    const char *digest = NULL;
    json_int_t next = 0;
    json_t *root = json_loadb((const char *)text.data, text.size, JSON_REJECT_DUPLICATES, NULL);
    bool good = json_unpack(root, "{s:s,s:I,s:s}", "ledger_id", &id, "next_position", &next,
                            "digest", &digest) == 0 &&
                next >= 0 && !failed(hex_decode(bytes_text(id), ret_ledger_id, 32));
    if (good) {
        *ret = (struct watch_place){.next = (uint64_t)next, .has_digest = digest[0] != '\0'};
        good = !ret->has_digest ||
               !failed(hex_decode(bytes_text(digest), ret->digest, sizeof ret->digest));
    }
    json_decref(root);
    return good;
}

bool checkpoint_load(const char *path, const uint8_t ledger_id[32], struct watch_place *place,
                     struct concordat_error **error)
{
    struct errtext why;
    struct buf text;
    uint8_t id[32];
    buf_init(&text, CHECKPOINT_BYTES_MAX);
    const err e = keyfile_read_public(path, &text, &why);
    if (failed(e)) {
        if (!err_is(e, ERR_NOT_FOUND)) {
            ERROR_SET(error, CONCORDAT_ERROR, REMEDY, "%s", why.text);
        }
    } else if (!parse(buf_bytes(&text), id, place)) {
        ERROR_SET(error, CONCORDAT_ERROR, REMEDY,
                  "%s: no checkpoint: JSON with ledger_id, next_position and digest", path);
    } else if (memcmp(id, ledger_id, sizeof id) != 0) {
        ERROR_SET(error, CONCORDAT_ERROR, "give each ledger a file of its own",
                  "%s: the checkpoint is of another ledger", path);
    }
    buf_done(&text);
    return *error == NULL;
}

bool checkpoint_save(const char *path, const uint8_t ledger_id[32], const struct watch_place *place,
                     struct concordat_error **error)
{
    char id[2 * 32 + 1];
    char digest[2 * 32 + 1];
    char text[256];
    struct errtext why;
    hex_encode(bytes_of(ledger_id, 32), id);
    hex_encode(bytes_of(place->digest, place->has_digest ? sizeof place->digest : 0), digest);
    snprintf(text, sizeof text,
             "{\"ledger_id\": \"%s\", \"next_position\": %llu, \"digest\": \"%s\"}\n", id,
             (unsigned long long)place->next, digest);
    return !failed(keyfile_write_public(path, bytes_text(text), &why)) ||
           ERROR_SET(error, CONCORDAT_ERROR, "keep the checkpoint in a folder that can be written",
                     "%s", why.text);
}
