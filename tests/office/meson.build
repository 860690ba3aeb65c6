# tests/integration/meson.build registers these.
office_scripts = {
  'office_bank': [files('bank_years.py'), []],
  'office_energy': [files('energy_years.py'), ['--months', '6', '--seed', '2', '--sparse']],
  'office_nodes_care': [files('care_years.py'), ['--nodes', '--months', '6', '--count', '2']],
  'office_nodes_caseload': [
    files('care_years.py'), ['--caseload', '--nodes', '--months', '4', '--funders', 'two'],
  ],
  'office_nodes_habits_care': [files('bank_habits.py'), ['care', '--count', '5']],
  'office_nodes_habits_energy': [files('bank_habits.py'), ['energy', '--count', '5']],
  'office_nodes_habits_tax': [files('bank_habits.py'), ['tax', '--count', '5']],
  'office_nodes_tax': [
    files('tax.py'), ['--nodes', '--brief', '--years', '1', '--seed', '2', '--count', '2'],
  ],
  'office_retention': [
    files('retention_years.py'),
    ['--rows-only', '--years', '5', '--quarter-hours', '2', '--seed', '6'],
  ],
  'office_retention_history': [files('retention_years.py'), []],
  'office_retention_run': [files('retention_run.py'), []],
  'office_retention_scheme_upgrade': [files('retention_scheme_upgrade.py'), []],
  'office_retention_upgrade': [files('retention_upgrade.py'), []],
  'office_tax': [files('tax.py'), ['--years', '1', '--seed', '12']],
}

# `concordat` with planted bugs.
concordat_bugs = executable(
  'concordat_bugs',
  files('../../cli/main.c', 'bugs.c'),
  c_args: cli_args,
  link_args: [
    '-Wl,--wrap=bank_kept_store', '-Wl,--wrap=bank_status_apply',
    '-Wl,--wrap=lines_has_gap', '-Wl,--wrap=settle_run',
    '-Wl,--wrap=local_day_minute', '-Wl,--wrap=bank_tables_send',
    '-Wl,--wrap=list_import_refuse_corrected',
  ],
  dependencies: cli_dep,
  build_by_default: false,
)

# Each must be found within these seeds.
foreach bug, call : {
  'rejected-order-paid': [files('bank_habits.py'), 'energy', '--seed', '5'],
  'order-without-amounts': [files('energy_years.py'), '--months', '6', '--sparse'],
  'days-left-unsettled': [files('energy_years.py'), '--months', '6', '--sparse'],
  'calendar-read-by-end': [files('energy_years.py'), '--months', '6', '--sparse'],
  'early-entry-forgotten': [files('bank_habits.py'), 'tax'],
  'gap-overlooked': [files('bank_habits.py'), 'tax', '--seed', '200'],
  'repayment-sent-back': [files('care_years.py'), '--nodes', '--months', '6'],
  'raised-rate-unlisted': [files('care_years.py'), '--caseload', '--months', '6'],
  'former-funder-charged': [files('care_years.py'), '--caseload', '--months', '6'],
  'stranger-confirms': [files('care_years.py'), '--caseload', '--months', '6', '--funders', 'two'],
  'stale-claim-paid': [files('care_years.py'), '--caseload', '--months', '6'],
  'corrected-list-paid': [files('care_years.py'), '--caseload', '--nodes', '--months', '4'],
}
  test(
    'office_bug_' + bug,
    test_python,
    args: [call, '--bug', bug, '--count', '10'],
    suite: 'integration',
    env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
    depends: [concordat, concordat_bugs, concordatd, contracts_ledger, wrong_clock],
    timeout: 1200,
  )
endforeach

foreach name, options : {
  'office_care': ['--seed', '2'],
  'office_caseload': ['--caseload', '--count', '20'],
  'office_caseload_imported': ['--imported', '--months', '12', '--count', '2'],
}
  test(
    name,
    test_python,
    args: [files('care_years.py'), options, '--shorten', '30'],
    suite: 'integration',
    env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
    depends: [concordat, concordatd, contracts_ledger, wrong_clock],
    timeout: 600,
  )
endforeach
