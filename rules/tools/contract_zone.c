#include "rules/tools/contract_zone.h"

#include "rules/model/span.h"

struct bytes contract_zone_name(const struct rules_program *p)
{
    struct civil_zone zone;
    for (const struct token *t = p->tokens; t->kind != TOKEN_END; t++) {
        /* A zone is a call's last argument; elsewhere "GB" or "Portugal" is ordinary text. */
        if (t->kind == TOKEN_STRING && !t->silent && token_is(t + 1, ")") &&
            civil_zone_parse(t->text, &zone) == NUM_OK) {
            return t->text;
        }
    }
    return bytes_text("");
}

struct civil_zone contract_zone(const struct rules_program *p)
{
    struct civil_zone zone;
    return civil_zone_parse(contract_zone_name(p), &zone) == NUM_OK ? zone : (struct civil_zone){0};
}
