/* Whether a text that is read as Windows-1252 was saved as Windows-1250, as spreadsheets in Central
 * Europe do. Both take almost any byte, so only the words can tell: "Jiří" reads as "Jiøí".
 *
 * The text is never read as Windows-1250. Stored lists are kept as they were given, and the ledger
 * has commitments to their cells as Windows-1252 gives them. */
#ifndef APPS_FORMATS_TABLE_CODE_PAGE_H
#define APPS_FORMATS_TABLE_CODE_PAGE_H

#include "apps/formats/table/source.h"

enum code_page_verdict { CODE_PAGE_PLAUSIBLE, CODE_PAGE_DOUBTFUL, CODE_PAGE_CENTRAL };

enum { CODE_PAGE_WORD_MAX = 40 };

struct code_page_check {
    enum code_page_verdict verdict;
    /* Unless it is plausible: a word that gives cause for doubt, as it is read, and its line. */
    char example[(3 * CODE_PAGE_WORD_MAX) + 1];
    uint64_t line;
};

/* Reads a recognised source to its end. Any other encoding than Windows-1252 is plausible. */
struct code_page_check code_page_check(struct source *s);

#endif
