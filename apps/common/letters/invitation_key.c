#include "apps/common/letters/invitation_key.h"

#include "base/hex.h"
#include "base/mem.h"
#include "base/scoped.h"
#include "cli/common/profile_options.h"
#include "cli/governance/govern.h"
#include "crypto/random.h"
#include "crypto/sha256.h"

static const char SYMBOLS[] = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"; /* Crockford's base 32 */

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

void invitation_make_code(const struct profile *p, struct invitation *v)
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

err invitation_ask_keys(struct session *s, struct invitation *v)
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
                              const uint8_t key[SIGN_PUBLIC_SIZE], int64_t expires_s)
{
    const struct key_attributes attributes = {KEY_PURPOSE_INVITATION, 0, expires_s};
    struct buf args;
    buf_init_in(&args, &s->arena, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "party", bytes_text(party));
    rules_args_put_octets(&args, "key", bytes_of(key, SIGN_PUBLIC_SIZE));
    if (expires_s != 0) {
        key_options_put(&attributes, &args);
    }
    return (struct event){
        .contract = bytes_text("ledger"), .action = bytes_text(action), .args = buf_bytes(&args)};
}

/* Revokes the first `ended` of her keys, then adds the new one if `adds`. */
static err change_keys(struct session *s, const struct invitation *v, size_t ended, bool adds,
                       struct submit_reply **ret)
{
    SCOPED(signers) signers = {.count = 0};
    err e = signers_add_party(&signers, &s->profile, v->officer, &s->why);
    for (size_t i = 0; i < ended + adds && !failed(e); i++) {
        const struct event event =
            i < ended ? key_event(s, "key_revoke", v->party, v->had.keys[i].public_key, 0)
                      : key_event(s, v->known ? "key_add" : "party_add", v->party, v->key,
                                  v->expiry.seconds);
        struct body body;
        govern_body(&s->profile, &event, v->officer, &body);
        e = govern_send(s, &body, &signers, ret);
        if (!failed(e) && request_code(*ret) != EXIT_DONE) {
            break;
        }
    }
    return e;
}

err invitation_enter(struct session *s, const struct invitation *v, struct submit_reply **ret)
{
    return change_keys(s, v, v->lost ? v->had.key_count : 0, true, ret);
}

err invitation_revoke_keys(struct session *s, const struct invitation *v, struct submit_reply **ret)
{
    return change_keys(s, v, v->had.key_count, false, ret);
}

const char *invitation_address(struct session *s, const struct invitation *v)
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
    if (given_has(s->given, "url")) {
        url = given_value(s->given, "url");
    }
    if (url == NULL) {
        return NULL;
    }
    const size_t size = strlen(url);
    return arena_printf(&s->arena, "%s%s#/join/%s/%s", url,
                        size > 0 && url[size - 1] == '/' ? "" : "/", v->party, v->code);
}

err invitation_read_expiry(struct session *s, struct key_expiry *ret)
{
    const uint32_t days = s->profile.invitation_days;
    TRY(key_options_expiry(s, days > 0 ? days : INVITATION_DAYS_DEFAULT, ret));
    key_options_warn_of_long_invitation(s, ret);
    return err_ok();
}
