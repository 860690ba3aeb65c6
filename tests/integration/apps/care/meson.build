scripts += {
  'care': [files('care.py'), []],
  'care_funders_upgrade': [files('care_funders_upgrade.py'), []],
  'care_recalculation': [files('care_recalculation.py'), []],
  'care_apply': [files('care_apply.py'), []],
  'care_hours': [files('care_hours.py'), []],
  'care_upgrade': [files('care_upgrade.py'), []],
  'care_ledger_restore': [files('care_ledger.py'), ['--restore']],
  'caseload_import': [files('caseload_import.py'), []],
  'guide_care': [files('care_guide.py'), []],
  'guide_care_ledger': [files('care_ledger.py'), []],
  'issued_advices': [files('issued_advices.py'), []],
}
