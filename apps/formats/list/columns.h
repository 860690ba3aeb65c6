/* Maps the columns of a list to the arguments of an event.
 *
 * If a required list argument has no column, each row is one item of it. */
#ifndef APPS_FORMATS_LIST_COLUMNS_H
#define APPS_FORMATS_LIST_COLUMNS_H

#include "apps/formats/list/members.h"
#include "apps/formats/list/values.h"

enum { LIST_FIELDS_MAX = 256 }; /* an event's arguments and the fields of one record */

struct list_options {
    const char *const *columns;   /* "ARGUMENT=HEADING"; NULL-terminated, or NULL */
    const char *const *constants; /* "ARGUMENT=VALUE"; likewise */
    /* Headings of columns that are not to be read, singly or joined by commas; likewise. */
    const char *const *left_out;
    bool reads_all; /* any other column with values is an error, unless it is read */
    struct list_notation notation;
    /* Also read the columns of a member list: `last_day`, `price_since`, `consumer_price`,
     * `opening_balance`, `opening_day` and MEMBER_TERM_COLUMNS. */
    bool member_dates;
    bool split; /* more items than a list argument holds become further events */
};

struct list_field {
    struct list_argument field;
    bool in_item;
    bool extra;                 /* not an argument of the event */
    bool pseudonym;             /* its column has meter numbers, which stay off the ledger */
    uint32_t column, duplicate; /* NO_COLUMN: none */
    const char *heading;        /* chosen by the user, or NULL */
    const char *constant;       /* or NULL */
    struct bytes suffix;        /* what follows the name in its heading, which must be a unit */
    struct list_notation notation;
};

struct list_mapping {
    struct list_field fields[LIST_FIELDS_MAX];
    size_t count;
    const struct list_argument *items; /* the list argument that the rows fill, or NULL */
    struct member_columns members;
    bool numbered;          /* a party comes from members.number */
    bool aliased;           /* a party's column has a general heading such as "member" */
    bool has_member_extras; /* columns such as `last_day` were looked for */
    size_t matched;         /* fields with a column */
    size_t missing;         /* required fields without a value */
};

/* The result refers to all arguments. */
void list_map(const struct row *header, const struct list_schema *schema,
              const struct list_options *options, struct list_mapping *ret);

/* The field of that name that is no argument of the event, or NULL. */
const struct list_field *list_mapping_extra(const struct list_mapping *m, const char *name);

/* Reports missing, ambiguous and unused columns, and options that name no argument. */
void list_mapping_report(const struct list *l, const struct list_options *options,
                         const struct list_mapping *m);

#endif
