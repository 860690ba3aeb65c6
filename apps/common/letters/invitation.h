/* Letters with an invitation code for the web UI. */
#ifndef APPS_COMMON_LETTERS_INVITATION_H
#define APPS_COMMON_LETTERS_INVITATION_H

#include "apps/common/letters/document_output.h"
#include "apps/common/people/people.h"
#include "cli/common/option_values.h"

#define LETTER_OPTIONS                                                                             \
    {"pdf", "FILE", "write the letters to one PDF file for printing", false},                      \
        {"html", "FILE", "write the letters to one HTML file", false},                             \
        {"lang", "LANGUAGE", "language if the list gives none: en, fr, nl or de; default: LANG",   \
         false},                                                                                   \
    {                                                                                              \
        "from", "LINE", "sender of an invitation: name, then address lines", true                  \
    }

struct invitation_letters {
    struct option_values from; /* the sender's name and address lines */
    struct option_values to;   /* selects rows in invitation_write_file */
    const struct people *people;
    enum rules_language language;
    int32_t date;       /* 0: today */
    const char *sender; /* unless --from, the list or the letterhead names one; may be NULL */
    struct document_output *output;
    const struct letterhead *letterhead; /* from output_load_letterhead */
    bool json;                           /* the written files are not listed */
};

struct invitation_code {
    const char *party, *code;
    const char *address; /* the link that contains the code, or NULL */
    const char *name;    /* for a party that is not in the list, or NULL */
    const char *expires; /* its last day, as YYYY-MM-DD; NULL or empty: none */
};

/* Starts a letter to the code's party, with sender and date. */
void invitation_begin(const struct invitation_letters *l, const struct invitation_code *code,
                      struct arena *a, struct document *d);

/* Writes one letter. Fails like output_add. */
err invitation_write(const struct invitation_letters *l,
                     const struct invitation_code *code) ERR_MUST_USE;

/* Writes a letter for each row of a file from `party invite-all`, unless it has errors. */
err invitation_write_file(const struct invitation_letters *l, const char *path,
                          struct findings *f) ERR_MUST_USE;

#endif
