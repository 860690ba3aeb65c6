/* Rewrites an SVG logo for librsvg, which skips what it does not understand and reports success.
 *
 * A drop shadow is rewritten into what librsvg draws. Anything else that it would skip is an
 * *omission*. Logos often have those in hidden layers and unused styles, so the caller draws the
 * logo again with stand-ins, and refuses it only if that changes the picture.
 *
 * It runs in the process that decodes the logo, so the texts that it makes are not freed. */
#ifndef APPS_FORMATS_DOCUMENT_PDF_SVG_H
#define APPS_FORMATS_DOCUMENT_PDF_SVG_H

#include <glib.h>

#include "base/buf.h"
#include "base/err.h"

/* A colour and a number each show only in some properties, so both must be tried. */
enum svg_stand_in { SVG_STAND_IN_COLOUR, SVG_STAND_IN_NUMBER, SVG_STAND_IN_COUNT };

struct svg_rewrite {
    /* Checks an embedded image, which it may replace. Returns its media type; NULL with an empty
     * `why` if it is no bitmap, and with a reason if it cannot be drawn. */
    const char *(*check_bitmap)(struct bytes *file, int64_t *pixels, struct errtext *why);
    const char *shown; /* the cause whose omissions get a stand-in, or NULL */
    enum svg_stand_in stand_in;

    GPtrArray *causes; /* the caller's; the cause of each omission is added once */
    int64_t pixels;    /* of the embedded images so far */
};

/* The new text in UTF-8; NULL if the file is not XML. */
GString *svg_rewrite(struct bytes file, struct svg_rewrite *rewrite);

#endif
