/* Formats bytes and times for JSON output and for the files that clients write. */
#ifndef CLIENTS_CORE_JSON_BYTES_H
#define CLIENTS_CORE_JSON_BYTES_H

#include <jansson.h>

#include "base/bytes.h"

enum { SHOW_TIME_SIZE = 40 };

/* Returns a new JSON string, which is "" if the bytes are not UTF-8. */
json_t *show_text(struct bytes text);

/* Returns a new JSON string with the bytes in hexadecimal. */
json_t *show_hex(struct bytes bytes);

/* "2026-07-01T10:00:00.123Z". */
void show_time(uint64_t unix_ns, char ret[SHOW_TIME_SIZE]);

#endif
