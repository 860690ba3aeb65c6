#include "apps/care/scheme.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"

static const struct {
    const char *table; /* which the care contract reads from it */
    const char *template;
} PARTS[SCHEME_PARTS] = {
    [SCHEME_CARE] = {"claim", "care"},
    [SCHEME_REGISTERS] = {"officer", "care-office"},
    [SCHEME_DOCUMENTS] = {"agreement", "documents"},
    [SCHEME_MANDATES] = {"attestation", "mandates"},
};

/* The contract that has the table's rows, for the caller to free; NULL if it is not declared. */
static char *owner_of(const struct rules_program *p, const char *table)
{
    for (size_t i = 0; i < rules_program_facts(p)->table_count; i++) {
        const struct bytes owner = rules_program_table(p, i)->owner;
        if (bytes_equal(rules_program_table(p, i)->name, bytes_text(table))) {
            char *name = mem_resize(NULL, owner.size + 1, 1);
            memcpy(name, owner.data, owner.size);
            name[owner.size] = '\0';
            return name;
        }
    }
    return NULL;
}

err scheme_load(struct session *s, const char *care, struct scheme *ret)
{
    *ret = (struct scheme){0};
    TRY(law_load(s, care, &ret->parts[SCHEME_CARE]));
    for (size_t part = 0; part < SCHEME_PARTS; part++) {
        ret->names[part] = owner_of(law_today(&ret->parts[SCHEME_CARE]), PARTS[part].table);
        if (ret->names[part] == NULL ||
            (part == SCHEME_CARE && strcmp(ret->names[part], care) != 0)) {
            return err_fail(&s->why, ERR_INVALID,
                            "%s is not a care contract; name the one that has the budgets and "
                            "claims, from `concordat contract list`",
                            care);
        }
    }
    return err_ok();
}

err scheme_part(struct scheme *scheme, enum scheme_part part, struct law **ret)
{
    require(scheme->parts[SCHEME_CARE].count > 0);
    *ret = &scheme->parts[part];
    if ((*ret)->count == 0) {
        TRY(law_load(scheme->parts[SCHEME_CARE].session, scheme->names[part], *ret));
    }
    return err_ok();
}

err scheme_require_event(struct scheme *scheme, enum scheme_part part, const char *event)
{
    struct law *law = NULL;
    TRY(scheme_part(scheme, part, &law));
    if (rules_program_event_find(law_today(law), bytes_text(event)) == NULL) {
        return err_fail(&law->session->why, ERR_INVALID,
                        "today's version of %s has no event %s; upgrade the scheme with `concordat "
                        "care apply`, or this contract with `concordat proposal new upgrades %s`",
                        law->name, event, PARTS[part].template);
    }
    return err_ok();
}

void scheme_done(struct scheme *scheme)
{
    for (size_t part = 0; part < SCHEME_PARTS; part++) {
        law_done(&scheme->parts[part]);
        free(scheme->names[part]);
    }
    *scheme = (struct scheme){0};
}
