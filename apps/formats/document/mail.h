/* A document as an unsent e-mail (RFC 5322) with its PDF attached. */
#ifndef APPS_FORMATS_DOCUMENT_MAIL_H
#define APPS_FORMATS_DOCUMENT_MAIL_H

#include "apps/formats/document/document.h"

/* Another document in the same e-mail. */
struct mail_enclosure {
    const char *title, *file_name;
    struct bytes pdf;
    struct mail_enclosure *next;
};

struct mail {
    const char *file_name; /* printable ASCII without quotes and backslashes */
    struct bytes pdf;
    int64_t time_s;                          /* Unix time */
    const struct mail_enclosure *enclosures; /* may be NULL */
};

/* Whether this is exactly one ASCII address such as lea@example.org. */
bool mail_address_valid(const char *address);

/* Both contacts need a valid address. The body repeats the document's panels. */
void mail_put(const struct document *d, const struct mail *m, struct buf *out);

#endif
