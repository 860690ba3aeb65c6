#include "apps/common/directory/office_term.h"

#include "input/figures.h"
#include "rules/host/lookup.h"
#include "rules/model/program.h"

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

static int32_t role_resumed(const struct law *law, struct bytes role, const char *holder,
                            const char *other)
{
    int32_t since = NO_DAY;
    bool is_interrupted = false;
    for (const struct rules_program *p = law_today(law); p != NULL;
         p = version_until(law, rules_program_facts(p)->effective)) {
        const struct bytes in_office = rules_party_in_role(p, role);
        if (!bytes_equal(in_office, bytes_text(holder))) {
            is_interrupted |= since != NO_DAY && bytes_equal(in_office, bytes_text(other));
        } else if (is_interrupted) {
            return since;
        } else {
            since = rules_program_facts(p)->effective;
        }
    }
    return NO_DAY;
}

int32_t office_term_resumed(const struct law *law, const char *party, const char *holder,
                            const char *other)
{
    const struct rules_program *today = law_today(law);
    int32_t latest = NO_DAY;
    for (size_t i = 0; i < today->party_count; i++) {
        if (bytes_equal(today->parties[i]->text, bytes_text(party))) {
            const int32_t day = role_resumed(law, today->parties[i]->name, holder, other);
            if (day > latest) {
                latest = day;
            }
        }
    }
    return latest;
}
