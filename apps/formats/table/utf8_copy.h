/* Copies a user's file for storing, so that its encoding is never in question again. */
#ifndef APPS_FORMATS_TABLE_UTF8_COPY_H
#define APPS_FORMATS_TABLE_UTF8_COPY_H

#include "base/err.h"
#include "input/findings.h"

/* Appends the file as it is if it is a workbook or UTF-8, and otherwise its text as UTF-8 with a
 * byte order mark. `stored`: it is a stored people list. Adds a fault if its encoding is unknown.
 * Fails with IO. */
err utf8_copy(const char *path, bool stored, struct buf *out, struct findings *f,
              struct errtext *reterr) ERR_MUST_USE;

#endif
