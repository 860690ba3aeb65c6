#include "rules/explain/placeholders.h"

#include <string.h>

#include "base/limits.h"
#include "rules/explain/explain_words.h"
#include "rules/model/canon.h"
#include "rules/model/json.h"
#include "rules/model/program.h"

enum { MONEY_DECIMALS = 2 };

static size_t skip_digits(struct bytes text, size_t at)
{
    while (at < text.size && text.data[at] >= '0' && text.data[at] <= '9') {
        at++;
    }
    return at;
}

/* Three capitals, as in ISO 4217. */
static bool begins_with_currency(struct bytes unit)
{
    size_t capitals = 0;
    while (capitals < unit.size && unit.data[capitals] >= 'A' && unit.data[capitals] <= 'Z') {
        capitals++;
    }
    return capitals == 3;
}

bool rules_put_short_amount(struct bytes amount, enum rules_language language, struct buf *out)
{
    const size_t sign = bytes_has_prefix(amount, bytes_text("-"));
    const size_t point = skip_digits(amount, sign);
    const bool has_point = point < amount.size && amount.data[point] == '.';
    const size_t end = has_point ? skip_digits(amount, point + 1) : point;
    if (point == sign || end + 1 >= amount.size || amount.data[end] != ' ') {
        return false;
    }
    const struct bytes unit = bytes_of(amount.data + end + 1, amount.size - end - 1);
    const size_t least = begins_with_currency(unit) ? MONEY_DECIMALS : 0;
    size_t decimals = has_point ? end - point - 1 : 0;
    while (decimals > least && amount.data[point + decimals] == '0') {
        decimals--;
    }
    buf_put(out, amount.data, point);
    if (decimals > 0) {
        buf_put_u8(out, language == RULES_ENGLISH ? '.' : ',');
        buf_put(out, amount.data + point + 1, decimals);
    }
    buf_put_u8(out, ' ');
    buf_put_bytes(out, bytes_equal(unit, bytes_text("pct")) ? bytes_text("%") : unit);
    return true;
}

static bool put_term(struct bytes name, rules_term_lookup *lookup, const void *ctx,
                     enum rules_language language, struct buf *out)
{
    struct arena arena;
    struct buf json;
    struct raw value;
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    buf_init(&json, CONTRACT_BYTES_MAX);
    const bool is_known = lookup(ctx, name, &json) && !json.overflow &&
                          json_parse(buf_bytes(&json), &arena, &value) == NULL;
    if (is_known &&
        !(value.kind == RAW_TEXT && rules_put_short_amount(value.as.text, language, out))) {
        explain_put_value(&(struct wording){language, NULL}, &value, out);
    }
    buf_done(&json);
    arena_done(&arena);
    return is_known;
}

/* After a value of 1, puts the singular of the unit of time with which `rest` begins. Returns how
 * many bytes of `rest` that replaces. pages/src/shell/placeholders.ts has the same words. */
static size_t put_singular(struct bytes rest, struct buf *out)
{
    static const char *const UNITS[][2] = {
        {" days", " day"},      {" weeks", " week"},   {" months", " month"},
        {" years", " year"},    {" jours", " jour"},   {" semaines", " semaine"},
        {" ans", " an"},        {" dagen", " dag"},    {" weken", " week"},
        {" maanden", " maand"}, {" Tage", " Tag"},     {" Tagen", " Tag"},
        {" Wochen", " Woche"},  {" Monate", " Monat"}, {" Monaten", " Monat"},
        {" Jahre", " Jahr"},    {" Jahren", " Jahr"},
    };
    for (size_t i = 0; i < sizeof UNITS / sizeof *UNITS; i++) {
        const size_t size = strlen(UNITS[i][0]);
        if (bytes_has_prefix(rest, bytes_text(UNITS[i][0])) &&
            (rest.size == size || rest.data[size] < 'A')) {
            buf_put_text(out, UNITS[i][1]);
            return size;
        }
    }
    return 0;
}

void rules_fill_with(struct bytes text, rules_term_lookup *lookup, const void *ctx,
                     enum rules_language language, struct buf *out)
{
    for (size_t at = 0; at < text.size; at++) {
        const uint8_t *from = text.data + at;
        const uint8_t *close = *from == '{' ? memchr(from, '}', text.size - at) : NULL;
        const size_t start = out->size;
        if (close != NULL &&
            put_term(bytes_of(from + 1, (size_t)(close - from) - 1), lookup, ctx, language, out)) {
            at += (size_t)(close - from);
            if (out->size == start + 1 && out->data[start] == '1') {
                at += put_singular(bytes_of(close + 1, text.size - at - 1), out);
            }
        } else {
            buf_put_u8(out, *from);
        }
    }
}

struct terms_on_day {
    const struct rules_program *program;
    int32_t day;
};

static bool look_up_in_program(const void *ctx, struct bytes name, struct buf *json)
{
    const struct terms_on_day *on = ctx;
    const struct term *t = program_term(on->program, name);
    size_t begun = 0;
    while (t != NULL && t->changes == NULL && begun < t->count &&
           t->values[begun].from <= on->day) {
        begun++;
    }
    if (begun > 0) {
        canon_put_value(json, on->program->env.registry, t->type, t->values[begun - 1].value);
    }
    return begun > 0;
}

void rules_fill(struct bytes text, const struct rules_program *program, int32_t day,
                enum rules_language language, struct buf *out)
{
    const int32_t effective = program->facts.effective;
    const struct terms_on_day on = {program, day > effective ? day : effective};
    rules_fill_with(text, look_up_in_program, &on, language, out);
}

const char *rules_filled(struct bytes text, const struct rules_program *program, int32_t day,
                         enum rules_language language, struct arena *a)
{
    struct buf filled;
    buf_init(&filled, CONTRACT_BYTES_MAX);
    rules_fill(text, program, day, language, &filled);
    const char *kept = arena_text(a, filled.overflow ? text : buf_bytes(&filled));
    buf_done(&filled);
    return kept;
}
