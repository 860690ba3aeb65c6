/* The output of `concordat community report --json` (docs/reference/books.md). */
#ifndef APPS_ENERGY_BOOKS_BOOKS_JSON_H
#define APPS_ENERGY_BOOKS_BOOKS_JSON_H

#include <jansson.h>

#include "apps/energy/books/books.h"

/* A new object with everything but the entries. */
json_t *books_json_summary(const struct books_report *r, const struct journal_chart *chart,
                           const struct locale *locale);

/* A new array. */
json_t *books_json_entries(const struct books_report *r, const struct journal_chart *chart,
                           const struct locale *locale);

/* A new string such as "2026-07-01", or null for NO_DAY. */
json_t *books_json_day(int32_t day);

#endif
