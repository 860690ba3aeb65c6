#include "cli/common/findings_report.h"

#include <stdio.h>

enum { REPORT_BYTES_MAX = 1 << 20 };

bool findings_report(struct findings *f)
{
    struct buf text;
    const bool good = f->fault_count == 0;
    buf_init(&text, REPORT_BYTES_MAX);
    findings_print(f, "concordat: ", &text);
    if (text.size > 0) {
        fwrite(text.data, 1, text.size, stderr);
    }
    buf_done(&text);
    findings_done(f);
    return good;
}
