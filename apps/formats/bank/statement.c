#include "apps/formats/bank/statement.h"

#include <ctype.h>
#include <stddef.h>

#include "apps/formats/table/decimal.h"
#include "base/mem.h"

enum { GROWTH = 1024 };

/* ---- text ---- */

struct bytes statement_trim(struct bytes text)
{
    while (text.size > 0 && text.data[0] <= ' ') {
        text = bytes_of(text.data + 1, text.size - 1);
    }
    while (text.size > 0 && text.data[text.size - 1] <= ' ') {
        text.size--;
    }
    return text;
}

void statement_append(char *to, size_t size, struct bytes text)
{
    size_t used = strlen(to);
    if (used > 0 && used + 1 < size && text.size > 0) {
        to[used++] = ' ';
    }
    size_t count = text.size < size - 1 - used ? text.size : size - 1 - used;
    while (count > 0 && count < text.size && (text.data[count] & 0xc0) == 0x80) {
        count--;
    }
    for (size_t i = 0; i < count; i++) {
        to[used++] = (char)(text.data[i] < ' ' ? ' ' : text.data[i]);
    }
    to[used] = '\0';
}

void statement_keep(char *to, size_t size, struct bytes text)
{
    to[0] = '\0';
    if (!bytes_equal(text, bytes_text("NOTPROVIDED")) && !bytes_equal(text, bytes_text("NONREF"))) {
        statement_append(to, size, text);
    }
}

bool statement_cents(struct bytes text, int64_t *ret)
{
    struct decimal d;
    bool rounded = false;
    return decimal_parse(text, &d) && !d.negative && decimal_to_mwh(d, 100, ret, &rounded) &&
           !rounded && *ret <= STATEMENT_CENTS_MAX;
}

enum field { TEXT, END_TO_END, BATCH, MANDATE, IBAN, NAME, COUNTERPARTY, REASON, IGNORED };

/* German banks end a tag with '+'; Dutch and Belgian ones put it between slashes. */
static size_t tag_at(struct bytes text, size_t at, enum field *ret)
{
    static const char *const TAGS[] = {
        [TEXT] = "SVWZ+ /REMI/USTD// /REMI/STRD/CUR/ /REMI/STRD/ISO/ /REMI/",
        [END_TO_END] = "EREF+ /EREF/",
        [BATCH] = "KREF+ /PREF/",
        [MANDATE] = "MREF+ /MARF/",
        [IBAN] = "IBAN+ /IBAN/",
        [NAME] = "/NAME/",
        [COUNTERPARTY] = "/CNTP/",
        [REASON] = "/RTRN/",
        [IGNORED] = ("CRED+ DEBT+ COAM+ OAMT+ ABWA+ ABWE+ PURP+ BIC+ /TRTP/ /BIC/ /CSID/ /ORDP/ "
                     "/BENM/ /ADDR/ /ISDT/ /PURP/ /ULTC/ /ULTD/"),
    };
    const struct bytes rest = bytes_of(text.data + at, text.size - at);
    if (rest.size < 5 || (rest.data[0] != '/' && rest.data[3] != '+' && rest.data[4] != '+')) {
        return 0;
    }
    for (size_t i = 0; i < sizeof TAGS / sizeof *TAGS; i++) {
        for (const char *tag = TAGS[i]; *tag != '\0'; tag += *tag == ' ') {
            const size_t size = strcspn(tag, " ");
            if (bytes_has_prefix(rest, bytes_of(tag, size))) {
                *ret = (enum field)i;
                return size;
            }
            tag += size;
        }
    }
    return 0;
}

/* IBAN/BIC/NAME/TOWN */
static void take_counterparty(struct camt_payment *p, struct bytes value)
{
    char text[CAMT_TEXT_SIZE];
    char *rest = text;
    KEEP(text, value);
    iban_compact(strsep(&rest, "/"), p->iban);
    (void)strsep(&rest, "/");
    if (rest != NULL) {
        KEEP(p->name, bytes_of(rest, strcspn(rest, "/")));
    }
}

static void take_field(struct camt_payment *p, enum field field, struct bytes value)
{
    char *const ids[IGNORED + 1] = {[END_TO_END] = p->end_to_end,
                                    [BATCH] = p->batch,
                                    [MANDATE] = p->mandate,
                                    [IBAN] = p->iban,
                                    [REASON] = p->reason};
    value = statement_trim(value);
    while (value.size > 0 && value.data[value.size - 1] == '/') {
        value.size--;
    }
    p->return_in_text |= field == REASON;
    if (field == TEXT) {
        statement_append(p->text, sizeof p->text, value);
    } else if (field == NAME && p->name[0] == '\0') {
        KEEP(p->name, value);
    } else if (field == COUNTERPARTY && p->iban[0] == '\0') {
        take_counterparty(p, value);
    } else if (ids[field] != NULL && ids[field][0] == '\0') {
        /* Untagged text may follow. Only a mandate reference of ours can contain a space. */
        size_t size = 0;
        while (size < value.size && (value.data[size] != ' ' || field == MANDATE)) {
            size++;
        }
        statement_keep(ids[field], SEPA_ID_SIZE, bytes_of(value.data, size));
        statement_append(p->text, sizeof p->text,
                         statement_trim(bytes_of(value.data + size, value.size - size)));
    }
}

void statement_remittance(struct camt_payment *p, struct bytes text)
{
    enum field field = TEXT;
    size_t from = 0;
    for (size_t at = 0; at < text.size;) {
        enum field next = TEXT;
        const size_t size = tag_at(text, at, &next);
        if (size > 0) {
            take_field(p, field, bytes_of(text.data + from, at - from));
            field = next;
            from = at + size;
        }
        at += size > 0 ? size : 1;
    }
    if (from < text.size) {
        take_field(p, field, bytes_of(text.data + from, text.size - from));
    }
}

/* ---- accounts ---- */

/* An IBAN pads the national number with zeros. In France, two check digits follow it. */
static bool has_number(const char *iban, const char *number)
{
    number += strspn(number, "0");
    const size_t size = strlen(number);
    const char *at = size < 4 ? NULL : strstr(iban, number);
    return at != NULL && (at == iban || size >= 9 || at[-1] == '0') &&
           (at[size] == '\0' || (strncmp(iban, "FR", 2) == 0 && strlen(at + size) == 2));
}

bool statement_is_own(struct camt *c, struct bytes account)
{
    char text[2 * SEPA_ID_SIZE];
    char number[SEPA_ID_SIZE];
    KEEP(text, statement_trim(account));
    size_t size = strlen(text);
    if (size > 4 && strcmp(text + size - 3, "EUR") == 0) {
        text[size - 3 - (text[size - 4] == '/')] = '\0';
    }
    const char *slash = strrchr(text, '/');
    const char *end = slash == NULL ? text : slash;
    const char *bank = end;
    while (bank > text && isdigit((unsigned char)bank[-1])) {
        bank--;
    }
    iban_compact(slash == NULL ? text : slash + 1, number);
    size = (size_t)(end - bank);
    if (has_number(c->iban, number) && (size < 5 || strncmp(c->iban + 4, bank, size) == 0)) {
        return true;
    }
    KEEP(c->other, bytes_text(text));
    return false;
}

/* ---- items ---- */

static bool has_room(struct camt *c, const struct place *at, size_t count)
{
    if (count >= CAMT_ITEMS_MAX) {
        find_fault(c->findings, at, bytes_of(NULL, 0),
                   "too many entries for one call; give fewer statements at once");
    }
    return count < CAMT_ITEMS_MAX;
}

static void *grown(void *array, size_t count, size_t size)
{
    return count % GROWTH == 0 ? mem_resize(array, count + GROWTH, size) : array;
}

bool statement_add_payment(struct camt *c, const struct place *at, const struct camt_payment *p)
{
    if (!has_room(c, at, c->payment_count)) {
        return false;
    }
    c->payments = grown(c->payments, c->payment_count, sizeof *c->payments);
    c->payments[c->payment_count++] = *p;
    return true;
}

bool statement_add_entry(struct camt *c, const struct place *at, const struct camt_entry *e)
{
    if (!has_room(c, at, c->entry_count)) {
        return false;
    }
    c->entries = grown(c->entries, c->entry_count, sizeof *c->entries);
    c->entries[c->entry_count++] = *e;
    return true;
}

bool statement_add_single(struct camt *c, const struct place *at, struct camt_entry e,
                          const struct camt_payment *p)
{
    e.cents = p->cents;
    e.first = c->payment_count;
    e.count = 1;
    return e.cents == 0 || (statement_add_payment(c, at, p) && statement_add_entry(c, at, &e));
}

bool statement_add_status(struct camt *c, const struct status_item *item)
{
    if (!has_room(c, &(struct place){.file = item->file}, c->status_count)) {
        return false;
    }
    c->statuses = grown(c->statuses, c->status_count, sizeof *c->statuses);
    c->statuses[c->status_count++] = *item;
    return true;
}

void statement_lacks_balance(struct camt *c, const struct camt_statement *s, bool has_opening)
{
    if (has_opening) {
        find_fault(
            c->findings, &s->at, bytes_text(s->id),
            "this statement has no closing balance, so it cannot be checked for completeness");
    } else {
        find_fault(
            c->findings, &s->at, bytes_text(s->id),
            "this statement has no opening balance, so it cannot be checked for completeness");
    }
}

bool statement_add(struct camt *c, struct camt_statement s)
{
    int64_t sum = s.opening;
    char texts[3][SEPA_AMOUNT_SIZE];
    s.count = c->entry_count - s.first;
    if (s.format != CAMT_TABLE) {
        KEEP(s.source, bytes_text(s.format == CAMT_MT940 ? "MT940" : "camt"));
    }
    for (size_t i = s.first; i < c->entry_count; i++) {
        const int32_t day = c->entries[i].day;
        sum += c->entries[i].cents;
        if (!s.has_balances || s.format == CAMT_TABLE) {
            if (i == s.first || day <= s.opening_day) {
                s.opening_day = day - 1;
            }
            if (i == s.first || day > s.closing_day) {
                s.closing_day = day;
            }
        }
    }
    if (s.has_balances && sum != s.closing) {
        find_fault(c->findings, &s.at, bytes_text(s.id),
                   "this statement opens with %s and its entries lead to %s, but it closes with "
                   "%s; fetch it from the bank again, without a filter",
                   sepa_amount(s.opening, texts[0]), sepa_amount(sum, texts[1]),
                   sepa_amount(s.closing, texts[2]));
    }
    if (!has_room(c, &s.at, c->statement_count)) {
        return false;
    }
    c->statements = grown(c->statements, c->statement_count, sizeof *c->statements);
    c->statements[c->statement_count++] = s;
    return true;
}
