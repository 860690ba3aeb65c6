#include "apps/common/directory/registry.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/common/directory/office_term.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/require.h"
#include "clients/core/rows.h"
#include "crypto/random.h"
#include "proto/service.h"
#include "rules/host/lookup.h"
#include "rules/tools/contract_zone.h"

enum {
    LIST_KEYS = 2,
    IRREGULAR_WAIT_S = 7 * 86400,
    WAIT_MIN_S = 86400, /* of the term waiting_time; see directory.conditions */
    WAIT_MAX_S = 90 * 86400,
};

err succession_find(struct law *law, const char *party, struct succession *ret)
{
    struct law_parties earlier;
    TRY(law_predecessors(law, bytes_text(party), &earlier));
    snprintf(ret->parties[0], PARTY_SIZE, "%s", party);
    for (size_t i = 0; i < earlier.count; i++) {
        const struct bytes name = earlier.names[i];
        snprintf(ret->parties[i + 1], PARTY_SIZE, "%.*s", (int)name.size, (const char *)name.data);
    }
    ret->count = earlier.count + 1;
    return err_ok();
}

bool succession_has(const struct succession *line, const char *party)
{
    for (size_t i = 0; i < line->count; i++) {
        if (strcmp(line->parties[i], party) == 0) {
            return true;
        }
    }
    return false;
}

int32_t registry_day(const struct law *law, int64_t seconds)
{
    int32_t day = 0;
    const struct civil_time time = {.seconds = seconds};
    const bool valid = civil_time_valid(time) &&
                       civil_time_day(time, contract_zone(law_today(law)), &day) == NUM_OK;
    return valid ? day : 0;
}

/* 0 if it is absent. */
static int64_t field_seconds(struct table_row *row, const char *name)
{
    struct civil_time time = {0};
    if (field_has(row, name) &&
        civil_time_parse(bytes_text(field_text(row, name)), &time) != NUM_OK) {
        field_reject(row, name);
    }
    return time.seconds;
}

static void copy_party(struct table_row *row, const char *name, char ret[PARTY_SIZE])
{
    snprintf(ret, PARTY_SIZE, "%s", field_has(row, name) ? field_text(row, name) : "");
}

static struct rows_query query_of(const char *table, const struct bytes *keys, size_t key_count)
{
    return (struct rows_query){.request = {.contract = bytes_text(REGISTRY_CONTRACT),
                                           .place = bytes_text(table),
                                           .keys = keys,
                                           .key_count = key_count,
                                           .page_size = PAGE_SIZE_MAX},
                               .view = ROWS_OPTIONAL};
}

/* ---- registrations ---- */

static err read_registration(const struct law *law, const char *owner, struct registration *ret)
{
    const struct bytes keys[] = {bytes_text(owner), bytes_text(law->name)};
    const struct rows_query query = query_of("register", keys, LIST_KEYS);
    struct rows rows;
    *ret = (struct registration){0};
    rows_open(&rows, law->session, &query);
    while (rows_next(&rows)) {
        ret->registered = true;
        ret->opened_s = field_seconds(&rows.row, "opened");
        ret->loading = field_true(&rows.row, "loading");
        snprintf(ret->owner, sizeof ret->owner, "%s", owner);
        copy_party(&rows.row, "checker", ret->checker);
        copy_party(&rows.row, "predecessor", ret->predecessor);
    }
    const err e = rows_close(&rows);
    ret->has_registry = !session_is_not_found(law->session, e);
    return ret->has_registry ? e : err_ok();
}

static void add_party(struct succession *list, const char *party)
{
    require(list->count <= LAW_VERSIONS_MAX);
    snprintf(list->parties[list->count++], PARTY_SIZE, "%s", party);
}

/* A list has the disputes of its predecessor's as of its opening. Empty if she has been in office
 * since, when more may have been made. */
static const char *inherited_by(const struct law *law, const struct succession *line,
                                const struct registration *r)
{
    const int32_t resumed = office_term_resumed(law, line->parties[0], r->owner, r->predecessor);
    return registry_day(law, r->opened_s) < resumed ? "" : r->predecessor;
}

err registration_find(struct law *law, const struct succession *line, struct registration *ret)
{
    size_t at = 0;
    do {
        TRY(read_registration(law, line->parties[at++], ret));
    } while (!ret->registered && at < line->count);

    struct succession inherited = {0};
    add_party(&inherited, inherited_by(law, line, ret));
    for (bool is_next = true; at < line->count; at++) {
        struct registration other;
        TRY(read_registration(law, line->parties[at], &other));
        if (!other.registered) {
            continue;
        }
        ret->irregular |= is_next && other.opened_s <= ret->opened_s &&
                          strcmp(ret->predecessor, other.owner) != 0;
        is_next = false;
        if (!succession_has(&inherited, other.owner)) {
            add_party(&ret->interim, other.owner);
        }
        add_party(&inherited, inherited_by(law, line, &other));
    }
    return err_ok();
}

err registration_code(const struct law *law, const struct registration *r,
                      char ret[COMMITMENT_TEXT_SIZE])
{
    uint8_t code[SALT_BYTES];
    random_bytes(code, sizeof code);
    hex_encode(bytes_of(code, sizeof code), ret);
    if (!r->registered) {
        return err_ok();
    }
    const struct bytes keys[] = {bytes_text(r->owner), bytes_text(law->name)};
    const struct rows_query query = query_of("handover", keys, LIST_KEYS);
    struct rows rows;
    rows_open(&rows, law->session, &query);
    const bool found = rows_next(&rows);
    if (found) {
        snprintf(ret, COMMITMENT_TEXT_SIZE, "%s", field_text(&rows.row, "code"));
    }
    TRY(rows_close(&rows));
    return found ? err_ok()
                 : err_fail(&law->session->why, ERR_DENIED,
                            "this profile cannot read the people list of %s; use her successor's",
                            r->owner);
}

/* ---- entries ---- */

static void wait_until(const struct law *law, int64_t payable_s, uint64_t now_ns,
                       struct account_status *status)
{
    status->payable_s = payable_s;
    if (status->state == ACCOUNT_PAYABLE && payable_s > (int64_t)(now_ns / NS_PER_S)) {
        status->state = ACCOUNT_WAITING;
        status->payable_from = registry_day(law, payable_s);
    }
}

static struct account_status read_status(const struct law *law, const struct registration *r,
                                         struct rows *rows, uint64_t now_ns)
{
    struct account_status status = {.state = field_true(&rows->row, "disputed") ? ACCOUNT_DISPUTED
                                                                                : ACCOUNT_PAYABLE,
                                    .changed_s = field_seconds(&rows->row, "changed")};
    status.payable_s =
        r->irregular ? status.changed_s + IRREGULAR_WAIT_S : field_seconds(&rows->row, "payable");
    if (field_text(&rows->row, "iban")[0] != '\0') {
        wait_until(law, status.payable_s, now_ns, &status);
    }
    return status;
}

static err read_waiting_time(const struct law *law, int64_t *ret_s)
{
    struct law registry;
    int32_t today = 0;
    TRY(law_ledger_day(law->session, &today));
    TRY(law_load(law->session, REGISTRY_CONTRACT, &registry));
    const int64_t ns = rules_term_number(law_today(&registry), bytes_text("waiting_time"), today);
    *ret_s = ns / (int64_t)NS_PER_S;
    law_done(&registry);
    return err_ok();
}

/* Up to version 2, the contract ends the wait for a payee's confirmation too, and does not record
 * who has confirmed. In a list without a checker it was not the checker, so the wait goes on. Only
 * in the list's first waiting time can such an account not be told from one of the first load. */
static err restore_waits(const struct law *law, const struct registration *r, uint64_t now_ns,
                         struct registry_entries *entries)
{
    int64_t wait_s = 0;
    for (size_t i = 0; i < entries->count && r->checker[0] == '\0'; i++) {
        struct account_status *status = &entries->list[i]->status;
        const int64_t since_opened_s = status->changed_s - r->opened_s;
        if (status->payable_s != 0 || entries->list[i]->commitment.account[0] == '\0' ||
            since_opened_s < WAIT_MIN_S ||
            status->changed_s + WAIT_MAX_S <= (int64_t)(now_ns / NS_PER_S)) {
            continue;
        }
        if (wait_s == 0) {
            TRY(read_waiting_time(law, &wait_s));
        }
        if (since_opened_s >= wait_s && status->changed_s + wait_s > (int64_t)(now_ns / NS_PER_S)) {
            wait_until(law, status->changed_s + wait_s, now_ns, status);
        }
    }
    return err_ok();
}

static void add_entry(struct registry_entries *entries, struct table_row *row,
                      struct account_status status)
{
    const char *party = json_string_value(json_array_get(row->keys, LIST_KEYS));
    if (party == NULL) {
        field_reject(row, "who");
        return;
    }
    struct registry_entry *entry = mem_new(1, sizeof *entry);
    snprintf(entry->party, PARTY_SIZE, "%s", party);
    snprintf(entry->commitment.details, COMMITMENT_TEXT_SIZE, "%s", field_text(row, "details"));
    snprintf(entry->commitment.account, COMMITMENT_TEXT_SIZE, "%s", field_text(row, "iban"));
    entry->no = field_int(row, "no");
    entry->status = status;
    entry->erased = commitment_is_erasure(&entry->commitment);
    if (entry->no >= INT32_MAX) {
        field_reject(row, "no");
    }
    if (entries->count == entries->capacity) {
        entries->capacity = (2 * entries->count) + 1;
        entries->list = (struct registry_entry **)mem_resize(
            (void *)entries->list, entries->capacity, sizeof(struct registry_entry *));
    }
    entries->list[entries->count++] = entry;
    (void)map_put(&entries->by_party, bytes_text(entry->party), entry);
}

static err read_objections(const struct law *law, const char *owner, const char *who,
                           struct registry_entries *entries)
{
    const struct bytes keys[] = {bytes_text(owner), bytes_text(law->name), session_text(who)};
    const struct rows_query query = query_of("objection", keys, LIST_KEYS + (who != NULL));
    struct rows rows;
    rows_open(&rows, law->session, &query);
    while (rows_next(&rows)) {
        const char *party = json_string_value(json_array_get(rows.row.keys, LIST_KEYS));
        const char *role = json_string_value(json_array_get(rows.row.keys, LIST_KEYS + 1));
        struct registry_entry *entry = map_get(&entries->by_party, session_text(party));
        if (entry == NULL || role == NULL) {
            continue;
        }
        entry->status.state = ACCOUNT_DISPUTED;
        if (json_object_get(entries->objections, party) == NULL) {
            json_object_set_new(entries->objections, party, json_array());
        }
        json_array_append_new(json_object_get(entries->objections, party),
                              json_pack("{ss ss}", "owner", owner, "role", role));
    }
    return rows_close(&rows);
}

static err add_interim_disputes(const struct law *law, const struct registration *r,
                                const char *who, struct registry_entries *entries)
{
    if (r->interim.count == 0) {
        return err_ok();
    }
    if (entries->objections == NULL || who == NULL) {
        json_decref(entries->objections);
        entries->objections = json_object();
    }
    for (size_t i = 0; i < r->interim.count; i++) {
        TRY(read_objections(law, r->interim.parties[i], who, entries));
    }
    return read_objections(law, r->owner, who, entries);
}

err registry_entries_read(struct law *law, const struct registration *r, const char *who,
                          struct registry_entries *entries)
{
    const struct bytes keys[] = {bytes_text(r->owner), bytes_text(law->name), session_text(who)};
    const struct rows_query query = query_of("entry", keys, LIST_KEYS + (who != NULL));
    struct rows rows;
    if (!r->registered || (who != NULL && registry_entries_find(entries, who) != NULL)) {
        return err_ok();
    }
    uint64_t now_ns = 0; /* the last block may be days old */
    TRY(law_ledger_now(law->session, &now_ns));
    rows_open(&rows, law->session, &query);
    while (rows_next(&rows)) {
        add_entry(entries, &rows.row, read_status(law, r, &rows, now_ns));
    }
    entries->partial |= rows.partial || rows.time_ns == 0;
    TRY(rows_close(&rows));
    TRY(restore_waits(law, r, now_ns, entries));
    return add_interim_disputes(law, r, who, entries);
}

const struct registry_entry *registry_entries_find(const struct registry_entries *entries,
                                                   const char *party)
{
    return map_get(&entries->by_party, bytes_text(party));
}

const struct registry_entry *registry_entries_listed(const struct registry_entries *entries,
                                                     const char *party)
{
    const struct registry_entry *entry = registry_entries_find(entries, party);
    return entry == NULL || entry->erased ? NULL : entry;
}

void registry_entries_done(struct registry_entries *entries)
{
    for (size_t i = 0; i < entries->count; i++) {
        free(entries->list[i]);
    }
    free((void *)entries->list);
    map_done(&entries->by_party);
    json_decref(entries->objections);
    *entries = (struct registry_entries){0};
}
