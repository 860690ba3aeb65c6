#include "apps/common/bank/statements/bank_recording.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/common/bank/tables/bank_due.h"
#include "apps/formats/bank/downloads.h"
#include "cli/common/show.h"
#include "input/figures.h"
#include "input/json_access.h"

enum { LISTED_MAX = 20 }; /* of each side of a conflict */

/* ---- what must be read ---- */

static void lower(int32_t *day, int32_t other)
{
    *day = other < *day ? other : *day;
}

static void lower_for_files(const struct bank_recording *r, const struct bank_account *a,
                            int32_t *day)
{
    const struct line_state *s = &a->own->state;
    for (const struct download *d = r->downloads; d < r->downloads + r->download_count; d++) {
        lower(day, d->first);
        lower(day, d->has_balances && s->has_balances ? s->closing.day : d->first);
    }
    for (size_t i = 0; i < a->camt->entry_count; i++) {
        lower(day, a->camt->entries[i].day);
    }
    if (r->replace_from != NO_DAY) {
        lower(day, r->replace_from);
    }
}

static err lower_for_word(struct bank_account *a, const struct match_word *w, int32_t *day)
{
    bool is_found = false;
    for (size_t i = 0; i < a->count; i++) {
        is_found |= bank_lines_find(&a->lines, i, match_line_name(w->ref)) != NULL;
    }
    for (size_t i = 0; i < a->count && !is_found; i++) {
        TRY(bank_account_forward(
            a, i, bank_lines_find_day(&a->tables[i], match_line_name(w->ref), day, &is_found)));
    }
    return err_ok();
}

static bool has_contract(const struct bank_account *a, const char *name)
{
    for (size_t i = 0; i < a->count; i++) {
        if (strcmp(a->tables[i].law.name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* A payment that is booked in a contract outside this import would seem to wait. */
static err read_asides(struct bank_account *a, size_t contract, int32_t since)
{
    struct bank_lines *l = &a->lines;
    const size_t first = l->aside_count;
    TRY(bank_lines_read_asides(l, &a->tables[contract], contract, since));
    for (size_t i = first; i < l->aside_count; i++) {
        const struct match_aside *aside = &l->asides[i];
        struct bank_line *line = bank_lines_find(l, contract, match_line_name(aside->ref));
        if (line != NULL && aside->booked_in != NULL && !has_contract(a, aside->booked_in)) {
            line->lacks_contracts = true;
        }
    }
    return err_ok();
}

static err read_lines(const struct bank_recording *r, const struct bank_kept *kept, struct match *m)
{
    struct bank_account *a = kept->account;
    int32_t day = r->lists_assigned ? bank_today() - BANK_WINDOW_DAYS : CIVIL_DAY_MAX;
    lower_for_files(r, a, &day);
    bank_kept_find_day(kept, m, &day);
    for (size_t i = 0; i < a->lines.account_count; i++) {
        for (size_t k = 0; k < a->lines.accounts[i]->lines.count; k++) {
            lower(&day, a->lines.accounts[i]->lines.at[k]->day);
        }
    }
    for (size_t i = 0; i < m->word_count; i++) {
        TRY(lower_for_word(a, &m->words[i], &day));
    }
    if (day == CIVIL_DAY_MAX) {
        return err_ok();
    }
    m->lines_since = day > CIVIL_DAY_MIN + LINE_WEEK ? day - LINE_WEEK : CIVIL_DAY_MIN;
    for (size_t i = 0; i < a->count; i++) {
        TRY(bank_account_forward(
            a, i, bank_lines_read_since(&a->lines, &a->tables[i], i, m->lines_since)));
        TRY(bank_account_forward(a, i, read_asides(a, i, m->lines_since)));
    }
    return err_ok();
}

/* Some banks begin their references again each year. */
static err read_used_names(struct bank_account *a, int32_t since)
{
    const char *first = NULL;
    const char *last = NULL;
    for (size_t i = 0; i < a->lines.account_count; i++) {
        const struct line_list lines = a->lines.accounts[i]->lines;
        for (size_t k = 0; k < lines.count; k++) {
            const char *ref = lines.at[k]->bank_ref;
            first = ref != NULL && (first == NULL || strcmp(ref, first) < 0) ? ref : first;
            last = ref != NULL && (last == NULL || strcmp(ref, last) > 0) ? ref : last;
        }
    }
    for (size_t i = 0; i < a->count && first != NULL; i++) {
        TRY(bank_account_forward(
            a, i, bank_lines_read_used(&a->lines, &a->tables[i], first, last, since)));
    }
    return err_ok();
}

/* ---- recording ---- */

/* Banks give what arrives in the evening or on a holiday the date of the next business day. A later
 * row of a table may be a forecast, whereas camt and MT940 state what is booked. */
static err check_not_future(struct bank_account *a)
{
    struct bank_tables *b = a->tables;
    const int32_t plausible = sepa_business_day(bank_today() + 1);
    for (size_t i = 0; i < a->camt->statement_count; i++) {
        const struct camt_statement *s = &a->camt->statements[i];
        if (s->format == CAMT_TABLE && s->count > 0 && s->closing_day > plausible) {
            return err_fail(&b->session.why, ERR_INVALID,
                            "%s has a row of %s, which is in the future; export only booked rows, "
                            "and check the order of day and month; nothing was recorded",
                            s->at.file, bank_tables_day(b, s->closing_day));
        }
    }
    return err_ok();
}

static void settle_gap(const struct bank_recording *r, struct line_account *account, bool is_own)
{
    struct line_state *s = &account->state;
    lines_end(account);
    if (is_own && r->skips_gap && lines_has_gap(s)) {
        s->skipped_gap = s->gap;
        account->is_changed = true;
    }
    s->skipped_gap = s->gap == 0 ? 0 : s->skipped_gap;
}

err bank_recording_run(struct bank_recording *r, struct bank_kept *kept, struct match *m)
{
    struct bank_account *a = kept->account;
    struct bank_lines *l = &a->lines;
    TRY(check_not_future(a));
    r->download_count = downloads_make(a->camt, &kept->salt, &a->tables->arena, &r->downloads);
    TRY(read_lines(r, kept, m));
    TRY(bank_kept_add(kept, m));
    for (size_t i = 0; i < l->account_count; i++) {
        lines_begin(l->accounts[i]);
    }
    for (size_t i = 0; i < r->download_count; i++) {
        if (!lines_record(a->own, &r->downloads[i], r->replace_from, &r->outcome)) {
            return err_ok();
        }
    }
    downloads_add_details(a->camt, a->own, &a->tables->arena, &r->unstated);
    for (size_t i = 0; i < l->account_count; i++) {
        settle_gap(r, l->accounts[i], l->accounts[i] == a->own);
    }
    TRY(read_used_names(a, m->lines_since));
    m->accounts = l->accounts;
    m->account_count = l->account_count;
    m->struck_earlier = l->struck;
    m->asides = l->asides;
    m->aside_count = l->aside_count;
    m->used_names = l->used_names;
    m->used_name_count = l->used_name_count;
    return err_ok();
}

/* ---- conflicts ---- */

static json_t *row_json(struct bank_tables *b, const struct bank_line *row)
{
    static const struct camt_payment NONE;
    const struct line_details *d = &row->details;
    const struct camt_payment *p = d->count > 0 && !d->is_itemized ? d->payments : &NONE;
    return json_pack("{s:s*,s:s,s:s,s:o,s:o,s:o,s:o*}", "ref", row->name, "day",
                     bank_tables_day(b, row->day), "amount", bank_tables_amount(b, row->cents),
                     "name", show_text(bytes_text(p->name)), "iban", show_text(bytes_text(p->iban)),
                     "text", show_text(bytes_text(p->text)), "file",
                     d->file == NULL ? NULL : show_text(bytes_text(d->file)));
}

json_t *bank_recording_rows_json(struct bank_tables *b, struct line_list rows)
{
    json_t *all = json_array();
    for (size_t i = 0; i < rows.count; i++) {
        json_array_append_new(all, row_json(b, rows.at[i]));
    }
    return all;
}

void bank_recording_print_rows(const json_t *rows, const char *label)
{
    JSON_EACH (one, rows) {
        const char *const said[] = {json_get_text(one, "ref"), json_get_text(one, "who"),
                                    json_get_text(one, "name"), json_get_text(one, "text")};
        const char *between = "  ";
        printf("%s %16s  %s", json_get_text(one, "day"), json_get_text(one, "amount"), label);
        for (size_t k = 0; k < sizeof said / sizeof *said; k++) {
            if (said[k][0] != '\0') {
                printf("%s%s", between, said[k]);
                between = ", ";
            }
        }
        putchar('\n');
    }
}

static json_t *unpaired_json(struct bank_tables *b, struct line_list lines)
{
    json_t *all = json_array();
    for (size_t i = 0; i < lines.count && json_array_size(all) < LISTED_MAX; i++) {
        if (lines.at[i]->twin == NULL) {
            json_array_append_new(all, row_json(b, lines.at[i]));
        }
    }
    return all;
}

static const char *explain(struct bank_tables *b, const struct line_conflict *c, const char *source)
{
    const char *file = c->download->file;
    const char *day = bank_tables_day(b, c->day);
    switch (c->kind) {
    case LINE_PART_OF_DAY:
        return arena_printf(&b->arena,
                            "%s may begin in the middle of %s, and has other lines than those "
                            "recorded; download again from an earlier day, or give that day's "
                            "statements together",
                            file, day);
    case LINE_NO_SEAM:
        return arena_printf(&b->arena,
                            "%s has another format (%s) than the recorded statements (%s), and no "
                            "day shows that both agree; download it from two weeks before the last "
                            "recorded line. If the recorded lines are wrong, give --replace-from "
                            "with the first wrong day",
                            file, c->download->source, source);
    case LINE_DAY_DIFFERS:
    case LINE_NO_CONFLICT:
        break;
    }
    return arena_printf(&b->arena,
                        "%s has other lines on %s than those recorded; download it unfiltered. If "
                        "it is right, give --replace-from %s",
                        file, day, bank_tables_day(b, c->replace_from));
}

json_t *bank_recording_report_conflict(const struct bank_recording *r, struct bank_account *a)
{
    static const char *const KINDS[] = {[LINE_NO_CONFLICT] = "",
                                        [LINE_DAY_DIFFERS] = "day_differs",
                                        [LINE_PART_OF_DAY] = "part_of_day",
                                        [LINE_NO_SEAM] = "other_format"};
    struct bank_tables *b = a->tables;
    const struct line_conflict *c = &r->outcome.conflict;
    json_t *conflict = json_pack(
        "{s:s,s:o,s:s,s:s*,s:o,s:o}", "kind", KINDS[c->kind], "file",
        show_text(session_text(c->download->file)), "day", bank_tables_day(b, c->day),
        "replace_from", c->kind == LINE_DAY_DIFFERS ? bank_tables_day(b, c->replace_from) : NULL,
        "recorded", unpaired_json(b, c->recorded), "rows", unpaired_json(b, c->rows));
    if (!b->settings.json) {
        bank_recording_print_rows(json_object_get(conflict, "recorded"), "ONLY RECORDED");
        bank_recording_print_rows(json_object_get(conflict, "rows"), "ONLY IN THE FILE");
        (void)fflush(stdout);
    }
    report_error("nothing was recorded: %s", explain(b, c, a->own->state.source));
    return conflict;
}

void bank_recording_done(struct bank_recording *r)
{
    free((void *)r->outcome.unknown.at);
    free((void *)r->unstated.at);
}
