#include "formats/table/findings.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"

static bool same(const struct finding *f, const struct place *at, const char *text)
{
    const char *sheet = at->sheet == NULL ? "" : at->sheet;
    return f->first.file == at->file && strncmp(f->sheet, sheet, sizeof f->sheet - 1) == 0 &&
           strcmp(f->text, text) == 0;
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

static void add(struct finding **list, size_t *count, uint64_t *untold, const struct place *at,
                struct bytes detail, const char *text)
{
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
            return;
        }
    }
    if (*count == FINDINGS_MAX) {
        (*untold)++;
        return;
    }
    if (*list == NULL) {
        *list = mem_new(FINDINGS_MAX, sizeof **list);
    }
    struct finding *f = &(*list)[(*count)++];
    *f = (struct finding){.first = place, .last = place, .count = 1};
    snprintf(f->text, sizeof f->text, "%s", text);
    copy_detail(f->detail, sizeof f->detail, detail);
    copy_detail(f->sheet, sizeof f->sheet, bytes_text(place.sheet == NULL ? "" : place.sheet));
    f->first.sheet = f->last.sheet = NULL;
}

void find_fault(struct findings *f, const struct place *at, struct bytes detail, const char *fmt,
                ...)
{
    char text[FINDING_TEXT_MAX];
    va_list args;
    va_start(args, fmt);
    vsnprintf(text, sizeof text, fmt, args);
    va_end(args);
    add(&f->faults, &f->fault_count, &f->untold, at, detail, text);
}

void find_notice(struct findings *f, const struct place *at, struct bytes detail, const char *fmt,
                 ...)
{
    char text[FINDING_TEXT_MAX];
    va_list args;
    va_start(args, fmt);
    vsnprintf(text, sizeof text, fmt, args);
    va_end(args);
    add(&f->notices, &f->notice_count, &f->omitted_notices, at, detail, text);
}

/* "nov.csv:3:4: ", "nov.xlsx[Energiedaten]!C4: " */
static void print_place(const struct finding *f, struct buf *out)
{
    const struct place *p = &f->first;
    if (p->file == NULL) {
        return;
    }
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
    buf_put_text(out, ": ");
}

static void print(const struct finding *f, const char *prefix, struct buf *out)
{
    buf_put_text(out, prefix);
    print_place(f, out);
    if (f->detail[0] != '\0') {
        buf_printf(out, "'%s': ", f->detail);
    }
    buf_put_text(out, f->text);
    if (f->count > 1) {
        buf_printf(out, " (%llu times", (unsigned long long)f->count);
        if (f->last.line > f->first.line) {
            buf_printf(out, ", the last in line %llu", (unsigned long long)f->last.line);
        }
        buf_put_u8(out, ')');
    }
    buf_put_u8(out, '\n');
}

void findings_print(const struct findings *f, const char *prefix, struct buf *out)
{
    require(prefix != NULL);
    for (size_t i = 0; i < f->notice_count; i++) {
        print(&f->notices[i], prefix, out);
    }
    if (f->omitted_notices > 0) {
        buf_printf(out, "%sand %llu further notices of other kinds\n", prefix,
                   (unsigned long long)f->omitted_notices);
    }
    for (size_t i = 0; i < f->fault_count; i++) {
        print(&f->faults[i], prefix, out);
    }
    if (f->untold > 0) {
        buf_printf(out, "%sand %llu further faults of other kinds\n", prefix,
                   (unsigned long long)f->untold);
    }
}

void findings_done(struct findings *f)
{
    free(f->faults);
    free(f->notices);
    *f = (struct findings){0};
}
