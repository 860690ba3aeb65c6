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
#define BOUNDARY "=_part" /* cannot occur in base64 */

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

static struct bytes body(const struct document *d, const struct mail *m)
{
    struct arena *a = d->locale.arena;
    const char *titles = d->title;
    for (const struct mail_enclosure *e = m->enclosures; e != NULL; e = e->next) {
        titles = arena_printf(a, "%s, %s", titles, e->title);
    }
    struct buf text;
    buf_init_in(&text, a, SIZE_MAX / 2);
    buf_printf(&text, "%s\r\n\r\n%s\r\n\r\n", PHRASE_WITH(d, PHRASE_GREETING, d->recipient.name),
               PHRASE_WITH(d, PHRASE_ATTACHED, titles));
    for (const struct document_block *b = d->first; b != NULL; b = b->next) {
        if (b->kind != DOCUMENT_PANEL) {
            continue;
        }
        for (const struct document_row *r = b->rows.first; r != NULL; r = r->next) {
            const char *line = r->count == 1
                                   ? r->cells[0]
                                   : SAID(&d->locale, LABEL_PAIR, r->cells[0], r->cells[1]);
            buf_printf(&text, "%s\r\n", contact_join_lines(a, line, "\r\n"));
        }
        buf_put_text(&text, "\r\n");
    }
    buf_printf(&text, "%s\r\n%s\r\n", document_phrase(d, PHRASE_REGARDS), d->sender.name);
    return buf_bytes(&text);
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
               "--" BOUNDARY "\r\nContent-Type: text/plain; charset=utf-8\r\n",
               date, d->language);
    put_content(out, body(d, m));
    put_attachment(out, m->file_name, m->pdf);
    for (const struct mail_enclosure *e = m->enclosures; e != NULL; e = e->next) {
        put_attachment(out, e->file_name, e->pdf);
    }
    buf_put_text(out, "--" BOUNDARY "--\r\n");
}
