/* The shapes of query.proto: fields in ascending order of their numbers. */
#include "proto/query.h"

#include "proto/shape.h"

#include "concordat/v1/query.pb-c.h"

static const struct shape_field FIELDS_account[] = {
    F_VALUE(account, contract),
    F_VALUE(account, place),
    F_ITEMS(account, keys, key_count),
};
static SHAPE_DEFINE(account, concordat__v1__account__descriptor);

static const struct shape_field FIELDS_balance_request[] = {
    F_INNER(balance_request, account, &SHAPE_account),
    F_VALUE(balance_request, local),
};
SHAPE_DEFINE(balance_request, concordat__v1__balance_request__descriptor);

static const struct shape_field FIELDS_balance_reply[] = {
    F_INNER(balance_reply, at, &SHAPE_at), F_VALUE(balance_reply, quanta),
    F_VALUE(balance_reply, amount),        F_VALUE(balance_reply, measure),
    F_VALUE(balance_reply, postings),
};
SHAPE_DEFINE(balance_reply, concordat__v1__balance_reply__descriptor);

static const struct shape_field FIELDS_balances_request[] = {
    F_LIST(balances_request, accounts, account_count, &SHAPE_account),
    F_VALUE(balances_request, partial),
    F_VALUE(balances_request, local),
};
SHAPE_DEFINE(balances_request, concordat__v1__balances_request__descriptor);

static const struct shape_field FIELDS_account_balance[] = {
    F_OPTION(account_balance, quanta, has_quanta),
    F_VALUE(account_balance, amount),
    F_VALUE(account_balance, measure),
    F_VALUE(account_balance, postings),
    F_VALUE(account_balance, refused),
    F_VALUE(account_balance, text),
};
static SHAPE_DEFINE(account_balance, concordat__v1__account_balance__descriptor);

static const struct shape_field FIELDS_balances_reply[] = {
    F_INNER(balances_reply, at, &SHAPE_at),
    F_LIST(balances_reply, balances, balance_count, &SHAPE_account_balance),
};
SHAPE_DEFINE(balances_reply, concordat__v1__balances_reply__descriptor);

static const struct shape_field FIELDS_accounts_request[] = {
    F_VALUE(accounts_request, contract),  F_VALUE(accounts_request, family),
    F_VALUE(accounts_request, page_size), F_VALUE(accounts_request, page_token),
    F_VALUE(accounts_request, local),
};
SHAPE_DEFINE(accounts_request, concordat__v1__accounts_request__descriptor);

static const struct shape_field FIELDS_listed_account[] = {
    F_VALUE(listed_account, place),    F_VALUE(listed_account, quanta),
    F_VALUE(listed_account, amount),   F_VALUE(listed_account, measure),
    F_VALUE(listed_account, postings),
};
static SHAPE_DEFINE(listed_account, concordat__v1__listed_account__descriptor);

static const struct shape_field FIELDS_accounts_reply[] = {
    F_INNER(accounts_reply, at, &SHAPE_at),
    F_LIST(accounts_reply, accounts, account_count, &SHAPE_listed_account),
    F_VALUE(accounts_reply, next_page_token),
    F_VALUE(accounts_reply, filtered),
};
SHAPE_DEFINE(accounts_reply, concordat__v1__accounts_reply__descriptor);

static const struct shape_field FIELDS_condition[] = {
    F_VALUE(condition, field),
    F_VALUE(condition, test),
    F_ITEMS(condition, values, value_count),
};
static SHAPE_DEFINE(condition, concordat__v1__condition__descriptor);

static const struct shape_field FIELDS_rows_request[] = {
    F_VALUE(rows_request, contract),
    F_VALUE(rows_request, place),
    F_VALUE(rows_request, page_size),
    F_VALUE(rows_request, page_token),
    F_VALUE(rows_request, local),
    F_ITEMS(rows_request, keys, key_count),
    F_VALUE(rows_request, descending),
    F_VALUE(rows_request, from_place),
    F_VALUE(rows_request, through_place),
    F_VALUE(rows_request, before_place),
    F_LIST(rows_request, where, where_count, &SHAPE_condition),
    F_VALUE(rows_request, sum),
};
SHAPE_DEFINE(rows_request, concordat__v1__rows_request__descriptor);

static const struct shape_field FIELDS_rows_batch_request[] = {
    F_LIST(rows_batch_request, requests, request_count, &SHAPE_rows_request),
    F_VALUE(rows_batch_request, local),
};
SHAPE_DEFINE(rows_batch_request, concordat__v1__rows_batch_request__descriptor);

static const struct shape_field FIELDS_row[] = {
    F_VALUE(row, json),
};
static SHAPE_DEFINE(row, concordat__v1__row__descriptor);

static const struct shape_field FIELDS_rows_reply[] = {
    F_INNER(rows_reply, at, &SHAPE_at),   F_LIST(rows_reply, rows, row_count, &SHAPE_row),
    F_VALUE(rows_reply, next_page_token), F_VALUE(rows_reply, revision),
    F_VALUE(rows_reply, filtered),        F_VALUE(rows_reply, sum),
    F_VALUE(rows_reply, sum_rows),
};
SHAPE_DEFINE(rows_reply, concordat__v1__rows_reply__descriptor);

static const struct shape_field FIELDS_rows_batch_reply[] = {
    F_LIST(rows_batch_reply, replies, reply_count, &SHAPE_rows_reply),
};
SHAPE_DEFINE(rows_batch_reply, concordat__v1__rows_batch_reply__descriptor);

static const struct shape_field FIELDS_statement_request[] = {
    F_INNER(statement_request, account, &SHAPE_account),
    F_VALUE(statement_request, from_position),
    F_VALUE(statement_request, page_size),
    F_VALUE(statement_request, page_token),
    F_VALUE(statement_request, local),
    F_VALUE(statement_request, to_position),
    F_VALUE(statement_request, from_time_ns),
    F_VALUE(statement_request, until_time_ns),
    F_VALUE(statement_request, newest_first),
};
SHAPE_DEFINE(statement_request, concordat__v1__statement_request__descriptor);

static const struct shape_field FIELDS_posting[] = {
    F_VALUE(posting, number),  F_VALUE(posting, position),      F_VALUE(posting, ordinal),
    F_VALUE(posting, time_ns), F_VALUE(posting, quanta),        F_VALUE(posting, balance_quanta),
    F_VALUE(posting, amount),  F_VALUE(posting, balance),       F_VALUE(posting, counter),
    F_VALUE(posting, clause),  F_VALUE(posting, counter_place),
};
static SHAPE_DEFINE(posting, concordat__v1__posting__descriptor);

static const struct shape_field FIELDS_statement_reply[] = {
    F_INNER(statement_reply, at, &SHAPE_at),
    F_VALUE(statement_reply, measure),
    F_LIST(statement_reply, postings, posting_count, &SHAPE_posting),
    F_VALUE(statement_reply, next_page_token),
    F_VALUE(statement_reply, balance_quanta),
    F_VALUE(statement_reply, balance),
    F_VALUE(statement_reply, revision),
    F_VALUE(statement_reply, pruned_postings),
};
SHAPE_DEFINE(statement_reply, concordat__v1__statement_reply__descriptor);

static const struct shape_field FIELDS_prove_statement_request[] = {
    F_INNER(prove_statement_request, account, &SHAPE_account),
    F_VALUE(prove_statement_request, from_position),
    F_VALUE(prove_statement_request, to_position),
    F_VALUE(prove_statement_request, page_size),
    F_VALUE(prove_statement_request, page_token),
    F_VALUE(prove_statement_request, local),
};
SHAPE_DEFINE(prove_statement_request, concordat__v1__prove_statement_request__descriptor);

static const struct shape_field FIELDS_prove_statement_reply[] = {
    F_INNER(prove_statement_reply, at, &SHAPE_at), F_VALUE(prove_statement_reply, size),
    F_VALUE(prove_statement_reply, text),          F_VALUE(prove_statement_reply, next_page_token),
    F_VALUE(prove_statement_reply, marks),
};
SHAPE_DEFINE(prove_statement_reply, concordat__v1__prove_statement_reply__descriptor);

static const struct shape_field FIELDS_trial_balance_request[] = {
    F_VALUE(trial_balance_request, page_size),
    F_VALUE(trial_balance_request, page_token),
    F_VALUE(trial_balance_request, local),
};
SHAPE_DEFINE(trial_balance_request, concordat__v1__trial_balance_request__descriptor);

static const struct shape_field FIELDS_trial_balance_line[] = {
    F_VALUE(trial_balance_line, contract),     F_VALUE(trial_balance_line, family),
    F_VALUE(trial_balance_line, measure),      F_VALUE(trial_balance_line, accounts),
    F_VALUE(trial_balance_line, debit_quanta), F_VALUE(trial_balance_line, credit_quanta),
    F_VALUE(trial_balance_line, debit),        F_VALUE(trial_balance_line, credit),
    F_VALUE(trial_balance_line, sum_quanta),   F_VALUE(trial_balance_line, filtered),
};
static SHAPE_DEFINE(trial_balance_line, concordat__v1__trial_balance_line__descriptor);

static const struct shape_field FIELDS_trial_balance_reply[] = {
    F_INNER(trial_balance_reply, at, &SHAPE_at),
    F_LIST(trial_balance_reply, lines, line_count, &SHAPE_trial_balance_line),
    F_VALUE(trial_balance_reply, next_page_token),
    F_VALUE(trial_balance_reply, filtered),
    F_VALUE(trial_balance_reply, revision),
};
SHAPE_DEFINE(trial_balance_reply, concordat__v1__trial_balance_reply__descriptor);
