/* Joins finished PDF files. */
#ifndef APPS_FORMATS_DOCUMENT_PDF_JOIN_H
#define APPS_FORMATS_DOCUMENT_PDF_JOIN_H

#include "base/buf.h"
#include "base/err.h"

/* Appends one file with the pages of all, but without their attachments. IO. */
err pdf_join(const struct bytes *files, size_t count, struct buf *out,
             struct errtext *reterr) ERR_MUST_USE;

#endif
