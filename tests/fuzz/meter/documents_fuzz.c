/* Targets: the formats of apps/energy/meter/document.h. Each reads what it knows by its
 * beginning. */
#include <stddef.h>
#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

#include "apps/energy/meter/document.h"
#include "base/require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct document_format *const FORMATS[] = {&FORMAT_SDAT, &FORMAT_GREEN_BUTTON,
                                                     &FORMAT_MSCONS, &FORMAT_EDA_RECORD};
    struct meter_options options = {.now_s = UINT64_C(1800000000)};
    struct source s = {.name = "f", .fd = memfd_create("f", MFD_CLOEXEC)};
    struct findings f = {0};
    struct take t;
    uint8_t begin[4096];
    require(s.fd >= 0);
    require(write(s.fd, data, size) == (ssize_t)size);
    struct findings flaws = {0};
    (void)source_decode_stored(&s, &flaws); /* it takes any bytes */
    findings_done(&flaws);
    struct bytes text = bytes_of(begin, source_bytes(&s, begin, sizeof begin));
    for (size_t i = 0; i < sizeof FORMATS / sizeof *FORMATS; i++) {
        if (FORMATS[i]->known(text)) {
            take_init(&t, &options, &f);
            FORMATS[i]->read(&s, &t);
            take_done(&t);
        }
    }
    findings_done(&f);
    source_close(&s);
    return 0;
}
