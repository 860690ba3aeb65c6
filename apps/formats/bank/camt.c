#include "apps/formats/bank/camt.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "apps/formats/bank/camt_xml.h"
#include "apps/formats/bank/csv.h"
#include "apps/formats/bank/mt940.h"
#include "apps/formats/table/archive.h"
#include "base/hex.h"
#include "base/map.h"
#include "base/scoped.h"
#include "crypto/sha256.h"

enum {
    PARTS_MAX = 20000, /* of an archive: a statement a day for fifty years */
    PAGES_MAX = 64,    /* statements that are searched for the previous page */
    NAMES_ARENA = 1 << 30,
    REF_CHARS_MIN = 8, /* what is shorter counts the entries of a day or a statement */
};
#define NOTHING bytes_of(NULL, 0)

/* ---- references ---- */

/* How often the key was counted before. */
static size_t count_up(struct map *m, struct arena *a, const char *key)
{
    size_t *count = map_get(m, bytes_text(key));
    if (count == NULL) {
        count = arena_new(a, 1, sizeof *count);
        map_put(m, bytes_text(key), count);
    }
    return (*count)++;
}

static void shorten(const char *bank_ref, char ret[CAMT_REF_SIZE])
{
    size_t size = strlen(bank_ref);
    uint8_t digest[SHA256_SIZE];
    snprintf(ret, CAMT_REF_SIZE, "%.30s", bank_ref);
    if (size >= CAMT_REF_SIZE) {
        sha256(bank_ref, size, digest);
        ret[CAMT_REF_SIZE - 14] = '~';
        hex_encode(bytes_of(digest, 6), ret + CAMT_REF_SIZE - 13);
    }
    for (char *c = ret; *c != '\0'; c++) {
        if (*c <= ' ' || *c > '~' || *c == '#') {
            *c = '_';
        }
    }
}

static void name_entries(struct camt *c, const struct camt_statement *s)
{
    struct camt_entry *entries = c->entries;
    struct map counts;
    SCOPED(arena) a = arena_empty(NAMES_ARENA);
    char key[CAMT_REF_SIZE + 16];
    map_init(&counts, 0, 0);
    for (size_t i = s->first; i < s->first + s->count; i++) {
        shorten(entries[i].bank_ref, entries[i].ref);
        snprintf(key, sizeof key, "%d %s", entries[i].day, entries[i].ref);
        (void)count_up(&counts, &a, key);
    }
    for (size_t i = s->first; i < s->first + s->count; i++) {
        struct camt_entry *e = &entries[i];
        snprintf(key, sizeof key, "%d %s", e->day, e->ref);
        const size_t *count = map_get(&counts, bytes_text(key));
        if (*count > 1 || strlen(e->ref) < REF_CHARS_MIN || e->ref[strspn(e->ref, "0")] == '\0') {
            e->ref[0] = '\0';
        }
    }
    map_done(&counts);
}

/* ---- files ---- */

static bool is_document(const char *part)
{
    const char *ending = strrchr(part, '.');
    size_t size = strlen(part);
    return size > 0 && part[size - 1] != '/' && strncmp(part, "__MACOSX/", 9) != 0 &&
           (ending == NULL || strcasecmp(ending, ".pdf") != 0);
}

static void read_part(struct camt *c, struct archive *a, const char *path, const char *part)
{
    struct xml x;
    struct errtext why;
    struct place at = {.file = arena_printf(&c->names, "%.200s/%.200s", path, part)};
    struct camt_xml *r = camt_xml_new(c, at.file, &x);
    err e = archive_read(a, part, &x, &why);
    const char *kind = camt_xml_end(r);
    if (failed(e)) {
        at.file = path;
        find_fault(c->findings, &at, NOTHING, "%s", why.text);
    } else if (kind != NULL) {
        find_note(c->findings, &at, NOTHING, "left out: %s", kind);
    }
}

static void read_archive(struct camt *c, struct source *s, const struct place *at)
{
    struct archive *a;
    struct errtext why;
    err e = archive_open(s, &a, &why);
    if (failed(e)) {
        find_fault(c->findings, at, NOTHING, "a ZIP archive that cannot be read: %s",
                   err_is(e, ERR_LIMIT) ? "it would unpack to too much" : why.text);
        return;
    }
    if (archive_has(a, "xl/workbook.xml") || archive_has(a, "content.xml")) {
        archive_free(a);
        csv_read_statement(c, s, at->file);
        return;
    }
    const char *part;
    for (size_t i = 0; (part = archive_part(a, i)) != NULL; i++) {
        if (i == PARTS_MAX) {
            find_fault(c->findings, at, NOTHING, "more than %d files in one archive", PARTS_MAX);
            break;
        }
        if (is_document(part)) {
            read_part(c, a, at->file, part);
        }
    }
    archive_free(a);
}

/* The text from its first tag on: editors and mail put blank lines before it. */
struct text {
    struct source *source;
    bool begun;
};

static size_t more_text(void *from, uint8_t *to, size_t size)
{
    struct text *t = from;
    size_t got = source_bytes(t->source, to, size);
    size_t blank = 0;
    while (!t->begun && blank + 1 < got && to[blank] <= ' ') {
        blank++;
    }
    t->begun = true;
    memmove(to, to + blank, got - blank);
    return got - blank;
}

static void read_text(struct camt *c, struct source *s, struct place at)
{
    struct xml x;
    struct errtext why;
    struct text text = {.source = s};
    uint8_t begin[4096];
    if (!source_decode(s, c->findings)) {
        return;
    }
    const size_t size = more_text(&text, begin, sizeof begin);
    if (size == 0 || begin[0] != '<') {
        (mt940_known(bytes_of(begin, size)) ? mt940_read : csv_read_statement)(c, s, at.file);
        return;
    }
    source_rewind(s);
    text.begun = false;
    struct camt_xml *r = camt_xml_new(c, at.file, &x);
    x.more = more_text;
    x.from = &text;
    x.encoding = "UTF-8";
    err e = xml_read(&x, &why);
    const char *kind = camt_xml_end(r);
    if (failed(e)) {
        at.line = x.line;
        at.column = x.column;
        find_fault(c->findings, &at, NOTHING, "damaged (%s); fetch it from the bank again",
                   why.text);
    } else if (kind != NULL) {
        find_fault(c->findings, &at, NOTHING, "%s", kind);
    }
}

static uint64_t faults_so_far(const struct findings *f)
{
    uint64_t count = f->omitted_faults;
    for (size_t i = 0; i < f->fault_count; i++) {
        count += f->faults[i].count;
    }
    return count;
}

void camt_read(struct camt *c, const char *path)
{
    struct source s;
    struct errtext why;
    struct place at = {.file = arena_printf(&c->names, "%s", path)};
    uint8_t magic[2] = {0};
    size_t before = c->statement_count;
    const size_t statuses_before = c->status_count;
    uint64_t faults = faults_so_far(c->findings);
    if (failed(source_open(path, &s, &why))) {
        find_fault(c->findings, NULL, NOTHING, "%s", why.text);
        return;
    }
    s.name = at.file;
    c->other[0] = '\0';
    if (source_bytes(&s, magic, sizeof magic) == 2 && memcmp(magic, "PK", 2) == 0) {
        read_archive(c, &s, &at);
    } else {
        read_text(c, &s, at);
    }
    source_close(&s);
    if (c->statement_count > before && c->other[0] != '\0') {
        find_note(c->findings, &at, bytes_text(c->other), "another account; left out");
    } else if (c->other[0] != '\0') {
        find_fault(c->findings, &at, bytes_text(c->other), "a statement of another account than %s",
                   c->iban);
    } else if (c->statement_count == before && c->status_count == statuses_before &&
               faults_so_far(c->findings) == faults) {
        find_fault(c->findings, &at, NOTHING, "there is no statement in it");
    }
}

static int by_time(const void *left, const void *right)
{
    const struct camt_statement *a = left;
    const struct camt_statement *b = right;
    if (a->closing_day != b->closing_day) {
        return a->closing_day < b->closing_day ? -1 : 1;
    }
    int follows = (b->closing == a->opening) - (a->closing == b->opening);
    return follows != 0 ? follows : (a->first > b->first) - (a->first < b->first);
}

/* Whether the bank dates entries outside their statement, as by the value date in MT940. */
static bool has_stray_entry(const struct camt *c)
{
    for (size_t k = 0; k < c->statement_count; k++) {
        const struct camt_statement *s = &c->statements[k];
        for (size_t i = s->first; i < s->first + s->count; i++) {
            if (c->entries[i].day < s->opening_day || c->entries[i].day > s->closing_day) {
                return true;
            }
        }
    }
    return false;
}

/* If the day's entries cancel out, equal balances do not show that s comes after them. */
static bool continues(const struct camt *c, const struct camt_statement *s,
                      const struct camt_statement *before, bool has_strays)
{
    int64_t moved = 0;
    if (!s->has_balances || !before->has_balances || s->format != before->format ||
        s->format == CAMT_TABLE || s->opening != before->closing || before->is_continued) {
        return false;
    }
    if (s->opening_day != before->closing_day) {
        return has_strays && s->opening_day > before->closing_day;
    }
    for (; before != NULL && before->closing_day == s->opening_day; before = before->previous) {
        for (size_t i = before->first; i < before->first + before->count; i++) {
            moved += c->entries[i].day == s->opening_day ? c->entries[i].cents : 0;
        }
        if (moved == 0) {
            return false;
        }
    }
    return true;
}

/* Each is continued only once, or files that overlap would repeat all earlier days for each day. Of
 * two copies, the first has the longer chain. */
static void link_previous(struct camt *c, size_t index, bool has_strays)
{
    struct camt_statement *s = &c->statements[index];
    struct camt_statement *found = NULL;
    for (size_t back = 1; back <= index && back <= PAGES_MAX; back++) {
        struct camt_statement *before = s - back;
        if (found != NULL && before->closing_day < found->closing_day) {
            break;
        }
        found = continues(c, s, before, has_strays) ? before : found;
    }
    if (found != NULL) {
        found->is_continued = true;
    }
    s->previous = found;
}

void camt_finish(struct camt *c)
{
    if (c->statement_count > 1) {
        qsort(c->statements, c->statement_count, sizeof *c->statements, by_time);
    }
    const bool has_strays = has_stray_entry(c);
    for (size_t i = 0; i < c->statement_count; i++) {
        link_previous(c, i, has_strays);
        name_entries(c, &c->statements[i]);
    }
}

const char *camt_file_name(const struct camt_statement *s)
{
    const char *slash = s->at.file == NULL ? NULL : strrchr(s->at.file, '/');
    return slash == NULL ? s->at.file : slash + 1;
}

void camt_init(struct camt *c, const char *iban, struct findings *f)
{
    *c = (struct camt){.iban = iban, .findings = f};
    arena_init(&c->names, NAMES_ARENA);
}

void camt_done(struct camt *c)
{
    free(c->statements);
    free(c->entries);
    free(c->payments);
    free(c->statuses);
    arena_done(&c->names);
    *c = (struct camt){0};
}
