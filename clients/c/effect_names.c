#include "clients/c/effect_names.h"

#include <string.h>

#include "clients/c/errors.h"
#include "clients/c/ledger.h"
#include "rules/host/named_effects.h"

static const struct rules_program *find_program(struct effect_names *names,
                                                struct concordat_ledger *ledger,
                                                const struct concordat_record *record,
                                                struct concordat_error **error)
{
    for (size_t i = 0; i < EFFECT_NAMES_CONTRACTS_MAX; i++) {
        const struct law *law = &names->contracts[i];
        const struct rules_facts *facts =
            law->count == 0 ? NULL : rules_program_facts(law->programs[0]);
        if (facts != NULL && (uint64_t)facts->version == record->contract_version &&
            bytes_equal(facts->contract, bytes_text(record->contract))) {
            return law->programs[0];
        }
    }
    struct connection *c = &ledger->connection;
    struct law loaded;
    connection_begin(c, ledger->timeout_ns);
    if (failed(law_load_version(&c->s, record->contract, record->contract_version, &loaded))) {
        connection_fail(c, CONNECTION_READS, error);
        return NULL;
    }
    struct law *slot = &names->contracts[names->next++ % EFFECT_NAMES_CONTRACTS_MAX];
    law_done(slot);
    *slot = loaded;
    return slot->programs[0];
}

const char *effect_names_json(struct effect_names *names, struct concordat_ledger *ledger,
                              const struct concordat_entry *entry, struct concordat_error **error)
{
    const struct rules_program *program = NULL;
    if (entry->end == CONCORDAT_END_ACCEPTED && strcmp(entry->record->contract, "ledger") != 0) {
        program = find_program(names, ledger, entry->record, error);
        if (program == NULL) {
            return NULL;
        }
    }
    buf_done(&names->json);
    buf_init(&names->json, SIZE_MAX / 2); /* the limits of effects and of names bound it */
    rules_named_effects(program, bytes_text(entry->effects), &names->json);
    buf_put_u8(&names->json, 0);
    return (const char *)names->json.data;
}

void effect_names_done(struct effect_names *names)
{
    for (size_t i = 0; i < EFFECT_NAMES_CONTRACTS_MAX; i++) {
        law_done(&names->contracts[i]);
    }
    buf_done(&names->json);
}
