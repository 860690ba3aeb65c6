/* Target: any file as a calendar, a price series or prices between members. The first byte chooses
 * options. */
#include "apps/energy/meter/zone.h"
#include "apps/energy/prices/price_files.h"
#include "tests/fuzz/energy/memory_file.h"

enum { MARCH_27 = 20904, MARCH_29 = 20906, OCTOBER_31 = 21122 }; /* of 2027 */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0) {
        return 0;
    }
    struct price_options options = {.contract = "solar",
                                    .schedule = "spot",
                                    .column = (data[0] & 1) != 0 ? "ES" : NULL,
                                    .stamped = (enum meter_stamped)((data[0] >> 1 & 3) % 3),
                                    .step_s = (data[0] & 8) != 0 ? 1800 : 0,
                                    .first = SCHEDULE_DAY_FIRST,
                                    .last = SCHEDULE_DAY_LAST};
    const struct memory_file file = memory_file_of(bytes_of(data + 1, size - 1));
    struct findings findings = {0};
    struct price_files files;
    struct civil_zone zone;
    require(zone_find("Europe/Paris", &zone));
    require((data[0] & 16) == 0 || price_unit_parse("ct/kWh", &options.unit));
    price_files_init(&files, &options, zone, &findings);
    price_files_read(&files, file.path);
    price_files_expand(&files, MARCH_27, MARCH_29);
    price_files_expand(&files, OCTOBER_31, OCTOBER_31);
    price_files_done(&files);
    findings_done(&findings);
    (void)close(file.fd);
    return 0;
}
