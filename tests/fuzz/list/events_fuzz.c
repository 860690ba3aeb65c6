/* Target: any file as a list of events, members and people. The first byte chooses options. */
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

#include "apps/common/people/people.h"
#include "tests/unit/apps/formats/list/sample.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0) {
        return 0;
    }
    char path[64];
    struct findings f = {0};
    const struct list_options options = {.split = (data[0] & 2) != 0,
                                         .member_dates = (data[0] & 8) != 0,
                                         .notation.never_grouped = (data[0] & 4) != 0};
    const int fd = memfd_create("list", 0);
    require(fd >= 0);
    require(write(fd, data + 1, size - 1) == (ssize_t)size - 1);
    (void)snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    json_decref(
        sample_events(path, bytes_text((data[0] & 1) != 0 ? "plan" : "admit"), &options, &f));
    struct people people;
    people_read(path, (data[0] & 1) != 0 ? NULL : "solar", &people, &f);
    struct buf copy;
    buf_init(&copy, LIST_BYTES_MAX);
    people_copy_without(path, "solar", &(struct map){0}, &copy, &f);
    buf_done(&copy);
    people_done(&people);
    findings_done(&f);
    (void)close(fd);
    return 0;
}
