/* The bytes of one file, readable as often as needed: "-" (standard input) and pipes are kept in a
 * temporary file. The text of a source is UTF-8 whatever the file's encoding is. */
#ifndef APPS_FORMATS_TABLE_SOURCE_H
#define APPS_FORMATS_TABLE_SOURCE_H

#include "base/bytes.h"
#include "base/err.h"

enum source_encoding { SOURCE_UTF8, SOURCE_UTF16LE, SOURCE_UTF16BE, SOURCE_CP1252 };

struct source {
    const char *name; /* for people, and where some formats write the meter's id */
    int fd;           /* owned */
    enum source_encoding encoding;
    size_t begin;  /* of the text, behind a byte order mark */
    void *convert; /* iconv_t, owned; NULL for UTF-8 */
    uint8_t *raw;  /* owned; bytes not yet converted */
    size_t raw_size;
};

/* IO with the reason. On failure nothing is owned. */
err source_open(const char *path, struct source *ret, struct errtext *reterr) ERR_MUST_USE;

/* Accepts an all-zero struct whose fd is -1. */
void source_close(struct source *s);

/* Back to the first byte. */
void source_rewind(struct source *s);

/* Reads raw bytes; 0 at the end. Never mixed with source_text without a rewind. */
size_t source_bytes(struct source *s, uint8_t *to, size_t size);

/* Finds out the encoding: a byte order mark; else UTF-16 by its zero bytes; else UTF-8 where all
 * of it is valid; else Windows-1252. */
void source_recognise(struct source *s);

/* Reads text as UTF-8 without a byte order mark; 0 at the end. size is at least 16. */
size_t source_text(struct source *s, uint8_t *to, size_t size);

#endif
