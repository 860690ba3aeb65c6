/* The entry point of concordat-pdf.so. */
#include "apps/formats/document/pdf.h"

#include <cairo-pdf.h>

#include "apps/formats/document/pdf_archive.h"
#include "apps/formats/document/pdf_join.h"
#include "apps/formats/document/pdf_layout.h"
#include "apps/formats/document/pdf_logo.h"
#include "base/require.h"

enum { PDF_BYTES_MAX = 1 << 30 };

struct pdf {
    cairo_t *cairo;
    PangoContext *pango;
    struct buf pages; /* Cairo's output */
    struct pdf_metadata metadata;
    struct arena arena; /* for the metadata */
    size_t count;
    struct bytes logo_png; /* in the arena */
    cairo_surface_t *logo; /* its image, which Cairo embeds once for all documents; or NULL */
};

static cairo_status_t on_write(void *ctx, const unsigned char *data, unsigned size)
{
    struct buf *pages = ctx;
    buf_put(pages, data, size);
    return pages->overflow ? CAIRO_STATUS_WRITE_ERROR : CAIRO_STATUS_SUCCESS;
}

static struct pdf *create(void)
{
    struct pdf *p = g_new0(struct pdf, 1);
    buf_init(&p->pages, PDF_BYTES_MAX);
    arena_init(&p->arena, PDF_BYTES_MAX);
    cairo_surface_t *surface =
        cairo_pdf_surface_create_for_stream(on_write, &p->pages, A4_WIDTH, A4_HEIGHT);
    cairo_pdf_surface_restrict_to_version(surface, CAIRO_PDF_VERSION_1_5);
    p->cairo = cairo_create(surface);
    cairo_surface_destroy(surface);
    p->pango = pango_cairo_create_context(p->cairo);
    pango_context_set_round_glyph_positions(p->pango, FALSE);
    return p;
}

/* NULL if there is none. */
static cairo_surface_t *image_of(struct pdf *p, const struct logo *logo)
{
    if (logo->png.size == 0) {
        return NULL;
    }
    if (!bytes_equal(logo->png, p->logo_png)) {
        cairo_surface_destroy(p->logo);
        p->logo = pdf_logo_image(logo);
        p->logo_png = arena_copy(&p->arena, logo->png);
    }
    return p->logo;
}

static bool add(struct pdf *p, const struct document *d)
{
    struct pdf_metadata *m = &p->metadata;
    struct canvas canvas;
    if (p->count++ > 0) {
        m->title = m->author;
        m->factur_x.size = 0;
    } else {
        m->title = arena_text(&p->arena, bytes_text(d->title));
        m->author = arena_text(&p->arena, bytes_text(d->sender.name));
        m->language = arena_text(&p->arena, bytes_text(d->language));
        if (d->factur_x.size > 0) {
            m->factur_x = arena_copy(&p->arena, d->factur_x);
            m->factur_x_date = arena_text(&p->arena, bytes_text(d->factur_x_date));
        }
    }
    pango_context_set_language(p->pango, pango_language_from_string(d->language));
    canvas_init(&canvas, p->pango);
    pdf_layout(&canvas, d, image_of(p, &d->letterhead->logo));
    const bool complete = canvas_paint(&canvas, p->cairo);
    canvas_done(&canvas);
    return complete;
}

static err finish(struct pdf *p, struct buf *out, struct errtext *reterr)
{
    require(p->count > 0);
    cairo_surface_t *surface = cairo_get_target(p->cairo);
    cairo_status_t status = cairo_status(p->cairo);
    cairo_surface_finish(surface);
    status = status == CAIRO_STATUS_SUCCESS ? cairo_surface_status(surface) : status;
    if (status != CAIRO_STATUS_SUCCESS) {
        return err_fail(reterr, ERR_IO, "cannot render the PDF: %s",
                        cairo_status_to_string(status));
    }
    return pdf_archive(buf_bytes(&p->pages), &p->metadata, out, reterr);
}

static void destroy(struct pdf *p)
{
    if (p == NULL) {
        return;
    }
    g_object_unref(p->pango);
    cairo_destroy(p->cairo);
    cairo_surface_destroy(p->logo);
    buf_done(&p->pages);
    arena_done(&p->arena);
    g_free(p);
}

__attribute__((visibility("default")))
const struct pdf_writer PDF_WRITER = {create, add, finish, destroy, pdf_join, pdf_logo_convert};
