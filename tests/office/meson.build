# tests/integration/meson.build registers these.
office_scripts = {
  'office_bank': [files('bank_years.py'), []],
  'office_energy': [files('energy_years.py'), ['--months', '9', '--seed', '4']],
  'office_energy_upgrade': [
    files('energy_years.py'), ['--months', '12', '--seed', '9', '--upgrade'],
  ],
  'office_retention': [
    files('retention_years.py'), ['--rows-only', '--years', '6', '--quarter-hours', '16'],
  ],
  'office_retention_history': [files('retention_years.py'), []],
  'office_tax': [files('tax.py'), ['--years', '1', '--seed', '1']],
}

test(
  'office_care',
  test_python,
  args: [files('care_years.py'), '--seed', '2', '--shorten', '30'],
  suite: 'integration',
  env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
  depends: [concordat, contracts_ledger],
  timeout: 600,
)
