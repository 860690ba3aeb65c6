name: rijnstad.machtigingen
title: Machtigingen Rijnstad
effective: 2024-01-01
zone: Europe/Amsterdam
parties: {council: rijnstad.gemeente, court: rijnstad.rechtbank}
terms: {longest_years: 18}
