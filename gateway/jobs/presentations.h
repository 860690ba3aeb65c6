/* The presentation files of contracts (NAME.ui.json), checked and joined for the web UI and
 * for jobs. */
#ifndef GATEWAY_JOBS_PRESENTATIONS_H
#define GATEWAY_JOBS_PRESENTATIONS_H

#include "base/buf.h"
#include "base/err.h"

/* Appends a JSON array of the files in both directories, each with `name` and `local` added. Either
 * may be NULL. Fails with IO, with LIMIT if `out` is full, or with INVALID, naming the file and the
 * entry. */
err presentations_join(const char *delivered, const char *local, struct buf *out,
                       struct errtext *reterr) ERR_MUST_USE;

/* The result of presentations_join without the texts of other languages. */
void presentations_in_language(struct bytes joined, const char *language, struct buf *out);

/* The same without the phrases of delivered files, which are half of it. */
void presentations_in_brief(struct bytes joined, struct buf *out);

#endif
