#include "base/progress.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "base/clock.h"

enum { SHOWN_WIDTH = 79 }; /* a longer line would break, and could not be written over */
#define TERMINAL_EVERY_NS (NS_PER_S / 5)
#define PLAIN_FIRST_NS NS_PER_S
#define PLAIN_NEXT_NS (UINT64_C(10) * NS_PER_S)
#define PLAIN_MOST_NS (UINT64_C(300) * NS_PER_S)
#define MARK_EVERY_NS (UINT64_C(15) * NS_PER_S)

static uint64_t now(void)
{
    struct clock clock = clock_system();
    return clock_monotonic_ns(&clock);
}

void progress_begin(struct progress *p, const char *unit, size_t total, bool silent)
{
    uint64_t now_ns = now();
    bool terminal = isatty(STDERR_FILENO) == 1;
    *p = (struct progress){.unit = unit,
                           .total = total,
                           .silent = silent,
                           .terminal = terminal,
                           .shown_ns = now_ns,
                           .wait_ns = terminal ? 0 : PLAIN_FIRST_NS,
                           .older = {now_ns, 0},
                           .newer = {now_ns, 0}};
}

static void print_left(unsigned long left, char *ret, size_t size)
{
    if (left < 100) {
        snprintf(ret, size, ", %lu s left", left);
    } else if (left < 5400) {
        snprintf(ret, size, ", %lu min left", (left + 30) / 60);
    } else {
        snprintf(ret, size, ", %lu h %lu min left", left / 3600, left % 3600 / 60);
    }
}

void progress_line(struct progress *p, uint64_t now_ns, size_t done, const char *more,
                   char ret[PROGRESS_LINE_SIZE])
{
    char rate_text[32] = "";
    char left_text[48] = "";
    if (now_ns - p->newer.at_ns >= MARK_EVERY_NS) {
        p->older = p->newer;
        p->newer = (struct progress_mark){now_ns, done};
    }
    const uint64_t ms = (now_ns - p->older.at_ns) / NS_PER_MS;
    const uint64_t gained = ms > 0 ? done - p->older.done : 0;
    if (gained > 0) {
        snprintf(rate_text, sizeof rate_text, ", %" PRIu64 "/s", (gained * 1000 + ms / 2) / ms);
    }
    if (gained > 0 && done < p->total) {
        print_left(((p->total - done) * ms / gained + 500) / 1000, left_text, sizeof left_text);
    }
    if (p->total == 0) {
        snprintf(ret, PROGRESS_LINE_SIZE, "%zu %s%s%s", done, p->unit, rate_text, more);
        return;
    }
    /* Rounded down: 100 % means that nothing is left. */
    unsigned percent = done >= p->total ? 100 : (unsigned)(UINT64_C(100) * done / p->total);
    snprintf(ret, PROGRESS_LINE_SIZE, "%3u %%  %zu of %zu %s%s%s%s", percent, done, p->total,
             p->unit, rate_text, left_text, more);
}

static void write_line(struct progress *p, uint64_t now_ns, size_t done, const char *more)
{
    char line[PROGRESS_LINE_SIZE];
    progress_line(p, now_ns, done, more, line);
    if (p->terminal) {
        fprintf(stderr, "\r%-*.*s", SHOWN_WIDTH, SHOWN_WIDTH, line);
    } else {
        fprintf(stderr, "%s\n", line);
    }
    fflush(stderr);
    p->open = true;
    p->shown_ns = now_ns;
}

void progress_show(struct progress *p, size_t done, const char *more)
{
    uint64_t now_ns = now();
    if (p->silent || now_ns - p->shown_ns < p->wait_ns) {
        return;
    }
    write_line(p, now_ns, done, more);
    if (p->terminal) {
        p->wait_ns = TERMINAL_EVERY_NS;
    } else {
        p->wait_ns = p->wait_ns < PLAIN_NEXT_NS ? PLAIN_NEXT_NS : p->wait_ns * 3 / 2;
        p->wait_ns = p->wait_ns > PLAIN_MOST_NS ? PLAIN_MOST_NS : p->wait_ns;
    }
}

void progress_end(struct progress *p, size_t done, const char *more)
{
    if (p->open) {
        write_line(p, now(), done, more);
        if (p->terminal) {
            fputc('\n', stderr);
        }
        p->open = false;
    }
}
