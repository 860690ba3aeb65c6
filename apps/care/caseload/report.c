#include "apps/care/caseload/report.h"

#include <stdio.h>

#include "apps/care/caseload/names.h"
#include "cli/common/show.h"
#include "input/json_access.h"

static const char *euros(struct case_plan *p, int64_t cents)
{
    return case_cents_text(&p->arena, cents, "EUR");
}

static const char *value_or_none(const json_t *field, const char *which)
{
    return json_get_text(field, which)[0] == '\0' ? "none" : json_get_text(field, which);
}

static void print_change(const json_t *change)
{
    const json_t *fields = json_object_get(change, "fields");
    const char *id = json_get_text(change, "id");
    const char *client = json_get_text(change, "client");
    printf("line %lld: %s %s", (long long)json_get_int(change, "line"),
           json_get_text(change, "what"), id);
    if (client[0] != '\0' && strcmp(client, id) != 0) {
        printf(" of %s", client);
    }
    putchar('\n');
    JSON_EACH (field, fields) {
        printf("  %s: %s -> %s\n", json_get_text(field, "field"), value_or_none(field, "old"),
               value_or_none(field, "new"));
    }
    if (json_object_get(change, "past") != NULL) {
        printf("  CHANGES THE PAST: %s\n", json_get_text(change, "past"));
    }
}

static void print_move(const json_t *move)
{
    const json_t *agreements = json_object_get(move, "agreements");
    printf("%s takes over after %s, and needs these numbers in its caseload:\n"
           "  client " CASE_IN_FULL "%s\n",
           json_get_text(move, "funder"), json_get_text(move, "last_day"),
           json_get_text(move, "client"));
    JSON_EACH (one, agreements) {
        printf("  agreement " CASE_IN_FULL "%s, caregiver " CASE_IN_FULL "%s\n",
               json_get_text(one, "id"), json_get_text(one, "caregiver"));
    }
    if (json_object_get(move, "paid_through") != NULL) {
        printf("  Days through %s were paid before the import, and are not paid again.\n"
               "  To hand their cost over, lower your 'Already spent' by it; %s enters it as its "
               "own,\n  with that 'Paid through', and repays you outside the scheme.\n",
               json_get_text(move, "paid_through"), json_get_text(move, "funder"));
    }
}

static void print_end(const struct import_report *r)
{
    const struct case_plan *p = r->plan;
    if (r->end == IMPORT_STOPPED) {
        printf("Nothing was sent.\n");
    } else if (p->count == 0) {
        printf("Nothing to send.\n");
    } else if (r->end == IMPORT_TRIED) {
        printf("Events: %zu would be sent; nothing was recorded or written.\n", p->count);
    } else if (r->end == IMPORT_WRITTEN) {
        printf("Events: %zu written; now sign and submit the requests.\n", p->count);
    } else {
        printf("Events: %zu recorded, %zu rejected.\n", r->sent.accepted, r->sent.rejected);
    }
    if (r->end == IMPORT_TRIED && p->needs_reason) {
        printf("These changes need --reason TEXT.\n");
    }
    if (r->end >= IMPORT_WRITTEN && !r->has_people) {
        puts("The file has no names or accounts, so the payer keeps her list of people.");
    } else if (r->end >= IMPORT_WRITTEN) {
        printf(
            "For the payer: concordat care apply SETTINGS\n"
            "It updates her lists for care and recoveries. SETTINGS must name %s under `people`.\n",
            r->people_path);
    }
    if (r->end != IMPORT_STOPPED && p->affects_claims) {
        printf("If %s has paid claims for these days, they may change. List them with: concordat "
               "care recalculate %s\n",
               r->contract, r->contract);
    }
}

void case_report_print(const struct import_report *r)
{
    struct case_plan *p = r->plan;
    const struct plan_totals *t = &p->totals;
    show_plain_output();
    for (size_t i = 0; i < json_array_size(p->changes); i++) {
        print_change(json_array_get(p->changes, i));
    }
    for (size_t i = 0; i < json_array_size(p->moves); i++) {
        print_move(json_array_get(p->moves, i));
    }
    printf("Clients: %zu. Budgets: %zu (%zu new). Agreements: %zu (%zu new). Representatives: %zu "
           "(%zu new).\nGranted: %s. Spent: %s. Left: %s.\n",
           t->clients, t->budgets, t->new_budgets, t->agreements, t->new_agreements, t->mandates,
           t->new_mandates, euros(p, t->granted), euros(p, t->spent),
           euros(p, t->granted - t->spent));
    print_end(r);
}

void case_report_print_unmanaged(const struct case_plan *p, const char *documents,
                                 const char *office)
{
    if (json_array_size(p->unmanaged) == 0) {
        return;
    }
    show_plain_output();
    printf("If these agreements exist, the funder that manages them must share them with you.\n"
           "After an upgrade from release 0.4, that is the office. It saves the lines after this\n"
           "command as share.csv, and runs it under its own name:\n"
           "  concordat request import %s share.csv --event share_agreement --arg shared=true "
           "--as %s\nid;funder\n",
           documents, office);
    for (size_t i = 0; i < json_array_size(p->unmanaged); i++) {
        putchar('"');
        for (const char *c = json_string_value(json_array_get(p->unmanaged, i)); *c != '\0'; c++) {
            printf("%s%c", *c == '"' ? "\"" : "", *c);
        }
        printf("\";%s\n", p->funder);
    }
}

json_t *case_report_json(const struct import_report *r)
{
    struct case_plan *p = r->plan;
    const struct plan_totals *t = &p->totals;
    json_t *report = json_pack(
        "{ss sI sI sI sI s{sI sI sI} ss ss ss}", "funder", p->funder, "clients",
        (json_int_t)t->clients, "budgets", (json_int_t)t->budgets, "agreements",
        (json_int_t)t->agreements, "representatives", (json_int_t)t->mandates, "new", "budgets",
        (json_int_t)t->new_budgets, "agreements", (json_int_t)t->new_agreements, "representatives",
        (json_int_t)t->new_mandates, "granted", euros(p, t->granted), "spent", euros(p, t->spent),
        "left", euros(p, t->granted - t->spent));
    json_object_update_new(
        report, json_pack("{sO sO sb sb sI sI sI sI so*}", "changes", p->changes, "moves", p->moves,
                          "needs_reason", p->needs_reason, "recalculate", p->affects_claims,
                          "events", (json_int_t)p->count, "requests", (json_int_t)r->sent.requests,
                          "accepted", (json_int_t)r->sent.accepted, "rejected",
                          (json_int_t)r->sent.rejected, "people_file",
                          r->end >= IMPORT_WRITTEN ? show_text(bytes_text(r->people_path)) : NULL));
    return report;
}
