/* Target: any text as a contact's details and a payment reference, in HTML and e-mail. */
#include "apps/formats/document/html.h"
#include "apps/formats/document/mail.h"
#include "apps/formats/document/payment.h"
#include "base/require.h"
#include "base/utf8.h"
#include "input/plain_text.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct arena a;
    struct document d;
    struct buf out;
    arena_init(&a, SIZE_MAX / 2);
    buf_init_in(&out, &a, SIZE_MAX / 2);
    const char *text = arena_text(&a, bytes_of(data, size));
    const struct contact from = {.party = "office",
                                 .name = text,
                                 .vat = text,
                                 .email = "office@example.org",
                                 .iban = "FR7630006000011234567890189",
                                 .bic = text};
    const struct contact to = {.party = "ann",
                               .name = text,
                               .street = text,
                               .country = text,
                               .email = mail_address_valid(text) ? text : from.email,
                               .iban = text};
    const struct payment payments[] = {
        {.cents = 1, .day = NO_DAY, .method = PAYMENT_TRANSFER, .reference = text},
        {.cents = 1, .day = NO_DAY, .method = PAYMENT_DEBIT, .reference = text}};
    document_init(&d, &(struct locale){RULES_ENGLISH, &a}, &from, &to);
    struct letterhead letterhead = LETTERHEAD_PLAIN;
    letterhead.name = plain_text(&a, text);
    letterhead.branded = true;
    (void)palette_parse(text, &letterhead.colours);
    document_set_letterhead(&d, &letterhead, false);
    document_title(&d, text);
    payment_put(&d, payments, sizeof payments / sizeof *payments);
    mail_put(&d, &(struct mail){.file_name = "a.pdf"}, &out);
    for (size_t i = 1; i < out.size; i++) {
        require(out.data[i] < 0x7f && (out.data[i] == '\n') == (out.data[i - 1] == '\r'));
    }
    buf_clear(&out);
    document_html_add(&d, &out);
    require(utf8_valid(buf_bytes(&out)));
    require(memmem(out.data, out.size, "<script", strlen("<script")) == NULL);
    arena_done(&a);
    return 0;
}
