#include "cli/common/command.h"

#include <errno.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/require.h"
#include "base/version.h"
#include "cli/common/alias.h"
#include "cli/common/findings_report.h"
#include "cli/common/option_values.h"
#include "cli/common/passphrase.h"

const struct option COMMON_OPTIONS[] = {
    {"profile", "FILE",
     "client profile: node addresses and credentials; default:\n"
     "$CONCORDAT_PROFILE, then ~/.config/concordat/profile.json",
     false},
    {"passphrase-file", "FILE",
     "passphrases for encrypted keys, one per line; default:\n"
     "$CONCORDAT_PASSPHRASE_FILE, then a prompt",
     false},
    {"json", NULL, "print JSON on standard output", false},
    {"help", NULL, "show this help", false},
    {NULL, NULL, NULL, false},
};

int complain(int code, const char *fmt, ...)
{
    struct message message;
    va_list ap;
    va_start(ap, fmt);
    message_init(&message, SIZE_MAX, fmt, ap);
    va_end(ap);
    findings_write_message(&message);
    message_done(&message);
    return code;
}

int complain_err(err e, const struct errtext *why)
{
    int code = EXIT_REFUSED;
    switch (e.code) {
    case ERR_INVALID:
    case ERR_LIMIT:
    case ERR_IO:
    case ERR_NOT_FOUND:
    case ERR_EXISTS:
    case ERR_UNSUPPORTED:
    case ERR_CORRUPT:
        code = EXIT_USAGE;
        break;
    case ERR_AGAIN:
    case ERR_TIMEOUT:
    case ERR_CANCELLED:
        code = EXIT_UNKNOWN;
        break;
    case ERR_OK:
    case ERR_FULL:
    case ERR_DENIED:
    case ERR_CONFLICT:
        break;
    }
    return complain(code, "%s", why->text[0] == '\0' ? err_name(e.code) : why->text);
}

/* ---- help ---- */

static void print_option(const struct option *o)
{
    char left[64];
    snprintf(left, sizeof left, "--%s%s%s", o->name, o->placeholder == NULL ? "" : " ",
             o->placeholder == NULL ? "" : o->placeholder);
    const char *text = o->help;
    printf("  %-26s  ", left);
    for (const char *end; (end = strchr(text, '\n')) != NULL; text = end + 1) {
        printf("%.*s\n%-30s", (int)(end - text), text, "");
    }
    printf("%s%s\n", text, o->repeats ? " (repeatable)" : "");
}

static void print_help(const struct command *c)
{
    const char *alias = alias_of(c->name, "");
    printf("usage: concordat %s%s%s [options]\n\n%s\n\n", c->name,
           c->arguments[0] == '\0' ? "" : " ", c->arguments, c->summary);
    if (alias != NULL) {
        printf("Alias: `concordat %s`\n\n", alias);
    }
    puts("options:");
    for (const struct option *o = c->options; o->name != NULL; o++) {
        print_option(o);
        alias = alias_of(c->name, o->name);
        if (alias != NULL) {
            printf("%-30s(alias: --%s)\n", "", alias);
        }
    }
    for (const struct option *o = COMMON_OPTIONS; o->name != NULL; o++) {
        print_option(o);
    }
    printf("\nexamples:\n%s", c->examples);
}

/* One line of the overview: a command and what it does. */
static void print_summary(const struct command *c)
{
    const char *alias = alias_of(c->name, "");
    printf("  %-21s  %.*s\n", c->name, (int)strcspn(c->summary, "\n"), c->summary);
    if (alias != NULL) {
        printf("%-25s(alias: %s)\n", "", alias);
    }
}

static const char ABOUT[] =
    "\n"
    "files:\n"
    "  profile.json                a JSON object with origin, ledger_id, nodes, ca, cert, key "
    "and,\n"
    "                              for signing, parties, governance and officers; its paths\n"
    "                              are relative to its directory\n"
    "  " CONCORDAT_CONTRACTS "\n"
    "                              bundled contracts\n\n"
    "environment:\n"
    "  CONCORDAT_PROFILE           default for --profile\n"
    "  CONCORDAT_PASSPHRASE_FILE   default for --passphrase-file\n\n"
    "examples:\n"
    "  concordat status\n"
    "  concordat contract deploy " CONCORDAT_CONTRACTS "/solar.rules\n"
    "  concordat submit solar.roquefort admit --as pmo.roquefort --arg meter=c01\n"
    "  concordat import readings october.xlsx --contract solar.roquefort --as enedis\n"
    "  concordat statement 'solar.roquefort/wallet[c01]'\n\n"
    "exit codes: 0 success, 1 refused or rejected by the ledger, or a check failed,\n"
    "2 usage error or invalid input, 3 outcome unknown (retry);\n"
    "status: 0 healthy, 1 degraded, 2 no quorum, 3 no node reachable\n";

static void print_overview(const struct command_table *table)
{
    printf("usage: concordat COMMAND [arguments] [options]\n\n"
           "Operate and use a Concordat ledger\n\n"
           "Generates keys and the genesis, deploys contracts, submits signed requests,\n"
           "imports meter readings, and shows balances, statements, receipts and node\n"
           "status. For options and examples, see `concordat COMMAND --help` or\n"
           "`man concordat-COMMAND`.\n");
    for (size_t i = 0; table->commands[i] != NULL; i++) {
        for (const struct group *g = table->groups; g->title != NULL; g++) {
            if (g->first == table->commands[i]) {
                printf("\n%s:\n", g->title);
            }
        }
        print_summary(table->commands[i]);
    }
    printf("\noptions of all commands:\n");
    for (const struct option *o = COMMON_OPTIONS; o->name != NULL; o++) {
        print_option(o);
    }
    fputs(ABOUT, stdout);
}

/* ---- what is given ---- */

static bool is_word(const char *word, const char *text, size_t size)
{
    return word != NULL && strlen(word) == size && memcmp(word, text, size) == 0;
}

static const struct option *find_option(const struct command *c, const char *name, size_t size)
{
    const struct option *tables[] = {c->options, COMMON_OPTIONS};
    for (size_t t = 0; t < 2; t++) {
        for (const struct option *o = tables[t]; o->name != NULL; o++) {
            if (is_word(o->name, name, size) || is_word(alias_of(c->name, o->name), name, size)) {
                return o;
            }
        }
    }
    return NULL;
}

static size_t count_of(const struct given *g, const struct option *o)
{
    size_t count = 0;
    for (size_t i = 0; i < g->value_count; i++) {
        count += g->values[i].option == o;
    }
    return count;
}

static int take_option(struct given *g, int argc, char **argv, int *at)
{
    const char *word = argv[*at] + 2;
    const char *equals = strchr(word, '=');
    size_t size = equals == NULL ? strlen(word) : (size_t)(equals - word);
    const struct option *o = find_option(g->command, word, size);
    if (o == NULL) {
        return complain(EXIT_USAGE, "unknown option '%s'; see `concordat %s --help`", argv[*at],
                        g->command->name);
    }
    if (g->value_count == OPTION_VALUES_MAX || (!o->repeats && count_of(g, o) > 0)) {
        return complain(EXIT_USAGE, "--%s is given too often", o->name);
    }
    const char *value = "";
    if (o->placeholder != NULL && equals != NULL) {
        value = equals + 1;
    } else if (o->placeholder != NULL) {
        if (*at + 1 >= argc) {
            return complain(EXIT_USAGE, "--%s needs a value: --%s %s", o->name, o->name,
                            o->placeholder);
        }
        value = argv[++*at];
    } else if (equals != NULL) {
        return complain(EXIT_USAGE, "--%s takes no value", o->name);
    }
    g->values[g->value_count].option = o;
    g->values[g->value_count++].value = value;
    return EXIT_DONE;
}

const char *given_each(const struct given *g, const char *name, size_t i)
{
    for (size_t k = 0; k < g->value_count; k++) {
        if (strcmp(g->values[k].option->name, name) == 0 && i-- == 0) {
            return g->values[k].value;
        }
    }
    return NULL;
}

const char *given_value(const struct given *g, const char *name)
{
    return given_each(g, name, 0);
}

bool given_has(const struct given *g, const char *name)
{
    return given_value(g, name) != NULL;
}

bool given_number(const struct given *g, const char *name, uint64_t least, uint64_t most,
                  uint64_t *number)
{
    return option_number(given_value(g, name), name, least, most, number);
}

struct option_values given_all(const struct given *g, const char *name)
{
    struct option_values values = {0};
    for (size_t i = 0; i < g->value_count; i++) {
        if (strcmp(g->values[i].option->name, name) == 0) {
            values.items[values.count++] = g->values[i].value;
        }
    }
    return values;
}

bool option_selects(const struct option_values *values, const char *value)
{
    for (size_t i = 0; i < values->count; i++) {
        if (strcmp(values->items[i], value) == 0) {
            return true;
        }
    }
    return values->count == 0;
}

bool option_number(const char *text, const char *name, uint64_t least, uint64_t most,
                   uint64_t *number)
{
    char *end = NULL;
    if (text == NULL) {
        return true;
    }
    errno = 0;
    unsigned long long v = strtoull(text, &end, 10);
    if (text[0] < '0' || text[0] > '9' || *end != '\0' || errno != 0 || v < least || v > most) {
        complain(EXIT_USAGE, "--%s must be a number from %llu to %llu, not '%s'", name,
                 (unsigned long long)least, (unsigned long long)most, text);
        return false;
    }
    *number = v;
    return true;
}

/* ---- dispatch ---- */

static bool is_help(const char *word)
{
    return strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0;
}

/* The command's name or else its alias, if it consists of these words; otherwise NULL. A name of
 * one word ignores `second`, and a NULL `second` matches any second word. */
static const char *matching_name(const struct command *c, const char *first, const char *second)
{
    const char *names[] = {c->name, alias_of(c->name, "")};
    for (size_t i = 0; i < 2 && names[i] != NULL; i++) {
        const char *space = strchr(names[i], ' ');
        if (is_word(first, names[i], strcspn(names[i], " ")) &&
            (space == NULL || second == NULL || strcmp(second, space + 1) == 0)) {
            return names[i];
        }
    }
    return NULL;
}

/* The command of the first one or two words; *ret_words says how many it took. */
static const struct command *find_command(const struct command_table *table, int argc, char **argv,
                                          int *ret_words)
{
    for (size_t i = 0; table->commands[i] != NULL; i++) {
        const struct command *c = table->commands[i];
        const char *name = matching_name(c, argv[1], argc > 2 ? argv[2] : "");
        if (name != NULL) {
            *ret_words = strchr(name, ' ') == NULL ? 1 : 2;
            return c;
        }
    }
    return NULL;
}

/* A first word alone, or with a second that is none: which commands begin with it? */
static int explain_group(const struct command_table *table, const char *word, const char *second)
{
    bool any = false;
    bool asked = second != NULL && is_help(second);
    FILE *to = asked ? stdout : stderr;
    for (size_t i = 0; table->commands[i] != NULL; i++) {
        const struct command *c = table->commands[i];
        const char *name = matching_name(c, word, NULL);
        if (name != NULL) {
            if (!any && !asked && second != NULL) {
                fprintf(to, "concordat: there is no '%s %s', but:\n", word, second);
            } else if (!any && !asked) {
                fprintf(to, "concordat: '%s' needs a second word:\n", word);
            }
            fprintf(to, "  concordat %-20s %.*s\n", name, (int)strcspn(c->summary, "\n"),
                    c->summary);
            any = true;
        }
    }
    if (!any) {
        complain(EXIT_USAGE, "unknown command '%s'; see `concordat help`", word);
    }
    return any && asked ? EXIT_DONE : EXIT_USAGE;
}

static int parse(struct given *g, int argc, char **argv, int from)
{
    static char help[] = "--help";
    bool only_arguments = false;
    for (int i = from; i < argc; i++) {
        if (!only_arguments && is_help(argv[i])) {
            argv[i] = help;
        }
        if (!only_arguments && strcmp(argv[i], "--") == 0) {
            only_arguments = true;
        } else if (!only_arguments && strncmp(argv[i], "--", 2) == 0) {
            int code = take_option(g, argc, argv, &i);
            if (code != EXIT_DONE) {
                return code;
            }
        } else if (g->argument_count == ARGUMENTS_MAX) {
            return complain(EXIT_USAGE, "too many arguments");
        } else {
            g->arguments[g->argument_count++] = argv[i];
        }
    }
    return EXIT_DONE;
}

/* `concordat help keygen node`, as people know it from git. */
static int help_on(const struct command_table *table, int argc, char **argv)
{
    static char asked[] = "--help";
    int words = 0;
    const struct command *c = find_command(table, argc, argv, &words);
    if (c == NULL) {
        return explain_group(table, argv[1], asked);
    }
    print_help(c);
    return EXIT_DONE;
}

static int run(const struct command_table *table, int argc, char **argv)
{
    int words = 0;
    if (argc < 2 || is_help(argv[1]) || (argc == 2 && strcmp(argv[1], "help") == 0)) {
        print_overview(table);
        return argc < 2 ? EXIT_USAGE : EXIT_DONE;
    }
    if (strcmp(argv[1], "help") == 0) {
        return help_on(table, argc - 1, argv + 1);
    }
    if (strcmp(argv[1], "version") == 0 || strcmp(argv[1], "--version") == 0) {
        printf("concordat %s\n", version_text());
        return EXIT_DONE;
    }
    const struct command *c = find_command(table, argc, argv, &words);
    if (c == NULL) {
        return explain_group(table, argv[1], argc > 2 ? argv[2] : NULL);
    }
    struct given g = {.command = c};
    int code = parse(&g, argc, argv, 1 + words);
    if (code != EXIT_DONE) {
        return code;
    }
    if (given_has(&g, "help")) {
        print_help(c);
        return EXIT_DONE;
    }
    g.json = given_has(&g, "json");
    passphrase_file(given_value(&g, "passphrase-file"));
    if (g.argument_count < c->arguments_min || g.argument_count > c->arguments_max) {
        return complain(EXIT_USAGE, "usage: concordat %s %s [options]; see --help", c->name,
                        c->arguments);
    }
    return c->run(&g);
}

/* What was printed must have arrived, or a full disk would pass for success. A reader that has seen
 * enough (| head) is no failure. */
int command_main(const struct command_table *table, int argc, char **argv)
{
    int code = run(table, argc, argv);
    struct pollfd out = {.fd = STDOUT_FILENO, .events = POLLOUT};
    bool lost = fflush(stdout) != 0 || ferror(stdout) != 0;
    if (lost && !(poll(&out, 1, 0) == 1 && (out.revents & POLLERR) != 0)) {
        return complain(EXIT_USAGE, "not all of the output could be written; is the disk full?");
    }
    return code;
}
