/* What is read of a logo's bitmap file before a library decodes it. */
#ifndef APPS_FORMATS_DOCUMENT_PDF_BITMAP_H
#define APPS_FORMATS_DOCUMENT_PDF_BITMAP_H

#include "base/bytes.h"

/* The name of the format whose signature the file has, or NULL. */
const char *bitmap_type(struct bytes file, bool is_embedded);

/* The loader would take half a file for a half-empty image. */
bool bitmap_is_cut_off(struct bytes file, const char *type);

#endif
