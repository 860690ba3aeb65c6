#include "apps/common/bank/statements/bank_files.h"

#include "apps/common/directory/stored_list.h"

/* A new object, whose keys are the other IBANs in the versions of the contract's own row. */
static json_t *former_accounts(struct bank_tables *b)
{
    char iban[COMMITTED_VALUE_SIZE];
    json_t *ibans = json_object();
    struct stored_list list = {.law = &b->law,
                               .folder = &b->folder,
                               .owner = b->holders.source.owner,
                               .header = header_naming(&b->law, b->holders.source.owner),
                               .quick = true};
    /* At a gateway, only the issuer may read her list's versions. */
    const bool may_read = !b->folder.in_job || bytes_equal(session_text(b->session.profile.party),
                                                           bytes_text(b->issuer));
    if (may_read && !failed(stored_list_open(&list))) {
        const struct index_versions versions = index_versions(list.index, b->own->party);
        for (size_t i = 0; i < versions.count; i++) {
            const char *one = committed_value(&versions.rows[i].person, PEOPLE_IBAN, iban);
            if (!versions.rows[i].abandoned && one[0] != '\0' && strcmp(one, b->own->iban) != 0) {
                json_object_set_new(ibans, one, json_null());
            }
        }
    }
    stored_list_close(&list);
    return ibans;
}

struct files {
    const char *const *paths;
    size_t count;
    struct columns *columns;
};

/* Returns whether a file is only about another account. */
static bool read_as(const struct files *files, const char *iban, struct camt *c)
{
    struct findings *findings = c->findings;
    bool foreign = false;
    findings_done(findings);
    *findings = (struct findings){0};
    camt_done(c);
    camt_init(c, iban, findings);
    c->columns = files->columns;
    for (size_t i = 0; i < files->count; i++) {
        const size_t before = c->statement_count;
        camt_read(c, files->paths[i]);
        foreign |= c->other[0] != '\0' && c->statement_count == before;
    }
    return foreign;
}

/* Balances and references are those of one account, so an import cannot mix two. */
static const char *read_as_former(struct bank_tables *b, const struct files *files, struct camt *c)
{
    json_auto_t *ibans = former_accounts(b);
    const char *found = NULL;
    for (void *at = json_object_iter(ibans); at != NULL && found == NULL;
         at = json_object_iter_next(ibans, at)) {
        const char *iban = arena_text(&b->arena, bytes_text(json_object_iter_key(at)));
        found = read_as(files, iban, c) ? NULL : iban;
    }
    if (found == NULL && json_object_size(ibans) > 0) {
        (void)read_as(files, b->own->iban, c);
    }
    return found;
}

bool bank_files_read(struct bank_account *a, const struct given *g, struct columns *columns,
                     struct camt *c)
{
    struct bank_tables *b = a->tables;
    const struct files files = {g->arguments + 1, g->argument_count - 1, columns};
    const bool is_given = a->iban != NULL;
    if (!is_given) {
        a->iban = b->own->iban;
    }
    if (!read_as(&files, a->iban, c)) {
        return true;
    }
    const char *former = is_given ? NULL : read_as_former(b, &files, c);
    if (former != NULL) {
        a->iban = former;
        report_note("these statements are of the former account %s", former);
    }
    return former != NULL;
}

/* An office may have begun with the account of one of its members. */
static bool is_of_another_party(const struct bank_account *a, const char *iban)
{
    for (const struct bank_tables *b = a->tables; b < a->tables + a->count; b++) {
        const struct sepa_holder *own = b->own != NULL ? b->own : a->tables->own;
        for (size_t i = 0; b->holders.source.found && i < b->holders.source.people.count; i++) {
            const struct sepa_holder *h = &b->holders.list[i];
            if (strcmp(h->iban, iban) == 0 && strcmp(h->party, own->party) != 0) {
                return true;
            }
        }
    }
    return false;
}

void bank_files_name_own_accounts(struct bank_account *a, struct match *m)
{
    struct bank_tables *b = a->tables;
    json_auto_t *ibans = former_accounts(b);
    json_object_set_new(ibans, b->own->iban, json_null());
    json_object_del(ibans, a->iban);
    const char **list =
        (const char **)arena_new(&b->arena, json_object_size(ibans) + 1, sizeof *list);
    for (void *at = json_object_iter(ibans); at != NULL; at = json_object_iter_next(ibans, at)) {
        if (!is_of_another_party(a, json_object_iter_key(at))) {
            list[m->own_iban_count++] = arena_text(&b->arena, bytes_text(json_object_iter_key(at)));
        }
    }
    m->own_ibans = list;
}
