#include "gateway/metrics.h"

#include <limits.h>
#include <sys/stat.h>

#include "base/require.h"
#include "base/version.h"
#include "clients/core/mail_state.h"
#include "gateway/credentials.h"
#include "gateway/monitor.h"
#include "net/http.h"

/* Returns the name, for the samples that follow. */
static const char *family(struct buf *out, const char *name, const char *type, const char *help)
{
    buf_printf(out, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
    return name;
}

static void sample(struct buf *out, const char *name, long long value)
{
    buf_printf(out, "%s %lld\n", name, value);
}

struct part_summary {
    long long problems, expires; /* 0: it has no certificate */
};

static struct part_summary summarize(const json_t *findings, const char *part)
{
    struct part_summary s = {0};
    for (size_t i = 0; i < json_array_size(findings); i++) {
        const json_t *f = json_array_get(findings, i);
        const long long expires = json_integer_value(json_object_get(f, "expires"));
        if (strcmp(diagnosis_text(f, "part"), part) == 0) {
            s.problems += diagnosis_is(f, DIAGNOSIS_PROBLEM);
            s.expires =
                expires != 0 && (s.expires == 0 || expires < s.expires) ? expires : s.expires;
        }
    }
    return s;
}

static void show_credentials(const json_t *findings, struct buf *out)
{
    const char *name = family(out, "concordat_gateway_credential_problems", "gauge",
                              "Credentials of a setting that fail, or expire within 30 days.");
    for (const char *const *part = CREDENTIAL_PARTS; *part != NULL; part++) {
        buf_printf(out, "%s{setting=\"%s\"} %lld\n", name, *part,
                   summarize(findings, *part).problems);
    }
    name = family(out, "concordat_gateway_credential_expiry_time_seconds", "gauge",
                  "When the first certificate of a setting expires, Unix time.");
    for (const char *const *part = CREDENTIAL_PARTS; *part != NULL; part++) {
        const long long expires = summarize(findings, *part).expires;
        if (expires != 0) {
            buf_printf(out, "%s{setting=\"%s\"} %lld\n", name, *part, expires);
        }
    }
}

static void show_backup(const char *directory, struct buf *out)
{
    char path[PATH_MAX];
    struct stat marker;
    const char *name = family(out, "concordat_gateway_backup_time_seconds", "gauge",
                              "Last backup of the directory, Unix time; absent if none is set up.");
    snprintf(path, sizeof path, "%s/.backup", directory);
    if (stat(path, &marker) == 0) {
        sample(out, name, marker.st_mtime);
    }
}

static long long mail_number(const json_t *state, const char *member)
{
    return json_integer_value(json_object_get(state, member));
}

static void show_mail(const char *status_path, struct buf *out)
{
    json_t *state = mail_state_read(status_path);
    const char *name = family(out, "concordat_gateway_mail_problem", "gauge",
                              "1 while `concordat status` has this finding; needs mail_status.");
    for (enum mail_problem p = 0; p < MAIL_PROBLEM_COUNT; p++) {
        buf_printf(out, "%s{code=\"%s\"} %d\n", name, mail_problem_code(p),
                   mail_has_problem(state, p));
    }
    name = family(out, "concordat_gateway_mail_waiting", "gauge", "Messages in the mail queue.");
    sample(out, name, mail_number(state, "waiting"));
    name = family(out, "concordat_gateway_mail_oldest_age_seconds", "gauge",
                  "Age of the oldest message in the mail queue; 0 if it is empty.");
    sample(out, name, mail_number(state, "oldest_age_s"));
    name = family(out, "concordat_gateway_mail_by_post", "gauge",
                  "Messages that the mail service has given up, and that are not posted yet.");
    sample(out, name, mail_number(state, "by_post"));
    name = family(out, "concordat_gateway_mail_warnings", "gauge",
                  "Warnings of changed details, in the state `waiting` or `by_post`.");
    buf_printf(out, "%s{state=\"waiting\"} %lld\n%s{state=\"by_post\"} %lld\n", name,
               mail_number(state, "warnings_waiting"), name,
               mail_number(state, "warnings_by_post"));
    json_decref(state);
}

static void on_metrics(void *ctx, const struct http_request *request, struct http_answer *ret)
{
    const struct gateway *g = ctx;
    struct buf *out = &ret->body;
    ret->type = "text/plain; version=0.0.4; charset=utf-8";
    const char *name = family(out, "concordat_gateway_build_info", "gauge", "Running release.");
    buf_printf(out, "%s{version=\"%s\"} 1\n", name, version_text());
    name = family(out, "concordat_gateway_responses_total", "counter",
                  "HTTP responses, by the class of their status.");
    for (size_t i = 2; i < METRICS_STATUS_CLASSES; i++) {
        buf_printf(out, "%s{class=\"%zuxx\"} %llu\n", name, i,
                   (unsigned long long)g->metrics.responses[i]);
    }
    name = family(out, "concordat_gateway_key_jobs_failed_total", "counter",
                  "Invitations that the registrar could not record.");
    sample(out, name, (long long)g->metrics.key_jobs_failed);
    name = family(out, "concordat_gateway_streams", "gauge", "Open streams.");
    sample(out, name, (long long)g->stream_count);
    name = family(out, "concordat_gateway_streams_max", "gauge", "The setting streams_max.");
    sample(out, name, g->settings->streams_max);
    show_credentials(monitor_findings(g->monitor), out);
    if (g->settings->directory != NULL) {
        show_backup(g->settings->directory, out);
    }
    if (g->settings->mail_status != NULL) {
        show_mail(g->settings->mail_status, out);
    }
}

void metrics_listen(struct gateway *g)
{
    static const struct http_path PATHS[] = {{"/metrics", on_metrics}};
    const struct http_server_options options = {.loop = g->loop,
                                                .address = g->settings->metrics,
                                                .paths = PATHS,
                                                .path_count = 1,
                                                .ctx = g};
    struct errtext why;
    if (options.address != NULL && failed(http_server_new(&options, &g->metrics.server, &why))) {
        log_error("no metrics: %s", why.text);
    }
}

void metrics_close(struct metrics *m)
{
    http_server_free(m->server);
}

void metrics_count_response(struct metrics *m, unsigned http_status)
{
    require(http_status / 100 < METRICS_STATUS_CLASSES);
    m->responses[http_status / 100]++;
}
