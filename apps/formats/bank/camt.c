#include "apps/formats/bank/camt.h"

#include <ctype.h>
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
#include "rules/model/civil.h"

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

/* Four hex digits that distinguish equal amounts of one day in whatever order a file lists them.
 * Entries of camt.053 have none, and further text columns do not count, because releases have
 * recorded their references without. */
static void fingerprint(const struct camt_statement *s, const struct camt_payment *p, char ret[5])
{
    char text[SEPA_NAME_SIZE + CAMT_TEXT_SIZE + 3 * CAMT_BANK_REF_SIZE];
    uint8_t digest[SHA256_SIZE];
    size_t size = 0;
    if (s->partial) { /* an equal entry of another notification may be another payment */
        snprintf(text, sizeof text, "%s%s in %s%s", p->name, p->text, s->id, s->message);
    } else {
        snprintf(text, sizeof text, "%s%.*s", p->name, (int)camt_main_text_size(p), p->text);
    }
    for (const char *at = text; *at != '\0'; at++) {
        /* Accented letters are omitted, also if the accent is a combining character. */
        if (isalnum((unsigned char)*at) && (unsigned char)at[1] != 0xcc) {
            text[size++] = (char)tolower((unsigned char)*at);
        }
    }
    sha256(text, size, digest);
    hex_encode(bytes_of(digest, s->format == CAMT_053 ? 0 : 2), ret);
}

/* Of the other side only the check digits: a reference is recorded, and an IBAN could be found
 * again from its hash. The count continues that of the day's previous statements. */
static void name_spare(struct camt *c, const struct camt_statement *s, struct camt_entry *e,
                       struct map *stems)
{
    struct civil_date d = civil_day_split(e->day);
    const char *iban = e->count == 1 ? c->payments[e->first].iban : "";
    char stem[64];
    char key[96];
    char print[5] = "";
    size_t count = 1;
    fingerprint(s, &c->payments[e->first], print);
    snprintf(stem, sizeof stem, "%02d%02d%02d%c%lld-%.2s%s", d.year % 100, d.month, d.day,
             e->cents > 0 ? 'C' : 'D', llabs(e->cents), strlen(iban) > 4 ? iban + 2 : "00", print);
    for (const struct camt_statement *p = s->previous; p != NULL && p->closing_day == e->day;
         p = p->previous) {
        snprintf(key, sizeof key, "%zu %.23s", p->first, stem);
        const size_t *earlier = map_get(stems, bytes_text(key));
        count += earlier == NULL ? 0 : *earlier;
    }
    snprintf(key, sizeof key, "%zu %.23s", s->first, stem);
    count += count_up(stems, &c->names, key);
    snprintf(key, sizeof key, "%.23s-%u", stem, (unsigned)(count % 1000000));
    shorten(key, e->spare);
}

static void name_entries(struct camt *c, const struct camt_statement *s, struct map *stems)
{
    struct camt_entry *entries = c->entries;
    struct map counts;
    SCOPED(arena) a = arena_empty(NAMES_ARENA);
    char key[CAMT_REF_SIZE + 16];
    map_init(&counts, 0, 0);
    for (size_t i = s->first; i < s->first + s->count; i++) {
        name_spare(c, s, &entries[i], stems);
        shorten(entries[i].bank_ref, entries[i].ref);
        snprintf(key, sizeof key, "%d %s", entries[i].day, entries[i].ref);
        (void)count_up(&counts, &a, key);
    }
    for (size_t i = s->first; i < s->first + s->count; i++) {
        struct camt_entry *e = &entries[i];
        snprintf(key, sizeof key, "%d %s", e->day, e->ref);
        const size_t *count = map_get(&counts, bytes_text(key));
        if (*count > 1 || strlen(e->ref) < REF_CHARS_MIN || e->ref[strspn(e->ref, "0")] == '\0') {
            memcpy(e->ref, e->spare, sizeof e->ref);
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
    if (a->kept != b->kept) {
        return a->kept ? 1 : -1;
    }
    if (a->closing_day != b->closing_day) {
        return a->closing_day < b->closing_day ? -1 : 1;
    }
    int follows = (b->closing == a->opening) - (a->closing == b->opening);
    return follows != 0 ? follows : (a->first > b->first) - (a->first < b->first);
}

static int by_day_and_ref(const void *left, const void *right)
{
    const struct camt_entry *a = left;
    const struct camt_entry *b = right;
    return a->day != b->day ? (a->day > b->day) - (a->day < b->day) : strcmp(a->ref, b->ref);
}

/* If the day's entries cancel out, equal balances do not show that s comes after them. */
static bool continues(const struct camt *c, const struct camt_statement *s,
                      const struct camt_statement *before)
{
    int64_t moved = 0;
    if (!s->has_balances || !before->has_balances || s->format != before->format ||
        s->format == CAMT_TABLE || s->opening_day != before->closing_day ||
        s->opening != before->closing) {
        return false;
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

void camt_finish(struct camt *c)
{
    const struct camt_statement *last = NULL; /* with balances */
    struct map stems;
    map_init(&stems, 0, 0);
    if (c->statement_count > 1) {
        qsort(c->statements, c->statement_count, sizeof *c->statements, by_time);
    }
    for (size_t i = 0; i < camt_read_count(c); i++) {
        struct camt_statement *s = &c->statements[i];
        char texts[2][SEPA_AMOUNT_SIZE];
        for (size_t back = 1; back <= i && back <= PAGES_MAX && s->previous == NULL; back++) {
            s->previous = continues(c, s, s - back) ? s - back : NULL;
        }
        name_entries(c, s, &stems);
        /* Only now, since equal rows are numbered in the order of the file. */
        if (s->format == CAMT_TABLE && s->count > 1) {
            qsort(c->entries + s->first, s->count, sizeof *c->entries, by_day_and_ref);
        }
        if (s->has_balances && last != NULL && s->opening_day > last->closing_day &&
            s->opening != last->closing) {
            find_left_out(c->findings, &s->at, bytes_text(s->id),
                          "opens with %s, and the statement before closed with %s: one is missing",
                          sepa_amount(s->opening, texts[0]), sepa_amount(last->closing, texts[1]));
        }
        if (s->has_balances) {
            last = s;
        }
    }
    map_done(&stems);
}

/* An opening balance is dated the day before, or the first day: that day counts if it has an
 * entry. */
const char *camt_file_name(const struct camt_statement *s)
{
    const char *slash = s->at.file == NULL ? NULL : strrchr(s->at.file, '/');
    return slash == NULL ? s->at.file : slash + 1;
}

bool camt_covers(const struct camt *c, const struct camt_statement *s, int32_t day)
{
    return !s->partial && ((s->count > 0 && c->entries[s->first].day == day) ||
                           (day > s->opening_day && day <= s->closing_day));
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
