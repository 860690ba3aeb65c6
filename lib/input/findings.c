#include "input/findings.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"

static bool same(const struct finding *f, const struct place *at, const char *text)
{
    const char *sheet = at->sheet == NULL ? "" : at->sheet;
    return f->first.file == at->file && strncmp(f->sheet, sheet, sizeof f->sheet - 1) == 0 &&
           strcmp(f->message.text, text) == 0;
}

/* The detail as it may be printed: control characters become blanks, long texts are cut at a
 * character. */
static void copy_detail(char *to, size_t room, struct bytes detail)
{
    size_t size = detail.size < room ? detail.size : room - 1;
    while (size < detail.size && size > 0 && (detail.data[size] & 0xc0) == 0x80) {
        size--;
    }
    for (size_t i = 0; i < size; i++) {
        to[i] = detail.data[i] < ' ' || detail.data[i] == 0x7f ? ' ' : (char)detail.data[i];
    }
    to[size] = '\0';
}

/* "c01, c02, c05, ..." */
static void add_name(struct finding *f, struct bytes name)
{
    size_t size = strlen(f->detail);
    if (name.size == 0 || size == 0) {
        return;
    }
    if (size + name.size + sizeof ", , ..." < sizeof f->detail) {
        memcpy(f->detail + size, ", ", 2);
        copy_detail(f->detail + size + 2, sizeof f->detail - size - 2, name);
    } else if (f->detail[size - 1] != '.') {
        memcpy(f->detail + size, ", ...", 6);
    }
}

/* Returns the message of a new finding, or NULL if the finding is only counted. */
__attribute__((format(printf, 7, 0))) static struct message *
add(struct finding **list, size_t *count, uint64_t *omitted_faults, enum severity severity,
    const struct place *at, struct bytes detail, const char *fmt, va_list args)
{
    char text[FINDING_TEXT_MAX];
    va_list copy;
    va_copy(copy, args);
    vsnprintf(text, sizeof text, fmt, copy);
    va_end(copy);
    struct place nowhere = {0};
    struct place place = at == NULL ? nowhere : *at;
    for (size_t i = *count; i-- > 0;) {
        struct finding *f = &(*list)[i];
        if (same(f, &place, text)) {
            f->count++;
            f->last = place;
            if (place.file == NULL) {
                add_name(f, detail);
            }
            return NULL;
        }
    }
    if (*count == FINDINGS_MAX) {
        (*omitted_faults)++;
        return NULL;
    }
    if (*list == NULL) {
        *list = mem_new(FINDINGS_MAX, sizeof **list);
    }
    struct finding *f = &(*list)[(*count)++];
    *f = (struct finding){.first = place, .last = place, .count = 1};
    message_init(&f->message, severity, sizeof text - 1, fmt, args);
    copy_detail(f->detail, sizeof f->detail, detail);
    copy_detail(f->sheet, sizeof f->sheet, bytes_text(place.sheet == NULL ? "" : place.sheet));
    f->first.sheet = f->last.sheet = NULL;
    return &f->message;
}

void find_fault(struct findings *f, const struct place *at, struct bytes detail, const char *fmt,
                ...)
{
    va_list args;
    va_start(args, fmt);
    f->latest =
        add(&f->faults, &f->fault_count, &f->omitted_faults, SEVERITY_ERROR, at, detail, fmt, args);
    va_end(args);
}

__attribute__((format(printf, 5, 0))) static void
add_notice(struct findings *f, enum severity severity, const struct place *at, struct bytes detail,
           const char *fmt, va_list args)
{
    const uint64_t omitted = f->omitted_notices;
    f->latest =
        add(&f->notices, &f->notice_count, &f->omitted_notices, severity, at, detail, fmt, args);
    if (f->omitted_notices > omitted && (omitted == 0 || severity < f->omitted_severity)) {
        f->omitted_severity = severity;
    }
}

void find_left_out(struct findings *f, const struct place *at, struct bytes detail, const char *fmt,
                   ...)
{
    va_list args;
    va_start(args, fmt);
    add_notice(f, SEVERITY_ERROR, at, detail, fmt, args);
    va_end(args);
}

void find_warning(struct findings *f, const struct place *at, struct bytes detail, const char *fmt,
                  ...)
{
    va_list args;
    va_start(args, fmt);
    add_notice(f, SEVERITY_WARNING, at, detail, fmt, args);
    va_end(args);
}

void find_note(struct findings *f, const struct place *at, struct bytes detail, const char *fmt,
               ...)
{
    va_list args;
    va_start(args, fmt);
    add_notice(f, SEVERITY_NOTE, at, detail, fmt, args);
    va_end(args);
}

void findings_suggest(struct findings *f, const char *option, const char *value)
{
    message_suggest(f->latest, option, value);
}

void finding_print_place(const struct finding *f, struct buf *out)
{
    const struct place *p = &f->first;
    require(p->file != NULL);
    buf_put_text(out, p->file);
    if (f->sheet[0] != '\0') {
        char letters[8];
        size_t at = sizeof letters - 1;
        letters[at] = '\0';
        for (uint32_t n = p->column; n > 0 && at > 0; n = (n - 1) / 26) {
            letters[--at] = (char)('A' + (n - 1) % 26);
        }
        buf_printf(out, "[%s]", f->sheet);
        if (p->line > 0) {
            buf_printf(out, "!%s%llu", letters + at, (unsigned long long)p->line);
        }
    } else if (p->line > 0) {
        buf_printf(out, ":%llu", (unsigned long long)p->line);
        if (p->column > 0) {
            buf_printf(out, ":%u", p->column);
        }
    }
}

void finding_print(const struct finding *f, struct buf *out)
{
    if (f->first.file != NULL) {
        finding_print_place(f, out);
        buf_put_text(out, ": ");
    }
    if (f->detail[0] != '\0') {
        buf_printf(out, "'%s': ", f->detail);
    }
    buf_put_text(out, f->message.text);
    if (f->count > 1) {
        buf_printf(out, " (%llu times", (unsigned long long)f->count);
        if (f->last.line > f->first.line) {
            buf_printf(out, ", the last in line %llu", (unsigned long long)f->last.line);
        }
        buf_put_u8(out, ')');
    }
}

__attribute__((format(printf, 4, 5))) static void visit_summary(void *context,
                                                                finding_visitor *on_finding,
                                                                enum severity severity,
                                                                const char *fmt, ...)
{
    struct finding summary = {.count = 1};
    va_list args;
    va_start(args, fmt);
    message_init(&summary.message, severity, FINDING_TEXT_MAX - 1, fmt, args);
    va_end(args);
    on_finding(context, &summary);
    message_done(&summary.message);
}

void findings_each(const struct findings *f, void *context, finding_visitor *on_finding)
{
    for (size_t i = 0; i < f->notice_count; i++) {
        on_finding(context, &f->notices[i]);
    }
    if (f->omitted_notices > 0) {
        visit_summary(context, on_finding, f->omitted_severity,
                      "and %llu further notices of other kinds",
                      (unsigned long long)f->omitted_notices);
    }
    for (size_t i = 0; i < f->fault_count; i++) {
        on_finding(context, &f->faults[i]);
    }
    if (f->omitted_faults > 0) {
        visit_summary(context, on_finding, SEVERITY_ERROR, "and %llu further faults of other kinds",
                      (unsigned long long)f->omitted_faults);
    }
}

void findings_done(struct findings *f)
{
    for (size_t i = 0; i < f->fault_count; i++) {
        message_done(&f->faults[i].message);
    }
    for (size_t i = 0; i < f->notice_count; i++) {
        message_done(&f->notices[i].message);
    }
    free(f->faults);
    free(f->notices);
    *f = (struct findings){0};
}
