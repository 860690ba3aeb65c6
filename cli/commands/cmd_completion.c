/* concordat completion bash, fish, zsh. Each script asks the command what may come next. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>

#include "cli/common/dispatch.h"
#include "cli/common/profile_options.h"
#include "cli/common/session.h"
#include "proto/service.h"

static const struct option OPTIONS[] = {
    {"next", NULL, "instead, print what may follow the words after --", false},
    {NULL, NULL, NULL, false}};

static const struct {
    const char *name, *script;
} SHELLS[] = {
    {"bash",
     "_concordat() {\n"
     "  local IFS=$'\\n' before=(\"${COMP_WORDS[@]:1:COMP_CWORD}\")\n"
     "  mapfile -t COMPREPLY < <(concordat completion --next -- \"${before[@]}\" 2>/dev/null |\n"
     "    cut -f1)\n"
     "}\n"
     "complete -o default -F _concordat concordat\n"},
    {"fish", "function __concordat_next\n"
             "    set -l words (commandline -opc)\n"
             "    set -l current (commandline -ct)\n"
             "    concordat completion --next -- $words[2..] \"$current\" 2>/dev/null\n"
             "end\n"
             "complete -c concordat -n 'count (__concordat_next) >/dev/null' -f -a "
             "'(__concordat_next)'\n"},
    {"zsh", "#compdef concordat\n"
            "_concordat() {\n"
            "  local -a next\n"
            "  next=(${(f)\"$(concordat completion --next -- \"${(@)words[2,CURRENT]}\" "
            "2>/dev/null)\"})\n"
            "  next=(${${next//:/\\\\:}//$'\\t'/:})\n"
            "  if (( $#next )); then _describe concordat next; else _files; fi\n"
            "}\n"
            "compdef _concordat concordat\n"},
};

struct completing {
    const struct command_table *table;
    const char *const *words;
    size_t count;        /* before the cursor's */
    const char *current; /* what she has typed of that one */
};

/* Only plain names, because a shell puts them on the command line. */
static void offer(const struct completing *c, const char *prefix, struct bytes name,
                  const char *description)
{
    static const char PLAIN[] = "abcdefghijklmnopqrstuvwxyz0123456789.-_:";
    char word[256];
    snprintf(word, sizeof word, "%s%.*s", prefix, (int)name.size, (const char *)name.data);
    if (strspn(word, PLAIN) == strlen(word) && strncmp(word, c->current, strlen(c->current)) == 0) {
        printf("%s\t%.*s\n", word, (int)strcspn(description, "\n"), description);
    }
}

static void offer_names(const struct completing *c)
{
    char before[256] = "";
    for (size_t i = 0; i < c->count; i++) {
        if (c->words[i][0] != '-' && (i == 0 || strcmp(c->words[i - 1], "--profile") != 0) &&
            strcmp(c->words[i], "help") != 0) {
            snprintf(before + strlen(before), sizeof before - strlen(before), "%s ", c->words[i]);
        }
    }
    for (const struct noun *n = c->table->nouns; n->name != NULL && before[0] == '\0'; n++) {
        offer(c, "", bytes_text(n->name), n->summary);
    }
    struct bytes last = {0};
    for (size_t i = 0; c->table->commands[i] != NULL && before[0] != '\0'; i++) {
        const struct command *command = c->table->commands[i];
        if (command_is_built(command) && strncmp(command->name, before, strlen(before)) == 0) {
            const char *rest = command->name + strlen(before);
            const struct bytes word = bytes_of(rest, strcspn(rest, " "));
            if (!bytes_equal(word, last)) {
                offer(c, "", word, rest[word.size] == '\0' ? command->summary : "");
            }
            last = word;
        }
    }
}

static void offer_options(const struct completing *c, const struct option *o)
{
    for (; o->name != NULL; o++) {
        offer(c, "--", bytes_text(o->name), o->help);
    }
}

/* With the line's --profile, and at most a second of waiting. */
static void give_profile(const struct completing *c, struct given *g)
{
    static const struct option DEADLINE = {"deadline", "SECONDS", "", false};
    g->values[g->value_count].option = &DEADLINE;
    g->values[g->value_count++].value = "1";
    for (size_t i = 1; i < c->count; i++) {
        if (strcmp(c->words[i - 1], "--profile") == 0) {
            g->values[g->value_count].option = &COMMON_OPTIONS[0];
            g->values[g->value_count++].value = c->words[i];
            return;
        }
    }
}

static void offer_contracts(const struct completing *c, const struct given *g,
                            const struct profile *p)
{
    struct session s;
    struct bytes answer;
    struct list_contracts_reply *r = NULL;
    /* A person's key may ask for its passphrase. */
    if (p->cert == NULL || session_open(g, &s) != EXIT_DONE) {
        return;
    }
    list_contracts_request_encode(&(struct list_contracts_request){.local = true}, &s.request);
    if (!failed(session_ask(&s, METHOD_LIST_CONTRACTS, &answer)) &&
        !failed(list_contracts_reply_decode(answer, &s.arena, &r, &s.why))) {
        for (size_t i = 0; i < r->contract_count; i++) {
            if (i == 0 || !bytes_equal(r->contracts[i].name, r->contracts[i - 1].name)) {
                offer(c, "", r->contracts[i].name, "");
            }
        }
    }
    (void)session_close(&s, EXIT_DONE);
}

/* `kind` is an option's name, or "contract" for such an argument. */
static void offer_from_profile(const struct completing *c, const char *kind)
{
    struct given g = {.command = &COMPLETION};
    struct profile p;
    struct errtext why;
    give_profile(c, &g);
    if (failed(profile_load(&g, &p, &why))) {
        return;
    }
    for (size_t i = 0; i < p.key_count && strcmp(kind, "as") == 0; i++) {
        const char *party = p.keys[i].name;
        const bool is_own = strncmp(party, "ledger.", strlen("ledger.")) == 0;
        offer(c, "", bytes_text(is_own ? party + strlen("ledger.") : party), "");
    }
    for (size_t i = 0; i < p.node_count && strcmp(kind, "node") == 0; i++) {
        offer(c, "", bytes_text(p.nodes[i].name), "");
    }
    if (strcmp(kind, "contract") == 0) {
        offer_contracts(c, &g, &p);
    }
    profile_done(&p);
}

static void offer_values(const struct completing *c, const struct option *o)
{
    const char *choices = strcmp(o->name, "lang") == 0 ? "en|fr|nl|de" : o->placeholder;
    for (const char *at = choices; strchr(choices, '|') != NULL && *at != '\0';) {
        const size_t size = strcspn(at, "|");
        offer(c, "", bytes_of(at, size), "");
        at += size + (at[size] == '|');
    }
    if (strcmp(o->placeholder, "FILE") != 0) {
        offer_from_profile(c, o->name);
    }
}

static bool wants_contract(const struct completing *c, const struct command *command)
{
    const char *space = strrchr(command->name, ' ');
    const char *first = command->arguments + (command->arguments[0] == '[');
    return strcmp(c->words[c->count - 1], space != NULL ? space + 1 : command->name) == 0 &&
           strncmp(first, "CONTRACT", strlen("CONTRACT")) == 0;
}

/* No output leaves it to the shell, which offers files. */
static void print_next(const struct completing *c)
{
    const struct command *command = command_find(c->table, c->words, c->count);
    const char *last = c->count > 0 ? c->words[c->count - 1] : "";
    const struct option *pending = strncmp(last, "--", 2) == 0
                                       ? command_option(command ? command : &COMPLETION, last + 2)
                                       : NULL;
    if (pending != NULL && pending->placeholder != NULL) {
        offer_values(c, pending);
    } else if (c->current[0] == '-') {
        offer_options(c, command != NULL ? command->options : &OPTIONS[1]);
        offer_options(c, COMMON_OPTIONS);
    } else if (command != NULL && wants_contract(c, command)) {
        offer_from_profile(c, "contract");
    } else {
        offer_names(c);
    }
}

static int run(const struct given *g)
{
    if (given_has(g, "next")) {
        const size_t count = g->argument_count - 1;
        print_next(&(struct completing){g->table, g->arguments, count, g->arguments[count]});
        return EXIT_DONE;
    }
    for (size_t i = 0; i < sizeof SHELLS / sizeof *SHELLS && g->argument_count == 1; i++) {
        if (strcmp(g->arguments[0], SHELLS[i].name) == 0) {
            fputs(SHELLS[i].script, stdout);
            return EXIT_DONE;
        }
    }
    return complain(EXIT_USAGE, "there is completion for bash, fish and zsh, not for '%s'",
                    g->arguments[g->argument_count - 1]);
}

const struct command COMPLETION = {
    "completion",
    "SHELL",
    1,
    ARGUMENTS_MAX,
    "Print a completion script for bash, fish or zsh\n\n"
    "It completes commands, options, their choices, and your profile's parties, nodes\n"
    "and contracts.",
    OPTIONS,
    "  source <(concordat completion bash)\n"
    "  concordat completion fish | source\n"
    "  source <(concordat completion zsh)        # after compinit\n",
    run,
};
