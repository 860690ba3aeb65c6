#include "apps/ballot/format/totals.h"

#include "apps/formats/list/values.h"

#define HEADINGS_VOTES "votes|paper|paper votes|voix|voix papier|stemmen|stimmen|papier"

struct reader {
    struct list list;
    struct list_notation notation;
    uint32_t name, votes; /* columns */
    const json_t *options;
    json_t *totals; /* null until an option's row is read */
};

static size_t score_header(void *ctx, const struct row *row)
{
    struct reader *r = ctx;
    r->name = r->votes = NO_COLUMN;
    for (uint32_t i = 0; i < row->count; i++) {
        if (list_text_is(row->cells[i].text, BALLOT_HEADINGS_NAME)) {
            r->name = i;
        }
        if (list_text_is(row->cells[i].text, HEADINGS_VOTES)) {
            r->votes = i;
        }
    }
    return r->name != NO_COLUMN && r->votes != NO_COLUMN ? 2 : 0;
}

/* A sheet with both `votes` and `paper` would otherwise be read from either. */
static void check_header(struct reader *r)
{
    const struct row *header = &r->list.header;
    (void)score_header(r, header);
    for (uint32_t i = 0; i < header->count; i++) {
        const struct bytes text = header->cells[i].text;
        if ((i != r->name && list_text_is(text, BALLOT_HEADINGS_NAME)) ||
            (i != r->votes && list_text_is(text, HEADINGS_VOTES))) {
            find_fault(r->list.findings, LIST_AT(&r->list, header), text,
                       "another column means the same; rename the one that is not meant");
        }
    }
}

static void read_total(struct reader *r, const struct row *row)
{
    struct findings *f = r->list.findings;
    const struct bytes name = list_text(row, r->name);
    const size_t count = json_array_size(r->options);
    size_t no = 0;
    while (no < count &&
           !bytes_equal(name, bytes_text(ballot_option_name(json_array_get(r->options, no))))) {
        no++;
    }
    if (no == count) {
        find_fault(f, LIST_AT(&r->list, row), name,
                   "no option has this name; `ballot status` lists them");
        return;
    }
    if (!json_is_null(json_array_get(r->totals, no))) {
        find_fault(f, LIST_AT(&r->list, row), name, "this option is listed twice; give its sum");
        return;
    }
    const struct cell blank = {.text = bytes_text("")};
    const struct cell *cell = r->votes < row->count ? &row->cells[r->votes] : &blank;
    const struct list_argument type = {.kind = CELL_INT};
    json_auto_t *votes = list_value(&r->list, row, cell, &type, &r->notation);
    if (!json_is_integer(votes) || json_integer_value(votes) < 0) {
        find_fault(f, LIST_AT(&r->list, row), cell->text,
                   "expected a whole number of votes, or 0 for none");
    }
    json_array_set_new(r->totals, no, json_integer(json_integer_value(votes)));
}

static void read_totals(struct reader *r)
{
    struct list *l = &r->list;
    const struct place file = {.file = l->path};
    if (!list_find_header(l, score_header, r)) {
        find_fault(l->findings, &file, bytes_text(""), "expected the columns name and votes");
        return;
    }
    check_header(r);
    list_notation_infer(l, r->votes, false, &r->notation);
    for (size_t i = 0; i < l->count; i++) {
        read_total(r, &l->rows[i]);
    }
    for (size_t no = 0; no < json_array_size(r->options); no++) {
        if (json_is_null(json_array_get(r->totals, no))) {
            find_fault(l->findings, &file,
                       bytes_text(ballot_option_name(json_array_get(r->options, no))),
                       "this option has no row; give it 0 if it has no votes");
        }
    }
}

json_t *ballot_totals_read(const struct ballot_sheet *sheet, const json_t *options,
                           struct findings *f)
{
    struct reader r = {.notation.decimal = ballot_sheet_decimal(sheet),
                       .options = options,
                       .totals = json_array()};
    while (json_array_size(r.totals) < json_array_size(options)) {
        json_array_append_new(r.totals, json_null());
    }
    if (list_read(sheet->path, f, &r.list)) {
        read_totals(&r);
    }
    list_done(&r.list);
    return r.totals;
}
