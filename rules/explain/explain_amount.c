/* Amounts of the canonical JSON (section 13.2) as people write them, in the units that the contract
 * has declared: a literal 0.30 EUR/kWh is recorded in EUR/Wh. */
#include "rules/explain/explain_words.h"

#include <stdckdint.h>

enum { DECIMALS_SHOWN = 6, DECIMALS_OF_MONEY = 2, DECIMALS_EXACT_MAX = 12 };

/* A whole number in front of a text; false: none, or beyond 128 bits. */
static bool take_number(struct bytes *text, int128 *ret)
{
    size_t i = text->size > 0 && text->data[0] == '-';
    size_t digits = i;
    int128 v = 0;
    if (i + 1 < text->size && text->data[i] == '0' && text->data[i + 1] >= '0' &&
        text->data[i + 1] <= '9') {
        return false; /* no number is printed so */
    }
    for (; i < text->size && text->data[i] >= '0' && text->data[i] <= '9'; i++) {
        if (ckd_mul(&v, v, (int128)10) || ckd_add(&v, v, (int128)(text->data[i] - '0'))) {
            return false;
        }
    }
    *ret = digits > 0 ? -v : v;
    bool any = i > digits;
    *text = bytes_of(text->data + i, text->size - i);
    return any;
}

static bool take(struct bytes *text, char c)
{
    if (text->size == 0 || text->data[0] != (uint8_t)c) {
        return false;
    }
    *text = bytes_of(text->data + 1, text->size - 1);
    return true;
}

struct amount {
    bool negative;
    int128 num, den;   /* num at least 0, den above 0 */
    unsigned decimals; /* as written; DECIMALS_SHOWN for one that is not in a measure */
    bool measured;     /* all its decimals are shown */
    bool scaled;       /* written with a scale or as a ratio: no text of a party or string */
    struct bytes name; /* of its unit; empty if it has none */
    struct unit unit;
};

/* The digits behind the point. */
static bool take_decimals(struct bytes *text, struct amount *ret)
{
    for (; text->size > 0 && text->data[0] >= '0' && text->data[0] <= '9'; ret->decimals++) {
        if (ckd_mul(&ret->num, ret->num, (int128)10) ||
            ckd_add(&ret->num, ret->num, (int128)(text->data[0] - '0')) ||
            ckd_mul(&ret->den, ret->den, (int128)10)) {
            return false;
        }
        *text = bytes_of(text->data + 1, text->size - 1);
    }
    return true;
}

/* " EUR" or " EUR/kWh", of the registry; or nothing at all. */
static bool unit_parse(const struct wording *w, struct bytes text, struct unit *ret)
{
    *ret = unit_one();
    if (w->program == NULL || (text.size > 0 && text.data[0] != ' ')) {
        return false;
    }
    size_t at = 1;
    for (size_t i = 1; i <= text.size; i++) {
        struct unit part;
        if (i < text.size && text.data[i] != '/') {
            continue;
        }
        if (!unit_find(w->program->env.registry, bytes_of(text.data + at, i - at), &part) ||
            !unit_multiply(ret, &part, at == 1 ? 1 : -1, ret)) {
            return false;
        }
        at = i + 1;
    }
    return true;
}

/* "N.DDD UNIT", "N*P/Q UNIT" or "(N/D)*P/Q UNIT" (section 13.2). False: no amount. */
static bool amount_parse(const struct wording *w, struct bytes text, struct amount *ret)
{
    bool ratio = take(&text, '(');
    int128 factor = 0;
    *ret = (struct amount){.den = 1, .measured = !ratio};
    ret->negative = take(&text, '-');
    ret->decimals = ratio ? DECIMALS_SHOWN : 0;
    if (!take_number(&text, &ret->num) || ret->num < 0) {
        return false;
    }
    if (ratio && (!take(&text, '/') || !take_number(&text, &ret->den) || !take(&text, ')'))) {
        return false;
    }
    if (ret->den < 0) {
        ret->den = -ret->den;
        ret->negative = !ret->negative;
    }
    if (!ratio && take(&text, '.') && !take_decimals(&text, ret)) {
        return false;
    }
    ret->scaled = ratio;
    if (take(&text, '*')) {
        ret->scaled = true;
        bool whole = ret->measured && ret->decimals == 0;
        if (!take_number(&text, &factor) || factor < 0 || ckd_mul(&ret->num, ret->num, factor)) {
            return false;
        }
        bool divided = take(&text, '/');
        if (divided &&
            (!take_number(&text, &factor) || factor < 0 || ckd_mul(&ret->den, ret->den, factor))) {
            return false;
        }
        ret->measured = whole && !divided;
        ret->decimals = ret->measured ? 0 : DECIMALS_SHOWN;
    }
    ret->name = text.size == 0 ? text : bytes_of(text.data + 1, text.size - 1);
    return ret->den != 0 && text.size != 1 && unit_parse(w, text, &ret->unit);
}

static void put_digits(int128 v, struct buf *out)
{
    char text[NUM_TEXT_MAX];
    buf_put(out, text, num_print(v, text));
}

/* As decimal; "…" behind one that goes on. */
static void put_amount(enum rules_language l, const struct amount *a, struct buf *out)
{
    int128 rest = a->num % a->den;
    buf_put_text(out, a->negative && a->num != 0 ? "-" : "");
    put_digits(a->num / a->den, out);
    for (unsigned i = 0; i < a->decimals && (rest > 0 || a->measured); i++) {
        if (i == 0) {
            buf_put_text(out, l == RULES_ENGLISH ? "." : ",");
        }
        if (ckd_mul(&rest, rest, (int128)10)) {
            break;
        }
        buf_put_u8(out, (uint8_t)('0' + (int)(rest / a->den)));
        rest %= a->den;
    }
    buf_put_text(out, rest > 0 ? "…" : "");
    buf_put_text(out, a->name.size > 0 ? " " : "");
    buf_put_bytes(out, a->name);
}

/* ---- the contract's units ---- */

/* The measure that the amount is written in, else the first of its dimension; or NULL. */
static const struct measure *measure_of(const struct wording *w, const struct amount *a)
{
    const struct measure *found = NULL;
    for (size_t i = 0; i < w->program->measure_count; i++) {
        const struct measure *m = w->program->measures[i];
        if (dim_equal(&m->unit.dim, &a->unit.dim) &&
            (found == NULL || bytes_equal(m->name, a->name))) {
            found = m;
        }
    }
    return found;
}

/* False, and nothing changes, if that leaves 128 bits. */
static bool convert(struct amount *a, const struct measure *m)
{
    struct unit named = m->unit;
    struct num_ratio factor;
    int128 num = 0;
    int128 den = 0;
    if (num_scale_div(m->unit.scale, m->quantum, &named.scale) != NUM_OK ||
        num_scale_div(a->unit.scale, named.scale, &factor) != NUM_OK ||
        ckd_mul(&num, a->num, factor.num) || ckd_mul(&den, a->den, factor.den)) {
        return false;
    }
    if (!bytes_equal(a->name, m->name)) {
        a->measured = false;
        a->decimals = DECIMALS_SHOWN;
    }
    a->num = num;
    a->den = den;
    a->unit = named;
    a->name = m->name;
    return true;
}

/* As many decimals as say it exactly, and no fewer than money has, if its measure has them. */
static void shorten(struct amount *a, const struct measure *m)
{
    int128 rest = a->num % a->den;
    unsigned decimals = 0;
    for (; rest != 0 && decimals < DECIMALS_EXACT_MAX; decimals++) {
        if (ckd_mul(&rest, rest, (int128)10)) {
            return;
        }
        rest %= a->den;
    }
    const unsigned least = m->decimals < DECIMALS_OF_MONEY ? m->decimals : DECIMALS_OF_MONEY;
    a->measured = rest == 0;
    a->decimals = rest != 0 ? DECIMALS_SHOWN : decimals > least ? decimals : least;
}

bool explain_put_amount(const struct wording *w, struct bytes text, struct buf *out)
{
    struct amount a;
    if (!amount_parse(w, text, &a) || (a.name.size == 0 && !a.scaled)) {
        return false;
    }
    const struct measure *m = a.name.size == 0 ? NULL : measure_of(w, &a);
    if (m != NULL && !bytes_equal(m->name, a.name) && convert(&a, m)) {
        shorten(&a, m);
    }
    put_amount(w->language, &a, out);
    return true;
}

/* Two amounts of one dimension in one unit: that of the side which is in a measure. */
static bool pair_parse(const struct wording *w, struct bytes left, struct bytes right,
                       struct amount ret[2])
{
    if (!amount_parse(w, left, &ret[0]) || !amount_parse(w, right, &ret[1]) ||
        !dim_equal(&ret[0].unit.dim, &ret[1].unit.dim) ||
        ret[0].name.size + ret[1].name.size == 0) {
        return false;
    }
    const struct measure *m = measure_of(w, &ret[0]);
    const bool declared = m != NULL && bytes_equal(m->name, ret[0].name);
    if (declared && bytes_equal(ret[0].name, ret[1].name)) {
        return true;
    }
    m = declared ? m : measure_of(w, &ret[1]);
    if (m == NULL || !convert(&ret[0], m) || !convert(&ret[1], m)) {
        return bytes_equal(ret[0].name, ret[1].name);
    }
    shorten(&ret[0], m);
    shorten(&ret[1], m);
    if (ret[0].measured && ret[1].measured) {
        ret[0].decimals = ret[0].decimals > ret[1].decimals ? ret[0].decimals : ret[1].decimals;
        ret[1].decimals = ret[0].decimals;
    }
    return true;
}

bool explain_put_amount_sides(const struct wording *w, struct bytes a, struct bytes b,
                              struct buf *out)
{
    struct amount sides[2];
    if (!pair_parse(w, a, b, sides)) {
        return false;
    }
    put_amount(w->language, &sides[0], out);
    buf_printf(out, " %s ", explain_phrase(w->language, PHRASE_AGAINST));
    put_amount(w->language, &sides[1], out);
    return true;
}

bool explain_put_amount_between(const struct wording *w, struct bytes a, struct bytes b,
                                struct buf *out)
{
    struct amount sides[2];
    if (!pair_parse(w, a, b, sides) || !sides[0].measured || !sides[1].measured) {
        return false;
    }
    struct amount x = sides[0];
    const struct amount y = sides[1];
    int128 p = 0;
    int128 q = 0;
    if (ckd_mul(&p, x.negative ? -x.num : x.num, y.den) ||
        ckd_mul(&q, y.negative ? -y.num : y.num, x.den) ||
        ckd_sub(&x.num, p > q ? p : q, p > q ? q : p) || ckd_mul(&x.den, x.den, y.den)) {
        return false;
    }
    x.decimals = x.decimals > y.decimals ? x.decimals : y.decimals;
    x.negative = false;
    put_amount(w->language, &x, out);
    return true;
}
