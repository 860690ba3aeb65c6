/* concordat bank withdraw: orders that the bank will not execute become due again. */
#include "apps/common/commands.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "apps/common/bank/orders/bank_rejections.h"
#include "apps/common/bank/tables/bank_options.h"
#include "apps/formats/bank/returns.h"
#include "cli/common/show.h"

static const struct option OPTIONS[] = {
    {"reason", "CODE", "the code with which the bank has rejected them, such as AC04", false},
    {"dry-run", NULL, "show what would be withdrawn, and record nothing", false},
    UNSIGNED_OPTION("out"),
    DIRECTORY_OPTION,
    BANK_SIGNER_OPTION,
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct withdrawal {
    struct bank_tables *tables;
    const struct bank_tables_batch *batch;
    struct match_order *orders;              /* of the batch */
    bool *chosen;                            /* for each of them */
    const char *reason;                      /* may be NULL */
    bool records;                            /* neither --dry-run nor --out */
    int64_t cents;                           /* of the withdrawn orders */
    size_t withdrawn, refused, booked, open; /* open: afterwards */
};

static err take_reason(struct withdrawal *w)
{
    struct bank_tables *b = w->tables;
    const char *given = given_value(b->session.given, "reason");
    if (given == NULL) {
        return err_ok();
    }
    char *code = arena_text(&b->arena, bytes_text(given));
    for (char *at = code; *at != '\0'; at++) {
        *at = (char)toupper((unsigned char)*at);
    }
    if (!return_code_is_valid(code)) {
        return err_fail(&b->session.why, ERR_INVALID,
                        "--reason %s: a code of four characters is expected, such as AC04, or MS03 "
                        "if the bank gives none",
                        given);
    }
    w->reason = code;
    return err_ok();
}

/* BATCH, or the path of its file. */
static err find_batch(struct withdrawal *w, const char *argument)
{
    struct bank_tables *b = w->tables;
    const char *slash = strrchr(argument, '/');
    const char *file = slash == NULL ? argument : slash + 1;
    w->batch = bank_tables_batch(b, argument);
    if (w->batch == NULL) {
        w->batch = bank_tables_batch(b, arena_text(&b->arena, bytes_of(file, strcspn(file, "."))));
    }
    if (w->batch == NULL) {
        return err_fail(&b->session.why, ERR_INVALID,
                        "no batch %s; a batch has the name of its file, without .xml", argument);
    }
    w->orders = b->orders + w->batch->first;
    w->chosen = arena_new(&b->arena, w->batch->count + 1, sizeof *w->chosen);
    return err_ok();
}

static err choose_all(struct withdrawal *w)
{
    size_t count = 0;
    for (size_t k = 0; k < w->batch->count; k++) {
        w->chosen[k] = w->orders[k].state == MATCH_OPEN || w->orders[k].reports.revived;
        count += w->chosen[k];
    }
    if (count > 1 && w->reason != NULL && sepa_final_return(w->reason) != NULL) {
        return err_fail(
            &w->tables->session.why, ERR_INVALID,
            "--reason %s would put all %zu parties of %s on hold; name those that it is "
            "about, then withdraw the rest with --reason MS03",
            w->reason, count, w->batch->name);
    }
    return err_ok();
}

static err choose_one(struct withdrawal *w, const char *name)
{
    struct errtext *why = &w->tables->session.why;
    size_t k = 0;
    while (k < w->batch->count && strcmp(w->orders[k].who, name) != 0 &&
           strcmp(w->orders[k].id, name) != 0) {
        k++;
    }
    if (k == w->batch->count) {
        return err_fail(why, ERR_INVALID, "%s has no order for %s", w->batch->name, name);
    }
    if (w->orders[k].state == MATCH_BOOKED && w->reason == NULL) {
        return err_fail(why, ERR_DENIED,
                        "the bank has carried out the order for %s; its return comes with a "
                        "statement",
                        w->orders[k].who);
    }
    w->chosen[k] = true;
    return err_ok();
}

/* The reason is a fact about the order, whatever its state. */
static void store_reason(struct withdrawal *w)
{
    for (size_t k = 0; k < w->batch->count; k++) {
        if (w->chosen[k]) {
            w->orders[k].rejection = return_code_prefer(w->reason, w->orders[k].rejection);
            w->booked += w->orders[k].state == MATCH_BOOKED;
        }
    }
    if (w->reason != NULL && w->records) {
        bank_rejections_store(w->tables, w->orders, w->batch->count);
    }
}

static err send_events(struct withdrawal *w)
{
    struct bank_tables *b = w->tables;
    struct bank_tables_event *events = arena_new(&b->arena, w->batch->count + 1, sizeof *events);
    int64_t *cents = arena_new(&b->arena, w->batch->count + 1, sizeof *cents);
    size_t count = 0;
    for (size_t k = 0; k < w->batch->count; k++) {
        w->open += w->orders[k].state == MATCH_OPEN;
        if (w->chosen[k] && w->orders[k].state == MATCH_OPEN) {
            cents[count] = llabs(w->orders[k].cents);
            events[count++] = bank_rejections_withdrawal(b, &w->orders[k], w->orders[k].who);
        }
    }
    const bool atomic = bank_tables_join(b, events, count);
    if (w->records || b->settings.writes_unsigned) {
        TRY(bank_tables_send(b, events, count));
    }
    for (size_t i = 0; i < count; i++) {
        json_decref(events[i].args); /* NULL once it is sent */
        if (events[i].refusal != NULL) {
            w->refused = atomic ? count : w->refused + 1;
            complain(EXIT_REFUSED, "%s", events[i].refusal);
        } else {
            w->cents += cents[i];
        }
    }
    if (w->refused == count) {
        w->cents = 0;
    }
    w->withdrawn = count - w->refused;
    w->open -= w->withdrawn;
    return err_ok();
}

static void report(const struct withdrawal *w, bool json)
{
    const char *name = w->batch->name;
    const char *sum = bank_tables_amount(w->tables, w->cents);
    if (json) {
        show_json_line(json_pack("{s:s,s:s,s:I,s:I,s:I,s:I}", "batch", name, "sum", sum,
                                 "withdrawn", (json_int_t)w->withdrawn, "refused",
                                 (json_int_t)w->refused, "booked", (json_int_t)w->booked, "open",
                                 (json_int_t)w->open));
        return;
    }
    if (!w->records) {
        printf("%s: %zu to withdraw, over %s; nothing was recorded\n", name, w->withdrawn, sum);
        return;
    }
    printf("%s: %zu withdrawn; the next export orders what is still due%s\n", name, w->withdrawn,
           w->withdrawn > 0 ? "; delete the batch's file" : "");
    if (w->withdrawn > 0) {
        printf("the bank is not notified: if it has the file and has not rejected these orders, "
               "have it cancel them, or they are executed twice\n");
    }
    if (w->booked > 0) { /* a returned order stays booked, and the bookings may be hidden */
        printf("%zu booked already: the reason is kept; a statement will take them back, unless "
               "one already has\n",
               w->booked);
    }
    if (w->open > 0) {
        printf("%zu still open, under the same file id; if the bank has refused the whole file, "
               "withdraw them too, so that they get a new id: concordat bank withdraw %s %s\n",
               w->open, w->tables->law.name, name);
    }
}

static err withdraw(struct withdrawal *w, const struct given *g)
{
    TRY(take_reason(w));
    TRY(bank_tables_read_orders(w->tables));
    TRY(bank_rejections_read(w->tables));
    TRY(find_batch(w, g->arguments[1]));
    if (g->argument_count == 2) {
        TRY(choose_all(w));
    }
    for (size_t i = 2; i < g->argument_count; i++) {
        TRY(choose_one(w, g->arguments[i]));
    }
    store_reason(w);
    TRY(send_events(w));
    report(w, g->json);
    return err_ok();
}

static int run(const struct given *g)
{
    struct bank_tables b;
    struct withdrawal w = {.tables = &b,
                           .records = !given_has(g, "dry-run") && unsigned_path(g) == NULL};
    struct bank_settings settings = bank_options_settings(g);
    settings.records = true;
    const int code = bank_options_open(g, settings, &b);
    if (code != EXIT_DONE) {
        return code;
    }
    const err e = withdraw(&w, g);
    return bank_tables_close(&b, e, w.refused > 0 ? EXIT_REFUSED : EXIT_DONE);
}

const struct command BANK_WITHDRAW = {
    "bank withdraw",
    "CONTRACT BATCH [WHO...]",
    2,
    ARGUMENTS_MAX,
    "Withdraw orders that the bank refused or never received\n\n"
    "The amounts become due again. BATCH may be the path of its file. Without WHO, all\n"
    "open orders of the batch are withdrawn, and the next export gives them a new file\n"
    "id. If the command is interrupted, run it again.\n\n"
    "If the bank has rejected them, import its status report instead, or give --reason.\n"
    "A reason such as AC04 (account closed) puts the party on hold.\n\n"
    "Warning: the bank is not notified. Withdraw only orders that it will not\n"
    "execute.",
    OPTIONS,
    "  concordat bank withdraw solar.roq DD260817-1-3FA9C1 solar.roq.m1 --reason AC04\n"
    "  concordat bank withdraw solar.roq bank/DD260817-1-3FA9C1.xml\n",
    run};
