#include "apps/energy/meter/file.h"

#include <stdio.h>

#include "apps/energy/meter/document.h"
#include "apps/energy/meter/tabular.h"
#include "apps/formats/table/workbook.h"
#include "base/mem.h"

static const struct document_format *const DOCUMENTS[] = {&FORMAT_SDAT, &FORMAT_GREEN_BUTTON,
                                                          &FORMAT_MSCONS, &FORMAT_EDA_RECORD};
enum { BEGIN_BYTES = 4096 };

static const char HOW_TO_SAVE[] =
    "what kind of table is it? A heading with a time (Start, Datum, Horodate) and a column for "
    "each "
    "meter like 'c01 (kWh)', or with time, meter, direction and value, is expected; or a file as "
    "the grid operator gives it";

/* ---- tables ---- */

/* One line with all that was recognised. */
static void tell_table(const struct table *t, const struct layout *l, const char *facts,
                       struct take *take)
{
    struct place at = {.file = t->source->name, .sheet = t->sheet};
    char text[80] = "";
    if (t->sheet == NULL) {
        snprintf(text, sizeof text, "; %s, separated by %s", t->source->encoding,
                 t->separator == '\t'  ? "tabs"
                 : t->separator == ';' ? "';'"
                                       : "','");
    }
    find_note(take->findings, &at, bytes_of(NULL, 0), "%s; %s%s", l->format, facts, text);
    if (l->id_from_name) {
        find_note(take->findings, &at, bytes_text(l->meter_id),
                  "the meter's id is taken from the file's name");
    }
}

/* See meter_layout_at. Called before the options change the layout. */
static void note_layout(const struct layout *l, struct take *take)
{
    char text[MAPPING_TEXT_MAX];
    enum column_kind stamped = l->plain ? COLUMN_TIME : l->stamped;
    if (l->value_count == 0 || take->layout_count == MAPPING_LAYOUTS_MAX) {
        return;
    }
    for (size_t i = 0; i < l->time_count; i++) {
        if (l->time_kinds[i] < stamped) {
            stamped = l->time_kinds[i];
        }
    }
    const struct value_column *v = &l->values[0];
    const bool named = v->meter != NULL || l->meter != NO_COLUMN || l->meter_id != NULL;
    snprintf(text, sizeof text, "%s; %s; %s; %s", l->format,
             l->unit != NO_COLUMN ? "unit column"
             : v->unit != NULL    ? v->unit->name
                                  : "no unit",
             stamped == COLUMN_START ? "start"
             : stamped == COLUMN_END ? "end"
                                     : "start or end",
             named ? "meter ID" : "no meter ID");
    for (size_t i = 0; i < take->layout_count; i++) {
        if (strcmp(take->layouts[i], text) == 0) {
            return;
        }
    }
    take->layouts[take->layout_count++] = mem_text(text);
}

static void propose(const struct table *t, struct take *take)
{
    if (take->proposal == NULL) {
        take->proposal = mapping_propose(t, take);
    }
}

/* False: no format knows it; plain: also tables in nobody's. */
static bool read_table(const struct table *t, const char *path, bool plain, struct take *take,
                       uint64_t *near_line)
{
    struct layout l;
    char facts[TABULAR_FACTS_MAX] = "";
    bool known = tabular_recognise(t, path, take, &l) && (plain || !l.plain || l.mapped);
    if (known && !plain && l.refusal != NULL) { /* beside a sheet that has readings */
        struct place at = {.file = t->source->name, .sheet = t->sheet};
        find_note(take->findings, &at, bytes_of(NULL, 0), "this sheet is left out: %s", l.refusal);
    } else if (known) {
        note_layout(&l, take);
        tabular_read(t, &l, take, facts);
        if (facts[0] != '\0') {
            tell_table(t, &l, facts, take);
        }
    }
    *near_line = l.near_line;
    meter_layout_done(&l);
    return known;
}

/* "sep=;" in the first line sets the separator; else the one by which a heading is understood. */
static void read_text(struct source *s, const char *path, struct bytes begin, struct take *take)
{
    struct place at = {.file = s->name, .line = 1};
    bool said = begin.size >= 5 && bytes_has_prefix(begin, bytes_text("sep="));
    const char said_one[] = {said ? (char)begin.data[4] : ';', '\0'};
    for (const char *sign = said ? said_one : ";\t,"; *sign != '\0'; sign++) {
        struct table t = {.source = s, .separator = *sign};
        uint64_t near_line;
        if (read_table(&t, path, true, take, &near_line)) {
            return;
        }
        if (near_line > 0) {
            at.line = near_line;
        }
    }
    for (const char *sign = said ? said_one : ";\t,"; *sign != '\0'; sign++) {
        propose(&(struct table){.source = s, .separator = *sign}, take);
    }
    find_fault(take->findings, &at, bytes_of(NULL, 0), "%s", HOW_TO_SAVE);
}

static bool ignore_row(void *ctx, const struct row *row)
{
    (void)ctx, (void)row;
    return true;
}

/* The grid operator's format that a sheet is in, or NULL; other sheets beside it are summaries. */
static const char *find_format(struct workbook *w, const char *path)
{
    const char *format = NULL;
    for (size_t i = 0; i < workbook_sheets(w) && format == NULL; i++) {
        struct layout l;
        struct table t = workbook_sheet(w, i);
        bool found = tabular_recognise(&t, path, NULL, &l) && !l.plain && l.refusal == NULL;
        format = found ? l.format : NULL;
        meter_layout_done(&l);
    }
    return format;
}

/* eegfaktura writes reports in EDA's form, with a sheet "Summery" that EDA's have not. */
static void tell_report(const struct table *t, const char *format, struct take *take)
{
    struct place at = {.file = t->source->name, .sheet = t->sheet};
    char folded[HEADING_MAX];
    words_fold(bytes_text(t->sheet), folded);
    if (format == EDA_FORMAT &&
        (strcmp(folded, "summery") == 0 || strcmp(folded, "summary") == 0)) {
        find_warning(
            take->findings, &at, bytes_of(NULL, 0),
            "this is a report of eegfaktura, whose times were UTC in some months: if sums by "
            "day look wrong, ask for EDA's own workbook");
    }
}

/* All sheets that have readings; the others are left out with a notice. */
static void read_workbook(struct source *s, const char *path, struct take *take)
{
    struct place at = {.file = s->name};
    struct workbook *w = workbook_open(s, take->findings);
    const char *format = w == NULL ? NULL : find_format(w, path);
    size_t known = 0;
    for (size_t i = 0; w != NULL && i < workbook_sheets(w); i++) {
        struct table t = workbook_sheet(w, i);
        uint64_t near_line;
        tell_report(&t, format, take);
        if (read_table(&t, path, format == NULL, take, &near_line)) {
            known++;
        } else {
            at.sheet = t.sheet;
            find_note(take->findings, &at, bytes_of(NULL, 0),
                      "no readings: this sheet is left out");
            table_each(&t, take->findings, ignore_row, NULL); /* unless it is damaged */
        }
    }
    if (w != NULL && known == 0) {
        for (size_t i = 0; i < workbook_sheets(w); i++) {
            const struct table t = workbook_sheet(w, i);
            propose(&t, take);
        }
        at.sheet = NULL;
        find_fault(take->findings, &at, bytes_of(NULL, 0), "no sheet has readings: %s",
                   HOW_TO_SAVE);
    }
    workbook_free(w);
}

/* ---- documents ---- */

static bool read_document(struct source *s, struct bytes begin, struct take *take)
{
    struct place at = {.file = s->name, .line = 1};
    for (size_t i = 0; i < sizeof DOCUMENTS / sizeof *DOCUMENTS; i++) {
        if (DOCUMENTS[i]->known(begin)) {
            take->judged = false;
            source_rewind(s);
            DOCUMENTS[i]->read(s, take);
            find_note(take->findings, &at, bytes_of(NULL, 0), "%s", DOCUMENTS[i]->name);
            return true;
        }
    }
    if (begin.size > 0 && begin.data[0] == '<') {
        find_fault(take->findings, &at, bytes_of(NULL, 0),
                   "an XML or HTML document of no known kind (SDAT-CH E66 and Green Button are); a "
                   "table that a browser shows: save it as .xlsx or CSV");
        return true;
    }
    return false;
}

void file_read(const char *path, struct take *take)
{
    struct source s;
    struct errtext why;
    uint8_t begin[BEGIN_BYTES];
    if (failed(source_open(path, &s, &why))) {
        find_fault(take->findings, NULL, bytes_of(NULL, 0), "%s", why.text);
        return;
    }
    if (workbook_known(&s)) {
        read_workbook(&s, path, take);
    } else if (source_decode(&s, take->findings)) {
        struct bytes text = bytes_of(begin, source_bytes(&s, begin, sizeof begin));
        if (!read_document(&s, text, take)) {
            read_text(&s, path, text, take);
        }
    }
    source_close(&s);
}
