# An invented community. The demo adds `effective`: the first month of the readings.
name: solar.roq
title: Soleil de Roquefort
zone: Europe/Paris
parties: {organiser: roq.office, grid: roq.office, supplier: roq.supplier, tax_office: roq.tax}
terms:
  energy_price: 0.14 EUR/kWh
  member_fee: 0.005 EUR/kWh
  vat: 20 pct
  smallest_debt: 0.01 EUR  # so that even the bills for one day of readings get reminders
  invoice_prefix: FA-
  credit_prefix: AF-
