/* Events from the command line or a file of JSON lines, typed by the texts of their contracts,
 * which are fetched. */
#ifndef CLI_EVENTS_H
#define CLI_EVENTS_H

#include "cli/common/law.h"
#include "proto/envelope.h"

enum { EVENTS_CONTRACTS_MAX = 16 }; /* of one file of events */

/* For option tables of commands whose arguments are [CONTRACT [ACTION]]. */
#define EVENTS_OPTIONS                                                                             \
    {"arg", "NAME=VALUE", "event argument, written as in the contract", true},                     \
        {"and", "CONTRACT.ACTION",                                                                 \
         "add an event that takes the following --arg options; makes the\n"                        \
         "request atomic",                                                                         \
         true},                                                                                    \
        {"args", "FILE", "all arguments as a JSON object", false},                                 \
        {"events", "FILE",                                                                         \
         "events, one JSON object per line:\n"                                                     \
         "{\"contract\": C, \"action\": A, \"args\": {...}, \"legal\": DATE};\n"                   \
         "contract and action default to the arguments; - is standard input",                      \
         false},                                                                                   \
        {"atomic", NULL, "apply all events or none", false},                                       \
    {                                                                                              \
        "legal-date", "DATE", "date whose rules apply; default: computed by the contract", false   \
    }

struct events {
    struct session *s; /* not owned; its `why` says what is wrong */
    struct law laws[EVENTS_CONTRACTS_MAX];
    size_t law_count;
    struct arena arena;
    struct event *list;
    struct rules_bound *bounds; /* of each */
    const struct rules_event_facts **facts;
    size_t count, capacity;
    size_t line; /* of --events, while it is read */
};

void events_init(struct events *u, struct session *s);

/* Whether they stand or fall together: --atomic, --and. */
bool events_atomic(const struct given *g);

/* Reads --events FILE, or the event of CONTRACT ACTION with --arg or --args and those of --and.
 * Views in u. */
err events_read(struct events *u) ERR_MUST_USE;

/* Adds one event in the form of a line of --events. */
err events_add_json(struct events *u, struct bytes line) ERR_MUST_USE;

void events_done(struct events *u);

#endif
