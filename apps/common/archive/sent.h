/* Which issued documents have been posted or e-mailed (docs/reference/archive.md, "Letters to
 * post"). The office's marks are a file beside the archive. The mail service has its own below
 * FOLDER_MAILED, so that it needs no right to change the lists or the archive.
 *
 * A document is named by its key, such as "invoice-FA-1" or "invoice-FA-1+2". Reasons of failures
 * are in the session's `why`. */
#ifndef APPS_COMMON_ARCHIVE_SENT_H
#define APPS_COMMON_ARCHIVE_SENT_H

#include "apps/common/archive/archive.h"

/* The first `limit` documents of the issuer that still have to be sent, by their keys, as new JSON:
 * {since, more, letters: [{document, kind, number, revision, who, archived}],
 *  last_posted: {time, documents} or null, mail: {stuck, waiting, oldest_age_s},
 *  warnings: [{document, kind, who, queued, to}]}. The last are those that the mail service has
 * given up; their `document` can be marked as posted too. CORRUPT, UNSUPPORTED, IO. */
err sent_list_waiting(struct archive *a, size_t limit, json_t **ret) ERR_MUST_USE;

/* Whether the archive has no record of KIND-NUMBER, where the number is not encoded. With
 * KIND-NUMBER@NAME=VALUE, also whether the state of its latest version lacks that word. */
bool sent_is_unwritten(const struct archive *a, const char *name);

/* Replaces *ret by the issued file. NOT_FOUND; CONFLICT if a later version replaces it; CORRUPT. */
err sent_read_letter(struct archive *a, const char *key, struct buf *ret) ERR_MUST_USE;

struct sent_change {
    const char *const *keys;
    size_t count;
    bool undo, dry_run;
};

/* Marks all documents as posted, or none. *ret_changed omits those that were as wanted already.
 * NOT_FOUND, CORRUPT, UNSUPPORTED, DENIED, IO. */
err sent_mark_posted(struct archive *a, const struct sent_change *change,
                     size_t *ret_changed) ERR_MUST_USE;

/* Deletes the marks of documents that the archive no longer has: a key may name a person. Needs the
 * folder's lock. CORRUPT, UNSUPPORTED, IO. */
err sent_prune(struct archive *a) ERR_MUST_USE;

#endif
