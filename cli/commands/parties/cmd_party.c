/* concordat party add, key add, key revoke: who may sign, registered by an officer. */
#include "cli/commands/commands.h"

#include <string.h>

#include "cli/common/applications.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "cli/governance/key_options.h"
#include "rules/rules.h"

static const struct option OPTIONS[] = {
    {"key", "FILE", "the party's public key: a .pub file or \"ed25519:...\"", false},
    {"as", "OFFICER",
     "signer: an officer in the profile (ville.anna) or an institution\n"
     "(ville)",
     false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static const struct option ADD_OPTIONS[] = {
    {"key", "FILE", "the party's public key: a .pub file or \"ed25519:...\"", false},
    {"as", "OFFICER",
     "signer: an officer in the profile (ville.anna) or an institution\n"
     "(ville)",
     false},
    {"purpose", "PURPOSE",
     KEY_PURPOSES_TEXT "; with one, the party\n"
                       "changes its own keys (feature level 4)",
     false},
    {"label", "DEVICE", KEY_LABELS_TEXT, false},
    EXPIRES_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* Only a signature with another key proves that the institution keeps one that works. */
static err revoke_governance_key(struct session *s, const uint8_t *key, const struct buf *args,
                                 int *ret_code)
{
    const char *party = s->given->arguments[0];
    const struct event event = {.contract = bytes_text("ledger"),
                                .action = bytes_text("key_revoke"),
                                .args = buf_bytes(args)};
    struct signers signers = {.count = 0};
    struct body body;
    uint8_t own[SIGN_PUBLIC_SIZE];
    TRY(signers_add_party(&signers, &s->profile, party, &s->why));
    sign_key_public(signers.list[0].key, own);
    govern_body(&s->profile, &event, party, &body);
    const err e = memcmp(own, key, sizeof own) != 0
                      ? govern_submit(s, &body, &signers, ret_code)
                      : err_fail(&s->why, ERR_DENIED,
                                 "this key of %s would sign its own revocation, which could leave "
                                 "none that works; add the next one first, and put it into the "
                                 "profile",
                                 party);
    signers_done(&signers);
    return e;
}

static bool is_own_governance_party(struct session *s)
{
    const char *signer = govern_party(&s->profile, given_value(s->given, "as"));
    return strcmp(signer, s->given->arguments[0]) == 0 &&
           strchr(signer + strlen("ledger."), '.') == NULL;
}

static int run_action(const struct given *g, const char *action)
{
    struct session s;
    uint8_t key[SIGN_PUBLIC_SIZE];
    struct buf args;
    const char *from = given_value(g, "key");
    if (given_value(g, "as") == NULL || from == NULL) {
        return complain(EXIT_USAGE, "%s needs --key FILE.pub and --as OFFICER", g->command->name);
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    buf_init(&args, ARGS_BYTES_MAX);
    const bool revokes = strcmp(action, "key_revoke") == 0;
    err e = (revokes ? govern_public_key : govern_new_key)(from, key, &s.why);
    struct key_attributes attributes = {.expires_s = 0};
    if (!failed(e) && !revokes) {
        e = key_options_read(&s, &attributes);
    }
    if (!failed(e)) {
        rules_args_put_text(&args, "party", bytes_text(g->arguments[0]));
        rules_args_put_octets(&args, "key", bytes_of(key, sizeof key));
        key_options_put(&attributes, &args);
        e = revokes && is_own_governance_party(&s) ? revoke_governance_key(&s, key, &args, &code)
                                                   : govern_act(&s, action, &args, &code);
    }
    buf_done(&args);
    return failed(e) ? session_fail(&s, e) : session_close(&s, code);
}

static int run_party_add(const struct given *g)
{
    return run_action(g, "party_add");
}

static int run_key_add(const struct given *g)
{
    return run_action(g, "key_add");
}

static int run_key_revoke(const struct given *g)
{
    return run_action(g, "key_revoke");
}

static int run_party_close(const struct given *g)
{
    struct session s;
    struct buf args;
    if (given_value(g, "as") == NULL) {
        return complain(EXIT_USAGE, "party close needs --as OFFICER");
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    buf_init_in(&args, &s.profile.arena, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "party", bytes_text(g->arguments[0]));
    const err e = govern_act(&s, "party_close", &args, &code);
    if (!failed(e) && code == EXIT_DONE && applications_of(g) != NULL &&
        failed(applications_of(g)->warn_of_balances(&s, g->arguments[0]))) {
        report_warning("her balances could not be checked: %s", s.why.text);
    }
    return failed(e) ? session_fail(&s, e) : session_close(&s, code);
}

static const struct option CLOSE_OPTIONS[] = {
    {"as", "OFFICER", "signer: an officer of the party's institution (ville.anna)", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

const struct command PARTY_CLOSE = {
    "party close",
    "PARTY",
    1,
    1,
    "Revoke all keys of a party, so that pruning deletes it\n\n"
    "Pay out her balances first; it warns of those that you may read. When this day is\n"
    "pruned, the party and its keys are deleted, and the name can never be registered\n"
    "again. Until then, `key add` undoes it. Rows and accounts that name her stay.\n"
    "Requires feature level 4.",
    CLOSE_OPTIONS,
    "  concordat party close lea.martin --as ville.officer\n",
    run_party_close};

const struct command PARTY_ADD = {
    "party add",
    "PARTY",
    1,
    1,
    "Register a party and its key\n\n"
    "The party belongs to the signing officer's institution. The name\n"
    "ledger.INSTITUTION.NAME creates an officer; this must be signed by the\n"
    "institution itself and requires feature level 2.",
    ADD_OPTIONS,
    "  concordat party add meters.south --key meters.key.pub --as ville.anna\n"
    "  concordat party add ledger.ville.eva --key eva.key.pub --as ville\n",
    run_party_add};

const struct command KEY_ADD = {
    "key add",
    "PARTY",
    1,
    1,
    "Register an additional key for a party\n\n"
    "With --purpose, it also accepts a key that the party already has without one.",
    ADD_OPTIONS,
    "  concordat key add enedis --key new.pub --as energie.officer\n"
    "  concordat key add auditor.roux --key roux.pub --expires 90d --as ville.anna\n",
    run_key_add};

const struct command KEY_REVOKE = {
    "key revoke",
    "PARTY",
    1,
    1,
    "Revoke a party's key, effective from the next block\n\n"
    "The revocation of a governance key must be signed with another one, which proves\n"
    "that the institution keeps a key that works.",
    OPTIONS,
    "  concordat key revoke enedis --key old.key.pub --as energie.officer\n",
    run_key_revoke};
