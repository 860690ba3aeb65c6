/* The commands, one constant each; command_table.c lists them in the order of the overview. */
#ifndef CLI_COMMANDS_H
#define CLI_COMMANDS_H

#include "cli/common/command.h"

/* All commands, ended by NULL. */
extern const struct command *const COMMANDS[];

/* The commands and their nouns, for command_main. */
extern const struct command_table COMMAND_TABLE;

extern const struct command KEYGEN_INSTITUTION, KEYGEN_NODE, KEYGEN_CLIENT, KEYGEN_PARTY,
    KEYGEN_SIGN_REQUEST, KEYGEN_AUTHORITY;
extern const struct command FOUND_KEYS, FOUND_JOIN, FOUND_SHOW, FOUND_SIGN, FOUND_FINISH,
    FOUND_CHECK;
extern const struct command GENESIS_CREATE, GENESIS_SIGN, GENESIS_SHOW;
extern const struct command CONTRACT_CHECK, CONTRACT_TEST, CONTRACT_DEPLOY, CONTRACT_LIST,
    CONTRACT_GET, CONTRACT_SHOW, CONTRACT_SCHEMA, CONTRACT_POLICY, PROPOSE_POLICY;
extern const struct command CONTRACT_NEW, PROPOSE_UPGRADES;
extern const struct command PROPOSE_CONTRACT, PROPOSE_NODE, PROPOSE_ACTION, PROPOSALS,
    PROPOSAL_SHOW, VOTE, WITHDRAW;
extern const struct command PARTY_LIST, KEY_LIST;
extern const struct command PARTY_ADD, PARTY_PROFILE, KEY_ADD, KEY_REVOKE, CLIENT_REVOKE, LOOKS;
extern const struct command AUTHORITY_ADD, AUTHORITY_END, AUTHORITY_LIST;
extern const struct command INSTITUTION_ADD, INSTITUTION_REMOVE, INSTITUTION_LIST;
extern const struct command SETTING_LIST;
extern const struct command NODE_LIST, NODE_ADD, NODE_PROMOTE, NODE_DEMOTE, NODE_REMOVE,
    NODE_REPLACE, NODE_UPDATE, NODE_TRANSFER;
extern const struct command SIGN, SUBMIT, EXPLAIN;
int submit_dry_run(const struct given *g);
extern const struct command CERTIFY;
extern const struct command RECEIPT_GET, RECEIPT_VERIFY, RECEIPT_SHOW, POLICY, STATEMENT_VERIFY;
extern const struct command CONSISTENCY_GET, CONSISTENCY_VERIFY;
extern const struct command BALANCE, ROWS, STATEMENT, TRIAL_BALANCE, OUTCOME, WATCH, STATUS;
extern const struct command DOCTOR, CERTIFICATE_RENEW;
extern const struct command BALANCES, LETTERS;
extern const struct command AUDIT, EXPORT, UPGRADE_STATUS, UPGRADE_RAISE;
extern const struct command RECOVER_PLAN, RECOVER_PROPOSE, RECOVER_SIGN, RECOVER_START;
extern const struct command BACKUP, BACKUP_VERIFY, BACKUP_LIST, BACKUP_DECRYPT;
extern const struct command BACKUP_RESTORE_ACCESS_LOG;
extern const struct command HISTORY_SHOW, HISTORY_PRUNE, PARTY_CLOSE;
extern const struct command ERASE, ERASE_PARTY, ERASE_STATUS, ERASE_VERIFY, PARTY_EXPORT;
extern const struct command TIMERS, TIMERS_RETRY, TIMERS_ABANDON;
extern const struct command RULES_RUN;
extern const struct command RULES_FMT, RULES_MUTATE, RULES_EXPLAIN, RULES_TRY;
extern const struct command COMPLETION;

extern const struct command DIRECTORY_VERIFY;

extern const struct command ACCOUNT_LIST;

/* `contract new FILE --add bank`. */
int contract_add_fragment(const struct given *g);

#endif
