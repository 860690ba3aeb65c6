#include "apps/ballot/election/roles.h"

#include <time.h>

#include "apps/ballot/format/code.h"
#include "apps/ballot/format/options.h"
#include "apps/formats/text/locale.h"
#include "base/name.h"
#include "cli/common/findings_report.h"
#include "input/json_access.h"
#include "input/plain_text.h"
#include "proto/persons.h"
#include "rules/host/lookup.h"
#include "rules/tools/contract_zone.h"

#define ID_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789-_"

enum { TURNOUT_MIN = 5, DATE_SIZE = 10, LOCAL_TIME_SIZE = 16 };

/* RFC 3339, or a time in the contract's zone that its clocks show exactly once. */
static bool parse_time(struct election *e, const char *text, struct civil_time *ret)
{
    if (strlen(text) != LOCAL_TIME_SIZE || strchr(" T", text[DATE_SIZE]) == NULL) {
        return civil_time_parse(bytes_text(text), ret) == NUM_OK;
    }
    const char *full = arena_printf(&e->arena, "%.10sT%s:00Z", text, text + DATE_SIZE + 1);
    return civil_time_parse(bytes_text(full), ret) == NUM_OK &&
           zone_instant(contract_zone(e->law.programs[0]), ret->seconds, &ret->seconds) ==
               ZONE_ONCE;
}

static err set_time(struct election *e, const char *name, const char *given, json_t *args)
{
    struct civil_time moment = {.seconds = time(NULL)};
    char text[CIVIL_TIME_TEXT_MAX];
    if (given != NULL &&
        (!parse_time(e, given, &moment) || moment.seconds < 0 || !civil_time_valid(moment))) {
        return err_fail(e->why, ERR_INVALID,
                        "--%s %s: expected an unambiguous time, such as '2027-06-30 20:00' or "
                        "2027-06-30T20:00:00+02:00",
                        name, given);
    }
    moment.nanos = 0;
    civil_time_print(moment, text);
    json_set_text(args, name, text);
    return err_ok();
}

static json_t *values_json(const struct option_values *values)
{
    json_t *all = json_array();
    for (size_t i = 0; i < values->count; i++) {
        json_array_append_new(all, json_string(values->items[i]));
    }
    return all;
}

static bool set_numbers(const struct election_options *settings, json_t *args)
{
    const uint64_t options = json_array_size(json_object_get(args, "options"));
    uint64_t seats = 1;
    uint64_t least = 0;
    uint64_t votes = 1;
    uint64_t turnout = TURNOUT_MIN;
    if (!option_number(settings->seats, "seats", 1, options, &seats)) {
        return false;
    }
    uint64_t most = settings->budget != NULL ? options : seats;
    if (!option_number(settings->max, "max", 1, options, &most) ||
        !option_number(settings->min, "min", 0, most, &least) ||
        !option_number(settings->min_votes, "min-votes", 0, ELECTION_VOTERS_MAX, &votes) ||
        !option_number(settings->min_turnout, "min-turnout", TURNOUT_MIN, ELECTION_VOTERS_MAX,
                       &turnout)) {
        return false;
    }
    json_object_update_missing_new(args, json_pack("{sI sI sI sI sI}", "budget", (json_int_t)seats,
                                                   "least", (json_int_t)least, "most",
                                                   (json_int_t)most, "min_votes", (json_int_t)votes,
                                                   "min_turnout", (json_int_t)turnout));
    return true;
}

static err check_usage(struct election *e)
{
    const struct election_options *settings = e->settings;
    if (settings->title == NULL || settings->closes == NULL || settings->boxes.count == 0 ||
        settings->trustees.count < 3) {
        return err_fail(e->why, ERR_INVALID,
                        "give --title, --closes, at least three --trustee and at least one --box");
    }
    if (settings->budget != NULL && settings->seats != NULL) {
        return err_fail(e->why, ERR_INVALID, "give either --budget or --seats");
    }
    TRY(election_check_decimal(e));
    if (e->id[0] == '\0' || e->id[strspn(e->id, ID_CHARACTERS)] != '\0') {
        return err_fail(e->why, ERR_INVALID, "'%s': an election's name has only a-z, 0-9, - and _",
                        e->id);
    }
    return err_ok();
}

static err check_costs(struct election *e, const json_t *args)
{
    const json_t *options = json_object_get(args, "options");
    JSON_EACH (option, options) {
        if (row_integer(option, "cost") > row_integer(args, "budget")) {
            return err_fail(e->why, ERR_INVALID,
                            "'%s' costs more than the whole budget, so it cannot win; correct its "
                            "cost or --budget, or delete its row",
                            plain_text(&e->arena, row_string(option, "name")));
        }
    }
    return err_ok();
}

/* A clerk may not list the keys of other institutions' parties, but she may ask whether a name is
 * in use. One that is not, and has no role in the contract, is certainly not registered. */
static err check_parties(struct election *e, const char *role, const struct option_values *given)
{
    struct session *s = e->s;
    for (size_t i = 0; i < given->count; i++) {
        struct bytes name = bytes_text(given->items[i]);
        const struct check_names_request q = {bytes_text(e->contract), bytes_text("create"), &name,
                                              1};
        struct check_names_reply *reply = NULL;
        struct bytes answer;
        if (rules_declares_party(law_today(&e->law), name) || !name_party_valid(name)) {
            continue;
        }
        check_names_request_encode(&q, &s->request);
        TRY(session_ask(s, METHOD_CHECK_NAMES, &answer));
        TRY(check_names_reply_decode(answer, &s->arena, &reply, e->why));
        if (reply->taken_count == 0) {
            return err_fail(e->why, ERR_INVALID,
                            "the %s %s is not a registered party; check the spelling, or have its "
                            "institution register it",
                            role, given->items[i]);
        }
    }
    return err_ok();
}

err clerk_create(struct election *e)
{
    const struct election_options *settings = e->settings;
    const struct ballot_sheet sheet = {.path = settings->file,
                                       .budget = settings->budget,
                                       .decimal = settings->decimal,
                                       .further = further_column_answers(&settings->further)};
    struct findings findings = {0};
    json_t *existing = NULL;
    char uuid[] = BALLOT_UUID_PATTERN;
    TRY(check_usage(e));
    json_t *args = election_own(e, ballot_options_read(&sheet, &findings));
    if (!findings_report(&findings) || !set_numbers(settings, args)) {
        return err_fail(e->why, ERR_INVALID, "no election was created");
    }
    TRY(election_sign_in(e, "clerk"));
    TRY(set_time(e, "opens", settings->opens, args));
    TRY(set_time(e, "closes", settings->closes, args));
    TRY(election_rows(e, "election", NULL, &existing));
    if (json_array_size(existing) > 0) {
        return err_fail(e->why, ERR_EXISTS, "the election %s exists and cannot be changed", e->id);
    }
    if (json_object_get(args, "full_names") != NULL) {
        TRY(election_require_version_2(e, "names of more than 200 bytes"));
    }
    TRY(check_costs(e, args));
    TRY(check_parties(e, "trustee", &settings->trustees));
    TRY(check_parties(e, "box", &settings->boxes));
    ballot_code_fill(uuid);
    json_object_update_new(
        args, json_pack("{ss ss ss sb sI so so}", "uuid", uuid, "title", settings->title, "rule",
                        settings->rule != NULL ? settings->rule : "skip", "meeting",
                        settings->meeting, "start", (json_int_t)e->ledger_size, "trustees",
                        values_json(&settings->trustees), "boxes", values_json(&settings->boxes)));
    return election_submit(e, "create", json_incref(args));
}
