cli_catalog = custom_target(input: 'words.tsv', output: 'cli_catalog.h', command: catalog_command)

cli_system_deps = []
cli_args = [
  '-DCONCORDAT_CONTRACTS="@0@"'.format(get_option('prefix') / share_dir / 'contracts'),
]
# Editing and history in `contract try`; without it the terminal's own line editing is all.
edit_dep = dependency('libedit', required: false)
if edit_dep.found()
  cli_system_deps += edit_dep
  cli_args += '-DHAVE_LIBEDIT'
endif
cli_system_deps += dependency('p11-kit-1', include_type: 'system')
cli_common_deps = [
  client_dep, input_dep, template_dep, cli_system_deps, declare_dependency(sources: cli_catalog),
]
cli_common_dep = declare_dependency(
  link_with: static_library(
    'cli_common',
    files(
      'command.c', 'current_level.c', 'dispatch.c', 'help.c', 'submission.c', 'suggestion.c',
      'contract_paths.c', 'generated_file.c', 'source.c', 'source_map.c', 'source_notes.c',
      'source_print.c',
      'optional_variants.c', 'test_folder.c',
      'events.c', 'filled_reply.c', 'record_scan.c', 'rejected_item.c',
      'findings_report.c',
      'i18n.c', 'key_source.c', 'keygen.c', 'law.c', 'measures.c', 'passphrase.c',
      'ordered_submission.c', 'probe.c',
      'person_profile.c', 'pipeline.c', 'pkcs11_key.c', 'pkcs11_token.c', 'policy_file.c',
      'policy_level.c', 'policy_show.c', 'profile_options.c', 'prompt.c', 'proofs.c', 'query_options.c',
      'sender.c',
      'recent_recovery.c', 'session.c', 'show.c', 'replaced_values.c', 'request_list.c',
      'unsigned.c',
    ),
    c_args: cli_args,
    dependencies: cli_common_deps,
  ),
  dependencies: cli_common_deps,
)
