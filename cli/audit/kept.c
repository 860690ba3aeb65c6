/* What a backup keeps beside state and log, as a source. */
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "base/mem.h"
#include "base/scoped.h"
#include "cli/audit/heads.h"
#include "cli/audit/layout.h"
#include "cli/audit/source.h"
#include "storage/tree.h"

enum { HEADS_BYTES_MAX = 64 << 20 };

struct kept {
    struct source source;
    struct source *state; /* NULL: none */
    char dir[4000];
    struct heads_file heads; /* empty: those of state count */
};

static struct kept *kept_of(struct source *s)
{
    return (struct kept *)s;
}

static err file_read(const struct kept *k, const char *name, size_t most, struct buf *ret,
                     struct errtext *reterr)
{
    char path[sizeof(k->dir) + LAYOUT_PATH_MAX];
    const struct fileops files = fileops_reading();
    snprintf(path, sizeof(path), "%s/%s", k->dir, name);
    return tree_read(&files, path, most, ret, reterr);
}

static err kept_genesis(struct source *s, struct buf *genesis, struct buf *signatures,
                        struct errtext *reterr)
{
    const struct kept *k = kept_of(s);
    TRY(file_read(k, LAYOUT_GENESIS, GENESIS_BYTES_MAX, genesis, reterr));
    err e = file_read(k, LAYOUT_GENESIS_SIG, GENESIS_BYTES_MAX, signatures, reterr);
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

static err kept_begin(struct source *s, uint64_t position)
{
    struct source *state = kept_of(s)->state;
    return state == NULL ? err_ok() : state->begin(state, position);
}

static err kept_block(struct source *s, uint64_t height, struct archived *ret,
                      struct errtext *reterr)
{
    struct source *state = kept_of(s)->state;
    return state == NULL ? err_fail(reterr, ERR_NOT_FOUND, "there is no state")
                         : state->block(state, height, ret, reterr);
}

static err kept_head(struct source *s, uint64_t size, struct buf *note, struct errtext *reterr)
{
    struct kept *k = kept_of(s);
    if (k->heads.wire.size == 0 && k->state != NULL) {
        return k->state->head(k->state, size, note, reterr);
    }
    err e = heads_file_find(&k->heads, size, note, reterr);
    return err_is(e, ERR_CORRUPT) ? err_wrapf(reterr, e, "%s/%s", k->dir, LAYOUT_HEADS) : e;
}

static void kept_close(struct source *s)
{
    SCOPED_FREE struct kept *k = kept_of(s);
    if (k->state != NULL) {
        k->state->close(k->state);
    }
    buf_done(&k->heads.wire);
}

err source_kept(const char *dir, struct source *state, bool with_heads, struct source **ret,
                struct errtext *reterr)
{
    struct kept *k = mem_new(1, sizeof(*k));
    k->source = (struct source){kept_genesis, kept_begin, kept_block, kept_head, kept_close};
    k->state = state;
    snprintf(k->dir, sizeof(k->dir), "%s", dir);
    buf_init(&k->heads.wire, HEADS_BYTES_MAX);
    *ret = &k->source;
    if (!with_heads) {
        return err_ok();
    }
    err e = file_read(k, LAYOUT_HEADS, HEADS_BYTES_MAX, &k->heads.wire, reterr);
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}
