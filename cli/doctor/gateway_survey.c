#include "cli/doctor/gateway_survey.h"

#include <stdio.h>
#include <time.h>

#include "base/scoped.h"
#include "clients/core/diagnosis.h"
#include "clients/core/gateway_status.h"
#include "clients/core/json_bytes.h"
#include "crypto/cert.h"
#include "crypto/cert_proof.h"

enum { DAY_S = 86400, URL_SIZE = 1024 };

/* Writes the header with its NUL, and whose it is. False if the profile has no usable certificate;
 * the call to the nodes reports that. */
static bool make_proof(const struct profile *p, struct buf *ret_header, struct identity *ret_holder)
{
    const struct cert_proof_use use = {GATEWAY_STATUS_PURPOSE, time(NULL)};
    struct errtext why;
    struct cert *cert = NULL;
    struct cert_facts facts;
    if (p->cert == NULL || failed(cert_read(p->cert, &cert, &why))) {
        return false;
    }
    cert_read_facts(cert, &facts, NULL);
    cert_free(cert);
    *ret_holder = facts.identity;
    buf_put_text(ret_header, "concordat-signature: ");
    const err e = cert_proof_make(p->cert, p->key, use, ret_header, &why);
    buf_put_u8(ret_header, 0);
    return facts.has_identity && !failed(e) && !ret_header->overflow;
}

void gateway_survey_start(const struct profile *p, struct gateway_survey *ret)
{
    struct identity holder;
    SCOPED(buf) header = buf_empty(CERT_PROOF_BYTES_MAX);
    bool has_proof = false;
    *ret = (struct gateway_survey){.profile = p};
    for (const struct profile_node *n = p->written; n < p->written + p->written_count; n++) {
        if (n->gateway == NULL) {
            continue;
        }
        if (ret->count == 0) {
            has_proof = make_proof(p, &header, &holder);
        }
        const bool is_own =
            has_proof && n->institution != NULL && strcmp(n->institution, holder.institution) == 0;
        const size_t size = strlen(n->gateway);
        char url[URL_SIZE];
        (void)snprintf(url, sizeof url, "%.*s" GATEWAY_STATUS_PATH,
                       (int)(size - (size > 0 && n->gateway[size - 1] == '/')), n->gateway);
        ret->asked[ret->count++] =
            (struct asked_gateway){n, is_own,
                                   http_fetch_start(url, is_own ? (const char *)header.data : NULL,
                                                    GATEWAY_STATUS_TIMEOUT_S)};
    }
}

static bool is_of_another_ledger(const struct profile *p, const json_t *body)
{
    json_auto_t *own = show_hex(bytes_of(p->ledger_id, sizeof p->ledger_id));
    const char *told = diagnosis_text(body, "ledger_id");
    const bool differs = told[0] != '\0' && strcasecmp(told, json_string_value(own)) != 0;
    return differs;
}

/* null if a gateway of this ledger has answered. */
static json_t *error_of(const struct profile *p, const struct http_fetch_result *r,
                        const json_t *body)
{
    if (r->status == 0) {
        return show_text(bytes_text(r->error));
    }
    if (r->status != 200) {
        return json_sprintf("HTTP %u", r->status);
    }
    if (!json_is_boolean(json_object_get(body, "reaches_node"))) {
        return json_string("another program answers");
    }
    return is_of_another_ledger(p, body) ? json_string("it serves another ledger") : json_null();
}

static json_t *gateway_json(const struct profile *p, const struct asked_gateway *asked)
{
    static const char *const DETAILS[] = {"withheld", "credential_problems", "directory", "mail"};
    struct http_fetch_result r;
    http_fetch_finish(asked->fetch, &r);
    json_auto_t *body = json_loads(r.body, 0, NULL);
    json_t *error = error_of(p, &r, body);
    const bool answers = json_is_null(error);
    const json_t *told = answers && r.status == 200 ? body : NULL;
    const char *state =
        json_is_false(json_object_get(told, "reaches_node")) ? "isolated" : "serving";
    json_t *gateway =
        json_pack("{ss ss ss so sb sO? so}", "node", asked->node->name, "url", asked->node->gateway,
                  "state", answers ? state : "unreachable", "error", error, "other_ledger",
                  is_of_another_ledger(p, body), "version", json_object_get(told, "version"),
                  "certificate_days_left",
                  r.certificate_expires_s == 0
                      ? json_null()
                      : json_integer((r.certificate_expires_s - time(NULL)) / DAY_S));
    for (size_t i = 0; i < sizeof DETAILS / sizeof *DETAILS; i++) {
        json_t *detail = asked->is_own ? json_object_get(told, DETAILS[i]) : NULL;
        json_object_set(gateway, DETAILS[i], detail != NULL ? detail : json_null());
    }
    return gateway;
}

json_t *gateway_survey_finish(const struct gateway_survey *s)
{
    json_t *gateways = json_array();
    for (size_t i = 0; i < s->count; i++) {
        json_array_append_new(gateways, gateway_json(s->profile, &s->asked[i]));
    }
    return gateways;
}
