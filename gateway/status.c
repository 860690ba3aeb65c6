#include "gateway/status.h"

#include <dirent.h>
#include <stdlib.h>
#include <time.h>

#include "base/require.h"
#include "base/version.h"
#include "clients/core/diagnosis.h"
#include "clients/core/gateway_status.h"
#include "clients/core/mail_state.h"
#include "crypto/cert_proof.h"
#include "crypto/keyfile.h"
#include "gateway/monitor.h"
#include "gateway/response.h"
#include "proto/methods.h"
#include "storage/directory_backup.h"
#include "storage/folder.h"

static json_t *number_or_null(int64_t number)
{
    return number < 0 ? json_null() : json_integer(number);
}

/* Names with a leading dot are markers and unfinished writes. */
static bool is_empty(const char *directory)
{
    DIR *entries = opendir(directory);
    bool empty = entries != NULL;
    for (const struct dirent *at; empty && (at = readdir(entries)) != NULL;) {
        empty = at->d_name[0] == '.' || strcmp(at->d_name, FOLDER_MAILED) == 0;
    }
    if (entries != NULL) {
        closedir(entries);
    }
    return empty;
}

static json_t *directory_json(const char *directory)
{
    if (directory == NULL) {
        return json_null();
    }
    const struct backup_age age = directory_backup_age(directory);
    return json_pack("{sb sb so sb sb}", "empty", is_empty(directory), "backed_up", age.configured,
                     "backup_age_s", number_or_null(age.seconds), "overdue",
                     age.overdue || age.check.overdue, "damaged", age.check.damaged);
}

static json_t *credential_problems(const struct gateway *g)
{
    const json_t *findings = monitor_findings(g->monitor);
    json_int_t count = 0;
    for (size_t i = 0; i < json_array_size(findings); i++) {
        count += diagnosis_is(json_array_get(findings, i), DIAGNOSIS_PROBLEM);
    }
    return json_integer(count);
}

/* A token stands for a client certificate, and the command has only the certificate. */
static err check_staff(const struct call *c, struct errtext *reterr)
{
    const struct settings *s = c->gateway->settings;
    const struct cert_proof_use use = {GATEWAY_STATUS_PURPOSE, time(NULL)};
    struct identity holder;
    struct bytes proof;
    struct buf cas;
    if (c->token != NULL) {
        return err_ok();
    }
    if (!web_header(c->exchange, WEB_SIGNATURE, &proof)) {
        return err_fail(reterr, ERR_DENIED, "no token or client certificate was shown");
    }
    buf_init(&cas, KEYFILE_BYTES_MAX);
    err e = failed(keyfile_read_public(s->authority, &cas, reterr))
                ? err_fail(reterr, ERR_IO, "the gateway cannot read its `authority`")
                : cert_proof_check(proof, buf_bytes(&cas), use, &holder, reterr);
    if (!failed(e) && strcmp(holder.institution, s->institution) != 0) {
        e = err_fail(reterr, ERR_DENIED, "the certificate is of another institution");
    }
    buf_done(&cas);
    return e;
}

static json_t *status_json(const struct call *c)
{
    const struct gateway *g = c->gateway;
    struct errtext why;
    json_t *status = json_pack("{ss sO*}", "version", version_text(), "ledger_id",
                               json_object_get(g->network.profile, "ledger_id"));
    if (failed(check_staff(c, &why))) {
        json_object_set_new(status, "withheld", json_string(why.text));
    } else {
        json_object_set_new(status, "credential_problems", credential_problems(g));
        json_object_set_new(status, "directory", directory_json(g->settings->directory));
        const char *mail = g->settings->mail_status;
        json_object_set_new(status, "mail", mail == NULL ? json_null() : mail_state_read(mail));
    }
    return status;
}

static void on_node(void *ctx, const struct grpc_result *result)
{
    struct call *c = ctx;
    c->upstream_call = NULL;
    json_object_set_new(c->status, "reaches_node", json_boolean(call_reached_node(result)));
    char *text = json_dumps(c->status, JSON_COMPACT);
    require(text != NULL);
    response_page(c, bytes_text(text));
    free(text);
}

void gateway_status_start(struct call *c)
{
    const struct grpc_client_request ask = {
        .path = METHOD_CHALLENGE, .message = bytes_text(""), .on_end = on_node, .ctx = c};
    c->status = status_json(c); /* the exchange forgets its headers before the node answers */
    c->deadline_ns = loop_now_ns(c->gateway->loop) + GATEWAY_STATUS_NODE_MS * NS_PER_MS;
    const err e = call_ask(c, ask, false);
    if (failed(e)) {
        call_end_unsent(c, e);
    }
}
