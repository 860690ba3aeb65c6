#include "gateway/jobs/messages.h"

#include <jansson.h>

#include "gateway/jobs/directory.h"
#include "gateway/json/json.h"
#include "input/json_access.h"

enum { RECORD_SEPARATOR = 0x1e }; /* RFC 7464 */

/* The path may be a finding's file, an argument, or part of a plain line. Searching the whole
 * record covers all of them, whatever the wording. */
static bool names_stored_list(struct bytes line)
{
    static const char FOLDER[] = DIRECTORY_LINKS "/";
    return memmem(line.data, line.size, FOLDER, strlen(FOLDER)) != NULL;
}

/* As the command prints it at a terminal. */
static const char *label_of(const json_t *record)
{
    const char *severity = json_get_text(record, "severity");
    return strcmp(severity, "warning") == 0 ? "warning: "
           : strcmp(severity, "note") == 0  ? "note: "
                                            : "";
}

/* Returns false, and appends nothing, if the line is not a record. */
static bool put_record(struct bytes line, struct buf *text, struct buf *findings)
{
    if (line.data[0] != RECORD_SEPARATOR) {
        return false;
    }
    const struct bytes json = bytes_of(line.data + 1, line.size - 1);
    json_t *record = json_loadb((const char *)json.data, json.size, 0, NULL);
    const char *message = json_string_value(json_object_get(record, "text"));
    const bool valid = message != NULL;
    if (valid) {
        buf_printf(text, "concordat: %s%s", label_of(record), message);
        buf_put_bytes(findings, json);
    }
    json_decref(record);
    return valid;
}

static void put_plain_line(struct bytes line, struct buf *text, struct buf *findings)
{
    buf_put_bytes(text, line);
    buf_put_text(findings, "{\"text\":");
    json_put_quoted(findings, line);
    buf_put_text(findings, ",\"severity\":\"error\"}");
}

void job_messages_put(struct bytes errors, bool redact, struct buf *ret)
{
    struct buf text;
    const char *separator = "";
    buf_init(&text, ret->size_max);
    buf_put_text(ret, "\"findings\":[");
    for (size_t at = 0; at < errors.size && !ret->overflow;) {
        const uint8_t *start = errors.data + at;
        const uint8_t *end = memchr(start, '\n', errors.size - at);
        const struct bytes line =
            bytes_of(start, end == NULL ? errors.size - at : (size_t)(end - start));
        at += line.size + 1;
        if (redact && names_stored_list(line)) {
            continue;
        }
        if (line.size > 0) {
            buf_put_text(ret, separator);
            separator = ",";
            if (!put_record(line, &text, ret)) {
                put_plain_line(line, &text, ret);
            }
        }
        if (end != NULL) {
            buf_put_u8(&text, '\n');
        }
    }
    buf_put_text(ret, "],\"messages\":");
    json_put_quoted(ret, buf_bytes(&text));
    ret->overflow |= text.overflow;
    buf_done(&text);
}
