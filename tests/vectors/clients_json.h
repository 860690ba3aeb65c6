/* Reading the cases of clients/vectors. */
#ifndef TESTS_VECTORS_CLIENTS_JSON_H
#define TESTS_VECTORS_CLIENTS_JSON_H

#include <stdlib.h>

#include <jansson.h>

#include "base/arena.h"
#include "base/require.h"

static inline struct bytes member_text(const json_t *item, const char *name)
{
    const json_t *text = json_object_get(item, name);
    return json_is_string(text) ? bytes_of(json_string_value(text), json_string_length(text))
                                : bytes_text("");
}

/* Numbers of 64 bits stand in quotes. */
static inline uint64_t member_number(const json_t *item, const char *name)
{
    return strtoull((const char *)member_text(item, name).data, NULL, 10);
}

/* Arguments as the ledger reads them: {"$int":"12"} becomes 12. */
static inline const char *arguments_text(const json_t *args, struct arena *a)
{
    static const char MARK[] = "{\"$int\":\"";
    char *dumped = json_dumps(args, JSON_COMPACT);
    require(dumped != NULL);
    char *text = arena_text(a, bytes_text(dumped));
    free(dumped);
    for (char *at = strstr(text, MARK); at != NULL; at = strstr(at, MARK)) {
        memset(at, ' ', sizeof MARK - 1);
        memset(strchr(at, '"'), ' ', 2);
    }
    return text;
}

#endif
