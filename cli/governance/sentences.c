#include "cli/governance/sentences.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/governance/pauses.h"
#include "cli/governance/proposals.h"
#include "rules/rules.h"

enum { KEY_SIZE = 128, SENTENCE_BYTES_MAX = 1 << 20 };

static const struct {
    const char *key;
    const char *texts[RULES_LANGUAGES];
} ROWS[] = {
#include "cli/governance/sentence_rows.inc"
};

/* ---- the catalog ---- */

/* The row "council." and this; NULL: there is none. */
__attribute__((format(printf, 2, 3))) static const char *row(const struct reader *r,
                                                             const char *format, ...)
{
    char key[KEY_SIZE];
    va_list args;
    va_start(args, format);
    (void)vsnprintf(key, sizeof key, format, args);
    va_end(args);
    for (size_t i = 0; i < sizeof ROWS / sizeof *ROWS; i++) {
        if (strcmp(ROWS[i].key + strlen("council."), key) == 0) {
            return ROWS[i].texts[r->language];
        }
    }
    return NULL;
}

struct placeholder {
    const char *name, *value;
};

/* `with` ends with a NULL name. NULL if the text is, or if one of its placeholders has no value. */
static const char *fill(const struct reader *r, const char *text, const struct placeholder *with)
{
    SCOPED(buf) out = buf_empty(SENTENCE_BYTES_MAX);
    for (const char *open; text != NULL && (open = strchr(text, '{')) != NULL;) {
        const struct bytes name = bytes_of(open + 1, strcspn(open + 1, "}"));
        const struct placeholder *one = with;
        while (one->name != NULL && !bytes_equal(name, bytes_text(one->name))) {
            one++;
        }
        const char *value = one->value;
        buf_put(&out, text, (size_t)(open - text));
        buf_put_text(&out, value == NULL ? "" : value);
        text = value == NULL ? NULL : open + name.size + 2;
    }
    if (text != NULL) {
        buf_put_text(&out, text);
        text = arena_text(r->arena, buf_bytes(&out));
    }
    return text;
}
#define FILL(r, text, ...) fill(r, text, (const struct placeholder[]){__VA_ARGS__, {NULL, NULL}})

static void add(struct sentences *all, const char *sentence)
{
    require(all->count < SENTENCES_MAX);
    if (sentence != NULL) {
        all->list[all->count++] = sentence;
    }
}

/* ---- actions ---- */

static const char *action_row(const struct proposal_shown *p, const struct reader *r,
                              const char *part)
{
    struct rules_arg arg;
    size_t at = 0;
    bool more = false;
    const char *name = arena_printf(r->arena, "%s.%.*s", part, BYTES_ARG(p->action));
    const char *found = NULL;
    while (found == NULL && !failed(rules_args_next(p->args, &at, &arg, &more)) && more) {
        if (arg.kind == RULES_ARG_INT) {
            found = row(r, "%s.%.*s.%lld", name, BYTES_ARG(arg.name), (long long)arg.number);
        } else if (arg.kind == RULES_ARG_TEXT && arg.bytes.size > 0) {
            found = row(r, "%s.%.*s.%.*s", name, BYTES_ARG(arg.name), BYTES_ARG(arg.bytes));
        }
        if (found == NULL) {
            found = row(r, "%s.%.*s", name, BYTES_ARG(arg.name));
        }
    }
    return found != NULL ? found : row(r, "%s", name);
}

static const char *argument(const struct proposal_shown *p, const struct reader *r,
                            const char *name)
{
    return arena_text(r->arena, proposal_argument(p, name));
}

static const char *number(const struct proposal_shown *p, const struct reader *r, const char *name)
{
    return arena_printf(r->arena, "%lld", (long long)proposal_number(p, name));
}

static const char *action_sentence(const struct proposal_shown *p, const struct reader *r,
                                   const char *part)
{
    const struct proposal_heading deployed = proposal_heading(proposal_argument(p, "text"));
    char grace[PAUSE_GRACE_TEXT_SIZE];
    char unit[32] = "";
    char step[32] = "";
    pause_grace_print(proposal_number(p, "grace"), grace);
    (void)sscanf(argument(p, r, "line"), " measure %31s to %31[0-9.]", unit, step);
    const struct placeholder with[] = {
        {"contract", deployed.contract[0] != '\0' ? deployed.contract : argument(p, r, "contract")},
        {"event", argument(p, r, "event")},
        {"grace", grace},
        {"institution", argument(p, r, "institution")},
        {"name", argument(p, r, "name")},
        {"node", number(p, r, "node")},
        {"party", argument(p, r, "party")},
        {"position", number(p, r, "position")},
        {"setting", row(r, "setting.%s", argument(p, r, "name"))},
        {"step", reader_amount(r, bytes_text(step))},
        {"time", reader_time(r, (uint64_t)proposal_number(p, "time") * NS_PER_S)},
        {"unit", unit},
        {"until", reader_day(r, proposal_argument(p, "until"))},
        {"version", number(p, r, "version")},
        {NULL, NULL},
    };
    return fill(r, action_row(p, r, part), with);
}

const char *sentences_title(const struct proposal_shown *p, const struct reader *r)
{
    return action_sentence(p, r, "do");
}

const char *sentences_host_warning(enum host_warning warning, struct bytes institution,
                                   const struct reader *r)
{
    return FILL(r, row(r, "%s", warning == HOST_WARNING_NEW ? "new_host" : "most_voters"),
                {"institution", arena_text(r->arena, institution)});
}

void sentences_warn(enum host_warning warning, struct bytes institution)
{
    SCOPED(arena) a = arena_empty(SENTENCE_BYTES_MAX);
    const char *text =
        sentences_host_warning(warning, institution, &(struct reader){RULES_ENGLISH, &a});
    report_warning("%s", text + strlen("Warning: "));
}

/* ---- settings ---- */

static const char *days_in_words(const struct reader *r, uint64_t days)
{
    const uint64_t years = days / 365;
    const bool whole = years > 1 && days <= years * 366;
    return FILL(r, row(r, "%s", whole ? "years" : "days"), {"days", reader_number(r, days)},
                {"years", reader_number(r, years)});
}

/* `part` is "to" or "now". The ledger reads "00" as 0, so numbers are compared by value. */
static const char *setting_sentence(const struct reader *r, const char *part, const char *name,
                                    const char *value)
{
    const char *words = value;
    if (value[0] != '\0' && value[strspn(value, "0123456789")] == '\0') {
        const unsigned long long count = strtoull(value, NULL, 10);
        value = arena_printf(r->arena, "%llu", count);
        words = strstr(name, "_days") != NULL ? days_in_words(r, count) : reader_number(r, count);
    }
    const char *text = row(r, "%s.%s.%s", part, name, value);
    if (text == NULL) {
        text = row(r, "%s.%s", part, name);
    }
    if (text == NULL) {
        text = row(r, "%s.%s", part, value);
    }
    return FILL(r, text != NULL ? text : row(r, "%s", part), {"value", words});
}

struct sentences sentences_change(const struct proposal_shown *p, const struct reader *r)
{
    struct sentences all = {.count = 0};
    const char *name = argument(p, r, "name");
    if (bytes_equal(p->action, bytes_text("setting_change"))) {
        add(&all, setting_sentence(r, "to", name, argument(p, r, "value")));
        if (all.count == 0) {
            return all;
        }
    }
    if (p->current_value.size > 0) {
        add(&all, setting_sentence(r, "now", name, arena_text(r->arena, p->current_value)));
    }
    const bool is_new = proposal_heading(proposal_argument(p, "text")).version == 1;
    add(&all, is_new ? row(r, "new_service") : action_sentence(p, r, "then"));
    return all;
}

/* ---- the voting rule ---- */

static void add_votes(struct sentences *all, const struct voting_rule *rule, const struct reader *r)
{
    const char *required = "";
    for (size_t i = 0; i < rule->required_count; i++) {
        required = arena_printf(r->arena, "%s%s%.*s", required, i > 0 ? ", " : "",
                                BYTES_ARG(rule->required[i]));
    }
    add(all, FILL(r, row(r, "rule.%s", rule->required_count > 0 ? "required" : "needed"),
                  {"institutions", required}, {"needed", reader_number(r, rule->needed)},
                  {"counted", reader_number(r, rule->counted)}));
    if (rule->not_counted.size > 0) {
        add(all, FILL(r, row(r, "rule.not_counted"),
                      {"institution", arena_text(r->arena, rule->not_counted)}));
    }
    if (rule->any_veto || rule->veto.size > 0) {
        add(all, FILL(r, row(r, "rule.%s", rule->any_veto ? "any_veto" : "veto"),
                      {"institution", arena_text(r->arena, rule->veto)}));
    }
}

struct sentences sentences_rule(const struct proposal_shown *p, const struct reader *r)
{
    struct sentences all = {.count = 0};
    if (p->ended_height != 0) {
        add(&all, p->vetoed ? row(r, "rule.vetoed") : NULL);
        return all;
    }
    const bool stated = p->rule.needed > 0;
    const uint64_t earliest = stated ? p->rule.earliest_ns : p->from_ns;
    if (stated && p->state == PROPOSAL_STATE_OPEN) {
        add_votes(&all, &p->rule, r);
    }
    if (earliest != 0) {
        add(&all, FILL(r, row(r, "rule.earliest"), {"time", reader_time(r, earliest)}));
    } else if (stated && !p->waiting) {
        add(&all, row(r, "rule.at_once"));
    }
    if (p->waiting) {
        add(&all, FILL(r, row(r, "rule.after"),
                       {"number", arena_printf(r->arena, "%llu", (unsigned long long)p->after)}));
    }
    return all;
}
