#include "cli/commands/cluster/status_installation.h"

#include <stdio.h>

#include "base/scoped.h"
#include "cli/commands/cluster/status.h"
#include "cli/common/show.h"
#include "cli/doctor/verdict.h"
#include "clients/core/diagnosis.h"
#include "input/json_access.h"
#include "proto/methods.h"

enum { PAGE_ARENA_BYTES = 16 << 20, MESSAGE_BYTES_MAX = 4096 };

/* ---- elections and latency ---- */

/* A removed node has no name any more. */
static json_t *name_of(const struct status_reply *r, uint64_t id)
{
    for (size_t i = 0; i < r->node_count; i++) {
        if (r->nodes[i].id == id) {
            return show_text(r->nodes[i].name);
        }
    }
    return json_sprintf("node %llu", (unsigned long long)id);
}

static json_t *latency_json(const struct commit_latency *l)
{
    return json_pack("{so sI sI sI sI}", "from", show_time_json(l->from_ns), "requests",
                     (json_int_t)l->requests, "p50_us", (json_int_t)l->p50_us, "p99_us",
                     (json_int_t)l->p99_us, "max_us", (json_int_t)l->max_us);
}

static void add_history(json_t *status, const struct status_reply *r)
{
    json_t *hours = json_array();
    json_t *minutes = json_array();
    for (size_t i = 0; i < r->hour_count; i++) {
        json_array_append_new(hours,
                              json_pack("{so sI}", "from", show_time_json(r->hours[i].from_ns),
                                        "records", (json_int_t)r->hours[i].records));
    }
    for (size_t i = 0; i < r->commit_minute_count; i++) {
        json_array_append_new(minutes, latency_json(&r->commit_minutes[i]));
    }
    json_object_set_new(status, "hours", hours);
    json_object_set_new(status, "commit_minutes", minutes);
}

void status_add_recent(json_t *status, const struct status_reply *r, bool history)
{
    json_t *elections = json_array();
    for (size_t i = 0; i < r->election_count; i++) {
        const struct election_status *e = &r->elections[i];
        json_array_append_new(elections,
                              json_pack("{so sI so}", "time", show_time_json(e->time_ns), "term",
                                        (json_int_t)e->term, "leader", name_of(r, e->leader_id)));
    }
    json_object_set_new(status, "elections", elections);
    json_object_set_new(status, "commit_latency",
                        r->commit_latency.from_ns == 0 ? json_null()
                                                       : latency_json(&r->commit_latency));
    if (history) {
        add_history(status, r);
    }
}

static void print_election(const struct status_reply *r, const struct election_status *e)
{
    char time[SHOW_TIME_SIZE];
    json_auto_t *leader = name_of(r, e->leader_id);
    show_time(e->time_ns, time);
    printf("election   %s won term %llu, seen at %s\n", json_string_value(leader),
           (unsigned long long)e->term, time);
}

static void print_latency(const char *period, const struct commit_latency *l)
{
    if (l->requests > 0) {
        printf("commits    %s: %llu; p50 %.1f ms, p99 %.1f ms, slowest %.1f ms\n", period,
               (unsigned long long)l->requests, (double)l->p50_us / 1000, (double)l->p99_us / 1000,
               (double)l->max_us / 1000);
    }
}

void status_print_recent(const struct status_reply *r)
{
    print_latency("at the node asked, last hour", &r->commit_latency);
    if (r->election_count > 0) {
        print_election(r, &r->elections[0]);
    }
}

void status_print_history(const struct status_reply *r)
{
    char time[SHOW_TIME_SIZE];
    putchar('\n');
    for (size_t i = 1; i < r->election_count; i++) {
        print_election(r, &r->elections[i]);
    }
    for (size_t i = 0; i < r->hour_count; i++) {
        show_time(r->hours[i].from_ns, time);
        if (r->hours[i].records > 0) {
            printf("records    %s: %llu\n", time, (unsigned long long)r->hours[i].records);
        }
    }
    for (size_t i = 0; i < r->commit_minute_count; i++) {
        show_time(r->commit_minutes[i].from_ns, time);
        print_latency(time, &r->commit_minutes[i]);
    }
}

/* ---- the installation ---- */

static json_t *backups_json(const struct status_reply *r)
{
    json_t *backups = json_array();
    for (size_t i = 0; i < r->node_count; i++) {
        const struct verified_backup b = verdict_backup_of(r, &r->nodes[i]);
        const uint64_t age_ns = r->clock_ns > b.time_ns ? r->clock_ns - b.time_ns : 0;
        if (b.time_ns != 0) {
            json_array_append_new(backups,
                                  json_pack("{so sI sI}", "node", show_text(r->nodes[i].name),
                                            "age_s", (json_int_t)(age_ns / NS_PER_S), "records",
                                            (json_int_t)b.records));
        }
    }
    return backups;
}

static bool has_alarm(const struct status_reply *r, const char *code)
{
    for (size_t i = 0; i < r->alarm_count; i++) {
        if (bytes_equal(r->alarms[i].code, bytes_text(code))) {
            return true;
        }
    }
    return false;
}

/* A local read, which needs no quorum. The list has every version, in order of name. */
static err list_paused(struct client *c, struct arena *a, json_t *paused, struct errtext *reterr)
{
    struct list_contracts_request request = {.local = true};
    struct bytes last = bytes_text("");
    do {
        struct list_contracts_reply *page = NULL;
        struct bytes answer;
        struct buf message;
        buf_init_in(&message, a, MESSAGE_BYTES_MAX);
        list_contracts_request_encode(&request, &message);
        TRY(client_ask(c, METHOD_LIST_CONTRACTS, &message, a, &answer, reterr));
        TRY(list_contracts_reply_decode(answer, a, &page, reterr));
        for (size_t i = 0; i < page->contract_count; i++) {
            const struct contract_info *one = &page->contracts[i];
            if (one->paused_since_s != 0 && !bytes_equal(one->name, last)) {
                json_array_append_new(
                    paused, json_pack("{so so}", "contract", show_text(one->name), "since",
                                      show_time_json(one->paused_since_s * NS_PER_S)));
            }
            last = one->name;
        }
        request.page_token = page->next_page_token;
    } while (request.page_token.size > 0);
    return err_ok();
}

/* null if they cannot be listed; the alarm still names the first. */
static json_t *paused_json(const struct profile *p, const struct status_reply *r)
{
    json_t *paused = json_array();
    if (!has_alarm(r, "contract-paused")) {
        return paused;
    }
    const struct client_options options = diagnosis_client(p);
    struct client *c = NULL;
    struct errtext why;
    SCOPED(arena) a = arena_empty(PAGE_ARENA_BYTES);
    if (failed(client_open(&options, &c, &why)) || failed(list_paused(c, &a, paused, &why))) {
        json_decref(paused);
        paused = json_null();
    }
    client_free(c);
    return paused;
}

json_t *status_installation(const struct profile *p, const struct status_reply *r, json_t *gateways,
                            enum health *ret_verdict)
{
    const struct verdict_on_installation verdict = verdict_decide(r, gateways);
    *ret_verdict = verdict.health;
    return json_pack("{ss so sO so so}", "verdict", status_health_name(verdict.health), "findings",
                     verdict.findings, "gateways", gateways, "backups", backups_json(r), "paused",
                     paused_json(p, r));
}

static void print_gateways(const json_t *gateways)
{
    if (json_array_size(gateways) > 0) {
        printf("%-14s %-12s %7s  %-16s %s\n", "GATEWAY", "STATE", "CERT", "RELEASE", "URL");
    }
    for (size_t i = 0; i < json_array_size(gateways); i++) {
        const json_t *g = json_array_get(gateways, i);
        const char *version = diagnosis_text(g, "version");
        char days[VERDICT_DURATION_SIZE] = "-";
        if (json_is_integer(json_object_get(g, "certificate_days_left"))) {
            (void)snprintf(days, sizeof days, "%lld d", json_get_int(g, "certificate_days_left"));
        }
        printf("%-14s %-12s %7s  %-16s %s\n%s", diagnosis_text(g, "node"),
               diagnosis_text(g, "state"), days, version[0] != '\0' ? version : "-",
               diagnosis_text(g, "url"), i + 1 == json_array_size(gateways) ? "\n" : "");
    }
}

static void print_services(const json_t *gateway)
{
    const char *node = diagnosis_text(gateway, "node");
    const json_t *directory = json_object_get(gateway, "directory");
    const json_t *mail = json_object_get(gateway, "mail");
    char age[VERDICT_DURATION_SIZE];
    if (json_is_integer(json_object_get(directory, "backup_age_s"))) {
        printf("directory  at %s: backed up %s ago\n", node,
               verdict_duration(json_get_int(directory, "backup_age_s"), age));
    }
    if (json_is_integer(json_object_get(mail, "round_age_s"))) {
        char queue[VERDICT_MAIL_SIZE];
        printf("mail       at %s: last round %s ago, %s\n", node,
               verdict_duration(json_get_int(mail, "round_age_s"), age),
               verdict_mail_queue(mail, queue));
    }
}

void status_print_installation(const json_t *installation)
{
    const json_t *gateways = json_object_get(installation, "gateways");
    const json_t *backups = json_object_get(installation, "backups");
    const json_t *paused = json_object_get(installation, "paused");
    const json_t *findings = json_object_get(installation, "findings");
    char age[VERDICT_DURATION_SIZE];
    putchar('\n');
    print_gateways(gateways);
    JSON_EACH (b, backups) {
        printf("backed up  %s: %s ago, %lld records\n", diagnosis_text(b, "node"),
               verdict_duration(json_get_int(b, "age_s"), age), json_get_int(b, "records"));
    }
    for (size_t i = 0; i < json_array_size(gateways); i++) {
        print_services(json_array_get(gateways, i));
    }
    JSON_EACH (one, paused) {
        printf("paused     %s, since %s\n", diagnosis_text(one, "contract"),
               diagnosis_text(one, "since"));
    }
    printf("verdict    installation: %s\n", diagnosis_text(installation, "verdict"));
    JSON_EACH (f, findings) {
        printf("* %s: %s\n    fix: %s\n", diagnosis_text(f, "code"), diagnosis_text(f, "text"),
               diagnosis_text(f, "remedy"));
    }
}
