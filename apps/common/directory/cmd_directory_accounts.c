/* concordat directory list-waiting, confirm, dispute: the payee's and the checker's commands. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/directory/directory_command.h"
#include "apps/common/directory/list_in_force.h"
#include "apps/common/directory/registry_writer.h"
#include "apps/common/retention/hold_events.h"
#include "apps/formats/bank/sepa.h"
#include "cli/common/current_level.h"
#include "cli/common/show.h"
#include "input/json_access.h"

static void print_account(const json_t *account)
{
    printf("%s: %s", json_get_text(account, "party"), json_get_text(account, "state"));
    if (json_object_get(account, "payable") != NULL) {
        printf(" until %s", json_get_text(account, "payable"));
    }
    if (json_object_get(account, "proof") == NULL) {
        puts("; this directory does not have the account");
        return;
    }
    printf("; %s, holder ", json_get_text(account, "iban"));
    json_dumpf(json_object_get(account, "holder"), stdout, JSON_ENCODE_ANY);
    if (json_object_get(account, "old_iban") != NULL) {
        printf("; previously %s", json_get_text(account, "old_iban"));
    }
    putchar('\n');
}

struct search {
    const char *who;    /* NULL: everybody who is not payable */
    const char *owner;  /* NULL: any */
    const char *reader; /* not NULL: only her own account, unless she owns or checks the list */
    json_t *accounts;
    size_t lists;
    json_t *owners;  /* of the lists so far, as keys; two parties may inherit the same one */
    json_t *interim; /* not NULL: gets the lists' interim owners, as keys */
};

/* Reading an entry is not enough to be shown the account: a grant gives that too. */
static err find_if_represents(struct list_in_force *list, const struct search *s, bool *ret)
{
    struct law registry;
    TRY(law_load(list->stored.law->session, REGISTRY_CONTRACT, &registry));
    json_t *arguments = json_pack("{ss ss ss}", "owner", list->stored.owner, "list_of",
                                  list->stored.law->name, "who", s->who);
    const err e = hold_event_try(
        (struct hold_event){
            .law = &registry, .signer = s->reader, .action = "dispute", .arguments = arguments},
        ret);
    law_done(&registry);
    return e;
}

static err search_list(void *context, struct list_in_force *list)
{
    struct search *s = context;
    if (!list->registration.registered || json_object_get(s->owners, list->stored.owner) != NULL ||
        (s->owner != NULL && !succession_has(&list->line, s->owner))) {
        return err_ok();
    }
    const bool sees_all = s->reader == NULL || strcmp(s->reader, list->line.parties[0]) == 0 ||
                          strcmp(s->reader, list->registration.checker) == 0;
    json_object_set_new(s->owners, list->stored.owner, json_true());
    for (size_t i = 0; s->interim != NULL && i < list->registration.interim.count; i++) {
        json_object_set_new(s->interim, list->registration.interim.parties[i], json_true());
    }
    bool may_see = sees_all || s->who == NULL || strcmp(s->who, s->reader) == 0;
    if (!may_see) {
        TRY(find_if_represents(list, s, &may_see));
    }
    if (!may_see) {
        return err_ok();
    }
    list->stored.quick = true;
    TRY(stored_list_open(&list->stored));
    TRY(in_force_read_entries(list, sees_all || s->who != NULL ? s->who : s->reader));
    for (size_t i = 0; i < list->entries.count; i++) {
        const struct registry_entry *entry = list->entries.list[i];
        if (!entry->erased && (s->who != NULL || entry->status.state != ACCOUNT_PAYABLE)) {
            json_array_append_new(s->accounts, in_force_account(list, entry));
        }
    }
    return stored_list_status(&list->stored);
}

static err search_lists(struct directory_command *c, struct search *s)
{
    s->owners = json_object();
    const err e = in_force_each(&c->law, &c->folder, search_list, s);
    s->lists = json_object_size(s->owners);
    json_decref(s->owners);
    return e;
}

/* ---- waiting ---- */

static err list_waiting(struct directory_command *c)
{
    const char *payee = given_value(c->given, "payee");
    if (payee != NULL) {
        TRY(directory_command_check_party(c, payee));
    }
    struct search s = {
        .who = payee, .reader = given_value(c->given, "reader"), .accounts = json_array()};
    const err e = search_lists(c, &s);
    if (!failed(e) && c->given->json) {
        show_json_line(json_pack("{sO}", "accounts", s.accounts));
    } else if (!failed(e) && s.lists == 0) {
        printf("%s has no registered list\n", c->law.name);
    } else if (!failed(e)) {
        show_plain_output();
        for (size_t i = 0; i < json_array_size(s.accounts); i++) {
            print_account(json_array_get(s.accounts, i));
        }
        printf("%saccounts that this profile may see: %zu\n",
               payee == NULL ? "waiting or disputed " : "", json_array_size(s.accounts));
    }
    json_decref(s.accounts);
    return e;
}

static int run_waiting(const struct given *g)
{
    return directory_command_run(g, g->arguments[0], list_waiting);
}

static const struct option WAITING_OPTIONS[] = {
    {"reader", "PARTY", "only her account, and those of lists that she owns or checks", false},
    {"payee", "PARTY", "only this party's account, in any state; a reader may name her ward",
     false},
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

const struct command DIRECTORY_LIST_WAITING = {
    "directory list-waiting",
    "CONTRACT",
    1,
    1,
    "List unconfirmed and disputed accounts\n\n"
    "A list's owner and checker see all of them; a payee sees her own,\nand a guardian those of "
    "her wards.",
    WAITING_OPTIONS,
    "  concordat directory list-waiting city.care\n",
    run_waiting};

/* ---- confirm and dispute ---- */

/* The ledger's commitment shows whether the file is true, whoever made it. */
static err take_proof(struct directory_command *c, const char *path, json_t *account)
{
    json_error_t error;
    json_t *file = json_load_file(path, 0, &error);
    if (file == NULL) {
        return err_fail(&c->session.why, ERR_INVALID, "--proof: %s", error.text);
    }
    const json_t *accounts = json_object_get(file, "accounts");
    bool proven = false;
    for (size_t i = 0; i < json_array_size(accounts) && !proven; i++) {
        json_t *proof = json_object_get(json_array_get(accounts, i), "proof");
        struct person p = {.cells[PEOPLE_PARTY] = json_get_text(account, "party")};
        proven =
            commitment_check_proof(c->law.name, proof, json_get_text(account, "commitment"), &p);
        if (proven) {
            json_object_update_new(account, json_pack("{sO ss ss}", "proof", proof, "iban",
                                                      p.cells[PEOPLE_IBAN], "holder",
                                                      p.cells[PEOPLE_HOLDER]));
        }
    }
    json_decref(file);
    return proven ? err_ok()
                  : err_fail(&c->session.why, ERR_CONFLICT,
                             "%s does not show the signed account; ask for a new one", path);
}

/* Leaves the one account that the arguments name in the array. */
static err find_account(struct directory_command *c, json_t *accounts, json_t *interim)
{
    struct search s = {.who = c->given->arguments[1],
                       .owner = given_value(c->given, "owner"),
                       .accounts = accounts,
                       .interim = interim};
    json_array_clear(accounts);
    TRY(directory_command_check_party(c, s.who));
    TRY(search_lists(c, &s));
    if (json_array_size(accounts) > 1) {
        return err_fail(&c->session.why, ERR_INVALID, "%s is in several lists; give --owner",
                        s.who);
    }
    if (json_array_size(accounts) == 0) {
        return err_fail(&c->session.why, ERR_DENIED,
                        "%s is in no registered list of %s, or this profile may not see her entry",
                        s.who, c->law.name);
    }
    const char *proof = given_value(c->given, "proof");
    return proof == NULL ? err_ok() : take_proof(c, proof, json_array_get(accounts, 0));
}

static err check_iban(struct directory_command *c, const json_t *account)
{
    char iban[SEPA_ID_SIZE];
    const char *problem = iban_parse(given_value(c->given, "iban"), iban);
    if (problem != NULL) {
        return err_fail(&c->session.why, ERR_INVALID, "--iban: %s", problem);
    }
    if (json_object_get(account, "proof") == NULL) {
        return err_fail(
            &c->session.why, ERR_CONFLICT,
            "the account cannot be checked here; ask the list's owner for the output of "
            "`concordat directory list-waiting %s --reader %s --json`, and give that file as "
            "--proof",
            c->law.name, json_get_text(account, "party"));
    }
    if (strcmp(iban, json_get_text(account, "iban")) != 0) {
        return err_fail(&c->session.why, ERR_CONFLICT,
                        "the list has another account for %s: '%s'; if that is wrong, run "
                        "`concordat directory dispute`",
                        json_get_text(account, "party"), json_get_text(account, "iban"));
    }
    return err_ok();
}

static err find_signer(struct directory_command *c, const json_t *account, const char **ret)
{
    const struct profile *profile = &c->session.profile;
    const char *const candidates[] = {json_get_text(account, "party"),
                                      json_get_text(account, "checker"), profile->party};
    *ret = given_value(c->given, "as");
    for (size_t i = 0; *ret == NULL && i < sizeof candidates / sizeof *candidates; i++) {
        if (candidates[i] != NULL && profile_key_path(profile, candidates[i]) != NULL &&
            strcmp(candidates[i], json_get_text(account, "owner")) != 0) {
            *ret = candidates[i];
        }
    }
    return *ret != NULL ? err_ok()
                        : err_fail(&c->session.why, ERR_DENIED,
                                   "this needs the key of the payee or of the list's checker, or "
                                   "--as GUARDIAN; the "
                                   "list's owner cannot do it");
}

static json_t *withdrawal(const struct directory_command *c, const char *owner)
{
    return json_pack("{ss ss ss}", "owner", owner, "list_of", c->law.name, "who",
                     c->given->arguments[1]);
}

/* The contract is asked, because each list has its own checker and its own readers. */
static err may_withdraw(struct directory_command *c, const char *signer, const char *owner,
                        bool *ret)
{
    struct law registry;
    TRY(law_load(&c->session, REGISTRY_CONTRACT, &registry));
    const err e = hold_event_try((struct hold_event){.law = &registry,
                                                     .signer = signer,
                                                     .action = "withdraw",
                                                     .arguments = withdrawal(c, owner)},
                                 ret);
    law_done(&registry);
    return e;
}

/* Withdraws the signer's disputes in the lists of owners who have served in between. */
static err withdraw_elsewhere(struct directory_command *c, json_t *interim,
                              struct registry_writer *w, bool *ret_any)
{
    for (void *at = json_object_iter(interim); at != NULL;
         at = json_object_iter_next(interim, at)) {
        const char *owner = json_object_iter_key(at);
        bool is_hers = false;
        TRY(may_withdraw(c, w->sender.signer, owner, &is_hers));
        if (is_hers) {
            TRY(sender_add(&w->sender, "withdraw", withdrawal(c, owner)));
        }
        *ret_any |= is_hers;
    }
    return err_ok();
}

/* The checker of such a list cannot read the present one, so she does not learn the new state. */
static err withdraw_unseen(struct directory_command *c, json_t *accounts, json_t *interim,
                           struct registry_writer *w)
{
    const char *signer = NULL;
    bool any = false;
    TRY(find_signer(c, NULL, &signer));
    TRY(registry_writer_open(&c->session, signer, NULL, w));
    TRY(withdraw_elsewhere(c, interim, w, &any));
    if (!any) {
        return err_fail(&c->session.why, ERR_DENIED,
                        "%s has not disputed the account of %s, or this profile may not see it",
                        signer, c->given->arguments[1]);
    }
    json_array_append_new(
        accounts, json_pack("{ss ss}", "party", c->given->arguments[1], "state", "withdrawn"));
    return sender_flush(&w->sender);
}

static err respond_with(struct directory_command *c, json_t *accounts, json_t *interim,
                        struct registry_writer *w)
{
    const bool confirms = c->given->command == &DIRECTORY_CONFIRM;
    const bool withdraws = given_has(c->given, "withdraw");
    const char *objection = withdraws ? "withdraw" : "dispute";
    const char *signer = NULL;
    const err e = find_account(c, accounts, interim);
    if (err_is(e, ERR_DENIED) && withdraws && json_object_size(interim) > 0) {
        json_array_clear(accounts);
        return withdraw_unseen(c, accounts, interim, w);
    }
    TRY(e);
    const json_t *account = json_array_get(accounts, 0);
    if (confirms) { /* a dispute stops a payment, so it works at every level */
        TRY(level_require_current(&c->session));
        TRY(check_iban(c, account));
    }
    TRY(find_signer(c, account, &signer));
    TRY(registry_writer_open(&c->session, signer, NULL, w));
    bool is_elsewhere = false;
    bool is_here = true;
    if (confirms || withdraws) {
        TRY(withdraw_elsewhere(c, interim, w, &is_elsewhere));
    }
    if (withdraws && is_elsewhere) {
        TRY(may_withdraw(c, signer, json_get_text(account, "owner"), &is_here));
    }
    if (is_here) {
        TRY(sender_add(&w->sender, confirms ? "confirm" : objection,
                       json_pack("{ss ss ss ss*}", "owner", json_get_text(account, "owner"),
                                 "list_of", c->law.name, "who", json_get_text(account, "party"),
                                 "iban", confirms ? json_get_text(account, "commitment") : NULL)));
    }
    TRY(sender_flush(&w->sender));
    return find_account(c, accounts, NULL);
}

/* After a confirmation. */
static void explain_state(const char *state)
{
    if (strcmp(state, "disputed") == 0) {
        report_note("the account stays disputed until whoever has disputed it "
                    "confirms or withdraws: the payee or her guardian, or the checker");
    } else if (strcmp(state, "waiting") == 0) {
        report_note("the account still waits; only the confirmation of the list's "
                    "checker can shorten that");
    }
}

static err respond(struct directory_command *c)
{
    struct registry_writer writer = {0};
    json_auto_t *accounts = json_array();
    json_auto_t *interim = json_object();
    const err e = respond_with(c, accounts, interim, &writer);
    if (!failed(e) && c->given->json) {
        show_json_line(json_incref(json_array_get(accounts, 0)));
    } else if (!failed(e)) {
        show_plain_output();
        print_account(json_array_get(accounts, 0));
    }
    if (!failed(e) && c->given->command == &DIRECTORY_CONFIRM) {
        explain_state(json_get_text(json_array_get(accounts, 0), "state"));
    }
    registry_writer_done(&writer);
    return e;
}

static int run_response(const struct given *g)
{
    if (g->command == &DIRECTORY_CONFIRM && !given_has(g, "iban")) {
        return complain(EXIT_USAGE, "directory confirm needs --iban, as the payee has stated it");
    }
    return directory_command_run(g, g->arguments[0], respond);
}

#define SIGNER_OPTION                                                                              \
    {"as", "PARTY", "signing party; default: the payee, the checker or the profile's", false}
#define LIST_OPTION {"owner", "PARTY", "whose list, if she is in several", false}

static const struct option CONFIRM_OPTIONS[] = {
    {"iban", "IBAN", "the account that you know to be hers", false},
    {"proof", "FILE", "output of the owner's `directory list-waiting --reader PAYEE --json`",
     false},
    SIGNER_OPTION,
    LIST_OPTION,
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static const struct option DISPUTE_OPTIONS[] = {
    {"withdraw", NULL, "end your dispute without confirming the account", false},
    SIGNER_OPTION,
    LIST_OPTION,
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

const struct command DIRECTORY_CONFIRM = {
    "directory confirm",
    "CONTRACT PAYEE",
    2,
    2,
    "Confirm an account, as payee, guardian or checker\n\n"
    "Fails unless --iban is the signed account. That needs the list's folder or --proof.\n"
    "It ends your own dispute. Only the checker's confirmation also ends the wait.",
    CONFIRM_OPTIONS,
    "  concordat directory confirm city.care els --iban 'NL91 ABNA 0417 1643 00'\n",
    run_response};

const struct command DIRECTORY_DISPUTE = {
    "directory dispute",
    "CONTRACT PAYEE",
    2,
    2,
    "Stop payments to an account, as payee, guardian or checker\n\n"
    "The dispute outlasts changes to the list, until you confirm or withdraw.",
    DISPUTE_OPTIONS,
    "  concordat directory dispute city.care els\n",
    run_response};
