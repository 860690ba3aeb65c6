/* The stored file with the later edits (list_edits.h), for those who need all its columns. */
#ifndef APPS_COMMON_DIRECTORY_EDITED_TABLE_H
#define APPS_COMMON_DIRECTORY_EDITED_TABLE_H

#include <jansson.h>

#include "apps/common/people/people.h"

/* Opaque here, because its `struct row` clashes with that of proto/query.h. */
struct people_table;

/* Marks the parts of the edits that the file lacks. Never NULL; usable unless it adds an error. */
struct people_table *edited_table_read(const char *path, const char *contract, json_t *edits,
                                       struct findings *f);

/* Accepts NULL. */
void edited_table_free(struct people_table *t);

/* Appends it as CSV. */
void edited_table_write(const struct people_table *t, struct buf *out);

bool edited_table_has_member_numbers(const struct people_table *t);

/* Marks the parts of the edits that an uploaded file lacks. It reports no errors of the file. */
void edited_table_mark_upload(const char *path, const char *contract, json_t *edits);

/* After that: adds a notice for each meter whose edits the file lacks, and returns their numbers as
 * a new array. */
json_t *edited_table_report_kept(json_t *edits, struct findings *f);

/* The English heading of a member list's column that describes a meter, given any of its headings.
 * NULL if it is none. */
const char *edited_table_meter_heading(const char *heading);

/* Whether that English heading is of a day on which a meter joins or leaves. */
bool edited_table_is_day_of_span(const char *heading);

/* Returns the named party's rows that have a meter, as a new array of objects by English
 * heading. */
json_t *edited_table_meters(const struct people_table *t, const char *name);

/* The English headings of the columns that describe a meter, as a new array. */
json_t *edited_table_meter_columns(const struct people_table *t);

/* Whether the imports take two cells for one meter: they ignore case, spaces and punctuation. */
bool edited_table_same_meter(const char *a, const char *b);

/* Another member who has this meter without a last day, or until `since` or later; else NULL. */
const char *edited_table_other_holder(const struct people_table *t, const char *name,
                                      const char *meter, bool produces, const char *since);

#endif
