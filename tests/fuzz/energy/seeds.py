#!/usr/bin/env python3
"""seeds.py prices|key_layout FOLDER: writes a first corpus, and a dictionary beside it."""
import sys
from pathlib import Path

LAYOUTS = Path(__file__).parents[3] / "apps/energy/keys/layouts"
HOURS = range(1, 25)
SEEDS = {
    "prices": [
        "0Grille;Plage;Prix (ct/kWh);De;À;Jours;Mois;Dates;Valable du\n"
        "a;HC;9;22h;06:00;lun-ven;nov à mars;;2027-01\na;HP;15\n"
        "a;R;70;;;;;27/03/2027 - 2027-03-28\n",
        '0MTU (CET/CEST),Price [EUR/MWh]\n'
        '"31/10/2027 02:00:00 (CEST) - 31/10/2027 02:00 (CET)",-1\n',
        "0time;price\n" + "".join(f"2027-10-31 {h:02}:00;{h}\n" for h in sorted([2, *HOURS])),
        "0Datum;von;bis;Preis\n28.03.2027;01:45;03:00;1,5\n28.03.2027;03:00;03:15;2\n",
        "1MARGINALPDBC;\n" + "".join(f"2027;03;29;{h};1;2;\n" for h in HOURS) + "*\n",
        "0Delivery day," + ",".join(f"Hour {h}" for h in HOURS) + "\n29/03/2027" + ",1" * 24,
        "0producer,buyer,price,schedule,markup,cap,since\n0990.0,17,0.1\n8,a.b,,x,-1,2,2027-01\n",
    ],
    "key_layout": [path.read_text() for path in sorted(LAYOUTS.iterdir())],
}
WORDS = ["{producer}", "{offset}", "{meter}", "stamped: end", " - ", "24:00", "+02:00", "(UTC)",
         "EUR/MWh", "valid until", "Sequence"]

for number, seed in enumerate(SEEDS[sys.argv[1]]):
    Path(sys.argv[2], str(number)).write_text(seed, "utf-8")
Path(sys.argv[2] + ".dict").write_text("".join(f'"{word}"\n' for word in WORDS))
