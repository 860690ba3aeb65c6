#include "apps/common/yearly/report.h"

#include <stdio.h>
#include <string.h>

#include "apps/common/directory/directory_command.h"
#include "apps/common/directory/pruning.h"
#include "cli/common/show.h"
#include "input/json_access.h"

static const char *text_of(const json_t *object, const char *name)
{
    const char *text = json_get_text_or_null(object, name);
    return text == NULL ? "none" : text;
}

static size_t size_of(const json_t *object, const char *name)
{
    return json_array_size(json_object_get(object, name));
}

static const json_t *item_of(const json_t *object, const char *name, size_t index)
{
    return json_array_get(json_object_get(object, name), index);
}

static void print_joined(const json_t *names)
{
    for (size_t i = 0; i < json_array_size(names); i++) {
        printf("%s%s", i == 0 ? "" : ", ", json_string_value(json_array_get(names, i)));
    }
}

/* ---- a contract ---- */

static bool is_to_rise(const json_t *floor)
{
    return strcmp(text_of(floor, "previous"), text_of(floor, "proposed")) != 0;
}

static void print_floor(const json_t *floor, bool is_preview)
{
    const bool has_risen = strcmp(text_of(floor, "floor"), text_of(floor, "proposed")) == 0;
    printf("  floor of %s: %s", text_of(floor, "kind"), text_of(floor, "previous"));
    if (is_to_rise(floor)) {
        printf(", %s to %s", has_risen && !is_preview ? "raised" : "to rise",
               text_of(floor, "proposed"));
    }
    if (size_of(floor, "waits_for") > 0) {
        printf(" with the consent of ");
        print_joined(json_object_get(floor, "waits_for"));
    }
    printf("\n");
}

static void print_swept(const json_t *contract, bool is_preview)
{
    bool has_lines = false;
    for (size_t i = 0; i < size_of(contract, "tables"); i++) {
        const json_t *t = item_of(contract, "tables", i);
        const long long counts[] = {json_get_int(t, "due"), json_get_int(t, "open"),
                                    json_get_int(t, "waiting"), json_get_int(t, "older")};
        if (counts[0] + counts[1] + counts[2] + counts[3] == 0) {
            continue;
        }
        if (!has_lines) {
            printf("  %-20s %10s %10s %14s %14s\n", "TABLE", is_preview ? "TO DELETE" : "DELETED",
                   "STILL OPEN", "AFTER OTHERS", "OLD VERSION");
            has_lines = true;
        }
        printf("  %-20s %10lld %10lld %14lld %14lld\n", text_of(t, "table"), counts[0], counts[1],
               counts[2], counts[3]);
    }
    for (size_t i = 0; i < size_of(contract, "tables"); i++) {
        const json_t *t = item_of(contract, "tables", i);
        if (json_get_int(t, "in_part") > 0) {
            printf("  %s: %lld deleted in part\n", text_of(t, "table"), json_get_int(t, "in_part"));
            has_lines = true;
        }
        if (json_object_get(t, "fault") != NULL || json_object_get(t, "contested") != NULL) {
            printf("  %s: its sweep stopped, so more may be due\n", text_of(t, "table"));
            has_lines = true;
        }
    }
    if (!has_lines && size_of(contract, "tables") > 0) {
        printf("  no row is due\n");
    }
}

static void print_directory(const json_t *d, bool is_preview)
{
    const long long documents = (long long)size_of(d, "documents");
    printf("  directory of %s, before %s\n", text_of(d, "owner"), text_of(d, "floor"));
    printf("    documents %s: %lld", is_preview ? "to delete" : "deleted", documents);
    if (json_get_int(d, "old_documents") > documents) {
        printf(is_preview ? ", and up to %lld more once their rows are gone" : "; %lld stay",
               json_get_int(d, "old_documents") - documents);
    }
    printf("\n");
    if (json_get_int(d, "kept_entries") > 0) {
        printf("    old bank entries that stay until they are booked or skipped: %lld\n",
               json_get_int(d, "kept_entries"));
    }
    directory_print_names("    ", is_preview ? "people to erase" : "people erased",
                          json_object_get(d, "people"));
    if (size_of(d, "still_named") > 0) {
        directory_print_names("    ", PRUNING_STILL_NAMED, json_object_get(d, "still_named"));
    }
    directory_print_entries("    ", json_object_get(d, "doubtful_entries"));
    if (json_get_int(d, "former_people") > 0) {
        printf("    former people who stay until their rows are gone: %lld\n",
               json_get_int(d, "former_people"));
    }
    if (size_of(d, "listed_without_rows") > 0) {
        directory_print_names("    ", "still listed, although no row names them",
                              json_object_get(d, "listed_without_rows"));
    }
}

static void print_contract(const json_t *contract, bool is_preview)
{
    printf("%s\n", text_of(contract, "contract"));
    for (size_t i = 0; i < size_of(contract, "floors"); i++) {
        print_floor(item_of(contract, "floors", i), is_preview);
    }
    print_swept(contract, is_preview);
    for (size_t i = 0; i < size_of(contract, "directories"); i++) {
        print_directory(item_of(contract, "directories", i), is_preview);
    }
    printf("\n");
}

/* ---- the end ---- */

static void print_items(const json_t *report, const char *list, const char *heading)
{
    if (size_of(report, list) > 0) {
        printf("%s\n", heading);
    }
    for (size_t i = 0; i < size_of(report, list); i++) {
        const json_t *item = item_of(report, list, i);
        printf("  - ");
        print_joined(json_object_get(item, "contracts"));
        printf("%s%s.\n", size_of(item, "contracts") > 0 ? ": " : "", text_of(item, "text"));
    }
    if (size_of(report, list) > 0) {
        printf("\n");
    }
}

static void print_parties(const json_t *parties, bool is_preview)
{
    if (parties == NULL) {
        return;
    }
    printf("parties of %s\n", text_of(parties, "institution"));
    directory_print_names("  ", is_preview ? "to close" : "closed",
                          json_object_get(parties, "closed"));
    if (is_preview) {
        printf("  and those whose last rows go in this run\n");
    }
    if (size_of(parties, "in_doubt") > 0) {
        directory_print_names("  ", "left open, since they may still be needed",
                              json_object_get(parties, "in_doubt"));
    }
    printf("\n");
}

static void print_history(const json_t *history)
{
    if (json_get_int(history, "proposal") > 0) {
        printf("Proposal %lld prunes history, and is open for votes.\n",
               json_get_int(history, "proposal"));
    } else if (history != NULL) {
        printf("History is due. One institution proposes: concordat history prune --before %s\n",
               text_of(history, "before"));
    }
}

static void print_next_step(const json_t *report, bool is_preview)
{
    if (is_preview) {
        printf("Nothing is deleted yet. The ledger has recorded the passes that counted.\n"
               "What concerns a held person stays. A floor cannot be lowered, and cases\n"
               "before it can no longer be corrected.\n");
        return;
    }
    printf("SQL mirrors and mail outboxes follow by themselves when they next run.\n");
    if (json_get_bool(report, "complete")) {
        printf("Nothing waits: this profile's part of the year is done.\n");
    } else {
        printf("Next: run this again once %s.\n",
               size_of(report, "problems") > 0 ? "the problems are solved" : "what waits is done");
    }
}

void yearly_report_print(const json_t *report)
{
    const bool is_preview = json_get_bool(report, "dry_run");
    show_plain_output();
    if (json_get_int(report, "holds_copied") > 0) {
        printf("legal holds %s into the register: %lld\n\n", is_preview ? "to copy" : "copied",
               json_get_int(report, "holds_copied"));
    }
    if (json_get_int(report, "agreements_ended") > 0) {
        printf("agreements of people who have died or left, %s: %lld\n\n",
               is_preview ? "to end" : "ended", json_get_int(report, "agreements_ended"));
    }
    for (size_t i = 0; i < size_of(report, "contracts"); i++) {
        print_contract(item_of(report, "contracts", i), is_preview);
    }
    print_parties(json_object_get(report, "parties"), is_preview);
    print_items(report, "notes", "Notes");
    print_items(report, "problems", "Problems");
    print_items(report, "waits", is_preview ? "What would still wait" : "What still waits");
    print_history(json_object_get(report, "history"));
    print_next_step(report, is_preview);
}
