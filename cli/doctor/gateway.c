/* The gateway reports on its own credentials. Then it is tried as a browser would reach it. */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "cli/doctor/instances.h"
#include "cli/doctor/tool.h"
#include "input/json_access.h"

/* nginx refuses more than 1 MiB by default. */
enum { UPLOAD_BYTES = 2 << 20 };

#define STATE_DIRECTORY "/var/lib/concordat-gateway"

static const char *reason_of(struct doctor *d, const struct http_result *r)
{
    return r->status > 0 ? arena_printf(&d->arena, "HTTP %d", r->status) : r->error;
}

/* A member of a JSON body, in the arena; "" if there is none. */
static const char *member_of(struct doctor *d, const struct http_result *r, const char *member)
{
    json_auto_t *body = json_loads(r->body, 0, NULL);
    const char *text = arena_text(&d->arena, bytes_text(diagnosis_text(body, member)));
    return text;
}

static bool check_health(struct doctor *d, const json_t *report)
{
    const struct diagnosis gateway = doctor_part(d, "gateway");
    const char *url = doctor_local_url(d, diagnosis_text(report, "listen"),
                                       json_get_bool(report, "tls"), "/health");
    const struct http_result r = doctor_fetch(d, (struct http_probe){url, .is_local = true});
    if (r.status < 0) {
        diagnosis_add(gateway, DIAGNOSIS_SKIPPED, "install curl", "%s", r.error);
    } else if (r.status != 200 && d->is_removed) {
        diagnosis_add(
            gateway, DIAGNOSIS_PROBLEM,
            "run `systemctl disable --now concordat-gateway`, or configure it for another node",
            "the gateway's node was removed from the ledger");
    } else if (r.status == 0) {
        diagnosis_add(gateway, DIAGNOSIS_PROBLEM,
                      "start it, and see `journalctl -u concordat-gateway`",
                      "the gateway is not running at %s", diagnosis_text(report, "listen"));
    } else if (r.status != 200) {
        diagnosis_add(gateway, DIAGNOSIS_PROBLEM,
                      "start the node, and check `node_address` and `authority`",
                      "the gateway does not reach its node: %s", member_of(d, &r, "message"));
    } else {
        diagnosis_add(gateway, DIAGNOSIS_OK, NULL, "the gateway runs, and reaches its node");
    }
    return r.status > 0;
}

/* Any answer of the gateway itself will do, and an unknown job starts nothing. */
static void check_upload(struct doctor *d, const char *url)
{
    const struct http_result r =
        doctor_fetch(d, (struct http_probe){arena_printf(&d->arena, "%s/desk/doctor", url),
                                            .post_bytes = UPLOAD_BYTES});
    if (r.status == 413 && member_of(d, &r, "code")[0] == '\0') {
        diagnosis_add(doctor_part(d, "proxy"), DIAGNOSIS_PROBLEM,
                      "allow 64 MiB: client_max_body_size in nginx, LimitRequestBody in Apache",
                      "the proxy refuses uploads of 2 MiB");
    }
}

static void check_proxy(struct doctor *d, const json_t *report)
{
    const struct diagnosis proxy = doctor_part(d, "proxy");
    const char *url = diagnosis_text(report, "url");
    if (url[0] == '\0') {
        diagnosis_add(proxy, json_get_bool(report, "pages") ? DIAGNOSIS_PROBLEM : DIAGNOSIS_SKIPPED,
                      "name a `profile` that has this gateway's URL", "it has no public address");
        return;
    }
    const struct http_result r = doctor_fetch(
        d, (struct http_probe){.url = arena_printf(&d->arena, "%s/profile.json", url)});
    if (r.status != 200) {
        diagnosis_add(proxy, DIAGNOSIS_PROBLEM,
                      "start the proxy; check the DNS name, the certificate, and that it passes "
                      "to `listen`",
                      "%s does not answer: %s", url, reason_of(d, &r));
        return;
    }
    if (strcmp(member_of(d, &r, "ledger_id"), diagnosis_text(report, "ledger_id")) != 0) {
        diagnosis_add(proxy, DIAGNOSIS_PROBLEM, "let the proxy pass all paths to `listen`",
                      "%s is not a gateway of this ledger", url);
        return;
    }
    diagnosis_add(proxy, DIAGNOSIS_OK, NULL, "%s reaches a gateway of this ledger", url);
    check_upload(d, url);
    if (strncmp(url, "https:", strlen("https:")) == 0 && !json_get_bool(report, "tls") &&
        !json_get_bool(report, "trusts_proxy")) {
        diagnosis_add(proxy, DIAGNOSIS_PROBLEM, "add the proxy's address to `trusted_proxies`",
                      "all callers share the proxy's rate limit");
    }
}

/* The service gets its default directory from systemd. */
static struct tool_result diagnose(struct doctor *d, const char *config)
{
    const char *packaged =
        instance_file(&d->arena, INSTANCE_GATEWAY_DIR, d->instance, "gateway.yaml");
    const bool sets_state =
        packaged != NULL && strcmp(config, packaged) == 0 && getenv("STATE_DIRECTORY") == NULL;
    if (sets_state) {
        (void)setenv("STATE_DIRECTORY", instance_name(&d->arena, STATE_DIRECTORY, d->instance), 0);
    }
    const struct tool_result r = doctor_run_as_service(
        d, getenv("STATE_DIRECTORY"),
        (const char *[]){"concordat-gateway", "--config", config, "--diagnose", NULL});
    if (sets_state) {
        (void)unsetenv("STATE_DIRECTORY"); /* the next instance has another */
    }
    return r;
}

void doctor_check_gateway(struct doctor *d, const char *config)
{
    const struct tool_result r = diagnose(d, config);
    json_t *report = json_loads(r.output, 0, NULL);
    if (report == NULL) {
        diagnosis_add(doctor_part(d, "gateway"), DIAGNOSIS_SKIPPED,
                      "install the concordat-gateway of this release", "%s", r.error);
        return;
    }
    json_array_extend(d->findings, json_object_get(report, "findings"));
    const bool is_valid = json_object_get(report, "listen") != NULL;
    if (is_valid && check_health(d, report)) {
        if (json_object_get(report, "metrics") != NULL) {
            doctor_check_metrics(d, "gateway", diagnosis_text(report, "metrics"), NULL);
        }
        check_proxy(d, report);
    }
    if (json_object_get(report, "directory") != NULL) {
        d->has_gateway_directory = true;
        if (d->applications != NULL) {
            d->applications->check_directory(d, diagnosis_text(report, "directory"));
        }
    } else if (!is_valid) {
        diagnosis_add(doctor_part(d, "lists"), DIAGNOSIS_SKIPPED,
                      "correct the gateway's settings first",
                      "proxy, lists and archive were not tried");
    }
    json_decref(report);
}
