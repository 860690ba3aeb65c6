/* Turns a logo's file into one small, opaque bitmap. PDF/A, browsers and mail programs all accept
 * that, whatever transparency, fonts or colour model the file has. */
#ifndef APPS_FORMATS_DOCUMENT_PDF_LOGO_H
#define APPS_FORMATS_DOCUMENT_PDF_LOGO_H

#include <cairo.h>

#include "apps/formats/document/letterhead.h"
#include "base/err.h"

/* See `convert_logo` in pdf.h. */
err pdf_logo_convert(struct bytes file, uint32_t backdrop, struct arena *a, struct logo *ret,
                     struct errtext *reterr) ERR_MUST_USE;

/* The caller's image of a converted logo. */
cairo_surface_t *pdf_logo_image(const struct logo *logo);

#endif
