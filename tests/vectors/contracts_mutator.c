/* Lists or tries the mutants of a contract, for contracts_mutants.py.
 *
 * usage: contracts_mutator CONTRACT            prints LINE COLUMN KIND NEW_TEXT for each mutant
 *        contracts_mutator CONTRACT INDEX...   tries those of that list, which are in rising order,
 *                                              and prints the fate of each
 * The fields of a line are separated by tabs. */
#include "rules/model/compile.h"
#include "rules/tools/mutate.h"
#include "test_files.h"

struct selection {
    char **wanted; /* the indexes that are still to come; ends with NULL */
    size_t index;
};

static bool list_mutant(void *to, const struct rules_mutant *m)
{
    printf("%u\t%u\t%s\t%.*s\n", m->line, m->column, rules_change_name(m->change),
           BYTES_ARG(m->now));
    return false;
}

static bool is_selected(void *to, const struct rules_mutant *m)
{
    struct selection *s = to;
    const size_t index = s->index++;
    if (*s->wanted == NULL || strtoul(*s->wanted, NULL, 10) != index) {
        return false;
    }
    s->wanted++;
    return true;
}

static void print_fate(void *to, const struct rules_mutant *m)
{
    static const char *const FATES[] = {
        [RULES_KILLED] = "killed", [RULES_SURVIVED] = "survived", [RULES_GUARDED] = "guarded"};
    puts(FATES[m->fate]);
}

static void mutate(const char *path, const struct rules_program *program, char **wanted,
                   struct arena *a)
{
    struct rules_mutation_input input = {
        .program = program, .is_wanted = list_mutant, .tries_every_mode = true};
    if (*wanted != NULL) {
        const struct test_texts files = test_files_expand(path, a);
        input.test_files = files.texts;
        input.test_file_count = files.count;
        input.is_wanted = is_selected;
    }
    struct selection selection = {.wanted = wanted};
    struct rules_mutation totals;
    struct errtext why;
    if (failed(rules_mutate(&input, &selection, print_fate, &totals, &why))) {
        die("%s: %s", path, why.text);
    }
}

int main(int argc, char **argv)
{
    require(argc >= 2);
    struct rules_registry *registry = rules_registry_default();
    const struct rules_env env = {registry, sha256, RULES_LEVEL_LAST};
    struct rules_program *program = NULL;
    struct rules_diag diag;
    struct arena a;
    arena_init(&a, EXPAND_ARENA_MAX);
    if (failed(rules_compile(&env, test_files_read(argv[1], &a).text, &program, &diag))) {
        die("%s:%u: %s", argv[1], diag.line, diag.message);
    }
    mutate(argv[1], program, argv + 2, &a);
    rules_program_free(program);
    arena_done(&a);
    rules_registry_free(registry);
    return 0;
}
