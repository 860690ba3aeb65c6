#include "apps/formats/table/styles.h"

#include <stdlib.h>
#include <strings.h>

#include "base/mem.h"

static void append(struct number_format *f, const char *text, size_t size)
{
    const size_t used = strlen(f->text);
    if (used + size < sizeof f->text) {
        memcpy(f->text + used, text, size);
    }
}

static size_t character_size(const char *text)
{
    size_t size = *text != '\0';
    while (size > 0 && ((uint8_t)text[size] & 0xc0) == 0x80) {
        size++;
    }
    return size;
}

/* Reads one element of a format code and returns its size. */
static size_t parse_element(const char *code, struct number_format *f)
{
    if (*code == '"' || *code == '[') {
        const size_t size = strcspn(code + 1, *code == '"' ? "\"" : "]");
        if (*code == '"') {
            append(f, code + 1, size);
        } else if (code[1] == '$') { /* currency and locale: [$€-407] */
            append(f, code + 2, strcspn(code + 2, "-]"));
        } else {
            f->time |= strspn(code + 1, "hHmMsS") == size;
        }
        return 1 + size + (code[1 + size] != '\0');
    }
    if (strchr("\\_*", *code) != NULL) { /* a literal character, or padding */
        append(f, code + 1, *code == '\\' ? character_size(code + 1) : 0);
        return 1 + character_size(code + 1);
    }
    if (strncasecmp(code, "General", strlen("General")) == 0) {
        return strlen("General");
    }
    if (strchr("0#?", *code) != NULL) {
        const size_t size = strspn(code, "0#?.,");
        for (size_t i = size; code[i - 1] == ','; i--) {
            f->shift -= 3;
        }
        return size;
    }
    f->shift += *code == '%' ? 2 : 0;
    f->time |= strchr("dDmMyYhHsS", *code) != NULL && strpbrk(code, ":/-.") != NULL &&
               strpbrk(code, "0#") == NULL;
    append(f, code, character_size(code));
    return character_size(code);
}

/* The first section applies to positive numbers. */
static struct number_format parse_code(const char *code)
{
    struct number_format f = {0};
    while (*code != '\0' && *code != ';') {
        code += parse_element(code, &f);
    }
    return f;
}

static size_t parse_index(const char *text)
{
    return text == NULL ? 0 : strtoul(text, NULL, 10);
}

static void on_begin(struct xml *x, const char *name, const char **attributes)
{
    struct styles *s = x->ctx;
    const size_t id = parse_index(xml_attribute(attributes, "numFmtId"));
    const char *code = xml_attribute(attributes, "formatCode");
    s->in_formats |= strcmp(name, "numFmts") == 0;
    s->in_cell_styles |= strcmp(name, "cellXfs") == 0;
    if (s->in_formats && code != NULL && id < STYLES_MAX) {
        s->formats[id] = parse_code(code);
    } else if (s->in_cell_styles && strcmp(name, "xf") == 0 && s->count < STYLES_MAX) {
        s->format_ids[s->count++] = id < STYLES_MAX ? (uint16_t)id : 0;
    }
}

static void on_end(struct xml *x, const char *name, struct bytes text)
{
    struct styles *s = x->ctx;
    s->in_formats &= strcmp(name, "numFmts") != 0;
    s->in_cell_styles &= strcmp(name, "cellXfs") != 0;
}

err styles_read(struct styles *s, struct archive *a, const char *part, struct errtext *reterr)
{
    static const uint8_t BUILT_IN_PERCENTAGES[] = {9, 10};
    static const uint8_t BUILT_IN_TIMES[] = {14, 15, 16, 17, 18, 19, 20, 21, 22, 45, 46, 47};
    struct xml x = {.on_begin = on_begin, .on_end = on_end, .ctx = s};
    *s = (struct styles){.formats = mem_new(STYLES_MAX, sizeof *s->formats),
                         .format_ids = mem_new(STYLES_MAX, sizeof *s->format_ids)};
    for (size_t i = 0; i < sizeof BUILT_IN_PERCENTAGES; i++) {
        s->formats[BUILT_IN_PERCENTAGES[i]] = parse_code("0%");
    }
    for (size_t i = 0; i < sizeof BUILT_IN_TIMES; i++) {
        s->formats[BUILT_IN_TIMES[i]].time = true;
    }
    return archive_read(a, part, &x, reterr);
}

const struct number_format *styles_format(const struct styles *s, const char *style)
{
    const size_t index = parse_index(style);
    if (index >= s->count) {
        return NULL;
    }
    const struct number_format *f = &s->formats[s->format_ids[index]];
    return f->text[0] != '\0' || f->shift != 0 || f->time ? f : NULL;
}

void styles_done(struct styles *s)
{
    free(s->formats);
    free(s->format_ids);
    *s = (struct styles){0};
}
