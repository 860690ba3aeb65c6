#include "apps/common/lists/list_import_options.h"

struct list_import_options list_import_options_of(const struct given *g)
{
    return (struct list_import_options){
        .path = g->arguments[0],
        .event = given_value(g, "event"),
        .batch = given_value(g, "batch"),
        .dates = given_value(g, "dates"),
        .decimal = given_value(g, "decimal"),
        .signers = given_all(g, "as"),
        .columns = given_all(g, "column"),
        .constants = given_all(g, "arg"),
        .same_people = given_all(g, "same-person"),
        .split = given_has(g, "split"),
        .check = given_has(g, "dry-run"),
        .quiet = g->json,
        .write_unsigned = given_has(g, "out"),
    };
}

/* 0 without the option, otherwise 1 or 2. */
static err option_choice(const char *name, const char *value, const char *first, const char *second,
                         int *ret, struct errtext *reterr)
{
    *ret = value == NULL ? 0 : 1 + (strcmp(value, first) != 0);
    return *ret == 2 && strcmp(value, second) != 0
               ? err_fail(reterr, ERR_INVALID, "--%s is %s or %s", name, first, second)
               : err_ok();
}

err list_import_notation(const struct list_import_options *options, enum meter_dates *ret_dates,
                         enum meter_decimal *ret_decimal, struct errtext *reterr)
{
    int dates = 0;
    int decimal = 0;
    TRY(option_choice("dates", options->dates, "dmy", "mdy", &dates, reterr));
    TRY(option_choice("decimal", options->decimal, "point", "comma", &decimal, reterr));
    *ret_dates = (enum meter_dates)dates;
    *ret_decimal = (enum meter_decimal)decimal;
    return err_ok();
}
