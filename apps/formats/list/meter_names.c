#include "apps/formats/list/meter_names.h"

#include <stdio.h>

#include "apps/formats/list/members.h"
#include "apps/formats/table/meter_number.h"

enum {
    DECIMALS_MAX = 6,      /* as printf writes by default */
    FIXED_LENGTH_MIN = 13, /* PRMs and EANs, which have no other number with one more zero */
};

struct listed_meter meter_names_read_number(struct bytes cell, struct arena *a)
{
    char *id = arena_new(a, cell.size + 1, 1);
    size_t size = 0;
    for (size_t i = 0; i < cell.size; i++) {
        if (cell.data[i] != ' ') { /* numbers are often typed in groups */
            id[size++] = (char)cell.data[i];
        }
    }
    const size_t digits = meter_number_trim(bytes_of(id, size)).size;
    id[digits] = '\0';
    return (struct listed_meter){.id = id, .decimals = digits < size ? size - digits - 1 : 0};
}

/* The name of the owner's meter if its number is written with so many decimals. */
static struct member_name name_with(struct bytes owner, bool produces, struct bytes id,
                                    size_t decimals)
{
    struct member_name name = {0};
    struct buf number;
    (void)snprintf(name.text, sizeof name.text, "%.*s", (int)owner.size, (const char *)owner.data);
    buf_init(&number, id.size + decimals + 1);
    buf_put_bytes(&number, id);
    for (size_t i = 0; i < decimals; i++) {
        buf_put_u8(&number, '0');
    }
    if (!member_name_extend(&name, produces, buf_bytes(&number))) {
        name.text[0] = '\0';
    }
    buf_done(&number);
    return name;
}

/* The most decimals that an earlier list may have had behind this number. */
static size_t earlier_decimals(struct bytes id)
{
    size_t digits = 0;
    while (digits < id.size && id.data[digits] >= '0' && id.data[digits] <= '9') {
        digits++;
    }
    return digits == id.size && digits >= FIXED_LENGTH_MIN ? DECIMALS_MAX : 0;
}

bool meter_names_match(const char *name, const char *owner, bool produces, const char *number)
{
    const struct bytes id = meter_number_trim(bytes_text(number));
    bool found = false;
    for (size_t decimals = 0; decimals <= earlier_decimals(id) && !found; decimals++) {
        const struct member_name made = name_with(bytes_text(owner), produces, id, decimals);
        found = strcmp(made.text, name) == 0;
    }
    return found;
}

/* The list's own spelling comes first, because the ledger may have the meter under two names. */
static struct member_name find_recorded(const struct listed_meter *meter, struct bytes owner,
                                        bool produces,
                                        bool (*is_recorded)(const void *ctx, const char *name),
                                        const void *ctx)
{
    const struct bytes id = bytes_text(meter->id);
    struct member_name name = name_with(owner, produces, id, meter->decimals);
    for (size_t decimals = 0; !is_recorded(ctx, name.text); decimals++) {
        if (decimals > earlier_decimals(id)) {
            return name_with(owner, produces, id, 0);
        }
        name = name_with(owner, produces, id, decimals);
    }
    return name;
}

const char *meter_names_recorded(const struct listed_meter *meter,
                                 bool (*is_recorded)(const void *ctx, const char *name),
                                 const void *ctx, struct arena *a)
{
    const char *dot = meter->name == NULL ? NULL : strrchr(meter->name, '.');
    if (dot == NULL) {
        return meter->name;
    }
    const struct bytes owner = bytes_of(meter->name, (size_t)(dot - meter->name));
    const struct bytes id = bytes_text(meter->id);
    /* The name shows which direction it was made for, and whether it was made from the number. */
    for (int produces = 0; produces < 2; produces++) {
        const struct member_name plain = name_with(owner, produces, id, 0);
        const struct member_name listed = name_with(owner, produces, id, meter->decimals);
        if (strcmp(plain.text, meter->name) == 0 || strcmp(listed.text, meter->name) == 0) {
            const struct member_name name = find_recorded(meter, owner, produces, is_recorded, ctx);
            return arena_text(a, bytes_text(name.text));
        }
    }
    return meter->name;
}
