/* concordat retention holds, lift: list and lift the profile's legal holds. */
#include "apps/common/commands.h"

#include <stdio.h>
#include <string.h>

#include "apps/common/retention/hold_events.h"
#include "apps/common/retention/hold_list.h"
#include "apps/common/retention/hold_register.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "input/json_access.h"

static int run_with_holds(const struct given *g, err (*work)(struct session *s, json_t *holds))
{
    struct session s;
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    json_auto_t *holds = json_array();
    err e = hold_list_all(&s, given_value(g, "register"), holds);
    e = failed(e) ? e : work(&s, holds);
    return session_finish(&s, e, EXIT_DONE);
}

/* ---- holds ---- */

static void print_hold(const json_t *hold)
{
    const json_t *inquiries = json_object_get(hold, "inquiries");
    printf("%-24s %-20s %-24s %.10s%s%s\n", json_get_text(hold, "who"),
           json_get_text(hold, "contract"), json_get_text(hold, "by"), json_get_text(hold, "since"),
           json_get_text(hold, "grounds")[0] == '\0' ? "" : " ", json_get_text(hold, "grounds"));
    JSON_EACH (inquiry, inquiries) {
        printf("  %s knows of it; questions: %lld, the last on %.10s\n",
               json_get_text(inquiry, "by"), (long long)json_get_int(inquiry, "times"),
               json_get_text(inquiry, "last"));
    }
}

static err list(struct session *s, json_t *holds)
{
    if (s->given->json) {
        show_json_line(json_pack("{sO}", "holds", holds));
        return err_ok();
    }
    if (json_array_size(holds) == 0) {
        puts("This profile has no legal holds.");
        return err_ok();
    }
    show_plain_output();
    printf("%-24s %-20s %-24s %-10s %s\n", "PERSON", "CONTRACT", "BY", "SINCE", "GROUNDS");
    for (size_t i = 0; i < json_array_size(holds); i++) {
        print_hold(json_array_get(holds, i));
    }
    return err_ok();
}

static int run_holds(const struct given *g)
{
    return run_with_holds(g, list);
}

static const struct option HOLDS_OPTIONS[] = {
    HOLD_REGISTER_OPTION, SESSION_OPTIONS, {NULL, NULL, NULL, false}};

const struct command RETENTION_HOLDS = {
    "retention holds",
    "",
    0,
    0,
    "List your legal holds\n\n"
    "Lists those that the profile can lift, in the register and in the contracts, and\n"
    "the archivists who have learned of one by asking whether her files may go.",
    HOLDS_OPTIONS,
    "  concordat retention holds\n"
    "  concordat retention holds --json\n",
    run_holds};

/* ---- lift ---- */

static err lift_one(struct session *s, const json_t *hold)
{
    struct law law;
    TRY(law_load(s, json_get_text(hold, "contract"), &law));
    const err e = hold_event_submit(
        json_get_bool(hold, "register")
            ? (struct hold_event){&law, json_get_text(hold, "signer"), "lift",
                                  json_pack("{ss}", "who", json_get_text(hold, "who"))}
            : hold_event_for(&law, "lift_hold", hold),
        NULL);
    law_done(&law);
    return e;
}

/* The list has the register last, so that no hold counts as shared after the register's is gone.
 * One `lift` there ends the holds of all the signer's roles. */
static err lift_each(struct session *s, const json_t *holds, json_t *lifted)
{
    const char *who = s->given->arguments[0];
    const char *named = given_value(s->given, "as");
    JSON_EACH (hold, holds) {
        json_t *item = json_pack("{ss ss}", "contract", json_get_text(hold, "contract"), "by",
                                 json_get_text(hold, "by"));
        if (strcmp(json_get_text(hold, "who"), who) != 0 || json_array_has(lifted, item) ||
            (named != NULL && strcmp(json_get_text(hold, "signer"), named) != 0)) {
            json_decref(item);
            continue;
        }
        json_array_append_new(lifted, item);
        TRY(lift_one(s, hold));
        if (!s->given->json) {
            printf("lifted the hold of %s on %s in %s\n", json_get_text(hold, "by"), who,
                   json_get_text(hold, "contract"));
        }
    }
    return json_array_size(lifted) > 0
               ? err_ok()
               : err_fail(&s->why, ERR_DENIED,
                          "%s has no hold on %s; `concordat retention holds` lists yours",
                          named == NULL ? "this profile" : named, who);
}

static err lift(struct session *s, json_t *holds)
{
    json_auto_t *lifted = json_array();
    const err e = lift_each(s, holds, lifted);
    if (!failed(e) && s->given->json) {
        show_json_line(json_pack("{ss sO}", "who", s->given->arguments[0], "lifted", lifted));
    }
    return e;
}

static int run_lift(const struct given *g)
{
    return run_with_holds(g, lift);
}

static const struct option LIFT_OPTIONS[] = {
    {"as", "PARTY", "lift only this party's holds; default: all of the profile", false},
    HOLD_REGISTER_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

const struct command RETENTION_LIFT = {
    "retention lift",
    "PARTY",
    1,
    1,
    "Lift your legal holds on a person\n\n"
    "Lifts them in the register and in every contract. Holds of other custodians stay.\n"
    "Without one, the next yearly run deletes what has expired.",
    LIFT_OPTIONS,
    "  concordat retention lift lea.martin\n",
    run_lift};
