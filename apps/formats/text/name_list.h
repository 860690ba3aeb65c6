/* A list of names for a message, shortened if it is long: "a, b, c, d, e and 3 more". */
#ifndef APPS_FORMATS_TEXT_NAME_LIST_H
#define APPS_FORMATS_TEXT_NAME_LIST_H

#include "base/arena.h"

/* Starts all zero. */
struct name_list {
    const char *shown; /* private */
    size_t count;
};

/* Copies the name into the arena if it is among those shown. */
void name_list_add(struct name_list *list, const char *name, struct arena *a);

/* Requires at least one name. */
const char *name_list_text(const struct name_list *list, struct arena *a);

#endif
