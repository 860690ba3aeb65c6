#include "apps/common/directory/edit_values.h"

#include <ctype.h>

#include "apps/common/directory/edited_table.h"
#include "apps/common/directory/list_store.h"
#include "apps/formats/document/contact.h"
#include "apps/formats/document/mail.h"
#include "input/json_access.h"

static enum people_column column_named(const char *name)
{
    enum people_column c = PEOPLE_NAME;
    while (c < PEOPLE_COLUMNS && strcmp(name, people_column_name(c)) != 0 &&
           !people_is_heading(bytes_text(name), c)) {
        c++;
    }
    return c;
}

/* In place, and without the white space around it, which a file would lose. NULL if it has a
 * control character. */
static char *unescape(char *text)
{
    char *to = text;
    for (const char *at = text; *at != '\0'; at++) {
        if (iscntrl((unsigned char)*at) && *at != '\n') {
            return NULL;
        }
        const bool is_escape = at[0] == '\\' && (at[1] == 'n' || at[1] == '\\');
        at += is_escape;
        *to++ = (char)(is_escape && *at == 'n' ? '\n' : *at);
    }
    while (to > text && isspace((unsigned char)to[-1])) {
        to--;
    }
    *to = '\0';
    return text + strspn(text, " \n");
}

static bool is_utf8(const char *text)
{
    json_auto_t *checked = json_string(text);
    const bool valid = checked != NULL;
    return valid;
}

err edit_values_add(struct edit_values *v, const char *text, struct arena *a,
                    struct errtext *reterr)
{
    char *name = arena_text(a, bytes_text(text));
    char *equals = strchr(name, '=');
    if (equals == NULL) {
        return err_fail(reterr, ERR_INVALID, "'%s' is not COLUMN=VALUE, such as city=Millau", text);
    }
    *equals = '\0';
    const char *value = unescape(equals + 1);
    const enum people_column column = column_named(name);
    const char *of_meter = column < PEOPLE_COLUMNS ? NULL : edited_table_meter_heading(name);
    if (column == PEOPLE_COLUMNS && of_meter == NULL) {
        return err_fail(reterr, ERR_INVALID,
                        "'%s' is no column that can be edited; use a heading of a people list, "
                        "such as name, street or iban",
                        name);
    }
    if (value == NULL || !is_utf8(value)) {
        return err_fail(reterr, ERR_INVALID, "the value of '%s' is not plain text in UTF-8", name);
    }
    if (of_meter != NULL ? json_object_get(v->meter, of_meter) != NULL : v->cells[column] != NULL) {
        return err_fail(reterr, ERR_INVALID, "'%s' is given twice", name);
    }
    if (of_meter == NULL) {
        v->cells[column] = value;
        return err_ok();
    }
    if (v->meter == NULL) {
        v->meter = json_object();
    }
    json_set_text(v->meter, of_meter, value);
    return err_ok();
}

const char *edit_values_heading(enum people_column column, struct arena *a)
{
    return column == PEOPLE_INVOICE_ADDRESS ? "e-invoice address"
                                            : arena_text(a, people_heading(column));
}

static bool is_country(const char *value)
{
    struct arena arena;
    arena_init(&arena, (size_t)PEOPLE_CELL_MAX * PEOPLE_CELL_MAX);
    const bool known = contact_country(&arena, &(struct contact){.country = value})[0] != '\0';
    arena_done(&arena);
    return known;
}

void edit_values_check(enum people_column column, const char *value, struct findings *f)
{
    int32_t day = 0;
    struct person alone = people_blank("anybody");
    alone.cells[column] = value;
    if (strlen(value) > PEOPLE_CELL_MAX) {
        find_fault(f, NULL, bytes_text(value), "a cell has at most %d bytes", PEOPLE_CELL_MAX);
    } else if (column == PEOPLE_NAME && value[0] == '\0') {
        find_fault(f, NULL, bytes_of(NULL, 0), "a person needs a name");
    } else if (column == PEOPLE_SIGNED && value[0] != '\0' &&
               civil_day_parse(bytes_text(value), &day) != NUM_OK) {
        find_fault(f, NULL, bytes_text(value), "write the mandate's day as YYYY-MM-DD");
    } else if (column == PEOPLE_EMAIL && value[0] != '\0' && !mail_address_valid(value)) {
        find_fault(f, NULL, bytes_text(value),
                   "write one e-mail address, such as anne@example.org");
    } else if (column == PEOPLE_COUNTRY && value[0] != '\0' && !is_country(value)) {
        find_fault(f, NULL, bytes_text(value),
                   "write the country's code of two letters, such as AT");
    } else {
        people_check_mandate_day(&alone, f);
        list_check_people(&(struct people){.list = &alone, .count = 1}, true, f);
    }
}
