#include "cli/template/upgrade.h"

#include "base/require.h"
#include "cli/template/header.h"
#include "cli/template/values.h"
#include "rules/model/program.h"

struct planner {
    const struct contract_template *t;
    const struct version_history *history;
    const struct upgrade_request *request;
    struct template_settings changes; /* checked */
    int32_t from;
    bool forced; /* a new date gets a version even without a change */
    struct errtext *why;
};

/* What a deployed version was rendered from. */
struct origin {
    struct template_settings settings; /* for the new template */
    struct template_settings values;   /* all that its source has */
    bool same_template;
};

/* ---- dates ---- */

const struct deployed_version *version_in_force(const struct version_history *h, size_t count,
                                                int32_t day)
{
    const struct deployed_version *found = NULL;
    for (const struct deployed_version *v = h->versions; v < h->versions + count; v++) {
        if (v->effective <= day && (found == NULL || v->effective >= found->effective)) {
            found = v;
        }
    }
    return found;
}

int32_t version_next_date(const struct version_history *h, int32_t day)
{
    int32_t next = INT32_MAX;
    for (const struct deployed_version *v = h->versions; v < h->versions + h->count; v++) {
        if (v->effective > day && v->effective < next) {
            next = v->effective;
        }
    }
    return next;
}

static bool follows_newer(const struct version_history *h, const struct deployed_version *v)
{
    for (const struct deployed_version *newer = v + 1; newer < h->versions + h->count; newer++) {
        if (newer->effective < v->effective) {
            return true;
        }
    }
    return false;
}

/* The first version from a day up to the horizon that follows a newer one. */
static const struct deployed_version *first_unfinished(const struct version_history *h, int32_t day)
{
    for (; day <= h->today + UPGRADE_HORIZON_DAYS; day = version_next_date(h, day)) {
        const struct deployed_version *v = version_in_force(h, h->count, day);
        if (v != NULL && follows_newer(h, v)) {
            return v;
        }
    }
    return NULL;
}

const struct deployed_version *version_history_unfinished(const struct version_history *history)
{
    return first_unfinished(history, history->today);
}

/* ---- settings ---- */

/* NULL before the term's first date. */
static const char *value_on(const struct template_setting *s, int32_t day)
{
    const char *text = NULL;
    for (size_t i = 0; i < s->count && s->values[i].from <= day; i++) {
        text = s->values[i].text;
    }
    return text;
}

static bool same_text(const char *a, const char *b)
{
    return a != NULL && b != NULL && strcmp(a, b) == 0;
}

/* Puts the old values before the new ones. A new version can read a term at an earlier date, for
 * example to correct an invoice. */
static err keep_history(const struct template_setting *old, int32_t effective, struct arena *a,
                        struct template_setting *s, struct errtext *reterr)
{
    struct setting_value *values = arena_new(a, old->count + s->count, sizeof *values);
    const int32_t start = s->values[0].from > effective ? s->values[0].from : effective;
    size_t count = 0;
    for (; count < old->count && old->values[count].from < start; count++) {
        values[count] = old->values[count];
    }
    for (size_t i = 0; i < s->count; i++) {
        const struct setting_value v = s->values[i];
        const bool superseded = i + 1 < s->count && s->values[i + 1].from <= start;
        if (v.from < start && (v.from != SETTING_UNDATED || superseded) &&
            !same_text(v.text, value_on(old, v.from))) {
            return setting_refuse(s, reterr,
                                  "'%s' would change the time before the effective date; the "
                                  "values so far are %s",
                                  setting_dated(v.text, v.from, a), setting_display(old, a));
        }
        if (!superseded && (count == 0 || !same_text(v.text, values[count - 1].text))) {
            values[count++] = (struct setting_value){v.text, v.from < start ? start : v.from};
        }
    }
    s->values = values;
    s->count = count;
    return err_ok();
}

/* Whether a role has its party only because it was omitted. It must then move with its stand-in, or
 * a replaced party would keep it. */
static bool follows_stand_in(const struct contract_template *old,
                             const struct template_setting *had, const struct template_setting *d)
{
    return had != NULL && same_text(had->stand_in, d->stand_in) &&
           same_text(had->values[0].text,
                     template_settings_text(&old->defaults, SETTING_PARTY, had->stand_in));
}

err template_inherit_settings(const struct contract_template *t,
                              const struct contract_template *old,
                              const struct template_settings *recorded,
                              struct template_settings *ret, struct errtext *reterr)
{
    for (size_t i = 0; i < t->defaults.count; i++) {
        const struct template_setting *d = &t->defaults.list[i];
        const struct template_setting *set = template_settings_find(recorded, d->kind, d->name);
        const struct template_setting *had =
            template_settings_find(&old->defaults, d->kind, d->name);
        const bool became_optional = had != NULL && d->is_optional && !had->is_optional;
        const bool differs =
            had != NULL && !setting_equal(had, d) && !follows_stand_in(old, had, d);
        if (set != NULL || became_optional || differs) {
            struct template_setting kept = set != NULL ? *set : *had;
            kept.line = 0;
            TRY(template_settings_put(ret, kept, reterr));
        }
    }
    return err_ok();
}

/* Whether a version lacks a term whose default would change what that version did. */
static bool predates(const struct origin *origin, const struct template_setting *preset)
{
    return preset->upgraded != NULL &&
           template_settings_find(&origin->values, preset->kind, preset->name) == NULL;
}

/* Gives such terms the template's value for upgrades. It is an ordinary setting from then on, so
 * the header records it, and later upgrades keep it. */
static err add_upgrade_values(const struct planner *p, struct origin *origin)
{
    for (size_t i = 0; i < p->t->defaults.count; i++) {
        const struct template_setting *preset = &p->t->defaults.list[i];
        if (predates(origin, preset)) {
            TRY(template_settings_put(
                &origin->settings,
                setting_of(preset->kind, preset->name, preset->upgraded, p->t->arena), p->why));
        }
    }
    return err_ok();
}

static err read_origin(const struct planner *p, const struct deployed_version *v,
                       struct origin *ret)
{
    const struct contract_template *t = p->t;
    struct template_source source = {.name = "previous"};
    struct template_header header;
    struct contract_template old = {0};
    *ret = (struct origin){.same_template = false};
    TRY(p->history->source(p->history->ctx, v->number, &source.text, p->why));
    if (!template_header_read(source.text, t->arena, &header) || header.edited) {
        return err_fail(p->why, ERR_INVALID,
                        "version %lld was written or edited by hand, and rendering would discard "
                        "that; upgrade it with `proposal new contract`",
                        (long long)v->number);
    }
    if (strcmp(header.name, t->source.name) == 0 && header.version > t->program->facts.version) {
        return err_fail(p->why, ERR_INVALID, "version %lld has a newer template (%s version %lld)",
                        (long long)v->number, header.name, (long long)header.version);
    }
    err e = template_open(&source, p->request->env, t->arena, &old, p->why);
    e = failed(e) ? e
                  : template_inherit_settings(t, &old, &header.settings, &ret->settings, p->why);
    ret->values = old.defaults;
    ret->same_template = strcmp(header.hash, template_identity(&t->source, t->arena)) == 0;
    template_close(&old);
    return failed(e) ? e : add_upgrade_values(p, ret);
}

/* The same for a version that is only compared. If it is not from this template, it has none. */
static err read_origin_if_any(const struct planner *p, const struct deployed_version *v,
                              struct origin *ret, bool *ret_found)
{
    const err e = read_origin(p, v, ret);
    *ret_found = !failed(e);
    return err_is(e, ERR_INVALID) ? err_ok() : e;
}

static const struct template_setting *or_default(const struct template_settings *settings,
                                                 const struct template_setting *preset)
{
    const struct template_setting *s = template_settings_find(settings, preset->kind, preset->name);
    return s != NULL ? s : preset;
}

/* An optional contract has no default: it is read only if the settings name it. Nor has a role
 * with a stand-in. */
static bool goes_without(const struct template_settings *settings,
                         const struct template_setting *preset)
{
    return (preset->is_optional || preset->stand_in != NULL) &&
           template_settings_find(settings, preset->kind, preset->name) == NULL;
}

static bool differ_in(const struct template_settings *a, const struct template_settings *b,
                      const struct template_setting *preset)
{
    return preset->kind != SETTING_EFFECTIVE &&
           (goes_without(a, preset) != goes_without(b, preset) ||
            !setting_equal(or_default(a, preset), or_default(b, preset)));
}

static bool is_rendered_from(const struct planner *p, const struct origin *origin,
                             const struct template_settings *settings)
{
    bool same = origin->same_template;
    for (size_t i = 0; same && i < p->t->defaults.count; i++) {
        same = !differ_in(&origin->settings, settings, &p->t->defaults.list[i]);
    }
    return same;
}

static err apply_changes(const struct planner *p, const struct origin *base,
                         struct template_settings *settings)
{
    for (size_t i = 0; i < p->changes.count; i++) {
        struct template_setting s = p->changes.list[i];
        const struct template_setting *had = template_settings_find(settings, s.kind, s.name);
        if (had == NULL) {
            had = template_settings_find(&base->values, s.kind, s.name);
        }
        if (s.kind == SETTING_TERM && had != NULL) {
            TRY(keep_history(had, p->from, p->t->arena, &s, p->why));
        }
        TRY(template_settings_put(settings, s, p->why));
    }
    const struct template_settings *safeguards = p->request->safeguards;
    return safeguards == NULL ? err_ok() : template_settings_complete(settings, safeguards, p->why);
}

/* ---- pending versions ---- */

/* The version that preceded `v` in time when `v` was deployed. */
static err read_predecessor(const struct planner *p, const struct deployed_version *v,
                            struct origin *ret, bool *ret_found)
{
    const struct deployed_version *before =
        version_in_force(p->history, (size_t)(v - p->history->versions), v->effective - 1);
    *ret_found = false;
    return before == NULL ? err_ok() : read_origin_if_any(p, before, ret, ret_found);
}

/* Adds what has changed before a pending version's date since it was deployed. Without this, a
 * second upgrade would silently end an unfinished one on that date. */
static err catch_up(const struct planner *p, const struct deployed_version *pending,
                    const struct upgrade_step *previous, struct template_settings *settings)
{
    const struct version_history *h = p->history;
    struct origin then;
    struct origin now;
    bool found = false;
    TRY(read_predecessor(p, pending, &then, &found));
    if (found && previous == NULL) {
        TRY(read_origin(p, version_in_force(h, h->count, pending->effective - 1), &now));
    }
    const struct template_settings *latest = previous == NULL ? &now.settings : &previous->settings;
    for (size_t i = 0; found && i < p->t->defaults.count; i++) {
        const struct template_setting *preset = &p->t->defaults.list[i];
        if (differ_in(&then.settings, latest, preset) && !goes_without(latest, preset)) {
            TRY(template_settings_put(settings, *or_default(latest, preset), p->why));
        }
    }
    return err_ok();
}

static err note_overridden(const struct planner *p, const struct deployed_version *pending,
                           const struct template_settings *voted, struct upgrade_step *step)
{
    struct origin before;
    bool found = false;
    TRY(read_predecessor(p, pending, &before, &found));
    for (size_t i = 0; found && i < p->t->defaults.count; i++) {
        const struct template_setting *preset = &p->t->defaults.list[i];
        if (differ_in(voted, &before.settings, preset) &&
            differ_in(voted, &step->settings, preset)) {
            step->overridden = arena_printf(p->t->arena, "%s%s%s", step->overridden,
                                            step->overridden[0] == '\0' ? "" : ", ",
                                            setting_key(preset, p->t->arena));
        }
    }
    return err_ok();
}

/* ---- the plan ---- */

static void note_withheld(const struct planner *p, const struct origin *base,
                          struct upgrade_step *step)
{
    struct arena *a = p->t->arena;
    for (size_t i = 0; i < p->t->defaults.count; i++) {
        const struct template_setting *preset = &p->t->defaults.list[i];
        if (predates(base, preset) &&
            template_settings_find(&p->changes, preset->kind, preset->name) == NULL) {
            struct withheld_default *w = arena_new(a, 1, sizeof *w);
            *w = (struct withheld_default){step->withheld, preset};
            step->withheld = w;
        }
    }
}

/* The version whose settings a step on this day continues. */
static const struct deployed_version *base_of(const struct planner *p, int32_t day)
{
    const struct version_history *h = p->history;
    const int32_t kept_until = p->from > h->today ? p->from - 1 : h->today;
    const int32_t on = p->request->drop_pending && day > kept_until ? kept_until : day;
    const struct deployed_version *base = version_in_force(h, h->count, on);
    return base != NULL ? base : version_in_force(h, h->count, version_next_date(h, on));
}

/* Fills in the step of a day. *ret_needed is false if the ledger already has its equivalent. */
static err plan_step(const struct planner *p, const struct upgrade_step *previous,
                     struct upgrade_step *step, bool *ret_needed)
{
    const struct version_history *h = p->history;
    const int32_t day = step->effective;
    const struct deployed_version *base = base_of(p, day);
    const struct deployed_version *held = version_in_force(h, h->count, day);
    struct origin origin;
    TRY(read_origin(p, base, &origin));
    step->based_on = base->number;
    step->settings = origin.settings;
    note_withheld(p, &origin, step);
    if (base->effective > h->today && follows_newer(h, base)) {
        TRY(catch_up(p, base, previous, &step->settings));
    }
    if (day >= p->from) {
        TRY(apply_changes(p, &origin, &step->settings));
    }
    bool known = held != NULL;
    if (known && held != base) {
        TRY(read_origin_if_any(p, held, &origin, &known));
    }
    const bool replaces = held != NULL && held->effective == day;
    if (known && replaces && day > h->today) {
        TRY(note_overridden(p, held, &origin.settings, step));
    }
    *ret_needed = previous != NULL || !known || !is_rendered_from(p, &origin, &step->settings) ||
                  (replaces ? follows_newer(h, held) : p->forced);
    struct arena *a = p->t->arena;
    return template_settings_put(&step->settings,
                                 setting_of(SETTING_EFFECTIVE, "", setting_day(day, a), a), p->why);
}

/* A replaced party must not regain her role, however distant the date. */
static bool names_party(const struct template_settings *changes)
{
    for (size_t i = 0; i < changes->count; i++) {
        if (changes->list[i].kind == SETTING_PARTY) {
            return true;
        }
    }
    return false;
}

static err plan_steps(const struct planner *p, struct upgrade_step **ret)
{
    const struct version_history *h = p->history;
    const struct deployed_version *unfinished = first_unfinished(h, version_next_date(h, h->today));
    const int32_t horizon = (p->from > h->today ? p->from : h->today) + UPGRADE_HORIZON_DAYS;
    const int32_t last =
        p->request->drop_pending || names_party(&p->changes) ? INT32_MAX - 1 : horizon;
    const struct upgrade_step *previous = NULL;
    int32_t day =
        unfinished != NULL && unfinished->effective < p->from ? unfinished->effective : p->from;
    for (size_t count = 0; day <= last; count++) {
        if (count == UPGRADE_STEPS_MAX) {
            return err_fail(
                p->why, ERR_LIMIT,
                "effective: more than %d versions would be replaced; choose a later day",
                UPGRADE_STEPS_MAX);
        }
        struct upgrade_step *step = arena_new(p->t->arena, 1, sizeof *step);
        bool needed = false;
        step->effective = day;
        step->overridden = "";
        step->withheld = NULL;
        TRY(plan_step(p, previous, step, &needed));
        if (needed) {
            previous = *ret = step;
            ret = &step->next;
        }
        const int32_t next = version_next_date(h, day);
        day = day < p->from && p->from < next ? p->from : next;
    }
    return err_ok();
}

/* Whether `b` has the value of `a` on each date of `a` before a day. */
static bool agrees_before(const struct template_setting *a, const struct template_setting *b,
                          int32_t day)
{
    bool same = true;
    for (size_t i = 0; same && i < a->count && a->values[i].from < day; i++) {
        same = same_text(a->values[i].text, value_on(b, a->values[i].from));
    }
    return same;
}

/* Amounts that were settled with a term must stay reproducible. */
static err check_past_terms(const struct planner *p, const struct origin *current,
                            const struct template_settings *changed)
{
    const int32_t today = p->history->today;
    for (const struct template_setting *s = changed->list; s < changed->list + changed->count;
         s++) {
        const struct template_setting *value =
            template_settings_find(&current->values, s->kind, s->name);
        if (s->kind != SETTING_TERM || value == NULL) {
            continue;
        }
        const struct template_setting *had = or_default(&current->settings, value);
        if (!agrees_before(had, s, today) || !agrees_before(s, had, today)) {
            return setting_refuse(s, p->why,
                                  "a repair cannot change past values, which are %s; leave the "
                                  "term out, or write 'VALUE from %s'",
                                  setting_display(had, p->t->arena),
                                  setting_day(today, p->t->arena));
        }
    }
    return err_ok();
}

/* For a plan that starts at or before the beginning of the current version. */
static err check_repair(const struct planner *p, const struct deployed_version *current,
                        struct upgrade_plan *plan)
{
    struct origin origin;
    TRY(read_origin(p, current, &origin));
    struct template_settings changed = origin.settings;
    TRY(apply_changes(p, &origin, &changed));
    if (p->request->repair) {
        return check_past_terms(p, &origin, &changed);
    }
    if (is_rendered_from(p, &origin, &changed) && !p->request->even_unchanged) {
        *plan = (struct upgrade_plan){.repairable = true};
        return err_ok();
    }
    return err_fail(p->why, ERR_INVALID,
                    "effective: must be after %s, when version %lld began; --repair also replaces "
                    "versions that have begun",
                    setting_day(current->effective, p->t->arena), (long long)current->number);
}

static err find_first_day(struct planner *p)
{
    const struct version_history *h = p->history;
    const char *given = template_settings_text(&p->changes, SETTING_EFFECTIVE, "");
    const int32_t earliest = version_next_date(h, INT32_MIN);
    const bool dropped = p->request->drop_pending && earliest > h->today;
    if (given == NULL || !rules_day_parse(bytes_text(given), &p->from)) {
        return err_fail(p->why, ERR_INVALID, "effective: an upgrade needs its first day");
    }
    if (h->partial && (p->from < earliest || (p->from == earliest && dropped))) {
        return err_fail(
            p->why, ERR_INVALID,
            "effective: must be after %s, because earlier days need the ledger's versions; "
            "use a profile, and give the latest deployed version as --replaces",
            setting_day(earliest, p->t->arena));
    }
    if (p->from < earliest && !dropped) { /* an upgrade does not make a contract begin earlier */
        p->from = earliest;
    }
    return err_ok();
}

err template_upgrade_plan(const struct contract_template *t, const struct version_history *history,
                          const struct upgrade_request *request, struct upgrade_plan *ret,
                          struct errtext *reterr)
{
    struct planner p = {.t = t, .history = history, .request = request, .why = reterr};
    require(history->count > 0);
    *ret = (struct upgrade_plan){.first = NULL};
    TRY(template_check_settings(t, request->changes, &p.changes, reterr));
    TRY(find_first_day(&p));
    TRY(plan_steps(&p, &ret->first));
    const struct deployed_version *current =
        version_in_force(history, history->count, history->today);
    p.forced = ret->first == NULL && request->even_unchanged;
    if (p.forced) {
        TRY(plan_steps(&p, &ret->first));
    }
    if (p.forced && ret->first == NULL) {
        return err_fail(
            reterr, ERR_INVALID,
            "effective: must be after %s, since the version of that day already has these settings",
            setting_day(p.from, t->arena));
    }
    if (ret->first == NULL || current == NULL || ret->first->effective > current->effective) {
        return err_ok();
    }
    return check_repair(&p, current, ret);
}
