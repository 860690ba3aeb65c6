/* Collects the errors (faults), warnings and notes about a user's files, so that all are
 * reported at once. Repeats of one finding become a single line with their number and their first
 * and last place, even if there are a million. */
#ifndef INPUT_FINDINGS_H
#define INPUT_FINDINGS_H

#include "base/buf.h"
#include "base/bytes.h"
#include "input/message.h"

enum { FINDINGS_MAX = 200, FINDING_TEXT_MAX = 400 }; /* of each kind; more are counted */

/* A position in an input file. */
struct place {
    const char *file;  /* outlives the findings */
    const char *sheet; /* a workbook's sheet, or NULL; it is copied */
    uint64_t line;     /* from 1; 0: the whole file */
    uint32_t column;   /* a text's byte, or a sheet's column, from 1; 0: the whole line */
};

struct finding {
    struct message message; /* what, and the remedy */
    char detail[160];       /* the first cell's text; of findings without a place, all names */
    char sheet[64];         /* "": none */
    struct place first, last;
    uint64_t count;
};

struct findings {
    struct finding *faults;  /* owned; they stop the command */
    struct finding *notices; /* owned; all findings that do not */
    size_t fault_count, notice_count;
    uint64_t omitted_faults; /* faults of further kinds */
    uint64_t omitted_notices;
    enum severity omitted_severity; /* the highest among the omitted notices */
    struct message *latest;         /* NULL if the latest finding was only counted */
};

/* Adds a fault; detail is the text at that place, or empty. The message says what is wrong and what
 * to do, and is the same for the same kind of fault. */
void find_fault(struct findings *f, const struct place *at, struct bytes detail, const char *fmt,
                ...) __attribute__((format(printf, 4, 5)));

/* The same for an error that leaves out one person or row. The command finishes for the others, and
 * then exits with 1. */
void find_left_out(struct findings *f, const struct place *at, struct bytes detail, const char *fmt,
                   ...) __attribute__((format(printf, 4, 5)));

/* The same for a warning. The result must be right even if nobody reads it. */
void find_warning(struct findings *f, const struct place *at, struct bytes detail, const char *fmt,
                  ...) __attribute__((format(printf, 4, 5)));

/* The same for a note, which needs no action. */
void find_note(struct findings *f, const struct place *at, struct bytes detail, const char *fmt,
               ...) __attribute__((format(printf, 4, 5)));

/* Names an option that may resolve the finding just added; see message_suggest. The web UI takes
 * its questions from these, never from the text. */
void findings_suggest(struct findings *f, const char *option, const char *value);

typedef void finding_visitor(void *context, const struct finding *f);

/* Visits the notices, then the faults, each followed by a finding that counts any omitted ones. */
void findings_each(const struct findings *f, void *context, finding_visitor *on_finding);

/* Appends "nov.csv:3:4" or "nov.xlsx[Energiedaten]!C4". The finding must have a file. */
void finding_print_place(const struct finding *f, struct buf *out);

/* Appends place, detail, message and count, without a line feed. */
void finding_print(const struct finding *f, struct buf *out);

/* Accepts an all-zero struct. */
void findings_done(struct findings *f);

#endif
