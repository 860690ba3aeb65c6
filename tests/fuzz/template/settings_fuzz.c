/* Target: settings files, conditions, and the headers of rendered contracts. Accepted settings add
 * no declaration, and the header renders the same bytes again. */
#include "base/require.h"
#include "cli/template/build.h"
#include "cli/template/header.h"
#include "cli/template/provenance.h"
#include "crypto/sha256.h"
#include "rules/model/program.h"

static const char TEXT[] =
    "rules 1 contract a version 1 effective 2026-01-01 measure EUR to 0.01\n"
    "party office = \"o\" party audit = \"a\" term fee: EUR = 1 EUR term days: int = 1\n"
    "term open: bool = true term note: string(40) = \"\" term start: date = date(\"2026-01-01\")\n"
    "uses item [id: int] { n: int } from other\n"
    "on go() signed by office and audit dated day(now, \"UTC\") { emit went { n: days } }\n";

static void check_built(const struct contract_template *t, const struct template_build *built)
{
    const struct rules_program *p = built->compiled.program;
    struct template_header header;
    struct template_output again;
    require(p->party_count == 2 && p->term_count == 5 && p->table_count == 1);
    require(p->event_count == 1 && p->measure_count == 1);
    require(p->family_count + p->definition_count + p->record_count + p->test_count == 0);
    require(template_header_read(p->facts.text, t->arena, &header) && !header.edited);
    require(!failed(template_render(t, &header.settings, p->facts.version, &again, NULL)));
    require(bytes_equal(again.source.text, p->facts.text));
}

static void try_as_conditions(struct bytes input, const struct rules_env *env, struct arena *a)
{
    const struct template_source source = {
        .name = "a", .text = bytes_text(TEXT), .conditions = input};
    const struct template_settings settings = {{setting_of(SETTING_NAME, "", "b", a)}, 1};
    struct contract_template t;
    struct template_build built;
    struct errtext why;
    require(!failed(template_open(&source, env, a, &t, &why)));
    if (!failed(template_build(&t, &settings, bytes_text(""), env, &built, &why))) {
        check_built(&t, &built);
    }
    template_close(&built.compiled);
    template_close(&t);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct template_source source = {.name = "a", .text = bytes_text(TEXT)};
    struct rules_registry *registry = rules_registry_default();
    const struct rules_env env = {registry, sha256, RULES_LEVEL_LAST};
    struct template_settings settings;
    struct provenance provenance;
    struct errtext why;
    struct arena a;
    arena_init(&a, TEMPLATE_ARENA_MAX);
    try_as_conditions(bytes_of(data, size), &env, &a);
    template_provenance(bytes_of(data, size), &a, &provenance);
    if (!failed(template_settings_parse(bytes_of(data, size), &a, &settings, &why))) {
        struct contract_template t;
        struct template_build built;
        require(!failed(template_open(&source, &env, &a, &t, &why)));
        if (!failed(template_build(&t, &settings, bytes_text(""), &env, &built, &why))) {
            check_built(&t, &built);
        }
        template_close(&built.compiled);
        template_close(&t);
    }
    arena_done(&a);
    rules_registry_free(registry);
    return 0;
}
