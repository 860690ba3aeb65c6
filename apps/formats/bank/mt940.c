#include "apps/formats/bank/mt940.h"

#include <ctype.h>
#include <stdlib.h>

#include "apps/formats/bank/statement.h"
#include "apps/formats/table/words.h"
#include "base/require.h"
#include "rules/model/civil.h"

enum { LINE_CHARS = 65, SUBFIELD_CHARS = 27 }; /* at these widths banks wrap within a word */

struct reader {
    struct camt *camt;
    struct place at; /* of the current field */
    uint64_t line;
    char tag[4];
    char field[MT940_FIELD_MAX + 2]; /* each line ends in '\n' */
    size_t size;
    bool has_account;      /* the statement has a :25: */
    bool own_account;      /* statements of other accounts are skipped */
    bool in_statement;     /* between the opening and the closing balance */
    bool in_entry;         /* `entry` and `payment` are not added yet */
    bool has_booking_days; /* the entries have more than their value dates */
    bool stopped;
    struct camt_statement statement;
    struct camt_entry entry;
    struct camt_payment payment;
};

/* ---- values ---- */

static size_t count_digits(const char *text)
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

static bool parse_day(const char **at, int32_t *ret)
{
    if (count_digits(*at) < 6 || !make_day(2000 + two_digits(*at), *at + 2, ret)) {
        return false;
    }
    *at += 6;
    return true;
}

/* The booking date has no year: it is the one nearest to the value date. */
static bool parse_booking_day(const char **at, int32_t *day)
{
    const struct civil_date value = civil_day_split(*day);
    const int32_t months_ahead = two_digits(*at) - value.month;
    int32_t year = value.year;
    if (months_ahead < -6) {
        year++;
    } else if (months_ahead > 6) {
        year--;
    }
    const bool valid = make_day(year, *at, day);
    *at += 4;
    return valid;
}

static bool parse_cents(const char **at, int64_t *ret)
{
    const char *p = *at;
    int64_t cents = 0;
    for (; isdigit((unsigned char)*p) && cents <= STATEMENT_CENTS_MAX; p++) {
        cents = cents * 10 + (int64_t)(*p - '0') * 100;
    }
    if (p == *at || cents > STATEMENT_CENTS_MAX) {
        return false;
    }
    if (*p == ',' || *p == '.') {
        p++;
    }
    for (int64_t place_value = 10; place_value > 0 && isdigit((unsigned char)*p);
         place_value /= 10) {
        cents += place_value * (*p++ - '0');
    }
    require(cents >= 0);
    *at = p;
    *ret = cents;
    return !isdigit((unsigned char)*p) && *p != ',' && *p != '.';
}

/* 1 for a credit, -1 for a debit, 0 if there is no such mark. */
static int parse_sign(const char **at)
{
    const char mark = **at;
    if (mark != 'C' && mark != 'D') {
        return 0;
    }
    (*at)++;
    return mark == 'C' ? 1 : -1;
}

static struct bytes first_line(const char *text)
{
    return statement_trim(bytes_of(text, strcspn(text, "\n")));
}

static size_t count_characters(const char *text, size_t size)
{
    size_t count = 0;
    for (size_t i = 0; i < size; i++) {
        const bool continuation = ((unsigned char)text[i] & 0xc0) == 0x80;
        if (!continuation) {
            count++;
        }
    }
    return count;
}

/* ---- :86: ---- */

static void join_lines(char *text, bool structured)
{
    char *to = text;
    const char *at = text;
    while (*at != '\0') {
        const size_t size = strcspn(at, "\n");
        const size_t width = count_characters(at, size);
        const bool wrapped = width == LINE_CHARS || (at == text && width == LINE_CHARS - 4);
        memmove(to, at, size);
        to += size;
        at += size;
        while (!wrapped && to > text && to[-1] == ' ') {
            to--;
        }
        if (*at == '\0') {
            break;
        }
        at++;
        if (!structured && !wrapped) {
            *to++ = ' ';
        }
        require(to <= at);
    }
    *to = '\0';
}

struct subfield_text {
    char text[MT940_FIELD_MAX + 2];
    size_t size;
};

/* A subfield of full width continues in the next one without a space. */
static void append_subfield(struct subfield_text *to, const char *text, size_t size)
{
    require(to->size + size + 2 <= sizeof to->text);
    memcpy(to->text + to->size, text, size);
    to->size += size;
    if (count_characters(text, size) < SUBFIELD_CHARS) {
        to->text[to->size++] = ' ';
    }
    to->text[to->size] = '\0';
}

/* In a return, the text key extension stands for an ISO 20022 reason. Numbers that stand for
 * several reasons, or on which the published lists disagree, are left out. */
static void take_text_key(struct camt_payment *p, struct bytes key)
{
    static const char REASONS[][2][5] = {
        {"901", "AC01"}, {"902", "AC04"}, {"903", "AC06"}, {"904", "AG01"},
        {"906", "AM04"}, {"907", "AM05"}, {"908", "BE04"}, {"909", "MD01"},
        {"910", "MD02"}, {"912", "MD06"}, {"913", "MD07"}, {"915", "RC01"},
    };
    for (size_t i = 0; i < sizeof REASONS / sizeof *REASONS && p->returned; i++) {
        if (bytes_equal(statement_trim(key), bytes_text(REASONS[i][0]))) {
            KEEP(p->reason, bytes_text(REASONS[i][1]));
        }
    }
}

/* The German layout: a transaction code (GVC), then ?20 to ?29 and ?60 to ?63 for the remittance
 * text, ?31 or ?38 for the account, ?32 and ?33 for the name, and ?34 for a return's reason. */
static void parse_subfields(struct camt_payment *p, const char *field)
{
    struct subfield_text remittance = {0};
    struct subfield_text name = {0};
    struct subfield_text account = {0};
    const char separator = field[3];
    const char code[4] = {field[0], field[1], field[2], '\0'};
    if (words_have("171 174 191 192 196", code)) {
        p->ordered = true;
    }
    if (words_have("108 109 159", code)) {
        p->returned = true;
    }
    if (words_have("805 808", code)) {
        p->fee = true;
    }
    for (const char *at = field + 3; *at != '\0';) {
        const int32_t number = two_digits(at + 1);
        at += 3;
        const char *from = at;
        while (*at != '\0' && (*at != separator || count_digits(at + 1) < 2)) {
            at++;
        }
        const size_t size = (size_t)(at - from);
        if (number / 10 == 2 || number / 10 == 6) {
            append_subfield(&remittance, from, size);
        } else if (number == 32 || number == 33) {
            append_subfield(&name, from, size);
        } else if (number == 31 || number == 38) {
            account.size = 0;
            append_subfield(&account, from, size);
        } else if (number == 34) {
            take_text_key(p, bytes_of(from, size));
        }
    }
    if (iban_parse(account.text, p->iban) != NULL) {
        p->iban[0] = '\0';
    }
    KEEP(p->name, statement_trim(bytes_text(name.text)));
    statement_remittance(p, bytes_text(remittance.text));
}

static void parse_details(struct reader *r)
{
    const char *f = r->field;
    const bool subfields =
        count_digits(f) == 3 && strspn(f + 3, "?~>") == 1 && count_digits(f + 4) >= 2;
    r->payment.untyped = !subfields && f[0] != '/';
    join_lines(r->field, !r->payment.untyped);
    if (subfields) {
        parse_subfields(&r->payment, f);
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
    return parse_cents(&at, &cents) ? cents : 0;
}

/* :61: is value date, [booking date], [R]C or [R]D, [funds code], amount, type, the customer's
 * reference, [//the bank's reference], and on a second line sometimes the other account, or the
 * original amount and the charges. */
static bool parse_entry(struct reader *r)
{
    const char *at = r->field;
    struct camt_payment *p = &r->payment;
    char iban[SEPA_ID_SIZE];
    char second_line[2 * SEPA_ID_SIZE];
    *p = (struct camt_payment){.untyped = true};
    const bool has_booking_day = count_digits(at) == 10;
    r->has_booking_days = has_booking_day;
    r->entry = (struct camt_entry){0};
    if (!parse_day(&at, &r->entry.day) ||
        (has_booking_day && !parse_booking_day(&at, &r->entry.day))) {
        return false;
    }
    at += strspn(at, " ");
    p->returned = *at == 'R';
    if (p->returned) {
        at++;
    }
    int sign = parse_sign(&at);
    if (p->returned) {
        sign = -sign;
    }
    if (isupper((unsigned char)*at)) {
        at++; /* the funds code */
    }
    if (sign == 0 || !parse_cents(&at, &p->cents) || strcspn(at, "\n") < 4) {
        return false;
    }
    p->cents *= sign;
    p->fee = strncmp(at + 1, "CHG", 3) == 0 || strncmp(at + 1, "COM", 3) == 0;
    if (strncmp(at + 1, "RTI", 3) == 0) {
        p->returned = true;
    }
    p->ordered = sign > 0 && strncmp(at + 1, "DDT", 3) == 0;
    at += 4;
    const char *end = at + strcspn(at, "\n");
    const char *slashes = memmem(at, (size_t)(end - at), "//", 2);
    const char *reference_end = slashes != NULL ? slashes : end;
    KEEP(p->message, statement_trim(bytes_of(at, (size_t)(reference_end - at))));
    if (slashes != NULL && slashes + strcspn(slashes, "0123456789") < end) {
        KEEP(r->entry.bank_ref, first_line(slashes + 2));
    }
    KEEP(second_line, statement_trim(bytes_text(end)));
    if (iban_parse(second_line, iban) == NULL) {
        memcpy(p->iban, iban, sizeof iban);
    }
    p->instructed = supplementary_cents(second_line, "/OCMT/EUR");
    p->charges = supplementary_cents(second_line, "/CHGS/EUR");
    r->in_entry = true;
    return true;
}

static bool parse_balance(struct reader *r, int64_t *ret, int32_t *ret_day)
{
    const char *at = r->field;
    const int sign = parse_sign(&at);
    if (sign == 0 || !parse_day(&at, ret_day) || first_line(at).size < 4) {
        return false;
    }
    if (strncmp(at, "EUR", 3) != 0) {
        find_fault(r->camt->findings, &r->at, first_line(at), "not in euros");
        r->stopped = true;
    }
    at += 3;
    const bool valid = parse_cents(&at, ret);
    *ret *= sign;
    return valid;
}

static bool tag_is(const struct reader *r, const char *tag)
{
    return strncmp(r->tag, tag, 2) == 0;
}

/* A return may have the value date of its debit, weeks ago. A daily statement shows when the bank
 * has booked it, and would otherwise seem to lack all the lines of those weeks. */
static void date_by_statement(const struct reader *r)
{
    const struct camt_statement *s = &r->statement;
    if (r->has_booking_days || s->closing_day > sepa_business_day(s->opening_day + 1)) {
        return;
    }
    for (size_t i = s->first; i < r->camt->entry_count; i++) {
        struct camt_entry *entry = &r->camt->entries[i];
        if (entry->day < s->opening_day || entry->day > s->closing_day) {
            entry->day = s->closing_day;
        }
    }
}

static bool parse_own_field(struct reader *r)
{
    struct camt_statement *s = &r->statement;
    if (tag_is(r, "60")) {
        s->at = r->at;
        s->first = r->camt->entry_count;
        r->in_statement = true;
        return parse_balance(r, &s->opening, &s->opening_day);
    }
    if (tag_is(r, "62")) {
        r->in_statement = false;
        if (!parse_balance(r, &s->closing, &s->closing_day)) {
            return false;
        }
        date_by_statement(r);
        if (!statement_add(r->camt, *s)) {
            r->stopped = true;
        }
    } else if (tag_is(r, "86") && r->in_entry) {
        parse_details(r);
    } else if (tag_is(r, "61")) {
        return parse_entry(r);
    }
    return true;
}

/* Whether a closing or an opening balance should have preceded the current field. */
static bool balance_is_missing(const struct reader *r)
{
    if (r->in_statement) {
        return tag_is(r, "20") || tag_is(r, "25") || tag_is(r, "60");
    }
    return r->own_account && (tag_is(r, "61") || tag_is(r, "62"));
}

static void reject_field(struct reader *r, const char *tag)
{
    find_fault(r->camt->findings, &r->at, first_line(r->field),
               "the MT940 field :%s: is missing or invalid; download the statement again", tag);
    r->stopped = true;
}

static void end_field(struct reader *r)
{
    require(r->size < sizeof r->field);
    r->field[r->size] = '\0';
    if (r->in_entry && (tag_is(r, "61") || tag_is(r, "62"))) {
        r->in_entry = false;
        if (!statement_add_single(r->camt, &r->at, r->entry, &r->payment)) {
            r->stopped = true;
        }
    }
    if (balance_is_missing(r)) {
        r->statement.at = r->at;
        statement_lacks_balance(r->camt, &r->statement, r->in_statement);
        r->stopped = true;
    } else if (tag_is(r, "20")) {
        KEEP(r->statement.id, first_line(r->field));
        r->own_account = false;
        r->has_account = false;
    } else if (tag_is(r, "25")) {
        r->own_account = statement_is_own(r->camt, first_line(r->field));
        r->has_account = first_line(r->field).size > 0;
    } else if (r->own_account) {
        if (!parse_own_field(r)) {
            reject_field(r, r->tag);
        }
    } else if (!r->has_account && tag_is(r, "60")) {
        reject_field(r, "25");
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
    const bool in_text = r->in_entry && tag_is(r, "86");
    if (in_text && !words_have("60F 60M 61 62F 62M 86 NS", tag)) {
        return 0;
    }
    return size;
}

static void parse_line(struct reader *r, const char *line)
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
    bool at_line_start = true;
    for (size_t i = 0; i + 4 < begin.size; i++) {
        if (at_line_start && memcmp(begin.data + i, ":25:", 4) == 0) {
            return true;
        }
        const uint8_t c = begin.data[i];
        if (c == '\n' || c == '\r') {
            at_line_start = true;
        } else if (c > ' ') {
            at_line_start = false;
        }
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
    size_t chunk_size = 0;
    uint8_t previous = 0;
    source_rewind(s);
    while (!r.stopped && (chunk_size = source_bytes(s, chunk, sizeof chunk)) > 0) {
        for (size_t i = 0; i < chunk_size && !r.stopped; i++) {
            if (chunk[i] == '\r' || (chunk[i] == '\n' && previous != '\r') ||
                size + 1 == sizeof line) {
                line[size] = '\0';
                parse_line(&r, line);
                size = 0;
            } else if (chunk[i] >= ' ' || chunk[i] == '\t') {
                line[size++] = (char)chunk[i];
            }
            previous = chunk[i];
        }
    }
    line[size] = '\0';
    if (!r.stopped) {
        parse_line(&r, line);
        end_field(&r);
    }
    if (!r.stopped && r.in_statement) {
        statement_lacks_balance(c, &r.statement, true);
    }
}
