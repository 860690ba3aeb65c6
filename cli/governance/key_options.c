#include "cli/governance/key_options.h"

#include <stdlib.h>

#include "base/clock.h"
#include "cli/common/current_level.h"
#include "cli/governance/govern.h"
#include "rules/rules.h"

enum {
    EXPIRY_DAYS_MAX = 36600,
    INVITATION_DAYS_USUAL = 90, /* a letter that is unused by then is lost or forgotten */
};

/* "30d"; 0 for any other text. */
static uint32_t days_of(const char *text)
{
    char *end = NULL;
    const unsigned long days = text[0] >= '1' && text[0] <= '9' ? strtoul(text, &end, 10) : 0;
    return days > 0 && days <= EXPIRY_DAYS_MAX && strcmp(end, "d") == 0 ? (uint32_t)days : 0;
}

err key_options_expiry(struct session *s, uint32_t default_days, struct key_expiry *ret)
{
    const char *text = given_value(s->given, "expires");
    const uint32_t days = text == NULL ? default_days : days_of(text);
    const struct clock clock = clock_system();
    const struct civil_time now = {.seconds = (int64_t)(clock_wall_ns(&clock) / NS_PER_S)};
    struct civil_zone zone;
    struct civil_time end = {0};
    int32_t day = 0;
    *ret = (struct key_expiry){.seconds = 0};
    if (text == NULL && days == 0) {
        return err_ok();
    }
    TRY(level_require_current(s));
    TRY(govern_zone(s, &zone));
    bool valid;
    if (days > 0) {
        valid = civil_time_day(now, zone, &day) == NUM_OK &&
                civil_day_midnight(day + (int32_t)days + 1, zone, &end) == NUM_OK;
    } else {
        valid = !failed(govern_date(s, "expires", true, &end.seconds));
    }
    if (valid && end.seconds <= now.seconds) {
        return err_fail(&s->why, ERR_INVALID, "--expires: %s is in the past", text);
    }
    if (!valid || end.seconds > now.seconds + (EXPIRY_DAYS_MAX + 2) * INT64_C(86400) ||
        civil_time_day((struct civil_time){.seconds = end.seconds - 1}, zone, &day) != NUM_OK) {
        return err_fail(&s->why, ERR_INVALID,
                        "--expires: give days from today (30d), a last day (YYYY-MM-DD) or a time "
                        "(YYYY-MM-DDThh:mm:ssZ), within the next hundred years");
    }
    ret->seconds = end.seconds;
    civil_day_print(day, ret->last_day);
    return err_ok();
}

void key_options_warn_of_long_invitation(const struct session *s, const struct key_expiry *expiry)
{
    const struct clock clock = clock_system();
    const int64_t days = (expiry->seconds - (int64_t)(clock_wall_ns(&clock) / NS_PER_S)) / 86400;
    if (given_has(s->given, "expires") && days > INVITATION_DAYS_USUAL) {
        report_warning(
            "--expires: whoever finds an unused code can sign up until %s, which is "
            "%lld days from now; if that is a mistake, end it with `concordat key revoke`",
            expiry->last_day, (long long)days);
    }
}

err key_options_read(struct session *s, struct key_attributes *ret)
{
    const char *purpose = given_value(s->given, "purpose");
    const char *label = given_value(s->given, "label");
    struct key_expiry expiry;
    TRY(key_options_expiry(s, 0, &expiry));
    *ret = (struct key_attributes){key_purpose_parse(bytes_text(purpose == NULL ? "" : purpose)),
                                   key_label_parse(bytes_text(label == NULL ? "" : label)),
                                   expiry.seconds};
    if (purpose != NULL && ret->purpose == KEY_PURPOSE_NONE) {
        return err_fail(&s->why, ERR_INVALID, "--purpose is " KEY_PURPOSES_TEXT);
    }
    if (label != NULL && ret->label == 0) {
        return err_fail(&s->why, ERR_INVALID,
                        "--label is " KEY_LABELS_TEXT "; it stays on the ledger, so it is no name");
    }
    if (ret->purpose == KEY_PURPOSE_INVITATION && ret->expires_s == 0) {
        return err_fail(&s->why, ERR_INVALID, "--purpose invitation needs --expires");
    }
    if (ret->purpose == KEY_PURPOSE_INVITATION) {
        key_options_warn_of_long_invitation(s, &expiry);
    }
    return key_attributes_any(ret) ? level_require_current(s) : err_ok();
}

void key_options_put(const struct key_attributes *a, struct buf *args)
{
    if (a->purpose != KEY_PURPOSE_NONE) {
        rules_args_put_text(args, "purpose", bytes_text(key_purpose_name(a->purpose)));
    }
    if (a->label != 0) {
        rules_args_put_text(args, "label", bytes_text(key_label_name(a->label)));
    }
    if (a->expires_s != 0) {
        rules_args_put_int(args, "expires", a->expires_s);
    }
}
