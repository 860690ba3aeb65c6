/* Documents as PDF/A-3b. The same documents, fonts and libraries give the same bytes.
 *
 * The writer is a module, concordat-pdf.so, because loading Pango, Cairo and their dependencies
 * would slow down every command. */
#ifndef APPS_FORMATS_DOCUMENT_PDF_H
#define APPS_FORMATS_DOCUMENT_PDF_H

#include "apps/formats/document/document.h"
#include "base/err.h"

struct pdf;

struct pdf_writer {
    /* Starts a file, which is held in memory. The caller ends it with `destroy`. */
    struct pdf *(*create)(void);
    /* Starts a page and keeps no reference. False: no installed font has some character. */
    bool (*add)(struct pdf *p, const struct document *d);
    /* Once, after at least one document. Factur-X is embedded only if there is exactly one. IO. */
    err (*finish)(struct pdf *p, struct buf *out, struct errtext *reterr);
    /* Accepts NULL. */
    void (*destroy)(struct pdf *p);
    /* Appends one file, which is not PDF/A, with the pages of at least one finished file. IO. */
    err (*join)(const struct bytes *files, size_t count, struct buf *out, struct errtext *reterr);
    /* Converts an SVG, PNG, JPEG or WebP file that is not empty. One that would be invisible on
     * white gets the colour `backdrop`. The result is in the arena. INVALID, IO. */
    err (*convert_logo)(struct bytes file, uint32_t backdrop, struct arena *a, struct logo *ret,
                        struct errtext *reterr);
};

/* Loads the module from the program's build directory or installation. It stays loaded. IO. */
err pdf_load(const struct pdf_writer **ret, struct errtext *reterr) ERR_MUST_USE;

#endif
