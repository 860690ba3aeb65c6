# An Austrian renewable energy community, for `concordat contract new community`.
# Prices are examples: take yours from your statutes, and ask your tax adviser about VAT.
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
  shares: operator  # bill the allocation in the EDA reports
  energy_price: 0.12 EUR/kWh
  member_fee: 0.01 EUR/kWh
  monthly_fee: 1.00 EUR
  vat: 20 pct
  producer_vat: 0 pct  # others have a rate in the member list
  invoice_prefix: RE-
  credit_prefix: GS-
