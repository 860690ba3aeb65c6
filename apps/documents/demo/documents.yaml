name: actes.lac
title: Actes de Saint-Lac
effective: 2026-01-01
zone: Europe/Paris
# `office` and `back_weeks` matter only for care agreements.
parties: {council: conseil.lac, court: tribunal.lac, office: conseil.lac}
terms: {back_weeks: 8}
uses: {registry.mandates: mandats.lac}
