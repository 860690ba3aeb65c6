#include "apps/energy/billing/bill_files.h"

#include <stdio.h>

#include "apps/common/letters/document_output.h"
#include "apps/energy/bill/html.h"
#include "apps/energy/bill/sheets.h"
#include "apps/formats/text/csv.h"
#include "apps/formats/text/xlsx.h"
#include "base/scoped.h"
#include "rules/model/civil.h"

#define FILE_MAX ((size_t)1 << 30)

struct writing {
    const struct bill_options *options;
    const struct bill_month *month;
    struct locale locale; /* its arena is emptied after each member and file */
    struct buf content;
    struct errtext *why;
};

static err write_content(struct writing *w, const char *path)
{
    return output_save(path, &w->content, w->options->people, w->why);
}

static struct markup markup_for(struct writing *w, const struct bill_member *one)
{
    const bool own = one != NULL && one->person.has_language;
    return (struct markup){{own ? one->person.language : w->locale.language, w->locale.arena},
                           &w->content};
}

static bool has_new_invoice(const struct bill_member *one)
{
    for (size_t i = 0; i < one->bought_count; i++) {
        if (one->bought[i]->newly_issued) {
            return true;
        }
    }
    return false;
}

/* whose: NULL for all that are wanted. */
static err write_page(struct writing *w, const struct bill_member *whose, const char *path)
{
    const struct bill_month *m = w->month;
    const struct markup page = markup_for(w, whose);
    html_begin(&page, m, whose);
    for (size_t i = 0; i < m->member_count; i++) {
        const struct bill_member *one = m->members[i];
        if (whose == NULL ? one->wanted : one == whose) {
            const struct markup own = markup_for(w, one);
            html_bill(&own, m, one);
            arena_reset(w->locale.arena);
        }
    }
    html_end(&page);
    /* A bill changes with every payment. Only one from before the archive may be the sole copy. */
    if (whose != NULL && path != w->options->html && has_new_invoice(whose)) {
        TRY(output_keep_previous(path, buf_bytes(&w->content), w->why));
    }
    return write_content(w, path);
}

static err write_tables(struct writing *w, const char *xlsx, const char *csv)
{
    struct sheet sheets[SHEETS];
    sheets_make(&w->locale, w->month, sheets);
    if (xlsx != NULL) {
        TRY(xlsx_put(&w->locale, sheets, SHEETS, &w->content, w->why));
        TRY(write_content(w, xlsx));
    }
    if (csv != NULL) {
        csv_put(&w->locale, &sheets[SHEET_LINES], &w->content);
        TRY(write_content(w, csv));
    }
    arena_reset(w->locale.arena);
    return err_ok();
}

/* DIR/2026-07-PARTY.html. Of a party, what a file's name cannot hold everywhere is written %3A. */
static const char *path_in(struct arena *a, const char *stem, const char *party)
{
    struct buf path;
    buf_init_in(&path, a, FILE_MAX);
    buf_printf(&path, "%s-", stem);
    for (const char *c = party; *c != '\0'; c++) {
        if (strchr("abcdefghijklmnopqrstuvwxyz0123456789._-", *c) != NULL) {
            buf_put_u8(&path, (uint8_t)*c);
        } else {
            buf_printf(&path, "%%%02X", (unsigned)(uint8_t)*c);
        }
    }
    return arena_printf(a, "%s.html", arena_text(a, buf_bytes(&path)));
}

/* The tables are the whole month's: the bills of some members do not replace them. */
static err write_folder(struct writing *w, const char *folder, struct arena *names)
{
    const struct bill_month *m = w->month;
    const bool all = w->options->members.count == 0;
    char day[CIVIL_DATE_TEXT_MAX];
    size_t pages = 0;
    civil_day_print(m->period, day);
    const bool slash = folder[0] != '\0' && folder[strlen(folder) - 1] == '/';
    const char *stem = arena_printf(names, "%s%s%.7s", folder, slash ? "" : "/", day);
    TRY(output_make_folder(folder, w->why));
    for (size_t i = 0; i < m->member_count; i++) {
        if (m->members[i]->wanted) {
            TRY(write_page(w, m->members[i], path_in(names, stem, m->members[i]->party)));
            pages++;
        }
    }
    if (all) {
        TRY(write_tables(w, arena_printf(names, "%s.xlsx", stem),
                         arena_printf(names, "%s.csv", stem)));
    }
    if (!w->options->json) {
        printf("written: %s-*.html (%zu)%s\n", stem, pages,
               all ? arena_printf(names, ", %s.xlsx, %s.csv", stem, stem) : "");
    }
    return err_ok();
}

static const struct bill_member *only_one(const struct bill_month *m)
{
    const struct bill_member *found = NULL;
    size_t count = 0;
    for (size_t i = 0; i < m->member_count; i++) {
        if (m->members[i]->wanted) {
            found = m->members[i];
        }
        count += m->members[i]->wanted;
    }
    return count == 1 ? found : NULL;
}

static err write_all(struct writing *w, struct arena *names)
{
    const char *folder = w->options->out;
    const char *const paths[] = {w->options->html, w->options->xlsx, w->options->csv};
    if (folder != NULL) {
        TRY(write_folder(w, folder, names));
    }
    if (paths[0] != NULL) {
        TRY(write_page(w, only_one(w->month), paths[0]));
    }
    if (paths[1] != NULL || paths[2] != NULL) {
        TRY(write_tables(w, paths[1], paths[2]));
    }
    for (size_t i = 0; i < sizeof paths / sizeof *paths && !w->options->json; i++) {
        if (paths[i] != NULL) {
            printf("written: %s\n", paths[i]);
        }
    }
    return err_ok();
}

err bill_files_write(const struct bill_options *options, const struct bill_month *m,
                     struct errtext *reterr)
{
    struct arena texts;
    SCOPED(arena) names = arena_empty(FILE_MAX);
    struct writing w = {
        .options = options, .month = m, .locale = {options->language, &texts}, .why = reterr};
    arena_init(&texts, 4 * FILE_MAX);
    buf_init(&w.content, FILE_MAX);
    const err e = write_all(&w, &names);
    buf_done(&w.content);
    arena_done(&texts);
    return e;
}
