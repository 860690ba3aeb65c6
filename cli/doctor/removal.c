#include "cli/doctor/removal.h"

#include <string.h>

#include "base/scoped.h"
#include "cli/common/probe.h"
#include "clients/core/node_table.h"
#include "server/config/genesis_files.h"
#include "server/members/identity.h"
#include "server/members/left.h"
#include "storage/smallfile.h"

enum { ARENA_BYTES_MAX = 256 << 20 };

/* Empty if it cannot be read. */
static struct bytes read_data_file(const struct config *c, const char *name, struct arena *a)
{
    const struct fileops files = fileops_system();
    struct errtext why;
    struct buf content;
    buf_init_in(&content, a, IDENTITY_BYTES_MAX + ERR_TEXT_MAX);
    if (failed(smallfile_read(&files, arena_printf(a, "%s/%s", c->data, name), &content, &why))) {
        buf_clear(&content);
    }
    return buf_bytes(&content);
}

static bool read_ledger_id(const struct config *c, struct arena *a, uint8_t ret[32])
{
    struct genesis *genesis = NULL;
    struct errtext why;
    SCOPED(buf) wire = buf_empty(GENESIS_BYTES_MAX);
    const err e = genesis_files_read(c->genesis, c->genesis_signatures, &wire, a, &genesis, &why);
    if (!failed(e)) {
        genesis_ledger_id(buf_bytes(&wire), ret);
    }
    return !failed(e);
}

static enum removal_state state_of(const struct node_entry_shown *row)
{
    if (row->wish != NODE_WISH_REMOVED) {
        return REMOVAL_NONE;
    }
    return row->member == NODE_MEMBER_NONE ? REMOVAL_DONE : REMOVAL_PENDING;
}

/* By the number on the disk: a successor may have the same name. */
static enum removal_state ask_ledger(const struct config *c, const struct profile *p,
                                     struct arena *a)
{
    struct disk_identity *disk = arena_new(a, 1, sizeof *disk);
    struct nodes_reply *table = NULL;
    struct session probe;
    struct errtext why;
    enum removal_state state = REMOVAL_UNKNOWN;
    if (failed(identity_decode(read_data_file(c, "identity", a), disk, &why)) ||
        !probe_open(p, NULL, &probe)) {
        return state;
    }
    if (!failed(node_table_ask(&probe, true, &table)) &&
        memcmp(table->ledger_id, p->ledger_id, sizeof p->ledger_id) == 0) {
        for (size_t i = 0; i < table->node_count; i++) {
            if (table->nodes[i].id == disk->node) {
                state = state_of(&table->nodes[i]);
            }
        }
    }
    probe_close(&probe);
    return state;
}

struct removal removal_find(const struct config *c, const struct profile *p)
{
    struct removal r = {.state = REMOVAL_UNKNOWN};
    SCOPED(arena) a = arena_empty(ARENA_BYTES_MAX);
    r.has_ledger_id = read_ledger_id(c, &a, r.ledger_id);
    if (p != NULL && r.has_ledger_id && memcmp(p->ledger_id, r.ledger_id, 32) == 0) {
        r.state = ask_ledger(c, p, &a);
    }
    if (r.state == REMOVAL_UNKNOWN &&
        strstr(arena_text(&a, read_data_file(c, LEFT_FILE, &a)), LEFT_REMOVED) != NULL) {
        r.state = REMOVAL_DONE;
    }
    return r;
}
