#include "formats/bank/match_payer.h"

#include <ctype.h>
#include <strings.h>

enum { NAME_SIZE = 72 };

/* Who is meant by a name, in small letters. */
struct named {
    const char *who;
    bool several;
};

static struct bytes small(struct bytes text, char ret[NAME_SIZE])
{
    size_t size = text.size < NAME_SIZE ? text.size : 0;
    for (size_t i = 0; i < size; i++) {
        ret[i] = (char)tolower(text.data[i]);
    }
    return bytes_of(ret, size);
}

static void add_name(struct match *m, const char *name, const char *who)
{
    char folded[NAME_SIZE];
    struct bytes key = small(bytes_text(name), folded);
    struct named *n = map_get(&m->by_name, key);
    if (n == NULL && key.size > 0) {
        n = arena_new(&m->arena, 1, sizeof *n);
        n->who = who;
        map_put(&m->by_name, key, n);
    } else if (n != NULL) {
        n->several |= strcmp(n->who, who) != 0;
    }
}

void match_payer_index(struct match *m)
{
    for (size_t i = 0; i < m->known_count; i++) {
        char reference[SEPA_ID_SIZE];
        add_name(m, m->known[i], m->known[i]);
        if (sepa_reference(m->known[i], reference)) {
            add_name(m, reference, m->known[i]);
        }
    }
    for (size_t i = 0; i < m->holder_count; i++) {
        const struct sepa_holder *h = &m->holders[i];
        map_put(&m->by_party, bytes_text(h->party), (void *)(uintptr_t)h);
        if (m->holders_pay) {
            add_name(m, h->mandate, h->party);
            add_name(m, h->iban, h->party);
        }
    }
}

bool match_payer_holds(const struct match *m, const struct camt_payment *p,
                       const struct match_order *o)
{
    const struct sepa_holder *h = map_get(&m->by_party, bytes_text(o->holder));
    if (h == NULL) {
        return false;
    }
    return p->mandate[0] != '\0' ? strcasecmp(p->mandate, h->mandate) == 0
                                 : p->iban[0] != '\0' && strcmp(p->iban, h->iban) == 0;
}

/* "c01" and "20260017" are written on purpose; "home" and "2026" may stand in any text. */
static bool is_telling(struct bytes word)
{
    size_t digits = 0;
    size_t letters = 0;
    for (size_t i = 0; i < word.size; i++) {
        digits += isdigit(word.data[i]) != 0;
        letters += isalpha(word.data[i]) != 0;
    }
    return letters > 0 ? digits > 0 || memchr(word.data, '.', word.size) != NULL : digits >= 7;
}

static bool has_account(const struct match *m, const char *who, const char *iban)
{
    const struct sepa_holder *h = map_get(&m->by_party, bytes_text(who));
    return m->holders_pay && h != NULL && iban[0] != '\0' && strcmp(h->iban, iban) == 0;
}

static bool starts_reference(const char *text)
{
    return strncasecmp(text, "RF", 2) == 0 && strspn(text + 2, "0123456789") >= 2;
}

/* The longest known creditor reference at the start of a text, which may have it in groups.
 * Sets *ret_end only if there is one. */
static const struct named *find_reference(const struct match *m, const char *text,
                                          const char **ret_end)
{
    const struct named *found = NULL;
    char compact[SEPA_ID_SIZE];
    size_t size = 0;
    for (; (isalnum((uint8_t)*text) || *text == ' ') && size < sizeof compact; text++) {
        if (*text == ' ') {
            continue;
        }
        compact[size++] = (char)tolower((uint8_t)*text);
        const struct named *n =
            isalnum((uint8_t)text[1]) ? NULL : map_get(&m->by_name, bytes_of(compact, size));
        if (n != NULL) {
            found = n;
            *ret_end = text + 1;
        }
    }
    return found;
}

static struct named named_in_text(const struct match *m, const struct camt_payment *p)
{
    struct named found = {0};
    char folded[NAME_SIZE];
    for (const char *at = p->text; *at != '\0'; at += *at != '\0') {
        struct bytes word = bytes_of(at, strcspn(at, " ,;()\"'"));
        at += word.size;
        while (word.size > 0 && !isalnum(word.data[word.size - 1])) {
            word.size--;
        }
        const struct named *n = map_get(&m->by_name, small(word, folded));
        if (n == NULL && starts_reference((const char *)word.data)) {
            n = find_reference(m, (const char *)word.data, &at);
            if (n == NULL && !m->holders_pay) {
                break; /* it is mistyped, and its groups may be the number of another bill */
            }
        }
        bool alone = word.data == (const uint8_t *)p->text && *at == '\0';
        if (n != NULL && (alone || is_telling(word) || has_account(m, n->who, p->iban))) {
            found.several |= n->several || (found.who != NULL && strcmp(found.who, n->who) != 0);
            found.who = n->who;
        }
    }
    return found;
}

const char *match_payer(struct match *m, const struct camt_payment *p, const char **ret_why)
{
    char folded[NAME_SIZE];
    struct named text = named_in_text(m, p);
    const struct named *account = map_get(&m->by_name, small(bytes_text(p->iban), folded));
    if (text.several) {
        *ret_why = "its text names several";
    } else if (text.who != NULL && account != NULL && !has_account(m, text.who, p->iban)) {
        *ret_why = arena_printf(&m->arena, "its text names %s, but the account is that of %s",
                                text.who, account->who);
    } else if (text.who != NULL) {
        return text.who;
    } else if (account != NULL && account->several) {
        *ret_why = "several in the list have this account, and its text names none of them";
    } else if (account != NULL) {
        return account->who;
    } else {
        *ret_why = m->holders_pay ? "its account is not in the list, and its text names nobody"
                                  : "its text names nothing that the contract knows";
    }
    return NULL;
}
