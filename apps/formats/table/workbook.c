#include "apps/formats/table/workbook.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "apps/formats/table/archive.h"
#include "apps/formats/table/sheet.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/utf8.h"

enum { SHEETS_MAX = 1024, RELATIONS_MAX = 8192, PART_NAME_MAX = 512 };

#define SAVE "open it in a spreadsheet program and save it as .xlsx or CSV"

struct sheet {
    char *name, *part; /* owned */
};

struct relation {
    char *id, *type, *target; /* owned; target: the name of a part */
};

struct workbook {
    struct source *source;
    struct archive *archive; /* owned */
    struct sheet *sheets;    /* owned */
    size_t sheet_count;
    struct texts shared;
    struct styles styles;
    bool date1904;
};

/* While the workbook is opened. */
struct opening {
    struct workbook *book;
    char main[PART_NAME_MAX];   /* the part that lists the sheets */
    const char *base;           /* the part whose relations are read */
    struct relation *relations; /* owned */
    size_t relation_count;
    bool is_workbook;
};

/* ---- what it is ---- */

static bool begins_with(struct source *s, const char *magic, size_t size)
{
    uint8_t head[8];
    source_rewind(s);
    size_t got = source_bytes(s, head, sizeof head);
    source_rewind(s);
    return bytes_has_prefix(bytes_of(head, got), bytes_of(magic, size));
}

/* Compound File Binary: .xls, and every workbook with a password. */
static bool is_compound(struct source *s)
{
    return begins_with(s, "\xd0\xcf\x11\xe0", 4);
}

/* PDF, PNG, JPEG. Read as text, their bytes can pass for a table. */
static bool is_picture(struct source *s)
{
    return begins_with(s, "%PDF-", 5) || begins_with(s, "\x89PNG", 4) ||
           begins_with(s, "\xff\xd8\xff", 3);
}

bool workbook_known(struct source *s)
{
    return is_compound(s) || is_picture(s) || begins_with(s, "PK\x03\x04", 4) ||
           begins_with(s, "PK\x05\x06", 4);
}

/* ---- relations: ECMA-376 part 2, 9 ---- */

/* "xl/workbook.xml" and "../a/b.xml" give "a/b.xml"; "/a/b.xml" too. False: too long. */
static bool resolve(const char *base, const char *target, char *ret)
{
    const char *folder_end = strrchr(base, '/');
    size_t size = 0;
    if (target[0] != '/' && target[0] != '\\' && folder_end != NULL) {
        size = (size_t)(folder_end - base);
        memcpy(ret, base, size);
    }
    while (*target != '\0') {
        size_t step = strcspn(target, "/\\");
        if (step == 2 && memcmp(target, "..", 2) == 0) {
            while (size > 0 && ret[--size] != '/') {
            }
        } else if (step > 0 && !(step == 1 && target[0] == '.')) {
            if (size + step + 2 > PART_NAME_MAX) {
                return false;
            }
            if (size > 0) {
                ret[size++] = '/';
            }
            memcpy(ret + size, target, step);
            size += step;
        }
        target += step + (target[step] != '\0');
    }
    ret[size] = '\0';
    return true;
}

static void on_relation(struct xml *x, const char *name, const char **attributes)
{
    struct opening *o = x->ctx;
    char part[PART_NAME_MAX];
    const char *id = xml_attribute(attributes, "Id");
    const char *type = xml_attribute(attributes, "Type");
    const char *target = xml_attribute(attributes, "Target");
    if (strcmp(name, "Relationship") != 0 || id == NULL || type == NULL || target == NULL ||
        o->relation_count == RELATIONS_MAX || !resolve(o->base, target, part)) {
        return;
    }
    const char *last = strrchr(type, '/');
    o->relations = mem_resize(o->relations, o->relation_count + 1, sizeof *o->relations);
    o->relations[o->relation_count++] =
        (struct relation){mem_text(id), mem_text(last == NULL ? type : last + 1), mem_text(part)};
}

static void ignore_end(struct xml *x, const char *name, struct bytes text)
{
    (void)x, (void)name, (void)text;
}

static void forget_relations(struct opening *o)
{
    for (size_t i = 0; i < o->relation_count; i++) {
        free(o->relations[i].id);
        free(o->relations[i].type);
        free(o->relations[i].target);
    }
    free(o->relations);
    o->relations = NULL;
    o->relation_count = 0;
}

/* The relations of a part; "": of the archive. */
static err read_relations(struct opening *o, const char *base, struct errtext *reterr)
{
    char part[PART_NAME_MAX + 16];
    struct xml x = {.on_begin = on_relation, .on_end = ignore_end, .ctx = o};
    const char *slash = strrchr(base, '/');
    int folder = slash == NULL ? 0 : (int)(slash - base) + 1;
    snprintf(part, sizeof part, "%.*s_rels/%s.rels", folder, base, base + folder);
    forget_relations(o);
    o->base = base;
    return archive_read(o->book->archive, part, &x, reterr);
}

static const struct relation *find_type(const struct opening *o, const char *type)
{
    for (size_t i = 0; i < o->relation_count; i++) {
        if (strcmp(o->relations[i].type, type) == 0) {
            return &o->relations[i];
        }
    }
    return NULL;
}

/* ---- the list of sheets ---- */

static bool is_true(const char *value)
{
    return value != NULL && (strcmp(value, "1") == 0 || strcmp(value, "true") == 0);
}

static bool has_sheet(const struct workbook *w, const char *part)
{
    for (size_t i = 0; i < w->sheet_count; i++) {
        if (strcasecmp(w->sheets[i].part, part) == 0) {
            return true;
        }
    }
    return false;
}

/* A chart or a macro in a sheet of its own has no cells; a part is one sheet only. */
static void add_sheet(struct opening *o, const char *name, const char *id)
{
    struct workbook *w = o->book;
    for (size_t i = 0; i < o->relation_count && w->sheet_count < SHEETS_MAX; i++) {
        const struct relation *r = &o->relations[i];
        if (strcmp(r->id, id) == 0 && strcmp(r->type, "worksheet") == 0 &&
            !has_sheet(w, r->target)) {
            char *plain = mem_text(name);
            plain[utf8_make_plain(plain, strlen(plain))] = '\0';
            w->sheets = mem_resize(w->sheets, w->sheet_count + 1, sizeof *w->sheets);
            w->sheets[w->sheet_count++] = (struct sheet){plain, mem_text(r->target)};
            return;
        }
    }
}

static void on_workbook(struct xml *x, const char *name, const char **attributes)
{
    struct opening *o = x->ctx;
    if (strcmp(name, "workbook") == 0) {
        o->is_workbook = true;
    } else if (strcmp(name, "workbookPr") == 0) {
        o->book->date1904 = is_true(xml_attribute(attributes, "date1904"));
    } else if (strcmp(name, "sheet") == 0) {
        const char *title = xml_attribute(attributes, "name");
        const char *id = xml_attribute(attributes, "id");
        if (title != NULL && id != NULL) {
            add_sheet(o, title, id);
        }
    }
}

/* ---- opening ---- */

/* The part that lists the sheets, or a fault about what the archive is instead. */
static err find_main(struct opening *o, struct errtext *reterr)
{
    const struct archive *a = o->book->archive;
    if (archive_has(a, "content.xml") && archive_has(a, "META-INF/manifest.xml")) {
        return err_fail(reterr, ERR_UNSUPPORTED, "is an OpenDocument file (.ods); " SAVE);
    }
    if (archive_has(a, "xl/workbook.bin")) {
        return err_fail(reterr, ERR_UNSUPPORTED, "is a binary workbook (.xlsb); " SAVE);
    }
    if (!archive_has(a, "_rels/.rels") && !archive_has(a, "xl/workbook.xml")) {
        return err_fail(reterr, ERR_UNSUPPORTED,
                        "is a ZIP archive and no workbook; unpack it and "
                        "name the files in it");
    }
    snprintf(o->main, sizeof o->main, "xl/workbook.xml");
    if (archive_has(a, "_rels/.rels")) {
        TRY(read_relations(o, "", reterr));
        const struct relation *r = find_type(o, "officeDocument");
        if (r != NULL) {
            snprintf(o->main, sizeof o->main, "%s", r->target);
        }
    }
    return err_ok();
}

static err damaged(err e, struct errtext *reterr)
{
    char why[ERR_TEXT_MAX];
    snprintf(why, sizeof why, "%s", reterr->text);
    return err_fail(reterr, e.code, "is a damaged workbook; fetch it again, or " SAVE " (%.200s)",
                    why);
}

static err read_book(struct opening *o, struct errtext *reterr)
{
    struct workbook *w = o->book;
    struct xml x = {.on_begin = on_workbook, .on_end = ignore_end, .ctx = o};
    err e = read_relations(o, o->main, reterr);
    if (!failed(e)) {
        e = archive_read(w->archive, o->main, &x, reterr);
    }
    if (failed(e)) {
        return damaged(e, reterr);
    }
    if (!o->is_workbook || w->sheet_count == 0) {
        return err_fail(reterr, ERR_UNSUPPORTED,
                        "has no sheet with cells; save the table as .xlsx "
                        "or CSV");
    }
    const struct relation *texts = find_type(o, "sharedStrings");
    if (texts != NULL) {
        e = texts_read(&w->shared, w->archive, texts->target, reterr);
    }
    const struct relation *styles = find_type(o, "styles");
    if (!failed(e) && styles != NULL && archive_has(w->archive, styles->target)) {
        e = styles_read(&w->styles, w->archive, styles->target, reterr);
    }
    return failed(e) && !err_is(e, ERR_FULL) ? damaged(e, reterr) : e;
}

static err open_book(struct opening *o, struct errtext *reterr)
{
    struct workbook *w = o->book;
    if (is_compound(w->source)) {
        return err_fail(reterr, ERR_UNSUPPORTED,
                        "is an old workbook (.xls) or one with a password;"
                        " take the password off, or " SAVE);
    }
    if (is_picture(w->source)) {
        return err_fail(reterr, ERR_UNSUPPORTED,
                        "is a PDF or a picture, which cannot be read as a table;"
                        " get the data as .xlsx or CSV");
    }
    err e = archive_open(w->source, &w->archive, reterr);
    if (failed(e)) {
        return err_is(e, ERR_LIMIT) ? e : damaged(e, reterr);
    }
    TRY(find_main(o, reterr));
    return read_book(o, reterr);
}

struct workbook *workbook_open(struct source *s, struct findings *f)
{
    struct errtext why;
    struct workbook *w = mem_new(1, sizeof *w);
    struct opening o = {.book = w};
    require(s != NULL);
    require(f != NULL);
    w->source = s;
    err e = open_book(&o, &why);
    forget_relations(&o);
    if (failed(e)) {
        struct place at = {.file = s->name};
        find_fault(f, &at, bytes_of("", 0), "%s", why.text);
        workbook_free(w);
        return NULL;
    }
    return w;
}

void workbook_free(struct workbook *w)
{
    if (w == NULL) {
        return;
    }
    for (size_t i = 0; i < w->sheet_count; i++) {
        free(w->sheets[i].name);
        free(w->sheets[i].part);
    }
    free(w->sheets);
    texts_done(&w->shared);
    styles_done(&w->styles);
    archive_free(w->archive);
    free(w);
}

size_t workbook_sheets(const struct workbook *w)
{
    return w->sheet_count;
}

struct table workbook_sheet(struct workbook *w, size_t index)
{
    require(w != NULL);
    require(index < w->sheet_count);
    return (struct table){.source = w->source,
                          .sheet = w->sheets[index].name,
                          .date1904 = w->date1904,
                          .book = w,
                          .index = index};
}

void workbook_each(const struct table *t, struct findings *f, table_on_row *on_row, void *ctx)
{
    struct workbook *w = t->book;
    require(w != NULL);
    require(t->index < w->sheet_count);
    sheet_each(t, w->archive, w->sheets[t->index].part, &w->shared,
               &(struct sheet_reader){f, on_row, ctx, &w->styles});
}
