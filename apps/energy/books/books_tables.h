/* The books as tables, for the accountant's spreadsheet and for the terminal. */
#ifndef APPS_ENERGY_BOOKS_BOOKS_TABLES_H
#define APPS_ENERGY_BOOKS_BOOKS_TABLES_H

#include "apps/energy/books/books.h"

enum {
    BOOKS_JOURNAL,
    BOOKS_VAT,
    BOOKS_OPEN_AMOUNTS,
    BOOKS_ACCOUNTS,
    BOOKS_PRODUCERS,
    BOOKS_SHEETS
};

/* In the locale's arena. Returns their number: the last is left out unless producers have sold. */
size_t books_tables_make(const struct books_report *r, const struct journal_chart *chart,
                         const struct locale *locale, struct sheet ret[BOOKS_SHEETS]);

/* Prints everything but the journal's entries. */
void books_tables_print(const struct books_report *r, const struct journal_chart *chart,
                        struct arena *a);

#endif
