/* These messages are frozen at feature level 2: the ledger records them for rejected contracts. */
#include "rules/syntax/diagnostics.h"

#include <stdio.h>
#include <string.h>

#include "rules/syntax/parse.h"

static uint8_t small(uint8_t c)
{
    return c >= 'A' && c <= 'Z' ? (uint8_t)(c + 'a' - 'A') : c;
}

static bool same_letters(struct bytes word, const char *text)
{
    size_t i = 0;
    while (i < word.size && text[i] != '\0' && small(word.data[i]) == small((uint8_t)text[i])) {
        i++;
    }
    return i == word.size && text[i] == '\0';
}

const char *reword_unit(const struct rules_registry *registry, struct bytes word)
{
    /* The unit, then what people call it. mWh is not MWh, so that one has no other spelling. */
    static const char *const NAMES[][10] = {
        {"EUR", "euro", "euros", "€"},
        {"kWh", "kwu", "kilowatthours"},
        {"h", "hr", "hrs", "hour", "hours", "heure", "heures", "uur", "stunden", "std"},
        {"min", "mn", "mins", "minute", "minutes", "minuten"},
        {"pct", "%", "percent", "pourcent", "procent", "prozent"},
        {"kg", "kilo", "kilos"},
        {"g", "gr", "gram", "grams", "gramm", "grammes"},
    };
    struct unit unit;
    const char *found = NULL;
    for (size_t i = 0; i < sizeof NAMES / sizeof *NAMES; i++) {
        for (size_t k = 0; k < sizeof *NAMES / sizeof **NAMES && NAMES[i][k] != NULL; k++) {
            found = same_letters(word, NAMES[i][k]) ? NAMES[i][0] : found;
        }
    }
    found = word.size == 3 && word.data[0] == 'M' && same_letters(word, "MWh") ? "MWh" : found;
    for (size_t i = 0; i < registry->base_count; i++) {
        found = same_letters(word, registry->bases[i]) ? registry->bases[i] : found;
    }
    return found != NULL && unit_find(registry, bytes_text(found), &unit) ? found : NULL;
}

static bool is_number(const struct token *t)
{
    return t->kind == TOKEN_INT || t->kind == TOKEN_DECIMAL;
}

static bool is_unit(const struct compile *c, const struct token *t)
{
    struct unit unit;
    return t->kind == TOKEN_NAME && unit_find(c->env->registry, t->text, &unit);
}

static bool begins(const struct compile *c, const char *words)
{
    return strncmp(c->diag->message, words, strlen(words)) == 0;
}

/* A word where a unit belongs. Unless it is much like one, only where nothing else could stand. */
static bool reword_as_unit(struct compile *c, const struct token *t, bool certain)
{
    const char *meant = reword_unit(c->env->registry, t->text);
    char *message = c->diag->message;
    const size_t room = sizeof c->diag->message;
    if (t->kind != TOKEN_NAME || is_unit(c, t) || lex_reserved(false, t->text) ||
        token_is(t, "and") || token_is(t, "or")) {
        return false;
    }
    if (meant != NULL) {
        (void)snprintf(message, room, "'%.*s' is not a unit; %s?", BYTES_ARG(t->text), meant);
    } else if (same_letters(t->text, "ct") || same_letters(t->text, "cent") ||
               same_letters(t->text, "cents") || same_letters(t->text, "centimes")) {
        (void)snprintf(message, room, "'%.*s' is not a unit; 12 cents are written 0.12 EUR",
                       BYTES_ARG(t->text));
    } else if (same_letters(t->text, "days") || same_letters(t->text, "months")) {
        (void)snprintf(message, room,
                       "'%.*s' is not a unit; days are counted by add_days(d, 30), "
                       "months by add_months",
                       BYTES_ARG(t->text));
    } else if (certain) {
        (void)snprintf(message, room, "'%.*s' is not a unit, as EUR, kWh, h and pct are",
                       BYTES_ARG(t->text));
    } else {
        return false;
    }
    c->diag->cause = RULES_CAUSE_OTHER;
    return true;
}

static bool touches(const struct token *a, const struct token *b)
{
    return a->offset + a->size == b->offset;
}

static void add_hint(struct compile *c, uint32_t token)
{
    const struct token *t = &c->tokens[token];
    struct parser x = {.c = c, .p = c->program, .at = token};
    const size_t size = strlen(c->diag->message);
    const size_t room = sizeof c->diag->message - size;
    const bool comma = token >= 2 && t->kind == TOKEN_INT && token_is(t - 1, ",") &&
                       t[-2].kind == TOKEN_INT && touches(t - 2, t - 1) && touches(t - 1, t);
    if (comma) {
        (void)snprintf(c->diag->message + size, room, "; decimals follow a point: %.*s.%.*s",
                       BYTES_ARG(t[-2].text), BYTES_ARG(t->text));
    } else if (begins(c, "')' is expected") || begins(c, "'{' is expected here, before the st")) {
        (void)snprintf(c->diag->message + size, room, "%s", parse_hint(&x));
    }
}

uint32_t reword_message(struct compile *c, uint32_t token)
{
    const struct token *t = &c->tokens[token];
    if (token < 2 || t->kind == TOKEN_END) {
        return token;
    }
    if (begins(c, "a decimal number needs a unit")) {
        return t[1].line == t->line && reword_as_unit(c, t + 1, true) ? token + 1 : token;
    }
    const bool behind_number = is_number(t - 1) && t[-1].line == t->line;
    const bool closing = begins(c, "')' is") || begins(c, "',' is") || begins(c, "'}' is");
    const bool below = token_is(t - 1, "/") && is_unit(c, t - 2) && begins(c, "there is no");
    const bool declared = token_is(t - 1, "measure") || begins(c, "there is no type");
    if ((behind_number || below || declared) && reword_as_unit(c, t, behind_number && closing)) {
        return token;
    }
    /* EUR/kwh as a type or measure: the slash was not taken */
    if (token_is(t, "/") && is_unit(c, t - 1) && reword_as_unit(c, t + 1, false)) {
        return token + 1;
    }
    if (strchr(c->diag->message, ';') == NULL) {
        add_hint(c, token);
    }
    return token;
}
