#include "apps/energy/import/predecessor.h"

#include "apps/common/archive/archive.h"
#include "apps/common/bank/statements/bank_account.h"
#include "apps/common/directory/folder.h"
#include "apps/common/directory/issuer_list.h"
#include "apps/energy/import/community.h"
#include "apps/energy/import/member_list.h"
#include "apps/formats/text/locale.h"
#include "base/scoped.h"
#include "cli/governance/pauses.h"
#include "clients/core/rows.h"
#include "clients/core/state_cache.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

struct move {
    struct list_import *import;
    struct law old;
    json_t *billed, *read; /* sets of months, by their first days */
    json_t *cents;         /* each member's credit, by her new name */
    json_t *offices;       /* the set of present and earlier organisers and tax offices */
    struct archive archive;
    json_t *unwritten; /* a set of months */
    err archive_failure;
};

static err refuse_hidden(struct move *v, const char *place)
{
    return err_fail(&v->old.session->why, ERR_DENIED,
                    "this profile does not read all of %s/%s; use that of its organiser, or get a "
                    "read grant",
                    v->old.name, place);
}

/* Skips a table that lacks the field. */
static err scan(struct move *v, const char *table, const char *field,
                void (*on_row)(void *ctx, struct table_row *row), void *ctx)
{
    const struct table_scan all = {v->old.programs[0], table, NULL, ROWS_VISIBLE, on_row, ctx};
    struct rows rows = {0};
    if (program_has_field(all.program, table, field)) {
        TRY(rows_for_each(v->old.session, &all, false, &rows));
    }
    return rows.partial ? refuse_hidden(v, table) : err_ok();
}

static const char *organiser_of(struct move *v, const struct law *law)
{
    return arena_text(&v->import->arena,
                      rules_party_in_role(law_today(law), bytes_text("organiser")));
}

static struct bytes month_name(const char *first_day)
{
    return bytes_of(first_day, strlen("YYYY-MM"));
}

/* ---- months ---- */

static void on_month(void *ctx, struct table_row *row)
{
    json_object_set_new(ctx, field_text(row, "period"), json_true());
}

static err closing_changes_amounts(struct move *v, const char *month, bool *ret)
{
    SCOPED(arena) a = arena_empty(RULES_APPLY_ARENA_MAX);
    struct rules_out out;
    struct state_cache *mirror = state_cache_new(v->old.session, v->old.programs[0]);
    struct law_event event = {.action = bytes_text("close"),
                              .json = bytes_text(arena_printf(&a, "{\"period\":\"%s\"}", month))};
    err e = law_type_event(&v->old, &event, &a);
    e = failed(e) ? e : state_cache_try(mirror, &v->old, &event, &a, &out);
    if (!failed(e) && state_cache_filtered(mirror)) {
        e = refuse_hidden(v, "supply");
    }
    *ret = !failed(e) && out.posting_count > 0;
    state_cache_free(mirror);
    return e;
}

static err check_months(struct move *v)
{
    struct findings *f = &v->import->findings;
    char first[CIVIL_DATE_TEXT_MAX];
    int32_t first_day = 0;
    const char *month = NULL;
    json_t *unused = NULL;
    TRY(member_list_first_day(v->import, &first_day));
    civil_day_print(first_day, first);
    TRY(scan(v, "closed", "period", on_month, v->billed));
    TRY(scan(v, "line", "payee", on_month, v->billed));
    TRY(scan(v, "surplus", "period", on_month, v->read));
    json_object_foreach(v->billed, month, unused)
    {
        if (strcmp(month, first) >= 0) {
            find_fault(f, NULL, month_name(month),
                       "%s has billed these months, and %s could bill them again; set up a "
                       "community that begins after them",
                       v->old.name, v->import->law->name);
        }
    }
    json_object_foreach(v->read, month, unused)
    {
        bool is_open = strcmp(month, first) < 0;
        if (json_object_get(v->billed, month) != NULL) {
            TRY(closing_changes_amounts(v, month, &is_open));
        }
        if (is_open) {
            find_fault(f, NULL, month_name(month),
                       "%s has not billed these months, or they have changed since; close each "
                       "with `concordat submit %s close --arg period=YYYY-MM-01`",
                       v->old.name, v->old.name);
        }
    }
    return err_ok();
}

/* ---- invoices ---- */

static void on_invoice(void *ctx, struct table_row *row)
{
    struct move *v = ctx;
    const char *month = field_text(row, "period");
    if (failed(v->archive_failure) || json_object_get(v->unwritten, month) != NULL) {
        return;
    }
    const struct archive_id id = {.kind = "invoice",
                                  .number = arena_printf(&v->import->arena, "%s-%lld",
                                                         field_text(row, "seller"),
                                                         (long long)field_int(row, "no"))};
    bool is_written = true;
    v->archive_failure = archive_was_issued(&v->archive, &id, &is_written);
    if (!is_written) {
        on_month(v->unwritten, row);
        find_warning(&v->import->findings, NULL, month_name(month),
                     "%s has invoices of these months that were never written; their amounts move "
                     "all the same, but only `invoice write` of release 0.6 renders them, and only "
                     "before the pause",
                     v->old.name);
    }
}

static err name_unwritten(struct move *v, const char *directory)
{
    struct folder folder = {0};
    struct archive_request request = {
        .law = &v->old, .folder = &folder, .issuer = organiser_of(v, &v->old)};
    err e = folder_locate(directory, v->old.session, v->old.name, &folder);
    e = failed(e) ? e : issuer_list_is_registered(&v->old, request.issuer, &request.registered);
    e = failed(e) ? e : archive_begin(&request, &v->archive);
    e = failed(e) ? e : scan(v, "document", "seller", on_invoice, v);
    e = failed(e) ? e : scan(v, "invoice", "seller", on_invoice, v);
    archive_done(&v->archive);
    folder_close(&folder);
    return failed(e) ? e : v->archive_failure;
}

/* ---- bank orders ---- */

static void on_order(void *ctx, struct table_row *row)
{
    if (strcmp(field_text(row, "state"), "open") == 0) {
        json_object_set_new(ctx, field_text(row, "batch"), json_true());
    }
}

static err check_orders(struct move *v)
{
    json_auto_t *batches = json_object();
    const char *batch = NULL;
    json_t *unused = NULL;
    TRY(scan(v, "bank_item", "state", on_order, batches));
    json_object_foreach(batches, batch, unused)
    {
        find_fault(&v->import->findings, NULL, bytes_text(batch),
                   "%s has open orders in these batches; book them with `concordat bank import`, "
                   "or withdraw those that the bank will not execute",
                   v->old.name);
    }
    return err_ok();
}

static void tell_of_pause(struct move *v, bool is_paused, bool has_work, bool dry_run)
{
    struct findings *f = &v->import->findings;
    if (is_paused && has_work) {
        find_fault(f, NULL, bytes_text(v->old.name),
                   "this contract is paused, and takes none of that until the institutions run "
                   "`concordat contract resume %s --propose --grace 0`",
                   v->old.name);
    } else if (!is_paused && !has_work) {
        (dry_run ? find_note : find_fault)(
            f, NULL, bytes_text(v->old.name),
            "this contract could still collect its balances; as the last step before they move, "
            "the institutions stop it with `concordat contract pause`");
    }
}

/* ---- balances ---- */

static bool is_listed(struct list_import *m, const char *party)
{
    for (size_t i = 0; i < m->row_count; i++) {
        if (strcmp(member_list_party(m, &m->rows[i], "owner"), party) == 0) {
            return true;
        }
    }
    return false;
}

/* A member keeps her name, or her number: OLD.m17 becomes NEW.m17. NULL if the list lacks her. */
static const char *new_name(struct move *v, const char *party)
{
    struct list_import *m = v->import;
    const struct bytes supplier = bytes_text("supplier");
    if (bytes_equal(bytes_text(party), rules_party_in_role(law_today(&v->old), supplier))) {
        return arena_text(&m->arena, rules_party_in_role(law_today(m->law), supplier));
    }
    const size_t size = strlen(v->old.name);
    if (!is_listed(m, party) && strncmp(party, v->old.name, size) == 0 && party[size] == '.') {
        party = arena_printf(&m->arena, "%s%s", m->law->name, party + size);
    }
    return is_listed(m, party) ? party : NULL;
}

static void note_left_behind(struct move *v, const struct listed_account *account)
{
    struct arena *a = &v->import->arena;
    find_warning(
        &v->import->findings, NULL, bytes_of(NULL, 0),
        "%s/%s has %s, which is no member's and does not move; settle it before the pause, "
        "or carry it over in your own books",
        v->old.name, arena_text(a, account->place), arena_text(a, account->amount));
}

static void add_balance(struct move *v, const struct listed_account *account)
{
    char *party = strchr(arena_text(&v->import->arena, account->place), '[') + 1;
    party += party[0] == '"';
    party[strcspn(party, "\"]")] = '\0';
    if (json_object_get(v->offices, party) != NULL) {
        note_left_behind(v, account);
        return;
    }
    const char *name = new_name(v, party);
    if (name == NULL) {
        find_fault(&v->import->findings, NULL, bytes_text(party),
                   "these parties have a balance in %s, but the list lacks them; add their rows, "
                   "with the last day if they have left",
                   v->old.name);
        return;
    }
    json_set_int(v->cents, name, json_get_int(v->cents, name) + account->quanta);
}

static bool has_family(const struct rules_program *program, const char *name)
{
    for (size_t i = 0; i < rules_program_facts(program)->family_count; i++) {
        if (bytes_equal(rules_program_family(program, i)->name, bytes_text(name))) {
            return true;
        }
    }
    return false;
}

/* Calls `on_balance` for each account that is not empty. */
static err read_family(struct move *v, const char *family,
                       void (*on_balance)(struct move *v, const struct listed_account *account))
{
    struct session *s = v->old.session;
    struct accounts_request q = {.contract = bytes_text(v->old.name), .family = bytes_text(family)};
    struct accounts_reply *page = NULL;
    struct bytes answer;
    if (!has_family(v->old.programs[0], family)) {
        return err_ok();
    }
    do {
        accounts_request_encode(&q, &s->request);
        TRY(session_ask(s, METHOD_ACCOUNTS, &answer));
        TRY(accounts_reply_decode(answer, &s->arena, &page, &s->why));
        if (page->filtered) {
            return refuse_hidden(v, family);
        }
        for (size_t i = 0; i < page->account_count; i++) {
            if (page->accounts[i].quanta != 0) {
                on_balance(v, &page->accounts[i]);
            }
        }
        q.page_token = arena_copy(&v->import->arena, page->next_page_token);
    } while (q.page_token.size > 0);
    return err_ok();
}

static err add_offices(struct move *v, const char *role)
{
    struct arena *a = &v->import->arena;
    const struct bytes holder = rules_party_in_role(law_today(&v->old), bytes_text(role));
    struct law_parties earlier;
    TRY(law_predecessors(&v->old, holder, &earlier));
    json_object_set_new(v->offices, arena_text(a, holder), json_true());
    for (size_t i = 0; i < earlier.count; i++) {
        json_object_set_new(v->offices, arena_text(a, earlier.names[i]), json_true());
    }
    return err_ok();
}

static err read_balances(struct move *v, json_t *balances)
{
    static const char *const OF_PARTIES[] = {"wallet", "ar", "ap"};
    static const char *const OTHERS[] = {"vat_due", "excise_due", "premium", "credits"};
    const char *party = NULL;
    json_t *credit = NULL;
    TRY(add_offices(v, "organiser"));
    TRY(add_offices(v, "tax_office"));
    for (size_t i = 0; i < sizeof OF_PARTIES / sizeof *OF_PARTIES; i++) {
        TRY(read_family(v, OF_PARTIES[i], add_balance));
    }
    for (size_t i = 0; i < sizeof OTHERS / sizeof *OTHERS; i++) {
        TRY(read_family(v, OTHERS[i], note_left_behind));
    }
    json_object_foreach(v->cents, party, credit)
    {
        const char *debt = locale_digits(&v->import->arena, -json_integer_value(credit),
                                         EUR_DECIMALS, EUR_DECIMALS);
        json_object_set_new(balances, party, json_sprintf("%s EUR", debt));
    }
    return err_ok();
}

/* ---- the members' bank accounts ---- */

static bool is_other_account(const struct person *was, const struct person *is)
{
    const struct sepa_holder before = holders_account(was);
    const struct sepa_holder now = holders_account(is);
    return now.iban[0] != '\0' &&
           (strcmp(now.iban, before.iban) != 0 || strcmp(now.name, before.name) != 0);
}

/* A list's first version lets no account wait, so only confirmed accounts may move. */
static void compare_accounts(struct move *v, const struct issuer_list *before,
                             const struct people *now)
{
    struct findings *f = &v->import->findings;
    for (size_t i = 0; i < before->people.count; i++) {
        const struct person *was = &before->people.list[i];
        const char *party = was->cells[PEOPLE_PARTY];
        const char *name = new_name(v, party);
        const struct person *is = people_find(now, name != NULL ? name : party);
        if (is != NULL && is_other_account(was, is)) {
            find_fault(f, &is->at, bytes_text(is->cells[PEOPLE_PARTY]),
                       "%s has another bank account or holder in its list; move with that one, and "
                       "change it afterwards, so that the change waits for its confirmation",
                       v->old.name);
        } else if (is != NULL && issuer_list_account(before, party).state != ACCOUNT_PAYABLE) {
            find_fault(f, &is->at, bytes_text(is->cells[PEOPLE_PARTY]),
                       "this bank account still waits or is disputed in %s; move once `concordat "
                       "directory list-waiting %s` no longer has it",
                       v->old.name, v->old.name);
        }
    }
}

static err check_accounts(struct move *v, const char *directory)
{
    struct list_import *m = v->import;
    struct folder folder = {0};
    struct issuer_list before = {0};
    struct people now;
    struct findings reported = {0}; /* by the import itself */
    TRY(folder_locate(directory, v->old.session, v->old.name, &folder));
    const struct issuer_list_request request = {
        .law = &v->old, .folder = &folder, .issuer = organiser_of(v, &v->old), .dry_run = true};
    const int code = issuer_list_load(&request, &before);
    people_read(m->path, m->law->name, &now, &reported);
    people_bind_roles(&now, law_today(m->law));
    if (code == EXIT_DONE && before.registered) {
        compare_accounts(v, &before, &now);
    }
    findings_done(&reported);
    people_done(&now);
    issuer_list_done(&before);
    folder_close(&folder);
    return code == EXIT_DONE ? err_ok()
                             : err_fail(&m->session->why, ERR_INVALID,
                                        "the people list of %s cannot be used", v->old.name);
}

/* ---- other communities ---- */

struct moved_search {
    const char *reason; /* of a moved balance: the name of its contract */
    bool is_found;
};

static void on_adjustment(void *ctx, struct table_row *row)
{
    struct moved_search *search = ctx;
    search->is_found |= strcmp(field_text(row, "reason"), search->reason) == 0 &&
                        strcmp(field_text(row, "amount"), "0.00 EUR") != 0;
}

static bool have_same_organiser(const struct law *a, const struct law *b)
{
    const struct bytes role = bytes_text("organiser");
    return bytes_equal(rules_party_in_role(law_today(a), role),
                       rules_party_in_role(law_today(b), role));
}

static err has_taken_balances(const struct law *old, const char *contract, bool *ret)
{
    struct law law;
    struct rows rows = {0};
    struct moved_search search = {.reason = old->name};
    TRY(law_load(old->session, contract, &law));
    const struct table_scan all = {law.programs[0], "adjustment",  NULL,
                                   ROWS_VISIBLE,    on_adjustment, &search};
    const bool is_candidate = community_is_template(&law) &&
                              program_has_field(all.program, "adjustment", "reason") &&
                              have_same_organiser(&law, old);
    const err e = is_candidate ? rows_for_each(old->session, &all, false, &rows) : err_ok();
    law_done(&law);
    *ret = search.is_found;
    return e;
}

err predecessor_check_not_moved(const struct law *old, const char *except)
{
    json_auto_t *names = json_object();
    const char *name = NULL;
    json_t *unused = NULL;
    if (!community_is_predecessor(old)) {
        return err_ok();
    }
    TRY(bank_list_contracts(old->session, names));
    json_object_del(names, except == NULL ? old->name : except);
    json_object_foreach(names, name, unused)
    {
        bool has_taken = false;
        const err e = has_taken_balances(old, name, &has_taken);
        TRY(err_is(e, ERR_DENIED) || err_is(e, ERR_INVALID) ? err_ok() : e); /* another's */
        if (has_taken) {
            return err_fail(&old->session->why, ERR_CONFLICT,
                            "the balances of %s have moved to %s, and would be collected twice; go "
                            "on with that community, and change its settings by an upgrade",
                            old->name, name);
        }
    }
    return err_ok();
}

/* ---- all of it ---- */

static err read_all(struct move *v, const struct predecessor_request *r, json_t *balances)
{
    struct session *s = v->import->session;
    struct contract_info info;
    TRY(law_load(s, r->contract, &v->old));
    if (!community_is_predecessor(&v->old) || !community_is_template(v->import->law)) {
        return err_fail(&s->why, ERR_INVALID,
                        "--balances-from moves from the template solar or solar-bill to community; "
                        "otherwise, fill in the list's column 'Opening balance'");
    }
    /* Bank commands look for objections and bookings only in their own party's contracts. */
    if (strcmp(organiser_of(v, &v->old), organiser_of(v, v->import->law)) != 0) {
        return err_fail(&s->why, ERR_INVALID,
                        "%s has another organiser than %s, so a member who has objected would be "
                        "debited again; set up the community with `--manager %s`, and hand the "
                        "role over after the move",
                        v->import->law->name, v->old.name, organiser_of(v, &v->old));
    }
    TRY(predecessor_check_not_moved(&v->old, v->import->law->name));
    /* First, so that nothing changes during the other reads. */
    TRY(pause_ask(s, bytes_text(v->old.name), &info));
    const bool is_paused = info.paused_since_s != 0;
    const size_t faults = v->import->findings.fault_count;
    TRY(check_months(v));
    TRY(check_orders(v));
    tell_of_pause(v, is_paused, v->import->findings.fault_count > faults, r->dry_run);
    TRY(name_unwritten(v, r->directory));
    TRY(check_accounts(v, r->directory));
    return read_balances(v, balances);
}

err predecessor_read(struct list_import *m, const struct predecessor_request *request,
                     json_t *balances)
{
    json_auto_t *billed = json_object();
    json_auto_t *read = json_object();
    json_auto_t *cents = json_object();
    json_auto_t *unwritten = json_object();
    json_auto_t *offices = json_object();
    struct move v = {.import = m,
                     .billed = billed,
                     .read = read,
                     .cents = cents,
                     .offices = offices,
                     .unwritten = unwritten};
    const err e = read_all(&v, request, balances);
    law_done(&v.old);
    return e;
}
