/* How an issuer's documents and e-mails look (docs/reference/documents.md). */
#ifndef APPS_FORMATS_DOCUMENT_LETTERHEAD_H
#define APPS_FORMATS_DOCUMENT_LETTERHEAD_H

#include "apps/formats/text/markup.h"

/* Each is 0xRRGGBB. */
struct palette {
    uint32_t band;   /* the issuer's colour, for lines */
    uint32_t accent; /* the same, dark enough for text on white and on the tint */
    uint32_t tint;   /* the background of panels */
};

/* The box that a logo is fitted into, in millimetres. */
enum { LOGO_WIDTH_MM = 54, LOGO_HEIGHT_MM = 18 };

struct logo {
    struct bytes png;       /* opaque; empty: there is no logo */
    uint32_t width, height; /* in pixels */
};

/* Its texts are plain and on one line; "" if unknown. */
struct letterhead {
    const char *name, *address, *phone, *email, *website;
    struct palette colours;
    struct logo logo;
    bool branded; /* it states more than a website */
};

/* That of an issuer who has none. */
extern const struct letterhead LETTERHEAD_PLAIN;

/* False unless the text is like "#0055a4". */
bool palette_parse(const char *text, struct palette *ret);

/* The size at which a logo is printed, in millimetres. */
static inline double logo_width_mm(const struct logo *logo)
{
    const double width = (double)LOGO_HEIGHT_MM * logo->width / logo->height;
    return width < (double)LOGO_WIDTH_MM ? width : (double)LOGO_WIDTH_MM;
}

static inline double logo_height_mm(const struct logo *logo)
{
    return logo_width_mm(logo) * logo->height / logo->width;
}

const char *logo_base64(struct arena *a, const struct logo *logo);

/* Name, address, phone, e-mail address and website, as far as they are known. */
const char *letterhead_contact(struct arena *a, const struct letterhead *l, const char *separator);

/* CSS rules. The first sets --band, --accent and --tint for the elements of `selector`. The second
 * puts the logo into the elements of letterhead_put_logo, so that a page has it only once. */
void letterhead_put_style(const struct markup *k, const struct letterhead *l, const char *selector);

/* Nothing without a logo. */
void letterhead_put_logo(const struct markup *k, const struct letterhead *l);

#endif
