/* What `contract new` does about the register of legal holds. */
#include "apps/common/retention/hold_seats.h"

#include <string.h>

#include "apps/common/retention/floors.h"
#include "apps/common/retention/hold_register.h"
#include "apps/common/retention/retention.h"
#include "crypto/keyfile.h"
#include "rules/host/lookup.h"

struct offer {
    const struct given *given;
    struct session *session;
    const struct rules_program *contract;
    const char *path;
    struct template_input in; /* the template `holds` */
};

/* Whoever writes a contract's bank files keeps its people list. A new array. */
static json_t *list_owners(const struct rules_program *contract, const json_t *deciders)
{
    const struct bytes payer = rules_party_in_role(contract, bytes_text("payer"));
    if (rules_program_event_find(contract, bytes_text("bank_order")) == NULL) {
        return json_array();
    }
    return payer.size > 0 ? json_pack("[s%]", payer.data, payer.size)
                          : json_pack("[O*]", json_array_get(deciders, 0));
}

static err write_version(struct offer *o, const struct template_source *source, size_t number)
{
    struct errtext *why = &o->session->why;
    struct arena *a = &o->in.arena;
    const char *stem = arena_printf(a, "%.*s-holds%s", (int)(strrchr(o->path, '.') - o->path),
                                    o->path, number == 1 ? "" : arena_printf(a, "-%zu", number));
    const char *rules = arena_printf(a, "%s.rules", stem);
    const char *policy = arena_printf(a, "%s.access", stem);
    TRY(template_check_overwrite(o->given, rules, source->text, a, why));
    TRY(template_check_overwrite(o->given, policy, source->policy, a, why));
    TRY(keyfile_write_public(policy, source->policy, why));
    TRY(keyfile_write_public(rules, source->text, why));
    report_note("%s gives its parties their roles in %s. Propose it too: concordat proposal new "
                "contract %s",
                rules, source->name, rules);
    return err_ok();
}

static err write_versions(struct offer *o, struct hold_seats_plan plan)
{
    struct bytes previous = plan.previous;
    size_t number = 1;
    for (const struct upgrade_step *step = plan.first; step != NULL; step = step->next) {
        struct template_build built;
        err e = template_build(&o->in.from, &step->settings, previous, &o->in.env, &built,
                               &o->session->why);
        e = failed(e) ? e : write_version(o, &built.output.source, number++);
        template_close(&built.compiled);
        TRY(e);
        previous = built.output.source.text;
    }
    return err_ok();
}

static err offer_seats(struct offer *o, const char *hold_register)
{
    struct session *s = o->session;
    struct version_list deployed;
    struct hold_seats_plan plan;
    TRY(template_input_open_named(o->given, s, "holds", NULL, &o->in, &s->why));
    TRY(version_list_fetch(s, &o->in.arena, &deployed));
    json_auto_t *deciders = floors_deciders_in(o->contract);
    json_auto_t *owners = list_owners(o->contract, deciders);
    json_auto_t *warnings = json_array();
    const err e =
        hold_seats_plan(version_list_find(&deployed, bytes_text(hold_register)),
                        (struct hold_seats_wanted){deciders, owners}, &o->in, warnings, &plan);
    for (size_t i = 0; i < json_array_size(warnings); i++) {
        report_warning("%s", json_string_value(json_array_get(warnings, i)));
    }
    TRY(e);
    return write_versions(o, plan);
}

static err offer_if_read(struct offer *o, const struct hold_register *r)
{
    if (!retention_reads(o->contract, r->name)) {
        report_error("%s does not read %s, so legal holds would not count in it; repeat this with "
                     "--uses " HOLDS_CONTRACT "=%s --force",
                     o->path, r->name, r->name);
        return err_ok();
    }
    const err e = offer_seats(o, r->name);
    template_input_close(&o->in);
    return e;
}

void hold_seats_offer(const struct given *g, struct session *s,
                      const struct rules_program *contract, const char *path)
{
    struct offer offer = {.given = g, .session = s, .contract = contract, .path = path};
    struct hold_register r;
    if (!retention_is_supported(contract)) {
        return;
    }
    err e = hold_register_find(s, NULL, &r);
    e = failed(e) || !r.found ? e : offer_if_read(&offer, &r);
    hold_register_done(&r);
    if (failed(e)) {
        report_error("check its parties' roles in the register of holds: %s", s->why.text);
    }
}
