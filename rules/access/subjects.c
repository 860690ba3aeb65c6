#include "rules/access/subjects.h"

#include "base/require.h"
#include "rules/model/json.h"
#include "rules/model/program.h"

struct rules_declared rules_declared_find(const struct rules_program *program, struct bytes name)
{
    const struct table *t = program_table(program, name);
    if (t != NULL) {
        return (struct rules_declared){
            {.kind = RULES_SUBJECT_TABLE, .name = t->name}, t->index, t->prefix};
    }
    const struct family *f = program_family(program, name);
    if (f == NULL) {
        return (struct rules_declared){.index = 0};
    }
    return (struct rules_declared){
        {.kind = RULES_SUBJECT_ACCOUNT, .name = f->name}, f->index, f->prefix};
}

struct bytes rules_argument_name(const struct rules_program *program, struct bytes event,
                                 size_t index)
{
    const struct event *declared = program_event(program, event);
    require(declared != NULL);
    require(index < declared->arg_count);
    return declared->args[index].name;
}

bool rules_item_parse_row(struct bytes json, struct arena *a, struct rules_item *item)
{
    struct raw row;
    if (json_parse(json, a, &row) != NULL || row.kind != RAW_RECORD) {
        return false;
    }
    item->keys = json_member(&row, "key");
    item->fields = json_member(&row, "row");
    return true;
}
