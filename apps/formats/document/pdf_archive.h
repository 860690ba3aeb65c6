/* Turns Cairo's output into PDF/A-3b (ISO 19005-3), optionally with a Factur-X invoice. */
#ifndef APPS_FORMATS_DOCUMENT_PDF_ARCHIVE_H
#define APPS_FORMATS_DOCUMENT_PDF_ARCHIVE_H

#include "base/buf.h"
#include "base/err.h"

struct pdf_metadata {
    const char *title, *author, *language;
    struct bytes factur_x;     /* or empty */
    const char *factur_x_date; /* YYYYMMDD */
};

/* Appends the file. IO. */
err pdf_archive(struct bytes pdf, const struct pdf_metadata *m, struct buf *out,
                struct errtext *reterr) ERR_MUST_USE;

#endif
