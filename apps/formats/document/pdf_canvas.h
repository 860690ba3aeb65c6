/* Collects the text and shapes of one document, so that pages can be counted before they are
 * painted. Lengths are in points, from the top left corner. */
#ifndef APPS_FORMATS_DOCUMENT_PDF_CANVAS_H
#define APPS_FORMATS_DOCUMENT_PDF_CANVAS_H

#include <pango/pangocairo.h>

#include "apps/formats/document/document.h"

#define MM (72 / 25.4)
#define A4_WIDTH (210 * MM)
#define A4_HEIGHT (297 * MM)

struct canvas_font {
    double size;
    uint32_t colour; /* 0xRRGGBB */
    bool bold, monospace;
};

struct canvas_position {
    int page; /* from 0 */
    double y;
};

enum canvas_align { CANVAS_LEFT, CANVAS_CENTRE, CANVAS_RIGHT };

struct canvas_column {
    double x, width;
    enum canvas_align align;
};

struct canvas {
    double top, bottom; /* text that passes the bottom continues at the top of the next page */
    int page_count;
    PangoContext *pango;
    GPtrArray *texts;
    GArray *marks;
};

void canvas_init(struct canvas *c, PangoContext *pango);
void canvas_done(struct canvas *c);

/* Shapes a text, which the canvas owns. */
PangoLayout *canvas_text(struct canvas *c, const struct canvas_font *font, const char *text);

/* Changes the font from a byte offset on. */
void canvas_restyle(PangoLayout *text, const struct canvas_font *font, size_t offset);

double canvas_width(PangoLayout *text);

/* Wraps a text that is not placed yet, and returns its height. */
double canvas_wrap(PangoLayout *text, double width);

/* Wraps and places a text. Returns the position below it. */
struct canvas_position canvas_put(struct canvas *c, PangoLayout *text, struct canvas_column column,
                                  struct canvas_position at);

/* A filled rectangle, covering what was placed before. */
void canvas_box(struct canvas *c, uint32_t colour, struct canvas_column column,
                struct canvas_position at, double height);

/* A QR code as wide as the column, including its margin. */
void canvas_qr(struct canvas *c, const struct document_qr *qr, struct canvas_column column,
               struct canvas_position at);

/* An opaque image that outlives the canvas, stretched to the column and the height. */
void canvas_image(struct canvas *c, cairo_surface_t *image, struct canvas_column column,
                  struct canvas_position at, double height);

/* Emits all pages. Returns false if a character is in no installed font. */
bool canvas_paint(struct canvas *c, cairo_t *cairo);

#endif
