/* Latin letters in ASCII. The tables are fixed, unlike those of iconv or ICU, so that every
 * computer recreates a bank file byte for byte. */
#ifndef APPS_FORMATS_BANK_LATIN_H
#define APPS_FORMATS_BANK_LATIN_H

#include "base/bytes.h"

/* The base letters of a code point beyond ASCII, in static storage; empty if it has none. */
struct bytes latin_base_letters(uint32_t point);

/* Whether it is a diacritic that follows its letter, as in decomposed text (NFD). */
bool latin_is_combining_mark(uint32_t point);

#endif
