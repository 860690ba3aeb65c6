#include "apps/formats/document/mail.h"

#include <sodium.h>
#include <time.h>

#include "base/require.h"

enum {
    ADDRESS_SIZE_MAX = 254, /* RFC 5321 */
    LINE_BYTES = 57,        /* 76 characters of base64 (RFC 2045) */
    WORD_BYTES = 39,        /* an encoded word fits in 76 columns after "Subject: " (RFC 2047) */
};

#define ALPHANUMERIC "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

/* Boundaries, which cannot occur in base64. */
#define BOUNDARY "=_part"
#define ALTERNATIVE "=_text"
#define RELATED "=_page"

/* The end of dot-separated words made of these characters, or NULL if a word is empty. */
static const char *skip_dotted(const char *text, const char *characters)
{
    for (;; text++) {
        const size_t size = strspn(text, characters);
        text += size;
        if (size == 0 || *text != '.') {
            return size == 0 ? NULL : text;
        }
    }
}

bool mail_address_valid(const char *address)
{
    /* Without '?', no mail program can take an address for an encoded word. */
    const char *at = skip_dotted(address, ALPHANUMERIC "#$&'*+-=^_~");
    if (at == NULL || *at != '@' || strlen(address) > ADDRESS_SIZE_MAX) {
        return false;
    }
    const char *end = skip_dotted(at + 1, ALPHANUMERIC "-");
    return end != NULL && *end == '\0' && strchr(at, '.') != NULL;
}

static void put_base64(struct buf *out, const void *data, size_t size)
{
    char text[2 * LINE_BYTES];
    buf_put_text(out,
                 sodium_bin2base64(text, sizeof text, data, size, sodium_base64_VARIANT_ORIGINAL));
}

/* Anything but short, simple text is encoded, so that it cannot become header syntax. */
static void put_words(struct buf *out, const char *text)
{
    if (strlen(text) <= LINE_BYTES && text[strspn(text, ALPHANUMERIC " -")] == '\0') {
        buf_put_text(out, text);
        return;
    }
    while (*text != '\0') {
        size_t size = strnlen(text, WORD_BYTES);
        while (((uint8_t)text[size] & 0xc0) == 0x80) {
            size--;
        }
        buf_put_text(out, "=?UTF-8?B?");
        put_base64(out, text, size);
        text += size;
        buf_put_text(out, *text == '\0' ? "?=" : "?=\r\n ");
    }
}

static void put_mailbox(struct buf *out, const char *header, const struct contact *c)
{
    require(mail_address_valid(c->email));
    buf_printf(out, "%s: ", header);
    put_words(out, c->name);
    buf_printf(out, "\r\n <%s>\r\n", c->email);
}

static void put_content(struct buf *out, struct bytes content)
{
    buf_put_text(out, "Content-Transfer-Encoding: base64\r\n\r\n");
    for (size_t at = 0; at < content.size; at += LINE_BYTES) {
        const size_t rest = content.size - at;
        put_base64(out, content.data + at, rest < LINE_BYTES ? rest : LINE_BYTES);
        buf_put_text(out, "\r\n");
    }
}

static void put_panel(const struct document *d, const struct document_block *b, struct buf *text)
{
    for (const struct document_row *r = b->rows.first; r != NULL; r = r->next) {
        const char *line =
            r->count == 1 ? r->cells[0] : SAID(&d->locale, LABEL_PAIR, r->cells[0], r->cells[1]);
        buf_printf(text, "%s\n", contact_join_lines(d->locale.arena, line, "\n"));
    }
    buf_put_text(text, "\n");
}

const char *mail_text(const struct document *d, const char *titles)
{
    struct buf text;
    buf_init_in(&text, d->locale.arena, SIZE_MAX / 2);
    buf_printf(&text, "%s\n\n%s\n\n", PHRASE_WITH(d, PHRASE_GREETING, d->recipient.name),
               PHRASE_WITH(d, PHRASE_ATTACHED, titles));
    for (const struct document_block *b = d->first; b != NULL; b = b->next) {
        if (b->kind == DOCUMENT_PANEL ||
            (b->kind == DOCUMENT_TEXT && b->rows.first->style == STYLE_NOTICE)) {
            put_panel(d, b, &text);
        }
    }
    buf_printf(&text, "%s\n%s\n", document_phrase(d, PHRASE_REGARDS), d->sender.name);
    return arena_text(d->locale.arena, buf_bytes(&text));
}

/* Mail programs drop style sheets, and some lay out only tables. The colours are all stated, so
 * that a dark theme cannot put the logo's white box on black. */
struct mail_frame mail_frame(struct arena *a, const struct letterhead *l)
{
    const double pixels_per_mm = 3.2;
    struct buf html;
    const struct markup k = {{RULES_ENGLISH, a}, &html};
    buf_init_in(&html, a, SIZE_MAX / 2);
    buf_printf(&html,
               "<!DOCTYPE html>\n<html><head><meta name=\"viewport\" "
               "content=\"width=device-width\"></head>\n"
               "<body style=\"margin:0;padding:16px;background:#fff;color:#1f2124\">\n"
               "<table role=\"presentation\" width=\"100%%\" cellspacing=\"0\" style=\""
               "max-width:600px;margin:0 auto;font:16px/1.5 Arial,sans-serif;color:#1f2124\">\n"
               "<tr><td style=\"padding:0 0 12px;border-bottom:3px solid #%06x;color:#%06x;"
               "font-size:20px;font-weight:bold\">",
               l->colours.band, l->colours.accent);
    if (l->logo.png.size > 0) {
        buf_printf(&html,
                   "<img src=\"cid:" MAIL_LOGO_ID "\" alt=\"\" width=\"%.0f\" height=\"%.0f\" "
                   "style=\"vertical-align:middle;margin-right:12px\">",
                   logo_width_mm(&l->logo) * pixels_per_mm,
                   logo_height_mm(&l->logo) * pixels_per_mm);
    }
    PUT(&k, "@</td></tr>\n<tr><td style=\"padding:20px 0\">\n", l->name);
    const char *before = arena_text(a, buf_bytes(&html));
    buf_clear(&html);
    PUT(&k,
        "</td></tr>\n<tr><td style=\"padding:12px 0 0;border-top:1px solid #cacccf;color:#52555a;"
        "font-size:13px\">@</td></tr>\n</table></body></html>\n",
        letterhead_contact(a, l, " · "));
    const char *contact = letterhead_contact(a, l, "\n");
    return (struct mail_frame){contact[0] == '\0' ? "" : arena_printf(a, "\n-- \n%s\n", contact),
                               before, arena_text(a, buf_bytes(&html))};
}

/* With the line ends of MIME. */
static struct bytes mime_lines(struct arena *a, const char *text, bool as_html)
{
    struct buf lines;
    buf_init_in(&lines, a, SIZE_MAX / 2);
    while (*text != '\0') {
        const size_t size = strcspn(text, "\n");
        const char *line = arena_text(a, bytes_of(text, size));
        if (as_html) {
            PUT((&(struct markup){{RULES_ENGLISH, a}, &lines}), "@<br>\r\n", line);
        } else {
            buf_printf(&lines, "%s\r\n", line);
        }
        text += size + (text[size] != '\0');
    }
    return buf_bytes(&lines);
}

static void put_html(struct buf *out, struct bytes page, const struct logo *logo)
{
    if (logo->png.size > 0) {
        buf_put_text(out,
                     "Content-Type: multipart/related; type=\"text/html\";\r\n boundary=\"" RELATED
                     "\"\r\n\r\n--" RELATED "\r\n");
    }
    buf_put_text(out, "Content-Type: text/html; charset=utf-8\r\n");
    put_content(out, page);
    if (logo->png.size > 0) {
        buf_put_text(out, "--" RELATED "\r\nContent-Type: image/png\r\nContent-ID: <" MAIL_LOGO_ID
                          ">\r\nContent-Disposition: inline\r\n");
        put_content(out, logo->png);
        buf_put_text(out, "--" RELATED "--\r\n");
    }
}

static void put_body(struct buf *out, const struct document *d, const struct mail *m)
{
    struct arena *a = d->locale.arena;
    const struct letterhead *l = d->letterhead;
    const char *titles = d->title;
    for (const struct mail_enclosure *e = m->enclosures; e != NULL; e = e->next) {
        titles = arena_printf(a, "%s, %s", titles, e->title);
    }
    const char *text = mail_text(d, titles);
    const struct mail_frame frame = mail_frame(a, l);
    if (l->branded) {
        buf_put_text(out, "Content-Type: multipart/alternative; boundary=\"" ALTERNATIVE
                          "\"\r\n\r\n--" ALTERNATIVE "\r\n");
    }
    buf_put_text(out, "Content-Type: text/plain; charset=utf-8\r\n");
    put_content(out, mime_lines(a, arena_printf(a, "%s%s", text, frame.signature), false));
    if (l->branded) {
        const char *lines = arena_text(a, mime_lines(a, text, true));
        buf_put_text(out, "--" ALTERNATIVE "\r\n");
        put_html(out, bytes_text(arena_printf(a, "%s%s%s", frame.before, lines, frame.after)),
                 &l->logo);
        buf_put_text(out, "--" ALTERNATIVE "--\r\n");
    }
}

static void put_attachment(struct buf *out, const char *file_name, struct bytes pdf)
{
    buf_printf(out,
               "--" BOUNDARY "\r\nContent-Type: application/pdf\r\n"
               "Content-Disposition: attachment;\r\n filename=\"%s\"\r\n",
               file_name);
    put_content(out, pdf);
}

void mail_put(const struct document *d, const struct mail *m, struct buf *out)
{
    const time_t seconds = (time_t)m->time_s;
    struct tm utc = {0};
    char date[sizeof "Mon, 01 Jan 2026 00:00:00"] = "";
    (void)gmtime_r(&seconds, &utc);
    (void)strftime(date, sizeof date, "%a, %d %b %Y %H:%M:%S", &utc);
    put_mailbox(out, "From", &d->sender);
    put_mailbox(out, "To", &d->recipient);
    buf_put_text(out, "Subject: ");
    put_words(out, d->title);
    /* X-Unsent makes Outlook open the file as a draft. */
    buf_printf(out,
               "\r\nDate: %s +0000\r\nX-Unsent: 1\r\nMIME-Version: 1.0\r\nContent-Language: %s\r\n"
               "Content-Type: multipart/mixed; boundary=\"" BOUNDARY "\"\r\n\r\n"
               "--" BOUNDARY "\r\n",
               date, d->language);
    put_body(out, d, m);
    put_attachment(out, m->file_name, m->pdf);
    for (const struct mail_enclosure *e = m->enclosures; e != NULL; e = e->next) {
        put_attachment(out, e->file_name, e->pdf);
    }
    buf_put_text(out, "--" BOUNDARY "--\r\n");
}
