/* What people write from habit, and how a contract says it: added to the message at that token. */
#include "rules/syntax/parse.h"

static bool is_number(const struct token *t)
{
    return t->kind == TOKEN_INT || t->kind == TOKEN_DECIMAL;
}

const char *parse_hint(struct parser *x)
{
    static const struct {
        const char *before, *here; /* "": any token */
        const char *hint;
    } habits[] = {
        {"", "and", "; both of two conditions: &&"},
        {"", "or", "; one of two conditions: ||"},
        {"not", "", "; the opposite of a condition: !"},
        {"<", ">", "; unequal: !="},
        {"", "=", "; equal: =="},
        {"%", "", "; a percentage has a unit: 5 pct"},
    };
    static const struct token none = {0};
    const struct token *here = parse_peek(x);
    const struct token *before = x->at > 0 ? here - 1 : &none;
    if (is_number(before) && token_is(here, ",")) {
        return "; decimals follow a point: 5.00 EUR";
    }
    if (is_number(before) && here->kind == TOKEN_NAME && !token_is(here, "and") &&
        !token_is(here, "or")) {
        return "; behind a number stands its unit, e.g. EUR, kWh, pct";
    }
    for (size_t i = 0; i < sizeof habits / sizeof habits[0]; i++) {
        if ((habits[i].before[0] == '\0' || token_is(before, habits[i].before)) &&
            (habits[i].here[0] == '\0' || token_is(here, habits[i].here))) {
            return habits[i].hint;
        }
    }
    return "";
}
