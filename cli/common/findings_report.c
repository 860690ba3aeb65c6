#include "cli/common/findings_report.h"

#include <stdio.h>
#include <stdlib.h>

#include <jansson.h>

#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "base/utf8.h"
#include "input/json_access.h"

enum { LINE_BYTES_MAX = 1 << 20, CHARACTER_BYTES_MAX = 4, RECORD_SEPARATOR = 0x1e };

/* The messages so far, while a failure is to be printed as JSON. */
static json_t *kept;
static const char *kept_reason;
static bool is_incomplete;

static bool wants_records(void)
{
    const char *form = getenv("CONCORDAT_MESSAGES");
    return form != NULL && strcmp(form, "json-seq") == 0;
}

/* Of the first character; 0 if it is not UTF-8. */
static size_t character_size(struct bytes text)
{
    for (size_t size = 1; size <= CHARACTER_BYTES_MAX && size <= text.size; size++) {
        if (utf8_valid(bytes_of(text.data, size))) {
            return size;
        }
    }
    return 0;
}

/* A message may quote any bytes, or be cut within a character. Those become U+FFFD. */
static json_t *lossy_string(struct bytes text)
{
    static const char REPLACEMENT[] = "\xef\xbf\xbd";
    SCOPED_FREE char *valid = mem_new(text.size + 1, strlen(REPLACEMENT));
    char *end = valid;
    for (size_t at = 0; at < text.size;) {
        const size_t size = character_size(bytes_of(text.data + at, text.size - at));
        if (size == 0) {
            end = mempcpy(end, REPLACEMENT, strlen(REPLACEMENT));
            at++;
        } else {
            end = mempcpy(end, text.data + at, size);
            at += size;
        }
    }
    json_t *string = json_stringn(valid, (size_t)(end - valid));
    return string;
}

/* The caller frees the result. */
static char *plain_copy(const char *text)
{
    char *copy = mem_text(text);
    copy[utf8_make_plain(copy, strlen(copy))] = '\0';
    return copy;
}

static void set_text(json_t *object, const char *key, const char *text)
{
    if (text != NULL && text[0] != '\0') {
        json_object_set_new(object, key, lossy_string(bytes_text(text)));
    }
}

static void set_number(json_t *object, const char *key, uint64_t number)
{
    if (number > 0) {
        json_set_int(object, key, (json_int_t)number);
    }
}

static json_t *message_record(const struct message *m, struct bytes line)
{
    json_t *arguments = json_array();
    for (size_t i = 0; i < m->argument_count; i++) {
        SCOPED_FREE char *argument = plain_copy(m->arguments[i]);
        json_array_append_new(arguments, lossy_string(bytes_text(argument)));
    }
    json_t *options = json_array();
    for (size_t i = 0; i < m->option_count; i++) {
        json_t *option = json_pack("{ss}", "name", m->options[i].name);
        set_text(option, "value", m->options[i].value);
        json_array_append_new(options, option);
    }
    return json_pack("{so ss ss so so}", "text", lossy_string(line), "severity",
                     severity_name(m->severity), "format", m->format, "arguments", arguments,
                     "options", options);
}

static json_t *finding_record(const struct finding *f, struct bytes line)
{
    json_t *record = message_record(&f->message, line);
    if (f->first.file != NULL) {
        SCOPED(buf) place = buf_empty(LINE_BYTES_MAX);
        finding_print_place(f, &place);
        json_object_set_new(record, "place", lossy_string(buf_bytes(&place)));
    }
    set_text(record, "file", f->first.file);
    set_text(record, "sheet", f->sheet);
    set_number(record, "line", f->first.line);
    set_number(record, "column", f->first.column);
    set_text(record, "detail", f->detail);
    if (f->count > 1) {
        set_number(record, "count", f->count);
        set_number(record, "last_line", f->last.line);
    }
    return record;
}

/* Frees the record. */
static void write_record(json_t *record)
{
    SCOPED_FREE char *json = json_dumps(record, JSON_COMPACT);
    require(json != NULL);
    fprintf(stderr, "%c%s\n", RECORD_SEPARATOR, json);
    json_decref(record);
}

void findings_keep(void)
{
    kept = wants_records() ? NULL : json_array();
}

void findings_keep_reason(const char *reason)
{
    kept_reason = reason;
}

void findings_keep_diagnostic(const char *file, uint32_t line, uint32_t column, const char *text)
{
    if (kept != NULL) {
        json_t *record = json_object();
        set_text(record, "text", text);
        set_text(record, "severity", severity_name(SEVERITY_ERROR));
        set_text(record, "file", file);
        set_number(record, "line", line);
        set_number(record, "column", column);
        json_array_append_new(kept, record);
    }
}

void findings_print_error(int exit_code)
{
    if (kept == NULL) {
        return;
    }
    json_t *last = json_array_get(kept, json_array_size(kept) - 1);
    json_auto_t *error =
        json_pack("{s{si ss* sO* sO}}", "error", "exit", exit_code, "reason", kept_reason,
                  "message", json_object_get(last, "text"), "findings", kept);
    (void)json_dumpf(error, stderr, JSON_COMPACT);
    (void)fputc('\n', stderr);
}

void findings_print_kept(void)
{
    if (json_array_size(kept) == 0) {
        return;
    }
    json_auto_t *all = json_pack("{sO}", "findings", kept);
    (void)json_dumpf(all, stderr, JSON_COMPACT);
    (void)fputc('\n', stderr);
}

void findings_mark_incomplete(void)
{
    is_incomplete = true;
}

bool findings_is_incomplete(void)
{
    return is_incomplete;
}

static void write_line(enum severity severity, const char *line)
{
    const bool is_labelled = severity == SEVERITY_WARNING || severity == SEVERITY_NOTE;
    fprintf(stderr, "concordat: %s%s%s\n", is_labelled ? severity_name(severity) : "",
            is_labelled ? ": " : "", line);
}

void findings_write_message(const struct message *m)
{
    SCOPED_FREE char *line = plain_copy(m->text); /* it may quote nodes and files */
    fflush(stdout);
    if (wants_records()) {
        write_record(message_record(m, bytes_text(line)));
    } else {
        write_line(m->severity, line);
    }
    if (kept != NULL && m->severity != SEVERITY_PROGRESS) {
        json_array_append_new(kept, message_record(m, bytes_text(line)));
    }
}

static void write_finding(void *context, const struct finding *f)
{
    struct buf *line = context;
    buf_clear(line);
    finding_print(f, line);
    if (kept != NULL) {
        json_array_append_new(kept, finding_record(f, buf_bytes(line)));
    }
    if (wants_records()) {
        write_record(finding_record(f, buf_bytes(line)));
    } else {
        const size_t size = utf8_make_plain((char *)line->data, line->size); /* it quotes a file */
        SCOPED_FREE char *text = mem_new(size + 1, 1);
        memcpy(text, line->data, size);
        write_line(f->message.severity, text);
    }
}

static bool leaves_out(const struct findings *f)
{
    for (size_t i = 0; i < f->notice_count; i++) {
        if (f->notices[i].message.severity == SEVERITY_ERROR) {
            return true;
        }
    }
    return f->omitted_notices > 0 && f->omitted_severity == SEVERITY_ERROR;
}

void findings_write(const struct findings *f)
{
    SCOPED(buf) line = buf_empty(LINE_BYTES_MAX);
    findings_each(f, &line, write_finding);
    is_incomplete |= leaves_out(f);
}

bool findings_report(struct findings *f)
{
    const bool good = f->fault_count == 0;
    findings_write(f);
    findings_done(f);
    return good;
}
