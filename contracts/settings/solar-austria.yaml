# An Austrian renewable energy community, for `concordat contract new solar`.
# Prices and deadlines are examples: take yours from your statutes.
name: solar.sonnental
title: Energiegemeinschaft Sonnental
effective: 2026-01-01
zone: Europe/Vienna
parties:
  organiser: sonnental.office
  grid: sonnental.office  # the manager downloads the readings and signs them herself
  supplier: sonnental.supplier
  tax_office: sonnental.tax
terms:
  vat: 20 pct  # the standard rate; ask your tax adviser whether an exemption applies
  member_fee: 0.01 EUR/kWh
  surplus_price: 0.07 EUR/kWh
