/* Findings as one text, for tests to compare. */
#ifndef TESTS_UNIT_FINDINGS_PRINT_H
#define TESTS_UNIT_FINDINGS_PRINT_H

#include "input/findings.h"

struct findings_printer {
    const char *prefix;
    struct buf *out;
};

static inline void findings_print_line(void *context, const struct finding *f)
{
    const struct findings_printer *p = context;
    buf_put_text(p->out, p->prefix);
    finding_print(f, p->out);
    buf_put_u8(p->out, '\n');
}

/* Appends a line each, notices first: "PREFIXnov.csv:3:4: what: 'x'". */
static inline void findings_print(const struct findings *f, const char *prefix, struct buf *out)
{
    findings_each(f, &(struct findings_printer){prefix, out}, findings_print_line);
}

#endif
