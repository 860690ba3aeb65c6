/* What people are told about their files: faults and notices. The same finding at many places is
 * one line that says how often and where first and last, so a file with a million faults of one
 * kind is told in one line, and all kinds are told at once. */
#ifndef FORMATS_TABLE_FINDINGS_H
#define FORMATS_TABLE_FINDINGS_H

#include "base/buf.h"
#include "base/bytes.h"

enum { FINDINGS_MAX = 200, FINDING_TEXT_MAX = 400 }; /* of each kind; more are counted */

/* Where in the files. */
struct place {
    const char *file;  /* outlives the findings */
    const char *sheet; /* of a workbook; NULL; copied */
    uint64_t line;     /* from 1; 0: the whole file */
    uint32_t column;   /* a text's octet, or a sheet's column, from 1; 0: the whole line */
};

struct finding {
    char text[FINDING_TEXT_MAX]; /* what, and the remedy */
    char detail[160];            /* the first cell's text; of findings without a place, all names */
    char sheet[64];              /* "": none */
    struct place first, last;
    uint64_t count;
};

struct findings {
    struct finding *faults, *notices; /* owned */
    size_t fault_count, notice_count;
    uint64_t untold; /* faults of further kinds */
    uint64_t omitted_notices;
};

/* Adds a fault; detail is the text that stands there, or empty. The message says what is wrong and
 * what to do, and is the same for the same kind of fault. */
void find_fault(struct findings *f, const struct place *at, struct bytes detail, const char *fmt,
                ...) __attribute__((format(printf, 4, 5)));

/* The same for what is only told. */
void find_notice(struct findings *f, const struct place *at, struct bytes detail, const char *fmt,
                 ...) __attribute__((format(printf, 4, 5)));

/* Appends a line each, faults last, where people look first: "PREFIXnov.csv:3:4: what: 'x' (12
 * times, the last in line 99)". */
void findings_print(const struct findings *f, const char *prefix, struct buf *out);

/* Accepts an all-zero struct. */
void findings_done(struct findings *f);

#endif
