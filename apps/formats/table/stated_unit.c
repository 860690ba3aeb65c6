#include "apps/formats/table/stated_unit.h"

#include <ctype.h>
#include <stdio.h>
#include <strings.h>

#include "base/require.h"

enum { TOKENS_MAX = 256 }; /* words of a long title; the rest is not read */

enum kind {
    EDGE, /* before and after the text */
    WORD,
    NUMBER,
    OPEN, /* introduces a unit: a bracket, or "in" */
    CLOSE,
    TIMES,
    PER,
    SCALE,
    /* Units, by quantity. */
    ENERGY,
    MONEY,
    RATIO,
    DURATION,
    MASS,
    EXTENT,
    DISTANCE,
    HEAT, /* in GJ, which the ledger does not convert to Wh */
};

enum {
    WEAK = 1,   /* also an ordinary word, so its position decides */
    SUFFIX = 2, /* may end a longer word */
    UNCLEAR = 4,
    EXPECTED = 8, /* a unit only where its quantity is expected, as "meter" */
};

struct term {
    const char *spellings; /* separated by '|'; ASCII letters match in either case */
    const char *name;
    enum kind kind;
    int32_t exponent;
    unsigned flags;
};

/* clang-format off */
static const struct term TERMS[] = {
    {"(|[|{|（|in|en", "", OPEN, 0, 0},
    {")|]|}|）", "", CLOSE, 0, 0},
    {"x|×|*", "", TIMES, 0, 0},
    {"/|per|pro|par|je", "", PER, 0, 0},
    {"hundreds|hundert|centaines|honderden", "", SCALE, 2, WEAK},
    {"thousands|thousands of|tsd|milliers|duizenden|duizendtallen|"
     "000s|'000|’000|10³|10^3|1e3", "", SCALE, 3, 0},
    {"k|thousand|tausend|tausenden|mille|millier|duizend", "", SCALE, 3, WEAK},
    {"mio|mln|10⁶|10^6|1e6", "", SCALE, 6, 0},
    {"million|millions|millions of|millionen|miljoen|miljoenen", "", SCALE, 6, WEAK},
    {"mrd|mld|bn|billions|milliards|milliarden|miljard", "", SCALE, 9, WEAK},
    {"10^|10⁻|10²|1e-|1e+", "", SCALE, 0, UNCLEAR},
    {"Wh|watt hours|watt-hours|wattstunden|wattheures|wattuur", "Wh", ENERGY, 0, 0},
    {"kWh", "kWh", ENERGY, 0, SUFFIX},
    {"k Wh|kW h|kW·h|kW.h|kW-h|kWhs|kWhth|kWhel|kilowatt hours|kilowatt-hours|kilowatt hour|"
     "kilowatt-hour|kilowattstunde|kilowattstunden|kilowattheure|kilowattheures|kilowattuur",
     "kWh", ENERGY, 0, 0},
    {"MWh", "MWh", ENERGY, 0, SUFFIX},
    {"M Wh|MW h|MW·h|MWhth|MWhel|megawatt hours|megawatt-hours|megawattstunde|megawattstunden|"
     "mégawattheure|mégawattheures|megawattheures|megawattuur", "MWh", ENERGY, 0, 0},
    {"GWh|gigawattstunden", "MWh", ENERGY, 3, 0},
    {"TWh", "MWh", ENERGY, 6, 0},
    {"W|Wh/h", "W", ENERGY, 0, 0},
    {"watt|watts", "W", ENERGY, 0, WEAK},
    {"kW|k W|kWh/h|kilowatt|kilowatts", "kW", ENERGY, 0, 0},
    {"MW|M W|MWh/h|megawatt|megawatts", "MW", ENERGY, 0, 0},
    {"GJ|gigajoule|gigajoules", "GJ", HEAT, 0, EXPECTED},
    /* None of these converts to Wh. */
    {"kJ|MJ|GJ|TJ|megajoule|megajoules|gigajoule|gigajoules", "", ENERGY, 0, UNCLEAR},
    {"kcal|Mcal|Gcal|BTU|MMBtu|therms|kVA|kVAh|kvar|kvarh|µWh", "", ENERGY, 0, UNCLEAR},
    {"€|EUR|euro|euros|d'euros|d’euros|d'€", "EUR", MONEY, 0, 0},
    {"c€|ct€|cts€|€ct|€c|eurocent|eurocents|euro cent|euro cents|euro-cent|centimes d'euro",
     "EUR", MONEY, -2, 0},
    {"¢|cts|centimes|centen", "", MONEY, -2, 0},
    {"ct|cent|cents", "", MONEY, -2, WEAK},
    {"CHF|SFr", "CHF", MONEY, 0, 0},
    {"franken|francs", "CHF", MONEY, 0, WEAK},
    {"Rp|rappen", "CHF", MONEY, -2, WEAK},
    {"£|GBP", "GBP", MONEY, 0, 0},
    {"pence", "GBP", MONEY, -2, WEAK},
    {"$", "USD", MONEY, 0, WEAK},
    {"US$|USD|dollar|dollars", "USD", MONEY, 0, 0},
    {"¥|JPY|CNY|CAD|AUD|PLN|zł|CZK|Kč|HUF|DKK|NOK|BGN", "", MONEY, 0, UNCLEAR},
    {"SEK|RON|kr", "", MONEY, 0, UNCLEAR | WEAK},
    {"%|pct|percent|per cent|prozent|pour cent|pourcent|procent", "pct", RATIO, 0, 0},
    {"‰|promille|permille|per mille|pour mille", "pct", RATIO, -1, 0},
    {"bp|bps|basis points|basispunkte", "pct", RATIO, -2, WEAK},
    {"ppm", "pct", RATIO, -4, 0},
    {"h|hr|hrs|hour|hours|std|stunde|stunden|heure|heures|uur|uren", "h", DURATION, 0, WEAK},
    {"min|mins|mn|minute|minutes|minuten", "min", DURATION, 0, WEAK},
    {"sec|seconds|sekunden|secondes|seconden|days|tage|tagen|jours|dagen",
     "", DURATION, 0, UNCLEAR | WEAK},
    {"mg", "g", MASS, -3, WEAK},
    {"g|gram|grams|gramm|grammes", "g", MASS, 0, WEAK},
    {"kg|kilogram|kilograms|kilogramm|kilogrammes", "kg", MASS, 0, 0},
    {"t|tonne|tonnes|tonnen", "kg", MASS, 3, WEAK},
    {"ton|tons|lb|lbs|oz", "", MASS, 0, UNCLEAR | WEAK},
    {"m³|m3|Nm³|Nm3|kubikmeter", "m3", EXTENT, 0, 0},
    {"liter|liters|litre|litres", "l", EXTENT, 0, WEAK},
    {"m²|m2|qm", "m2", EXTENT, 0, WEAK},
    {"km", "km", DISTANCE, 0, WEAK},
    {"kms|kilometer|kilometers|kilometre|kilometres|kilomètre|kilomètres", "km", DISTANCE, 0,
     EXPECTED},
    {"m|meter|meters|metern|metre|metres|mètre|mètres", "km", DISTANCE, -3, WEAK | EXPECTED},
    {"mi|mile|miles|meile|meilen|mijl|mijlen|milles", "", DISTANCE, 0, UNCLEAR | EXPECTED},
};
/* clang-format on */

struct token {
    struct term term;
    struct bytes text;
};

struct reader {
    struct stated_unit expected, found;
    enum kind quantity, per_quantity; /* expected; EDGE: none */
    bool title;
    bool other_quantity;
    int32_t scale, per_exponent;
};

/* ---- tokens ---- */

/* Includes the accented letters U+00C0 to U+017F, except the multiplication sign. */
static bool is_letter_at(struct bytes text, size_t at)
{
    if (at >= text.size) {
        return false;
    }
    at -= at > 0 && (text.data[at] & 0xc0) == 0x80;
    const uint8_t c = text.data[at];
    const bool times = c == 0xc3 && at + 1 < text.size && text.data[at + 1] == 0x97;
    return c < 0x80 ? isalpha(c) != 0 : (c >= 0xc3 && c <= 0xc5 && !times) || c == 0xcc;
}

static bool is_boundary(struct bytes text, size_t at, bool camel_case)
{
    if (at == 0 || at == text.size) {
        return true;
    }
    if (is_letter_at(text, at - 1) && is_letter_at(text, at)) {
        return camel_case && islower(text.data[at - 1]) && isupper(text.data[at]);
    }
    return !isdigit(text.data[at - 1]) || !isdigit(text.data[at]);
}

/* Replaces *best if a longer spelling of the term starts at `at`. */
static void match_term(struct bytes text, size_t at, const struct term *term, struct token *best)
{
    for (const char *spelling = term->spellings; *spelling != '\0';) {
        const size_t size = strcspn(spelling, "|");
        if (size > best->text.size && size <= text.size - at &&
            strncasecmp(spelling, (const char *)text.data + at, size) == 0 &&
            ((term->flags & SUFFIX) != 0 || is_boundary(text, at, size > 1)) &&
            is_boundary(text, at + size, size > 1)) {
            *best = (struct token){*term, bytes_of(text.data + at, size)};
        }
        spelling += size + (spelling[size] == '|');
    }
}

/* Its text is empty if no term starts at `at`. */
static struct token find_term(const struct reader *r, struct bytes text, size_t at)
{
    struct token best = {.term = {.name = "", .kind = WORD}};
    if (r->quantity == MONEY) {
        match_term(text, at, &(struct term){r->expected.name, r->expected.name, MONEY, 0, 0},
                   &best);
    }
    const bool within_word = !is_boundary(text, at, true);
    for (size_t i = 0; i < sizeof TERMS / sizeof *TERMS; i++) {
        const bool expected = TERMS[i].kind == r->quantity || TERMS[i].kind == r->per_quantity;
        if ((!within_word || (TERMS[i].flags & SUFFIX) != 0) &&
            (expected || (TERMS[i].flags & EXPECTED) == 0)) {
            match_term(text, at, &TERMS[i], &best);
        }
    }
    /* The prefix m is a thousandth, but people mean a million by it. */
    if (bytes_has_prefix(best.text, bytes_text("mW")) ||
        bytes_has_prefix(best.text, bytes_text("m W"))) {
        best.term.flags |= UNCLEAR;
    }
    return best;
}

/* "k€", "TEUR", "M CHF", "€m". */
static bool find_scaled_currency(const struct reader *r, struct bytes text, struct token *ret)
{
    struct token currency = find_term(r, text, 0);
    size_t letter = 0;
    size_t size = currency.text.size + 1;
    if (currency.term.kind == MONEY) {
        letter = currency.text.size;
    } else {
        const size_t start = 1 + (size_t)(text.size > 1 && text.data[1] == ' ');
        currency = find_term(r, bytes_of(text.data + start, text.size - start), 0);
        size = start + currency.text.size;
    }
    if (currency.term.kind != MONEY || currency.term.exponent != 0 || size > text.size ||
        !is_boundary(text, size, false) || memchr("kKtTmM", text.data[letter], 6) == NULL) {
        return false;
    }
    *ret = (struct token){currency.term, bytes_of(text.data, size)};
    ret->term.exponent = tolower(text.data[letter]) == 'm' ? 6 : 3;
    return true;
}

/* The exponent is that of a power of ten, such as 1.000 or 0,01; for other numbers it is 0. */
static struct token read_number(struct bytes text)
{
    int32_t zeros_before = 0;
    int32_t zeros_after = 0;
    size_t digit_sum = 0;
    size_t size = 0;
    bool decimals = false;
    for (; size < text.size && size < TOKENS_MAX; size++) {
        const uint8_t c = text.data[size];
        const struct bytes rest = bytes_of(text.data + size + 1, text.size - size - 1);
        if (c == '0') {
            ++*(digit_sum == 0 ? &zeros_before : &zeros_after);
        } else if (isdigit(c)) {
            digit_sum += (size_t)(c - '0');
        } else if (bytes_has_prefix(rest, bytes_text("\xa0"
                                                     "000")) ||
                   bytes_has_prefix(rest, bytes_text("\x80\xaf"
                                                     "000"))) {
            size += rest.data[0] == 0xa0 ? 1 : 2; /* a no-break space */
        } else if (digit_sum == 0 || memchr("., '", c, 4) == NULL ||
                   !bytes_has_prefix(rest, bytes_text("000"))) {
            if ((c != '.' && c != ',') || rest.size == 0 || !isdigit(rest.data[0])) {
                break;
            }
            decimals = true;
        }
    }
    struct token number = {{.name = "", .kind = NUMBER}, bytes_of(text.data, size)};
    if (digit_sum == 1 && decimals == (zeros_before > 0)) {
        number.term.exponent = decimals ? -zeros_before : zeros_after;
    }
    return number;
}

/* Fills tokens from index 1 on, between two EDGE tokens. Spaces and punctuation are dropped. */
static void tokenize(const struct reader *r, struct bytes text, struct token tokens[TOKENS_MAX])
{
    size_t count = 1;
    tokens[0] = (struct token){0};
    for (size_t at = 0; at < text.size && count + 1 < TOKENS_MAX;) {
        const struct bytes rest = bytes_of(text.data + at, text.size - at);
        struct token token;
        if (!is_boundary(text, at, true) || !find_scaled_currency(r, rest, &token)) {
            token = find_term(r, text, at);
        }
        if (token.text.size == 0 && isdigit(text.data[at])) {
            token = read_number(rest);
        }
        if (token.text.size > 0 ||
            (is_letter_at(text, at) && tokens[count - 1].term.kind != WORD)) {
            tokens[count++] = token;
        }
        at += token.text.size > 0 ? token.text.size : 1;
    }
    tokens[count] = (struct token){0};
}

/* ---- meaning; t[-1] and t[1] always exist ---- */

static bool is_unit(const struct token *t)
{
    return t->term.kind >= ENERGY;
}

static bool ends_phrase(const struct token *t)
{
    return t[1].term.kind == EDGE || t[1].term.kind == CLOSE || t[1].term.kind == PER;
}

/* Whether a word stands where only a unit would: "(min)", "in ct", or alone. */
static bool is_in_unit_position(const struct token *t)
{
    const enum kind before = t[-1].term.kind;
    return (before == EDGE || before == OPEN || before >= TIMES) && ends_phrase(t);
}

static bool is_scaling_number(const struct token *t)
{
    if (t->term.kind != NUMBER || t->term.exponent == 0) {
        return false;
    }
    const enum kind before = t[-1].term.kind;
    if (before == MONEY && t->term.exponent % 3 == 0) { /* "x € 1.000", "in EUR 1000" */
        return t[-2].term.kind == TIMES || t[-2].term.kind == OPEN;
    }
    if (before == TIMES) {
        return true;
    }
    if (is_unit(t + 1)) { /* but "(10 %)" and "(10 min)" describe the column */
        return (before == OPEN || before == PER) && t[1].term.kind != RATIO &&
               t[1].term.kind != DURATION;
    }
    return before == OPEN && ends_phrase(t) && t->term.exponent % 3 == 0;
}

static void take_scale(struct reader *r, int32_t exponent)
{
    r->found.ambiguous |= r->scale != 0;
    r->scale = exponent;
}

static void take_number(struct reader *r, const struct token *t)
{
    const int32_t exponent = t->term.exponent;
    if (!is_scaling_number(t)) {
        const bool beside_unit = is_unit(t - 1) || is_unit(t + 1) || t[-1].term.kind == PER;
        r->found.other_words = true;
        r->found.ambiguous |= !r->title && beside_unit && exponent != 0 && exponent % 3 == 0;
    } else if (t[-1].term.kind == PER && is_unit(t + 1) && t[1].term.kind == r->per_quantity) {
        take_scale(r, -exponent);
    } else if (t[-1].term.kind == PER || (r->title && is_unit(t + 1) && exponent % 3 != 0)) {
        r->found.ambiguous |= !r->title;
    } else if (!is_unit(t + 1) || t[1].term.kind == r->quantity) {
        take_scale(r, exponent);
    }
}

static void take_scale_word(struct reader *r, const struct token *t)
{
    const struct token *unit = is_unit(t + 1) ? t + 1 : t - 1;
    const bool letter = t->text.size == 1;
    if ((is_unit(unit) && unit->term.kind != r->quantity) || (letter && t->text.data[0] == 'K')) {
        r->found.other_words = true;
    } else if ((t->term.flags & WEAK) == 0 || is_unit(unit) || is_in_unit_position(t) ||
               (t[-1].term.kind == OPEN && !letter)) {
        take_scale(r, t->term.exponent);
        r->found.ambiguous |= (t->term.flags & UNCLEAR) != 0;
    } else {
        r->found.other_words = true;
        r->found.ambiguous |= !r->title && (!letter || ends_phrase(t));
    }
}

static void take_expected_unit(struct reader *r, const struct token *t)
{
    struct stated_unit unit = {.ambiguous = (t->term.flags & UNCLEAR) != 0};
    if (t->term.kind == r->quantity) {
        const char *name = t->term.name[0] == '\0' ? r->expected.name : t->term.name;
        (void)snprintf(unit.name, sizeof unit.name, "%s", name);
        unit.exponent = t->term.exponent;
    } else {
        (void)snprintf(unit.per, sizeof unit.per, "%s", t->term.name);
        r->per_exponent = t->term.exponent;
    }
    stated_unit_merge(&r->found, &unit);
}

static void take_unit(struct reader *r, const struct token *t)
{
    const enum kind kind = t->term.kind;
    const bool letter = t->text.size == 1 && isalpha(t->text.data[0]);
    const bool weak = (t->term.flags & WEAK) != 0 || (r->title && letter);
    const bool divides = t[-1].term.kind == PER;
    const bool is_amount = t[-1].term.kind == NUMBER && !is_scaling_number(t - 1);
    if (divides && is_unit(t - 2) && (kind != DURATION || kind == r->per_quantity) &&
        (t[-2].term.kind != r->quantity || (kind != r->per_quantity && kind != r->quantity))) {
        r->found.mismatch = true;
    } else if (kind != r->quantity && (kind != r->per_quantity || (r->title && !divides))) {
        const bool counts = !is_amount && (!weak || (is_in_unit_position(t) && !divides));
        r->other_quantity |= counts;
        r->found.other_words |= !counts;
    } else if (!weak || is_in_unit_position(t) || (!r->title && !is_amount && ends_phrase(t))) {
        take_expected_unit(r, t);
    } else {
        r->found.other_words = true;
        r->found.ambiguous |= !letter && (!r->title || t[-1].term.kind == OPEN) &&
                              strcmp(t->term.name, r->expected.name) != 0 &&
                              strcmp(t->term.name, r->expected.per) != 0;
    }
}

/* The number of tokens in an amount such as "2 Mio. EUR"; 0 if none starts here. */
static size_t amount_length(const struct token *t)
{
    const bool year = t->text.size == 4 && bytes_has_prefix(t->text, bytes_text("20")) &&
                      !bytes_equal(t->text, bytes_text("2000"));
    if (t->term.kind != NUMBER || year || is_scaling_number(t)) {
        return 0;
    }
    size_t length = 1;
    while (t[length].term.kind >= PER) {
        length++;
    }
    return length;
}

/* Units that a ledger defines itself are currencies. */
static enum kind quantity_of(const char *name)
{
    for (size_t i = 0; i < sizeof TERMS / sizeof *TERMS && name[0] != '\0'; i++) {
        if (strcmp(TERMS[i].name, name) == 0) {
            return TERMS[i].kind;
        }
    }
    return name[0] == '\0' ? EDGE : MONEY;
}

static struct stated_unit read_text(struct bytes text, struct bytes expected, bool title)
{
    struct token tokens[TOKENS_MAX];
    struct reader r = {.expected = stated_unit_of(expected), .title = title};
    r.quantity = quantity_of(r.expected.name);
    r.per_quantity = quantity_of(r.expected.per);
    tokenize(&r, text, tokens);
    for (const struct token *t = tokens + 1; t->term.kind != EDGE; t++) {
        require(t + 1 < tokens + TOKENS_MAX);
        if (title && amount_length(t) > 0) {
            t += amount_length(t) - 1;
        } else if (is_unit(t)) {
            take_unit(&r, t);
        } else if (t->term.kind == SCALE) {
            take_scale_word(&r, t);
        } else if (t->term.kind == NUMBER) {
            take_number(&r, t);
        } else {
            r.found.other_words |= t->term.kind == WORD;
        }
    }
    r.found.exponent += r.scale - r.per_exponent;
    r.found.mismatch |= r.other_quantity && r.found.name[0] == '\0';
    return r.found;
}

struct stated_unit stated_unit_read(struct bytes text, struct bytes expected)
{
    return read_text(text, expected, false);
}

struct stated_unit stated_unit_read_title(struct bytes text, struct bytes expected)
{
    const struct stated_unit unit = read_text(text, expected, true);
    return unit.mismatch ? (struct stated_unit){0} : unit;
}

struct stated_unit stated_unit_of(struct bytes unit)
{
    struct stated_unit u = {0};
    char *part = u.name;
    size_t size = 0;
    for (size_t i = 0; i < unit.size; i++) {
        if (unit.data[i] == '/' && part == u.name) {
            part = u.per;
            size = 0;
        } else if (size + 1 < STATED_NAME_SIZE) {
            part[size++] = (char)unit.data[i];
        }
    }
    return u;
}

bool stated_unit_is_empty(const struct stated_unit *u)
{
    return u->name[0] == '\0' && u->per[0] == '\0' && u->exponent == 0 && !u->ambiguous &&
           !u->mismatch;
}

/* False if they differ. */
static bool merge_name(char name[STATED_NAME_SIZE], const char other[STATED_NAME_SIZE])
{
    if (name[0] == '\0') {
        memcpy(name, other, STATED_NAME_SIZE);
    }
    return other[0] == '\0' || strcmp(name, other) == 0;
}

void stated_unit_merge(struct stated_unit *u, const struct stated_unit *other)
{
    /* "In thousands" completes "EUR", but "k€" contradicts it. */
    const bool both_named = u->name[0] != '\0' && other->name[0] != '\0';
    const bool both_scaled = u->exponent != 0 && other->exponent != 0;
    u->ambiguous |= (both_named || both_scaled) && u->exponent != other->exponent;
    u->ambiguous |= !merge_name(u->name, other->name);
    u->ambiguous |= !merge_name(u->per, other->per);
    u->ambiguous |= other->ambiguous;
    u->mismatch |= other->mismatch;
    if (u->exponent == 0) {
        u->exponent = other->exponent;
    }
}
