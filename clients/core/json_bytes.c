#include "clients/core/json_bytes.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/clock.h"
#include "base/hex.h"
#include "base/mem.h"

json_t *show_text(struct bytes text)
{
    json_t *value =
        text.size == 0 ? json_string("") : json_stringn((const char *)text.data, text.size);
    return value == NULL ? json_string("") : value;
}

json_t *show_hex(struct bytes bytes)
{
    char *text = mem_new(1, bytes.size * 2 + 1);
    hex_encode(bytes, text);
    json_t *value = json_string(text);
    free(text);
    return value;
}

void show_time(uint64_t unix_ns, char ret[SHOW_TIME_SIZE])
{
    time_t seconds = (time_t)(unix_ns / NS_PER_S);
    struct tm tm;
    char day[24] = "?";
    if (gmtime_r(&seconds, &tm) != NULL) {
        strftime(day, sizeof day, "%Y-%m-%dT%H:%M:%S", &tm);
    }
    snprintf(ret, SHOW_TIME_SIZE, "%s.%03uZ", day, (unsigned)(unix_ns % NS_PER_S / NS_PER_MS));
}
