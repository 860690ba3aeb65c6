/* concordat party register-invitations: what a gateway's registrar does for a manager. It holds an
 * officer's key and is not confined, so it opens no people list; `directory check-listed` has run
 * before it. */
#include "apps/common/commands.h"

#include <stdio.h>
#include <string.h>

#include "apps/common/letters/invitation_key.h"
#include "apps/common/letters/invitation_scope.h"
#include "base/name.h"
#include "base/require.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "input/json_access.h"

enum { LIMIT_MAX = 1000000 };

static const struct option OPTIONS[] = {
    {"as", "OFFICER", "signer: an officer in the profile", false},
    {"party", "PARTY", "whom to invite", true},
    {"key", "KEY", "public key of the code, one for each --party and in their order", true},
    {"grant", "RULE", "an item of the gateway's setting `invitations`", true},
    {"except", "PARTY", "never invite this party", true},
    {"limit", "N", "register at most so many invitations", false},
    {"dry-run", NULL, "only show each party's state; needs no --key", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

enum state {
    STATE_NEW,       /* not registered */
    STATE_INVITED,   /* she has a valid code, and never had another kind of key */
    STATE_EXPIRED,   /* the same without a valid code */
    STATE_SIGNED_UP, /* she has or had another key */
    STATE_OUTSIDE,   /* of the granted names */
    STATE_ROLE,
    STATE_TAKEN, /* the ledger has rejected the name, which is another institution's or closed */
    STATE_LIMIT,
};

static const char *const STATE_NAMES[] = {
    [STATE_NEW] = "new",         [STATE_INVITED] = "invited", [STATE_SIGNED_UP] = "signed-up",
    [STATE_EXPIRED] = "expired", [STATE_OUTSIDE] = "outside", [STATE_ROLE] = "role",
    [STATE_TAKEN] = "taken",     [STATE_LIMIT] = "limit",
};

struct registrar {
    struct session session;
    const struct given *given;
    const char *officer;
    struct key_expiry expiry;
    uint64_t left; /* of --limit */
    json_t *roles; /* NULL until it is needed, because it fetches every contract */
    json_t *people;
};

static bool is_invitable(enum state state)
{
    return state == STATE_NEW || state == STATE_INVITED || state == STATE_EXPIRED;
}

static bool is_granted(const struct given *g, const char *party)
{
    bool granted = false;
    for (size_t i = 0; given_each(g, "grant", i) != NULL && !granted; i++) {
        granted = invitation_scope_grants(given_each(g, "grant", i), g->arguments[0], party);
    }
    return granted && name_party_valid(bytes_text(party)) &&
           !name_party_reserved(bytes_text(party));
}

static err read_roles(struct registrar *r)
{
    if (r->roles != NULL) {
        return err_ok();
    }
    r->roles = json_object();
    for (size_t i = 0; given_each(r->given, "except", i) != NULL; i++) {
        json_object_set_new(r->roles, given_each(r->given, "except", i), json_true());
    }
    return invitation_scope_roles(&r->session, r->roles);
}

static err read_keys(struct registrar *r, struct invitation *v, enum state *ret)
{
    v->known = false;
    v->had = (struct keys_reply){.key_count = 0};
    TRY(invitation_ask_keys(&r->session, v));
    *ret = !v->known              ? STATE_NEW
           : !v->had.only_invited ? STATE_SIGNED_UP
           : v->had.key_count > 0 ? STATE_INVITED
                                  : STATE_EXPIRED;
    return err_ok();
}

/* Nothing is told about a party outside the granted names. */
static err find_state(struct registrar *r, struct invitation *v, enum state *ret)
{
    *ret = STATE_OUTSIDE;
    if (!is_granted(r->given, v->party)) {
        return err_ok();
    }
    TRY(read_keys(r, v, ret));
    if (!is_invitable(*ret)) {
        return err_ok();
    }
    TRY(read_roles(r));
    *ret = STATE_ROLE;
    return json_object_get(r->roles, v->party) != NULL ? err_ok() : read_keys(r, v, ret);
}

static bool has_key(const struct invitation *v)
{
    bool has = false;
    for (size_t i = 0; i < v->had.key_count; i++) {
        has = has || memcmp(v->had.keys[i].public_key, v->key, sizeof v->key) == 0;
    }
    return has;
}

/* She may use her earlier code at this very moment. So that code ends first, and the new one is
 * added only if she then still has no key of her own. */
static err register_key(struct registrar *r, struct invitation *v, enum state *state)
{
    struct submit_reply *reply = NULL;
    require(is_invitable(*state));
    if (*state == STATE_INVITED) {
        TRY(invitation_revoke_keys(&r->session, v, &reply));
        TRY(read_keys(r, v, state));
    }
    if (*state == STATE_SIGNED_UP) {
        return err_ok();
    }
    if (*state == STATE_INVITED) {
        return err_fail(&r->session.why, ERR_DENIED,
                        "the earlier invitation of %s is still valid; try again", v->party);
    }
    TRY(invitation_enter(&r->session, v, &reply));
    *state = request_code(reply) == EXIT_DONE ? STATE_INVITED : STATE_TAKEN;
    return err_ok();
}

/* A repeated request finds its key, and changes nothing. */
static err invite(struct registrar *r, const char *party, const char *key)
{
    struct invitation v = {.party = party, .officer = r->officer, .expiry = r->expiry};
    enum state state = STATE_OUTSIDE;
    if (key != NULL) {
        TRY(govern_new_key(key, v.key, &r->session.why));
    }
    TRY(find_state(r, &v, &state));
    const bool is_needed = key != NULL && is_invitable(state) && !has_key(&v);
    if (is_needed && r->left == 0) {
        state = STATE_LIMIT;
    } else if (is_needed) {
        TRY(register_key(r, &v, &state));
    }
    const bool registered = is_needed && state == STATE_INVITED;
    r->left -= registered;
    json_array_append_new(r->people, json_pack("{ss ss sb}", "party", party, "state",
                                               STATE_NAMES[state], "registered", registered));
    return err_ok();
}

static err invite_all(struct registrar *r)
{
    const struct given *g = r->given;
    TRY(invitation_read_expiry(&r->session, &r->expiry));
    for (size_t i = 0; given_each(g, "party", i) != NULL; i++) {
        TRY(invite(r, given_each(g, "party", i),
                   given_has(g, "dry-run") ? NULL : given_each(g, "key", i)));
    }
    return err_ok();
}

static void show_people(const struct registrar *r)
{
    if (r->given->json) {
        show_json_line(json_pack("{sO ss}", "people", r->people, "last_day", r->expiry.last_day));
        return;
    }
    JSON_EACH (person, r->people) {
        printf("%s\t%s\n", json_get_text_or_null(person, "party"),
               json_get_text_or_null(person, "state"));
    }
}

static bool has_a_key_for_each(const struct given *g)
{
    size_t i = 0;
    while (given_each(g, "party", i) != NULL && given_each(g, "key", i) != NULL) {
        i++;
    }
    return given_each(g, "party", i) == NULL && given_each(g, "key", i) == NULL;
}

static int run(const struct given *g)
{
    struct registrar r = {.given = g, .left = LIMIT_MAX};
    if (!given_has(g, "as") || !given_has(g, "party")) {
        return complain(EXIT_USAGE, "%s needs --as OFFICER and --party PARTY", g->command->name);
    }
    if (!given_number(g, "limit", 0, LIMIT_MAX, &r.left)) {
        return EXIT_USAGE;
    }
    r.people = json_array();
    int code = given_has(g, "dry-run") || has_a_key_for_each(g)
                   ? session_open(g, &r.session)
                   : complain(EXIT_USAGE, "give one --key for each --party");
    err e = err_ok();
    if (code == EXIT_DONE) {
        r.officer = govern_party(&r.session.profile, given_value(g, "as"));
        e = invite_all(&r);
        code = failed(e) ? session_fail(&r.session, e) : session_close(&r.session, EXIT_DONE);
    }
    /* Also after a failure: the gateway counts and logs what was registered before it. */
    show_people(&r);
    json_decref(r.people);
    json_decref(r.roles);
    return code;
}

const struct command PARTY_REGISTER_INVITATIONS = {
    "party register-invitations",
    "CONTRACT",
    1,
    1,
    "Register invitation codes that a contract's manager has made\n\n"
    "The gateway runs this command with its registrar; officers use `party invite`.\n"
    "It invites only a party whose name is granted, who has no role in any contract, and\n"
    "who is new or has never used an invitation. Her earlier code then ends.\n\n"
    "Each party's state is printed: new, invited, expired, signed-up, outside (of the\n"
    "granted names), role, taken (by another institution) or limit.",
    OPTIONS,
    "  concordat party register-invitations solar.roq --as ville.desk --grant solar.roq \\\n"
    "      --party solar.roq.m17 --key code.pub\n",
    run};
