/* Files into a backup: copied gently, or given a second name if an earlier backup has them. */
#ifndef CLI_BACKUP_BACKUP_COPY_H
#define CLI_BACKUP_BACKUP_COPY_H

#include "base/progress.h"
#include "cli/backup/backup_cipher.h"
#include "cli/backup/backup_node.h"
#include "cli/backup/catalog.h"

enum { COPYING_HELD_MAX = 16 }; /* small files, and the segment that grows */

struct copying {
    struct backup *made;         /* where to; files are added to its manifest */
    const struct backup *before; /* an earlier one in the same place; NULL: none */
    uint64_t rate;               /* bytes a second, read and written */
    struct progress progress;
    uint64_t written, shared;   /* bytes that were written; that an earlier backup had */
    char view[BACKUP_PATH_MAX]; /* copying_encrypt */
    uint8_t *piece;             /* private from here on: owned */
    uint64_t began_ns, moved;
    const struct cipher_key *key;
    struct cipher *cipher; /* of the file being written, */
    uint64_t size;         /* which holds so much */
    uint8_t *encrypted;    /* owned: a piece */
    int held[COPYING_HELD_MAX];
    size_t held_count;
};

/* The caller ends it with copying_end. */
void copying_begin(struct copying *c, struct backup *made, const struct backup *before,
                   uint64_t rate);
void copying_end(struct copying *c);

/* Before the first file: all are encrypted, with a key that outlives the copying. Until it ends
 * this process alone can read them as they are in the directory `view`: it has links to files that
 * the process holds open, so nothing plain is written to any disk. Fails with IO. */
err copying_encrypt(struct copying *c, const struct cipher_key *key,
                    struct errtext *reterr) ERR_MUST_USE;

/* How many bytes copying_file would write for this file, at most. */
uint64_t copying_cost(const struct copying *c, const struct node_file *f);

/* A small file, synced. Fails with FULL or IO. */
err copying_put(struct copying *c, const char *name, struct bytes content,
                struct errtext *reterr) ERR_MUST_USE;

/* A file of the node, synced. Fails with CORRUPT if its content does not match the checksum in the
 * node's manifest. Can also fail with FULL or IO. */
err copying_file(struct copying *c, const struct node_file *f, struct errtext *reterr) ERR_MUST_USE;

/* Reads a file of a backup and compares size and SHA-256. CORRUPT with what is wrong; IO. */
err copying_check(struct copying *c, const struct backup_file *f,
                  struct errtext *reterr) ERR_MUST_USE;

#endif
