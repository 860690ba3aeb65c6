/* A page and a table against golden files; WRITE_GOLDEN=1 writes them again. The workbook is read
 * back by another program in tests/integration/apps/energy/bills.py. */
#include <stdio.h>
#include <stdlib.h>

#include "apps/energy/bill/html.h"
#include "apps/energy/bill/sheets.h"
#include "apps/formats/text/csv.h"
#include "tests/unit/apps/energy/bill/sample.h"

enum { TEXT_MAX = 1 << 20 };

static const char *folder;

struct rendering {
    struct bill_month month;
    struct buf out;
    struct markup markup;
    struct bill_move moves[3];
};

/* With a credit note, a payment, a substitute and a gap. */
static struct bill_member *begin(struct rendering *r, enum rules_language language)
{
    struct bill_member *a = sample_month(&r->month, 100000000);
    sample_document(&r->month, sample_line("p1", 2, 100000000, 1300, 260), 8, -316);
    r->moves[0] = (struct bill_move){1, JULY + 9, BILL_RECEIVED, NULL, 2000, &r->moves[1]};
    r->moves[1] = (struct bill_move){2, ISSUED, BILL_BILLED, NULL, -2837, &r->moves[2]};
    r->moves[2] = (struct bill_move){3, ISSUED + 7, BILL_BILLED, NULL, 316, NULL};
    a->accounts[a->account_count++] = (struct bill_account){
        .name = "ar[a]", .debts = true, .opening = -2500, .balance = -3021, .moves = r->moves};
    a->energy[BILL_USED].days[5].gaps = 2;
    a->energy[BILL_USED].days[6].substitutes = 3;
    r->month.organiser->person.iban = "BE00 0000 0000 0000";
    buf_init(&r->out, TEXT_MAX);
    r->markup = (struct markup){{language, &r->month.arena}, &r->out};
    return a;
}

static void end(struct rendering *r)
{
    buf_done(&r->out);
    bill_done(&r->month);
}

static const char *taken(struct rendering *r)
{
    assert_false(r->out.overflow);
    const char *text = arena_text(&r->month.arena, buf_bytes(&r->out));
    buf_clear(&r->out);
    return text;
}

static const char *page(struct rendering *r, const struct bill_member *one)
{
    html_begin(&r->markup, &r->month, one);
    html_bill(&r->markup, &r->month, one);
    html_end(&r->markup);
    return taken(r);
}

static const char *lines(struct rendering *r)
{
    struct sheet sheets[SHEETS];
    sheets_make(&r->markup.locale, &r->month, sheets);
    csv_put(&r->markup.locale, &sheets[SHEET_LINES], &r->out);
    return taken(r);
}

static void check_golden(struct rendering *r, const char *name, const char *text)
{
    const bool anew = getenv("WRITE_GOLDEN") != NULL;
    char *golden = arena_new(&r->month.arena, TEXT_MAX + 1, 1);
    FILE *file = fopen(arena_printf(&r->month.arena, "%s/%s", folder, name), anew ? "w+" : "r");
    assert_non_null(file);
    assert_true(!anew || (fputs(text, file) >= 0 && fseek(file, 0, SEEK_SET) == 0));
    assert_true(fread(golden, 1, TEXT_MAX, file) > 0);
    assert_int_equal(fclose(file), 0);
    assert_string_equal(text, golden);
}

static void page_and_lines_are_golden(void **state)
{
    struct rendering r;
    const struct bill_member *a = begin(&r, RULES_FRENCH);
    bill_compose(&r.month);
    check_golden(&r, "page.fr.golden", page(&r, a));
    check_golden(&r, "lines.fr.golden", lines(&r));
    end(&r);
}

static void texts_of_users_stay_text(void **state)
{
    static const char TEXT[] = "=1+1;\"<x-y z=\"&amp;@%1%s";
    static const struct bill_clause CLAUSE = {TEXT, TEXT};
    for (int language = 0; language < RULES_LANGUAGES; language++) {
        struct rendering r;
        const struct bill_member *a = begin(&r, (enum rules_language)language);
        struct bill_line line = sample_line(TEXT, 1, 100000000, 1300, 260);
        line.clause = &CLAUSE;
        line.source = TEXT;
        sample_document(&r.month, line, 1, 1560);
        r.month.contract = TEXT;
        r.moves[0].cause = BILL_OTHER;
        r.moves[0].clause = &CLAUSE;
        for (size_t i = 0; i < r.month.member_count; i++) {
            r.month.members[i]->person = (struct bill_person){TEXT, TEXT,  TEXT, TEXT, TEXT, TEXT,
                                                              TEXT, false, 0,    TEXT, TEXT};
        }
        bill_compose(&r.month);
        const char *pages[] = {page(&r, a), page(&r, bill_member(&r.month, TEXT))};
        for (size_t i = 0; i < 2; i++) {
            assert_null(strstr(pages[i], "<x-y"));
            assert_null(strstr(pages[i], "z=\""));
            assert_non_null(strstr(pages[i], "=1+1;&quot;&lt;x-y z=&quot;&amp;amp;@%1%s"));
        }
        const char *table = lines(&r);
        assert_null(strstr(table, "\"=1"));
        assert_non_null(strstr(table, "\"'=1+1;\"\"<x-y z=\"\"&amp;@%1%s\""));
        end(&r);
    }
}

static void a_month_of_zeros_has_a_picture(void **state)
{
    struct rendering r;
    struct bill_member *a = begin(&r, RULES_ENGLISH);
    for (int32_t i = 0; i < r.month.day_count; i++) {
        a->energy[BILL_USED].days[i] = (struct bill_day){.read = i != 2};
    }
    bill_compose(&r.month);
    const char *text = page(&r, a);
    assert_non_null(strstr(text, "<svg"));
    assert_non_null(strstr(text, "<td>03/07/2026</td><td class=\"n\">no reading</td>"));
    end(&r);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(page_and_lines_are_golden),
        cmocka_unit_test(texts_of_users_stay_text),
        cmocka_unit_test(a_month_of_zeros_has_a_picture),
    };
    folder = argc > 1 ? argv[1] : ".";
    return cmocka_run_group_tests(tests, NULL, NULL);
}
