#include "clients/c/checkpoint.h"

#include <stdio.h>

#include <jansson.h>

#include "base/hex.h"
#include "clients/c/errors.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"

enum { CHECKPOINT_BYTES_MAX = 4096, FILTER_BYTES_MAX = 1 << 20 };

#define REMEDY "fix it, or remove it to start again at from_position"

void checkpoint_filter(const struct watch_request *q, uint8_t ret[32])
{
    struct buf lines;
    buf_init(&lines, FILTER_BYTES_MAX);
    for (size_t i = 0; i < q->action_count; i++) {
        if (i == 0 || !bytes_equal(q->actions[i - 1], q->actions[i])) {
            buf_printf(&lines, "action %.*s\n", (int)q->actions[i].size,
                       (const char *)q->actions[i].data);
        }
    }
    if (q->contract.size > 0) {
        buf_printf(&lines, "contract %.*s\n", (int)q->contract.size,
                   (const char *)q->contract.data);
    }
    sha256(lines.data, lines.size, ret);
    buf_done(&lines);
}

static bool parse(struct bytes text, uint8_t ret_ledger_id[32], struct watch_place *ret)
{
    const char *id = NULL;
    const char *digest = NULL;
    const char *filter = NULL;
    json_int_t next = 0;
    json_t *root = json_loadb((const char *)text.data, text.size, JSON_REJECT_DUPLICATES, NULL);
    bool good = json_unpack(root, "{s:s,s:I,s:s,s?s}", "ledger_id", &id, "next_position", &next,
                            "digest", &digest, "filter", &filter) == 0 &&
                (filter == NULL || !failed(hex_decode(bytes_text(filter), ret->filter, 32))) &&
                next >= 0 && !failed(hex_decode(bytes_text(id), ret_ledger_id, 32));
    if (good) {
        ret->next = (uint64_t)next;
        ret->has_digest = digest[0] != '\0';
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
    char filter[2 * 32 + 1];
    char text[384];
    struct errtext why;
    hex_encode(bytes_of(ledger_id, 32), id);
    hex_encode(bytes_of(place->digest, place->has_digest ? sizeof place->digest : 0), digest);
    hex_encode(bytes_of(place->filter, sizeof place->filter), filter);
    snprintf(text, sizeof text,
             "{\"ledger_id\": \"%s\", \"next_position\": %llu, \"digest\": \"%s\", "
             "\"filter\": \"%s\"}\n",
             id, (unsigned long long)place->next, digest, filter);
    return !failed(keyfile_write_public(path, bytes_text(text), &why)) ||
           ERROR_SET(error, CONCORDAT_ERROR, "keep the checkpoint in a folder that can be written",
                     "%s", why.text);
}
