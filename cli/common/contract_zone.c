#include "cli/common/contract_zone.h"

#include "rules/model/span.h"

struct civil_zone contract_zone(const struct rules_program *p)
{
    struct civil_zone zone = {0};
    for (const struct token *t = p->tokens; t->kind != TOKEN_END; t++) {
        /* A zone is a call's last argument; elsewhere "GB" or "Portugal" is ordinary text. */
        if (t->kind == TOKEN_STRING && !t->silent && token_is(t + 1, ")") &&
            civil_zone_parse(t->text, &zone) == NUM_OK) {
            break;
        }
    }
    return zone;
}
