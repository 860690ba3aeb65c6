#include "formats/bank/mt940.h"

#include <ctype.h>
#include <stdlib.h>

#include "formats/bank/statement.h"
#include "formats/table/words.h"
#include "rules/model/civil.h"

enum { LINE_CHARS = 65, SUBFIELD_CHARS = 27 }; /* at these widths banks wrap within a word */

struct reader {
    struct camt *camt;
    struct place at; /* of the current field */
    uint64_t line;
    char tag[4];
    char field[MT940_FIELD_MAX + 2]; /* each line ends in '\n' */
    size_t size;
    bool own, named, opened, in_entry, stopped;
    struct camt_statement statement;
    struct camt_entry entry;
    struct camt_payment payment;
};

/* ---- values ---- */

static size_t digits(const char *text)
{
    return strspn(text, "0123456789");
}

static int32_t two_digits(const char *text)
{
    return (text[0] - '0') * 10 + (text[1] - '0');
}

/* MMDD. Banks that count 30 interest days in every month write 30 February. */
static bool make_day(int32_t year, const char *text, int32_t *ret)
{
    struct civil_date d = {year, two_digits(text), two_digits(text + 2)};
    while (d.month == 2 && d.day > 28 && d.day <= 30 && civil_day_make(d, ret) != NUM_OK) {
        d.day--;
    }
    return civil_day_make(d, ret) == NUM_OK;
}

static bool take_day(const char **at, int32_t *ret)
{
    if (digits(*at) < 6 || !make_day(2000 + two_digits(*at), *at + 2, ret)) {
        return false;
    }
    *at += 6;
    return true;
}

/* The booking date has no year: it is the one nearest to the value date. */
static bool take_booking_day(const char **at, int32_t *day)
{
    const struct civil_date value = civil_day_split(*day);
    const int32_t ahead = two_digits(*at) - value.month;
    *at += 4;
    return make_day(value.year + (ahead < -6) - (ahead > 6), *at - 4, day);
}

static bool take_cents(const char **at, int64_t *ret)
{
    const char *p = *at;
    int64_t cents = 0;
    for (; isdigit((unsigned char)*p) && cents <= STATEMENT_CENTS_MAX; p++) {
        cents = cents * 10 + (int64_t)(*p - '0') * 100;
    }
    if (p == *at || cents > STATEMENT_CENTS_MAX) {
        return false;
    }
    p += *p == ',' || *p == '.';
    for (int64_t worth = 10; worth > 0 && isdigit((unsigned char)*p); worth /= 10) {
        cents += worth * (*p++ - '0');
    }
    *at = p;
    *ret = cents;
    return !isdigit((unsigned char)*p) && *p != ',' && *p != '.';
}

static int take_sign(const char **at)
{
    const int sign = (**at == 'C') - (**at == 'D');
    *at += sign != 0;
    return sign;
}

static struct bytes first_line(const char *text)
{
    return statement_trim(bytes_of(text, strcspn(text, "\n")));
}

static size_t characters(const char *text, size_t size)
{
    size_t count = 0;
    for (size_t i = 0; i < size; i++) {
        count += ((unsigned char)text[i] & 0xc0) != 0x80;
    }
    return count;
}

/* ---- :86: ---- */

static void join_lines(char *text, bool structured)
{
    char *to = text;
    for (const char *at = text; *at != '\0'; at += *at != '\0') {
        const size_t size = strcspn(at, "\n");
        const size_t width = characters(at, size);
        const bool wrapped = width == LINE_CHARS || (at == text && width == LINE_CHARS - 4);
        memmove(to, at, size);
        to += size;
        at += size;
        while (!wrapped && to > text && to[-1] == ' ') {
            to--;
        }
        if (!structured && !wrapped && *at != '\0') {
            *to++ = ' ';
        }
    }
    *to = '\0';
}

/* The German layout: a transaction code (GVC), then ?20 to ?29 and ?60 to ?63 for the remittance
 * text, ?31 for the account, and ?32 and ?33 for the name. */
static void take_subfields(struct camt_payment *p, const char *field)
{
    char texts[3][MT940_FIELD_MAX + 2] = {"", "", ""};
    size_t sizes[3] = {0};
    const char code[4] = {field[0], field[1], field[2], '\0'};
    p->ordered |= words_have("171 174 191 192 196", code);
    p->returned |= words_have("108 109 159", code);
    p->fee |= words_have("805 808", code);
    for (const char *at = field + 3; *at != '\0';) {
        const int32_t no = two_digits(at + 1);
        const char *from = at += 3;
        while (*at != '\0' && (*at != field[3] || digits(at + 1) < 2)) {
            at++;
        }
        const size_t size = (size_t)(at - from);
        const size_t kind = no / 10 == 2 || no / 10 == 6 ? 0 : no == 32 || no == 33 ? 1 : 2;
        if (kind < 2 || no == 31 || no == 38) {
            sizes[2] = 0;
            memcpy(texts[kind] + sizes[kind], from, size);
            sizes[kind] += size;
            if (characters(from, size) < SUBFIELD_CHARS) {
                texts[kind][sizes[kind]++] = ' ';
            }
            texts[kind][sizes[kind]] = '\0';
        }
    }
    if (sepa_iban(texts[2], p->iban) != NULL) {
        p->iban[0] = '\0';
    }
    KEEP(p->name, statement_trim(bytes_text(texts[1])));
    statement_remittance(p, bytes_text(texts[0]));
}

static void take_details(struct reader *r)
{
    const char *f = r->field;
    const bool subfields = digits(f) == 3 && strspn(f + 3, "?~>") == 1 && digits(f + 4) >= 2;
    r->payment.untyped = !subfields && f[0] != '/';
    join_lines(r->field, !r->payment.untyped);
    if (subfields) {
        take_subfields(&r->payment, f);
    } else {
        statement_remittance(&r->payment, bytes_text(f));
    }
}

/* ---- fields ---- */

/* The amount after a code such as /CHGS/EUR in the supplementary details of :61:, or 0. The same
 * code in :86: does not count, because the payer writes part of that field. */
static int64_t supplementary_cents(const char *details, const char *code)
{
    const char *at = strstr(details, code);
    if (at == NULL) {
        return 0;
    }
    at += strlen(code);
    int64_t cents = 0;
    return take_cents(&at, &cents) ? cents : 0;
}

/* :61: is value date, [booking date], [R]C or [R]D, [funds code], amount, type, the customer's
 * reference, [//the bank's reference], and on a second line sometimes the other account, or the
 * original amount and the charges. */
static bool take_entry(struct reader *r)
{
    const char *at = r->field;
    struct camt_payment *p = &r->payment;
    char iban[SEPA_ID_SIZE];
    char second[2 * SEPA_ID_SIZE];
    *p = (struct camt_payment){.untyped = true};
    r->entry = (struct camt_entry){.value_dated = digits(at) != 10};
    if (!take_day(&at, &r->entry.day) ||
        (!r->entry.value_dated && !take_booking_day(&at, &r->entry.day))) {
        return false;
    }
    at += strspn(at, " ");
    p->returned = *at == 'R';
    at += p->returned;
    const int sign = take_sign(&at) * (p->returned ? -1 : 1);
    at += isupper((unsigned char)*at) != 0;
    if (sign == 0 || !take_cents(&at, &p->cents) || strcspn(at, "\n") < 4) {
        return false;
    }
    p->cents *= sign;
    p->fee = strncmp(at + 1, "CHG", 3) == 0 || strncmp(at + 1, "COM", 3) == 0;
    p->returned |= strncmp(at + 1, "RTI", 3) == 0;
    p->ordered = sign > 0 && strncmp(at + 1, "DDT", 3) == 0;
    at += 4;
    const char *end = at + strcspn(at, "\n");
    const char *slashes = memmem(at, (size_t)(end - at), "//", 2);
    KEEP(p->message, statement_trim(bytes_of(at, (size_t)((slashes ? slashes : end) - at))));
    if (slashes != NULL && slashes + strcspn(slashes, "0123456789") < end) {
        KEEP(r->entry.bank_ref, first_line(slashes + 2));
    }
    KEEP(second, statement_trim(bytes_text(end)));
    if (sepa_iban(second, iban) == NULL) {
        memcpy(p->iban, iban, sizeof iban);
    }
    p->instructed = supplementary_cents(second, "/OCMT/EUR");
    p->charges = supplementary_cents(second, "/CHGS/EUR");
    r->in_entry = true;
    return true;
}

static bool take_balance(struct reader *r, int64_t *ret, int32_t *ret_day)
{
    const char *at = r->field;
    const int sign = take_sign(&at);
    if (sign == 0 || !take_day(&at, ret_day) || first_line(at).size < 4) {
        return false;
    }
    if (strncmp(at, "EUR", 3) != 0) {
        find_fault(r->camt->findings, &r->at, first_line(at), "not in euros");
        r->stopped = true;
    }
    at += 3;
    const bool valid = take_cents(&at, ret);
    *ret *= sign;
    return valid;
}

static bool is(const struct reader *r, const char *tag)
{
    return strncmp(r->tag, tag, 2) == 0;
}

static bool take_own_field(struct reader *r)
{
    struct camt_statement *s = &r->statement;
    if (is(r, "60")) {
        s->at = r->at;
        s->first = r->camt->entry_count;
        r->opened = true;
        return take_balance(r, &s->opening, &s->opening_day);
    }
    if (is(r, "62")) {
        r->opened = false;
        if (!take_balance(r, &s->closing, &s->closing_day)) {
            return false;
        }
        r->stopped |= !statement_add(r->camt, *s);
    } else if (is(r, "86") && r->in_entry) {
        take_details(r);
    }
    return !is(r, "61") || take_entry(r);
}

static void end_field(struct reader *r)
{
    r->field[r->size] = '\0';
    if (r->in_entry && (is(r, "61") || is(r, "62"))) {
        r->in_entry = false;
        r->stopped |= !statement_add_single(r->camt, &r->at, r->entry, &r->payment);
    }
    if (r->opened ? is(r, "20") || is(r, "25") || is(r, "60")
                  : r->own && (is(r, "61") || is(r, "62"))) {
        r->statement.at = r->at;
        statement_lacks_balance(r->camt, &r->statement, r->opened);
        r->stopped = true;
    } else if (is(r, "20")) {
        KEEP(r->statement.id, first_line(r->field));
        r->own = r->named = false;
    } else if (is(r, "25")) {
        r->own = statement_is_own(r->camt, first_line(r->field));
        r->named = first_line(r->field).size > 0;
    } else if (r->own ? !take_own_field(r) : !r->named && is(r, "60")) {
        find_fault(r->camt->findings, &r->at, first_line(r->field),
                   "the MT940 field :%s: is missing or invalid; download the statement again",
                   r->own ? r->tag : "25");
        r->stopped = true;
    }
    r->tag[0] = '\0';
    r->size = 0;
}

/* ---- lines ---- */

/* The length of the line's tag, or 0. Text that was wrapped within a time, such as 12:20:05, can
 * look like a tag, so only those that may follow an entry count there. */
static size_t tag_size(const struct reader *r, const char *line)
{
    char tag[4] = "";
    const size_t size = line[0] == ':' ? strcspn(line + 1, ":") : 0;
    if (size < 2 || size > 3 || line[size + 1] != ':') {
        return 0;
    }
    memcpy(tag, line + 1, size);
    const bool in_text = r->in_entry && is(r, "86");
    return !in_text || words_have("60F 60M 61 62F 62M 86 NS", tag) ? size : 0;
}

static void take_line(struct reader *r, const char *line)
{
    const char *block = line[0] == '{' ? strstr(line, "{4:") : NULL;
    const char *text = block != NULL ? block + 3 : line + strspn(line, " \t");
    const size_t tag = tag_size(r, text);
    r->line++;
    if (tag > 0) {
        end_field(r);
        KEEP(r->tag, bytes_of(text + 1, tag));
        r->at.line = r->line;
        line = text + tag + 2;
        line += strspn(line, " ");
    }
    const size_t size = strlen(line);
    if (r->size + size >= MT940_FIELD_MAX) {
        find_fault(r->camt->findings, &r->at, bytes_of(NULL, 0),
                   "an MT940 field is longer than %d bytes; download the statement again",
                   MT940_FIELD_MAX);
        r->stopped = true;
    } else if (size > 0) {
        memcpy(r->field + r->size, line, size + 1);
        r->size += size;
        r->field[r->size++] = '\n';
    }
}

bool mt940_known(struct bytes begin)
{
    for (size_t i = 0, column = 0; i + 4 < begin.size; i++) {
        if (column == 0 && memcmp(begin.data + i, ":25:", 4) == 0) {
            return true;
        }
        const uint8_t c = begin.data[i];
        column = c == '\n' || c == '\r' ? 0 : column + (c > ' ');
    }
    return bytes_has_prefix(begin, bytes_text(":20:"));
}

void mt940_read(struct camt *c, struct source *s, const char *name)
{
    struct reader r = {
        .camt = c, .at.file = name, .statement = {.format = CAMT_MT940, .has_balances = true}};
    uint8_t chunk[4096];
    char line[2 * MT940_FIELD_MAX] = "";
    size_t size = 0;
    size_t got = 0;
    uint8_t last = 0;
    source_rewind(s);
    while (!r.stopped && (got = source_text(s, chunk, sizeof chunk)) > 0) {
        for (size_t i = 0; i < got && !r.stopped; last = chunk[i++]) {
            if (chunk[i] == '\r' || (chunk[i] == '\n' && last != '\r') || size + 1 == sizeof line) {
                line[size] = '\0';
                take_line(&r, line);
                size = 0;
            } else if (chunk[i] >= ' ' || chunk[i] == '\t') {
                line[size++] = (char)chunk[i];
            }
        }
    }
    line[size] = '\0';
    if (!r.stopped) {
        take_line(&r, line);
        end_field(&r);
    }
    if (!r.stopped && r.opened) {
        statement_lacks_balance(c, &r.statement, true);
    }
}
