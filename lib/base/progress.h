/* Progress of a long step, on standard error. On a terminal one line that is rewritten:
 *
 *      37 %  123456 of 333333 readings, 4500/s, 47 s left
 *
 * Elsewhere (a log, a pipe) a plain line after a second, after ten more, and then ever more rarely.
 *
 *   progress_begin --> progress_show, as often as one likes --> progress_end */
#ifndef BASE_PROGRESS_H
#define BASE_PROGRESS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { PROGRESS_LINE_SIZE = 160 };

struct progress {
    const char *unit;           /* what is counted: "readings" */
    size_t total;               /* 0: not known */
    bool silent, terminal;      /* private from here on */
    bool open;                  /* a line stands there that is to be written over */
    uint64_t shown_ns, wait_ns; /* the last line, and how long the next one waits */
    /* The rate is that since the older mark, so that it follows a ledger that gets slower. */
    struct progress_mark {
        uint64_t at_ns;
        size_t done;
    } older, newer;
};

/* silent: nothing is ever written, as with --json. The unit must outlive it. */
void progress_begin(struct progress *p, const char *unit, size_t total, bool silent);

/* Writes a line when it is time for one. more: "" or what else is to be said, beginning with a
 * comma. */
void progress_show(struct progress *p, size_t done, const char *more);

/* Writes the last line, if there was one before, and ends it. */
void progress_end(struct progress *p, size_t done, const char *more);

/* The line for a moment, without a line end. Pure but for the marks. */
void progress_line(struct progress *p, uint64_t now_ns, size_t done, const char *more,
                   char ret[PROGRESS_LINE_SIZE]);

#endif
