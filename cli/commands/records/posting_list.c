#include "cli/commands/records/posting_list.h"

#include <stdio.h>
#include <string.h>

#include "base/limits.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "input/csv_cell.h"
#include "input/json_access.h"
#include "rules/model/program.h"

/* `posting` counts within a record. With `position`, it tells equal postings apart. */
static const char *const COLUMNS[] = {
    "position", "posting",  "time",           "contract", "version", "event",        "clause",
    "from",     "from_key", "from_more_keys", "to",       "to_key",  "to_more_keys", "amount"};
enum { COLUMN_COUNT = sizeof COLUMNS / sizeof *COLUMNS };

/* ["transfer",clause,line,family,[keys],family,[keys],amount]; the others have one account. */
enum { EFFECT_KIND, EFFECT_CLAUSE, EFFECT_LINE, EFFECT_ACCOUNT, EFFECT_SECOND_ACCOUNT = 5 };

/* The parser limits the depth of blocks. */
static bool block_posts(const struct block *block)
{
    for (size_t i = 0; block != NULL && i < block->count; i++) {
        const struct stmt *s = block->at[i];
        if (s->from.kind == PLACE_ACCOUNT || s->to.kind == PLACE_ACCOUNT || block_posts(s->body) ||
            block_posts(s->other)) {
            return true;
        }
    }
    return false;
}

bool posting_list_event_posts(const struct rules_program *program, size_t index)
{
    return block_posts(program->events[index]->body);
}

void posting_list_print_header(void)
{
    for (size_t i = 0; i < COLUMN_COUNT; i++) {
        printf("%s%c", COLUMNS[i], i + 1 < COLUMN_COUNT ? ',' : '\n');
    }
}

/* Empty for a missing value. */
static const char *text_of(const json_t *value, struct arena *a)
{
    return json_is_string(value)    ? json_string_value(value)
           : json_is_integer(value) ? arena_printf(a, "%lld", (long long)json_integer_value(value))
           : json_is_true(value)    ? "true"
           : json_is_false(value)   ? "false"
                                    : "";
}

/* Appends three cells. They are empty if `at` is beyond the effect. */
static void add_account(json_t *cells, const json_t *effect, size_t at, struct arena *a)
{
    const json_t *keys = at == SIZE_MAX ? NULL : json_array_get(effect, at + 1);
    const char *more = "";
    for (size_t i = 1; i < json_array_size(keys); i++) {
        more =
            arena_printf(a, "%s%s%s", more, i > 1 ? ", " : "", text_of(json_array_get(keys, i), a));
    }
    json_array_append_new(cells, json_string(text_of(json_array_get(effect, at), a)));
    json_array_append_new(cells, json_string(text_of(json_array_get(keys, 0), a)));
    json_array_append_new(cells, json_string(more));
}

static void print_row(const json_t *cells, bool json, struct arena *a)
{
    if (json) {
        json_t *line = json_object();
        for (size_t i = 0; i < COLUMN_COUNT; i++) {
            json_object_set(line, COLUMNS[i], json_array_get(cells, i));
        }
        show_json_line(line);
        return;
    }
    SCOPED(buf) row = buf_empty(GRPC_MESSAGE_BYTES_MAX);
    for (size_t i = 0; i < COLUMN_COUNT; i++) {
        csv_put_text(a, text_of(json_array_get(cells, i), a), &row);
        buf_put_u8(&row, i + 1 < COLUMN_COUNT ? ',' : '\n');
    }
    (void)fwrite(row.data, 1, row.size, stdout);
}

void posting_list_print(const struct watch_entry *entry, bool json, struct arena *scratch)
{
    json_auto_t *effects = show_parsed(entry->effects);
    json_int_t count = 0;
    JSON_EACH (effect, effects) {
        const char *kind = text_of(json_array_get(effect, EFFECT_KIND), scratch);
        const bool issue = strcmp(kind, "issue") == 0;
        const bool retire = strcmp(kind, "retire") == 0;
        if (!issue && !retire && strcmp(kind, "transfer") != 0) {
            continue;
        }
        json_auto_t *cells = json_pack(
            "[I,I,o,o,I,o,s]", (json_int_t)entry->position, ++count, show_time_json(entry->time_ns),
            show_text(entry->contract), (json_int_t)entry->contract_version,
            show_text(entry->action), text_of(json_array_get(effect, EFFECT_CLAUSE), scratch));
        add_account(cells, effect, issue ? SIZE_MAX : EFFECT_ACCOUNT, scratch);
        add_account(cells, effect,
                    retire  ? SIZE_MAX
                    : issue ? EFFECT_ACCOUNT
                            : EFFECT_SECOND_ACCOUNT,
                    scratch);
        json_array_append(cells, json_array_get(effect, json_array_size(effect) - 1));
        print_row(cells, json, scratch);
    }
}
