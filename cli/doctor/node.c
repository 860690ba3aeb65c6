/* The node, which checks its own configuration. */
#include <string.h>

#include "base/hex.h"
#include "cli/doctor/removal.h"
#include "cli/doctor/tool.h"
#include "cli/genesis/genesis_file.h"

static void list_protections(struct doctor *d, const struct config *c)
{
    const struct diagnosis node = doctor_part(d, "node");
    if (c->person_quota_mib == 0) {
        diagnosis_add(node, DIAGNOSIS_OFF, "remove `person_quota_mib: 0` on all nodes",
                      "one person can write without limit");
    }
    if (c->auto_refuse_s == 0) {
        diagnosis_add(node, DIAGNOSIS_OFF, "remove `auto_refuse_s: 0`",
                      "a leader with a proven fault is not cut off");
    }
    if (c->security_log_per_s == 0) {
        diagnosis_add(node, DIAGNOSIS_OFF, "remove `security_log_per_s: 0`",
                      "there is no security log");
    }
    if (c->metrics == NULL) {
        diagnosis_add(node, DIAGNOSIS_OFF,
                      "set `metrics: 127.0.0.1:9464`, with another port for each further ledger",
                      "there are no metrics");
    }
}

static void check_metrics(struct doctor *d, const struct config *c)
{
    struct genesis_file own;
    struct errtext why;
    char id[65] = ""; /* any will do: the node reports a genesis that cannot be read */
    if (!failed(genesis_file_read(c->genesis, &own, &why))) {
        hex_encode(bytes_of(own.id, sizeof own.id), id);
    }
    genesis_file_done(&own);
    doctor_check_metrics(d, "node", c->metrics, id);
}

void doctor_find_removal(struct doctor *d, const char *config, const struct profile *p)
{
    struct config c;
    struct errtext why;
    if (config != NULL && !failed(config_load(config, &c, &why))) {
        d->is_removed = removal_find(&c, p).state == REMOVAL_DONE;
        config_done(&c);
    }
}

void doctor_check_node(struct doctor *d, const char *config)
{
    static const char REMEDY[] = "correct this before the node restarts";
    const struct diagnosis node = doctor_part(d, "node");
    struct config c;
    struct errtext why;
    if (failed(config_load(config, &c, &why))) {
        diagnosis_add(node, DIAGNOSIS_PROBLEM, REMEDY, "%s", why.text);
        return;
    }
    if (d->is_removed) {
        diagnosis_add(node, DIAGNOSIS_PROBLEM,
                      arena_printf(&d->arena,
                                   "disable its service and backup timer, and run `concordat node "
                                   "delete-data --config %s`",
                                   config),
                      "node %s was removed from the ledger, and cannot start again", c.node);
        config_done(&c);
        return;
    }
    const struct tool_result r = doctor_run_as_service(
        d, c.data, (const char *[]){"concordatd", "--config", config, "--check", NULL});
    if (r.exit == 0) {
        diagnosis_add(node, DIAGNOSIS_OK, NULL, "%s and its keys are valid", config);
    } else if (r.exit < 0) {
        diagnosis_add(node, DIAGNOSIS_SKIPPED, "install concordat-node", "%s", r.error);
    } else {
        const char *level = strstr(r.error, " ERROR "); /* it is a line of the node's log */
        diagnosis_add(node, DIAGNOSIS_PROBLEM, REMEDY, "%s",
                      level == NULL ? r.error : level + strlen(" ERROR "));
    }
    (void)diagnosis_certificate(node, c.certificate, DIAGNOSIS_RENEW);
    if (c.metrics != NULL) {
        check_metrics(d, &c);
    }
    list_protections(d, &c);
    doctor_check_backups(d, &c);
    config_done(&c);
}
