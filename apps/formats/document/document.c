#include "apps/formats/document/document.h"

#include <qrencode.h>

#include "base/require.h"
#include "input/plain_text.h"

static const char *const PHRASES[PHRASE_COUNT][RULES_LANGUAGES] = {PHRASE_ROWS(CATALOG_TEXTS)};

const char *document_phrase(const struct document *d, enum phrase p)
{
    require(p < PHRASE_COUNT);
    return PHRASES[p][d->locale.language];
}

const char *document_phrase_with(const struct document *d, enum phrase p, const char *const *with)
{
    return locale_fill(&d->locale, document_phrase(d, p), with);
}

static const char *plain(const struct document *d, const char *text)
{
    return text == NULL ? "" : plain_text(d->locale.arena, text);
}

static const char *labelled(const struct document *d, const char *label, const char *value)
{
    return value[0] == '\0' ? "" : SAID(&d->locale, LABEL_PAIR, label, value);
}

static const char *footer(const struct document *d)
{
    struct arena *a = d->locale.arena;
    const struct contact *c = &d->sender;
    const char *registry =
        contact_registration_label(a, c, locale_word(&d->locale, LABEL_REGISTRATION));
    /* The letterhead's line may have the name already. */
    const bool has_numbers = c->vat[0] != '\0' || c->registration[0] != '\0';
    const char *name = has_numbers || strcmp(c->name, d->letterhead->name) != 0 ? c->name : "";
    const char *legal = arena_printf(a, "%s\n%s\n%s", name,
                                     labelled(d, locale_word(&d->locale, LABEL_VAT_NUMBER), c->vat),
                                     labelled(d, registry, c->registration));
    const char *bank = arena_printf(a, "%s\n%s", labelled(d, "IBAN", contact_iban(a, c)),
                                    labelled(d, "BIC", c->bic));
    const char *both = arena_printf(a, "%s\n%s\n%s", contact_join_lines(a, legal, " · "),
                                    contact_join_lines(a, bank, " · "),
                                    letterhead_contact(a, d->letterhead, " · "));
    return contact_join_lines(a, both, "\n");
}

static const char *join(struct arena *a, const char *first, const char *second,
                        const char *separator)
{
    return contact_join_lines(a, arena_printf(a, "%s\n%s", first, second), separator);
}

void document_init(struct document *d, const struct locale *locale, const struct contact *sender,
                   const struct contact *recipient)
{
    struct arena *a = locale->arena;
    *d = (struct document){
        .locale = {recipient->has_language ? recipient->language : locale->language, a},
        .title = "",
        .letterhead = &LETTERHEAD_PLAIN,
        .issuers_letterhead = &LETTERHEAD_PLAIN,
        .sender = contact_clean(a, sender),
        .recipient = contact_clean(a, recipient)};
    const bool country_known = d->recipient.country[0] != '\0';
    const char *from = contact_address(a, &d->sender, country_known ? &d->recipient : &d->sender);
    const char *country = contact_country(a, &d->sender);
    d->language = locale_tag(&d->locale);
    d->sender_lines = join(a, from, d->sender.email, "\n");
    d->return_address = from[0] == '\0' ? "" : join(a, d->sender.name, from, " · ");
    d->window = join(a, d->recipient.name, contact_address(a, &d->recipient, &d->sender), "\n");
    d->footer = footer(d);
    /* The envelopes are the sender's, whatever the recipient's language. */
    d->window_right = country[0] == '\0' ? locale->language == RULES_FRENCH
                                         : strstr("FR BE LU CH MC IT ES PT", country) != NULL;
}

void document_set_letterhead(struct document *d, const struct letterhead *l, bool on_behalf)
{
    d->issuers_letterhead = l;
    d->letterhead = on_behalf ? &LETTERHEAD_PLAIN : l;
    d->footer = footer(d);
}

void document_withhold_payment(struct document *d)
{
    d->no_payment = true;
    d->sender.iban = "";
    d->sender.bic = "";
    d->footer = footer(d);
}

void document_title(struct document *d, const char *title)
{
    d->title = contact_join_lines(d->locale.arena, plain(d, title), " ");
}

static void append_row(const struct document *d, struct document_rows *rows,
                       enum document_style style, const char *const *cells, size_t count)
{
    struct document_row *row = arena_new(d->locale.arena, 1, sizeof *row);
    row->style = style;
    row->count = count;
    for (size_t i = 0; i < count; i++) {
        row->cells[i] = plain(d, cells[i]);
    }
    *(rows->last == NULL ? &rows->first : &rows->last->next) = row;
    rows->last = row;
}

static void append_block(struct document *d, enum document_block_kind kind, const char *columns)
{
    struct document_block *block = arena_new(d->locale.arena, 1, sizeof *block);
    block->kind = kind;
    block->columns = plain(d, columns);
    *(d->last == NULL ? &d->first : &d->last->next) = block;
    d->last = block;
}

void document_row(struct document *d, enum document_style style, const char *const *cells,
                  size_t count)
{
    require(d->last != NULL);
    require(count >= (d->last->kind == DOCUMENT_FIGURES ? 2U : 1U));
    require(count <= strlen(d->last->columns));
    append_row(d, &d->last->rows, style, cells, count);
}

void document_fact(struct document *d, const char *label, const char *value)
{
    if (value != NULL && value[0] != '\0') {
        append_row(d, &d->facts, STYLE_NORMAL, (const char *const[]){label, value}, 2);
    }
}

void document_text(struct document *d, enum document_style style, const char *text)
{
    if (text != NULL && text[0] != '\0') {
        append_block(d, DOCUMENT_TEXT, "l");
        document_row(d, style, &text, 1);
    }
}

void document_table(struct document *d, const char *columns)
{
    require(columns[0] != '\0');
    require(strlen(columns) <= DOCUMENT_COLUMNS_MAX);
    append_block(d, DOCUMENT_TABLE, columns);
}

void document_figures(struct document *d)
{
    append_block(d, DOCUMENT_FIGURES, "ll");
}

void document_panel(struct document *d, const char *qr, const char *caption)
{
    append_block(d, DOCUMENT_PANEL, "ll");
    d->last->caption = plain(d, caption);
    /* EPC069-12 prescribes error correction level M. */
    QRcode *code = qr == NULL ? NULL : QRcode_encodeString8bit(qr, 0, QR_ECLEVEL_M);
    if (code == NULL) {
        return;
    }
    const size_t count = (size_t)code->width * (size_t)code->width;
    uint8_t *modules = arena_new(d->locale.arena, count, 1);
    for (size_t i = 0; i < count; i++) {
        modules[i] = code->data[i] & 1;
    }
    d->last->qr = (struct document_qr){code->width, modules};
    QRcode_free(code);
}
