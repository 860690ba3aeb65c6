/* concordat retention schedule: how long each table is kept, by the deployed contracts. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/letters/document_output.h"
#include "apps/common/schedule/schedule.h"
#include "cli/common/i18n.h"
#include "cli/common/show.h"

static const struct option OPTIONS[] = {
    {"lang", "LANGUAGE", "en, fr, nl or de; default: LANG", false},
    {"pdf", "FILE", "write the schedule as PDF/A", false},
    {"html", "FILE", "write it as one HTML page", false},
    {"controller", "NAME", "the institution that files it, for the letterhead", false},
    {"presentation", "FILE", "NAME.ui.json, with translations of your own contract's clauses",
     false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

enum { SCHEDULE_ARENA_MAX = 1 << 30, COLUMN_GAP = 2 };

/* ---- as text ---- */

static size_t count_characters(const char *text, size_t size)
{
    size_t count = 0;
    for (size_t i = 0; i < size; i++) {
        count += (text[i] & 0xC0) != 0x80;
    }
    return count;
}

static const char *next_line(const char *text)
{
    const size_t size = strcspn(text, "\n");
    return text + size + (text[size] == '\n');
}

static void measure(const struct document_rows *rows, size_t widths[DOCUMENT_COLUMNS_MAX])
{
    for (const struct document_row *row = rows->first; row != NULL; row = row->next) {
        for (size_t i = 0; i < row->count; i++) {
            for (const char *line = row->cells[i]; *line != '\0'; line = next_line(line)) {
                const size_t width = count_characters(line, strcspn(line, "\n")) + COLUMN_GAP;
                if (width > widths[i]) {
                    widths[i] = width;
                }
            }
        }
    }
}

/* Prints the first line of each cell, and removes it. Returns whether a cell has more. */
static bool print_line(struct document_row *row, const size_t widths[DOCUMENT_COLUMNS_MAX])
{
    size_t blanks = 0;
    bool has_more = false;
    for (size_t i = 0; i < row->count; i++) {
        const size_t size = strcspn(row->cells[i], "\n");
        if (size > 0) {
            printf("%*s%.*s", (int)blanks, "", (int)size, row->cells[i]);
            blanks = 0;
        }
        blanks += widths[i] - count_characters(row->cells[i], size);
        row->cells[i] = next_line(row->cells[i]);
        has_more = has_more || row->cells[i][0] != '\0';
    }
    putchar('\n');
    return has_more;
}

static void print_rows(const struct document_rows *rows)
{
    size_t widths[DOCUMENT_COLUMNS_MAX] = {0};
    measure(rows, widths);
    for (const struct document_row *row = rows->first; row != NULL; row = row->next) {
        struct document_row rest = *row;
        while (print_line(&rest, widths)) {
        }
    }
}

static void print_document(const struct document *d)
{
    printf("%s%s%s\n", d->sender.name, d->sender.name[0] == '\0' ? "" : "\n", d->title);
    print_rows(&d->facts);
    for (const struct document_block *b = d->first; b != NULL; b = b->next) {
        const bool is_heading = b->kind == DOCUMENT_TEXT && b->rows.first->style == STYLE_HEADING;
        fputs(is_heading ? "\n\n== " : b->kind == DOCUMENT_TABLE ? "\n" : "", stdout);
        print_rows(&b->rows);
    }
}

/* ---- the command ---- */

static err write_files(struct session *s, struct document *d, json_t *schedule)
{
    const struct output_paths paths = {.pdf = given_value(s->given, "pdf"),
                                       .html = given_value(s->given, "html")};
    struct document_output *output = NULL;
    err e = output_open(&paths, &output, &s->why);
    document_set_letterhead(d, output_load_letterhead(output, s->given, NULL), false);
    e = failed(e) ? e : output_add(output, d, "retention-schedule");
    e = failed(e) ? e : output_finish(output);
    if (!failed(e) && s->given->json) {
        json_object_set(schedule, "files", output_files(output));
    } else if (!failed(e)) {
        output_print(output);
    }
    output_free(output);
    return e;
}

static err show_schedule(struct session *s, const struct locale *locale, json_t *schedule)
{
    const struct given *g = s->given;
    const struct schedule_request request = {g->arguments, g->argument_count,
                                             given_value(g, "presentation"), *locale};
    struct document d;
    TRY(schedule_read(s, &request, schedule));
    schedule_document(schedule, locale, given_value(g, "controller"), &d);
    if (given_has(g, "pdf") || given_has(g, "html")) {
        TRY(write_files(s, &d, schedule));
    } else if (!g->json) {
        print_document(&d);
    }
    if (g->json) {
        show_json_line(json_incref(schedule));
    }
    return err_ok();
}

static int run(const struct given *g)
{
    struct session s;
    struct arena arena;
    struct locale locale = {.arena = &arena};
    if (!reader_language(given_value(g, "lang"), &locale.language)) {
        return complain(EXIT_USAGE, "--lang is en, fr, nl or de");
    }
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    json_auto_t *schedule = json_object();
    arena_init(&arena, SCHEDULE_ARENA_MAX);
    const err e = show_schedule(&s, &locale, schedule);
    arena_done(&arena);
    return session_finish(&s, e, EXIT_DONE);
}

const struct command RETENTION_SCHEDULE = {
    "retention schedule",
    "[CONTRACT...]",
    0,
    ARGUMENTS_MAX,
    "Print how long each table is kept\n\n"
    "Derives the time limits for erasure (GDPR art. 30(1)(f)) from the deployed\n"
    "contracts: their periods and floors, and for each table the clause that deletes\n"
    "it, or why it stays. Any profile can run it, and it shows no personal data.\n"
    "Without CONTRACT, it covers all contracts.",
    OPTIONS,
    "  concordat retention schedule\n"
    "  concordat retention schedule --lang fr --controller 'Ville de Roq' --html schedule.html\n",
    run};
