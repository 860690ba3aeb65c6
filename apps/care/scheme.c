#include "apps/care/scheme.h"

#include <stdlib.h>
#include <string.h>

#include "apps/common/up_to_date.h"
#include "base/mem.h"
#include "base/require.h"
#include "cli/common/current_level.h"

/* The table that the care contract reads from each part. */
static const char *const PART_TABLES[SCHEME_PARTS] = {
    [SCHEME_CARE] = "claim",
    [SCHEME_REGISTERS] = "officer",
    [SCHEME_DOCUMENTS] = "agreement",
    [SCHEME_MANDATES] = "attestation",
};

/* A care contract with `close_overpayment` also needs a highest rate for each day, and binds a
 * confirmation to its proposal. */
static const char *const CARE_EVENTS[] = {"recalculate", "set_opening", "refer",
                                          "close_overpayment", NULL};
static const char *const DOCUMENTS_EVENTS[] = {"enter_agreement", NULL};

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
        ret->names[part] = owner_of(law_today(&ret->parts[SCHEME_CARE]), PART_TABLES[part]);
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

static err require_events(struct scheme *scheme, enum scheme_part part, const char *const *events)
{
    struct law *law = NULL;
    TRY(scheme_part(scheme, part, &law));
    const err e = up_to_date_require(law, &(struct contract_needs){.events = events});
    return err_is(e, ERR_DENIED) ? err_wrapf(&law->session->why, e, SCHEME_OUT_OF_DATE) : e;
}

err scheme_require_current(struct scheme *scheme)
{
    /* `care apply` is no remedy for the level. */
    TRY(level_require_current(scheme->parts[SCHEME_CARE].session));
    TRY(require_events(scheme, SCHEME_CARE, CARE_EVENTS));
    return require_events(scheme, SCHEME_DOCUMENTS, DOCUMENTS_EVENTS);
}

void scheme_done(struct scheme *scheme)
{
    for (size_t part = 0; part < SCHEME_PARTS; part++) {
        law_done(&scheme->parts[part]);
        free(scheme->names[part]);
    }
    *scheme = (struct scheme){0};
}
