/* What a format says of a table: where the times, meters and values stand and what they mean. A
 * format only looks at the first rows; all tables are then read by one code
 * (apps/energy/meter/tabular.h). */
#ifndef APPS_ENERGY_METER_LAYOUT_H
#define APPS_ENERGY_METER_LAYOUT_H

#include "apps/energy/meter/meter.h"
#include "apps/energy/meter/quantity.h"
#include "apps/formats/table/row_lookup.h"
#include "apps/formats/table/table.h"
#include "apps/formats/table/words.h"

enum { TIME_COLUMNS_MAX = 8 };

struct value_column {
    uint32_t column;
    char *meter;             /* owned; its id; NULL: the row says it, or the layout */
    enum meter_side side;    /* ASK: the row says it, or the layout, or the id */
    const struct unit *unit; /* NULL: not said */
    uint32_t instead;        /* where this column has a value, it counts */
    uint32_t quality;
    uint32_t shared, rest;   /* columns with these parts of the value, in its unit */
    uint32_t preferred_rest; /* replaces rest in rows where this column has a value */
    bool lacks_share;        /* the reading is the value plus its share */
    bool if_listed;          /* not read of a meter that is known only in the other direction */
    uint32_t total;          /* of a tariff's column: it is read only where this one is empty */
    int32_t minute;          /* of the day, in tables with a row a day; else -1 */
    bool negated;            /* written below zero */
    uint32_t state;          /* of the format while it looks at the rows above the heading */
};

/* A column that is not read. With numbers in it, it may be a misspelt meter. */
struct other_column {
    uint32_t column;
    char *heading; /* owned */
    bool told;     /* it is known why: no fault whatever it has */
    bool numbers;  /* seen */
};

enum { METERING_POINT_SIZE = 33 }; /* in Austria, Germany and Switzerland */

/* What stands above a plain table without a label. */
struct title_hints {
    char meter[METERING_POINT_SIZE + 1];
    bool several_meters;
    const struct unit *unit; /* alone in the last row */
};

struct take;

struct layout {
    const struct take *take;    /* knows the meters of the contract and of --points; may be NULL */
    const char *path;           /* of the file */
    const char *file;           /* its name without folders */
    const char *sheet;          /* NULL: text */
    const char *format;         /* for people */
    const char *refusal;        /* it was recognised and has no readings: why, and what to do */
    const char *refusal_option; /* that may resolve it, or NULL */
    uint64_t line;              /* of the heading's last row */
    uint64_t heading_line;      /* the same, without a row of units below it */
    uint64_t near_line;         /* not 0: a row with a time and no values looks like a heading */
    size_t columns;             /* of the heading, without empty ones at its end */
    bool with_data;             /* the heading was complete only with the first row of readings */
    const char *zone;           /* of times without an offset; NULL: ask the options */
    enum column_kind stamped;   /* COLUMN_START, COLUMN_END; COLUMN_TIME: whole days tell */
    int64_t step_s;             /* 0: the rows tell */
    bool hours;                 /* the time is the number of the day's hour that ends */
    uint32_t date, time;        /* columns; the same one if a cell has both */
    uint32_t end_date, end_time;
    uint32_t summer; /* 1: the time is summer time, 0: winter time */
    uint32_t meter, side, unit, quality;
    uint32_t duration; /* of the row's step: PT30M */
    uint32_t quantity; /* only rows with active_code in this column are read */
    const char *active_code;
    uint32_t twin_shift; /* not 0: the headings repeat this many columns to the right */
    struct title_hints hints;
    bool mapped;          /* by meter_options.columns */
    uint64_t mapped_line; /* of the heading, if all columns are mapped by number */
    char *meter_id;       /* owned; of the whole table */
    bool id_from_name;    /* of the file */
    enum meter_side meter_side;
    struct share_label label;      /* of the whole table, if its values are no readings */
    uint32_t row_shared, row_rest; /* columns with these parts of whichever reading the row has */
    uint32_t unexplained_shares;   /* a column that is read only with --consumption */
    struct value_column *values;   /* owned */
    size_t value_count;
    struct other_column *others; /* owned */
    size_t other_count;
    bool plain;     /* nobody's format: numbers and units are doubted */
    bool own;       /* ts,c01,...: Wh unless it says otherwise, whole mWh */
    bool foreign;   /* a heading is not English */
    bool french;    /* ids are those of French meters */
    uint32_t state; /* of the format while it looks at the rows above the heading */
    uint32_t times[TIME_COLUMNS_MAX]; /* of a plain table: its first row tells what is where */
    enum column_kind time_kinds[TIME_COLUMNS_MAX];
    size_t time_count;
};

/* Sees each row from the first on. True: the heading is complete, or a refusal was set. */
typedef bool table_heading(struct layout *l, const struct row *row);

/* Of all formats, the plain tables last; ended by NULL. */
extern table_heading *const TABLE_FORMATS[];

extern const char EDA_FORMAT[];

bool eda_heading(struct layout *l, const struct row *row);
bool eda_sums_heading(struct layout *l, const struct row *row);
bool enedis_curve_heading(struct layout *l, const struct row *row);
bool enedis_history_heading(struct layout *l, const struct row *row);
bool enedis_sheet_heading(struct layout *l, const struct row *row);
bool enedis_r63_heading(struct layout *l, const struct row *row);
bool spain_heading(struct layout *l, const struct row *row);
bool edc_heading(struct layout *l, const struct row *row);
bool netz_noe_heading(struct layout *l, const struct row *row);
bool fluvius_heading(struct layout *l, const struct row *row);
bool edistribuzione_heading(struct layout *l, const struct row *row);
bool eredes_heading(struct layout *l, const struct row *row);
bool plain_heading(struct layout *l, const struct row *row);

/* mapped_heading may be called only if mapped_prepare has set l->mapped. */
void mapped_prepare(struct layout *l, const struct table *t);
bool mapped_heading(struct layout *l, const struct row *row);

/* The steps of plain_heading: a row above the heading, one heading, and the complete row. */
void plain_title(struct layout *l, const struct row *row);
void plain_column(struct layout *l, uint32_t column, struct bytes text);
void plain_finish(struct layout *l, const struct row *row);

/* Gives the values their columns of shares, among the first `count` of the heading. */
void plain_share_columns(struct layout *l, const struct row *row, size_t count);

bool plain_is_id(struct bytes word);
bool plain_names_meter(const struct take *take, struct bytes heading);

extern const char TWO_TABLES[];

/* Of a plain table: which columns have the date and the time, by its first row of readings. */
void plain_first(struct layout *l, const struct row *row);

/* An empty layout: no columns. */
struct layout layout_new(const char *path, const char *sheet);

/* Accepts an all-zero struct. */
void meter_layout_done(struct layout *l);

/* Adds a column of values; the id is copied (empty: none). Valid until the next one is added. */
struct value_column *layout_value(struct layout *l, uint32_t column, struct bytes meter,
                                  enum meter_side side, const struct unit *unit);

/* The column that has a value's rest in this row, or NO_COLUMN. */
uint32_t layout_rest(const struct value_column *v, const struct row *row);

/* Adds a column that is left out. */
void layout_other(struct layout *l, uint32_t column, struct bytes heading, bool told);

/* The id of the whole table, copied. */
void layout_meter(struct layout *l, struct bytes id);

/* An id in the file's name: the letters, then so many letters and digits ("AT", 31), or for ""
 * digits alone. Takes it as the table's meter; false: there is none. */
bool layout_meter_from_name(struct layout *l, const char *letters, size_t more);

#endif
