# genesis/connectivity.c reads a node's configuration (server/).
cli_deps = [cli_governance_dep, audit_dep, backup_dep, server_dep]
cli_lib = static_library(
  'cli',
  files(
    'authoring/add_bank.c', 'authoring/add_bank_retention.c', 'authoring/add_retention.c',
    'authoring/addition.c',
    'authoring/normalize.c', 'authoring/repl.c', 'authoring/repl_parse.c', 'authoring/sandbox.c',
    'authoring/sandbox_save.c', 'authoring/sandbox_show.c', 'authoring/schema_show.c',
    'authoring/stubs.c', 'authoring/stubs_python.c', 'authoring/stubs_typescript.c',
    'authoring/version_diff.c', 'commands/certificate_issue.c', 'commands/cmd_access_log.c',
    'commands/cmd_account_check.c', 'commands/cmd_account_compare.c', 'commands/cmd_account_list.c',
    'commands/cmd_audit.c', 'commands/cmd_backup.c', 'commands/cmd_backup_verify.c',
    'commands/cmd_ca.c', 'commands/cmd_ca_keygen.c', 'commands/cmd_certificate_new.c',
    'commands/cmd_certificate_renew.c', 'commands/cmd_certificate_sign.c',
    'commands/cmd_clock.c',
    'commands/cmd_completion.c', 'commands/cmd_contract.c', 'commands/cmd_contract_add.c',
    'commands/cmd_contract_check.c', 'commands/cmd_contract_new.c',
    'commands/cmd_contract_expand.c', 'commands/cmd_contract_restore.c',
    'commands/cmd_contract_schema.c', 'commands/cmd_contract_show.c', 'commands/cmd_contract_try.c',
    
    'commands/cmd_decide.c',  'commands/cmd_doctor.c',
    'commands/cmd_document.c', 'commands/cmd_erasure.c', 'commands/cmd_erasure_new.c',
    'commands/cmd_founding.c', 'commands/cmd_founding_check.c', 'commands/cmd_genesis.c',
    'commands/cmd_history.c', 'commands/cmd_institution.c', 'commands/cmd_keygen.c',
    'commands/cmd_ledger_settings.c',  'commands/cmd_node.c',
    'commands/cmd_node_delete_data.c', 'commands/cmd_node_update_profile.c', 'doctor/removal.c',
    'commands/cmd_node_keygen.c', 'commands/cmd_node_list.c', 'commands/cmd_party.c',
    'commands/cmd_party_export.c', 'commands/cmd_party_list.c', 'commands/cmd_party_profile.c',
    'commands/cmd_proposal.c', 'commands/cmd_proposal_new.c', 'commands/cmd_query.c',
    'commands/cmd_receipt.c', 'commands/cmd_recovery.c', 'commands/cmd_recovery_start.c',
    'commands/cmd_rules.c', 'commands/cmd_rules_tools.c', 'commands/cmd_sign.c',
    'commands/cmd_status.c', 'commands/cmd_submit.c', 'commands/cmd_timer.c',
    'commands/cmd_contract_pause.c',
    'commands/cmd_upgrade.c', 'commands/cmd_watch.c', 
    'commands/erase_party.c', 'commands/personal_data.c', 'commands/posting_list.c',
    'commands/propose.c', 'doctor/backups.c',
    'commands/status_installation.c', 'doctor/gateway_survey.c', 'doctor/verdict.c',
    'commands/status_ledgers.c', 'doctor/alarm_groups.c', 'doctor/instances.c',
    'doctor/gateway.c', 'doctor/ledger.c', 'doctor/mail.c', 'doctor/node.c', 'doctor/tool.c',
    'genesis/certificates.c', 'genesis/connectivity.c', 'genesis/current_ca.c',
    'genesis/found_files.c', 'genesis/found_genesis.c', 'genesis/found_keys.c', 'genesis/founder.c',
    'genesis/genesis_file.c', 'genesis/genesis_layout.c', 'genesis/genesis_level.c',
    'genesis/genesis_show.c',
    'genesis/genesis_sign.c', 'genesis/genesis_spec.c', 'governance/history.c',
    'governance/key_options.c', 'recovery/archive.c', 'recovery/recovery_begin.c',
    'recovery/recovery_cas.c', 'recovery/recovery_file.c', 'recovery/replaying.c',
    'recovery/recovery_annex.c', 'recovery/recovery_followup.c', 'recovery/recovery_height.c',
    'recovery/recovery_hosts.c', 'recovery/recovery_members.c',
  ),
  include_directories: root_inc,
  c_args: cli_args,
  dependencies: cli_deps,
)
cli_ledger_dep = declare_dependency(
  link_with: cli_lib,
  include_directories: root_inc,
  dependencies: cli_deps,
)

# The two builds of the command differ only in their table of commands.
cli_alone_dep = declare_dependency(
  link_with: static_library(
    'cli_alone',
    'command_table.c',
    c_args: '-DLEDGER_ALONE',
    dependencies: cli_ledger_dep,
  ),
  dependencies: cli_ledger_dep,
)
cli_dep = cli_alone_dep
cli_modules = []  # loaded at run time
if get_option('applications')
  subdir('applications')
  cli_dep = declare_dependency(
    link_with: static_library(
      'cli_applications',
      'command_table.c',
      cli_applications_sources,
      dependencies: [cli_ledger_dep, apps_deps],
    ),
    dependencies: [cli_ledger_dep, apps_deps],
  )
  cli_modules += pdf_module
endif

# The command loads RocksDB when it first opens a store.
lazy_rocksdb = custom_target(
  input: [concordatd, storage_sources],
  output: 'lazy_rocksdb.c',
  command: [
    find_program('../storage/lazy_rocksdb.py'), '@OUTPUT@', '@INPUT@', '--', cc.cmd_array(),
  ],
)
# RocksDB finds the checksum of storage/kv_rocks.c only if it is exported.
concordat_link_args = ['-Wl,--export-dynamic-symbol=_ZN7rocksdb6crc32c6ExtendEjPKcm']
if get_option('b_sanitize') != 'none'
  # A sanitizer looks up the functions that throw C++ exceptions only at the start.
  concordat_link_args += '-Wl,--push-state,--no-as-needed,-l:libstdc++.so.6,--pop-state'
endif
concordat = executable(
  'concordat',
  'main.c',
  lazy_rocksdb,
  link_args: concordat_link_args,
  link_depends: cli_modules,
  dependencies: cli_dep,
  install: true,
)
if get_option('tests') and get_option('applications')
  # Links only while the ledger's commands use nothing of apps/.
  concordat_alone = executable(
    'concordat-alone',
    'main.c',
    lazy_rocksdb,
    link_args: concordat_link_args,
    dependencies: cli_alone_dep,
  )
endif
