/* Writes a table of shares in a layout. */
#ifndef APPS_ENERGY_KEYS_KEY_TEXT_H
#define APPS_ENERGY_KEYS_KEY_TEXT_H

#include "apps/energy/keys/key_table.h"
#include "base/buf.h"

struct key_file {
    const struct key_layout *layout;
    const struct key_table *table;
    const char *operation;
    const struct key_column *producer; /* NULL: the file is for all */
};

struct key_file_facts {
    size_t periods;
    size_t below_whole; /* periods whose coefficients add up to less than 100 % */
};

void key_file_name(const struct key_file *f, struct buf *out);

/* Coefficients are rounded down, so those of a period never exceed 100 %. They are 0 in a period in
 * which the file's producers have made nothing. */
struct key_file_facts key_file_text(const struct key_file *f, struct buf *out);

#endif
