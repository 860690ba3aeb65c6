#include "apps/energy/meter/zone.h"

#include <strings.h>

#include "rules/model/zones.h"

bool zone_find(const char *name, struct civil_zone *ret)
{
    if (civil_zone_parse(bytes_text(name), ret) == NUM_OK) {
        return true;
    }
    for (size_t i = 0; zones_at(i) != NULL; i++) {
        if (strcasecmp(name, zones_at(i)->name) == 0) {
            *ret = zones_at(i)->zone;
            return true;
        }
    }
    return false;
}
