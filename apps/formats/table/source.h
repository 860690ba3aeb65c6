/* The bytes of one file, readable as often as needed: "-" (standard input) and pipes are kept in a
 * temporary file. The text of a source is UTF-8 whatever the file's encoding is. */
#ifndef APPS_FORMATS_TABLE_SOURCE_H
#define APPS_FORMATS_TABLE_SOURCE_H

#include "base/bytes.h"
#include "base/err.h"
#include "input/findings.h"

struct source {
    const char *name;  /* for people, and where some formats write the meter's id */
    int fd;            /* owned */
    char encoding[32]; /* from which source_decode has converted it */
    size_t begin;      /* of the text, behind a byte order mark */
};

/* IO with the reason. On failure nothing is owned. */
err source_open(const char *path, struct source *ret, struct errtext *reterr) ERR_MUST_USE;

/* Accepts an all-zero struct whose fd is -1. */
void source_close(struct source *s);

/* Back to the first byte; after source_decode, to the first character. */
void source_rewind(struct source *s);

/* Reads bytes; 0 at the end. */
size_t source_bytes(struct source *s, uint8_t *to, size_t size);

/* Makes the bytes UTF-8 (input/text_encoding.h). False after adding a fault. */
bool source_decode(struct source *s, struct findings *f);

/* The same for a stored people list (stored_text.h). */
bool source_decode_stored(struct source *s, struct findings *f);

#endif
