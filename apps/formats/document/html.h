/* Documents as one self-contained HTML page without scripts, for screens and for printing. */
#ifndef APPS_FORMATS_DOCUMENT_HTML_H
#define APPS_FORMATS_DOCUMENT_HTML_H

#include "apps/formats/document/document.h"

/* The page takes its title, its language and the issuer's letterhead from the first document. */
void document_html_begin(const struct document *first, struct buf *out);
void document_html_add(const struct document *d, struct buf *out);
void document_html_end(struct buf *out);

#endif
