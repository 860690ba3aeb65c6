#include "rules/syntax/remedies.h"

#include <stdio.h>
#include <string.h>

#include "rules/syntax/confusables.h"

static bool says(const struct compile *c, const char *words)
{
    return strstr(c->diag->message, words) != NULL;
}

static const char *syntax_remedy(const struct compile *c, const struct token *t)
{
    if (says(c, "'dated' is expected") && (token_is(t, "or") || token_is(t, "||"))) {
        return "an event has no choice of signers: write 'signed by anyone as NAME', and require "
               "that NAME is one of them";
    }
    if (token_is(t, "+") && t[-1].kind == TOKEN_STRING && token_is(t - 2, "else")) {
        return "a reason is a fixed text, without values; `concordat request explain` shows them";
    }
    if (token_is(t, "?") && token_is(t - 1, "?")) {
        return "there is no '?\?' in a contract; write has(x) ? x : DEFAULT";
    }
    return NULL;
}

void remedy_at_token(struct compile *c, uint32_t token)
{
    const struct token *t = &c->tokens[token];
    if (token < 2) {
        return;
    }
    const char *remedy = syntax_remedy(c, t);
    if (remedy != NULL) {
        (void)snprintf(c->diag->message, sizeof c->diag->message, "%s", remedy);
    } else if (token_is(t - 1, "measure") && t->kind == TOKEN_NAME &&
               says(c, "a unit of this ledger")) {
        (void)snprintf(c->diag->message, sizeof c->diag->message,
                       "%.*s is not a measure of this ledger; a vote on the action measure_add "
                       "adds a currency, m2, m3, km, GJ or kW; commands know the ledger's with "
                       "--ledger or --registry FILE",
                       BYTES_ARG(t->text));
    }
}

void remedy_update_fmt_hint(struct compile *c)
{
    char *hint = strstr(c->diag->message, FMT_HINT);
    if (hint != NULL) {
        (void)snprintf(hint, sizeof c->diag->message - (size_t)(hint - c->diag->message),
                       "; concordat contract fmt --write FILE fixes it");
    }
}
