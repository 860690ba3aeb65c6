#include "apps/care/corrections/listing.h"

#include <stdio.h>
#include <string.h>

#include "apps/care/stored_names.h"
#include "apps/formats/text/csv.h"
#include "apps/formats/text/day_text.h"
#include "base/scoped.h"
#include "cli/common/i18n.h"
#include "cli/common/proofs.h"
#include "cli/common/show.h"
#include "input/json_access.h"

enum { CSV_BYTES_MAX = 1 << 30 };

/* ---- names ---- */

static json_t *find_names(const struct listing *l)
{
    json_auto_t *parties = json_object();
    for (size_t section = 0; section < l->section_count; section++) {
        const struct entries *entries = l->sections[section].list;
        for (size_t i = 0; i < entries->count; i++) {
            json_object_set_new(parties, entries->items[i]->claim->client, json_true());
            json_object_set_new(parties, entries->items[i]->claim->caregiver, json_true());
        }
    }
    json_t *names = stored_names_find(l->book->law, l->book->officer, parties);
    return names;
}

static const char *name_of(const struct listing *l, const char *party)
{
    return json_get_text_or_null(l->names, party);
}

/* ---- parts of an entry ---- */

static const char *causes_text(struct arena *a, const struct entry *entry)
{
    json_auto_t *words = entry_causes_json(entry->causes);
    const char *text = "";
    for (size_t i = 0; i < json_array_size(words); i++) {
        text = arena_printf(a, "%s%s%s", text, i > 0 ? "+" : "",
                            json_string_value(json_array_get(words, i)));
    }
    return text;
}

static const char *digits(struct arena *a, int64_t cents)
{
    return locale_digits(a, cents, EUR_DECIMALS, EUR_DECIMALS);
}

static const char *hours_text(struct arena *a, int64_t minutes)
{
    return arena_printf(a, "%d:%02d", (int)(minutes / 60), (int)(minutes % 60));
}

/* ---- JSON ---- */

static json_t *entry_json(const struct listing *l, const struct entry *e)
{
    struct arena *a = &l->book->arena;
    const struct care_claim *c = e->claim;
    json_t *json =
        json_pack("{ss ss ss ss* ss ss* ss ss ss ss so ss ss ss ss ss* ss* ss* sI ss sb}", "id",
                  c->id, "kind", entry_kind_name(e->kind), "client", c->client, "client_name",
                  name_of(l, c->client), "caregiver", c->caregiver, "caregiver_name",
                  name_of(l, c->caregiver), "agreement", c->agreement, "budget", c->budget, "from",
                  day_to_text(a, c->from), "through", day_to_text(a, c->through), "causes",
                  entry_causes_json(e->causes), "before", entry_money(a, e->before), "after",
                  entry_money(a, e->after), "difference", entry_money(a, e->after - e->before),
                  "moved", entry_money(a, e->moved), "to_budget", e->to_budget, "proposed_by",
                  e->proposed_by, "reason", e->reason, "more_minutes", (json_int_t)e->more_minutes,
                  "overpaid", entry_money(a, e->overpaid), "lacks_budget", entry_lacks_budget(e));
    json_set_int(json, "proposal", e->proposal);
    if (e->alternative_to != NULL) {
        json_set_text(json, "alternative_to", e->alternative_to);
    }
    if (entry_has_own(e)) {
        json_object_set_new(
            json, "parts",
            json_pack("{ss ss ss ss}", "budget_before", entry_money(a, e->before - c->own),
                      "budget_after", entry_money(a, e->after - e->own_after), "own_before",
                      entry_money(a, c->own), "own_after", entry_money(a, e->own_after)));
    }
    if (entry_own_at_most(e) > 0) {
        json_set_text(json, "own_at_most", entry_money(a, entry_own_at_most(e)));
    }
    if (c->paper_minutes > 0) {
        json_object_set_new(json, "paper",
                            json_pack("{sI ss sb}", "minutes", (json_int_t)c->paper_minutes,
                                      "claimed", entry_money(a, c->claimed), "estate",
                                      c->is_estate));
    }
    if (entry_needs_recalculation(e)) {
        json_object_set_new(json, "needs_recalculation", json_true());
    }
    if (c->sheet_difference.first_day != NULL) {
        const struct sheet_difference *d = &c->sheet_difference;
        json_object_set_new(json, "timesheet_differs",
                            json_pack("{ss sI sI}", "first_day", d->first_day, "claimed",
                                      (json_int_t)d->claimed, "handed_over",
                                      (json_int_t)d->handed_over));
    }
    if (c->shared_day.claim != NULL) {
        json_object_set_new(
            json, "also_claimed",
            json_pack("{ss ss}", "claim", c->shared_day.claim, "first_day", c->shared_day.day));
    }
    if (e->obstacle != OBSTACLE_NONE) {
        json_object_update_new(json,
                               json_pack("{ss ss* ss ss}", "obstacle", obstacle_code(e->obstacle),
                                         "detail", e->detail, "why", obstacle_why(e, a), "remedy",
                                         obstacle_remedy(e->obstacle)));
    }
    return json;
}

json_t *listing_entries_json(const struct listing *l, const struct entries *list)
{
    json_t *array = json_array();
    for (size_t i = 0; i < list->count; i++) {
        json_array_append_new(array, entry_json(l, list->items[i]));
    }
    return array;
}

json_t *listing_json(const struct listing *l)
{
    struct arena *a = &l->book->arena;
    const struct list_totals t = entries_totals(l->sections[0].list);
    json_t *json = json_pack("{ss ss s{ss ss ss ss}}", "contract", l->book->law->name, "officer",
                             l->book->officer, "totals", "before", entry_money(a, t.before),
                             "after", entry_money(a, t.after), "difference",
                             entry_money(a, t.after - t.before), "moved", entry_money(a, t.moved));
    for (size_t i = 0; i < l->section_count; i++) {
        json_object_set_new(json, l->sections[i].key, listing_entries_json(l, l->sections[i].list));
    }
    return json;
}

/* ---- CSV ---- */

#define HEADING(text) (&(const struct translation){{text, text, text, text}})

static const struct sheet_column COLUMNS[] = {
    {HEADING("list"), SHEET_TEXT},
    {HEADING("claim"), SHEET_TEXT},
    {HEADING("kind"), SHEET_TEXT},
    {HEADING("client"), SHEET_TEXT},
    {HEADING("client name"), SHEET_TEXT},
    {HEADING("caregiver"), SHEET_TEXT},
    {HEADING("caregiver name"), SHEET_TEXT},
    {HEADING("from"), SHEET_DATE},
    {HEADING("through"), SHEET_DATE},
    {HEADING("causes"), SHEET_TEXT},
    {HEADING("before"), SHEET_EUR},
    {HEADING("after"), SHEET_EUR},
    {HEADING("difference"), SHEET_EUR},
    {HEADING("budget before"), SHEET_EUR},
    {HEADING("budget after"), SHEET_EUR},
    {HEADING("own money before"), SHEET_EUR},
    {HEADING("own money after"), SHEET_EUR},
    {HEADING("moved"), SHEET_EUR},
    {HEADING("to budget"), SHEET_TEXT},
    {HEADING("more minutes"), SHEET_COUNT},
    {HEADING("why"), SHEET_TEXT},
    {HEADING("remedy"), SHEET_TEXT},
    {HEADING("hours"), SHEET_TEXT},
    {HEADING("claimed"), SHEET_EUR},
    {HEADING("estate"), SHEET_TEXT},
    {HEADING("needs recalculation"), SHEET_TEXT},
};

static void add_row(const struct listing *l, const struct locale *locale, struct sheet *sheet,
                    const char *key, const struct entry *e)
{
    const struct care_claim *c = e->claim;
    SHEET_ROW(
        locale, sheet, sheet_text(key), sheet_text(c->id), sheet_text(entry_kind_name(e->kind)),
        sheet_text(c->client), sheet_text(name_of(l, c->client)), sheet_text(c->caregiver),
        sheet_text(name_of(l, c->caregiver)), sheet_number(c->from), sheet_number(c->through),
        sheet_text(causes_text(locale->arena, e)), sheet_number(e->before), sheet_number(e->after),
        sheet_number(e->after - e->before), sheet_number(e->before - c->own),
        sheet_number(e->knows_own ? e->after - e->own_after : FIGURE_UNKNOWN), sheet_number(c->own),
        sheet_number(e->knows_own ? e->own_after : FIGURE_UNKNOWN), sheet_number(e->moved),
        sheet_text(e->to_budget), sheet_number(e->more_minutes),
        sheet_text(obstacle_why(e, locale->arena)), sheet_text(obstacle_remedy(e->obstacle)),
        sheet_text(c->paper_minutes > 0 ? hours_text(locale->arena, c->paper_minutes) : NULL),
        sheet_number(c->claimed), sheet_text(c->is_estate ? "yes" : NULL),
        sheet_text(entry_needs_recalculation(e) ? "yes" : NULL));
}

static err write_csv(const struct listing *l, const char *path)
{
    struct session *s = l->book->session;
    const char *lang = given_value(s->given, "lang");
    struct locale locale = {.arena = &l->book->arena};
    struct sheet sheet = {.columns = COLUMNS, .column_count = sizeof COLUMNS / sizeof *COLUMNS};
    SCOPED(buf) csv = buf_empty(CSV_BYTES_MAX);
    if (!reader_language(lang == NULL ? "en" : lang, &locale.language)) {
        return err_fail(&s->why, ERR_INVALID, "--lang is en, fr, nl or de, not '%s'", lang);
    }
    for (size_t section = 0; section < l->section_count; section++) {
        const struct entries *list = l->sections[section].list;
        for (size_t i = 0; i < list->count; i++) {
            add_row(l, &locale, &sheet, l->sections[section].key, list->items[i]);
        }
    }
    csv_put(&locale, &sheet, &csv);
    return csv.overflow ? err_fail(&s->why, ERR_LIMIT, "%s would exceed 1 GiB", path)
                        : proofs_write(path, buf_bytes(&csv), &s->why);
}

err listing_prepare(struct listing *l)
{
    const char *path = given_value(l->book->session->given, "csv");
    json_decref(l->names);
    l->names = find_names(l);
    return path == NULL ? err_ok() : write_csv(l, path);
}

/* ---- text ---- */

enum {
    CELL_CLAIM,
    CELL_CLIENT,
    CELL_CAREGIVER,
    CELL_PERIOD,
    CELL_CAUSE,
    CELL_BEFORE,
    CELL_AFTER,
    CELL_DIFFERENCE,
    CELL_NOTE,
    CELLS
};

struct text_row {
    const char *cells[CELLS];
};

/* In characters, since names have accents. */
static int width_of(const char *text)
{
    int width = 0;
    for (const char *c = text; *c != '\0'; c++) {
        width += ((unsigned char)*c & 0xC0) != 0x80;
    }
    return width;
}

static void print_rows(const struct text_row *rows, size_t count)
{
    int widths[CELLS] = {0};
    for (const struct text_row *row = rows; row < rows + count; row++) {
        for (size_t i = 0; i < CELLS; i++) {
            if (width_of(row->cells[i]) > widths[i]) {
                widths[i] = width_of(row->cells[i]);
            }
        }
    }
    for (const struct text_row *row = rows; row < rows + count; row++) {
        for (size_t i = 0; i < CELL_NOTE; i++) {
            const int space = widths[i] - width_of(row->cells[i]);
            const bool right = i >= CELL_BEFORE;
            printf("  %*s%s%*s", right ? space : 0, "", row->cells[i], right ? 0 : space, "");
        }
        printf("%s%s\n", row->cells[CELL_NOTE][0] != '\0' ? "  " : "", row->cells[CELL_NOTE]);
    }
}

static const char *person(const struct listing *l, const char *party)
{
    struct arena *a = &l->book->arena;
    const char *name = name_of(l, party);
    return name == NULL ? party : arena_printf(a, "%s (%s)", entry_one_line(a, name), party);
}

static const char *period(struct arena *a, const struct care_claim *c)
{
    return arena_printf(a, "%s..%s", day_to_text(a, c->from), day_to_text(a, c->through));
}

/* What the second officer compares with the paper. */
static const char *paper_note(struct arena *a, const struct entry *e)
{
    const struct care_claim *c = e->claim;
    if (c->paper_minutes == 0) {
        return "";
    }
    return arena_printf(
        a, "; %s h%s%s", hours_text(a, c->paper_minutes),
        c->claimed == e->after ? "" : arena_printf(a, ", %s claimed", entry_money(a, c->claimed)),
        c->is_estate ? ", estate" : "");
}

static const char *note_of(struct arena *a, const struct entry *e)
{
    const char *note = paper_note(a, e);
    if (entry_needs_recalculation(e)) {
        note = arena_printf(a, "%s; NOT BOOKED by confirming: a recalculation must follow", note);
    }
    if (e->to_budget != NULL) {
        note = arena_printf(a, "%s; moves %s to budget %s", note, entry_money(a, e->moved),
                            e->to_budget);
    }
    if (entry_has_own(e)) {
        note =
            arena_printf(a, "%s; budget %s -> %s, own money %s -> %s", note,
                         digits(a, e->before - e->claim->own), digits(a, e->after - e->own_after),
                         digits(a, e->claim->own), digits(a, e->own_after));
    }
    if (entry_own_at_most(e) > 0) {
        note = arena_printf(a, "%s; and up to %s of own money", note,
                            entry_money(a, entry_own_at_most(e)));
    }
    if (entry_lacks_budget(e)) {
        note = arena_printf(a, "%s; no budget (*)", note);
    }
    if (e->overpaid > 0) {
        note = arena_printf(a, "%s; %s overpaid", note, entry_money(a, e->overpaid));
    }
    if (e->proposed_by != NULL) {
        note = arena_printf(a, "%s; by %s%s%s", note, e->proposed_by, e->reason != NULL ? ": " : "",
                            e->reason != NULL ? e->reason : "");
    }
    return entry_one_line(a, note[0] == '\0' ? note : note + strlen("; "));
}

static void print_amounts(const struct listing *l, const struct entries *list)
{
    struct arena *a = &l->book->arena;
    struct text_row *rows = arena_new(a, list->count + 2, sizeof *rows);
    const struct list_totals t = entries_totals(list);
    bool lacks_budget = false;
    rows[0] = (struct text_row){
        {"CLAIM", "CLIENT", "CAREGIVER", "PERIOD", "CAUSE", "BEFORE", "AFTER", "DIFFERENCE", ""}};
    for (size_t i = 0; i < list->count; i++) {
        const struct entry *e = list->items[i];
        const struct care_claim *c = e->claim;
        rows[i + 1] = (struct text_row){
            {entry_one_line(a, c->id), person(l, c->client), person(l, c->caregiver), period(a, c),
             e->causes != 0 ? causes_text(a, e) : entry_kind_name(e->kind), digits(a, e->before),
             digits(a, e->after), digits(a, e->after - e->before), note_of(a, e)}};
        lacks_budget = lacks_budget || entry_lacks_budget(e);
    }
    rows[list->count + 1] = (struct text_row){
        {"total", "", "", "", "EUR", digits(a, t.before), digits(a, t.after),
         digits(a, t.after - t.before),
         t.moved > 0 ? arena_printf(a, "moves %s", entry_money(a, t.moved)) : ""}};
    print_rows(rows, list->count + 2);
    if (lacks_budget) {
        puts("  (*) No budget covers some paid days. If another funder is about to take "
             "over, wait for\n      its grant and recalculate then: a cut now means a recovery and "
             "a second claim, and after\n      the grant the days only move.");
    }
}

static void print_claim(const struct listing *l, const struct entry *e, const char *text)
{
    struct arena *a = &l->book->arena;
    printf("  %s, %s, %s: %s\n", entry_one_line(a, e->claim->id), person(l, e->claim->client),
           period(a, e->claim), entry_one_line(a, text));
}

static void print_obstacles(const struct listing *l, const struct entries *list)
{
    struct arena *a = &l->book->arena;
    for (enum obstacle obstacle = OBSTACLE_NONE + 1; obstacle < OBSTACLES; obstacle++) {
        bool any = false;
        for (size_t i = 0; i < list->count; i++) {
            if (list->items[i]->obstacle == obstacle) {
                print_claim(l, list->items[i], obstacle_why(list->items[i], a));
                any = true;
            }
        }
        if (any) {
            printf("    Next: %s.\n", obstacle_remedy(obstacle));
        }
    }
}

static void print_minutes(const struct listing *l, const struct entries *list)
{
    for (size_t i = 0; i < list->count; i++) {
        const struct entry *e = list->items[i];
        struct arena *a = &l->book->arena;
        const char *choice = e->alternative_to == NULL
                                 ? ""
                                 : arena_printf(a, "; correct this or %s", e->alternative_to);
        print_claim(l, e,
                    arena_printf(a, "up to %lld minutes%s", (long long)e->more_minutes, choice));
    }
}

static void print_shared_days(const struct listing *l, const struct entries *list)
{
    struct arena *a = &l->book->arena;
    for (size_t i = 0; i < list->count; i++) {
        const struct shared_day *d = &list->items[i]->claim->shared_day;
        if (d->claim != NULL) {
            print_claim(l, list->items[i],
                        arena_printf(a, "ALSO CLAIMED for this caregiver in %s, first on %s",
                                     entry_one_line(a, d->claim), d->day));
        }
    }
}

static void print_sheet_differences(const struct listing *l, const struct entries *list)
{
    for (size_t i = 0; i < list->count; i++) {
        const struct sheet_difference *d = &list->items[i]->claim->sheet_difference;
        if (d->first_day != NULL) {
            print_claim(
                l, list->items[i],
                arena_printf(&l->book->arena,
                             "DIFFERS from the caregiver's timesheet, first on %s: %d:%02d h "
                             "claimed, %d:%02d h handed over",
                             d->first_day, (int)(d->claimed / 60), (int)(d->claimed % 60),
                             (int)(d->handed_over / 60), (int)(d->handed_over % 60)));
        }
    }
}

void listing_print(const struct listing *l)
{
    for (const struct listing_section *s = l->sections; s < l->sections + l->section_count; s++) {
        if (s->list->count == 0) {
            continue;
        }
        printf("%s (%zu):\n", s->title, s->list->count);
        switch (s->form) {
        case LISTING_AMOUNTS:
            print_amounts(l, s->list);
            break;
        case LISTING_OBSTACLES:
            print_obstacles(l, s->list);
            break;
        case LISTING_MINUTES:
            print_minutes(l, s->list);
            break;
        }
        print_sheet_differences(l, s->list);
        print_shared_days(l, s->list);
        putchar('\n');
    }
}

void listing_done(struct listing *l)
{
    json_decref(l->names);
    l->names = NULL;
}
