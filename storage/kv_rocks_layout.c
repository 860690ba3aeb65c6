/* The storage format version (layout) of a store is marked by an empty column family named after
 * it. RocksDB refuses to open a store with a family that the caller does not list. So every release
 * that does not know the layout, including the first, stops before it could mistake the data for
 * damage. */
#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/require.h"
#include "storage/kv_rocks.h"

const char *kv_rocks_mark(uint32_t layout)
{
    static const char *const MARKS[KV_LAYOUT_LAST + 1] = {[2] = "layout_2", [3] = "layout_3"};
    require(layout >= KV_LAYOUT_FIRST);
    require(layout <= KV_LAYOUT_LAST);
    return MARKS[layout];
}

/* RocksDB makes a new store where CURRENT is missing, and removes what lies about. Files that only
 * a store has say that there was one. The first MANIFEST does not: it is written before CURRENT,
 * and replaced before the store takes any data. */
static err check_head(const char *dir, bool *ret_there, struct errtext *reterr)
{
    DIR *d = opendir(dir);
    if (d == NULL) {
        return err_fail(reterr, ERR_IO, "open %s: %s", dir, strerror(errno));
    }
    bool head = false;
    bool body = false;
    for (const struct dirent *e = readdir(d); e != NULL; e = readdir(d)) {
        head = head || strcmp(e->d_name, "CURRENT") == 0;
        const bool later_manifest =
            strncmp(e->d_name, "MANIFEST-", 9) == 0 && strcmp(e->d_name, "MANIFEST-000001") != 0;
        body = body || later_manifest || strstr(e->d_name, ".sst") != NULL;
    }
    closedir(d);
    *ret_there = head;
    return head || !body ? err_ok() : err_fail(reterr, ERR_CORRUPT, "%s/CURRENT is missing", dir);
}

/* Whether the options, or RocksDB itself, know a family of this name. */
static bool is_known(const struct kv_options *o, const char *name)
{
    bool known = strcmp(name, "default") == 0;
    for (size_t i = 0; i < o->families_count && !known; i++) {
        known = strcmp(name, o->families[i].name) == 0;
    }
    return known;
}

/* The layout that a family marks; 0: none. */
static uint32_t layout_of(const char *name)
{
    uint32_t layout = KV_LAYOUT_FIRST + 1;
    while (layout <= KV_LAYOUT_LAST && strcmp(name, kv_rocks_mark(layout)) != 0) {
        layout++;
    }
    return layout <= KV_LAYOUT_LAST ? layout : 0;
}

static err judge(const char *dir, const struct kv_options *o, char *const *names, size_t count,
                 uint32_t *ret, struct errtext *reterr)
{
    uint32_t layout = KV_LAYOUT_FIRST;
    for (size_t i = 0; i < count; i++) {
        uint32_t marked = layout_of(names[i]);
        if (marked == 0 && !is_known(o, names[i])) {
            return err_fail(reterr, ERR_UNSUPPORTED,
                            "%s: written by a newer release, with a family that this one does not "
                            "know (%s): start that release",
                            dir, names[i]);
        }
        layout = marked > layout ? marked : layout;
    }
    *ret = layout;
    return err_ok();
}

err kv_rocks_layout(const char *dir, const struct kv_options *o, uint32_t *ret,
                    struct errtext *reterr)
{
    require(dir != NULL);
    require(ret != NULL);
    bool there = false;
    size_t count = 0;
    char *text = NULL;
    TRY(check_head(dir, &there, reterr));
    if (!there && !o->read_only) {
        *ret = o->layout == 0 ? KV_LAYOUT_FIRST : o->layout;
        return err_ok();
    }
    rocksdb_options_t *plain = rocksdb_options_create();
    char **names = rocksdb_list_column_families(plain, dir, &count, &text);
    rocksdb_options_destroy(plain);
    err e =
        text != NULL ? kv_rocks_fail(reterr, text, dir) : judge(dir, o, names, count, ret, reterr);
    rocksdb_list_column_families_destroy(names, count); /* on failure too there is a list */
    return e;
}
