#include "formats/document/pdf_canvas.h"

enum { WHITE = 0xffffff };

/* A line of text on its baseline, a QR code, or else a box. */
struct mark {
    struct canvas_position at;
    double x, width, height;
    uint32_t colour;
    PangoLayoutLine *line;
    const struct document_qr *qr;
};

void canvas_init(struct canvas *c, PangoContext *pango)
{
    *c = (struct canvas){.bottom = A4_HEIGHT,
                         .page_count = 1,
                         .pango = pango,
                         .texts = g_ptr_array_new_with_free_func(g_object_unref),
                         .marks = g_array_new(FALSE, FALSE, sizeof(struct mark))};
}

void canvas_done(struct canvas *c)
{
    g_array_unref(c->marks);
    g_ptr_array_unref(c->texts);
}

/* Red, green or blue in 16 bits. */
static guint16 channel(uint32_t colour, int index)
{
    return (guint16)((colour >> (16 - 8 * index) & 0xff) * 0x101);
}

static PangoFontDescription *describe(const struct canvas_font *font)
{
    PangoFontDescription *description = pango_font_description_new();
    pango_font_description_set_family_static(
        description, font->monospace ? "DejaVu Sans Mono" : "Open Sans,DejaVu Sans");
    pango_font_description_set_weight(description,
                                      font->bold ? PANGO_WEIGHT_SEMIBOLD : PANGO_WEIGHT_NORMAL);
    pango_font_description_set_absolute_size(description, font->size * PANGO_SCALE);
    return description;
}

static PangoAttribute *foreground(uint32_t colour)
{
    return pango_attr_foreground_new(channel(colour, 0), channel(colour, 1), channel(colour, 2));
}

PangoLayout *canvas_text(struct canvas *c, const struct canvas_font *font, const char *text)
{
    PangoLayout *layout = pango_layout_new(c->pango);
    PangoFontDescription *description = describe(font);
    PangoAttrList *attributes = pango_attr_list_new();
    /* An inserted hyphen would change a reference or a URL, and ligatures hinder searching. */
    pango_attr_list_insert(attributes, pango_attr_insert_hyphens_new(FALSE));
    pango_attr_list_insert(attributes, pango_attr_font_features_new("liga=0"));
    pango_attr_list_insert(attributes, foreground(font->colour));
    pango_layout_set_attributes(layout, attributes);
    pango_layout_set_font_description(layout, description);
    pango_layout_set_auto_dir(layout, FALSE);
    pango_layout_set_wrap(layout, PANGO_WRAP_WORD_CHAR);
    pango_layout_set_text(layout, text, -1);
    pango_attr_list_unref(attributes);
    pango_font_description_free(description);
    g_ptr_array_add(c->texts, layout);
    return layout;
}

void canvas_restyle(PangoLayout *text, const struct canvas_font *font, size_t offset)
{
    PangoFontDescription *description = describe(font);
    PangoAttribute *changes[] = {pango_attr_font_desc_new(description), foreground(font->colour)};
    for (size_t i = 0; i < 2; i++) {
        changes[i]->start_index = (guint)offset;
        pango_attr_list_insert(pango_layout_get_attributes(text), changes[i]);
    }
    pango_layout_context_changed(text);
    pango_font_description_free(description);
}

double canvas_width(PangoLayout *text)
{
    int width = 0;
    pango_layout_get_size(text, &width, NULL);
    return pango_units_to_double(width);
}

double canvas_wrap(PangoLayout *text, double width)
{
    const int limit = pango_units_from_double(width) + 1;
    int natural = 0;
    int height = 0;
    pango_layout_get_size(text, &natural, &height);
    if (natural > limit) { /* setting a width shapes the text again */
        pango_layout_set_width(text, limit);
        pango_layout_get_size(text, NULL, &height);
    }
    return pango_units_to_double(height);
}

static void add_mark(struct canvas *c, const struct mark *m)
{
    c->page_count = MAX(c->page_count, m->at.page + 1);
    g_array_append_vals(c->marks, m, 1);
}

struct canvas_position canvas_put(struct canvas *c, PangoLayout *text, struct canvas_column column,
                                  struct canvas_position at)
{
    static const double INDENT[] = {[CANVAS_LEFT] = 0, [CANVAS_CENTRE] = 0.5, [CANVAS_RIGHT] = 1};
    (void)canvas_wrap(text, column.width);
    for (GSList *l = pango_layout_get_lines_readonly(text); l != NULL; l = l->next) {
        PangoRectangle box;
        pango_layout_line_get_extents(l->data, NULL, &box);
        const double height = pango_units_to_double(box.height);
        const double spare = column.width - pango_units_to_double(box.width);
        if (at.y + height > c->bottom) {
            at = (struct canvas_position){at.page + 1, c->top};
        }
        add_mark(c, &(struct mark){.at = {at.page, at.y - pango_units_to_double(box.y)},
                                   .x = column.x + spare * INDENT[column.align],
                                   .line = l->data});
        at.y += height;
    }
    return at;
}

void canvas_box(struct canvas *c, uint32_t colour, struct canvas_column column,
                struct canvas_position at, double height)
{
    add_mark(c, &(struct mark){.at = at,
                               .x = column.x,
                               .width = column.width,
                               .height = MAX(0, MIN(height, c->bottom - at.y)),
                               .colour = colour});
}

void canvas_qr(struct canvas *c, const struct document_qr *qr, struct canvas_column column,
               struct canvas_position at)
{
    canvas_box(c, WHITE, column, at, column.width);
    add_mark(c, &(struct mark){.at = at, .x = column.x, .width = column.width, .qr = qr});
}

/* One path, so that viewers leave no seams between modules. */
static void trace_qr(cairo_t *cairo, const struct mark *m)
{
    const double unit = m->width / (m->qr->size + 2 * DOCUMENT_QR_MARGIN);
    for (int y = 0; y < m->qr->size; y++) {
        for (int x = 0; x < m->qr->size; x++) {
            const int run = document_qr_run(m->qr, x, y);
            if (run > 0) {
                cairo_rectangle(cairo, m->x + (x + DOCUMENT_QR_MARGIN) * unit,
                                m->at.y + (y + DOCUMENT_QR_MARGIN) * unit, run * unit, unit);
                x += run;
            }
        }
    }
}

static void paint_mark(cairo_t *cairo, const struct mark *m)
{
    cairo_new_path(cairo);
    if (m->line != NULL) {
        cairo_move_to(cairo, m->x, m->at.y);
        pango_cairo_show_layout_line(cairo, m->line);
        return;
    }
    if (m->qr != NULL) {
        trace_qr(cairo, m);
    } else {
        cairo_rectangle(cairo, m->x, m->at.y, m->width, m->height);
    }
    cairo_set_source_rgb(cairo, channel(m->colour, 0) / 65535.0, channel(m->colour, 1) / 65535.0,
                         channel(m->colour, 2) / 65535.0);
    cairo_fill(cairo);
}

static int by_page(const void *a, const void *b)
{
    return ((const struct mark *)a)->at.page - ((const struct mark *)b)->at.page;
}

bool canvas_paint(struct canvas *c, cairo_t *cairo)
{
    g_array_sort(c->marks, by_page); /* stable */
    const struct mark *marks = (const void *)c->marks->data;
    guint next = 0;
    for (int page = 0; page < c->page_count; page++) {
        for (; next < c->marks->len && marks[next].at.page == page; next++) {
            paint_mark(cairo, &marks[next]);
        }
        cairo_show_page(cairo);
    }
    for (guint i = 0; i < c->texts->len; i++) {
        if (pango_layout_get_unknown_glyphs_count(c->texts->pdata[i]) > 0) {
            return false;
        }
    }
    return true;
}
