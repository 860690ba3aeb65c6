#include "apps/formats/document/pdf_layout.h"

#include <stdio.h>

#define LEFT (25 * MM)
#define WIDTH (165 * MM)
#define HALF (77 * MM)
#define GAP (3 * MM)        /* between blocks and between columns */
#define PADDING (4 * MM)    /* inside a panel */
#define LEADING (1 * MM)    /* above and below a table row */
#define FOLLOWING (22 * MM) /* a heading needs this much room for what follows */
#define QR_WIDTH (34 * MM)
#define HAIRLINE 0.4

enum { INK = 0x1f2124, MUTED = 0x52555a, RULE = 0xcacccf, WARNING = 0xfdf3e3 };

static const struct canvas_font FONTS[] = {
    [STYLE_NORMAL] = {9.5, INK, false, false}, [STYLE_STRONG] = {9.5, INK, true, false},
    [STYLE_SMALL] = {8, MUTED, false, false},  [STYLE_HEADING] = {11, INK, true, false},
    [STYLE_NOTICE] = {9.5, INK, false, false}, [STYLE_CODE] = {12, INK, true, true}};
static const struct canvas_font TITLE = {16, INK, true, false};
static const struct canvas_font LARGE = {14, INK, true, false};
static const struct canvas_font ADDRESS = {10.5, INK, false, false};
static const struct canvas_font LABEL = {9.5, MUTED, false, false};
static const struct canvas_font TINY = {7, MUTED, false, false};
static const struct canvas_column BODY = {LEFT, WIDTH, CANVAS_LEFT};

struct flow {
    struct canvas *canvas;
    struct canvas_position at;
    struct palette colours;
};

static struct canvas_font accented(const struct flow *f, struct canvas_font font)
{
    font.colour = f->colours.accent;
    return font;
}

static struct canvas_position below(struct canvas_position at, double distance)
{
    return (struct canvas_position){at.page, at.y + distance};
}

static struct canvas_position later(struct canvas_position a, struct canvas_position b)
{
    return a.page > b.page || (a.page == b.page && a.y > b.y) ? a : b;
}

static struct canvas_column inset(struct canvas_column column, double margin)
{
    return (struct canvas_column){column.x + margin, column.width - 2 * margin, column.align};
}

/* Starts a new page, and returns true, if this one lacks the room. */
static bool reserve(struct flow *f, double height)
{
    if (f->at.y + height <= f->canvas->bottom || f->at.y <= f->canvas->top) {
        return false;
    }
    f->at = (struct canvas_position){f->at.page + 1, f->canvas->top};
    return true;
}

/* ---- grids: tables, and pairs of label and value ---- */

struct grid_row {
    const struct document_row *source;
    PangoLayout *cells[DOCUMENT_COLUMNS_MAX];
    double height;
};

struct grid {
    struct canvas_column columns[DOCUMENT_COLUMNS_MAX];
    size_t column_count, row_count;
    struct grid_row *rows; /* owned */
    double height;
};

static size_t count_rows(const struct document_rows *rows)
{
    size_t count = 0;
    for (const struct document_row *r = rows->first; r != NULL; r = r->next) {
        count++;
    }
    return count;
}

static PangoLayout *shape_cell(struct canvas *c, const struct document_row *r, size_t index,
                               bool table)
{
    const char *text = r->cells[index];
    if (!table) {
        return canvas_text(c, index + 1 < r->count ? &LABEL : &FONTS[r->style], text);
    }
    PangoLayout *cell =
        canvas_text(c, &FONTS[r->style == STYLE_HEADING ? STYLE_SMALL : r->style], text);
    if (strchr(text, '\n') != NULL) {
        canvas_restyle(cell, &FONTS[STYLE_SMALL], strcspn(text, "\n"));
    }
    return cell;
}

static struct canvas_column cell_column(const struct grid *g, const struct grid_row *r,
                                        size_t index)
{
    const size_t missing = g->column_count - r->source->count;
    const struct canvas_column last = g->columns[index + missing];
    const double x = g->columns[0].x;
    return index > 0 || missing == 0
               ? last
               : (struct canvas_column){x, last.x + last.width - x, CANVAS_LEFT};
}

/* The greatest column width at which the columns fit: only the widest ones wrap. */
static double width_limit(const struct grid *g, double room)
{
    double limit = 0;
    for (size_t round = 0; round < g->column_count; round++) {
        double rest = room;
        int wider = 0;
        for (size_t i = 0; i < g->column_count; i++) {
            wider += g->columns[i].width > limit;
            rest -= g->columns[i].width > limit ? 0 : g->columns[i].width;
        }
        limit = wider > 0 ? rest / wider : limit;
    }
    return limit;
}

/* A table shares spare width among its columns. Otherwise the values get all of it. */
static void fit_columns(struct grid *g, struct canvas_column area, bool table)
{
    double spare = area.width - GAP * (double)(g->column_count - 1);
    const double limit = width_limit(g, spare);
    for (size_t i = 0; i < g->column_count; i++) {
        g->columns[i].width = MIN(g->columns[i].width, limit);
        spare -= g->columns[i].width;
    }
    for (size_t i = 0; i < g->column_count; i++) {
        g->columns[i].width += spare * (table ? 1 / (double)g->column_count : (double)i);
        g->columns[i].x = area.x;
        area.x += g->columns[i].width + GAP;
    }
}

static struct grid measure_grid(struct canvas *c, const struct document_block *b,
                                struct canvas_column area)
{
    const bool table = b->kind == DOCUMENT_TABLE;
    struct grid g = {.column_count = strlen(b->columns),
                     .rows = g_malloc0_n(count_rows(&b->rows) + 1, sizeof *g.rows)};
    for (const struct document_row *r = b->rows.first; r != NULL; r = r->next) {
        struct grid_row *row = &g.rows[g.row_count++];
        const size_t missing = g.column_count - r->count;
        row->source = r;
        for (size_t i = 0; i < r->count; i++) {
            struct canvas_column *column = &g.columns[i + missing];
            row->cells[i] = shape_cell(c, r, i, table);
            const double width = i > 0 || missing == 0 ? canvas_width(row->cells[i]) : 0;
            column->width = MAX(column->width, width);
            column->align = b->columns[i + missing] == 'r' ? CANVAS_RIGHT : CANVAS_LEFT;
        }
    }
    fit_columns(&g, area, table);
    for (struct grid_row *row = g.rows; row < g.rows + g.row_count; row++) {
        for (size_t i = 0; i < row->source->count; i++) {
            const double height = canvas_wrap(row->cells[i], cell_column(&g, row, i).width);
            row->height = MAX(row->height, height);
        }
        g.height += row->height;
    }
    return g;
}

static void put_cells(struct flow *f, const struct grid *g, const struct grid_row *r)
{
    const struct canvas_position top = f->at;
    for (size_t i = 0; i < r->source->count; i++) {
        f->at = later(f->at, canvas_put(f->canvas, r->cells[i], cell_column(g, r, i), top));
    }
}

/* ---- blocks ---- */

static bool is_summary(const struct grid *g, const struct grid_row *r)
{
    return r < g->rows + g->row_count && r->source->count < g->column_count;
}

static void put_table_row(struct flow *f, const struct grid *g, const struct grid_row *r)
{
    const enum document_style style = r->source->style;
    if (style == STYLE_STRONG || style == STYLE_NOTICE) {
        canvas_box(f->canvas, style == STYLE_STRONG ? f->colours.tint : WARNING, BODY, f->at,
                   r->height + 2 * LEADING);
    }
    f->at.y += LEADING;
    put_cells(f, g, r);
    f->at.y += LEADING;
    if (!is_summary(g, r)) {
        const bool dark = style == STYLE_HEADING || is_summary(g, r + 1);
        canvas_box(f->canvas, dark ? INK : RULE, BODY, below(f->at, -HAIRLINE), HAIRLINE);
    }
}

static void put_table(struct flow *f, const struct document_block *b)
{
    struct grid g = measure_grid(f->canvas, b, inset(BODY, GAP / 2));
    const struct grid_row *header = NULL;
    for (size_t i = 0; i < g.row_count; i++) {
        const struct grid_row *r = &g.rows[i];
        double height = r->height + 2 * LEADING;
        header = r->source->style == STYLE_HEADING ? r : header;
        /* Neither a header nor a total stands alone on its page. */
        if (i + 1 < g.row_count && (r == header || r[1].source->style == STYLE_STRONG)) {
            height += r[1].height + 2 * LEADING;
        }
        if (reserve(f, height) && header != NULL && header != r) {
            put_table_row(f, &g, header);
        }
        put_table_row(f, &g, r);
    }
    f->at.y += GAP + LEADING;
    g_free(g.rows);
}

static void put_panel(struct flow *f, const struct document_block *b)
{
    struct canvas *c = f->canvas;
    const struct canvas_column code = {LEFT + WIDTH - GAP - QR_WIDTH, QR_WIDTH, CANVAS_CENTRE};
    struct canvas_column area = inset(BODY, PADDING);
    PangoLayout *caption = b->qr.size > 0 ? canvas_text(c, &TINY, b->caption) : NULL;
    double code_height = caption == NULL ? 0 : QR_WIDTH;
    code_height += caption == NULL || b->caption[0] == '\0' ? 0 : canvas_wrap(caption, QR_WIDTH);
    area.width -= caption == NULL ? 0 : QR_WIDTH + GAP;
    struct grid g = measure_grid(c, b, area);
    const double text_height = g.height + LEADING * ((double)g.row_count - 1);
    const double height = MAX(text_height, code_height) + 2 * GAP;
    (void)reserve(f, height);
    const struct canvas_position top = f->at;
    canvas_box(c, f->colours.tint, BODY, top, height);
    f->at.y += (height - text_height) / 2;
    for (size_t i = 0; i < g.row_count; i++) {
        put_cells(f, &g, &g.rows[i]);
        f->at.y += LEADING;
    }
    if (caption != NULL) {
        canvas_qr(c, &b->qr, code, below(top, GAP));
        (void)canvas_put(c, caption, code, below(top, GAP + QR_WIDTH + LEADING));
    }
    f->at = below(later(f->at, below(top, height)), GAP);
    g_free(g.rows);
}

static void put_figures(struct flow *f, const struct document_block *b)
{
    PangoLayout *figures[DOCUMENT_COLUMNS_MAX];
    const size_t count = MIN(count_rows(&b->rows), DOCUMENT_COLUMNS_MAX);
    const struct document_row *r = b->rows.first;
    struct canvas_column box = {LEFT, (WIDTH + GAP) / (double)MAX(count, 1) - GAP, CANVAS_LEFT};
    const struct canvas_font large = accented(f, LARGE);
    double height = 0;
    for (size_t i = 0; i < count; i++, r = r->next) {
        char *text = g_strconcat(r->cells[0], "\n", r->cells[1], NULL);
        figures[i] = canvas_text(f->canvas, &FONTS[STYLE_SMALL], text);
        g_free(text);
        canvas_restyle(figures[i], &large, strlen(r->cells[0]) + 1);
        const double own = canvas_wrap(figures[i], inset(box, GAP).width) + 4 * LEADING;
        height = MAX(height, own);
    }
    (void)reserve(f, height);
    for (size_t i = 0; i < count; i++) {
        canvas_box(f->canvas, f->colours.tint, box, f->at, height);
        (void)canvas_put(f->canvas, figures[i], inset(box, GAP), below(f->at, 2 * LEADING));
        box.x += box.width + GAP;
    }
    f->at.y += height + GAP;
}

static void put_text(struct flow *f, const struct document_row *r)
{
    const bool heading = r->style == STYLE_HEADING;
    const struct canvas_font font = heading ? accented(f, FONTS[r->style]) : FONTS[r->style];
    PangoLayout *text = canvas_text(f->canvas, &font, r->cells[0]);
    const double padding = r->style == STYLE_NOTICE ? 2 * LEADING : 0;
    const struct canvas_column column = inset(BODY, padding);
    const double height = canvas_wrap(text, column.width) + 2 * padding;
    f->at.y += heading ? LEADING : 0;
    (void)reserve(f, heading ? height + FOLLOWING : MIN(height, FOLLOWING));
    if (r->style == STYLE_NOTICE) {
        canvas_box(f->canvas, WARNING, BODY, f->at, height);
    }
    f->at = canvas_put(f->canvas, text, column, below(f->at, padding));
    f->at.y += padding + (heading ? LEADING : GAP);
}

static void put_block(struct flow *f, const struct document_block *b)
{
    switch (b->kind) {
    case DOCUMENT_TEXT:
        put_text(f, b->rows.first);
        break;
    case DOCUMENT_TABLE:
        put_table(f, b);
        break;
    case DOCUMENT_PANEL:
        put_panel(f, b);
        break;
    case DOCUMENT_FIGURES:
        put_figures(f, b);
        break;
    }
}

/* ---- stationery ---- */

/* For text that also appears in full elsewhere. */
static PangoLayout *abridged(struct canvas *c, const char *text, double width, int lines)
{
    PangoLayout *layout = canvas_text(c, &TINY, text);
    pango_layout_set_width(layout, pango_units_from_double(width));
    pango_layout_set_height(layout, -lines);
    pango_layout_set_ellipsize(layout, PANGO_ELLIPSIZE_END);
    return layout;
}

/* Name and address are centred beside the logo. */
static void put_letterhead(struct flow *f, const struct document *d, cairo_surface_t *logo)
{
    struct canvas *c = f->canvas;
    const double logo_width = logo == NULL ? 0 : logo_width_mm(&d->letterhead->logo) * MM;
    const double logo_height = logo == NULL ? 0 : logo_height_mm(&d->letterhead->logo) * MM;
    const double indent = logo == NULL ? 0 : logo_width + PADDING;
    const struct canvas_column left = {LEFT + indent, 105 * MM - indent, CANVAS_LEFT};
    const struct canvas_column right = {LEFT + 110 * MM, WIDTH - 110 * MM, CANVAS_RIGHT};
    const struct canvas_column fold_mark = {5 * MM, 4 * MM, CANVAS_LEFT};
    const struct canvas_position top = {0, logo == NULL ? 18 * MM : 15 * MM};
    /* A wide logo leaves little room, and usually has the name in it. */
    const struct canvas_font font =
        accented(f, logo_width > 30 * MM ? FONTS[STYLE_HEADING] : LARGE);
    PangoLayout *name = canvas_text(c, &font, d->sender.name);
    PangoLayout *address = canvas_text(c, &FONTS[STYLE_SMALL], d->sender_lines);
    const double name_height = canvas_wrap(name, left.width);
    const double address_height = canvas_wrap(address, right.width);
    if (logo != NULL) {
        canvas_image(c, logo, (struct canvas_column){LEFT, logo_width, CANVAS_LEFT}, top,
                     logo_height);
    }
    f->at = below(top, logo_height);
    f->at =
        later(f->at, canvas_put(c, name, left, below(top, MAX(0, logo_height - name_height) / 2)));
    f->at = later(
        f->at, canvas_put(c, address, right, below(top, MAX(0, logo_height - address_height) / 2)));
    f->at.y += GAP;
    canvas_box(c, f->colours.band, BODY, f->at, 1.5);
    canvas_box(c, MUTED, fold_mark, (struct canvas_position){0, 105 * MM}, HAIRLINE);
    canvas_box(c, MUTED, fold_mark, (struct canvas_position){0, 210 * MM}, HAIRLINE);
}

static void put_address(struct flow *f, const struct document *d)
{
    struct canvas *c = f->canvas;
    const struct canvas_column halves[] = {{LEFT, HALF, CANVAS_LEFT},
                                           {LEFT + WIDTH - HALF, HALF, CANVAS_LEFT}};
    const struct canvas_column window = halves[d->window_right];
    const struct document_block facts = {
        .kind = DOCUMENT_PANEL, .rows = d->facts, .columns = d->window_right ? "ll" : "lr"};
    f->at = later(below(f->at, GAP), (struct canvas_position){0, 52 * MM});
    struct canvas_position end =
        canvas_put(c, abridged(c, d->return_address, HALF, 2), window, f->at);
    end = canvas_put(c, canvas_text(c, &ADDRESS, d->window), window, below(end, GAP));
    struct grid g = measure_grid(c, &facts, halves[!d->window_right]);
    for (size_t i = 0; i < g.row_count; i++) {
        put_cells(f, &g, &g.rows[i]);
        f->at.y += LEADING / 2;
    }
    g_free(g.rows);
    /* Nothing else may show through the window, which ends at 90 mm. */
    f->at = later(below(later(f->at, end), GAP), (struct canvas_position){0, 95 * MM});
}

static void put_margins(struct canvas *c, const struct document *d, PangoLayout *footer)
{
    const struct canvas_column right = {LEFT, WIDTH, CANVAS_RIGHT};
    const double y = c->bottom + GAP;
    const int count = c->page_count;
    char *running =
        g_strconcat(d->title, d->recipient.name[0] == '\0' ? "" : " · ", d->recipient.name, NULL);
    c->bottom = A4_HEIGHT;
    for (int page = 0; page < count; page++) {
        const struct canvas_position at = {page, y};
        char number[32];
        snprintf(number, sizeof number, "%d / %d", page + 1, count);
        canvas_box(c, RULE, BODY, at, HAIRLINE);
        (void)canvas_put(c, footer, BODY, below(at, GAP / 2));
        (void)canvas_put(c, canvas_text(c, &TINY, number), right, below(at, GAP / 2));
        if (page > 0) {
            (void)canvas_put(c, abridged(c, running, WIDTH, 1), BODY,
                             (struct canvas_position){page, 15 * MM});
        }
    }
    g_free(running);
}

void pdf_layout(struct canvas *c, const struct document *d, cairo_surface_t *logo)
{
    struct flow f = {.canvas = c, .colours = d->letterhead->colours};
    PangoLayout *footer = abridged(c, d->footer, WIDTH - 15 * MM, 12);
    c->top = 25 * MM;
    c->bottom = A4_HEIGHT - 15 * MM - canvas_wrap(footer, WIDTH);
    put_letterhead(&f, d, logo);
    put_address(&f, d);
    f.at = below(canvas_put(c, canvas_text(c, &TITLE, d->title), BODY, f.at), GAP);
    for (const struct document_block *b = d->first; b != NULL; b = b->next) {
        put_block(&f, b);
    }
    put_margins(c, d, footer);
}
