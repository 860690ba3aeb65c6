/* concordat bank export, bank withdraw: what is due becomes orders, and orders become files. */
#include "cli/commands/commands.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/limits.h"
#include "base/mem.h"
#include "base/progress.h"
#include "cli/billing/bank_due.h"
#include "cli/billing/bank_tables.h"
#include "cli/common/proofs.h"
#include "cli/common/show.h"
#include "clients/core/state_cache.h"
#include "crypto/sha256.h"
#include "formats/bank/pain.h"
#include "rules/model/civil.h"

enum { AHEAD_DAYS_MAX = 366, FILE_BYTES_MAX = 1 << 30 };

static const struct option EXPORT_OPTIONS[] = {
    BANK_PEOPLE_OPTIONS,
    {"due", "DAY",
     "execution date; a bank holiday or weekend moves it to the next\n"
     "business day",
     false},
    {"out", "DIR", "output directory; default: the current directory", false},
    {"only", "collect|pay", "export only direct debits or only transfers", false},
    {"except", "WHO", "create no order for this party", true},
    {"text", "TEXT", "remittance text on bank statements; default: the contract's name", false},
    {"edition", "2019|2009",
     "2019, the default: pain.008.001.08 and pain.001.001.09;\n"
     "2009: pain.008.001.02 and pain.001.001.03",
     false},
    {"dry-run", NULL, "show the orders without recording or writing anything", false},
    UNSIGNED_OPTION,
    BANK_SIGNER_OPTION,
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct export
{
    struct bank_tables books;
    const struct given *given;
    struct mirror *mirror;
    const char *folder;
    enum pain_edition edition;
    int32_t due, today;
    size_t list_max; /* of one bank_order */
    uint32_t serial; /* of the last batch that was named */
    bool dry;        /* nothing is ordered */
    bool writes;     /* the files of what is ordered, and that of --unsigned */
    bool refused, warned_of_address;
    struct match_order *owed; /* owned; of the way that is being looked at */
    size_t owed_count;
    json_t *fresh;                 /* names of the batches of this run */
    json_t *batches, *left, *open; /* the report */
};

static const char *way_of(bool collects)
{
    return collects ? "collect" : "pay";
}

/* ---- options ---- */

static bool take_options(struct export *x)
{
    const struct given *g = x->given;
    const char *due = given_value(g, "due");
    const char *only = given_value(g, "only");
    const char *edition = given_value(g, "edition");
    struct rules_time now = rules_time_of_ns(clock_system().wall_ns(NULL));
    x->dry = given_has(g, "dry-run") || given_has(g, "unsigned");
    x->writes = !x->dry || given_has(g, "unsigned");
    x->folder = given_has(g, "out") ? given_value(g, "out") : ".";
    x->edition = edition != NULL && strcmp(edition, "2009") == 0 ? PAIN_2009 : PAIN_2019;
    (void)rules_day_in_zone(now, "Europe/Berlin", &x->today); /* TARGET's clock */
    if (due == NULL || !rules_day_parse(bytes_text(due), &x->due)) {
        complain(EXIT_USAGE, "when shall the money move? Give --due DAY, as 2026-08-17");
    } else if (x->due > x->today + AHEAD_DAYS_MAX) {
        complain(EXIT_USAGE, "--due %s: more than a year ahead", due);
    } else if (only != NULL && strcmp(only, "collect") != 0 && strcmp(only, "pay") != 0) {
        complain(EXIT_USAGE, "--only %s: collect or pay is expected", only);
    } else if (edition != NULL && x->edition != PAIN_2009 && strcmp(edition, "2019") != 0) {
        complain(EXIT_USAGE, "--edition %s: 2019 or 2009 is expected", edition);
    } else {
        x->due = sepa_business_day(x->due);
        return true;
    }
    return false;
}

static bool is_wanted(struct export *x, bool collects)
{
    const char *only = given_value(x->given, "only");
    const char *ways = bank_tables_argument(&x->books, "bank_order", "way");
    return (only == NULL || strcmp(only, way_of(collects)) == 0) && ways != NULL &&
           strstr(ways, way_of(collects)) != NULL;
}

static bool is_excepted(const struct export *x, const char *who)
{
    const char *one;
    for (size_t i = 0; (one = given_each(x->given, "except", i)) != NULL; i++) {
        if (strcmp(one, who) == 0) {
            return true;
        }
    }
    return false;
}

/* A mistyped name would order what was meant to be held back. */
static err check_excepted(struct export *x)
{
    struct bank_tables *b = &x->books;
    const char *one;
    for (size_t i = 0; (one = given_each(x->given, "except", i)) != NULL; i++) {
        bool known = people_find(&b->holders.people, one) != NULL;
        for (size_t k = 0; k < b->known_count; k++) {
            known |= strcmp(b->known[k], one) == 0;
        }
        if (!known) {
            return err_fail(&b->session.why, ERR_INVALID,
                            "--except %s: neither the list nor the contract knows it", one);
        }
    }
    return err_ok();
}

/* ---- what is due ---- */

/* Banks refuse an id that they have had; the last part keeps contracts on one account apart. */
static const char *next_name(struct export *x, bool collects)
{
    struct bank_tables *b = &x->books;
    struct civil_date d = civil_day_split(x->due);
    uint8_t tag[SHA256_SIZE];
    const struct bytes parts[] = {
        bytes_of(b->session.profile.ledger_id, sizeof b->session.profile.ledger_id),
        bytes_text(b->law.name)};
    const char *name;
    sha256_tagged("concordat/bank/v1\n", parts, 2, tag);
    do {
        name = arena_printf(&b->arena, "%s%02d%02d%02d-%u-%02X%02X%02X", collects ? "DD" : "CT",
                            d.year % 100, d.month, d.day, ++x->serial, tag[0], tag[1], tag[2]);
    } while (bank_tables_batch(b, name) != NULL);
    return name;
}

static json_t *order_arguments(struct export *x, const char *name, bool collects, json_t *whom)
{
    return json_pack("{s:s,s:s,s:s,s:o}", "batch", name, "way", way_of(collects), "due",
                     bank_tables_day(&x->books, x->due), "whom", whom);
}

static err take_change(struct export *x, const struct rules_row_change *c, struct arena *a)
{
    const struct rules_program *p = x->books.law.programs[0];
    struct buf key;
    struct buf row;
    if (c->removed ||
        !bytes_equal(rules_program_table(p, c->table)->name, bytes_text("bank_item"))) {
        return err_ok();
    }
    buf_init_in(&key, a, 1 << 16);
    buf_init_in(&row, a, 1 << 16);
    TRY(rules_key_print(p, c->key, &key));
    TRY(rules_row_print(p, c->table, c->row, &row));
    json_t *keys = json_loadb((const char *)key.data, key.size, 0, NULL);
    json_t *fields = json_loadb((const char *)row.data, row.size, 0, NULL);
    err e = x->owed_count == x->books.known_count
                ? err_fail(&x->books.session.why, ERR_INVALID, "bank_order orders for others")
                : bank_tables_item(&x->books, keys, fields, &x->owed[x->owed_count++]);
    json_decref(keys);
    json_decref(fields);
    return e;
}

/* The text says what is due: its bank_order is tried here, on the ledger's state. */
static err try_order(struct export *x, bool collects, const char *const *whom, size_t count)
{
    struct bank_tables *b = &x->books;
    struct law_event typed;
    struct rules_out out = {0};
    struct arena a;
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(list, json_string(whom[i]));
    }
    json_t *args = order_arguments(x, "trial", collects, list);
    err e = bank_tables_type(b, "bank_order", args, &typed);
    json_decref(args);
    TRY(e);
    arena_init(&a, RULES_APPLY_ARENA_MAX);
    e = mirror_try(x->mirror, &b->law, &typed, &a, &out);
    if (!failed(e) && out.end != RULES_ACCEPTED) {
        e = err_fail(&b->session.why, ERR_DENIED, "%s would refuse the order by clause %s: %s%s",
                     b->law.name, arena_text(&a, out.clause), arena_text(&a, out.why),
                     rules_fault_name(out.fault));
    }
    for (size_t i = 0; i < out.row_count && !failed(e); i++) {
        e = take_change(x, &out.rows[i], &a);
    }
    arena_done(&a);
    return e;
}

/* Why it cannot stand in a file; NULL: it can. */
static const char *hindrance(const struct export *x, const struct match_order *o, bool collects)
{
    const struct sepa_holder *h = holders_find(&x->books.holders, o->holder);
    if (h == NULL) {
        return "no IBAN in the list";
    }
    if (strcmp(h->iban, x->books.own->iban) == 0) {
        return "it is the contract's own account";
    }
    if (collects && h->mandate[0] == '\0') {
        return "no mandate in the list";
    }
    if (collects && h->signed_day > x->due) {
        return "the mandate is signed after that day";
    }
    return llabs(o->cents) > SEPA_CENTS_MAX ? "more than SEPA takes at once" : NULL;
}

static json_t *order_json(struct export *x, const struct match_order *o)
{
    const struct sepa_holder *h = holders_find(&x->books.holders, o->holder);
    return json_pack("{s:s,s:s,s:s,s:s?}", "who", o->who, "name", h == NULL ? "" : h->name,
                     "amount", bank_tables_amount(&x->books, llabs(o->cents)), "id", o->id);
}

static err try_all(struct export *x, bool collects)
{
    struct bank_tables *b = &x->books;
    struct progress progress;
    size_t done = 0;
    err e = err_ok();
    x->owed_count = 0;
    progress_begin(&progress, "accounts", b->known_count, x->given->json);
    while (done < b->known_count && !failed(e)) {
        size_t count = b->known_count - done < x->list_max ? b->known_count - done : x->list_max;
        e = try_order(x, collects, b->known + done, count);
        done += count;
        progress_show(&progress, done, "");
    }
    progress_end(&progress, done, "");
    return e;
}

static err find_owed(struct export *x, bool collects)
{
    struct bank_tables *b = &x->books;
    size_t kept = 0;
    TRY(try_all(x, collects));
    for (size_t i = 0; i < x->owed_count; i++) {
        const struct match_order *o = &x->owed[i];
        const char *why = is_excepted(x, o->who) || is_excepted(x, o->holder)
                              ? "--except"
                              : hindrance(x, o, collects);
        if (why == NULL) {
            x->owed[kept++] = *o;
            continue;
        }
        json_array_append_new(x->left,
                              json_pack("{s:s,s:s,s:s,s:s}", "who", o->who, "way", way_of(collects),
                                        "amount", bank_tables_amount(b, o->cents), "why", why));
    }
    x->owed_count = kept;
    return err_ok();
}

/* ---- ordering ---- */

static json_t *batch_json(struct export *x, const struct bank_tables_batch *batch,
                          const struct match_order *orders)
{
    json_t *list = json_array();
    int64_t sum = 0;
    for (size_t i = 0; i < batch->count; i++) {
        if (orders[i].state == MATCH_OPEN) {
            json_array_append_new(list, order_json(x, &orders[i]));
            sum += llabs(orders[i].cents);
        }
    }
    return json_pack("{s:s,s:s,s:s,s:s,s:b,s:o}", "batch", batch->name, "way",
                     way_of(batch->collects), "due", bank_tables_day(&x->books, batch->due), "sum",
                     bank_tables_amount(&x->books, sum), "new",
                     json_object_get(x->fresh, batch->name) != NULL, "orders", list);
}

static err check_creditor(struct export *x, bool collects)
{
    struct bank_tables *b = &x->books;
    if (collects && b->own->creditor[0] == '\0') {
        return err_fail(&b->session.why, ERR_INVALID,
                        "%s: direct debits need the creditor identifier that the bank gave %s, in "
                        "a column 'creditor'",
                        given_value(x->given, "people"), b->own->party);
    }
    return err_ok();
}

/* A direct debit must be at the debtor's bank one business day before. */
static err check_day(struct export *x, bool collects)
{
    int32_t first = sepa_business_day(x->today);
    first = collects ? sepa_business_day(first + 1) : first;
    if (x->due < first) {
        return err_fail(&x->books.session.why, ERR_INVALID,
                        "--due: the first day for %s that are ordered today is %s",
                        collects ? "direct debits" : "transfers",
                        bank_tables_day(&x->books, first));
    }
    return err_ok();
}

/* The 2009 edition has an address only as free lines, which banks are phasing out. */
static void check_address(struct export *x, const struct match_order *o, bool collects)
{
    const struct sepa_holder *h = holders_find(&x->books.holders, o->holder);
    h = collects || h->city[0] != '\0' ? h : x->books.own;
    if (x->edition == PAIN_2009 && h->city[0] != '\0' && !x->warned_of_address) {
        x->warned_of_address = true;
        complain(
            EXIT_DONE,
            "warning: --edition 2009 writes unstructured addresses for accounts outside the "
            "EEA, such as that of %s. Banks may reject them since 2026-11-15; use --edition 2019",
            h->party);
    }
}

/* Appends the events that order what is due one way. */
static err plan_way(struct export *x, bool collects, struct bank_tables_event *events,
                    size_t *count)
{
    TRY(find_owed(x, collects));
    if (x->owed_count > 0) {
        TRY(check_creditor(x, collects));
        TRY(check_day(x, collects));
        TRY(collects ? bank_warn_early(&x->books, x->owed, x->owed_count, x->due) : err_ok());
    }
    x->serial = 0;
    for (size_t i = 0; i < x->owed_count; i += x->list_max) {
        size_t rest = x->owed_count - i;
        struct bank_tables_batch batch = {.name = next_name(x, collects),
                                          .collects = collects,
                                          .due = x->due,
                                          .count = rest < x->list_max ? rest : x->list_max};
        json_t *whom = json_array();
        for (size_t k = 0; k < batch.count; k++) {
            check_address(x, &x->owed[i + k], collects);
            json_array_append_new(whom, json_string(x->owed[i + k].who));
        }
        json_object_set_new(x->fresh, batch.name, json_true());
        events[(*count)++] = (struct bank_tables_event){
            .action = "bank_order", .args = order_arguments(x, batch.name, collects, whom)};
        if (x->dry) {
            json_array_append_new(x->batches, batch_json(x, &batch, x->owed + i));
        }
    }
    return err_ok();
}

static err order_all(struct export *x)
{
    struct bank_tables *b = &x->books;
    struct bank_tables_event *events =
        arena_new(&b->arena, 2 * (b->known_count / x->list_max + 1), sizeof *events);
    size_t count = 0;
    err e = is_wanted(x, true) ? plan_way(x, true, events, &count) : err_ok();
    e = failed(e) || !is_wanted(x, false) ? e : plan_way(x, false, events, &count);
    if (!failed(e) && x->writes &&
        ((mkdir(x->folder, 0700) != 0 && errno != EEXIST) ||
         access(arena_printf(&b->arena, "%s/.", x->folder), W_OK) != 0)) {
        e = err_fail(&b->session.why, ERR_INVALID, "--out %s: %s", x->folder, strerror(errno));
    }
    if (failed(e) || !x->writes) {
        for (size_t i = 0; i < count; i++) {
            json_decref(events[i].args);
        }
        return e;
    }
    TRY(bank_tables_send(b, events, count));
    for (size_t i = 0; i < count; i++) {
        if (events[i].refusal != NULL) {
            x->refused = true;
            complain(EXIT_REFUSED, "an order was %s; run the command again", events[i].refusal);
        }
    }
    return count == 0 ? err_ok() : bank_tables_read_orders(b);
}

/* ---- files ---- */

/* A file is made of the ledger's rows alone, so it is the same wherever it is written. */
static err write_batch(struct export *x, const struct bank_tables_batch *batch, const char *path)
{
    struct bank_tables *b = &x->books;
    const char *text = given_has(x->given, "text") ? given_value(x->given, "text") : b->law.name;
    struct pain_payment *payments = arena_new(&b->arena, batch->count, sizeof *payments);
    struct pain_batch file = {.edition = x->edition,
                              .collects = batch->collects,
                              .id = batch->name,
                              .made_s = batch->made_s,
                              .due = batch->due,
                              .own = b->own,
                              .payments = payments};
    char plain[SEPA_ID_SIZE];
    struct buf out;
    TRY(check_creditor(x, batch->collects));
    for (size_t i = batch->first; i < batch->first + batch->count; i++) {
        const struct match_order *o = &b->orders[i];
        if (o->state != MATCH_OPEN) {
            continue;
        }
        const char *why = sepa_mandate(o->id, plain) != NULL ? "its name is no SEPA identifier"
                                                             : hindrance(x, o, batch->collects);
        if (why != NULL) {
            return err_fail(&b->session.why, ERR_INVALID,
                            "%s orders for %s, but: %s. Mend the list, or: concordat bank withdraw "
                            "%s %s %s",
                            batch->name, o->who, why, b->law.name, batch->name, o->who);
        }
        check_address(x, o, batch->collects);
        payments[file.count++] =
            (struct pain_payment){o->id, llabs(o->cents), holders_find(&b->holders, o->holder),
                                  arena_printf(&b->arena, "%s %s", o->who, text)};
    }
    buf_init(&out, FILE_BYTES_MAX);
    pain_write(&file, &out);
    err e = proofs_write(path, buf_bytes(&out), &b->session.why);
    buf_done(&out);
    return e;
}

/* Those of other days are only told: their files may be at the bank. */
static err write_all(struct export *x)
{
    struct bank_tables *b = &x->books;
    for (size_t at = 0; at < b->batch_count; at++) {
        const struct bank_tables_batch *one = &b->batches[at];
        size_t counts[3] = {0};
        for (size_t i = one->first; i < one->first + one->count; i++) {
            counts[b->orders[i].state]++;
        }
        if (counts[MATCH_OPEN] == 0) {
            continue;
        }
        json_t *told = batch_json(x, one, b->orders + one->first);
        if (!x->writes || one->due != x->due || counts[MATCH_BOOKED] > 0 ||
            !is_wanted(x, one->collects)) {
            json_array_append_new(x->open, told);
            continue;
        }
        const char *path = arena_printf(&b->arena, "%s/%s.xml", x->folder, one->name);
        json_object_set_new(told, "file", show_text(bytes_text(path)));
        json_object_set_new(told, "format", json_string(pain_name(x->edition, one->collects)));
        json_array_append_new(x->batches, told);
        TRY(write_batch(x, one, path));
    }
    return err_ok();
}

/* ---- the report ---- */

static const char *field(const json_t *object, const char *name)
{
    const char *text = json_string_value(json_object_get(object, name));
    return text == NULL ? "" : text;
}

static void print_batch(const json_t *batch, const char *name, const char *remark)
{
    size_t count = json_array_size(json_object_get(batch, "orders"));
    printf("%s: %zu %s%s over %s, due %s%s\n", name, count,
           strcmp(field(batch, "way"), "pay") == 0 ? "transfer" : "direct debit",
           count == 1 ? "" : "s", field(batch, "sum"), field(batch, "due"), remark);
}

static void print_report(struct export *x)
{
    size_t i;
    size_t k;
    json_t *one;
    json_t *order;
    json_array_foreach(x->batches, i, one)
    {
        bool fresh = json_is_true(json_object_get(one, "new"));
        print_batch(one, field(one, x->dry && fresh ? "batch" : "file"),
                    fresh ? "" : "; ordered before: send it only if the bank does not have it");
        json_array_foreach(json_object_get(one, "orders"), k, order)
        {
            printf("  %-24s %16s  %s\n", field(order, "who"), field(order, "amount"),
                   field(order, "name"));
        }
    }
    json_array_foreach(x->left, i, one)
    {
        printf("not ordered: %s %s %s: %s\n", field(one, "who"),
               strcmp(field(one, "way"), "pay") == 0 ? "is owed" : "owes", field(one, "amount"),
               field(one, "why"));
    }
    json_array_foreach(x->open, i, one)
    {
        print_batch(one, field(one, "batch"), "; ordered before, and on no statement yet");
    }
    if (json_array_size(x->batches) == 0) {
        printf("nothing to order\n");
    } else if (x->dry) {
        printf("nothing was recorded\n");
    }
}

static err export_all(struct export *x)
{
    struct bank_tables *b = &x->books;
    const char *whom = bank_tables_argument(b, "bank_order", "whom");
    const char *most = whom == NULL ? NULL : strstr(whom, "max ");
    x->list_max = most == NULL ? 0 : strtoul(most + 4, NULL, 10);
    if (x->list_max == 0) {
        return err_fail(&b->session.why, ERR_INVALID,
                        "%s orders nothing from a bank: it has no bank_order as in "
                        "docs/how-to/use/bank-files.md",
                        b->law.name);
    }
    TRY(bank_tables_read_orders(b));
    TRY(bank_tables_read_known(b));
    if (b->sifted) {
        session_note_sifted("accounts are examined only if the list of people or a visible row "
                            "names them; make sure that the list is complete");
    }
    TRY(check_excepted(x));
    x->owed = mem_new(b->known_count + 1, sizeof *x->owed);
    x->mirror = mirror_new(&b->session, b->law.programs[0]);
    TRY(order_all(x));
    TRY(write_all(x));
    if (x->given->json) {
        show_json_line(json_pack("{s:s,s:b,s:O,s:O,s:O}", "due", bank_tables_day(b, x->due),
                                 "dry_run", x->dry, "batches", x->batches, "left", x->left, "open",
                                 x->open));
    } else {
        print_report(x);
    }
    return err_ok();
}

static int run_export(const struct given *g)
{
    struct export x = {.given = g};
    int code = take_options(&x) ? bank_tables_open(g, &x.books) : EXIT_USAGE;
    if (code != EXIT_DONE) {
        return code;
    }
    x.fresh = json_object();
    x.batches = json_array();
    x.left = json_array();
    x.open = json_array();
    err e = export_all(&x);
    json_decref(x.fresh);
    json_decref(x.batches);
    json_decref(x.left);
    json_decref(x.open);
    mirror_free(x.mirror);
    free(x.owed);
    return bank_tables_close(&x.books, e, x.refused ? EXIT_REFUSED : EXIT_DONE);
}

const struct command BANK_EXPORT = {
    "bank export",
    "CONTRACT",
    1,
    1,
    "Order due payments and write the SEPA files\n\n"
    "Writes direct debits (pain.008) and transfers (pain.001). The contract\n"
    "determines what is due and records each order, so nothing is ordered twice, even\n"
    "on another day or computer. The same --due writes the same files again. Parties\n"
    "without an IBAN or a mandate are listed.",
    EXPORT_OPTIONS,
    "  concordat bank export solar.roquefort --people people.csv --due 2026-08-17 --dry-run\n"
    "  concordat bank export solar.roquefort --people people.csv --due 2026-08-17 --out bank \\\n"
    "      --only collect --text 'Electricite juillet 2026'\n",
    run_export};

/* ---- withdraw ---- */

static const struct option WITHDRAW_OPTIONS[] = {
    BANK_SIGNER_OPTION, REGISTRY_OPTION, SESSION_OPTIONS, {NULL, NULL, NULL, false}};

/* Marks the orders that the arguments name; without any, all that are open. */
static err choose(struct bank_tables *b, const struct bank_tables_batch *batch, bool *ret)
{
    const struct given *g = b->session.given;
    const struct match_order *orders = b->orders + batch->first;
    for (size_t k = 0; k < batch->count; k++) {
        ret[k] = g->argument_count == 2 && orders[k].state == MATCH_OPEN;
    }
    for (size_t i = 2; i < g->argument_count; i++) {
        size_t k = 0;
        while (k < batch->count && strcmp(orders[k].who, g->arguments[i]) != 0 &&
               strcmp(orders[k].id, g->arguments[i]) != 0) {
            k++;
        }
        if (k == batch->count) {
            return err_fail(&b->session.why, ERR_INVALID, "%s has no order for %s", batch->name,
                            g->arguments[i]);
        }
        if (orders[k].state == MATCH_BOOKED) {
            return err_fail(&b->session.why, ERR_DENIED,
                            "the bank has carried out the order for %s; its return comes with a "
                            "statement",
                            orders[k].who);
        }
        ret[k] = orders[k].state == MATCH_OPEN;
    }
    return err_ok();
}

static err withdraw(struct bank_tables *b, int *ret_code)
{
    const struct given *g = b->session.given;
    TRY(bank_tables_read_orders(b));
    const struct bank_tables_batch *batch = bank_tables_batch(b, g->arguments[1]);
    if (batch == NULL) {
        return err_fail(&b->session.why, ERR_INVALID,
                        "no batch %s; a batch has the name of its file, without .xml",
                        g->arguments[1]);
    }
    bool *chosen = arena_new(&b->arena, batch->count + 1, sizeof *chosen);
    struct bank_tables_event *events = arena_new(&b->arena, batch->count + 1, sizeof *events);
    size_t count = 0;
    size_t refused = 0;
    TRY(choose(b, batch, chosen));
    for (size_t k = 0; k < batch->count; k++) {
        if (chosen[k]) {
            events[count++] = (struct bank_tables_event){
                .action = "bank_withdraw",
                .args = json_pack("{s:s,s:s}", "batch", batch->name, "who",
                                  b->orders[batch->first + k].who)};
        }
    }
    TRY(bank_tables_send(b, events, count));
    for (size_t i = 0; i < count; i++) {
        if (events[i].refusal != NULL) {
            refused++;
            *ret_code = complain(EXIT_REFUSED, "%s", events[i].refusal);
        }
    }
    if (g->json) {
        show_json_line(json_pack("{s:s,s:I,s:I}", "batch", batch->name, "withdrawn",
                                 (json_int_t)(count - refused), "refused", (json_int_t)refused));
    } else {
        printf("%s: %zu withdrawn, which the next export orders again; delete the batch's file\n",
               batch->name, count - refused);
    }
    return err_ok();
}

static int run_withdraw(const struct given *g)
{
    struct bank_tables b;
    int code = bank_tables_open(g, &b);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = withdraw(&b, &code);
    return bank_tables_close(&b, e, code);
}

const struct command BANK_WITHDRAW = {
    "bank withdraw",
    "CONTRACT BATCH [WHO...]",
    2,
    ARGUMENTS_MAX,
    "Withdraw orders that the bank refused or never received\n\n"
    "The amounts become due again. Without WHO, all open orders of the batch are\n"
    "withdrawn.\n\n"
    "Warning: the bank is not notified. Withdraw only orders that it will not\n"
    "execute.",
    WITHDRAW_OPTIONS,
    "  concordat bank withdraw solar.roquefort DD260817-1-3FA9C1 c07\n",
    run_withdraw};
