/* Target: any file as an hours file. The first byte chooses the unit. */
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

#include "apps/care/hours/visits.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char *const UNITS[] = {"", "minutes", "decimal-hours", "h.mm"};
    static const char *const NO_COLUMNS[] = {NULL};
    if (size == 0) {
        return 0;
    }
    char path[64];
    struct findings f = {0};
    struct visits visits;
    const struct visits_options options = {.columns = NO_COLUMNS,
                                           .unit = time_stated_in(bytes_text(UNITS[data[0] % 4])),
                                           .zone = {.offset_s = 3600, .summer = true}};
    const int fd = memfd_create("hours", 0);
    require(fd >= 0);
    require(write(fd, data + 1, size - 1) == (ssize_t)size - 1);
    (void)snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    const bool is_read = visits_read(path, &options, &f, &visits);
    for (size_t i = 0; i < visits.count && is_read; i++) {
        require(civil_day_valid(visits.items[i].day));
        require(visits.items[i].minutes > 0 && visits.items[i].minutes <= DAY_MINUTES);
    }
    visits_done(&visits);
    findings_done(&f);
    (void)close(fd);
    return 0;
}
