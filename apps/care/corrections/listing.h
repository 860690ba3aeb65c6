/* Shows lists of entries as text, JSON and CSV, with names from the directory. */
#ifndef APPS_CARE_CORRECTIONS_LISTING_H
#define APPS_CARE_CORRECTIONS_LISTING_H

#include "apps/care/corrections/casebook.h"
#include "apps/common/directory/folder.h"

#define LISTING_OPTIONS                                                                            \
    {"csv", "FILE", "also write all lists to this file, for a spreadsheet", false},                \
        {"lang", "LANG", "en, fr, nl or de: the separators of that file; default: en", false},     \
        DIRECTORY_OPTION

enum listing_form {
    LISTING_AMOUNTS,   /* a table with totals */
    LISTING_OBSTACLES, /* grouped by remedy */
    LISTING_MINUTES,
};

struct listing_section {
    const char *key;   /* in JSON, and in the CSV's first column */
    const char *title; /* for people */
    enum listing_form form;
    const struct entries *list;
};

/* The caller sets all but `names`. */
struct listing {
    struct casebook *book;
    const struct listing_section *sections;
    size_t section_count;
    json_t *names; /* owned; by party */
};

/* Finds the names, and writes the file of --csv. A directory that cannot be read is only a
 * warning. */
err listing_prepare(struct listing *l) ERR_MUST_USE;

/* Prints the sections that have entries. */
void listing_print(const struct listing *l);

/* A new object with the contract, the officer, each section, and the totals of the first. */
json_t *listing_json(const struct listing *l);

/* A new array. */
json_t *listing_entries_json(const struct listing *l, const struct entries *list);

void listing_done(struct listing *l);

#endif
