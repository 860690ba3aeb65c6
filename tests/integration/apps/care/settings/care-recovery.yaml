name: rijnstad.terugvordering
title: Terugvorderingen Rijnstad
effective: 2024-01-01
zone: Europe/Amsterdam
parties: {office: rijnstad.zorgkantoor, city: rijnstad.gemeente, payer: rijnstad.betaalkantoor}
uses:
  registry.mandates: rijnstad.machtigingen
  care.office: rijnstad.registers
  care.pgb: rijnstad.pgb  # a recovery then asks back at most what a claim was overpaid
