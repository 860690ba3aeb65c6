#include "apps/common/yearly/survey.h"

#include <stdlib.h>

#include "apps/common/retention/hold_events.h"
#include "apps/common/retention/hold_register.h"
#include "base/mem.h"
#include "cli/common/profile_options.h"
#include "rules/host/lookup.h"

struct surveyed *survey_find(const struct survey *survey, const char *name)
{
    for (struct surveyed *c = survey->at; c < survey->at + survey->count; c++) {
        if (strcmp(c->name, name) == 0) {
            return c;
        }
    }
    return NULL;
}

bool survey_reads(const struct surveyed *reader, const struct surveyed *read)
{
    return reader != read && json_object_get(reader->reads, read->name) != NULL;
}

bool survey_works_on(const struct surveyed *c)
{
    return c->is_selected || json_array_size(c->funders) > 0;
}

err survey_load(struct session *s, struct surveyed *c)
{
    return c->law.count > 0 ? err_ok() : law_load(s, c->name, &c->law);
}

/* ---- each contract ---- */

static void add_sources(const struct rules_program *program, json_t *reads)
{
    for (size_t i = 0; i < rules_program_facts(program)->table_count; i++) {
        const struct bytes owner = rules_program_table(program, i)->owner;
        if (!bytes_equal(owner, rules_program_facts(program)->contract)) {
            json_object_setn_new(reads, (const char *)owner.data, owner.size, json_true());
        }
    }
}

static bool has_role(const struct law *law)
{
    json_auto_t *signers = hold_header_signers(law);
    const bool has = json_array_size(signers) > 0;
    return has;
}

/* A party outside the header, such as a review officer, may have a role that only rows show. */
static err check_named(struct surveyed *c)
{
    struct session *s = c->law.session;
    if (!c->has_retention) {
        return err_fail(&s->why, ERR_CONFLICT,
                        "%s has no retention period; for a delivered template, upgrade it with "
                        "`concordat proposal new upgrades --repair`, and for a source of your own, "
                        "see `concordat contract new --add retention`",
                        c->name);
    }
    return has_role(&c->law) || profile_only_party(&s->profile) != NULL
               ? err_ok()
               : err_fail(&s->why, ERR_INVALID, "this profile has the key of no party of %s",
                          c->name);
}

static err examine(struct session *s, const char *const *named, size_t named_count,
                   struct surveyed *c)
{
    arena_reset(&s->arena);
    TRY(survey_load(s, c));
    c->has_retention = retention_is_supported(law_today(&c->law));
    c->is_register = hold_register_is(c->law.programs[0]);
    add_sources(law_today(&c->law), c->reads);
    add_sources(c->law.programs[0], c->reads);
    TRY(retention_count_holds(&c->law, &c->holds));
    c->is_selected = named_count == 0 && c->has_retention && has_role(&c->law);
    for (size_t i = 0; i < named_count; i++) {
        c->is_selected = c->is_selected || strcmp(named[i], c->name) == 0;
    }
    if (c->is_selected && named_count > 0) {
        TRY(check_named(c));
    }
    if ((named_count == 0 || c->is_selected) &&
        rules_program_event_find(law_today(&c->law), bytes_text("close_agreement")) != NULL) {
        TRY(hold_find_placers(&c->law, c->funders)); /* every funder places holds there */
    }
    if (!survey_works_on(c) && c->holds.holds == 0 && !c->holds.is_hidden) {
        law_done(&c->law); /* a ledger may have thousands */
    }
    return err_ok();
}

/* ---- their order ---- */

static void add_indirect_reads(const struct survey *survey)
{
    for (bool has_grown = true; has_grown;) {
        has_grown = false;
        for (const struct surveyed *c = survey->at; c < survey->at + survey->count; c++) {
            const size_t before = json_object_size(c->reads);
            for (const struct surveyed *read = survey->at; read < survey->at + survey->count;
                 read++) {
                if (survey_reads(c, read)) {
                    json_object_update(c->reads, read->reads);
                }
            }
            has_grown = has_grown || json_object_size(c->reads) > before;
        }
    }
}

/* A reader reads all that its source reads, and the source too. */
static int readers_first(const void *left, const void *right)
{
    const struct surveyed *a = left;
    const struct surveyed *b = right;
    const size_t a_reads = json_object_size(a->reads);
    const size_t b_reads = json_object_size(b->reads);
    return a_reads != b_reads ? (a_reads > b_reads ? -1 : 1) : strcmp(a->name, b->name);
}

static bool needs_floors(const struct survey *survey, const struct surveyed *c)
{
    for (const struct surveyed *other = survey->at; other < survey->at + survey->count; other++) {
        if (survey_works_on(other) && (other == c || survey_reads(c, other))) {
            return true;
        }
    }
    return false;
}

err survey_make(struct session *s, const char *const *named, size_t named_count, struct survey *ret)
{
    *ret = (struct survey){.names = json_array()};
    TRY(law_list_names(s, ret->names));
    ret->at = mem_new(json_array_size(ret->names) + 1, sizeof *ret->at);
    while (ret->count < json_array_size(ret->names)) {
        struct surveyed *c = &ret->at[ret->count];
        c->name = json_string_value(json_array_get(ret->names, ret->count++));
        c->reads = json_object();
        c->funders = json_array();
        TRY(examine(s, named, named_count, c));
    }
    for (size_t i = 0; i < named_count; i++) {
        if (survey_find(ret, named[i]) == NULL) {
            return err_fail(&s->why, ERR_INVALID, "the ledger has no contract '%s'", named[i]);
        }
    }
    add_indirect_reads(ret);
    qsort(ret->at, ret->count, sizeof *ret->at, readers_first);
    for (struct surveyed *c = ret->at; c < ret->at + ret->count; c++) {
        if (needs_floors(ret, c)) {
            TRY(survey_load(s, c));
            TRY(floors_read(&c->law, &c->floors));
        }
    }
    return err_ok();
}

void survey_done(struct survey *survey)
{
    for (struct surveyed *c = survey->at; c < survey->at + survey->count; c++) {
        law_done(&c->law);
        json_decref(c->reads);
        json_decref(c->funders);
    }
    free(survey->at);
    json_decref(survey->names);
    *survey = (struct survey){0};
}
