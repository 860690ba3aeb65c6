cli_tests = [
  'commands/command_table',
  'common/pipeline', 'common/query_options',
  'doctor/findings',
  'governance/proposal_diff', 'governance/release',
  'template/restore',
]
if get_option('applications')
  cli_tests += 'billing/people'
endif
foreach path : cli_tests
  name = path.split('/')[-1]
  test(
    'cli_' + name,
    executable(
      'cli_' + name + '_test',
      path + '_test.c',
      dependencies: [cli_dep, cmocka_dep],
    ),
    suite: 'unit',
  )
endforeach
test(
  'cli_words',
  executable('cli_words_test', 'common/i18n_test.c', dependencies: [cli_dep, cmocka_dep]),
  args: [meson.current_source_dir()],
  suite: 'unit',
)
test(
  'cli_rules_tools',
  find_program('python3'),
  args: [files('rules_tools_test.py'), concordat],
  suite: 'unit',
  timeout: 300,
)
test(
  'cli_contract_sources',
  find_program('python3'),
  args: [files('contract_sources_test.py'), concordat],
  suite: 'unit',
  timeout: 300,
)
test(
  'cli_founding',
  find_program('python3'),
  args: [files('founding_test.py'), concordat],
  suite: 'unit',
  timeout: 300, # over a hundred commands, some of which derive keys from passphrases
)

if not get_option('applications')
  subdir_done()
endif
test(
  'cli_ledger_alone',
  find_program('python3'),
  args: [files('ledger_alone_test.py'), concordat, concordat_alone],
  suite: 'unit',
  timeout: 300,
)
test(
  'cli_reading_version',
  find_program('python3'),
  args: [files('reading_version_test.py'), concordat],
  suite: 'unit',
  timeout: 300,
)
# The module is found relative to the program, so the test copies both into one tree.
test(
  'cli_documents',
  find_program('/usr/bin/python3', 'python3'),
  args: [
    files('documents_test.py'),
    concordat,
    executable('invoice_driver', 'billing/invoice_driver.c', dependencies: cli_dep),
    pdf_module,
  ],
  suite: 'unit',
  timeout: 300,
)
test(
  'cli_readings',
  find_program('python3'),
  args: [files('readings_test.py'), concordat],
  suite: 'unit',
  timeout: 300,
)
test(
  'cli_conventions',
  find_program('python3'),
  args: [files('conventions_test.py'), concordat],
  suite: 'unit',
  timeout: 300,
)
test(
  'cli_completion',
  find_program('python3'),
  args: [files('completion_test.py'), concordat],
  suite: 'unit',
  timeout: 300,
)
test(
  'docs_reference',
  find_program('python3'),
  args: [
    '-B', files('../../../docs/man/reference.py'), '--check', '--build', meson.project_build_root(),
  ],
  depends: [concordat, concordatd, concordat_verify, concordat_gateway],
  suite: 'unit',
  timeout: 300,
)
test(
  'cli_manual',
  find_program('python3'),
  args: [files('manual_test.py'), concordat, concordatd, concordat_verify, concordat_gateway],
  suite: 'unit',
  timeout: 300, # each command is asked for its help, slowly under sanitizers
)
