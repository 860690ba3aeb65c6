#include "cli/template/provenance.h"

#include "cli/template/header.h"
#include "cli/template/tokens.h"
#include "crypto/sha256.h"

/* The N of `rules 1 contract NAME version N`, or 0. */
static int64_t version_of(const struct source_tokens *k)
{
    const size_t at = tokens_name_end(k, 3) + 1;
    return at < k->count && k->at[at].number <= INT64_MAX ? (int64_t)k->at[at].number : 0;
}

void template_provenance(struct bytes contract, struct arena *a, struct provenance *ret)
{
    struct source_tokens tokens = {0};
    struct template_header header;
    struct contract_template t;
    *ret = (struct provenance){.status = PROVENANCE_NONE};
    if (failed(tokens_read(contract, a, &tokens, NULL))) {
        return;
    }
    for (size_t i = 0; i < tokens.count && !ret->has_tests; i = tokens_skip(&tokens, i)) {
        ret->has_tests = tokens_test_end(&tokens, i) > 0;
    }
    if (!template_header_read(contract, a, &header)) {
        return;
    }
    const struct template_source *source = template_by_hash(header.hash);
    ret->status = source == NULL && !header.edited ? PROVENANCE_UNKNOWN : PROVENANCE_MODIFIED;
    if (source == NULL || header.edited) {
        return;
    }
    struct rules_registry *registry = rules_registry_default();
    const struct rules_env env = {registry, sha256, RULES_LEVEL_LAST};
    if (!failed(template_open(source, &env, a, &t, NULL)) &&
        !failed(template_render(&t, &header.settings, version_of(&tokens), &ret->rendered, NULL)) &&
        bytes_equal(ret->rendered.source.text, contract)) {
        if (failed(template_violations(&t, &ret->rendered, &ret->violations, NULL))) {
            ret->violations = NULL; /* the contract does not compile, so it cannot be deployed */
        }
        ret->status = PROVENANCE_VERIFIED;
        ret->version = version_of(&tokens);
        ret->template_name = source->name;
        ret->template_hash = arena_text(a, bytes_text(header.hash));
        ret->template_version = rules_program_facts(t.program)->version;
    }
    template_close(&t);
    rules_registry_free(registry);
}
