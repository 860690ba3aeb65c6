#include "apps/common/archive/series.h"

#include <ctype.h>

#include "apps/common/archive/record.h"
#include "input/json_access.h"

/* With a slash and five digits, that is the 35 characters of the French rule BR-FR-01. The limit
 * is on the series, so that it stays the same as the serial number grows. */
enum { SERIES_MAX = 29, HASH_DIGITS = 6 };

const char *series_number(struct arena *a, struct serial s)
{
    return arena_printf(a, "%s/%s/%lld", s.contract, s.seller, (long long)s.number);
}

/* Issued invoices and bank files have these numbers: a change would break their series. */
const char *series_short_number(struct arena *a, struct serial s)
{
    const char *whole = arena_printf(a, "%s/%s", s.contract, s.seller);
    const char *series = whole;
    const size_t prefix = strlen(s.contract);
    if (strlen(series) > SERIES_MAX && strncmp(s.seller, s.contract, prefix) == 0 &&
        s.seller[prefix] == '.') {
        series = arena_printf(a, "%s/%s", s.contract, s.seller + prefix + 1);
    }
    if (strlen(series) > SERIES_MAX) {
        char hash[ARCHIVE_HASH_SIZE];
        archive_hash(bytes_text(whole), hash);
        series =
            arena_printf(a, "%.*s-%.*s", SERIES_MAX - 1 - HASH_DIGITS, series, HASH_DIGITS, hash);
    }
    char *number =
        arena_text(a, bytes_text(arena_printf(a, "%s/%lld", series, (long long)s.number)));
    for (char *at = number; *at != '\0'; at++) {
        if (!isalnum((uint8_t)*at) && *at != '/') {
            *at = '-';
        }
    }
    return number;
}

const char *series_new_number(struct arena *a, struct serial s, const char *country)
{
    return strcmp(country, "FR") == 0 ? series_short_number(a, s) : series_number(a, s);
}

const char *series_archive_name(struct arena *a, struct serial s)
{
    return arena_printf(a, "%s-%lld", s.seller, (long long)s.number);
}

const char *series_issued_number(struct arena *a, struct serial s, const struct folder *folder)
{
    char key[ARCHIVE_KEY_SIZE];
    struct errtext why;
    json_t *record = NULL;
    archive_key(&(struct archive_id){.kind = "invoice", .number = series_archive_name(a, s)}, 1,
                key);
    if (failed(archive_record_load(folder, key, &record, &why))) {
        return NULL;
    }
    const json_t *state = json_object_get(json_object_get(record, "details"), "state");
    const char *own = json_get_text_or_null(state, SERIES_ARCHIVED_NUMBER);
    const char *number = own != NULL ? arena_text(a, bytes_text(own)) : series_number(a, s);
    json_decref(record);
    return number;
}
