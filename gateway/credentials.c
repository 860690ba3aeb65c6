#include "gateway/credentials.h"

#include <dirent.h>
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "crypto/keyfile.h"
#include "crypto/sign.h"
#include "proto/methods.h"
#include "proto/persons.h"

enum { CERTIFICATE, TOKENS, REGISTRAR, PUBLIC_PARTY };
enum { ANSWER_BYTES_MAX = 1 << 20 };

const char *const CREDENTIAL_PARTS[] = {"certificate", "tokens", "registrar", "public_party", NULL};

static struct diagnosis about(const struct credentials_check *c, int part)
{
    return (struct diagnosis){c->findings, CREDENTIAL_PARTS[part]};
}

static bool is_stopped(const struct credentials_check *c)
{
    return c->stop != NULL && atomic_load(c->stop);
}

/* Whether the node has accepted it. */
static bool try_profile(struct credentials_check *c, struct diagnosis d, const struct profile *p)
{
    if (!c->asks_node || is_stopped(c)) {
        return false;
    }
    const enum diagnosis_reply reply = diagnosis_credential(d, p);
    c->asks_node = reply != DIAGNOSIS_NO_ANSWER;
    return reply == DIAGNOSIS_ACCEPTED;
}

static err read_public_party_key(const struct profile *p, struct sign_key **ret,
                                 struct errtext *reterr)
{
    const struct settings *s = p->host.ctx;
    return sign_key_read(s->public_party_key, ret, reterr);
}

static void check_token(struct credentials_check *c, const struct profile *node,
                        const char *certificate, const char *private_key)
{
    struct profile p = *node;
    p.cert = certificate;
    p.key = private_key;
    if (diagnosis_certificate(about(c, TOKENS), certificate, DIAGNOSIS_RENEW)) {
        (void)try_profile(c, about(c, TOKENS), &p);
    }
}

static void check_tokens(struct credentials_check *c, const struct profile *node)
{
    const struct settings *s = c->settings;
    for (size_t i = 0; i < s->token_count; i++) {
        check_token(c, node, s->tokens[i].certificate, s->tokens[i].private_key);
    }
    struct dirent **entries = NULL;
    const int count = s->token_dir == NULL ? 0 : scandir(s->token_dir, &entries, NULL, alphasort);
    for (int i = 0; i < count; i++) {
        char certificate[PATH_MAX];
        char key[PATH_MAX];
        const char *name = entries[i]->d_name;
        snprintf(certificate, sizeof certificate, "%.3800s/%.255s/client.crt", s->token_dir, name);
        snprintf(key, sizeof key, "%.3800s/%.255s/client.key", s->token_dir, name);
        if (name[0] != '.' && access(certificate, F_OK) == 0 && !is_stopped(c)) {
            check_token(c, node, certificate, key);
        }
        free(entries[i]);
    }
    free((void *)entries);
}

/* Only an answer counts: a node may be too old for the call, or may not show these keys. */
static bool is_revoked(const struct profile *p, const char *party, const struct sign_key *key)
{
    const struct client_options options = diagnosis_client(p);
    uint8_t public_key[SIGN_PUBLIC_SIZE];
    struct client *client = NULL;
    struct keys_reply *reply = NULL;
    struct errtext why;
    struct bytes answer;
    struct buf request;
    struct arena a;
    sign_key_public(key, public_key);
    buf_init(&request, ANSWER_BYTES_MAX);
    arena_init(&a, ANSWER_BYTES_MAX);
    keys_request_encode(&(struct keys_request){bytes_text(party)}, &request);
    err e = client_open(&options, &client, &why);
    e = failed(e) ? e : client_ask(client, METHOD_KEYS, &request, &a, &answer, &why);
    e = failed(e) ? e : keys_reply_decode(answer, &a, &reply, &why);
    bool revoked = !failed(e);
    for (size_t i = 0; revoked && i < reply->key_count; i++) {
        revoked = memcmp(reply->keys[i].public_key, public_key, sizeof public_key) != 0;
    }
    client_free(client);
    arena_done(&a);
    buf_done(&request);
    return revoked;
}

/* NULL if it is unusable, or in a PKCS#11 token, which only a job opens. */
static struct sign_key *open_registrar_key(struct diagnosis d, const char *path)
{
    struct sign_key *key = NULL;
    struct errtext why;
    struct buf pem;
    buf_init(&pem, KEYFILE_BYTES_MAX);
    err e = keyfile_read_secret(path, &pem, &why);
    if (!failed(e) && keyfile_is_locked(buf_bytes(&pem))) {
        diagnosis_add(d, DIAGNOSIS_PROBLEM, "decrypt it with `openssl pkcs8`",
                      "%s is encrypted, and a gateway has no passphrase", path);
    } else if (!failed(e) && !keyfile_is_uri(buf_bytes(&pem))) {
        e = sign_key_from_pem(buf_bytes(&pem), bytes_of(NULL, 0), &key, &why);
    }
    if (failed(e)) {
        diagnosis_add(d, DIAGNOSIS_PROBLEM, "install the key again", "%s", why.text);
    }
    keyfile_wipe(&pem);
    return key;
}

static void check_registrar(struct credentials_check *c)
{
    const struct diagnosis d = about(c, REGISTRAR);
    struct errtext why;
    struct profile p;
    if (failed(profile_read(c->settings->registrar, &(struct profile_host){0}, &p, &why))) {
        diagnosis_add(d, DIAGNOSIS_PROBLEM, "correct this profile", "%s", why.text);
        return;
    }
    struct sign_key *key = p.key_count == 1 ? open_registrar_key(d, p.keys[0].path) : NULL;
    if (p.cert != NULL && diagnosis_certificate(d, p.cert, DIAGNOSIS_RENEW) &&
        try_profile(c, d, &p) && key != NULL && is_revoked(&p, p.keys[0].name, key)) {
        diagnosis_add(d, DIAGNOSIS_PROBLEM,
                      "register a new key with `concordat key add`, or remove `registrar`",
                      "%s is not a valid key of %s", p.keys[0].path, p.keys[0].name);
    }
    sign_key_free(key);
    profile_done(&p);
}

void credentials_check(struct credentials_check *c)
{
    const struct settings *s = c->settings;
    struct profile node;
    if (s->certificate != NULL) {
        (void)diagnosis_certificate(about(c, CERTIFICATE), s->certificate,
                                    "renew it with its issuer, and reload the gateway");
    }
    if (s->registrar != NULL) {
        check_registrar(c);
    }
    c->asks_node = network_node_profile(s, c->network, &node) && c->asks_node;
    check_tokens(c, &node);
    if (s->public_party != NULL && s->public_party_key != NULL) {
        node.party = s->public_party;
        node.host = (struct profile_host){.read_key = read_public_party_key, .ctx = (void *)s};
        if (try_profile(c, about(c, PUBLIC_PARTY), &node)) {
            diagnosis_add(about(c, PUBLIC_PARTY), DIAGNOSIS_OK, NULL, "%s can sign in", node.party);
        }
    }
}
