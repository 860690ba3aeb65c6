/* concordat directory forget. The ledger comes first: an entry without its row would stop all
 * payments, while `directory verify` completes an erasure that the ledger records. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/directory/directory_command.h"
#include "apps/common/directory/list_store.h"
#include "apps/common/directory/open_amounts.h"
#include "apps/common/retention/hold_check.h"
#include "apps/common/retention/hold_register.h"
#include "apps/common/retention/retention.h"
#include "cli/common/show.h"

static const struct option OPTIONS[] = {
    {"contract", "NAME", "contract of the list", false},
    OWNER_OPTION,
    {"force", NULL, "erase her despite a balance or an open bank order", false},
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
};

static err record_erasure(struct directory_command *c, struct erasure *x)
{
    TRY(in_force_check_own(&x->list));
    TRY(stored_list_open(&x->list.stored));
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

static err erase(struct directory_command *c, struct erasure *x)
{
    TRY(directory_command_check_party(c, x->who));
    TRY(directory_command_owner(c, x->owner));
    TRY(list_check_owner(&c->law, x->owner));
    TRY(retention_check_not_held(&c->law, x->who));
    const err owed = given_has(c->given, "force") ? err_ok() : open_amounts_check(&c->law, x->who);
    if (err_is(owed, ERR_CONFLICT)) {
        return err_wrapf(&c->session.why, owed,
                         "nothing was erased; settle this first, or give --force");
    }
    TRY(owed);
    TRY(open_amounts_warn_if_admitted(&c->law, x->who, &x->need));
    TRY(hold_check_released(&c->session, given_value(c->given, "register"), x->who));
    TRY(folder_lock(&c->folder, &c->session.why));
    TRY(in_force_find(&c->law, &c->folder, x->owner, &x->list));
    if (x->list.registration.registered) {
        TRY(record_erasure(c, x));
    }
    TRY(unsigned_write(&x->unsent, &c->session));
    if (x->unsent.count > 0) {
        return err_ok();
    }
    json_t *parties = json_pack("[s]", x->who);
    const err e = in_force_forget(&x->list, parties, &x->versions);
    json_decref(parties);
    TRY(e);
    if (x->versions == 0 && x->list.entries.count == 0) {
        return err_fail(&c->session.why, ERR_CONFLICT,
                        "no version of the list of %s in '%s' has %s", x->owner, c->folder.path,
                        x->who);
    }
    return err_ok();
}

static void report(const struct erasure *x, bool json)
{
    if (json) {
        show_json_line(json_pack("{ss so* so* sI sI sb}", "party", x->who, "admitted",
                                 x->need.is_admitted ? json_true() : NULL, "correctable_until",
                                 meter_need_day(&x->need), "versions", (json_int_t)x->versions,
                                 "requests", (json_int_t)x->writer.requests, "done",
                                 x->unsent.count == 0));
    } else if (x->unsent.count > 0) {
        puts("Nothing is erased yet. Sign the request, then run this again.");
    } else {
        printf("%s is erased from the list of %s (versions: %zu). Her issued documents remain.\n"
               "Delete her from your own spreadsheet too.\n",
               x->who, x->owner, x->versions);
    }
}

static err forget(struct directory_command *c)
{
    struct erasure x = {.who = c->given->arguments[0]};
    const err e = erase(c, &x);
    if (!failed(e)) {
        report(&x, c->given->json);
    }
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
    "owner's predecessors. A stored workbook becomes CSV. Issued documents remain.",
    OPTIONS,
    "  concordat directory forget solar.roq.m17 --contract solar.roq\n",
    run};
