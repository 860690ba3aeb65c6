/* Puts the registers of people lists and of legal holds into a new ledger's genesis, so that no
 * application runs without them. */
#include "apps/common/directory/registry.h"
#include "apps/common/retention/hold_seats.h"
#include "cli/applications/parts.h"
#include "cli/genesis/genesis_file.h"
#include "clients/core/contract_fetch.h"

static const struct register_template {
    const char *template, *contract;
    const char *role; /* all others fall back to it */
} REGISTERS[] = {
    {"directory", REGISTRY_CONTRACT, "trustee"},
    {"holds", HOLDS_CONTRACT, "custodian_1"},
};

/* The founders may bring their own version, with other parties. */
static bool has_contract(const struct genesis *genesis, const char *name,
                         const struct rules_registry *registry)
{
    bool found = false;
    for (uint32_t i = 0; i < genesis->contract_count && !found; i++) {
        struct rules_program *program =
            law_compile_deployed(genesis->contracts[i], registry, &(struct rules_diag){0});
        found = program != NULL &&
                bytes_equal(rules_program_facts(program)->contract, bytes_text(name));
        rules_program_free(program);
    }
    return found;
}

static err append(struct genesis *genesis, const struct template_source *source, struct arena *a,
                  struct errtext *reterr)
{
    const uint32_t count = genesis->contract_count;
    if (count == GENESIS_CONTRACTS_MAX) {
        return err_fail(reterr, ERR_LIMIT,
                        "a genesis has at most %d contracts, with the two registers; deploy some "
                        "of yours later",
                        GENESIS_CONTRACTS_MAX);
    }
    struct bytes *contracts = arena_new(a, count + 1, sizeof *contracts);
    for (uint32_t i = 0; i < count; i++) {
        contracts[i] = genesis->contracts[i];
    }
    contracts[count] = arena_copy(a, source->text);
    genesis->policies[count] = arena_copy(a, source->policy);
    genesis->contracts = contracts;
    genesis->contract_count++;
    return err_ok();
}

/* No office has a party yet, so the institution of the first node holds the role. */
static err add_register(const struct register_template *r, struct template_input *in,
                        struct genesis *genesis, struct arena *a, struct errtext *reterr)
{
    if (has_contract(genesis, r->contract, in->registry)) {
        return err_ok();
    }
    const char *party = arena_printf(a, "ledger.%s", arena_text(a, genesis->nodes[0].institution));
    TRY(template_settings_put(&in->settings, setting_of(SETTING_NAME, "", r->contract, a), reterr));
    TRY(template_settings_put(&in->settings, setting_of(SETTING_PARTY, r->role, party, a), reterr));
    struct template_build built;
    err e = template_build(&in->from, &in->settings, bytes_text(""), &in->env, &built, reterr);
    e = failed(e) ? e : append(genesis, &built.output.source, a, reterr);
    template_close(&built.compiled);
    return e;
}

err founding_add_registers(const struct given *g, struct genesis *genesis, struct arena *a,
                           struct errtext *reterr)
{
    if (genesis->node_count == 0) { /* it is refused when it is made */
        return err_ok();
    }
    for (size_t i = 0; i < sizeof REGISTERS / sizeof *REGISTERS; i++) {
        struct template_input in;
        err e = template_input_open_named(g, NULL, REGISTERS[i].template, NULL, &in, reterr);
        e = failed(e) ? e : add_register(&REGISTERS[i], &in, genesis, a, reterr);
        template_input_close(&in);
        TRY(e);
    }
    return err_ok();
}
