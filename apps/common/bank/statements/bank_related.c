#include "apps/common/bank/statements/bank_related.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "apps/common/bank/statements/bank_account.h"
#include "base/mem.h"
#include "base/scoped.h"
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

static bool has_folder(struct bank_tables *b, const char *contract)
{
    struct folder folder;
    return !failed(folder_locate(b->settings.directory, &b->session, contract, &folder)) &&
           access(folder.path, F_OK) == 0;
}

err bank_related_find(struct bank_tables *b, bool only_here, json_t *names)
{
    json_auto_t *all = json_object();
    err e = bank_list_contracts(&b->session, all);
    json_object_del(all, b->law.name);
    for (void *at = json_object_iter(all); at != NULL && !failed(e);
         at = json_object_iter_next(all, at)) {
        const char *contract = json_object_iter_key(at);
        e = only_here && !has_folder(b, contract) ? err_ok() : add_if_related(b, contract, names);
        if (err_is(e, ERR_DENIED) || err_is(e, ERR_INVALID)) {
            e = err_ok();
        }
    }
    return e;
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

static err open_one(const struct bank_tables *b, const char *contract, struct bank_related **ret,
                    struct errtext *reterr)
{
    struct bank_related *r = mem_new(1, sizeof *r);
    r->contract = mem_text(contract);
    r->tables.settings = (struct bank_settings){.contract = r->contract,
                                                .directory = b->settings.directory,
                                                .needs_people = true,
                                                .shares_account = true};
    if (session_open(b->session.given, &r->tables.session) != EXIT_DONE) {
        free(r->contract);
        free(r);
        return err_fail(reterr, ERR_IO, "no second session");
    }
    const err e = load(r);
    if (failed(e)) {
        *reterr = r->tables.session.why;
        bank_related_free(r);
        return e;
    }
    *ret = r;
    return err_ok();
}

err bank_related_open(struct bank_tables *b, const json_t *names, bool collects,
                      struct bank_related **ret)
{
    *ret = NULL;
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *contract = json_string_value(json_array_get(names, i));
        struct bank_related *r = NULL;
        struct errtext why;
        if (!has_folder(b, contract)) {
            continue;
        }
        if (!failed(open_one(b, contract, &r, &why))) {
            r->next = *ret;
            *ret = r;
        } else if (collects) {
            return err_fail(&b->session.why, ERR_CONFLICT,
                            "nothing is ordered, because a debtor may be on hold in %s, which "
                            "cannot be checked: %s. Transfers alone need --only pay",
                            contract, why.text);
        } else {
            report_warning("the holds and accounts of %s could not be checked", contract);
        }
    }
    return err_ok();
}

static const struct sepa_holder *listed_in(const struct bank_related *r, const char *party)
{
    return r->tables.holders.source.found ? holders_find(&r->tables.holders, party) : NULL;
}

void bank_related_warn(const struct bank_related *first, const struct sepa_holder *account)
{
    for (const struct bank_related *r = first; r != NULL; r = r->next) {
        const struct sepa_holder *listed = listed_in(r, account->party);
        if (listed != NULL && strcmp(listed->iban, account->iban) != 0) {
            report_warning("%s has the account %s here, but %s in the list of %s; store a "
                           "change in both lists",
                           account->party, account->iban, listed->iban, r->tables.law.name);
        }
    }
}

/* A member number gives her another name in each contract, as in OLD.m17 and NEW.m17. It is the
 * same person if the mandate or the IBAN is the same too. */
static struct sepa_holder as_known_in(const struct bank_related *r, const char *contract,
                                      const struct sepa_holder *account)
{
    struct sepa_holder known = *account;
    char party[2 * PARTY_SIZE];
    const size_t size = strlen(contract);
    if (strncmp(account->party, contract, size) != 0 || account->party[size] != '.' ||
        listed_in(r, account->party) != NULL) {
        return known;
    }
    snprintf(party, sizeof party, "%s%s", r->tables.law.name, account->party + size);
    const struct sepa_holder *listed = listed_in(r, party);
    if (listed != NULL &&
        (strcmp(listed->iban, account->iban) == 0 ||
         (account->mandate[0] != '\0' && strcmp(listed->mandate, account->mandate) == 0))) {
        known.party = listed->party;
    }
    return known;
}

static err find_hold(struct bank_related *r, const struct sepa_holder *account, bool collects,
                     const struct match_order **ret)
{
    /* Another mandate in this contract does not reopen an account that ended in that one. */
    const struct sepa_holder *listed = listed_in(r, account->party);
    struct sepa_holder bare = {.party = account->party};
    memcpy(bare.iban, account->iban, sizeof bare.iban);
    const bool same_account = listed != NULL && strcmp(listed->iban, account->iban) == 0;
    struct bank_tables_batch next = {.made_s = BANK_NOT_ORDERED};
    struct bank_past past;
    TRY(bank_history_of(&r->history, same_account ? listed : &bare, &next, &past));
    if (past.hold != NULL && sepa_hold_of(past.hold->return_code) == SEPA_HOLD_ACCOUNT) {
        *ret = past.hold;
    } else if (collects) { /* with this contract's mandate, only holds on that one are found */
        next.collects = true;
        TRY(bank_history_of(&r->history, account, &next, &past));
        *ret = past.hold;
    }
    return err_ok();
}

/* Sets *ret if a return or rejection has ended this account or, for a direct debit, stops this
 * mandate. */
static err add_holds(struct bank_related *first, const char *contract,
                     const struct sepa_holder *account, bool collects,
                     const struct match_order **ret, struct errtext *reterr)
{
    for (struct bank_related *r = first; r != NULL && *ret == NULL; r = r->next) {
        const struct sepa_holder known = as_known_in(r, contract, account);
        const err e = find_hold(r, &known, collects, ret);
        if (failed(e)) {
            *reterr = r->tables.session.why;
            return e;
        }
    }
    return err_ok();
}

/* Counts their direct debits under this mandate. */
static err add_uses(struct bank_related *first, const char *contract,
                    const struct sepa_holder *account, struct mandate_life *life,
                    struct errtext *reterr)
{
    for (struct bank_related *r = first; r != NULL; r = r->next) {
        const struct sepa_holder known = as_known_in(r, contract, account);
        const err e = bank_mandate_add_use(&r->history, &known, life);
        if (failed(e)) {
            *reterr = r->tables.session.why;
            return e;
        }
    }
    return err_ok();
}

err bank_related_find_stop(struct bank_history *h, struct bank_related *first,
                           const struct sepa_holder *account, const struct bank_tables_batch *batch,
                           struct bank_stop *ret)
{
    struct errtext *why = &h->tables->session.why;
    struct bank_past past;
    TRY(bank_history_of(h, account, batch, &past));
    *ret = (struct bank_stop){.hold = past.hold,
                              .held_here = past.hold != NULL,
                              .is_doubtful = past.hold != NULL && !past.is_certain};
    TRY(add_holds(first, h->tables->law.name, account, batch->collects, &ret->hold, why));
    ret->is_old = ret->hold == NULL && batch->collects &&
                  batch->due > sepa_mandate_last_day(account->signed_day);
    if (ret->is_old) {
        TRY(bank_mandate_life(h, account, batch, &ret->life));
        TRY(add_uses(first, h->tables->law.name, account, &ret->life, why));
        ret->lapsed = batch->due > ret->life.last_day;
    }
    return err_ok();
}

void bank_related_free(struct bank_related *first)
{
    while (first != NULL) {
        SCOPED_FREE struct bank_related *r = first;
        first = r->next;
        bank_history_done(&r->history);
        archive_done(&r->archive);
        (void)bank_tables_close(&r->tables, err_ok(), EXIT_DONE);
        free(r->contract);
    }
}
