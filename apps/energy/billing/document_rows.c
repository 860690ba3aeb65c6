#include "apps/energy/billing/document_rows.h"

#include "apps/energy/billing/seller.h"

const char *const SELLER_ITEMS[INVOICE_ITEMS] = {
    [ITEM_ENERGY] = "local",    [ITEM_SURPLUS] = "surplus", [ITEM_ENERGY_FEE] = "fee",
    [ITEM_FIXED_FEE] = "fixed", [ITEM_CHARGE] = "charge",   [ITEM_EXCISE] = "excise"};

/* NULL if the field is absent. */
static const char *copy_field(struct arena *a, struct table_row *row, const char *name)
{
    return field_has(row, name) ? arena_text(a, bytes_text(field_text(row, name))) : NULL;
}

static struct bytes key_of(struct arena *a, struct table_row *row, int64_t revision)
{
    const char *part = field_has(row, "producer") ? "producer" : "side";
    return bytes_text(arena_printf(a, "%d %s %s %s %lld", field_day(row, "period"),
                                   field_text(row, "who"), part, field_text(row, part),
                                   (long long)revision));
}

struct seller_document *document_rows_add(struct document_rows_index *index, struct table_row *row)
{
    struct arena *a = index->arena;
    const struct seller_period period = seller_period_of(row, "period");
    struct seller_document *d = arena_new(a, 1, sizeof *d);
    d->who = copy_field(a, row, "who");
    d->producer = copy_field(a, row, "producer");
    d->revision = field_int(row, "revision");
    d->invoice = (struct invoice){.self_billed = d->producer == NULL &&
                                                 strcmp(field_text(row, "side"), "made") == 0,
                                  .passes_through = d->producer != NULL,
                                  .reasons_by_line = true,
                                  .number = copy_field(a, row, "number"),
                                  .corrects = copy_field(a, row, "cites"),
                                  .issued = field_day(row, "issued"),
                                  .due = field_day(row, "due"),
                                  .first = period.first,
                                  .last = seller_month(period, period.months) - 1,
                                  .net = field_money(row, "net"),
                                  .tax = field_money(row, "tax")};
    d->previous = map_put(&index->documents, key_of(a, row, 0), d);
    (void)map_put(&index->documents, key_of(a, row, d->revision), d);
    return d;
}

void document_rows_add_line(struct document_rows_index *index, struct table_row *row)
{
    struct arena *a = index->arena;
    struct seller_document *d =
        map_get(&index->documents, key_of(a, row, field_int(row, "revision")));
    if (d == NULL) {
        return;
    }
    struct invoice_line line = {.item = ITEM_CHARGE,
                                .meter = copy_field(a, row, "meter"),
                                .first = field_day(row, "first"),
                                .last = field_day(row, "last"),
                                .quantity = field_quantity(row, "energy"),
                                .price = field_price(row, "price"),
                                .net = field_money(row, "net"),
                                .rate = field_rate(row, "rate"),
                                .reverse = field_true(row, "reverse")};
    for (enum invoice_item i = 0; i < INVOICE_ITEMS; i++) {
        if (strcmp(field_text(row, "kind"), SELLER_ITEMS[i]) == 0) {
            line.item = i;
        }
    }
    *(line.item == ITEM_ENERGY ? &line.band : &line.text) = copy_field(a, row, "text");
    d->lines = source_grow(a, d->lines, d->line_count, sizeof line);
    d->lines[d->line_count++] = line;
}

struct invoice_line *document_rows_restate(const struct seller_document *d, struct arena *a,
                                           struct invoice *in)
{
    const size_t before = d->previous == NULL ? 0 : d->previous->line_count;
    struct invoice_line *lines = arena_new(a, d->line_count + before + 1, sizeof *lines);
    in->line_count = 0;
    for (size_t i = 0; i < d->line_count; i++) {
        lines[in->line_count++] = d->lines[i];
    }
    for (size_t i = 0; i < before; i++) {
        struct invoice_line *l = &lines[in->line_count++];
        *l = d->previous->lines[i];
        l->billed_before = true;
        l->quantity = -l->quantity;
        l->net = -l->net;
    }
    in->lines = lines;
    return lines;
}

void document_rows_done(struct document_rows_index *index)
{
    map_done(&index->documents);
}
