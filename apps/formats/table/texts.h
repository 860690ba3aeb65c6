/* The texts that all sheets of a workbook share: xl/sharedStrings.xml, ECMA-376 part 1, 18.4. */
#ifndef APPS_FORMATS_TABLE_TEXTS_H
#define APPS_FORMATS_TABLE_TEXTS_H

#include "apps/formats/table/archive.h"

/* Texts repeat in a table, and each is kept once; a workbook with more has its numbers as texts. */
enum { TEXTS_BYTES_MAX = 64 << 20, TEXTS_MAX = 4 << 20 };

struct texts {
    struct buf all; /* owned; one behind the other */
    uint32_t *ends; /* owned; of each text */
    size_t count, capacity;
    size_t phonetic; /* how deep within a reading aid, which is no part of the text */
};

/* FULL: more than is kept. Others as archive_read. */
err texts_read(struct texts *s, struct archive *a, const char *part,
               struct errtext *reterr) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void texts_done(struct texts *s);

/* Returns false if there is no such text. */
bool texts_at(const struct texts *s, struct bytes index, struct bytes *ret);

/* Appends what stands in an element <t>, where _x000D_ is a character. */
void texts_append(struct buf *to, struct bytes text);

/* Without blanks around, also no-break spaces. */
struct bytes texts_trim(struct bytes text);

#endif
