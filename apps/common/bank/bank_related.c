#include "apps/common/bank/bank_related.h"

#include <stdlib.h>
#include <unistd.h>

#include "apps/common/bank/bank_account.h"
#include "base/mem.h"
#include "cli/common/profile_options.h"

static err add_if_related(struct bank_tables *b, const char *contract, json_t *names)
{
    struct law law;
    TRY(law_load(&b->session, contract, &law));
    const struct rules_event_facts *e =
        rules_program_event_find(law_today(&law), bytes_text("bank_order"));
    if (e != NULL && e->signer_count == 1 && bytes_equal(e->signers[0], bytes_text(b->issuer))) {
        json_array_append_new(names, json_string(contract));
    }
    law_done(&law);
    return err_ok();
}

err bank_related_find(struct bank_tables *b, json_t *names)
{
    json_t *all = json_object();
    err e = bank_list_contracts(&b->session, all);
    json_object_del(all, b->law.name);
    for (void *at = json_object_iter(all); at != NULL && !failed(e);
         at = json_object_iter_next(all, at)) {
        e = add_if_related(b, json_object_iter_key(at), names);
        e = err_is(e, ERR_DENIED) || err_is(e, ERR_INVALID) ? err_ok() : e;
    }
    json_decref(all);
    return e;
}

static bool has_folder(struct bank_tables *b, const char *contract)
{
    struct folder folder;
    return !failed(folder_locate(b->settings.directory, &b->session, contract, &folder)) &&
           access(folder.path, F_OK) == 0;
}

static err load(struct bank_related *r)
{
    struct bank_tables *b = &r->tables;
    TRY(bank_tables_load(b));
    const struct archive_request request = {.law = &b->law,
                                            .folder = &b->folder,
                                            .issuer = b->issuer,
                                            .registered = b->holders.source.registered};
    TRY(archive_begin(&request, &r->archive));
    return bank_history_read(b, &r->archive, &r->history);
}

static struct bank_related *open_one(const struct bank_tables *b, const char *contract)
{
    struct bank_related *r = mem_new(1, sizeof *r);
    r->tables.settings = (struct bank_settings){.contract = contract,
                                                .directory = b->settings.directory,
                                                .needs_people = true,
                                                .shares_account = true};
    if (session_open(b->session.given, &r->tables.session) != EXIT_DONE) {
        free(r);
        return NULL;
    }
    if (failed(load(r))) {
        bank_related_free(r);
        return NULL;
    }
    return r;
}

struct bank_related *bank_related_open(struct bank_tables *b, const json_t *names)
{
    struct bank_related *first = NULL;
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *contract = json_string_value(json_array_get(names, i));
        if (!has_folder(b, contract)) {
            continue;
        }
        struct bank_related *r = open_one(b, contract);
        if (r == NULL) {
            complain(EXIT_DONE, "warning: the holds and accounts of %s could not be checked",
                     contract);
            continue;
        }
        r->next = first;
        first = r;
    }
    return first;
}

err bank_related_check(struct bank_related *first, const struct sepa_holder *account,
                       const struct match_order **ret, struct errtext *reterr)
{
    const struct bank_tables_batch next = {.made_s = BANK_NOT_ORDERED};
    /* A mandate of this contract says nothing about a hold in another. */
    struct sepa_holder bare = {.party = account->party};
    memcpy(bare.iban, account->iban, sizeof bare.iban);
    for (struct bank_related *r = first; r != NULL; r = r->next) {
        const struct holders *holders = &r->tables.holders;
        const struct sepa_holder *listed =
            holders->source.found ? holders_find(holders, account->party) : NULL;
        if (listed != NULL && strcmp(listed->iban, account->iban) != 0) {
            complain(EXIT_DONE,
                     "warning: %s has the account %s here, but %s in the list of %s; store a "
                     "change in both lists",
                     account->party, account->iban, listed->iban, r->tables.law.name);
            listed = NULL;
        }
        struct bank_past past;
        const err e = bank_history_of(&r->history, listed == NULL ? &bare : listed, &next, &past);
        if (failed(e)) {
            *reterr = r->tables.session.why;
            return e;
        }
        if (past.hold != NULL && sepa_return_ends_account(past.hold->return_code)) {
            *ret = past.hold;
        }
    }
    return err_ok();
}

void bank_related_free(struct bank_related *first)
{
    while (first != NULL) {
        struct bank_related *r = first;
        first = r->next;
        bank_history_done(&r->history);
        archive_done(&r->archive);
        (void)bank_tables_close(&r->tables, err_ok(), EXIT_DONE);
        free(r);
    }
}
