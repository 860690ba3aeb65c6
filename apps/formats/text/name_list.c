#include "apps/formats/text/name_list.h"

#include "base/require.h"

enum { SHOWN_MAX = 5 };

void name_list_add(struct name_list *list, const char *name, struct arena *a)
{
    if (list->count == 0) {
        list->shown = arena_printf(a, "%s", name);
    } else if (list->count < SHOWN_MAX) {
        list->shown = arena_printf(a, "%s, %s", list->shown, name);
    }
    list->count++;
}

const char *name_list_text(const struct name_list *list, struct arena *a)
{
    require(list->count > 0);
    if (list->count <= SHOWN_MAX) {
        return list->shown;
    }
    return arena_printf(a, "%s and %zu more", list->shown, list->count - SHOWN_MAX);
}
