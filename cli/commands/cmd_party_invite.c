/* concordat party invite: a code with which a person signs up in the pages. docs/PAGES.md has its
 * form, and pages/src/entry/code.ts reads it. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "base/mem.h"
#include "base/name.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "crypto/random.h"
#include "crypto/sha256.h"
#include "proto/persons.h"

enum {
    SECRET_SYMBOLS = 26, /* of five bits each */
    CHECK_SYMBOLS = 4,
    GROUP_SYMBOLS = 5,
    CODE_SIZE = (SECRET_SYMBOLS + CHECK_SYMBOLS) / GROUP_SYMBOLS * (GROUP_SYMBOLS + 1),
    KEYS_NEEDED = 2, /* the code's, and then the browser's beside it */
};

static const char SYMBOLS[] = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"; /* Crockford's base 32 */

static const struct option OPTIONS[] = {
    {"as", "OFFICER",
     "signer: an officer in the profile (ville.anna) or an institution\n"
     "(ville)",
     false},
    {"lost", NULL, "revoke all of the party's existing keys and invitation codes", false},
    {"url", "URL", "URL of the web UI; default: the gateway of the officer's institution", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct invitation {
    const char *party, *officer;
    char code[CODE_SIZE];
    uint8_t key[SIGN_PUBLIC_SIZE];
    bool known, lost;
    struct keys_reply had;
};

static void hash_lines(const char *const *lines, size_t count, uint8_t ret[SHA256_SIZE])
{
    struct sha256 hash;
    sha256_init(&hash);
    for (size_t i = 0; i < count; i++) {
        sha256_add_bytes(&hash, bytes_text(lines[i]));
        sha256_add(&hash, "\n", 1);
    }
    sha256_end(&hash, ret);
}

static void make_code(const struct profile *p, struct invitation *v)
{
    char symbols[SECRET_SYMBOLS + CHECK_SYMBOLS] = {0};
    char id[2 * sizeof p->ledger_id + 1];
    uint8_t bytes[SHA256_SIZE];
    random_bytes(bytes, SECRET_SYMBOLS);
    for (size_t i = 0; i < SECRET_SYMBOLS; i++) {
        symbols[i] = SYMBOLS[bytes[i] % 32];
    }
    hex_encode(bytes_of(p->ledger_id, sizeof p->ledger_id), id);
    hash_lines((const char *[]){"concordat/code/v1", id, v->party, symbols}, 4, bytes);
    struct sign_key *key = sign_key_from_seed(bytes);
    sign_key_public(key, v->key);
    sign_key_free(key);
    hash_lines((const char *[]){"concordat/code-check/v1", "once", symbols}, 3, bytes);
    for (size_t i = 0; i < CHECK_SYMBOLS; i++) {
        symbols[SECRET_SYMBOLS + i] = SYMBOLS[bytes[i] % 32];
    }
    memset(v->code, '-', sizeof v->code);
    for (size_t i = 0; i < sizeof symbols; i++) {
        v->code[i + i / GROUP_SYMBOLS] = symbols[i];
    }
    v->code[CODE_SIZE - 1] = '\0';
    mem_wipe(symbols, sizeof symbols);
}

/* With closed books a name that nobody has is refused like one of others. Both are taken for new,
 * and the ledger says which it is. */
static err ask_keys(struct session *s, struct invitation *v)
{
    struct keys_reply *r = NULL;
    struct bytes answer;
    keys_request_encode(&(struct keys_request){bytes_text(v->party)}, &s->request);
    const err e = session_ask(s, METHOD_KEYS, &answer);
    if (err_is(e, ERR_NOT_FOUND) || err_is(e, ERR_DENIED)) {
        return err_ok();
    }
    TRY(e);
    TRY(keys_reply_decode(answer, &s->arena, &r, &s->why));
    v->known = true;
    v->had = *r;
    return err_ok();
}

static struct event key_event(struct session *s, const char *action, const char *party,
                              const uint8_t key[SIGN_PUBLIC_SIZE])
{
    struct buf args;
    buf_init_in(&args, &s->arena, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "party", bytes_text(party));
    rules_args_put_octets(&args, "key", bytes_of(key, SIGN_PUBLIC_SIZE));
    return (struct event){
        .contract = bytes_text("ledger"), .action = bytes_text(action), .args = buf_bytes(&args)};
}

/* Ends the lost keys, then registers the code's; the answer is the last, or the first no. */
static err enter(struct session *s, const struct invitation *v, struct submit_reply **ret)
{
    const size_t ended = v->lost ? v->had.key_count : 0;
    struct signers signers = {.count = 0};
    err e = signers_add_party(&signers, &s->profile, v->officer, &s->why);
    for (size_t i = 0; i <= ended && !failed(e); i++) {
        const struct event event =
            i < ended ? key_event(s, "key_revoke", v->party, v->had.keys[i].public_key)
                      : key_event(s, v->known ? "key_add" : "party_add", v->party, v->key);
        struct body body;
        govern_body(&s->profile, &event, v->officer, &body);
        e = govern_send(s, &body, &signers, ret);
        if (!failed(e) && request_code(*ret) != EXIT_DONE) {
            break;
        }
    }
    signers_done(&signers);
    return e;
}

/* NULL: the profile names no gateway. */
static const char *address_of(struct session *s, const struct invitation *v)
{
    const char *institution = v->officer + strlen("ledger.");
    const struct bytes own = bytes_of(institution, strcspn(institution, "."));
    const char *url = NULL;
    for (size_t i = 0; i < s->profile.written_count; i++) {
        const struct profile_node *n = &s->profile.written[i];
        if (n->gateway != NULL && (url == NULL || bytes_equal(session_text(n->institution), own))) {
            url = n->gateway;
        }
    }
    url = given_has(s->given, "url") ? given_value(s->given, "url") : url;
    if (url == NULL) {
        return NULL;
    }
    const size_t size = strlen(url);
    return arena_printf(&s->arena, "%s%s#/join/%s/%s", url,
                        size > 0 && url[size - 1] == '/' ? "" : "/", v->party, v->code);
}

static void show(struct session *s, const struct invitation *v)
{
    const char *address = address_of(s, v);
    const size_t ended = v->lost ? v->had.key_count : 0;
    const size_t others = v->had.key_count - ended;
    char key[SIGN_PUBLIC_TEXT_SIZE];
    sign_public_print(v->key, key);
    if (s->given->json) {
        show_json(json_pack("{ss ss ss? ss sb sI sI}", "party", v->party, "code", v->code,
                            "address", address, "key", key, "new", !v->known, "keys_ended",
                            (json_int_t)ended, "other_keys", (json_int_t)others));
        return;
    }
    printf("name     %s%s\ncode     %s\naddress  %s\n\n", v->party, v->known ? "" : " (new)",
           v->code, address != NULL ? address : "none: the profile names no gateway; see --url");
    printf("The code admits one browser, of whoever has it. To take it back:\n"
           "  concordat key revoke %s --key %s --as %s\n",
           v->party, key, given_value(s->given, "as"));
    if (ended > 0) {
        printf("Keys that were ended: %zu.\n", ended);
    } else if (others > 0) {
        printf("Other keys that still count: %zu. --lost ends them.\n", others);
    }
}

static int invite(struct session *s, struct invitation *v)
{
    struct submit_reply *r = NULL;
    uint32_t level = 0;
    err e = session_level(s, &level);
    if (!failed(e) && level < 2) {
        return complain(EXIT_REFUSED, "a person signs in from level 2 of the ledger on; see "
                                      "`concordat upgrade --help`");
    }
    e = failed(e) ? e : ask_keys(s, v);
    if (failed(e)) {
        return complain_err(e, &s->why);
    }
    if (v->lost && !v->known) {
        return complain(EXIT_REFUSED, "--lost: your institution has no party %s; check the name",
                        v->party);
    }
    if (!v->lost && v->had.key_count + KEYS_NEEDED > PARTY_KEYS_MAX) {
        return complain(EXIT_REFUSED,
                        "%s has %zu of %d keys, and signing up needs %d more; --lost ends them all",
                        v->party, v->had.key_count, PARTY_KEYS_MAX, KEYS_NEEDED);
    }
    make_code(&s->profile, v);
    e = enter(s, v, &r);
    if (failed(e)) {
        return complain_err(e, &s->why);
    }
    if (request_code(r) == EXIT_DONE) {
        show(s, v);
    } else {
        show_reply(r, s->given->json);
    }
    return request_code(r);
}

static int run(const struct given *g)
{
    struct invitation v = {.party = g->arguments[0], .lost = given_has(g, "lost")};
    const char *url = given_value(g, "url");
    struct session s;
    if (given_value(g, "as") == NULL) {
        return complain(EXIT_USAGE, "party invite needs --as OFFICER");
    }
    if (!name_party_valid(bytes_text(v.party)) || name_party_reserved(bytes_text(v.party))) {
        return complain(EXIT_USAGE, "'%s' is no name of a person or an office, as lea.martin is",
                        v.party);
    }
    if (url != NULL && strncmp(url, "https://", 8) != 0 && strncmp(url, "http://", 7) != 0) {
        return complain(EXIT_USAGE, "--url %s: it begins with https://", url);
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    v.officer = govern_party(&s.profile, given_value(g, "as"));
    code = invite(&s, &v);
    mem_wipe(v.code, sizeof v.code);
    return session_close(&s, code);
}

const struct command PARTY_INVITE = {
    "party invite",
    "PARTY",
    1,
    1,
    "Create an invitation code for the web UI\n\n"
    "A new party is registered with the officer's institution; an existing party gets\n"
    "an additional key. The code represents that key, which is revoked once a browser\n"
    "signs up with it. It is printed once and not stored. Requires feature level 2.\n\n"
    "Warning: an unused code is equivalent to a password. Deliver it in person or by\n"
    "letter.",
    OPTIONS,
    "  concordat party invite lea.martin --as ville.anna\n"
    "  concordat party invite lea.martin --as ville.anna --lost\n",
    run};
