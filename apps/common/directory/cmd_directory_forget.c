/* concordat directory forget. The ledger comes first: an entry without its row would stop all
 * payments, while `directory verify` completes an erasure that the ledger records. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/directory/care_clients.h"
#include "apps/common/directory/directory_command.h"
#include "apps/common/directory/list_store.h"
#include "apps/common/directory/open_amounts.h"
#include "apps/common/directory/personal_files.h"
#include "apps/common/directory/pruned_people.h"
#include "apps/common/retention/hold_check.h"
#include "apps/common/retention/hold_register.h"
#include "apps/common/retention/retention.h"
#include "cli/common/show.h"
#include "input/json_access.h"

static const struct option OPTIONS[] = {
    {"contract", "NAME", "contract of the list", false},
    OWNER_OPTION,
    {"force", NULL, "erase her despite a balance, an open bank order or unknown clients", false},
    UNSIGNED_OPTION("out"),
    DIRECTORY_OPTION,
    HOLD_REGISTER_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct erasure {
    const char *who;
    char owner[PARTY_SIZE];
    struct list_in_force list;
    struct registry_writer writer;
    struct unsigned_requests unsent;
    size_t versions;
    struct meter_need need;
    struct care_clients clients;
    struct bank_identity identity; /* as the list had it before */
    struct personal_files remains;
};

static err record_erasure(struct directory_command *c, struct erasure *x)
{
    TRY(in_force_check_own(&x->list));
    if (!x->list.stored.has_index) {
        return err_fail(&c->session.why, ERR_CONFLICT,
                        "'%s' does not have the list of %s; name its folder with --directory",
                        c->folder.path, x->owner);
    }
    TRY(in_force_read_entries(&x->list, x->who));
    const struct registry_entry *entry = registry_entries_find(&x->list.entries, x->who);
    const struct index_versions versions = index_versions(x->list.stored.index, x->who);
    const uint8_t *salt = versions.count == 0 ? NULL : versions.rows[0].salt;
    const struct commitment mark = commitment_of_erasure(salt);
    TRY(stored_list_status(&x->list.stored));
    if (salt == NULL ? entry == NULL || entry->erased
                     : entry != NULL && commitment_erases(&entry->commitment, salt)) {
        return err_ok();
    }
    TRY(registry_writer_open(&c->session, x->owner, given_has(c->given, "out") ? &x->unsent : NULL,
                             &x->writer));
    return registry_writer_store(&x->writer, c->law.name, x->who, entry, &mark);
}

static err check_holds(struct directory_command *c, json_t *people, bool *ret_has_holds)
{
    for (void *at = json_object_iter(people); at != NULL; at = json_object_iter_next(people, at)) {
        TRY(retention_check_not_held(&c->law, json_object_iter_key(at)));
    }
    struct hold_count own;
    TRY(retention_count_holds(&c->law, &own));
    TRY(hold_check_released(&c->session, given_value(c->given, "register"), people, ret_has_holds));
    *ret_has_holds = *ret_has_holds || own.holds > 0 || own.is_hidden;
    return err_ok();
}

/* As in a pruning, a client's hold also keeps her representatives and caregivers. */
static err check_circle(struct directory_command *c, const struct erasure *x)
{
    json_auto_t *circle =
        in_force_circle(&x->list, x->who, json_object_get(x->clients.by_caregiver, x->who));
    bool has_holds = false;
    TRY(stored_list_status(&x->list.stored));
    const err e = check_holds(c, circle, &has_holds);
    if (err_is(e, ERR_CONFLICT) && json_object_size(circle) > 1) {
        return err_wrapf(&c->session.why, e,
                         "nothing was erased; a hold on anybody who may see the row of %s keeps it",
                         x->who);
    }
    TRY(e);
    const bool may_be_caregiver = json_object_get(x->clients.by_caregiver, x->who) != NULL ||
                                  !care_clients_has(&x->clients, x->who);
    if (has_holds && x->clients.is_partial && may_be_caregiver && !given_has(c->given, "force")) {
        return err_fail(&c->session.why, ERR_CONFLICT,
                        "nothing was erased; " CARE_CLIENTS_UNKNOWN_FORMAT, x->owner, "--force");
    }
    return err_ok();
}

/* Without an erasure mark on the ledger, the folder must keep an old file from restoring her. */
static err remember_erasure(struct directory_command *c, const struct erasure *x,
                            const json_t *parties)
{
    uint64_t now_ns = 0;
    TRY(law_ledger_now(&c->session, &now_ns));
    const struct pruned_people erased = {.owner = x->list.stored.owner,
                                         .parties = parties,
                                         .today =
                                             registry_day(&c->law, (int64_t)(now_ns / NS_PER_S)),
                                         .floor = INT32_MIN};
    return pruned_people_record(&c->folder, &erased, &c->session.why);
}

static err erase(struct directory_command *c, struct erasure *x)
{
    TRY(law_compile(&c->law));
    TRY(directory_command_check_party(c, x->who));
    TRY(directory_command_owner(c, x->owner));
    TRY(list_check_owner(&c->law, x->owner));
    TRY(retention_check_not_held(&c->law, x->who));
    const err owed =
        given_has(c->given, "force") ? err_ok() : open_amounts_check(&c->law, x->owner, x->who);
    if (err_is(owed, ERR_CONFLICT)) {
        return err_wrapf(&c->session.why, owed,
                         "nothing was erased; settle this first, or give --force");
    }
    TRY(owed);
    TRY(open_amounts_warn_if_admitted(&c->law, x->who, &x->need));
    TRY(care_clients_read(&c->law, &x->clients));
    TRY(folder_lock(&c->folder, &c->session.why));
    TRY(in_force_find(&c->law, &c->folder, x->owner, &x->list));
    TRY(stored_list_open(&x->list.stored));
    TRY(check_circle(c, x));
    if (x->list.registration.registered) {
        TRY(record_erasure(c, x));
    }
    TRY(unsigned_write(&x->unsent, &c->session));
    if (x->unsent.count > 0) {
        return err_ok();
    }
    json_auto_t *parties = json_pack("[s]", x->who);
    TRY(in_force_identify(&x->list, parties, &x->identity));
    TRY(in_force_forget(&x->list, parties, &x->versions));
    if (x->versions == 0 && x->list.entries.count == 0) {
        return err_fail(&c->session.why, ERR_CONFLICT,
                        "no version of the list of %s in '%s' has %s", x->owner, c->folder.path,
                        x->who);
    }
    return x->list.registration.registered ? err_ok() : remember_erasure(c, x, parties);
}

/* ---- what remains ---- */

/* A job sees one folder, and its caller must not learn who is in another owner's list. */
static void find_remains(struct directory_command *c, struct erasure *x)
{
    const struct personal_search search = {
        .directory = given_value(c->given, "directory"), .party = x->who, .identity = &x->identity};
    if (!c->folder.in_job) {
        x->remains = personal_files_collect(&c->session, &search);
        /* Both kinds are left to the officer. The certain ones are in other contracts' folders. */
        json_array_extend(x->remains.bank_entries, x->remains.doubtful_entries);
    }
}

/* A new object with the number of documents in each contract. */
static json_t *count_documents(const json_t *documents)
{
    json_t *counts = json_object();
    for (size_t i = 0; i < json_array_size(documents); i++) {
        const char *contract = json_get_text_or_null(json_array_get(documents, i), "contract");
        const json_int_t count = json_get_int(counts, contract);
        json_set_int(counts, contract, count + 1);
    }
    return counts;
}

/* NULL if nothing was searched. */
static json_t *remains_json(const struct personal_files *remains)
{
    if (remains->lists == NULL) {
        return NULL;
    }
    return json_pack("{sO so sO sb}", "lists", remains->lists, "documents",
                     count_documents(remains->documents), "bank_entries", remains->bank_entries,
                     "incomplete", remains->incomplete);
}

static void print_remains(const struct erasure *x, const struct given *g)
{
    const struct personal_files *remains = &x->remains;
    JSON_EACH (list, remains->lists) {
        printf("She is still in another list. To erase her there, run%s:\n"
               "  concordat directory forget %s --contract %s --owner %s\n",
               given_has(g, "directory") ? " with the same --directory" : "", x->who,
               json_get_text_or_null(list, "contract"), json_get_text_or_null(list, "owner"));
    }
    json_auto_t *counts = count_documents(remains->documents);
    for (void *at = json_object_iter(counts); at != NULL; at = json_object_iter_next(counts, at)) {
        printf("Her documents in the archive of %s: %lld\n", json_object_iter_key(at),
               json_integer_value(json_object_iter_value(at)));
    }
    directory_print_entries("", remains->bank_entries);
    if (remains->incomplete) {
        puts("Some files are unreadable and may still have her; `concordat directory verify` "
             "checks a contract's files.");
    }
    puts("Not covered: issued bank files, other people's rows, a workbook's further sheets, other "
         "directories, backups and the ledger.");
}

static void report(const struct erasure *x, const struct given *g)
{
    if (g->json) {
        show_json_line(json_pack("{ss so* so* sI sI sb so*}", "party", x->who, "admitted",
                                 x->need.is_admitted ? json_true() : NULL, "correctable_until",
                                 meter_need_day(&x->need), "versions", (json_int_t)x->versions,
                                 "requests", (json_int_t)x->writer.sender.requests, "done",
                                 x->unsent.count == 0, "remains", remains_json(&x->remains)));
    } else if (x->unsent.count > 0) {
        puts("Nothing is erased yet. Sign the request, then run this again.");
    } else {
        show_plain_output();
        printf("%s is erased from the list of %s (versions: %zu). Her issued documents remain.\n"
               "Delete her from your own spreadsheet too.\n",
               x->who, x->owner, x->versions);
        print_remains(x, g);
    }
}

static err forget(struct directory_command *c)
{
    struct erasure x = {.who = c->given->arguments[0], .identity = bank_identity_new()};
    const err e = erase(c, &x);
    if (!failed(e) && x.unsent.count == 0) {
        find_remains(c, &x);
    }
    if (!failed(e)) {
        report(&x, c->given);
    }
    personal_files_done(&x.remains);
    json_decref(x.clients.by_caregiver);
    bank_identity_done(&x.identity);
    in_force_done(&x.list);
    registry_writer_done(&x.writer);
    unsigned_done(&x.unsent);
    return e;
}

static int run(const struct given *g)
{
    return directory_command_run(g, given_value(g, "contract"), forget);
}

const struct command DIRECTORY_FORGET = {
    "directory forget",
    "PARTY",
    1,
    1,
    "Erase a person from a stored list and all its versions\n\n"
    "This includes her salt, so the ledger's hashes confirm no guess, and the lists of the\n"
    "owner's predecessors. A stored workbook becomes CSV. Issued documents remain.\n"
    "It names the other lists that have her, and the unbooked bank entries that may be hers.",
    OPTIONS,
    "  concordat directory forget solar.roq.m17 --contract solar.roq\n",
    run};
