# genesis/connectivity.c reads a node's configuration (server/).
cli_deps = [apps_deps, audit_dep, backup_dep, server_dep]
cli_lib = static_library(
  'cli',
  files(
    'authoring/normalize.c', 'authoring/repl.c', 'authoring/repl_parse.c',
    'authoring/sandbox.c', 'authoring/sandbox_save.c', 'authoring/sandbox_show.c',
    'authoring/schema_show.c', 'authoring/stubs.c', 'authoring/stubs_python.c',
    'authoring/stubs_typescript.c', 'authoring/version_diff.c', 'commands/cmd_access_log.c',
    'commands/cmd_audit.c', 'commands/cmd_authority.c', 'commands/cmd_backup.c',
    'commands/cmd_backup_verify.c', 'commands/cmd_balances.c', 'commands/cmd_certify.c',
    'commands/cmd_completion.c', 'commands/cmd_contract.c', 'commands/cmd_contract_new.c',
    'commands/cmd_contract_schema.c', 'commands/cmd_contract_show.c', 'commands/cmd_decide.c',
    'commands/cmd_certificate.c', 'commands/cmd_directory_verify.c', 'commands/cmd_doctor.c',
    'doctor/backups.c', 'doctor/gateway.c', 'doctor/ledger.c', 'doctor/node.c', 'doctor/tool.c',
    'genesis/current_ca.c',
    'commands/cmd_erase.c', 'commands/cmd_found.c', 'commands/cmd_found_check.c',
    'commands/cmd_genesis.c', 'commands/cmd_institution.c', 'commands/cmd_keygen.c',
    'commands/cmd_keygen_cert.c', 'commands/cmd_letters.c', 'commands/cmd_node.c',
    'commands/cmd_node_list.c', 'commands/cmd_party.c', 'commands/cmd_party_export.c',
    'commands/cmd_party_list.c', 'governance/key_options.c',
    'commands/cmd_party_profile.c', 'commands/cmd_propose.c', 'commands/cmd_query.c',
    'commands/cmd_receipt.c', 'commands/cmd_recover.c', 'commands/cmd_recover_start.c',
    'commands/cmd_rules.c', 'commands/cmd_rules_check.c', 'commands/cmd_rules_tools.c',
    'commands/cmd_rules_try.c', 'commands/cmd_setting.c', 'commands/cmd_sign.c',
    'commands/cmd_status.c', 'commands/cmd_submit.c', 'commands/cmd_timers.c',
    'commands/cmd_account_list.c', 'commands/cmd_contract_add.c',
    'commands/cmd_trial_balance.c', 'commands/cmd_upgrade.c', 'commands/cmd_vote.c',
    'commands/cmd_watch.c', 'commands/command_table.c', 'commands/erase_party.c',
    'commands/personal_data.c', 'genesis/certificates.c', 'genesis/connectivity.c',
    'genesis/found_files.c', 'genesis/found_genesis.c', 'genesis/found_keys.c',
    'genesis/founder.c', 'genesis/genesis_file.c', 'genesis/genesis_level.c',
    'genesis/genesis_show.c', 'genesis/genesis_sign.c', 'genesis/genesis_spec.c',
    'recovery/archive.c', 'recovery/recovery_begin.c', 'recovery/recovery_cas.c',
    'recovery/recovery_file.c', 'recovery/replaying.c',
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
