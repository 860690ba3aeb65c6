/* New files of a folder (folder.h) that are synced together, which costs a fraction of one sync
 * after another. After a crash, any of them may be missing, but none is incomplete. */
#ifndef STORAGE_FOLDER_GROUP_H
#define STORAGE_FOLDER_GROUP_H

#include "storage/folder.h"

struct folder_pending;

/* All-zero: empty. */
struct folder_group {
    struct folder_pending *files; /* owned */
    size_t count;
};

/* As folder_put, but the file cannot be found and is not durable before the commit. */
err folder_group_put(struct folder *f, struct folder_group *g, const char *name,
                     struct bytes content, struct errtext *reterr) ERR_MUST_USE;

/* Puts the files in place, durably. It empties the group, also after a failure. Fails with IO. */
err folder_group_commit(struct folder_group *g, struct errtext *reterr) ERR_MUST_USE;

/* Empties the group without a commit. */
void folder_group_discard(struct folder_group *g);

#endif
