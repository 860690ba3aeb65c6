/* concordat completion bash, fish, zsh: shells complete commands and options from the same tables
 * that are their --help. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>

#include "base/arena.h"
#include "cli/common/alias.h"

static const struct option OPTIONS[] = {{NULL, NULL, NULL, false}};

/* Calls back for each first word of a command, once. */
static void each_first(const struct command *const *all,
                       void (*print)(const struct command *c, int size))
{
    for (size_t i = 0; all[i] != NULL; i++) {
        const char *name = all[i]->name;
        size_t size = strcspn(name, " ");
        size_t first = 0;
        while (strncmp(name, all[first]->name, size) != 0 ||
               strcspn(all[first]->name, " ") != size) {
            first++;
        }
        if (first == i) {
            print(all[i], (int)size);
        }
    }
}

/* Whether files can complete the value, as that of "INSTITUTION=FILE". */
static bool takes_file(const struct option *o)
{
    return strstr(o->placeholder, "FILE") != NULL || strstr(o->placeholder, "DIR") != NULL;
}

/* The first line of a text within single quotes, with a backslash before each of the marks; a quote
 * becomes `quote`. */
static void print_quoted(const char *text, const char *marks, const char *quote)
{
    putchar('\'');
    for (; *text != '\0' && *text != '\n'; text++) {
        if (*text == '\'') {
            fputs(quote, stdout);
        } else {
            printf("%s%c", strchr(marks, *text) == NULL ? "" : "\\", *text);
        }
    }
    putchar('\'');
}

/* ---- bash ---- */

static void print_word(const struct command *c, int size)
{
    printf("%.*s ", size, c->name);
}

static void print_bash_options(const struct command *const *all)
{
    for (size_t i = 0; all[i] != NULL; i++) {
        const struct command *c = all[i];
        printf("    '%s') options='", c->name);
        for (const struct option *o = c->options; o->name != NULL; o++) {
            printf("--%s ", o->name);
        }
        for (const struct option *o = COMMON_OPTIONS; o->name != NULL; o++) {
            printf("--%s ", o->name);
        }
        printf("' ;;\n");
    }
}

static void print_bash(const struct command *const *all)
{
    puts("_concordat() {\n"
         "  local word=${COMP_WORDS[COMP_CWORD]} first=${COMP_WORDS[1]} second='' options=''");
    printf("  if [ \"$COMP_CWORD\" = 1 ]; then\n    COMPREPLY=($(compgen -W '");
    each_first(all, print_word);
    puts("help version' -- \"$word\"))\n    return\n  fi");
    for (size_t i = 0; all[i] != NULL; i++) {
        const char *name = all[i]->name;
        const char *space = strchr(name, ' ');
        if (space != NULL) {
            printf("  [ \"$first\" = %.*s ] && second+=' %s'\n", (int)(space - name), name,
                   space + 1);
        }
    }
    puts("  if [ \"$COMP_CWORD\" = 2 ] && [ -n \"$second\" ]; then\n"
         "    COMPREPLY=($(compgen -W \"$second\" -- \"$word\"))\n    return\n  fi\n"
         "  local name=$first\n"
         "  [[ \"$second \" == *\" ${COMP_WORDS[2]} \"* ]] && name=\"$first ${COMP_WORDS[2]}\"\n"
         "  case $name in");
    print_bash_options(all);
    puts("  esac\n"
         "  if [[ $word == -* ]]; then\n    COMPREPLY=($(compgen -W \"$options\" -- \"$word\"))\n"
         "  else\n    COMPREPLY=($(compgen -f -- \"$word\"))\n  fi\n}\n"
         "complete -F _concordat concordat");
}

/* ---- zsh ---- */

static void print_zsh_first(const struct command *c, int size)
{
    if (c->name[size] == ' ') {
        printf("    %.*s\n", size, c->name);
    } else {
        printf("    %s:", c->name);
        print_quoted(c->summary, "", "'\\''");
        putchar('\n');
    }
}

/* _arguments: '*' may repeat, '=' takes "--key FILE" and "--key=FILE". */
static void print_zsh_option(const struct option *o)
{
    printf("        '%s--%s%s['", o->repeats ? "*" : "", o->name,
           o->placeholder == NULL ? "" : "=");
    print_quoted(o->help, "[]:\\", "'\\''");
    printf("']%s%s%s'\n", o->placeholder == NULL ? "" : ":",
           o->placeholder == NULL ? "" : o->placeholder,
           o->placeholder == NULL ? ""
           : takes_file(o)        ? ":_files"
                                  : ": ");
}

static void print_zsh_options(const struct option *o)
{
    for (; o->name != NULL; o++) {
        print_zsh_option(o);
    }
}

static void print_zsh(const struct command *const *all)
{
    puts("#compdef concordat\n"
         "_concordat() {\n"
         "  local name=$words[2]\n"
         "  local -a first second options\n"
         "  first=(");
    each_first(all, print_zsh_first);
    puts("    help:'Show all commands'\n    version\n  )\n  case $name in");
    for (size_t i = 0; all[i] != NULL; i++) {
        const char *name = all[i]->name;
        const char *space = strchr(name, ' ');
        if (space != NULL) {
            printf("  %.*s) second+=(%s:", (int)(space - name), name, space + 1);
            print_quoted(all[i]->summary, "", "'\\''");
            puts(") ;|");
        }
    }
    puts("  esac\n"
         "  if (( CURRENT == 2 )); then\n    _describe command first\n    return\n  fi\n"
         "  if (( CURRENT == 3 && $#second )); then\n    _describe command second\n    return\n  "
         "fi\n"
         "  if (( ${second[(I)$words[3]:*]} )); then\n"
         "    name+=\" $words[3]\"\n    shift words\n    (( CURRENT-- ))\n  fi\n"
         "  shift words\n  (( CURRENT-- ))\n"
         "  case $name in");
    for (size_t i = 0; all[i] != NULL; i++) {
        printf("  '%s')\n    options=(\n", all[i]->name);
        print_zsh_options(all[i]->options);
        puts("    ) ;;");
    }
    puts("  esac\n  options+=(");
    print_zsh_options(COMMON_OPTIONS);
    puts("  )\n  _arguments $options '*: :_files'\n"
         "}\n"
         "compdef _concordat concordat");
}

/* ---- fish ---- */

static void print_fish_first(const struct command *c, int size)
{
    printf("complete -c concordat -n '__concordat_after' -f -a %.*s", size, c->name);
    if (c->name[size] != ' ') {
        fputs(" -d ", stdout);
        print_quoted(c->summary, "\\", "\\'");
    }
    putchar('\n');
}

/* Of one command, or of all if it is NULL. */
static void print_fish_options(const struct option *o, const char *command)
{
    for (; o->name != NULL; o++) {
        const char *value = o->placeholder == NULL ? "" : takes_file(o) ? " -r -F" : " -x";
        printf("complete -c concordat%s%s%s -l %s%s -d ",
               command == NULL ? "" : " -n '__concordat_is ", command == NULL ? "" : command,
               command == NULL ? "" : "'", o->name, value);
        print_quoted(o->help, "\\", "\\'");
        putchar('\n');
    }
}

static void print_fish_command(const struct command *c)
{
    const char *space = strchr(c->name, ' ');
    if (space != NULL) {
        printf("complete -c concordat -n '__concordat_after %.*s' -f -a %s -d ",
               (int)(space - c->name), c->name, space + 1);
        print_quoted(c->summary, "\\", "\\'");
        putchar('\n');
    }
    print_fish_options(c->options, c->name);
}

static void print_fish(const struct command *const *all)
{
    puts("function __concordat_after\n"
         "    set -l words (commandline -opc)\n"
         "    test \"$words[2..-1]\" = \"$argv\"\n"
         "end\n"
         "function __concordat_is\n"
         "    set -l words (commandline -opc)\n"
         "    string match -q -- \"$argv *\" \"$words[2..-1] \"\n"
         "end");
    each_first(all, print_fish_first);
    puts("complete -c concordat -n '__concordat_after' -f -a 'help version'");
    for (size_t i = 0; all[i] != NULL; i++) {
        print_fish_command(all[i]);
    }
    print_fish_options(COMMON_OPTIONS, NULL);
}

/* ---- aliases complete like commands and options of their own ---- */

/* A copy of the command under `name`, with an extra option for each option alias. */
static const struct command *copy_as(const struct command *c, const char *name, struct arena *a)
{
    size_t count = 0;
    while (c->options[count].name != NULL) {
        count++;
    }
    struct command *copy = arena_new(a, 1, sizeof *copy);
    struct option *next = arena_new(a, 2 * count + 1, sizeof *next);
    *copy = *c;
    copy->name = name;
    copy->options = next;
    for (const struct option *o = c->options; o->name != NULL; o++) {
        const char *alias = alias_of(c->name, o->name);
        *next++ = *o;
        if (alias != NULL) {
            *next++ = (struct option){alias, o->placeholder, o->help, o->repeats};
        }
    }
    next->name = NULL;
    return copy;
}

static const struct command *const *with_aliases(const struct command *const *commands,
                                                 struct arena *a)
{
    size_t count = 0;
    while (commands[count] != NULL) {
        count++;
    }
    const struct command **all = arena_new(a, 2 * count + 1, sizeof(const struct command *));
    const struct command **next = all;
    for (size_t i = 0; i < count; i++) {
        const char *alias = alias_of(commands[i]->name, "");
        *next++ = copy_as(commands[i], commands[i]->name, a);
        if (alias != NULL) {
            *next++ = copy_as(commands[i], alias, a);
        }
    }
    *next = NULL;
    return all;
}

static int run(const struct given *g)
{
    static const struct {
        const char *name;
        void (*print)(const struct command *const *all);
    } shells[] = {{"bash", print_bash}, {"fish", print_fish}, {"zsh", print_zsh}};
    for (size_t i = 0; i < sizeof shells / sizeof *shells; i++) {
        if (strcmp(g->arguments[0], shells[i].name) == 0) {
            struct arena a;
            arena_init(&a, 1 << 20);
            shells[i].print(with_aliases(COMMANDS, &a));
            arena_done(&a);
            return EXIT_DONE;
        }
    }
    return complain(EXIT_USAGE, "there is completion for bash, fish and zsh, not for '%s'",
                    g->arguments[0]);
}

const struct command COMPLETION = {
    "completion",
    "SHELL",
    1,
    1,
    "Print a completion script for bash, fish or zsh",
    OPTIONS,
    "  source <(concordat completion bash)\n"
    "  concordat completion fish | source\n"
    "  source <(concordat completion zsh)        # after compinit\n",
    run,
};
