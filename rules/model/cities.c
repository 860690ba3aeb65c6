#include "rules/model/cities.h"

/* Only those that have followed the rule in every year since 1997: not Riga, Tallinn, Vilnius. */
static const struct city cities[] = {
    {"Europe/Paris", 1, 1},     {"Europe/Amsterdam", 1, 1}, {"Europe/Brussels", 1, 1},
    {"Europe/Berlin", 1, 1},    {"Europe/Madrid", 1, 1},    {"Europe/Rome", 1, 1},
    {"Europe/Andorra", 1, 2},   {"Europe/Belgrade", 1, 2},  {"Europe/Bratislava", 1, 2},
    {"Europe/Budapest", 1, 2},  {"Europe/Busingen", 1, 2},  {"Europe/Copenhagen", 1, 2},
    {"Europe/Gibraltar", 1, 2}, {"Europe/Ljubljana", 1, 2}, {"Europe/Luxembourg", 1, 2},
    {"Europe/Malta", 1, 2},     {"Europe/Monaco", 1, 2},    {"Europe/Oslo", 1, 2},
    {"Europe/Podgorica", 1, 2}, {"Europe/Prague", 1, 2},    {"Europe/San_Marino", 1, 2},
    {"Europe/Sarajevo", 1, 2},  {"Europe/Skopje", 1, 2},    {"Europe/Stockholm", 1, 2},
    {"Europe/Tirane", 1, 2},    {"Europe/Vaduz", 1, 2},     {"Europe/Vatican", 1, 2},
    {"Europe/Vienna", 1, 2},    {"Europe/Warsaw", 1, 2},    {"Europe/Zagreb", 1, 2},
    {"Europe/Zurich", 1, 2},    {"Africa/Ceuta", 1, 2},     {"Europe/Dublin", 0, 2},
    {"Europe/Lisbon", 0, 2},    {"Europe/London", 0, 2},    {"Atlantic/Canary", 0, 2},
    {"Atlantic/Faroe", 0, 2},   {"Atlantic/Madeira", 0, 2}, {"Europe/Athens", 2, 2},
    {"Europe/Bucharest", 2, 2}, {"Europe/Helsinki", 2, 2},  {"Europe/Mariehamn", 2, 2},
    {"Europe/Sofia", 2, 2},     {"Atlantic/Azores", -1, 2},
};

const struct city *city_named(struct bytes name)
{
    for (size_t i = 0; i < sizeof cities / sizeof cities[0]; i++) {
        if (bytes_equal(name, bytes_text(cities[i].name))) {
            return &cities[i];
        }
    }
    return NULL;
}
