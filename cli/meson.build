# cmd_found_check.c reads a node's configuration (server/).
cli_deps = [client_dep, audit_dep, bank_dep, bill_dep, meter_dep, verify_dep, proto_dep, net_dep, rules_dep, jansson_dep, server_dep]
cli_args = [
  '-DCONCORDAT_CONTRACTS="@0@"'.format(get_option('prefix') / share_dir / 'contracts'),
]
# Editing and history in `rules try`; without it the terminal's own line editing is all.
edit_dep = dependency('libedit', required: false)
if edit_dep.found()
  cli_deps += edit_dep
  cli_args += '-DHAVE_LIBEDIT'
endif
cli_lib = static_library(
  'cli',
  files(
    'archive.c', 'backup_copy.c', 'backup_node.c', 'backup_take.c', 'backups.c',
    'cmd_audit.c', 'cmd_authority.c', 'cmd_backup.c', 'cmd_completion.c', 'cmd_contract.c', 'cmd_contract_show.c', 'cmd_decide.c',
    'bank_books.c', 'bank_holders.c', 'cmd_bank_export.c', 'cmd_bank_import.c', 'people.c',
    'bill_fetch.c', 'bill_files.c', 'bill_json.c', 'bill_lines.c', 'bill_source.c', 'bill_wallets.c', 'cmd_bill.c',
    'cmd_setting.c', 'cmd_timers.c', 'cmd_trial_balance.c',
    'cmd_contract_schema.c', 'schema_show.c', 'stubs.c', 'stubs_python.c', 'stubs_typescript.c',
    'bank_due.c', 'members_names.c', 'people_parts.c',
    'cmd_found.c', 'cmd_found_check.c', 'cmd_genesis.c', 'cmd_import.c', 'cmd_institution.c', 'cmd_keygen.c',
    'cmd_keygen_cert.c', 'cmd_members.c', 'cmd_node.c', 'cmd_node_list.c', 'cmd_party.c', 'cmd_propose.c',
    'cmd_query.c', 'cmd_receipt.c', 'cmd_recover.c', 'cmd_recover_start.c', 'cmd_rules.c', 'cmd_rules_tools.c',
    'cmd_sign.c', 'cmd_status.c', 'cmd_submit.c', 'cmd_upgrade.c', 'cmd_vote.c', 'cmd_watch.c', 'command.c',
    'command_table.c', 'difference.c', 'events.c', 'found_files.c', 'founder.c', 'genesis_file.c', 'genesis_level.c',
    'genesis_show.c',
    'genesis_sign.c', 'genesis_spec.c', 'govern.c', 'import.c', 'import_judge.c', 'law.c',
    'losses.c', 'measures.c', 'members.c', 'meter_options.c', 'node_change.c', 'passphrase.c', 'plan.c',
    'progress.c', 'proofs.c', 'proposals.c', 'recovery_begin.c', 'recovery_file.c', 'replaying.c', 'roster.c', 'scratch.c', 'sending.c',
    'session.c', 'settled.c', 'show.c', 'slots.c', 'summary.c', 'survivor.c', 'survivor_copy.c', 'trial.c',
    'cmd_balances.c', 'reading.c', 'unsigned.c',
    'cmd_looks.c', 'profile_given.c', 'cmd_party_invite.c', 'cmd_party_profile.c',
    'cmd_rules_check.c', 'cmd_rules_try.c', 'mending.c', 'prompt.c', 'sandbox.c', 'sandbox_save.c',
    'sandbox_show.c', 'spoken.c', 'succession.c', 'trying.c',
    'words.c', 'backup_cipher.c', 'cmd_backup_verify.c', 'cmd_erase.c',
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
  dependencies: cli_deps,
  install: true,
)
