/* Finds a word that is misread if a text that is read as Windows-1252 was saved as Windows-1250, as
 * spreadsheets in Central Europe do: "Jiří" reads as "Jiøí". Both encodings take almost any byte,
 * so only the user can tell which is meant.
 *
 * The text is never read as Windows-1250. Stored lists are kept as they were given, and the ledger
 * has commitments to their cells as Windows-1252 gives them. */
#ifndef APPS_FORMATS_TABLE_CODE_PAGE_H
#define APPS_FORMATS_TABLE_CODE_PAGE_H

#include "apps/formats/table/source.h"

enum { CODE_PAGE_WORD_MAX = 40 };

struct code_page_check {
    uint64_t line; /* of the first word that the two encodings spell differently; 0: none */
    char example[(3 * CODE_PAGE_WORD_MAX) + 1]; /* that word, as it is read */
};

/* Reads a recognised source again. It finds nothing in other encodings than Windows-1252. */
struct code_page_check code_page_check(struct source *s);

#endif
