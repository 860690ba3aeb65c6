#include "apps/common/letters/invitation.h"

#include <time.h>

#include "apps/common/letters/letters.h"
#include "apps/common/people/contacts.h"
#include "apps/formats/list/list.h"
#include "base/scoped.h"
#include "rules/model/civil.h"

enum { LETTER_BYTES_MAX = 1 << 30, SECONDS_PER_DAY = 86400 };

static int32_t local_today(void)
{
    const time_t now = time(NULL);
    struct tm local = {0};
    (void)localtime_r(&now, &local);
    return (int32_t)((now + local.tm_gmtoff) / SECONDS_PER_DAY);
}

static struct contact find_sender(const struct invitation_letters *l, struct arena *a)
{
    const char *lines = "";
    for (size_t i = 0; i < l->from.count; i++) {
        lines = arena_printf(a, "%s%.*s\n", lines, PEOPLE_CELL_MAX, l->from.items[i]);
    }
    if (lines[0] == '\0') {
        const struct contact organiser = contacts_find(l->people, "organiser", a);
        const struct contact institution = {.name = l->letterhead->name,
                                            .street = l->letterhead->address};
        if (organiser.name != NULL) {
            return organiser;
        }
        return institution.name[0] != '\0' ? institution : (struct contact){.name = l->sender};
    }
    const size_t size = strcspn(lines, "\n");
    return (struct contact){.name = arena_text(a, bytes_of(lines, size)), .street = lines + size};
}

static void compose(struct document *d, const struct invitation_code *c)
{
    const char *link = c->address != NULL && c->address[0] != '\0' ? c->address : NULL;
    int32_t last_day = 0;
    document_title(d, document_phrase(d, PHRASE_INVITATION));
    document_text(d, STYLE_NORMAL, PHRASE_WITH(d, PHRASE_GREETING, d->recipient.name));
    document_text(d, STYLE_NORMAL, document_phrase(d, PHRASE_INVITATION_LEAD));
    document_text(
        d, STYLE_NORMAL,
        document_phrase(d, link != NULL ? PHRASE_INVITATION_SCAN : PHRASE_INVITATION_TYPE));
    document_panel(d, link, NULL);
    const char *site = link != NULL ? link : d->letterhead->website;
    if (site[0] != '\0') {
        DOCUMENT_ROW(d, STYLE_STRONG, document_phrase(d, PHRASE_WEBSITE),
                     arena_text(d->locale.arena, bytes_of(site, strcspn(site, "#"))));
    }
    DOCUMENT_ROW(d, STYLE_STRONG, document_phrase(d, PHRASE_USER_NAME), c->party);
    DOCUMENT_ROW(d, STYLE_CODE, document_phrase(d, PHRASE_CODE), c->code);
    if (c->expires != NULL && civil_day_parse(bytes_text(c->expires), &last_day) == NUM_OK) {
        DOCUMENT_ROW(d, STYLE_STRONG, document_phrase(d, PHRASE_INVITATION_UNTIL),
                     locale_date(&d->locale, last_day));
    }
    document_text(d, STYLE_NOTICE, document_phrase(d, PHRASE_INVITATION_SECRET));
    document_text(d, STYLE_NORMAL, document_phrase(d, PHRASE_INVITATION_HELP));
    document_text(d, STYLE_NORMAL, document_phrase(d, PHRASE_REGARDS));
    document_text(d, STYLE_NORMAL, d->sender.name);
}

void invitation_begin(const struct invitation_letters *l, const struct invitation_code *code,
                      struct arena *a, struct document *d)
{
    const struct contact sender = find_sender(l, a);
    struct contact recipient = contacts_find(l->people, code->party, a);
    if (recipient.name == NULL) {
        recipient.name = code->name;
    }
    document_init(d, &(struct locale){l->language, a}, &sender, &recipient);
    document_set_letterhead(d, l->letterhead, false);
    document_fact(d, locale_word(&d->locale, LABEL_DATE),
                  locale_date(&d->locale, l->date == 0 ? local_today() : l->date));
}

err invitation_write(const struct invitation_letters *l, const struct invitation_code *code)
{
    SCOPED(arena) a = arena_empty(LETTER_BYTES_MAX);
    struct document d;
    invitation_begin(l, code, &a, &d);
    compose(&d, code);
    return output_add(l->output, &d, output_stem(&a, code->party));
}

/* ---- from a file ---- */

static size_t score_header(void *ctx, const struct row *row)
{
    return row_find(row, "party") != NO_COLUMN && row_find(row, "code") != NO_COLUMN ? 2 : 0;
}

static const char *cell(const struct list *list, size_t row, const char *heading, struct arena *a)
{
    return arena_text(a, list_text(&list->rows[row], row_find(&list->header, heading)));
}

static struct invitation_code read_row(const struct list *list, size_t row, struct arena *a)
{
    arena_reset(a);
    return (struct invitation_code){cell(list, row, "party", a), cell(list, row, "code", a),
                                    cell(list, row, "address", a), cell(list, row, "name", a),
                                    cell(list, row, "expires", a)};
}

/* After sorting only some columns, a letter would carry the link to another person's account. */
static bool is_consistent(const struct invitation_code *c, struct arena *a)
{
    return c->party[0] != '\0' && c->code[0] != '\0' &&
           strlen(c->party) + strlen(c->code) <= PEOPLE_CELL_MAX &&
           strlen(c->name) <= PEOPLE_CELL_MAX &&
           (c->address[0] == '\0' ||
            strstr(c->address, arena_printf(a, "#/join/%s/%s", c->party, c->code)) != NULL);
}

err invitation_write_file(const struct invitation_letters *l, const char *path, struct findings *f)
{
    struct list list;
    SCOPED(arena) a = arena_empty(LETTER_BYTES_MAX);
    err e = err_ok();
    if (list_read(path, f, &list) && !list_find_header(&list, score_header, NULL)) {
        find_fault(f, &(struct place){.file = path}, bytes_of(NULL, 0),
                   "expected the columns party, code and address");
    }
    for (uint32_t i = 0; i < list.header.count; i++) {
        if (list_text_is(list_text(&list.header, i), "party|code|address|name")) {
            list_check_nul(&list, i);
        }
    }
    for (size_t i = 0; i < list.count && f->fault_count == 0; i++) {
        const struct invitation_code code = read_row(&list, i, &a);
        if (!is_consistent(&code, &a)) {
            find_fault(f, LIST_AT(&list, &list.rows[i]), bytes_text(code.party),
                       "party, code and address do not belong together; use the original file");
        }
    }
    for (size_t i = 0; i < list.count && f->fault_count == 0 && !failed(e); i++) {
        const struct invitation_code code = read_row(&list, i, &a);
        if (option_selects(&l->to, code.party)) {
            e = invitation_write(l, &code);
        }
    }
    list_done(&list);
    return e;
}
