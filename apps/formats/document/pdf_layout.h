/* The page design: places a document on A4, with the address where DIN 5008 form B has it. */
#ifndef APPS_FORMATS_DOCUMENT_PDF_LAYOUT_H
#define APPS_FORMATS_DOCUMENT_PDF_LAYOUT_H

#include "apps/formats/document/pdf_canvas.h"

/* The canvas must be empty, and afterwards refers to the document. */
/* `logo` is the image of the document's logo, or NULL. */
void pdf_layout(struct canvas *c, const struct document *d, cairo_surface_t *logo);

#endif
