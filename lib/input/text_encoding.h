/* Decodes a user's text file. It is UTF-8, unless a byte order mark, the file's own format or the
 * user names another encoding. Nothing is guessed: the code pages of Western and Central Europe
 * both take almost any byte, so only the user can tell "Jiøí" from "Jiří". */
#ifndef INPUT_TEXT_ENCODING_H
#define INPUT_TEXT_ENCODING_H

#include <stdio.h>

#include "input/findings.h"

/* Sets the user's answer, from --encoding or a mapping, for the whole process. False if iconv does
 * not know the name, which must outlive its use. */
bool text_encoding_set(const char *name);

/* NULL if the user has named none. */
const char *text_encoding_named(void);

/* The first text that an encoding cannot read. */
struct text_flaw {
    uint64_t line;
    char word[40]; /* undecoded */
};

/* Converts the rest of `in` to UTF-8; with `out` NULL, only checks it. Stops at a flaw, and returns
 * false. With `ret` NULL, writes a question mark for each flaw instead. */
bool text_convert(FILE *in, const char *encoding, FILE *out, struct text_flaw *ret);

/* The encoding that a byte order mark names, or NULL. Leaves `in` at the first character. */
const char *text_skip_mark(FILE *in);

/* Returns the encoding of a file that it can read whole, and leaves `in` at the first character.
 * `declared` is what the file's own format says, or NULL. That and the user's answer apply only to
 * a file that is not UTF-8, so a kept answer cannot garble the next file. Otherwise adds a fault
 * that names the line and the remedies, and returns NULL. */
const char *text_encoding_of(FILE *in, const char *declared, const char *path, struct findings *f);

#endif
