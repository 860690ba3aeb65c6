#include "cli/governance/optional_contracts.h"

#include <string.h>

#include "cli/common/profile_options.h"
#include "cli/governance/version_list.h"

enum { DEADLINE_S = 3 }; /* the commands that ask also work without a ledger */

/* A part that only the policy has adds readers, which must remain the user's own choice. */
static uint32_t labelled_parts(const struct optional_parts *parts)
{
    uint32_t set = 0;
    for (size_t i = 0; i < parts->count; i++) {
        const struct optional_part *part = &parts->list[i];
        set |= (uint32_t)(optional_part_has_label(part) && !part->is_policy_only) << i;
    }
    return set;
}

static uint32_t register_part(const struct optional_parts *parts)
{
    uint32_t set = 0;
    for (size_t i = 0; i < parts->count; i++) {
        set |= (uint32_t)(strcmp(parts->list[i].contract, HOLDS_CONTRACT) == 0) << i;
    }
    return set;
}

static err ask(struct session *s, struct template_input *in, uint32_t *ret)
{
    const struct contract_template *t = &in->from;
    struct version_list deployed;
    uint32_t level = 0;
    TRY(session_level(s, &level));
    TRY(version_list_fetch(s, &in->arena, &deployed));
    *ret = 0;
    for (size_t i = 0; i < t->optional.count; i++) {
        if (version_list_find(&deployed, bytes_text(t->optional.list[i].contract)) != NULL &&
            template_level_needed(t, (uint32_t)1 << i) <= level) {
            *ret |= (uint32_t)1 << i;
        }
    }
    return err_ok();
}

uint32_t optional_contracts_available(const struct given *g, struct template_input *in)
{
    const uint32_t labelled = labelled_parts(&in->from.optional);
    uint32_t available = register_part(&in->from.optional);
    struct session s;
    if (labelled == 0 || given_has(g, "offline") || !profile_available(g)) {
        return available & labelled;
    }
    int code = session_open_with(g, (struct session_policy){.deadline_s = DEADLINE_S}, &s);
    if (code == EXIT_DONE) {
        code = session_close(&s, failed(ask(&s, in, &available)) ? EXIT_REFUSED : EXIT_DONE);
    }
    if (code != EXIT_DONE) {
        report_note("the profile's ledger could not be asked for its contracts, so the settings "
                    "are for a new one");
    }
    return available & labelled;
}

err optional_contracts_find_safeguards(struct session *s, struct template_input *in,
                                       struct errtext *reterr)
{
    const struct optional_parts *parts = &in->from.optional;
    uint32_t available = UINT32_MAX;
    if (s != NULL && parts->count > 0) {
        TRY(ask(s, in, &available));
    }
    for (size_t i = 0; i < parts->count; i++) {
        const struct optional_part *part = &parts->list[i];
        const bool is_register = (register_part(parts) >> i & 1) != 0;
        const bool is_needed =
            is_register || (in->from.source.delivered && !optional_part_has_label(part));
        if (is_needed && !part->is_policy_only && (available >> i & 1) != 0) {
            TRY(template_settings_put(
                &in->safeguards,
                setting_of(SETTING_USES, part->contract, part->contract, &in->arena), reterr));
        }
    }
    return err_ok();
}
