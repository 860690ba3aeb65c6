#include "clients/core/diagnosis.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/require.h"
#include "clients/core/json_bytes.h"
#include "crypto/cert.h"
#include "proto/methods.h"

enum { DAY_S = 86400, TEXT_BYTES_MAX = 2048, ANSWER_BYTES_MAX = 1 << 20 };
#define DEADLINE_NS (UINT64_C(4) * NS_PER_S)

static const char *const LEVEL_NAMES[] = {"ok", "off", "skipped", "problem"};

json_t *diagnosis_add(struct diagnosis d, enum diagnosis_level level, const char *remedy,
                      const char *fmt, ...)
{
    char text[TEXT_BYTES_MAX];
    va_list arguments;
    require((level == DIAGNOSIS_OK) == (remedy == NULL));
    va_start(arguments, fmt);
    (void)vsnprintf(text, sizeof text, fmt, arguments);
    va_end(arguments);
    json_t *finding = json_pack("{ss ss so so*}", "part", d.part, "level", LEVEL_NAMES[level],
                                "text", show_text(bytes_text(text)), "remedy",
                                remedy == NULL ? NULL : show_text(bytes_text(remedy)));
    require(json_array_append_new(d.findings, finding) == 0);
    return finding;
}

const char *diagnosis_text(const json_t *finding, const char *member)
{
    const char *text = json_string_value(json_object_get(finding, member));
    return text == NULL ? "" : text;
}

bool diagnosis_is(const json_t *finding, enum diagnosis_level level)
{
    return strcmp(diagnosis_text(finding, "level"), LEVEL_NAMES[level]) == 0;
}

bool diagnosis_certificate(struct diagnosis d, const char *path, const char *remedy)
{
    struct errtext why;
    struct cert *cert = NULL;
    struct cert_facts facts;
    if (failed(cert_read(path, &cert, &why))) {
        diagnosis_add(d, DIAGNOSIS_PROBLEM, "install this file again", "%s", why.text);
        return false;
    }
    cert_read_facts(cert, &facts, NULL);
    cert_free(cert);
    const int64_t now = (int64_t)time(NULL);
    const long long days = (facts.not_after_s - now + DAY_S - 1) / DAY_S;
    json_t *finding = NULL;
    if (now < facts.not_before_s) {
        finding = diagnosis_add(d, DIAGNOSIS_PROBLEM, "set the clock of this machine or the CA's",
                                "%s is not valid yet", path);
    } else if (now > facts.not_after_s) {
        finding = diagnosis_add(d, DIAGNOSIS_PROBLEM, remedy, "%s has expired", path);
    } else if (days <= DIAGNOSIS_EXPIRY_DAYS) {
        finding =
            diagnosis_add(d, DIAGNOSIS_PROBLEM, remedy, "%s expires within %lld days", path, days);
    } else {
        finding = diagnosis_add(d, DIAGNOSIS_OK, NULL, "%s is valid for %lld days", path, days);
    }
    json_object_set_new(finding, "expires", json_integer(facts.not_after_s));
    return facts.not_before_s <= now && now <= facts.not_after_s;
}

struct client_options diagnosis_client(const struct profile *p)
{
    return (struct client_options){
        .profile = p, .once = true, .any_name = true, .deadline_ns = DEADLINE_NS};
}

/* A node refuses a certificate in the handshake, which a client treats like any lost connection. */
static bool on_setback(void *ctx, const struct client_setback *setback)
{
    struct errtext *alert = ctx;
    if (setback->failure == NET_FAILURE_PEER_ALERT) {
        (void)snprintf(alert->text, sizeof alert->text, "%s", setback->text);
    }
    return true;
}

static void on_result(void *ctx, const struct client_result *result)
{
}

bool diagnosis_is_non_hosting(const struct profile *p)
{
    struct errtext why;
    struct cert *cert = NULL;
    struct cert_facts facts;
    if (p->cert == NULL || p->written_count == 0 || failed(cert_read(p->cert, &cert, &why))) {
        return false;
    }
    cert_read_facts(cert, &facts, NULL);
    cert_free(cert);
    for (size_t i = 0; i < p->written_count && facts.has_identity; i++) {
        const char *host = p->written[i].institution;
        if (host == NULL || strcmp(host, facts.identity.institution) == 0) {
            return false;
        }
    }
    return facts.has_identity;
}

enum diagnosis_reply diagnosis_credential(struct diagnosis d, const struct profile *p)
{
    struct errtext why;
    struct errtext alert = {""};
    struct client *client = NULL;
    struct client_options options = diagnosis_client(p);
    struct bytes answer;
    struct buf empty;
    struct arena a;
    options.observer = (struct client_observer){on_setback, on_result, &alert};
    buf_init(&empty, 1);
    arena_init(&a, ANSWER_BYTES_MAX);
    err e = client_open(&options, &client, &why);
    e = failed(e) ? e : client_ask(client, METHOD_NODES, &empty, &a, &answer, &why);
    client_free(client);
    arena_done(&a);
    buf_done(&empty);
    if (!failed(e)) {
        return DIAGNOSIS_ACCEPTED;
    }
    if (err_is(e, ERR_TIMEOUT) && alert.text[0] == '\0') {
        return DIAGNOSIS_NO_ANSWER;
    }
    if (err_is(e, ERR_DENIED) && alert.text[0] == '\0' && diagnosis_is_non_hosting(p)) {
        diagnosis_add(d, DIAGNOSIS_SKIPPED,
                      "none for a non-hosting member; see docs/reference/genesis.md", "%s",
                      why.text);
        return DIAGNOSIS_REFUSED;
    }
    const char *remedy = p->cert == NULL ? "register this key with `concordat key add`"
                                         : "if it was revoked or its key is wrong, replace both "
                                           "with `concordat certificate new`; "
                                           "after a CA rotation, " DIAGNOSIS_RENEW;
    diagnosis_add(d, DIAGNOSIS_PROBLEM, remedy, "%s is refused: %s",
                  p->cert != NULL ? p->cert : p->party,
                  alert.text[0] != '\0' ? alert.text : why.text);
    return DIAGNOSIS_REFUSED;
}
