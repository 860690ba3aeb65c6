#include "storage/verified_backup.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hex.h"
#include "base/require.h"
#include "storage/smallfile.h"

#define PROVED_FILE "proved"
enum {
    PROVED_BYTES_MAX = 128,
    ID_BYTES = 8, /* commands, also of release 0.4, refuse a folder with a name of 40 bytes */
    NAME_SIZE = sizeof PROVED_FILE + (2 * ID_BYTES) + 1,
    PATH_SIZE = 4096 + NAME_SIZE,
};

static const char HEAD[] = "concordat-proved 1";

static void proved_encode(const struct verified_backup *p, struct buf *ret)
{
    require(p != NULL);
    buf_printf(ret, "%s %" PRIu64 " %" PRIu64 " %" PRIu64, HEAD, p->at_ns, p->height, p->records);
    if (p->epoch > 1) {
        buf_printf(ret, " %" PRIu64, p->epoch);
    }
    buf_put_u8(ret, '\n');
}

/* " 42" at *at, which moves behind it. */
static bool number_read(const char **at, uint64_t *ret)
{
    char *end = NULL;
    if ((*at)[0] != ' ' || (*at)[1] < '0' || (*at)[1] > '9') {
        return false;
    }
    *ret = strtoull(*at + 1, &end, 10);
    *at = end;
    return true;
}

static err proved_decode(struct bytes text, struct verified_backup *ret)
{
    char line[PROVED_BYTES_MAX + 1];
    struct verified_backup p = {.epoch = 1};
    if (text.size > PROVED_BYTES_MAX || !bytes_has_prefix(text, bytes_text(HEAD))) {
        return (err){ERR_INVALID};
    }
    snprintf(line, sizeof line, "%.*s", (int)text.size, (const char *)text.data);
    const char *at = line + strlen(HEAD);
    bool whole = number_read(&at, &p.at_ns) && number_read(&at, &p.height) &&
                 number_read(&at, &p.records) && (*at != ' ' || number_read(&at, &p.epoch)) &&
                 strcmp(at, "\n") == 0;
    if (!whole || p.at_ns == 0) {
        return (err){ERR_INVALID};
    }
    *ret = p;
    return err_ok();
}

static void name_note(const uint8_t ledger_id[32], char ret[NAME_SIZE])
{
    memcpy(ret, PROVED_FILE ".", sizeof PROVED_FILE);
    hex_encode(bytes_of(ledger_id, ID_BYTES), ret + sizeof PROVED_FILE);
}

static void find_ledger_note(void *found, const char *name)
{
    *(bool *)found |=
        strlen(name) == NAME_SIZE - 1 && strncmp(name, PROVED_FILE ".", sizeof PROVED_FILE) == 0;
}

struct verified_backup verified_backup_read(const char *folder, const uint8_t ledger_id[32])
{
    const struct fileops files = fileops_system();
    struct verified_backup p = {0};
    char name[NAME_SIZE];
    char path[PATH_SIZE];
    struct buf text;
    name_note(ledger_id, name);
    snprintf(path, sizeof path, "%s/%s", folder, name);
    buf_init(&text, PROVED_BYTES_MAX);
    err e = smallfile_read(&files, path, &text, NULL);
    bool has_ledger_notes = false;
    if (err_is(e, ERR_NOT_FOUND)) {
        (void)files.list(files.ctx, folder, &has_ledger_notes, find_ledger_note);
        snprintf(path, sizeof path, "%s/" PROVED_FILE, folder);
        e = has_ledger_notes ? e : smallfile_read(&files, path, &text, NULL);
    }
    e = failed(e) ? e : proved_decode(buf_bytes(&text), &p);
    buf_done(&text);
    return failed(e) ? (struct verified_backup){0} : p;
}

err verified_backup_write(const char *folder, const uint8_t ledger_id[32],
                          const struct verified_backup *p, struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    char name[NAME_SIZE];
    struct buf text;
    name_note(ledger_id, name);
    buf_init(&text, PROVED_BYTES_MAX);
    proved_encode(p, &text);
    err e = smallfile_write(&files, folder, name, buf_bytes(&text), reterr);
    e = failed(e) ? e : smallfile_write(&files, folder, PROVED_FILE, buf_bytes(&text), reterr);
    buf_done(&text);
    return e;
}
