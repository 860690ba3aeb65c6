/* Reports the progress of a long step on standard error. On a terminal it rewrites one line:
 *
 *      37 %  123456 of 333333 readings, 4500/s, 47 s left
 *
 * In a log or pipe it writes a plain line after a second, after ten more, and then ever more
 * rarely.
 *
 *   progress_begin --> progress_show, as often as one likes --> progress_end */
#ifndef BASE_PROGRESS_H
#define BASE_PROGRESS_H

#include <stddef.h>
#include <stdint.h>

enum { PROGRESS_LINE_SIZE = 160 };

struct progress {
    const char *unit;           /* what is counted: "readings" */
    size_t total;               /* 0: not known */
    bool silent, terminal;      /* private from here on */
    bool open;                  /* the current line is to be overwritten */
    uint64_t shown_ns, wait_ns; /* the last line, and how long the next one waits */
    /* The rate is measured since the older mark, so that it follows a ledger that slows down. */
    struct progress_mark {
        uint64_t at_ns;
        size_t done;
    } older, newer;
};

/* If `silent` is true, nothing is ever written, as with --json. `unit` must outlive the struct. */
void progress_begin(struct progress *p, const char *unit, size_t total, bool silent);

/* Writes a line if one is due. `more` is "" or further text that begins with a comma. */
void progress_show(struct progress *p, size_t done, const char *more);

/* Writes the last line, if there was one before, and ends it. */
void progress_end(struct progress *p, size_t done, const char *more);

/* Formats the line for that time, without a line end. Its only side effect is on the marks. */
void progress_line(struct progress *p, uint64_t now_ns, size_t done, const char *more,
                   char ret[PROGRESS_LINE_SIZE]);

#endif
