#include "cli/common/dispatch.h"

#include <poll.h>
#include <stdio.h>
#include <stdio_ext.h>
#include <string.h>
#include <unistd.h>

#include "base/require.h"
#include "base/version.h"
#include "cli/common/applications.h"
#include "cli/common/findings_report.h"
#include "cli/common/help.h"
#include "cli/common/passphrase.h"
#include "cli/common/suggestion.h"
#include "input/text_encoding.h"

enum { NAME_WORDS_MAX = 3, NAME_SIZE = 96 };

/* ---- finding the command ---- */

/* The first words of a line, between which global options may stand. */
struct heading {
    const char *const *line;
    size_t line_count;
    size_t at[NAME_WORDS_MAX]; /* in the line */
    size_t count;
};

struct match {
    const struct command *command;
    size_t words;
};

static bool is_help(const char *word)
{
    return strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0;
}

/* How many words a global option takes here; 0 if it is none. */
static size_t global_option_words(const char *word)
{
    static const char *const WITH_VALUE[] = {"--profile", "--passphrase-file", "--node",
                                             "--deadline", "--encoding"};
    const size_t size = strcspn(word, "=");
    for (size_t i = 0; i < sizeof WITH_VALUE / sizeof *WITH_VALUE; i++) {
        if (strlen(WITH_VALUE[i]) == size && strncmp(word, WITH_VALUE[i], size) == 0) {
            return word[size] == '=' ? 1 : 2;
        }
    }
    return is_help(word) || strcmp(word, "--json") == 0 ? 1 : 0;
}

static struct heading heading_of(const char *const *line, size_t count)
{
    struct heading h = {.line = line, .line_count = count};
    for (size_t i = 0; i < count && h.count < NAME_WORDS_MAX;) {
        const size_t skipped = global_option_words(line[i]);
        if (skipped == 0 && line[i][0] == '-') {
            break;
        }
        if (skipped == 0) {
            h.at[h.count++] = i;
        }
        i += skipped > 0 ? skipped : 1;
    }
    return h;
}

static const char *join_words(const struct heading *h, size_t count, char ret[NAME_SIZE])
{
    require(count <= h->count);
    ret[0] = '\0';
    for (size_t i = 0; i < count; i++) {
        const size_t size = strlen(ret);
        snprintf(ret + size, NAME_SIZE - size, "%s%s", i > 0 ? " " : "", h->line[h->at[i]]);
    }
    return ret;
}

static const struct command *named(const struct command_table *table, const char *name)
{
    for (size_t i = 0; table->commands[i] != NULL; i++) {
        if (strcmp(table->commands[i]->name, name) == 0) {
            return table->commands[i];
        }
    }
    return NULL;
}

static struct match find(const struct command_table *table, const struct heading *h)
{
    char name[NAME_SIZE];
    for (size_t words = h->count; words > 0; words--) {
        const struct command *c = named(table, join_words(h, words, name));
        if (c != NULL) {
            return (struct match){c, words};
        }
    }
    return (struct match){0};
}

const struct command *command_find(const struct command_table *table, const char *const *words,
                                   size_t count)
{
    const struct heading h = heading_of(words, count);
    const struct command *c = find(table, &h).command;
    return c != NULL && command_is_built(c) ? c : NULL;
}

static const char *nearest_command(const struct command_table *table, const struct heading *h)
{
    char typed[NAME_SIZE];
    for (size_t words = h->count; words > 0; words--) {
        struct suggestion s = {.typed = join_words(h, words, typed)};
        for (size_t i = 0; table->commands[i] != NULL; i++) {
            suggestion_consider(&s, table->commands[i]->name, table->commands[i]->name);
        }
        for (const struct noun *noun = table->nouns; noun->name != NULL; noun++) {
            suggestion_consider(&s, noun->name, noun->name);
        }
        if (s.best != NULL && s.distance > 0) {
            return s.best;
        }
    }
    return NULL;
}

/* A noun without its verb, or words that are no command. */
static int explain_unknown(const struct command_table *table, const struct heading *h, bool asked)
{
    char words[NAME_SIZE];
    if (asked && help_print_group(table, join_words(h, h->count, words), stdout)) {
        return EXIT_DONE;
    }
    if (help_print_group(table, join_words(h, h->count, words), stderr)) {
        return complain(EXIT_USAGE, "'%s' needs a further word", words);
    }
    const char *near = nearest_command(table, h);
    if (near == NULL && h->count > 2 && help_print_group(table, join_words(h, 2, words), stderr)) {
        return complain(EXIT_USAGE, "unknown command '%s'; see the list above",
                        join_words(h, 3, words));
    }
    const bool listed = near == NULL && help_print_group(table, h->line[h->at[0]], stderr);
    join_words(h, h->count > 1 && (listed || (near != NULL && strchr(near, ' '))) ? 2 : 1, words);
    return near != NULL ? complain(EXIT_USAGE, "unknown command '%s'; did you mean `concordat %s`?",
                                   words, near)
                        : complain(EXIT_USAGE, "unknown command '%s'; see `concordat help`", words);
}

/* ---- options and arguments ---- */

const struct option *command_option(const struct command *c, const char *name)
{
    const struct option *tables[] = {c->options, COMMON_OPTIONS};
    for (size_t t = 0; t < sizeof tables / sizeof *tables; t++) {
        for (const struct option *o = tables[t]; o->name != NULL; o++) {
            if (strcmp(o->name, name) == 0) {
                return o;
            }
        }
    }
    return NULL;
}

static int refuse_option(const struct command *c, const char *word, const char *name)
{
    const struct option *tables[] = {c->options, COMMON_OPTIONS};
    struct suggestion s = {.typed = name};
    for (size_t t = 0; t < sizeof tables / sizeof *tables; t++) {
        for (const struct option *o = tables[t]; o->name != NULL; o++) {
            suggestion_consider(&s, o->name, o->name);
        }
    }
    return s.best != NULL
               ? complain(EXIT_USAGE, "unknown option '%s'; did you mean --%s?", word, s.best)
               : complain(EXIT_USAGE, "unknown option '%s'; see `concordat %s --help`", word,
                          c->name);
}

static int add_value(struct given *g, const struct option *o, const char *value)
{
    if (g->value_count == OPTION_VALUES_MAX || (!o->repeats && given_has(g, o->name))) {
        return complain(EXIT_USAGE, "--%s is given too often", o->name);
    }
    g->values[g->value_count].option = o;
    g->values[g->value_count++].value = value;
    return EXIT_DONE;
}

static int take_option(struct given *g, const struct heading *h, size_t *at)
{
    const char *word = is_help(h->line[*at]) ? "--help" : h->line[*at];
    const char *equals = strchr(word, '=');
    char name[NAME_SIZE];
    snprintf(name, sizeof name, "%.*s", (int)strcspn(word + 2, "="), word + 2);
    const struct option *o = command_option(g->command, name);
    if (o == NULL) {
        return refuse_option(g->command, word, name);
    }
    if (o->placeholder == NULL) {
        return equals == NULL ? add_value(g, o, "")
                              : complain(EXIT_USAGE, "--%s takes no value", o->name);
    }
    if (equals == NULL && *at + 1 >= h->line_count) {
        return complain(EXIT_USAGE, "--%s needs a value: --%s %s", o->name, o->name,
                        o->placeholder);
    }
    return add_value(g, o, equals != NULL ? equals + 1 : h->line[++*at]);
}

static int parse(struct given *g, const struct heading *h, size_t name_words)
{
    bool only_arguments = false;
    int code = EXIT_DONE;
    for (size_t i = 0, passed = 0; i < h->line_count && code == EXIT_DONE; i++) {
        const char *word = h->line[i];
        if (passed < name_words && i == h->at[passed]) {
            passed++;
        } else if (!only_arguments && strcmp(word, "--") == 0) {
            only_arguments = true;
        } else if (!only_arguments && (strncmp(word, "--", 2) == 0 || is_help(word))) {
            code = take_option(g, h, &i);
        } else if (g->argument_count == ARGUMENTS_MAX) {
            code = complain(EXIT_USAGE, "too many arguments");
        } else {
            g->arguments[g->argument_count++] = word;
        }
    }
    return code;
}

/* Where a usage begins with a contract and files, sets the contract apart, so that the arguments
 * are the files. With --print, a command only reads files. */
static void take_contract(struct given *g)
{
    const struct bytes usage = bytes_text(g->command->arguments);
    const bool is_needed = bytes_has_prefix(usage, bytes_text("CONTRACT FILE"));
    const bool is_given = bytes_has_prefix(usage, bytes_text("[CONTRACT] FILE")) &&
                          g->argument_count > 1 && !given_has(g, "print");
    if (g->argument_count == 0 || !(is_needed || is_given)) {
        return;
    }
    g->contract = g->arguments[0];
    g->argument_count--;
    memmove((void *)g->arguments, (const void *)(g->arguments + 1),
            g->argument_count * sizeof *g->arguments);
}

/* ---- running ---- */

static bool has_word(const struct heading *h, bool (*is)(const char *word))
{
    for (size_t i = 0; i < h->line_count && strcmp(h->line[i], "--") != 0; i++) {
        if (is(h->line[i])) {
            return true;
        }
    }
    return false;
}

static bool is_json(const char *word)
{
    return strcmp(word, "--json") == 0;
}

static int run_match(const struct command_table *table, const struct heading *h, struct match m)
{
    const struct command *c = m.command;
    if (!command_is_built(c)) {
        return complain_of_missing_applications(c->name);
    }
    struct given g = {.table = table, .command = c};
    const int code = parse(&g, h, m.words);
    if (code != EXIT_DONE) {
        return code;
    }
    if (given_has(&g, "help")) {
        help_print_command(c);
        return EXIT_DONE;
    }
    take_contract(&g);
    g.json = given_has(&g, "json");
    passphrase_file(given_value(&g, "passphrase-file"));
    if (!text_encoding_set(given_value(&g, "encoding"))) {
        return complain(EXIT_USAGE, "--encoding %s: unknown; `iconv --list` shows all names",
                        given_value(&g, "encoding"));
    }
    if (g.argument_count < c->arguments_min || g.argument_count > c->arguments_max) {
        return complain(EXIT_USAGE, "usage: concordat %s %s [options]; see --help", c->name,
                        c->arguments);
    }
    return c->run(&g);
}

static bool is_noun(const struct command_table *table, const char *word)
{
    const struct noun *noun = table->nouns;
    while (noun->name != NULL && strcmp(noun->name, word) != 0) {
        noun++;
    }
    return noun->name != NULL;
}

/* `concordat help node add`, as people know it from git. */
static int help_on(const struct command_table *table, const struct heading *h)
{
    char words[NAME_SIZE];
    const struct command *c = find(table, h).command;
    if (h->count == 0) {
        help_print_overview(table);
    } else if (strcmp(h->line[h->at[0]], "all") == 0) {
        help_print_all(table);
    } else if ((c == NULL || is_noun(table, h->line[h->at[0]])) &&
               help_print_group(table, join_words(h, h->count, words), stdout)) {
        return EXIT_DONE;
    } else if (c != NULL && !command_is_built(c)) {
        return complain_of_missing_applications(c->name);
    } else if (c != NULL) {
        help_print_command(c);
    } else {
        return explain_unknown(table, h, true);
    }
    return EXIT_DONE;
}

static int run(const struct command_table *table, const char *const *line, size_t count)
{
    const struct heading h = heading_of(line, count);
    const char *first = h.count > 0 ? line[h.at[0]] : count > 0 ? line[0] : "";
    const bool asked = has_word(&h, is_help);
    if (strcmp(first, "help") == 0) {
        const struct heading rest = heading_of(line + h.at[0] + 1, count - h.at[0] - 1);
        return help_on(table, &rest);
    }
    if (strcmp(first, "version") == 0 || strcmp(first, "--version") == 0) {
        printf("concordat %s\n", version_text());
        return EXIT_DONE;
    }
    const struct match m = find(table, &h);
    if (has_word(&h, is_json)) {
        findings_keep();
    }
    if (h.count == 0 && count > 0 && !asked) {
        return complain(EXIT_USAGE,
                        "a command is expected before its options; see `concordat help`");
    }
    if (h.count == 0) {
        help_print_overview(table);
        return asked ? EXIT_DONE : EXIT_USAGE;
    }
    if (m.command == NULL) {
        return explain_unknown(table, &h, asked);
    }
    return run_match(table, &h, m);
}

/* What was printed must have arrived, or a full disk would pass for success. A reader that has seen
 * enough (| head) is no failure. */
int command_main(const struct command_table *table, int argc, char **argv)
{
    int code = run(table, (const char *const *)argv + 1, (size_t)argc - 1);
    if (code == EXIT_DONE && findings_is_incomplete()) {
        code = EXIT_REFUSED;
    }
    const bool has_printed = __fbufsize(stdout) > 0;
    if (code != EXIT_DONE && !has_printed) {
        findings_print_error(code);
    } else {
        findings_print_kept();
    }
    struct pollfd out = {.fd = STDOUT_FILENO, .events = POLLOUT};
    bool lost = fflush(stdout) != 0 || ferror(stdout) != 0;
    if (lost && !(poll(&out, 1, 0) == 1 && (out.revents & POLLERR) != 0)) {
        return complain(EXIT_USAGE, "not all of the output could be written; is the disk full?");
    }
    return code;
}
