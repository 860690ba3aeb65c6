#include "formats/meter/zone.h"

#include <strings.h>

#include "base/require.h"

enum { HOUR_S = 3600 };

/* Cities by the standard time of their clocks; all follow the European rule. */
static const struct {
    const char *name;
    int32_t hours;
} CITIES[] = {
    {"Europe/Lisbon", 0},     {"Atlantic/Canary", 0},   {"Atlantic/Madeira", 0},
    {"Atlantic/Faroe", 0},    {"Europe/London", 0},     {"Europe/Dublin", 0},
    {"Atlantic/Azores", -1},  {"Europe/Vienna", 1},     {"Europe/Zurich", 1},
    {"Europe/Prague", 1},     {"Europe/Paris", 1},      {"Europe/Brussels", 1},
    {"Europe/Amsterdam", 1},  {"Europe/Berlin", 1},     {"Europe/Madrid", 1},
    {"Europe/Rome", 1},       {"Europe/Luxembourg", 1}, {"Europe/Copenhagen", 1},
    {"Europe/Stockholm", 1},  {"Europe/Oslo", 1},       {"Europe/Warsaw", 1},
    {"Europe/Budapest", 1},   {"Europe/Bratislava", 1}, {"Europe/Ljubljana", 1},
    {"Europe/Zagreb", 1},     {"Europe/Belgrade", 1},   {"Europe/Monaco", 1},
    {"Europe/Malta", 1},      {"Europe/Andorra", 1},    {"Europe/Vaduz", 1},
    {"Europe/San_Marino", 1}, {"Europe/Vatican", 1},    {"Europe/Sarajevo", 1},
    {"Europe/Skopje", 1},     {"Europe/Podgorica", 1},  {"Europe/Tirane", 1},
    {"Europe/Gibraltar", 1},  {"Africa/Ceuta", 1},      {"CET", 1},
    {"Europe/Athens", 2},     {"Europe/Helsinki", 2},   {"Europe/Bucharest", 2},
    {"Europe/Sofia", 2},      {"Europe/Riga", 2},       {"Europe/Tallinn", 2},
    {"Europe/Vilnius", 2},    {"Europe/Kyiv", 2},       {"Asia/Nicosia", 2},
};

bool zone_find(const char *name, struct civil_zone *ret)
{
    for (size_t i = 0; i < sizeof CITIES / sizeof *CITIES; i++) {
        if (strcasecmp(name, CITIES[i].name) == 0) {
            *ret = (struct civil_zone){.offset_s = CITIES[i].hours * HOUR_S, .summer = true};
            return true;
        }
    }
    return civil_zone_parse(bytes_text(name), ret) == NUM_OK;
}

static int32_t offset_at(struct civil_zone zone, int64_t utc_s)
{
    int32_t offset = zone.offset_s;
    if (civil_zone_offset(zone, utc_s, &offset) != NUM_OK) {
        offset = zone.offset_s; /* before 1997: refused elsewhere */
    }
    return offset;
}

enum zone_times zone_instant(struct civil_zone zone, int64_t local_s, int64_t *ret_utc_s)
{
    int64_t standard = local_s - zone.offset_s;
    int64_t summer = standard - HOUR_S;
    require(ret_utc_s != NULL);
    *ret_utc_s = standard;
    if (!zone.summer) {
        return ZONE_ONCE;
    }
    bool in_standard = offset_at(zone, standard) == zone.offset_s;
    if (offset_at(zone, summer) == zone.offset_s) {
        return in_standard ? ZONE_ONCE : ZONE_NEVER;
    }
    *ret_utc_s = summer;
    return in_standard ? ZONE_TWICE : ZONE_ONCE;
}

int64_t zone_local(struct civil_zone zone, int64_t utc_s)
{
    return utc_s + offset_at(zone, utc_s);
}
