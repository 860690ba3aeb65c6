#include "apps/common/directory/office_term.h"

#include "rules/host/lookup.h"
#include "rules/model/program.h"

static bool has_todays_roles(const struct law *law, const struct rules_program *version,
                             const char *party)
{
    const struct rules_program *today = law_today(law);
    for (size_t i = 0; i < today->party_count; i++) {
        const struct bytes holder = rules_party_in_role(version, today->parties[i]->name);
        if (bytes_equal(today->parties[i]->text, bytes_text(party)) && holder.size > 0 &&
            !bytes_equal(holder, bytes_text(party))) {
            return false;
        }
    }
    return true;
}

/* The loaded version that was in force on the eve of a day, or NULL. */
static const struct rules_program *version_until(const struct law *law, int32_t day)
{
    const struct rules_program *found = NULL;
    for (size_t i = 0; i < law->count; i++) {
        const struct rules_facts *one = rules_program_facts(law->programs[i]);
        const struct rules_facts *best = found == NULL ? NULL : rules_program_facts(found);
        if (one->effective < day &&
            (best == NULL || one->effective > best->effective ||
             (one->effective == best->effective && one->version > best->version))) {
            found = law->programs[i];
        }
    }
    return found;
}

struct office_term office_term_find(const struct law *law, const char *party)
{
    bool is_present_term = true;
    struct office_term term = {0};
    for (const struct rules_program *p = law_today(law); p != NULL;
         p = version_until(law, rules_program_facts(p)->effective)) {
        const bool is_hers = has_todays_roles(law, p, party);
        is_present_term &= is_hers;
        if (is_present_term) {
            term.since = rules_program_facts(p)->effective;
        } else if (is_hers && rules_declares_party(p, bytes_text(party))) {
            term.has_returned = true;
        }
    }
    return term;
}
