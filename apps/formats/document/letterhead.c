#include "apps/formats/document/letterhead.h"

#include <math.h>
#include <sodium.h>
#include <stdlib.h>

#include "apps/formats/document/contact.h"

enum { BLACK = 0x000000, WHITE = 0xffffff, TINT_PERCENT = 8 };

static const double CONTRAST_MIN = 4.5; /* WCAG 2.2, 1.4.3 */

const struct letterhead LETTERHEAD_PLAIN = {.name = "",
                                            .address = "",
                                            .phone = "",
                                            .email = "",
                                            .website = "",
                                            .colours = {0x17624a, 0x17624a, 0xedf6f2}};

static uint32_t mix(uint32_t colour, uint32_t percent, uint32_t other)
{
    uint32_t mixed = 0;
    for (int shift = 0; shift <= 16; shift += 8) {
        const uint32_t sum =
            (colour >> shift & 0xff) * percent + (other >> shift & 0xff) * (100 - percent);
        mixed |= (sum + 50) / 100 << shift;
    }
    return mixed;
}

static double linear(uint32_t channel)
{
    const double value = (channel & 0xff) / 255.0;
    return value <= 0.04045 ? value / 12.92 : pow((value + 0.055) / 1.055, 2.4);
}

/* Relative luminance, as WCAG 2.2 defines it. */
static double luminance(uint32_t colour)
{
    return 0.2126 * linear(colour >> 16) + 0.7152 * linear(colour >> 8) + 0.0722 * linear(colour);
}

bool palette_parse(const char *text, struct palette *ret)
{
    enum { DIGITS = 6 };
    if (text[0] != '#' || strlen(text) != 1 + DIGITS ||
        strspn(text + 1, "0123456789abcdefABCDEF") != DIGITS) {
        return false;
    }
    ret->band = (uint32_t)strtoul(text + 1, NULL, 16);
    uint32_t percent = 100;
    do {
        ret->accent = mix(ret->band, percent--, BLACK);
        ret->tint = mix(ret->accent, TINT_PERCENT, WHITE);
    } while ((luminance(ret->tint) + 0.05) / (luminance(ret->accent) + 0.05) < CONTRAST_MIN);
    return true;
}

const char *logo_base64(struct arena *a, const struct logo *logo)
{
    const size_t size = sodium_base64_encoded_len(logo->png.size, sodium_base64_VARIANT_ORIGINAL);
    return logo->png.size == 0 ? ""
                               : sodium_bin2base64(arena_new(a, size, 1), size, logo->png.data,
                                                   logo->png.size, sodium_base64_VARIANT_ORIGINAL);
}

const char *letterhead_contact(struct arena *a, const struct letterhead *l, const char *separator)
{
    return contact_join_lines(
        a,
        arena_printf(a, "%s\n%s\n%s\n%s\n%s", l->name, l->address, l->phone, l->email, l->website),
        separator);
}

void letterhead_put_style(const struct markup *k, const struct letterhead *l, const char *selector)
{
    buf_printf(k->out, "%s{--band:#%06x;--accent:#%06x;--tint:#%06x}\n", selector, l->colours.band,
               l->colours.accent, l->colours.tint);
    if (l->logo.png.size > 0) {
        buf_printf(k->out,
                   ".logo{flex:none;width:%.1fmm;height:%.1fmm;"
                   "background:url(data:image/png;base64,%s) 0 0/100%% 100%%}\n",
                   logo_width_mm(&l->logo), logo_height_mm(&l->logo),
                   logo_base64(k->locale.arena, &l->logo));
    }
}

void letterhead_put_logo(const struct markup *k, const struct letterhead *l)
{
    buf_put_text(k->out, l->logo.png.size > 0 ? "<div class=\"logo\"></div>" : "");
}
