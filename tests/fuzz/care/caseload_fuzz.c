/* Target: any file as a caseload, and its plan against an empty ledger. */
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

#include "apps/care/caseload/plan.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void plan(const struct caseload *file, struct findings *f)
{
    enum { TODAY = 20900, LONGEST_YEARS = 10 };
    struct recorded recorded = {json_object(), json_object(), json_object(), json_object(),
                                json_object()};
    struct case_plan p = {.file = file,
                          .recorded = &recorded,
                          .findings = f,
                          .funder = "f",
                          .today = TODAY,
                          .longest_years = LONGEST_YEARS};
    case_plan_make(&p);
    case_plan_done(&p);
    recorded_done(&recorded);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char path[64];
    struct findings f = {0};
    struct caseload file;
    const int fd = memfd_create("caseload", 0);
    require(fd >= 0);
    require(write(fd, data, size) == (ssize_t)size);
    (void)snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    caseload_read(&(struct case_options){.path = path, .funder = "f", .laws = "Wlz | Jw"}, &f,
                  &file);
    if (f.fault_count == 0) {
        plan(&file, &f);
    }
    caseload_done(&file);
    findings_done(&f);
    (void)close(fd);
    return 0;
}
