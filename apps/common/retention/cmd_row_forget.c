/* concordat row forget: removes a contract's closed cases from before its retention floor. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/people/counterparties.h"
#include "apps/common/retention/forget.h"
#include "apps/common/retention/hold_register.h"
#include "apps/common/retention/retention.h"
#include "cli/common/profile_options.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "input/json_access.h"

static const struct option OPTIONS[] = {
    {"as", "PARTY", "signer; default: the profile's party in the contract", false},
    {"dry-run", NULL, "show what would be removed and what stays; submit nothing", false},
    {"force", NULL, "go on although a contract that reads this one retains older cases", false},
    {"holds-checked", NULL, "the unreadable legal holds of such contracts are placed here too",
     false},
    HOLD_REGISTER_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

enum { EXAMPLES_SHOWN = 5 };

struct forgetting {
    const struct given *given;
    struct session session;
    struct law law;
    struct hold_register holds;
    char signer[NAME_BYTES_MAX + 1];
    struct signers keys;
    json_t *tables;
};

static err find_signer(struct forgetting *f)
{
    const struct profile *profile = &f->session.profile;
    const char *named = given_has(f->given, "as") ? given_value(f->given, "as") : profile->party;
    json_auto_t *parties =
        named == NULL ? counterparties_of_header(&f->law) : json_pack("[s]", named);
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(parties); i++) {
        const char *party = json_string_value(json_array_get(parties, i));
        if (named != NULL || profile_key_path(profile, party) != NULL) {
            snprintf(f->signer, sizeof f->signer, "%s", party);
            count++;
        }
    }
    return count == 1 ? err_ok()
                      : err_fail(&f->session.why, ERR_INVALID, "no signer: give --as PARTY");
}

static void print_kept(const json_t *group)
{
    const json_t *examples = json_object_get(group, "examples");
    const json_int_t count = json_get_int(group, "count");
    printf("  kept %lld: %s\n", (long long)count, json_get_text_or_null(group, "reason"));
    for (size_t i = 0; i < json_array_size(examples) && i < EXAMPLES_SHOWN; i++) {
        printf("    %s\n", json_string_value(json_array_get(examples, i)));
    }
    if (count > EXAMPLES_SHOWN) {
        printf("    and %lld more\n", (long long)count - EXAMPLES_SHOWN);
    }
}

static void print_report(const struct forgetting *f, bool dry_run)
{
    long long total = 0;
    show_plain_output();
    printf("%-20s %10s %12s\n", "TABLE", dry_run ? "TO FORGET" : "FORGOTTEN", "NOT EXPIRED");
    JSON_EACH (table, f->tables) {
        const json_t *kept = json_object_get(table, "kept");
        const long long forgotten = json_get_int(table, "forgotten");
        printf("%-20s %10lld %12lld\n", json_get_text_or_null(table, "table"), forgotten,
               (long long)json_get_int(table, "retained"));
        for (size_t k = 0; k < json_array_size(kept); k++) {
            print_kept(json_array_get(kept, k));
        }
        total += forgotten;
    }
    printf("\n%s: %lld %s, among the rows that this profile reads\n", f->law.name, total,
           dry_run ? "would be forgotten" : "forgotten");
    if (dry_run) {
        puts("Nothing was submitted. Where rows depend on each other, a real run may differ.");
    }
}

/* A mistyped name protects nobody. */
static err warn_of_unmatched_holds(const struct law *law)
{
    json_auto_t *held = json_object();
    json_auto_t *texts = json_object();
    int64_t hidden = 0;
    err e = retention_read_holds(law, held, &hidden);
    if (!failed(e) && json_object_size(held) > 0) {
        e = retention_read_texts(law, &(struct text_search){.texts = texts});
    }
    for (void *at = json_object_iter(held); at != NULL && !failed(e);
         at = json_object_iter_next(held, at)) {
        if (json_object_get(texts, json_object_iter_key(at)) == NULL) {
            complain(EXIT_DONE,
                     "warning: %s is under a legal hold, but in no row that this profile reads; "
                     "check the name",
                     json_object_iter_key(at));
        }
    }
    return e;
}

static err forget(struct forgetting *f)
{
    const bool dry_run = given_has(f->given, "dry-run");
    struct retention_floors floors;
    bool has_holds = false;
    TRY(law_load(&f->session, f->given->arguments[0], &f->law));
    TRY(retention_read_floors(&f->law, NULL, &floors));
    TRY(retention_require_floor(&f->law, floors.latest, false));
    TRY(find_signer(f));
    if (!dry_run) {
        TRY(signers_add_party(&f->keys, &f->session.profile, f->signer, &f->session.why));
    }
    TRY(hold_register_find(&f->session, given_value(f->given, "register"), &f->holds));
    TRY(hold_register_has_holds(&f->holds, &has_holds));
    const struct reader_check check = {given_has(f->given, "force") ? NO_DAY : floors.latest,
                                       given_has(f->given, "holds-checked"), has_holds};
    TRY(retention_check_readers(&f->law, &check));
    if (dry_run) {
        TRY(warn_of_unmatched_holds(&f->law));
    }
    const struct forget_request request = {.law = &f->law,
                                           .signer = f->signer,
                                           .keys = dry_run ? NULL : &f->keys,
                                           .floor = floors.latest,
                                           .hold_register = has_holds ? f->holds.name : NULL,
                                           .silent = f->given->json};
    TRY(forget_expired(&request, f->tables));
    if (f->given->json) {
        show_json_line(json_pack("{ss ss sb sO}", "contract", f->law.name, "signer", f->signer,
                                 "dry_run", dry_run, "tables", f->tables));
    } else {
        print_report(f, dry_run);
    }
    return err_ok();
}

static int run(const struct given *g)
{
    struct forgetting f = {.given = g};
    const int code = session_open(g, &f.session);
    if (code != EXIT_DONE) {
        return code;
    }
    f.tables = json_array();
    const err e = forget(&f);
    json_decref(f.tables);
    signers_done(&f.keys);
    hold_register_done(&f.holds);
    law_done(&f.law);
    return session_finish(&f.session, e, EXIT_DONE);
}

const struct command ROW_FORGET = {
    "row forget",
    "CONTRACT",
    1,
    1,
    "Remove closed cases whose retention period is over\n\n"
    "The contract decides: a case goes if it lies before the retention floor, is closed,\n"
    "and has no legal hold. This is irreversible. It is safe to interrupt and run again.",
    OPTIONS,
    "  concordat row forget solar.roq --dry-run\n"
    "  concordat row forget care.pgb --as reviewer.jansen\n",
    run};
