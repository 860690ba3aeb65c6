# genesis/connectivity.c reads a node's configuration (server/).
cli_deps = [client_dep, audit_dep, backup_dep, bank_dep, bill_dep, meter_dep, verify_dep, proto_dep, net_dep, rules_dep, jansson_dep, server_dep]
subdir('common')
cli_deps += [declare_dependency(sources: cli_catalog), template_dep, list_dep, invoice_dep, ballot_dep]
cli_args = [
  '-DCONCORDAT_CONTRACTS="@0@"'.format(get_option('prefix') / share_dir / 'contracts'),
]
# Editing and history in `rules try`; without it the terminal's own line editing is all.
edit_dep = dependency('libedit', required: false)
if edit_dep.found()
  cli_deps += edit_dep
  cli_args += '-DHAVE_LIBEDIT'
endif
cli_deps += dependency('p11-kit-1', include_type: 'system')
cli_lib = static_library(
  'cli',
  files(
    'authoring/normalize.c', 'authoring/prompt.c', 'authoring/repl.c', 'authoring/repl_parse.c',
    'authoring/sandbox.c', 'authoring/sandbox_save.c', 'authoring/sandbox_show.c',
    'authoring/schema_show.c', 'authoring/stubs.c', 'authoring/stubs_python.c',
    'authoring/stubs_typescript.c', 'authoring/version_diff.c',
    'ballot/archive.c', 'ballot/board.c', 'ballot/box.c', 'ballot/ceremony.c', 'ballot/clerk.c',
    'ballot/count.c', 'ballot/election.c', 'ballot/registrar.c', 'ballot/serve.c',
    'ballot/status.c', 'ballot/tool.c', 'commands/cmd_ballot.c',
    'billing/bank_due.c', 'billing/bank_export.c', 'billing/bank_holders.c', 'billing/bank_mapping.c',
    'billing/bank_tables.c', 'billing/bill_fetch.c', 'billing/bill_files.c', 'billing/bill_json.c',
    'billing/bill_lines.c', 'billing/bill_source.c', 'billing/bill_wallets.c', 'billing/people.c',
    'billing/people_parts.c',
    'commands/cmd_access_log.c', 'commands/cmd_audit.c', 'commands/cmd_authority.c',
    'commands/cmd_backup.c', 'commands/cmd_backup_verify.c', 'commands/cmd_balances.c',
    'commands/cmd_bank_export.c', 'commands/cmd_bank_import.c', 'commands/cmd_bill.c',
    'commands/cmd_completion.c', 'commands/cmd_contract.c', 'commands/cmd_contract_schema.c',
    'commands/cmd_contract_show.c', 'commands/cmd_decide.c', 'commands/cmd_erase.c',
    'commands/cmd_certify.c',
    'commands/cmd_found.c', 'commands/cmd_found_check.c', 'commands/cmd_genesis.c',
    'commands/cmd_import.c', 'commands/cmd_institution.c', 'commands/cmd_keygen.c',
    'commands/cmd_keygen_cert.c', 'commands/cmd_members.c', 'commands/cmd_node.c',
    'commands/cmd_node_list.c', 'commands/cmd_party.c', 'commands/cmd_party_invite.c',
    'commands/cmd_party_profile.c', 'commands/cmd_propose.c', 'commands/cmd_query.c',
    'commands/cmd_receipt.c', 'commands/cmd_recover.c', 'commands/cmd_recover_start.c',
    'commands/cmd_rules.c', 'commands/cmd_rules_check.c', 'commands/cmd_rules_tools.c',
    'commands/cmd_rules_try.c', 'commands/cmd_setting.c', 'commands/cmd_sign.c',
    'commands/cmd_status.c', 'commands/cmd_submit.c', 'commands/cmd_timers.c',
    'commands/cmd_trial_balance.c', 'commands/cmd_upgrade.c', 'commands/cmd_vote.c',
    'commands/cmd_watch.c', 'commands/command_table.c',
    'commands/cmd_party_export.c', 'commands/erase_party.c', 'commands/personal_data.c',
    'common/alias.c', 'common/contract_zone.c',
    'common/command.c', 'common/events.c', 'common/i18n.c', 'common/law.c', 'common/measures.c',
    'billing/counterparties.c', 'commands/cmd_directory.c',
    'common/fallback.c', 'common/key_source.c', 'common/pkcs11_key.c', 'common/pkcs11_token.c',
    'common/policy_file.c', 'common/policy_show.c', 'governance/deployment.c',
    'common/meter_options.c', 'common/passphrase.c', 'common/pipeline.c',
    'common/profile_options.c', 'common/proofs.c', 'common/query_options.c', 'common/session.c',
    'common/show.c', 'common/unsigned.c',
    'genesis/certificates.c', 'genesis/connectivity.c', 'genesis/found_files.c',
    'genesis/found_genesis.c', 'genesis/found_keys.c', 'genesis/founder.c', 'genesis/keygen.c',
    'genesis/genesis_file.c', 'genesis/genesis_level.c', 'genesis/genesis_show.c',
    'genesis/genesis_sign.c', 'genesis/genesis_spec.c',
    'governance/address_check.c',
    'commands/cmd_community_new.c', 'common/person_profile.c', 'import/list_import.c',
    'import/list_submit.c',
    'billing/seller.c', 'billing/seller_bills.c', 'commands/cmd_community_close.c',
    'import/operator_shares.c',
    'commands/cmd_contract_new.c', 'governance/provenance_show.c',
    'governance/template_upgrades.c', 'governance/templates.c',
    'governance/backtest.c', 'governance/govern.c', 'governance/node_change.c',
    'governance/proposal_diff.c', 'governance/proposals.c',
    'import/classify.c', 'import/import.c', 'import/member_list.c', 'import/member_names.c',
    'import/plan.c', 'import/roster.c', 'import/settled.c', 'import/slots.c', 'import/summary.c',
    'import/allocation.c', 'import/mapping_file.c',
    'billing/contacts.c', 'commands/cmd_letters.c', 'common/document_output.c',
    'billing/invoice_checks.c', 'billing/invoice_files.c',
    'letters/invitation.c', 'letters/letters.c',
    'letters/remittance.c', 'letters/tax.c', 'letters/tax_roll.c',
    'recovery/archive.c', 'recovery/recovery_begin.c', 'recovery/recovery_cas.c',
    'recovery/recovery_file.c',
    'recovery/replaying.c',
  ),
  include_directories: root_inc,
  c_args: cli_args,
  dependencies: cli_deps,
)
cli_dep = declare_dependency(
  link_with: cli_lib,
  include_directories: root_inc,
  dependencies: cli_deps,
)
concordat = executable(
  'concordat',
  'main.c',
  c_args: cli_args,
  link_with: cli_lib,
  link_depends: pdf_module,  # loaded at run time
  dependencies: cli_deps,
  install: true,
)
