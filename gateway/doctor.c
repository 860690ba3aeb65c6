#include "gateway/doctor.h"

#include "gateway/credentials.h"
#include "gateway/gateway.h"

static void list_protections(const struct settings *s, json_t *findings)
{
    const struct diagnosis d = {findings, "gateway"};
    const struct {
        bool on;
        const char *effect, *remedy;
    } protections[] = {
        {s->sign_out_s > 0, "nobody is signed out for inactivity", "remove `sign_out_s: 0`"},
        {s->require_passkey, "passkeys are optional",
         "for care data, remove `require_passkey: false`"},
        {s->security_log_per_s > 0, "there is no security log", "remove `security_log_per_s: 0`"},
        {s->metrics != NULL, "there are no metrics", "set `metrics: 127.0.0.1:9465`"},
    };
    for (size_t i = 0; i < sizeof protections / sizeof *protections; i++) {
        if (!protections[i].on) {
            diagnosis_add(d, DIAGNOSIS_OFF, protections[i].remedy, "%s", protections[i].effect);
        }
    }
}

static void check_invitations(const struct settings *s, json_t *findings)
{
    const struct diagnosis d = {findings, "invitations"};
    if (s->invitations.count > 0 && s->directory == NULL) {
        diagnosis_add(d, DIAGNOSIS_PROBLEM, "set `directory`",
                      "managers invite only people of their lists, and this gateway stores none");
    }
    if (s->invitations.count == 0 && s->registrar != NULL) {
        diagnosis_add(d, DIAGNOSIS_OFF, "remove `registrar`",
                      "the gateway holds an officer's key that it never uses");
    }
    for (size_t i = 0; i < s->invitations.count; i++) {
        const char *grant = s->invitations.names[i];
        const char *prefix = strchr(grant, '=');
        if (strcmp(grant, "*") == 0) {
            diagnosis_add(d, DIAGNOSIS_OFF, "list the contracts under `invitations`",
                          "the managers of every contract invite, also of future ones");
        } else if (prefix != NULL && strchr(prefix, '.') == NULL) {
            diagnosis_add(d, DIAGNOSIS_OFF, "give a prefix of its own, such as `town.m`",
                          "%s: other services may use such names too", grant);
        } else {
            diagnosis_add(d, DIAGNOSIS_OK, NULL, "%s: its managers invite", grant);
        }
    }
}

static json_t *describe(const struct gateway *g)
{
    const struct settings *s = g->settings;
    const json_t *own = json_array_get(g->network.shown, 0);
    return json_pack("{ss sb sb ss* ss* sO* sO*}", "listen", s->listen, "tls",
                     s->certificate != NULL, "trusts_proxy", s->trusted_proxies.count > 0,
                     "metrics", s->metrics, "directory", s->directory, "url",
                     json_object_get(own, "gateway"), "ledger_id",
                     json_object_get(g->network.profile, "ledger_id"));
}

static json_t *examine(struct settings *s, json_t *findings, struct errtext *reterr)
{
    const char *directory = s->directory;
    struct gateway g;
    json_t *report = NULL;
    s->directory = NULL; /* or it would be created, by the wrong user */
    const err e = gateway_open(&g, s, reterr);
    s->directory = directory;
    if (!failed(e)) {
        credentials_check(&(struct credentials_check){s, &g.network, findings, true, NULL});
        list_protections(s, findings);
        check_invitations(s, findings);
        report = describe(&g);
    }
    gateway_close(&g);
    return report;
}

int doctor_print_findings(const char *config)
{
    const struct diagnosis d = {json_array(), "gateway"};
    struct settings s;
    struct errtext why;
    json_t *report =
        failed(gateway_settings_load(config, &s, &why)) ? NULL : examine(&s, d.findings, &why);
    if (report == NULL) {
        diagnosis_add(d, DIAGNOSIS_PROBLEM, "correct this before the gateway restarts", "%s",
                      why.text);
        report = json_object();
    }
    json_object_set_new(report, "findings", d.findings);
    const int failure = json_dumpf(report, stdout, JSON_COMPACT);
    json_decref(report);
    settings_done(&s);
    return failure == 0 && putchar('\n') != EOF ? 0 : 1;
}
