subdir('meter')
subdir('prices')
subdir('keys')
subdir('bill')
subdir('invoice')
energy_app_deps = [office_dep, meter_dep, prices_dep, invoice_dep, config_file_dep]
energy_app_dep = declare_dependency(
  link_with: static_library(
    'energy_app',
    files(
      'billing/bill_fetch.c', 'billing/bill_files.c', 'billing/bill_json.c',
      'billing/bill_invoices.c', 'billing/bill_options.c', 'billing/payments.c',
      'billing/bill_lines.c', 'billing/bill_source.c', 'billing/bill_wallets.c',
      'billing/invoice_archive.c', 'billing/seller_payment.c',
      'billing/doc_invoices.c', 'billing/own_days.c', 'billing/reading_issues.c',
      'billing/invoice_checks.c', 'billing/invoice_files.c', 'billing/seller.c',
      'billing/seller_bills.c', 'billing/seller_drafts.c', 'billing/seller_json.c',
      'billing/document_rows.c', 'billing/line_details.c', 'billing/stale_periods.c',
      'books/books.c', 'books/books_fetch.c', 'books/books_json.c', 'books/books_tables.c',
      'books/statement.c', 'cmd_community_report.c', 'readings_by_day.c',
      'cmd_invoice.c', 'cmd_community_close.c', 'cmd_community_new.c',
      'cmd_import.c', 'cmd_community_members.c', 'import/allocation.c', 'import/classify.c',
      'import/import.c', 'import/intake.c', 'import/intake_days.c', 'import/mapping_file.c',
      'import/member_list.c', 'import/member_points.c',
      'import/billed_months.c',
      'cmd_community_settle.c', 'import/settle.c', 'import/settle_causes.c',
      'cmd_community_meters.c',
      'cmd_community_keys.c', 'cmd_community_prices.c', 'import/meter_numbers.c',
      'import/pair_changes.c', 'import/point_table.c', 'import/price_report.c',
      'import/schedule_changes.c',
      'import/member_changes.c', 'import/member_prices.c', 'import/membership.c',
      'import/member_order.c',
      'import/member_trial.c', 'import/opening_balances.c', 'import/dated_values.c',
      'import/listed_prices.c', 'import/member_taxes.c', 'import/member_keys.c',
      'import/member_numbers.c',
      'import/meter_holders.c', 'import/missing.c', 'import/undivided.c',
      'import/meter_options.c', 'import/operator_shares.c', 'import/plan.c', 'import/roster.c',
      'import/settled.c', 'import/slots.c', 'import/summary.c',
      'import/recorded_days.c', 'import/by_day.c', 'import/day_event.c',
      'import/expected_shares.c', 'import/import_settling.c',
    ),
    key_sources,
    dependencies: energy_app_deps,
  ),
  dependencies: energy_app_deps,
)
