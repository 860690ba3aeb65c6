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

/* What an e-mail says about a document, in plain text. It repeats the notices and the panels, and
 * names the attachments by `titles`. */
const char *mail_text(const struct document *d, const char *titles);

#define MAIL_LOGO_ID "logo@letterhead.invalid" /* a Content-ID (RFC 2392) */

/* What a letterhead adds to any text, also to those of the mail service. */
struct mail_frame {
    const char *signature;      /* follows the plain text */
    const char *before, *after; /* HTML around the escaped text, whose lines end with <br> */
};

struct mail_frame mail_frame(struct arena *a, const struct letterhead *l);

/* Both contacts need a valid address. With a letterhead, it also has an HTML part. */
void mail_put(const struct document *d, const struct mail *m, struct buf *out);

#endif
