/* Target: meter_open with one file of any bytes, and what it then gives. The first byte chooses
 * options, so that files get further than their first doubt. */
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "apps/energy/meter/meter.h"
#include "base/require.h"
#include "tests/unit/findings_print.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void look(struct meter *m)
{
    struct meter_reading before = {.start_s = -1};
    struct meter_reading r;
    uint64_t count = 0;
    while (meter_next(m, &r)) {
        require(r.start_s % METER_QUARTER_S == 0);
        require(r.mwh >= 0);
        require(r.allocated_mwh >= 0);
        require(r.has_allocation || r.allocated_mwh == 0);
        require(r.point < meter_point_count(m));
        require(r.start_s > before.start_s || r.point > before.point);
        before = r;
        count++;
    }
    require(count >= meter_reading_count(m));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0) {
        return 0;
    }
    char path[64];
    int fd = memfd_create("f", 0);
    struct meter *m;
    struct errtext why;
    struct buf told;
    struct meter_options o = {.now_s = 1800000000,
                              .unit = (data[0] & 1) != 0 ? "kWh" : NULL,
                              .stamped = (enum meter_stamped)(data[0] >> 1 & 1),
                              .dates = (enum meter_dates)(data[0] >> 2 & 1),
                              .decimal = (enum meter_decimal)(data[0] >> 3 & 1),
                              .meter = (data[0] & 16) != 0 ? "c01" : NULL,
                              .sizes_are_right = (data[0] & 32) != 0,
                              .slots = (enum meter_slots)(size % 3),
                              .split_steps = (data[0] & 64) != 0,
                              .consumption = (enum meter_consumption)(data[0] >> 7)};
    require(fd >= 0);
    require(write(fd, data + 1, size - 1) == (ssize_t)size - 1);
    snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    const char *const paths[] = {path};
    struct meter *first = NULL;
    if (!failed(meter_open(paths, 1, &o, &first, &why)) && meter_proposal(first) != NULL) {
        memcpy(o.columns, meter_proposal(first)->columns, sizeof o.columns);
    }
    if (!failed(meter_open(paths, 1, &o, &m, &why))) {
        buf_init(&told, 1 << 20);
        findings_print(meter_findings(m), "", &told);
        buf_done(&told);
        if (meter_faults(m) == 0) {
            look(m);
        }
        meter_free(m);
    }
    meter_free(first);
    close(fd);
    return 0;
}
