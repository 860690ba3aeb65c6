/* What a list reader needs to know about an event's arguments. */
#ifndef APPS_FORMATS_LIST_SCHEMA_H
#define APPS_FORMATS_LIST_SCHEMA_H

#include "apps/formats/list/time_unit.h"
#include "rules/model/civil.h"
#include "rules/rules.h"

enum list_kind {
    CELL_OTHER, /* passed on as text */
    CELL_BOOL,
    CELL_INT,
    CELL_STRING,
    CELL_DATE,
    CELL_TIME,
    CELL_PARTY,
    CELL_AMOUNT,
    CELL_RECORD,
    CELL_LIST,
};

struct list_argument {
    struct bytes name;
    bool optional;
    enum list_kind kind;
    struct bytes unit;      /* of an amount */
    enum time_unit counts;  /* of an integer, or UNSTATED */
    struct civil_zone zone; /* of a timestamp: the contract's */
    bool has_zone;
    const struct bytes *words; /* all values of a string, if they are fixed */
    uint32_t word_count;
    /* Of a list: the fields of its records, or else one plain item with the list's name. */
    const struct list_argument *items;
    uint32_t item_count, list_max;
    bool records;
    int32_t by; /* the field that must ascend, or -1 */
};

struct list_schema {
    const char *contract;
    const struct rules_event_facts *event;
    const struct list_argument *arguments; /* event->arg_count */
};

/* The event must exist. The result refers to the program and the arena. */
struct list_schema list_schema_of(const struct rules_program *program, struct bytes event,
                                  struct arena *a);

/* Whether the event admits a meter apart from its owner, as in contracts/community.rules. */
bool list_schema_names_meters(const struct rules_event_facts *event);

#endif
