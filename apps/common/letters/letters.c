#include "apps/common/letters/letters.h"

#include "apps/common/letters/document_output.h"
#include "apps/common/people/contacts.h"
#include "clients/core/rows.h"

bool letters_wanted(const struct letters *l, const char *party)
{
    return option_selects(&l->to, party);
}

static bool has_address(const struct contact *c)
{
    return c->street[0] != '\0' || c->city[0] != '\0';
}

err letters_read(struct letters *l, struct table_scan scan)
{
    struct rows rows;
    scan.program = l->law.programs[0];
    return rows_for_each(&l->session, &scan, l->local, &rows);
}

struct document *letters_begin(struct letters *l, const char *party)
{
    struct document *d = &l->document;
    const struct contact sender = contacts_find(&l->people, l->sender, &l->arena);
    const struct contact recipient = contacts_find(&l->people, party, &l->arena);
    document_init(d, &l->locale, &sender, &recipient);
    document_fact(d, locale_word(&d->locale, LABEL_DATE), locale_date(&d->locale, l->date));
    return d;
}

err letters_end(struct letters *l, const char *name)
{
    struct document *d = &l->document;
    const struct contact *lacking = has_address(&d->sender) ? &d->recipient : &d->sender;
    if (!has_address(lacking) && l->unaddressed++ == 0) {
        snprintf(l->first_unaddressed, sizeof l->first_unaddressed, "%s", lacking->party);
    }
    document_text(d, STYLE_SMALL, d->sender.note);
    const err e = output_add(l->output, d, output_stem(&l->arena, name));
    arena_reset(&l->arena);
    return e;
}
