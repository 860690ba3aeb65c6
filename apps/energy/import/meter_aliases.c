#include "apps/energy/import/meter_aliases.h"

#include <stdlib.h>

#include "base/mem.h"
#include "clients/core/rows.h"

void meter_aliases_add(struct meter_aliases *a, const char *listed, const char *recorded)
{
    (void)map_put(&a->by_listed, bytes_text(listed), arena_text(&a->arena, bytes_text(recorded)));
    (void)map_put(&a->by_recorded, bytes_text(recorded), arena_text(&a->arena, bytes_text(listed)));
}

static void on_alias(void *aliases, struct table_row *row)
{
    meter_aliases_add(aliases, field_text(row, "name"), field_text(row, "meter"));
}

err meter_aliases_read(const struct law *law, const char *owner, struct meter_aliases *ret)
{
    const struct table_scan scan = {law->programs[0], "listed_as", owner,
                                    ROWS_OPTIONAL,    on_alias,    ret};
    struct rows rows;
    *ret = (struct meter_aliases){0};
    arena_init(&ret->arena, SESSION_ARENA);
    return rows_for_each(law->session, &scan, false, &rows);
}

static const char *other_name(const struct map *names, const char *name)
{
    const char *other = name == NULL ? NULL : map_get(names, bytes_text(name));
    return other == NULL ? name : other;
}

const char *meter_aliases_recorded(const struct meter_aliases *a, const char *listed)
{
    return other_name(&a->by_listed, listed);
}

const char *meter_aliases_listed(const struct meter_aliases *a, const char *recorded)
{
    return other_name(&a->by_recorded, recorded);
}

void meter_aliases_apply(const struct meter_aliases *a, struct points_list *list)
{
    for (struct meter_known *k = list->known; k < list->known + list->count; k++) {
        const char *recorded = meter_aliases_recorded(a, k->point);
        if (recorded != k->point) {
            free((char *)k->point);
            k->point = mem_text(recorded);
        }
    }
}

err meter_aliases_rename(const struct law *law, const char *owner, struct points_list *list)
{
    struct meter_aliases aliases;
    const err e = meter_aliases_read(law, owner, &aliases);
    meter_aliases_apply(&aliases, list);
    meter_aliases_done(&aliases);
    return e;
}

void meter_aliases_done(struct meter_aliases *a)
{
    map_done(&a->by_listed);
    map_done(&a->by_recorded);
    arena_done(&a->arena);
}
