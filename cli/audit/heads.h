/* The cosigned heads that a source has kept. Nothing of them is proved here. */
#ifndef AUDIT_HEADS_H
#define AUDIT_HEADS_H

#include "base/bytes.h"
#include "cli/audit/source.h"

/* The file `heads` of an export or a backup: u32 size and note each, ascending. */
struct heads_file {
    struct buf wire; /* owned by whoever reads the file */
    size_t at;       /* where the next one of a size above `size` stands */
    uint64_t size;   /* 0 with at 0 */
};

/* Appends the head of the least size that is at least `size` to note; cheap when sizes ascend.
 * NOT_FOUND; CORRUPT: something in it is no head, or is there twice. */
err heads_file_find(struct heads_file *f, uint64_t size, struct buf *note,
                    struct errtext *reterr) ERR_MUST_USE;

/* The size that a note says; false if it is no checkpoint. */
bool head_size(struct bytes note, uint64_t *ret);

struct heads {
    struct bytes *notes; /* owned with what they point to; ascending */
    size_t count, capacity;
    uint64_t newest; /* size of the last one; 0: there is none */
};

/* Reads all heads of a source into an all-zero struct; the caller frees it with heads_done, also
 * after a failure. CORRUPT: what stands there is no head, or they do not ascend. */
err heads_read(struct source *s, struct heads *ret, struct errtext *reterr) ERR_MUST_USE;

/* Forgets those that are larger than `most`: they came while the ledger was computed. */
void heads_cut(struct heads *h, uint64_t most);

/* Accepts an all-zero struct. */
void heads_done(struct heads *h);

#endif
