/* HTML and XML are written here alone, so that no text of a user becomes markup. */
#ifndef APPS_FORMATS_TEXT_MARKUP_H
#define APPS_FORMATS_TEXT_MARKUP_H

#include "apps/formats/text/locale.h"
#include "base/buf.h"

struct markup {
    struct locale locale;
    struct buf *out;
};

/* Appends the form, with the next text for each '@': plain (plain_text) and escaped, so that it
 * can stand between tags or in double quotes. There are as many texts as signs. */
void markup_put(const struct markup *k, const char *form, const char *const *texts);
#define PUT(k, form, ...) markup_put(k, form, (const char *const[]){__VA_ARGS__, NULL})

#endif
