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
