/* The commands, one constant each; command_table.c lists them in the order of the overview. */
#ifndef CLI_COMMANDS_H
#define CLI_COMMANDS_H

#include "cli/common/command.h"

/* The commands and their nouns, for command_main. */
extern const struct command_table COMMAND_TABLE;

extern const struct command KEYGEN_INSTITUTION, NODE_KEYGEN, CERTIFICATE_NEW, KEYGEN_PARTY,
    CERTIFICATE_SIGN, CA_KEYGEN;
extern const struct command FOUNDING_KEYGEN, FOUNDING_JOIN, FOUNDING_SHOW, FOUNDING_SIGN,
    FOUNDING_FINISH, FOUNDING_CHECK;
extern const struct command GENESIS_CREATE, GENESIS_SIGN, GENESIS_SHOW;
extern const struct command CONTRACT_CHECK, CONTRACT_TEST, CONTRACT_DEPLOY, CONTRACT_LIST,
    CONTRACT_GET, CONTRACT_SHOW, CONTRACT_SCHEMA, CONTRACT_POLICY, PROPOSAL_NEW_POLICY;
extern const struct command CONTRACT_NEW, CONTRACT_RESTORE, PROPOSAL_NEW_UPGRADES;
extern const struct command PROPOSAL_NEW_CONTRACT, PROPOSAL_NEW_NODE, PROPOSAL_NEW_ACTION,
    PROPOSAL_LIST, PROPOSAL_SHOW, PROPOSAL_VOTE, PROPOSAL_WITHDRAW, PROPOSAL_EXPORT,
    PROPOSAL_VERIFY;
extern const struct command PARTY_LIST, KEY_LIST;
extern const struct command PARTY_ADD, PARTY_WRITE_PROFILE, KEY_ADD, KEY_REVOKE, CLIENT_REVOKE,
    ACCESS_LOG_SHOW;
extern const struct command CA_ADD, CA_REVOKE, CA_LIST;
extern const struct command INSTITUTION_ADD, INSTITUTION_REMOVE, INSTITUTION_LIST;
extern const struct command LEDGER_LIST_SETTINGS;
extern const struct command NODE_LIST, NODE_ADD, NODE_PROMOTE, NODE_DEMOTE, NODE_REMOVE,
    NODE_REPLACE, NODE_UPDATE, NODE_TRANSFER, NODE_UPDATE_PROFILE, NODE_DELETE_DATA;
extern const struct command SIGN, SUBMIT, EXPLAIN;
int submit_dry_run(const struct given *g);
extern const struct command DOCUMENT_CERTIFY;
extern const struct command RECEIPT_GET, RECEIPT_VERIFY, RECEIPT_SHOW, POLICY, STATEMENT_VERIFY;
extern const struct command CONSISTENCY_GET, CONSISTENCY_VERIFY;
extern const struct command BALANCE, ROWS, STATEMENT, ACCOUNT_CHECK, OUTCOME, WATCH, STATUS;
extern const struct command DOCTOR, CERTIFICATE_RENEW;
extern const struct command ACCOUNT_COMPARE;
extern const struct command AUDIT, EXPORT, UPGRADE_STATUS, UPGRADE_RAISE;
extern const struct command RECOVERY_PLAN, RECOVERY_PROPOSE, RECOVERY_SIGN, RECOVERY_START;
extern const struct command BACKUP_NEW, BACKUP_VERIFY, BACKUP_LIST, BACKUP_DECRYPT;
extern const struct command BACKUP_RESTORE_ACCESS_LOG;
extern const struct command HISTORY_SHOW, HISTORY_PRUNE, PARTY_ASSIGN, PARTY_CLOSE;
extern const struct command ERASURE_NEW_REQUEST, ERASURE_NEW_PARTY, ERASURE_STATUS, ERASURE_VERIFY,
    PARTY_EXPORT;
extern const struct command CLOCK_SHOW, CLOCK_CONFIRM;
extern const struct command TIMER_LIST, TIMER_RETRY, TIMER_ABANDON;
extern const struct command RULES_RUN;
extern const struct command CONTRACT_PAUSE, CONTRACT_RESUME, TIMER_CANCEL;
extern const struct command RULES_FMT, RULES_MUTATE, RULES_EXPLAIN, CONTRACT_TRY, CONTRACT_EXPAND;
extern const struct command COMPLETION;

extern const struct command ACCOUNT_LIST;

/* `contract new FILE --add bank`. */
int contract_add_module(const struct given *g);

#endif
