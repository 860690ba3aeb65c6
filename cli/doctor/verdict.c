#include "cli/doctor/verdict.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/clock.h"
#include "base/lab.h"
#include "base/limits.h"
#include "base/require.h"
#include "clients/core/diagnosis.h"
#include "input/json_access.h"
#include "storage/directory_backup.h"

enum {
    MINUTE_S = 60,
    HOUR_S = 3600,
    DAY_S = 86400,
    CERTIFICATE_DAYS_MIN = 14, /* ACME clients renew with 30 days left */
};

const char *verdict_duration(json_int_t seconds, char text[VERDICT_DURATION_SIZE])
{
    static const struct {
        json_int_t size;
        const char *name;
    } UNITS[] = {{DAY_S, "d"}, {HOUR_S, "h"}, {MINUTE_S, "min"}, {1, "s"}};
    size_t i = 0;
    while (UNITS[i].size > 1 && seconds < 2 * UNITS[i].size) {
        i++;
    }
    (void)snprintf(text, VERDICT_DURATION_SIZE, "%lld %s", seconds / UNITS[i].size, UNITS[i].name);
    return text;
}

/* Where the findings about one node's gateway go. */
struct subject {
    json_t *findings;
    const char *node; /* "": the ledger */
};

__attribute__((format(printf, 4, 5))) static void add(struct subject s, const char *code,
                                                      const char *remedy, const char *fmt, ...)
{
    va_list arguments;
    va_start(arguments, fmt);
    json_t *text = json_vsprintf(fmt, arguments);
    va_end(arguments);
    json_t *finding =
        json_pack("{ss ss so ss}", "code", code, "node", s.node, "text", text, "remedy", remedy);
    require(json_array_append_new(s.findings, finding) == 0);
}

static bool has_number(const json_t *object, const char *member)
{
    return json_is_integer(json_object_get(object, member));
}

struct verified_backup verdict_backup_of(const struct status_reply *r, const struct node_status *n)
{
    return n->self ? (struct verified_backup){r->backup_proved_ns, r->backup_records}
                   : (struct verified_backup){n->backup_proved_ns, n->backup_records};
}

/* Each node holds the whole ledger, so one backup saves it. A node whose own backups are set up
 * and fail raises `backup-old`, which then says it all. */
static void check_ledger_backup(struct subject s, const struct status_reply *r)
{
    bool is_set_up = false;
    for (size_t i = 0; i < r->alarm_count; i++) {
        if (bytes_equal(r->alarms[i].code, bytes_text("backup-old"))) {
            return;
        }
    }
    for (size_t i = 0; i < r->node_count; i++) {
        const uint64_t time_ns = verdict_backup_of(r, &r->nodes[i]).time_ns;
        if (time_ns != 0 && (time_ns > r->clock_ns || r->clock_ns - time_ns < BACKUP_OLD_NS)) {
            return;
        }
        is_set_up |= time_ns != 0;
    }
    add(s, "backup-missing",
        is_set_up ? "on a node that takes backups, run `systemctl start concordat-backup`"
                  : "run `systemctl start concordat-backup` on a node whose node.yaml has "
                    "`backups`; see docs/how-to/operate/backup-restore.md",
        "no node reports a verified backup of the last %d days",
        (int)(BACKUP_OLD_NS / NS_PER_S / DAY_S));
}

static void check_directory(struct subject s, const json_t *directory)
{
    if (!json_is_object(directory) || json_get_bool(directory, "empty")) {
        return;
    }
    if (!json_get_bool(directory, "backed_up")) {
        add(s, "directory-backup-missing",
            "set `directory` under `backups` in settings.yaml; see "
            "docs/how-to/operate/back-up-the-directory.md",
            "the people lists and issued documents at %s are in no backup", s.node);
    } else if (json_get_bool(directory, "damaged")) {
        add(s, "directory-backup-damaged", BACKUP_DAMAGED_REMEDY,
            "the backup of the directory at %s was damaged when it was last read", s.node);
    } else if (json_get_bool(directory, "overdue")) {
        add(s, "directory-backup-old", "see `journalctl -u concordat-directory-backup`",
            "the backup of the directory at %s, or its verification, is overdue", s.node);
    }
}

const char *verdict_mail_queue(const json_t *state, char text[VERDICT_MAIL_SIZE])
{
    char age[VERDICT_DURATION_SIZE];
    const bool waits = json_get_int(state, "waiting") > 0;
    (void)snprintf(text, VERDICT_MAIL_SIZE,
                   "%lld to send by post, %lld waiting%s%s; unsent warnings: %llu",
                   json_get_int(state, "by_post"), json_get_int(state, "waiting"),
                   waits ? ", the oldest for " : "",
                   waits ? verdict_duration(json_get_int(state, "oldest_age_s"), age) : "",
                   (unsigned long long)json_get_int(state, "warnings_waiting") +
                       (unsigned long long)json_get_int(state, "warnings_by_post"));
    return text;
}

const char *verdict_mail_problem(const json_t *state, enum mail_problem problem,
                                 char text[VERDICT_MAIL_SIZE])
{
    char age[VERDICT_DURATION_SIZE];
    char queue[VERDICT_MAIL_SIZE];
    const bool is_stopped = problem == MAIL_STOPPED;
    if (problem == MAIL_WARNING_FAILED) {
        (void)snprintf(text, VERDICT_MAIL_SIZE,
                       "has given up warnings of changed bank accounts or addresses: %lld",
                       json_get_int(state, "warnings_failed"));
    } else if (is_stopped && !has_number(state, "silent_s")) {
        (void)snprintf(text, VERDICT_MAIL_SIZE, "has not written the gateway's `mail_status`");
    } else {
        (void)snprintf(
            text, VERDICT_MAIL_SIZE, "has %s for %s; %.400s", is_stopped ? "not run" : "failed",
            verdict_duration(json_get_int(state, is_stopped ? "silent_s" : "failing_s"), age),
            verdict_mail_queue(state, queue));
    }
    return text;
}

const char *verdict_mail_remedy(enum mail_problem problem)
{
    if (problem == MAIL_STOPPED) {
        return "run `systemctl start concordat-mail`, or see `journalctl -u concordat-mail`";
    }
    return problem == MAIL_STUCK
               ? "`journalctl -u concordat-mail` names the cause, and the service's `--queue` "
                 "lists the messages"
               : "the service's `--post` lists them; run `--retry`, or have the office tell these "
                 "people; see docs/how-to/operate/send-email.md";
}

/* A stopped service explains its stuck queue. */
static void check_mail(struct subject s, const json_t *mail)
{
    for (enum mail_problem p = 0; p < MAIL_PROBLEM_COUNT && json_is_object(mail); p++) {
        char text[VERDICT_MAIL_SIZE];
        if (mail_has_problem(mail, p) &&
            !(p == MAIL_STUCK && mail_has_problem(mail, MAIL_STOPPED))) {
            add(s, mail_problem_code(p), verdict_mail_remedy(p), "the mail service at %s %s",
                s.node, verdict_mail_problem(mail, p, text));
        }
    }
}

/* Such a node has an alarm of its own, which also explains its gateway. */
static bool is_node_down(const struct status_reply *r, const char *name)
{
    const char *slash = strchr(name, '/');
    for (size_t i = 0; i < r->node_count; i++) {
        if (bytes_equal(r->nodes[i].name, bytes_text(slash != NULL ? slash + 1 : name))) {
            return !r->nodes[i].connected;
        }
    }
    return false;
}

static void check_gateway(struct subject s, const json_t *gateway, const struct status_reply *r)
{
    const char *state = diagnosis_text(gateway, "state");
    if (strcmp(state, "unreachable") == 0) {
        add(s, "gateway-unreachable",
            json_get_bool(gateway, "other_ledger")
                ? "correct that URL in your profile, or in `other_gateways` of your settings.yaml"
                : "on its machine, run `systemctl start concordat-gateway`; if it runs, `concordat "
                  "doctor` tries its proxy",
            "the gateway of %s does not answer at %s (%s)", s.node, diagnosis_text(gateway, "url"),
            diagnosis_text(gateway, "error"));
    } else if (strcmp(state, "isolated") == 0 && !is_node_down(r, s.node)) {
        add(s, "gateway-without-node", "check `node_address` and `authority` in its gateway.yaml",
            "the gateway of %s does not reach its node", s.node);
    }
    if (has_number(gateway, "certificate_days_left") &&
        json_get_int(gateway, "certificate_days_left") < CERTIFICATE_DAYS_MIN) {
        add(s, "gateway-certificate-expiring",
            "renew it with its issuer, and reload the proxy or the gateway",
            "the certificate of %s has %lld days left", diagnosis_text(gateway, "url"),
            json_get_int(gateway, "certificate_days_left"));
    }
    if (json_get_int(gateway, "credential_problems") > 0) {
        add(s, "gateway-credentials", "on its machine, `concordat doctor` names them",
            "credentials of the gateway of %s that fail or expire soon: %lld", s.node,
            json_get_int(gateway, "credential_problems"));
    }
    if (json_is_string(json_object_get(gateway, "withheld"))) {
        add(s, "gateway-withholds",
            "check both clocks, and that its `authority` has the CA of your certificate",
            "the gateway of %s does not report its mail and backups: %s", s.node,
            diagnosis_text(gateway, "withheld"));
    }
    if (!lab_is_origin(r->origin)) {
        check_directory(s, json_object_get(gateway, "directory"));
    }
    check_mail(s, json_object_get(gateway, "mail"));
}

struct verdict_on_installation verdict_decide(const struct status_reply *r, const json_t *gateways)
{
    json_t *findings = json_array();
    JSON_EACH (gateway, gateways) {
        check_gateway((struct subject){findings, diagnosis_text(gateway, "node")}, gateway, r);
    }
    if (!lab_is_origin(r->origin)) {
        check_ledger_backup((struct subject){findings, ""}, r);
    }
    const bool is_lowered = r->health == HEALTH_GOOD && json_array_size(findings) > 0;
    return (struct verdict_on_installation){is_lowered ? HEALTH_DEGRADED : r->health, findings};
}

void verdict_adapt_to_lab(struct arena *a, json_t *findings, const char *profile)
{
    JSON_EACH (finding, findings) {
        const char *remedy = json_get_text_or_null(finding, "remedy");
        if (remedy != NULL) {
            const char *node = diagnosis_text(finding, "node");
            json_set_text(finding, "remedy", lab_remedy(a, remedy, node, profile));
        }
    }
}
