#include "apps/formats/bank/match_payer.h"

#include <ctype.h>
#include <strings.h>

enum { NAME_SIZE = 72 };

/* What points to a payer, from weak to strong. */
enum evidence { NO_EVIDENCE, BY_ACCOUNT, BY_NAME, BY_NUMBER };

/* The payer according to one contract. */
struct verdict {
    const char *who, *why;
    const char *suggested;
    enum evidence evidence;
};

struct unpaid {
    const struct match_document *bill;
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

static void add_name(struct match_contract *c, const char *name, const char *who, struct arena *a)
{
    char folded[NAME_SIZE];
    struct bytes key = small(bytes_text(name), folded);
    struct named *n = map_get(&c->by_name, key);
    if (key.size == 0) {
        return;
    }
    if (n == NULL) {
        n = arena_new(a, 1, sizeof *n);
        map_put(&c->by_name, key, n);
    }
    named_add(n, who);
}

static void index_names(struct match_contract *c, struct arena *a)
{
    for (size_t i = 0; i < c->known_count; i++) {
        char reference[SEPA_ID_SIZE];
        add_name(c, c->known[i], c->known[i], a);
        if (sepa_reference(c->known[i], reference)) {
            add_name(c, reference, c->known[i], a);
        }
    }
    for (size_t i = 0; i < c->holder_count; i++) {
        const struct sepa_holder *h = &c->holders[i];
        map_put(&c->by_party, bytes_text(h->party), (void *)(uintptr_t)h);
        if (c->holders_pay) {
            add_name(c, h->mandate, h->party, a);
            add_name(c, h->iban, h->party, a);
        }
    }
}

static void index_unpaid(struct match_contract *c, struct arena *a)
{
    for (size_t i = 0; i < c->document_count; i++) {
        const struct match_document *d = &c->documents[i];
        const struct sepa_holder *h =
            d->holder == NULL ? NULL : map_get(&c->by_party, bytes_text(d->holder));
        if (h != NULL && h->iban[0] != '\0') {
            struct unpaid *u = arena_new(a, 1, sizeof *u);
            u->bill = d;
            u->several = map_put(&c->bill_by_iban, bytes_text(h->iban), u) != NULL;
        }
    }
}

void match_payer_index(struct match *m)
{
    map_init(&m->outside.by_number, 0, 0);
    match_documents_index(&m->outside, &m->arena);
    for (size_t i = 0; i < m->contract_count; i++) {
        struct match_contract *c = &m->contracts[i];
        map_init(&c->by_name, 0, 0);
        map_init(&c->by_party, 0, 0);
        map_init(&c->by_number, 0, 0);
        map_init(&c->bill_by_iban, 0, 0);
        index_names(c, &m->arena);
        index_unpaid(c, &m->arena);
        match_documents_index(c, &m->arena);
    }
}

void match_payer_done(struct match *m)
{
    map_done(&m->outside.by_number);
    for (size_t i = 0; i < m->contract_count; i++) {
        map_done(&m->contracts[i].by_name);
        map_done(&m->contracts[i].by_party);
        map_done(&m->contracts[i].by_number);
        map_done(&m->contracts[i].bill_by_iban);
    }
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

static bool has_account(const struct match_contract *c, const char *who, const char *iban)
{
    const struct sepa_holder *h = map_get(&c->by_party, bytes_text(who));
    return c->holders_pay && h != NULL && iban[0] != '\0' && strcmp(h->iban, iban) == 0;
}

static bool starts_reference(const char *text)
{
    return strncasecmp(text, "RF", 2) == 0 && strspn(text + 2, "0123456789") >= 2;
}

/* The longest known creditor reference at the start of a text, which may have it in groups.
 * Sets *ret_end only if there is one. */
static const struct named *find_reference(const struct match_contract *c, const char *text,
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
            isalnum((uint8_t)text[1]) ? NULL : map_get(&c->by_name, bytes_of(compact, size));
        if (n != NULL) {
            found = n;
            *ret_end = text + 1;
        }
    }
    return found;
}

/* Advances *at past a word, or past a reference in groups. NULL: it names nobody. */
static const struct named *next_name(const struct match_contract *c, const char **at,
                                     struct bytes *ret_word)
{
    char folded[NAME_SIZE];
    struct bytes word = bytes_of(*at, strcspn(*at, " ,;()\"'"));
    *at += word.size;
    while (word.size > 0 && !isalnum(word.data[word.size - 1])) {
        word.size--;
    }
    *ret_word = word;
    const struct named *n = map_get(&c->by_name, small(word, folded));
    return n == NULL && starts_reference((const char *)word.data)
               ? find_reference(c, (const char *)word.data, at)
               : n;
}

/* Whether the word from `start` to `end` is all of the text, or all of one of its two parts. */
static bool stands_alone(const struct camt_payment *p, const char *start, const char *end)
{
    const char *main_end = p->text + camt_main_text_size(p);
    if (start == p->text) {
        return *end == '\0' || end == main_end;
    }
    return start == main_end + 1 && *end == '\0';
}

static struct named named_in_text(const struct match_contract *c, const struct camt_payment *p,
                                  const struct name_visitor *each)
{
    struct named found = {0};
    for (const char *at = p->text; *at != '\0'; at += *at != '\0') {
        struct bytes word;
        const struct named *n = next_name(c, &at, &word);
        if (n == NULL && starts_reference((const char *)word.data) && !c->holders_pay) {
            break; /* it is mistyped, and its groups may be the number of another bill */
        }
        const bool alone = stands_alone(p, (const char *)word.data, at);
        if (n == NULL || !(alone || is_telling(word) || has_account(c, n->who, p->iban))) {
            continue;
        }
        found.several |= n->several || (found.who != NULL && strcmp(found.who, n->who) != 0);
        found.who = n->who;
        if (each != NULL) {
            each->visit(each->context, c, n->who);
        }
    }
    return found;
}

static const char *qualified(struct match *m, const struct match_contract *c, const char *who)
{
    return m->contract_count == 1 ? who : arena_printf(&m->arena, "%s/%s", c->name, who);
}

static struct verdict by_text(struct match *m, const struct match_contract *c,
                              const struct camt_payment *p, const struct named *account)
{
    struct named text = named_in_text(c, p, NULL);
    struct verdict v = {.evidence = c->holders_pay ? BY_NAME : BY_NUMBER};
    const struct named quoted = match_documents_find(c, p, NULL);
    const bool is_guess = text.who == NULL && quoted.is_shortened;
    if (quoted.who != NULL && (c->holders_pay || text.who == NULL)) {
        named_add(&text, quoted.who);
        text.several |= quoted.several;
        v.evidence = BY_NUMBER;
    }
    if (text.who == NULL) {
        v.evidence = NO_EVIDENCE;
    } else if (text.several) {
        v.why = "its text names several";
    } else if (account != NULL && !has_account(c, text.who, p->iban)) {
        v.why = arena_printf(&m->arena, "its text names %s, but the account is that of %s",
                             text.who, account->who);
    } else if (account == NULL && quoted.needs_account) {
        v.why = "its text quotes a credit note, so it may come from the seller or the buyer";
    } else if (account == NULL && is_guess) {
        v.why = arena_printf(&m->arena, "its text has only part of a number of %s", text.who);
        v.suggested = text.who;
    } else {
        v.who = text.who;
    }
    return v;
}

static struct verdict by_amount(struct match *m, const struct match_contract *c,
                                const struct camt_payment *p, const struct unpaid *u)
{
    struct verdict v = {.evidence = BY_ACCOUNT};
    char amount[SEPA_AMOUNT_SIZE];
    if (u->several) {
        v.why = "its account has several unpaid bills, and its text names none of them";
    } else if (map_get(&m->credited, bytes_text(qualified(m, c, u->bill->who))) != NULL) {
        v.why = arena_printf(&m->arena, "these statements have another payment for the bill %s",
                             u->bill->who);
    } else if (u->bill->cents != p->cents) {
        v.why = arena_printf(&m->arena, "the only unpaid bill of its account, %s, is for %s",
                             u->bill->who, sepa_amount(u->bill->cents, amount));
    } else {
        v.who = u->bill->who;
    }
    return v;
}

static struct verdict judge(struct match *m, const struct match_contract *c,
                            const struct camt_payment *p, bool now)
{
    char folded[NAME_SIZE];
    const struct named *account = map_get(&c->by_name, small(bytes_text(p->iban), folded));
    const struct unpaid *unpaid = now ? map_get(&c->bill_by_iban, bytes_text(p->iban)) : NULL;
    const struct verdict text = by_text(m, c, p, account);
    if (text.evidence != NO_EVIDENCE) {
        return text;
    }
    if (account != NULL && account->several) {
        return (struct verdict){
            .why = "several in the list have this account, and its text names none of them",
            .evidence = BY_ACCOUNT};
    }
    if (account != NULL) {
        return (struct verdict){.who = account->who, .evidence = BY_ACCOUNT};
    }
    if (unpaid != NULL) {
        return by_amount(m, c, p, unpaid);
    }
    return (struct verdict){.why = c->holders_pay
                                       ? "its account is not in the list, and its text names nobody"
                                       : "its text names nothing that the contract knows"};
}

/* Contracts may share a people list, so being in it says less than being in the tables. */
static int rank(const struct match_contract *c, struct verdict v)
{
    const bool stranger =
        v.who != NULL && c->recorded != NULL && map_get(c->recorded, bytes_text(v.who)) == NULL;
    return v.evidence == NO_EVIDENCE || stranger ? (int)v.evidence : (int)v.evidence + BY_NUMBER;
}

static const struct match_funder *find_funder(const struct match_contract *c, const char *who)
{
    for (size_t i = 0; i < c->funder_count; i++) {
        if (strcmp(c->funders[i].party, who) == 0) {
            return &c->funders[i];
        }
    }
    return NULL;
}

static bool is_office(const struct match_contract *c, const char *who)
{
    for (size_t i = 0; i < c->office_count; i++) {
        if (strcmp(c->offices[i], who) == 0) {
            return true;
        }
    }
    return find_funder(c, who) != NULL;
}

/* Money from a funder's account, unless its text points to a debt or to somebody else. It goes to
 * the first contract. */
static const char *find_advance(struct match *m, const struct camt_payment *p)
{
    const char *advance = NULL;
    for (const struct match_contract *c = m->contracts; c < m->contracts + m->contract_count; c++) {
        if (advance == NULL && !c->matches_advances) {
            return NULL;
        }
        const struct verdict v = judge(m, c, p, true);
        const struct match_funder *f = v.who == NULL ? NULL : find_funder(c, v.who);
        if (v.evidence == BY_NUMBER || (v.who == NULL && v.evidence != NO_EVIDENCE)) {
            return NULL;
        }
        if (advance == NULL && (f == NULL || !has_account(c, v.who, p->iban))) {
            return NULL;
        }
        if (advance == NULL) {
            advance = qualified(m, c, f->advance);
        }
    }
    return advance;
}

static struct payer find_payer(struct match *m, const struct camt_payment *p, bool now)
{
    struct payer best = {0};
    int best_rank = -1;
    for (size_t i = 0; i < m->contract_count; i++) {
        const struct match_contract *c = &m->contracts[i];
        const struct verdict v = judge(m, c, p, now);
        struct payer one = {.why = v.why,
                            .suggested = v.suggested == NULL ? NULL : qualified(m, c, v.suggested)};
        if (v.who != NULL && is_office(c, v.who)) {
            one.why = arena_printf(&m->arena, "it comes from %s, and may be funding", v.who);
        } else if (v.who != NULL) {
            one.who = qualified(m, c, v.who);
            one.is_by_amount = v.evidence == BY_ACCOUNT && !c->holders_pay;
        }
        const bool tie = rank(c, v) == best_rank && best.who != NULL;
        if (tie && one.who != NULL) {
            best = (struct payer){
                .why = arena_printf(&m->arena, "it fits both %s and %s", best.who, one.who),
                .choices = {best.who, one.who}};
        } else if (tie || rank(c, v) > best_rank) {
            best = one;
            best_rank = rank(c, v);
        }
    }
    return best;
}

struct payer match_payer_by_text(struct match *m, const struct camt_payment *p)
{
    struct camt_payment text_only = *p;
    text_only.iban[0] = '\0';
    return find_payer(m, &text_only, false);
}

void match_payer_each_named(const struct match *m, const struct camt_payment *p,
                            const struct name_visitor *each)
{
    for (const struct match_contract *c = m->contracts; c < m->contracts + m->contract_count; c++) {
        (void)named_in_text(c, p, each);
        (void)match_documents_find(c, p, each);
    }
}

struct payer match_payer(struct match *m, const struct camt_payment *p)
{
    const char *advance = find_advance(m, p);
    if (advance != NULL) {
        return (struct payer){.who = advance};
    }
    return find_payer(m, p, true);
}

static void blank_names(const struct match_contract *c, const struct camt_payment *p, char *copy)
{
    for (const char *at = p->text; *at != '\0'; at += *at != '\0') {
        const char *start = at;
        struct bytes word;
        if (next_name(c, &at, &word) != NULL) {
            memset(copy + (start - p->text), ' ', (size_t)(at - start));
        }
    }
}

bool match_payer_has_unknown_number(const struct match *m, const struct camt_payment *p)
{
    char rest[sizeof p->text];
    memcpy(rest, p->text, sizeof rest);
    for (size_t i = 0; i < m->contract_count; i++) {
        blank_names(&m->contracts[i], p, rest);
        match_documents_blank(&m->contracts[i], p, rest);
    }
    return strpbrk(rest, "0123456789") != NULL;
}
