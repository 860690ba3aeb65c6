name: marche.canal
title: Marché solaire du Canal
effective: 2026-01-01
zone: Europe/Paris
parties: {operator: canal.bureau, controller: canal.controle}
terms:
  lowest: 0.06 EUR/kWh
  highest: 0.22 EUR/kWh
  ration: pro_rata
  self_trade: net
  reading_days: 45
