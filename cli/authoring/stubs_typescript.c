/* A module over the TypeScript library. Members may be named like keywords, so arguments and fields
 * keep the names of the contract. */
#include "cli/authoring/stubs.h"

static const char PARAMETERS[] =
    " arguments await break case catch class const continue debugger default delete do else enum "
    "eval export extends finally for function if implements import instanceof interface let new "
    "package private protected public return static super switch this throw try typeof var void "
    "while with yield ";

/* With `then` the class would be taken for a promise. */
static const char EVENTS[] = " constructor then prepare rows balance statement ";
static const char CLASSES[] = " AsyncGenerator Object Promise Record Uint8Array WeakMap ";

/* ---- types ---- */

static void put_type(const struct stubs *g, const struct schema_type *t, enum stubs_way way)
{
    static const char *const SCALARS[][2] = {
        [SCHEMA_BOOL] = {"boolean", "boolean"},
        [SCHEMA_INT] = {"concordat.IntLike", "bigint"},
        [SCHEMA_STRING] = {"string", "string"},
        [SCHEMA_BYTES] = {"concordat.BytesLike", "Uint8Array"},
        [SCHEMA_DATE] = {"concordat.DateLike", "string"},
        [SCHEMA_TIMESTAMP] = {"concordat.TimeLike", "concordat.Time"},
        [SCHEMA_DURATION] = {"concordat.DurationLike", "concordat.Duration"},
        [SCHEMA_PARTY] = {"string", "string"},
        [SCHEMA_AMOUNT] = {"concordat.AmountLike", "concordat.Amount"},
    };
    if (t->kind == SCHEMA_RECORD) {
        buf_put_text(g->out, stubs_record(g, t->record, way));
    } else if (t->kind == SCHEMA_LIST) {
        const bool bracket = t->item->kind == SCHEMA_LIST || t->item->word_count > 0;
        buf_printf(g->out, "%s%s", way == STUBS_TAKEN ? "readonly " : "", bracket ? "(" : "");
        put_type(g, t->item, way);
        buf_put_text(g->out, bracket ? ")[]" : "[]");
    } else if (t->word_count > 0) {
        for (size_t i = 0; i < t->word_count; i++) {
            buf_put_text(g->out, i == 0 ? "" : " | ");
            stubs_put_literal(g->out, t->words[i]);
        }
    } else {
        buf_put_text(g->out, SCALARS[t->kind][way]);
    }
}

static void put_members(const struct stubs *g, struct schema_fields fields, enum stubs_way way)
{
    for (size_t i = 0; i < fields.count; i++) {
        const struct schema_field *f = &fields.at[i];
        buf_printf(g->out, "  %.*s%s: ", BYTES_ARG(f->name), f->optional ? "?" : "");
        put_type(g, &f->type, way);
        buf_put_text(g->out, ";\n");
    }
}

static void put_object(const struct stubs *g, const char *name, struct schema_fields keys,
                       struct schema_fields fields, enum stubs_way way)
{
    if (keys.count + fields.count == 0) { /* {} would take any member */
        buf_printf(g->out, "\nexport type %s = Record<string, never>;\n", name);
        return;
    }
    buf_printf(g->out, "\nexport type %s = {\n", name);
    put_members(g, keys, way);
    put_members(g, fields, way);
    buf_put_text(g->out, "};\n");
}

static void put_types(const struct stubs *g)
{
    const struct schema_reply *s = g->schema;
    const struct schema_fields none = {0};
    for (size_t i = 0; i < s->record_count; i++) {
        put_object(g, g->records[STUBS_TAKEN][i], none, s->records[i].fields, STUBS_TAKEN);
        if (g->records[STUBS_READ][i] != NULL) {
            put_object(g, g->records[STUBS_READ][i], none, s->records[i].fields, STUBS_READ);
        }
    }
    for (size_t i = 0; i < s->event_count; i++) {
        if (stubs_is_callable(&s->events[i])) {
            put_object(g, g->arguments[i], none, s->events[i].arguments, STUBS_TAKEN);
        }
    }
    for (size_t i = 0; i < s->table_count; i++) {
        if (s->tables[i].owner.size == 0) {
            put_object(g, g->rows[i], s->tables[i].keys, s->tables[i].fields, STUBS_READ);
        }
    }
}

/* ---- methods ---- */

static void put_comment(const struct stubs *g, struct bytes text, const char *indent)
{
    buf_printf(g->out, "%s/**\n", indent);
    stubs_put_doc(g, text, arena_printf(g->arena, "%s * ", indent));
    buf_printf(g->out, "%s */\n", indent);
}

static void put_events(const struct stubs *g, bool prepared)
{
    for (size_t i = 0; i < g->schema->event_count; i++) {
        const struct schema_event *e = &g->schema->events[i];
        if (!stubs_is_callable(e)) {
            continue;
        }
        const char *name = stubs_name(g, e->name, EVENTS);
        const bool needed = stubs_count_optional(e->arguments) < e->arguments.count;
        const char *parameters =
            arena_printf(g->arena, "(args: %s%s, options?: concordat.Options%s)", g->arguments[i],
                         needed ? "" : " = {}", prepared ? "" : " & concordat.SendOptions");
        buf_put_text(g->out, prepared ? "" : "\n");
        put_comment(g, stubs_event_doc(g, e), prepared ? "    " : "  ");
        if (prepared) {
            buf_printf(g->out,
                       "    %s: %s: Promise<concordat.Request> =>\n"
                       "      this.#ledger.prepare(this.#contract, \"%.*s\", args, options),\n",
                       name, parameters, BYTES_ARG(e->name));
        } else {
            buf_printf(g->out,
                       "  %s%s: Promise<concordat.Done> {\n"
                       "    return this.#ledger.submit(this.#contract, \"%.*s\", args, options);\n"
                       "  }\n",
                       name, parameters, BYTES_ARG(e->name));
        }
    }
}

/* A tuple of the first so many. */
static void put_keys(const struct stubs *g, struct schema_fields keys, size_t count)
{
    buf_put_text(g->out, "[");
    for (size_t i = 0; i < count; i++) {
        buf_printf(g->out, "%s%s: ", i == 0 ? "" : ", ",
                   stubs_name(g, keys.at[i].name, PARAMETERS));
        put_type(g, &keys.at[i].type, STUBS_TAKEN);
    }
    buf_put_text(g->out, "]");
}

static void put_tables(const struct stubs *g)
{
    for (size_t i = 0; i < g->schema->table_count; i++) {
        const struct schema_table *t = &g->schema->tables[i];
        if (t->owner.size > 0) {
            continue;
        }
        buf_printf(g->out, "    %.*s: (\n      keys: ", BYTES_ARG(t->name));
        for (size_t count = 0; count <= t->keys.count; count++) {
            buf_put_text(g->out, count == 0 ? "" : " | ");
            put_keys(g, t->keys, count);
        }
        buf_printf(g->out,
                   " = [],\n      options?: concordat.RowsOptions,\n"
                   "    ): concordat.Listing<%s> =>\n"
                   "      this.#ledger.rows<%s>(this.#contract, \"%.*s\", keys, options),\n",
                   g->rows[i], g->rows[i], BYTES_ARG(t->name));
    }
}

static void put_balances(const struct stubs *g)
{
    for (size_t i = 0; i < g->schema->family_count; i++) {
        const struct schema_family *f = &g->schema->families[i];
        buf_printf(g->out, "    /** In %.*s. */\n    %.*s: (...keys: ", BYTES_ARG(f->measure),
                   BYTES_ARG(f->name));
        put_keys(g, f->keys, f->keys.count);
        buf_printf(g->out,
                   "): Promise<concordat.Amount> =>\n"
                   "      this.#ledger.balance(this.#contract, \"%.*s\", ...keys),\n",
                   BYTES_ARG(f->name));
    }
}

static void put_statements(const struct stubs *g)
{
    for (size_t i = 0; i < g->schema->family_count; i++) {
        const struct schema_family *f = &g->schema->families[i];
        buf_printf(g->out, "    %.*s: (\n      keys: ", BYTES_ARG(f->name));
        put_keys(g, f->keys, f->keys.count);
        buf_printf(g->out,
                   "%s,\n      options?: concordat.StatementOptions,\n"
                   "    ): AsyncGenerator<concordat.Posting, void> =>\n"
                   "      this.#ledger.statement(this.#contract, \"%.*s\", keys, options),\n",
                   f->keys.count == 0 ? " = []" : "", BYTES_ARG(f->name));
    }
}

void stubs_typescript(const struct schema_reply *s, struct arena *a, struct buf *out)
{
    const struct stubs g = stubs_begin(s, CLASSES, a, out);
    buf_put_text(out, "// Made by `concordat contract schema --stubs typescript`; do not edit.\n"
                      "import type * as concordat from \"concordat\";\n");
    put_types(&g);
    buf_put_text(out, "\n");
    put_comment(&g, stubs_contract_doc(&g), "");
    buf_printf(out,
               "export class %s {\n"
               "  readonly #ledger: concordat.Ledger;\n"
               "  readonly #contract: string;\n\n"
               "  constructor(ledger: concordat.Ledger, contract = \"%.*s\") {\n"
               "    this.#ledger = ledger;\n"
               "    this.#contract = contract;\n"
               "  }\n",
               g.contract, BYTES_ARG(s->contract.name));
    put_events(&g, false);
    buf_put_text(out, "\n  /** Each event as a signed request that is not sent yet. */\n"
                      "  readonly prepare = {\n");
    put_events(&g, true);
    buf_put_text(out, "  };\n\n  /** Each table by its first keys. */\n  readonly rows = {\n");
    put_tables(&g);
    buf_put_text(out, "  };\n\n  readonly balance = {\n");
    put_balances(&g);
    buf_put_text(out, "  };\n\n  readonly statement = {\n");
    put_statements(&g);
    buf_put_text(out, "  };\n}\n");
}
