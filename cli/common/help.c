#include "cli/common/help.h"

#include <string.h>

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
    "  CONCORDAT_LETTERHEAD        folder of the institution's logo, color and address\n"
    "  CONCORDAT_PROFILE           default for --profile\n"
    "  CONCORDAT_PASSPHRASE_FILE   default for --passphrase-file\n\n"
    "examples:\n"
    "  concordat status\n"
    "  concordat community new roq --country FR\n"
    "  concordat proposal new contract roq/roq.rules\n"
    "  concordat community import members solar.roq members.csv\n"
    "  concordat community import readings solar.roq july.csv --points members.csv \\\n"
    "      --as roq.office\n"
    "  concordat community close solar.roq 2026-07\n"
    "  concordat statement show 'solar.roq/wallet[solar.roq.m1]'\n\n"
    "exit codes: 0 success, 1 refused or rejected by the ledger, or a check failed,\n"
    "2 usage error or invalid input, 3 outcome unknown (a new request may book twice)\n"
    "or no node was available until the deadline;\n"
    "status: 0 healthy, 1 degraded, 2 no quorum, 3 no node reachable or no profile\n";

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

static void print_options(const struct option *o)
{
    for (; o->name != NULL; o++) {
        print_option(o);
    }
}

void help_print_command(const struct command *c)
{
    printf("usage: concordat %s%s%s [options]\n\n%s\n\noptions:\n", c->name,
           c->arguments[0] == '\0' ? "" : " ", c->arguments, c->summary);
    print_options(c->options);
    print_options(COMMON_OPTIONS);
    printf("\nexamples:\n%s", c->examples);
}

static bool begins_with(const struct command *c, const char *words)
{
    return strncmp(c->name, words, strlen(words)) == 0 && c->name[strlen(words)] == ' ';
}

static const char NOT_BUILT[] = "(not in a build of the ledger alone)";

static void print_summary(const struct command *c, FILE *to)
{
    const char *summary = command_is_built(c) ? c->summary : NOT_BUILT;
    fprintf(to, "  %-25s  %.*s\n", c->name, (int)strcspn(summary, "\n"), summary);
}

bool help_print_group(const struct command_table *table, const char *words, FILE *to)
{
    bool any = false;
    for (size_t i = 0; table->commands[i] != NULL; i++) {
        if (begins_with(table->commands[i], words)) {
            if (!any) {
                fprintf(to, "usage: concordat %s COMMAND [arguments] [options]\n\n", words);
            }
            print_summary(table->commands[i], to);
            any = true;
        }
    }
    if (any) {
        fprintf(to, "\nFor options and examples, add --help to a command.\n");
    }
    return any;
}

static bool belongs_to(const struct command *c, const struct noun *noun)
{
    return begins_with(c, noun->name) || strcmp(c->name, noun->name) == 0;
}

static bool has_built_command(const struct command_table *table, const struct noun *noun)
{
    for (size_t i = 0; table->commands[i] != NULL; i++) {
        if (belongs_to(table->commands[i], noun) && command_is_built(table->commands[i])) {
            return true;
        }
    }
    return false;
}

void help_print_overview(const struct command_table *table)
{
    puts("usage: concordat NOUN VERB [arguments] [--profile FILE] [--json]");
    for (const struct noun *noun = table->nouns; noun->name != NULL; noun++) {
        if (noun->heading != NULL) {
            printf("\n%s:\n", noun->heading);
        }
        if (has_built_command(table, noun)) {
            printf("  %-12s  %s\n", noun->name, noun->summary);
        }
    }
    puts("\n`concordat NOUN --help` lists a noun's verbs. `concordat help all` lists every\n"
         "command, the global options and the exit codes.");
}

void help_print_all(const struct command_table *table)
{
    puts("usage: concordat NOUN VERB [arguments] [options]\n\n"
         "Operate and use a Concordat ledger\n\n"
         "For options and examples, see `concordat NOUN VERB --help` or\n"
         "`man concordat-NOUN-VERB`. The options of all commands may stand anywhere.\n"
         "--dry-run previews a command, --out names its output file, and a contract is\n"
         "its first argument.");
    for (const struct noun *noun = table->nouns; noun->name != NULL; noun++) {
        if (noun->heading != NULL) {
            printf("\n%s:\n", noun->heading);
        }
        for (size_t i = 0; table->commands[i] != NULL; i++) {
            const struct command *c = table->commands[i];
            if (belongs_to(c, noun) && command_is_built(c)) {
                print_summary(c, stdout);
            }
        }
    }
    printf("\noptions of all commands:\n");
    print_options(COMMON_OPTIONS);
    fputs(ABOUT, stdout);
}
