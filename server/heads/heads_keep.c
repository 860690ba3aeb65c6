#include "server/heads/heads_keep.h"

#include <stddef.h>

#include "base/crc32c.h"
#include "base/log.h"
#include "base/require.h"
#include "server/parts.h"
#include "storage/smallfile.h"

#define HEADS_KEEP_NS (UINT64_C(10) * NS_PER_S)
enum { KEEP_VERSION = 1 };

static struct heads_keeping *keeping_of(struct pool_job *job)
{
    return (struct heads_keeping *)((char *)job - offsetof(struct heads_keeping, job));
}

static void keep_write(struct pool_job *job) /* worker */
{
    struct heads_keeping *k = keeping_of(job);
    k->result = smallfile_write(&k->files, k->data, "cosigned", buf_bytes(&k->wire), &k->why);
}

static void keep_written(struct pool_job *job)
{
    struct heads_keeping *k = keeping_of(job);
    struct heads *h = (struct heads *)((char *)k - offsetof(struct heads, keeping));
    h->writes_finished++;
    k->busy = false;
    if (failed(k->result)) { /* what the node cannot do without fails by itself */
        log_warn("the newest checkpoint is not kept: %s", k->why.text);
    }
}

void heads_keep_init(struct heads_keeping *k)
{
    require(k != NULL);
    buf_init(&k->wire, 1 + 4 + NOTE_BYTES_MAX + 4);
    k->job = (struct pool_job){.run = keep_write, .done = keep_written};
}

void heads_keep_done(struct heads_keeping *k)
{
    require(k != NULL);
    buf_done(&k->wire);
}

void heads_keep_second(struct node *n)
{
    struct heads *h = &n->heads;
    struct heads_keeping *k = &h->keeping;
    const uint64_t now = loop_now_ns(n->loop);
    const bool all = h->newest_size >= h->plan.reached;
    if (k->busy || h->newest_size <= k->size || (!all && now - k->kept_ns < HEADS_KEEP_NS)) {
        return;
    }
    buf_clear(&k->wire);
    buf_put_u8(&k->wire, KEEP_VERSION);
    buf_put_sized(&k->wire, buf_bytes(&h->newest));
    buf_put_u32(&k->wire, crc32c(0, k->wire.data, k->wire.size));
    require(!k->wire.overflow);
    k->files = h->writing.files;
    k->data = n->config.data;
    if (failed(pool_submit(h->pool, &k->job))) {
        return; /* the next second will do */
    }
    k->busy = true;
    k->size = h->newest_size;
    k->kept_ns = now;
}
