/* A module over the Python library: records and rows are TypedDicts, arguments are keywords. */
#include "cli/authoring/stubs.h"

#define KEYWORDS                                                                                   \
    " and as assert async await break class continue def del elif else except finally for from "   \
    "global if import in is lambda nonlocal not or pass raise return try while with yield "

/* A method hides a type of its name from the annotations that follow it. */
#define TYPES "bool int str bytes list date datetime timedelta "

static const char PARAMETERS[] = KEYWORDS "self ";
static const char READERS[] = KEYWORDS TYPES;
static const char EVENTS[] = KEYWORDS TYPES "prepare rows balance statement ";
static const char CLASSES[] = " None True False Any Iterator Literal Sequence TypedDict "
                              "Amount Done Duration Ledger Options Posting Request Time ";

static const char PRELUDE[] =
    "from collections.abc import Iterator, Sequence\n"
    "from datetime import date, datetime, timedelta\n"
    "from typing import TYPE_CHECKING, Any, Literal, TypedDict, cast as _cast\n"
    "\n"
    "from concordat import Amount, Done, Duration, Ledger, Options, Posting, Request, Time\n"
    "\n"
    "if TYPE_CHECKING:\n"
    "    from concordat import Rows as _Table\n"
    "\n"
    "\n"
    "def _first(*keys: Any) -> tuple[Any, ...]:\n"
    "    return _first(*keys[:-1]) if keys and keys[-1] is None else keys\n"
    "\n"
    "\n"
    "class _Stub:\n"
    "    def __init__(self, ledger: Ledger, contract: str) -> None:\n"
    "        self._ledger = ledger\n"
    "        self._contract = contract\n";

/* ---- types ---- */

static void put_type(const struct stubs *g, const struct schema_type *t, enum stubs_way way)
{
    static const char *const SCALARS[][2] = {
        [SCHEMA_BOOL] = {"bool", "bool"},
        [SCHEMA_INT] = {"int", "int"},
        [SCHEMA_STRING] = {"str", "str"},
        [SCHEMA_BYTES] = {"bytes", "bytes"},
        [SCHEMA_DATE] = {"date | str", "date"},
        [SCHEMA_TIMESTAMP] = {"datetime | str", "Time"},
        [SCHEMA_DURATION] = {"timedelta | str", "Duration"},
        [SCHEMA_PARTY] = {"str", "str"},
        [SCHEMA_AMOUNT] = {"Amount | str", "Amount"},
    };
    if (t->kind == SCHEMA_RECORD) {
        buf_put_text(g->out, stubs_record(g, t->record, way));
    } else if (t->kind == SCHEMA_LIST) {
        buf_put_text(g->out, way == STUBS_TAKEN ? "Sequence[" : "list[");
        put_type(g, t->item, way);
        buf_put_text(g->out, "]");
    } else if (t->word_count > 0) {
        for (size_t i = 0; i < t->word_count; i++) {
            buf_put_text(g->out, i == 0 ? "Literal[" : ", ");
            stubs_put_literal(g->out, t->words[i]);
        }
        buf_put_text(g->out, "]");
    } else {
        buf_put_text(g->out, SCALARS[t->kind][way]);
    }
}

static void put_members(const struct stubs *g, struct schema_fields fields, bool optional,
                        enum stubs_way way)
{
    for (size_t i = 0; i < fields.count; i++) {
        const struct schema_field *f = &fields.at[i];
        if (f->optional == optional) {
            buf_printf(g->out, "    \"%.*s\": ", BYTES_ARG(f->name));
            put_type(g, &f->type, way);
            buf_put_text(g->out, ",\n");
        }
    }
}

/* In the form of a call a field may be named like a keyword. Python 3.10 has no NotRequired, so
 * optional fields stand in a base of their own. */
static void put_dict(const struct stubs *g, const char *name, struct schema_fields keys,
                     struct schema_fields fields, enum stubs_way way)
{
    const bool parts = stubs_count_optional(fields) > 0;
    const char *base = parts ? arena_printf(g->arena, "_Has%s", name) : name;
    buf_printf(g->out, "\n\n%s = TypedDict(\"%s\", {\n", base, base);
    put_members(g, keys, false, way);
    put_members(g, fields, false, way);
    buf_put_text(g->out, "})\n");
    if (parts) {
        buf_printf(g->out, "_May%s = TypedDict(\"_May%s\", {\n", name, name);
        put_members(g, fields, true, way);
        buf_printf(g->out, "}, total=False)\n\n\nclass %s(%s, _May%s):\n    pass\n", name, base,
                   name);
    }
}

static void put_types(const struct stubs *g)
{
    const struct schema_reply *s = g->schema;
    const struct schema_fields none = {0};
    for (size_t i = 0; i < s->record_count; i++) {
        put_dict(g, g->records[STUBS_TAKEN][i], none, s->records[i].fields, STUBS_TAKEN);
        if (g->records[STUBS_READ][i] != NULL) {
            put_dict(g, g->records[STUBS_READ][i], none, s->records[i].fields, STUBS_READ);
        }
    }
    for (size_t i = 0; i < s->table_count; i++) {
        if (s->tables[i].owner.size == 0) {
            put_dict(g, g->rows[i], s->tables[i].keys, s->tables[i].fields, STUBS_READ);
        }
    }
}

/* ---- methods ---- */

static void put_docstring(const struct stubs *g, struct bytes text, const char *margin)
{
    buf_printf(g->out, "%s\"\"\"\n", margin);
    stubs_put_doc(g, text, margin);
    buf_printf(g->out, "%s\"\"\"\n", margin);
}

static void put_parameters(const struct stubs *g, struct schema_fields fields, bool all_optional)
{
    for (size_t i = 0; i < fields.count; i++) {
        const struct schema_field *f = &fields.at[i];
        buf_printf(g->out, "        %s: ", stubs_name(g, f->name, PARAMETERS));
        put_type(g, &f->type, STUBS_TAKEN);
        buf_put_text(g->out, f->optional || all_optional ? " | None = None,\n" : ",\n");
    }
}

static void put_events(const struct stubs *g, const char *call, const char *result)
{
    for (size_t i = 0; i < g->schema->event_count; i++) {
        const struct schema_event *e = &g->schema->events[i];
        if (!stubs_is_callable(e)) {
            continue;
        }
        buf_printf(g->out, "\n    def %s(\n        self, _options: Options | None = None, /,%s\n",
                   stubs_name(g, e->name, EVENTS), e->arguments.count > 0 ? " *," : "");
        put_parameters(g, e->arguments, false);
        buf_printf(g->out, "    ) -> %s:\n", result);
        put_docstring(g, stubs_event_doc(g, e), "        ");
        buf_printf(g->out,
                   "        return self._ledger.%s(self._contract, \"%.*s\", _options, **{\n", call,
                   BYTES_ARG(e->name));
        for (size_t f = 0; f < e->arguments.count; f++) {
            const struct bytes name = e->arguments.at[f].name;
            buf_printf(g->out, "            \"%.*s\": %s,\n", BYTES_ARG(name),
                       stubs_name(g, name, PARAMETERS));
        }
        buf_put_text(g->out, "        })\n");
    }
}

/* Up to the arrow before what it returns. */
static void put_reader_head(const struct stubs *g, struct bytes name, struct schema_fields keys,
                            bool all_optional)
{
    buf_printf(g->out, "\n    def %s(\n        self,\n", stubs_name(g, name, READERS));
    put_parameters(g, keys, all_optional);
    buf_put_text(g->out, "        /, **_options: Any,\n    ) -> ");
}

static void put_keys(const struct stubs *g, struct schema_fields keys)
{
    for (size_t i = 0; i < keys.count; i++) {
        buf_printf(g->out, "%s%s", i == 0 ? "" : ", ", stubs_name(g, keys.at[i].name, PARAMETERS));
    }
}

static void put_tables(const struct stubs *g)
{
    for (size_t i = 0; i < g->schema->table_count; i++) {
        const struct schema_table *t = &g->schema->tables[i];
        if (t->owner.size > 0) {
            continue;
        }
        put_reader_head(g, t->name, t->keys, true);
        buf_printf(g->out,
                   "\"_Table[%s]\":\n        return _cast(\"_Table[%s]\", self._ledger.rows(\n"
                   "            self._contract, \"%.*s\", *_first(",
                   g->rows[i], g->rows[i], BYTES_ARG(t->name));
        put_keys(g, t->keys);
        buf_put_text(g->out, "), **_options))\n");
    }
}

static void put_families(const struct stubs *g, const char *call, const char *result)
{
    for (size_t i = 0; i < g->schema->family_count; i++) {
        const struct schema_family *f = &g->schema->families[i];
        put_reader_head(g, f->name, f->keys, false);
        buf_printf(g->out,
                   "%s:\n        \"\"\"In %.*s.\"\"\"\n"
                   "        return self._ledger.%s(self._contract, \"%.*s\", ",
                   result, BYTES_ARG(f->measure), call, BYTES_ARG(f->name));
        put_keys(g, f->keys);
        buf_put_text(g->out, f->keys.count > 0 ? ", **_options)\n" : "**_options)\n");
    }
}

static void put_class(const struct stubs *g, const char *name, const char *doc)
{
    buf_printf(g->out, "\n\nclass %s(_Stub):\n    \"\"\"%s\"\"\"\n", name, doc);
}

void stubs_python(const struct schema_reply *s, struct arena *a, struct buf *out)
{
    const struct stubs g = stubs_begin(s, CLASSES, a, out);
    buf_put_text(out, "# Made by `concordat contract schema --stubs python`; do not edit.\n"
                      "# flake8: noqa\n");
    buf_put_text(out, PRELUDE);
    put_types(&g);
    put_class(&g, "_Prepare", "Each event as a signed request that is not sent yet.");
    put_events(&g, "prepare", "Request");
    put_class(&g, "_Rows", "Each table by its first keys; options are those of Ledger.rows.");
    put_tables(&g);
    put_class(&g, "_Balance", "Each account; options are those of Ledger.balance.");
    put_families(&g, "balance", "Amount");
    put_class(&g, "_Statement", "Each account; options are those of Ledger.statement.");
    put_families(&g, "statement", "Iterator[Posting]");
    buf_printf(out, "\n\nclass %s(_Stub):\n", g.contract);
    put_docstring(&g, stubs_contract_doc(&g), "    ");
    buf_printf(out,
               "\n    def __init__(self, ledger: Ledger, contract: str = \"%.*s\") -> None:\n"
               "        super().__init__(ledger, contract)\n"
               "        self.prepare = _Prepare(ledger, contract)\n"
               "        self.rows = _Rows(ledger, contract)\n"
               "        self.balance = _Balance(ledger, contract)\n"
               "        self.statement = _Statement(ledger, contract)\n",
               BYTES_ARG(s->contract.name));
    put_events(&g, "submit", "Done");
}
