#include "apps/energy/invoice/exemption.h"

#include "input/plain_text.h"

#include <ctype.h>
#include <strings.h>

/* ---- the note ---- */

/* Each list ends with NULL. A word matches at the start of a word, in any case. */
static const char *const SCHEMES[] = {"293 B",
                                      "293B",
                                      "293-B",
                                      "franchise en base",
                                      "Kleinunternehm",
                                      "steuerfrei",
                                      "steuerbefreit",
                                      "umsatzsteuerfrei",
                                      "umsatzsteuerbefreit",
                                      "kleineondernem",
                                      "kleine ondernem",
                                      NULL};
static const char *const VAT[] = {"VAT", "TVA", "USt", "MwSt", "Umsatzsteuer", "Mehrwertsteuer",
                                  "btw", NULL};
static const char *const EXEMPT[] = {"exempt",
                                     "not registered",
                                     "no VAT",
                                     "exon",
                                     "non applicable",
                                     "non assujetti",
                                     "franchise",
                                     "befrei",
                                     "keine",
                                     "frei",
                                     "vrijgesteld",
                                     "vrijstelling",
                                     "geen btw",
                                     "niet van toepassing",
                                     NULL};
/* Legal forms, registers and payment terms, which belong on every invoice. */
static const char *const OTHER_DETAILS[] = {"association", "loi 1901",
                                            "SAS",         "SARL",
                                            "SCIC",        "coopérative",
                                            "capital",     "RCS",
                                            "SIRE",        "pénalité",
                                            "escompte",    "indemnité",
                                            "paiement",    "payable",
                                            "payment",     "interest",
                                            "cooperative", "registered office",
                                            "Verein",      "Genossenschaft",
                                            "GmbH",        "ZVR",
                                            "Firmenbuch",  "Sitz",
                                            "zahlbar",     "Zahlung",
                                            "Verzug",      "Skonto",
                                            "vereniging",  "coöperatie",
                                            "KvK",         "betaling",
                                            "IBAN",        NULL};
static const char *const ABBREVIATIONS[] = {"art", "abs", "gem", "lt", "nr", "no", "par", NULL};

static bool has_word(const char *text, const char *const *words)
{
    for (; *words != NULL; words++) {
        for (const char *at = strcasestr(text, *words); at != NULL;
             at = strcasestr(at + 1, *words)) {
            if (at == text || !isalnum((uint8_t)at[-1])) {
                return true;
            }
        }
    }
    return false;
}

static bool claims_exemption(const char *sentence)
{
    return has_word(sentence, SCHEMES) || (has_word(sentence, VAT) && has_word(sentence, EXEMPT));
}

static bool ends_abbreviation(const char *text, const char *stop)
{
    const char *word = stop;
    while (word > text && isalpha((uint8_t)word[-1])) {
        word--;
    }
    const size_t size = (size_t)(stop - word);
    for (const char *const *known = ABBREVIATIONS; *known != NULL; known++) {
        if (strlen(*known) == size && strncasecmp(word, *known, size) == 0) {
            return true;
        }
    }
    return false;
}

/* With what separates it from the next one. */
static size_t sentence_size(const char *text)
{
    const char *at = text;
    for (; *at != '\0'; at++) {
        const bool is_full_stop =
            at[0] == '.' && at[1] == ' ' && isupper((uint8_t)at[2]) && !ends_abbreviation(text, at);
        if (*at == '\n' || *at == ';' || is_full_stop) {
            return (size_t)(at - text) + 1 + strspn(at + 1, " ");
        }
    }
    return (size_t)(at - text);
}

/* The sentences that claim an exemption, or the others. */
static const char *select_sentences(struct arena *a, const char *note, bool claiming)
{
    char *selected = arena_new(a, strlen(note) + 1, 1);
    size_t size = 0;
    while (*note != '\0') {
        const struct bytes sentence = bytes_of(note, sentence_size(note));
        if (claims_exemption(arena_text(a, sentence)) == claiming) {
            memcpy(selected + size, sentence.data, sentence.size);
            size += sentence.size;
        }
        note += sentence.size;
    }
    while (size > 0 && strchr(" ;\n", selected[size - 1]) != NULL) {
        selected[--size] = '\0';
    }
    return selected;
}

const char *exemption_other_note(struct arena *a, const struct invoice *in)
{
    const char *note = contact_clean(a, &in->seller).note;
    return in->reasons_by_line ? select_sentences(a, note, false) : note;
}

bool exemption_hides_details(struct arena *a, const struct invoice *in)
{
    const char *note = contact_clean(a, &in->seller).note;
    bool prints_claim = !in->reasons_by_line;
    for (const struct invoice_line *l = in->lines; l < in->lines + in->line_count; l++) {
        prints_claim |= exemption_applies(l) && l->exemption == NULL;
    }
    return !prints_claim && has_word(select_sentences(a, note, true), OTHER_DETAILS);
}

/* ---- lines ---- */

bool exemption_applies(const struct invoice_line *l)
{
    return l->rate == 0 && !l->reverse;
}

bool exemption_is_private(struct arena *a, const struct invoice *in)
{
    const struct contact seller = contact_clean(a, &in->seller);
    return seller.vat[0] == '\0' &&
           (in->self_billed || (in->passes_through && seller.registration[0] == '\0'));
}

const char *exemption_of_line(const struct locale *locale, const struct invoice *in,
                              const struct invoice_line *l)
{
    struct arena *a = locale->arena;
    if (l->exemption != NULL) {
        return contact_join_lines(a, plain_text(a, l->exemption), " ");
    }
    const char *note = contact_clean(a, &in->seller).note;
    const char *claim = in->reasons_by_line ? select_sentences(a, note, true) : "";
    if (claim[0] != '\0') {
        return claim;
    }
    /* A correction of the rate has replaced the ledger's reason too. */
    if (in->reasons_by_line && l->billed_before) {
        return locale_word(locale, SAY_EXEMPT_BEFORE);
    }
    return note[0] == '\0' && exemption_is_private(a, in) ? locale_word(locale, SAY_NOT_REGISTERED)
                                                          : note;
}
