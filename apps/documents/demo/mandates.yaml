# The document register looks up guardians here, so this contract is deployed first.
name: mandats.lac
title: Mandats de Saint-Lac
effective: 2026-01-01
zone: Europe/Paris
parties: {council: conseil.lac, court: tribunal.lac}
terms: {longest_years: 10}
