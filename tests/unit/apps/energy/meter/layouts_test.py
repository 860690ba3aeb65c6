#!/usr/bin/env python3
"""Operators' layouts and column mappings, through `concordat community import readings --print`."""
import json
import shlex
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

CONCORDAT = Path(sys.argv.pop(1)).resolve()
AT, PRM = "AT0099990000000000000000000000071", "09900000000007"
R63 = ("Identifiant PRM;Date de début;Date de fin;Grandeur physique;Grandeur métier;Unité;"
       "Horodate;Valeur;Pas\n")
UNKNOWN = "Raport;listopad\nLp;Czas;A+;A-\n1;04.11.2025 10:15;0,5;0\n2;04.11.2025 10:30;0,25;0,1\n"
ANSWERS = "--unit kWh --stamped end --meter-id c01"


def usual(point):
    return [f"2025-11-04T09:00:00Z,{point},500.000", f"2025-11-04T09:15:00Z,{point},250.000"]


def r63(time, value, kind="PA;CONS;W", step="PT15M"):
    return f"{PRM};2025-01-01 00:00:00;2026-01-01 00:00:00;{kind};{time}:00;{value};{step}\n"


def record(series):
    return f"<ConsumptionRecord><MeteringPoint>{AT}</MeteringPoint>" + "".join(
        f'<EnergyData MeterCode="1-1:{code}" UOM="KWH">' + "".join(
            f"<EP><DTF>2025-11-04T10:{15 * i:02}:00+01:00</DTF><BQ>{value}</BQ>"
            f"<DTT>2025-11-04T10:{15 * i + 15}:00+01:00</DTT></EP>"
            for i, value in enumerate(values)) + "</EnergyData>"
        for code, values in series.items()) + "</ConsumptionRecord>"


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def show(self, text, options, code):
        (self.folder / "in.csv").write_text(text, "utf-8")
        done = subprocess.run(
            [CONCORDAT, "community", "import", "readings", "in.csv",
             "--print", *shlex.split(options)],
            cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stderr)
        return done

    def reads(self, text, expected, options=""):
        self.assertEqual(self.show(text, options, 0).stdout.split()[1:], expected)

    def refuses(self, text, cause, options=""):
        self.assertIn(cause, self.show(text, options, 2).stderr)


def table(heading, first="0,5", second="0,25"):
    return f"{heading}\n2025-11-04T09:00:00Z;{first}\n2025-11-04T09:15:00Z;{second}\n"


class Units(Case):
    def test_headings(self):
        for heading in ("UsageKwh", "Kilowattstunden", "in 1000 Wh"):
            self.reads(table(f"Start;{heading}"), usual("c01"),
                       "--meter-id c01 --column time=Start --column value=2")
        for heading in ("Verbrauch (kWh x 100)", "Verbrauch (Mcal)", "Verbrauch (kWh)\n;GWh"):
            self.show(table(f"Start;{heading}"), "--meter-id c01 --unit kWh", 2)

    def test_contradictions(self):
        for text in (table("Start;c01 (kWh)\n;Wh"), table("in Tausend\nStart;c01 (kWh)"),
                     table("Werte in kWh\nts;c01", 500, 250),
                     table("ts;c01", 500, 250) + "Alle Werte in kWh\n",
                     table("Start;c01 (kWh);Einheit", "1;GWh", "1;GWh"),
                     table("Start;c01 (kWh);Jm", "1;Wh", "1;Wh")):
            with self.subTest(text):
                self.refuses(text, "unit or scale")
        self.reads(table("Anlage 30 kW\nts;c01", 500, 250), usual("c01"))

    def test_cells(self):
        for heading in ("Start;c01", "ts;c01", "Start;c01 (kWh)"):
            self.reads(table(heading, "0,5 kWh", "0,25\u00a0kWh"), usual("c01"))
        partly = table("Start;c01", "0,5kWh")
        self.refuses(partly, "--unit kWh")
        self.reads(partly, usual("c01"), "--unit kWh")
        self.refuses(partly, "unit or scale", "--unit Wh")
        for cell in ("250 Wh", "1 mWh", "1 kvarh", "1 m³", "1- kWh", "1 kWh/m²"):
            self.refuses(table("Start;c01", "0,5 kWh", cell), cell)

    def test_titles(self):
        self.reads(table("Readings October in kWh\nStart;c01"), usual("c01"))
        self.refuses(table("in kWh\nin Wh\nStart;c01"), "unit or scale")
        for title in ("Total in kWh;12", "Plant size in kW", "Price in ct/kWh", "Battery 10 kWh"):
            self.refuses(table(f"{title}\nStart;c01"), "unknown unit")

    def test_the_option_does_not_override_a_heading(self):
        self.assertIn("another unit", self.show(table("Start;c01 (Wh)"), "--unit kWh", 2).stderr)
        self.show(table("Start;c01 (kWh)"), "--unit kWh", 0)


class Layouts(Case):
    def test_eda_labels_and_units(self):
        text = table(f"MeteringPoint Id;{AT}\nEnergydirection;CONSUMPTION\n"
                     "Meter Code;Gesamtverbrauch lt. Messung [Wh]", 500, 250)
        self.reads(text, usual("c" + AT))
        self.refuses(text.replace("[Wh]", "[GJ]"), "unknown units")

    def test_eda_monthly_sums(self):
        self.refuses("Auswertungszeitraum von;01.07.2026\nZählpunktnummer;Energierichtung;Zeitraum;"
                     "Verbrauch, abrechnungsrelevante Energiemenge [kWh];Datenqualität\n"
                     f"{AT};VERBRAUCH;01.07.2026-31.07.2026;81,5;L1\n", "15-minute values")

    def test_a_gas_meter_in_kwh(self):
        text = (table("Start;Meter;Volume;Eenheid", "c01;0,5;kWh", "c01;0,25;kWh")
                + table("", "c02;1,1;kWh", "c02;1,1;kWh") + table("", "c02;0,1;m³", "c02;0,1;m³"))
        self.refuses(text, "cubic metres")
        self.reads(text, usual("c01"), "--leave-out c02")

    def test_an_estimate_without_a_heading(self):
        text = table("Start;c01 (kWh);;", "0,5;;", "0,25;rechnerisch ermittelt;")
        self.reads(text, usual("c01"))
        self.assertIn("1 readings were estimated", self.show(text, "", 0).stderr)
        self.refuses(text.replace("rechnerisch ermittelt", "7"), "more cells")

    def test_a_total_beside_its_tariffs(self):
        heading = "Start;Zählerstand Gesamt;Verbrauch Gesamt;Verbrauch HT;Verbrauch NT"
        for rows in (("7;0,5;;", "8;0,25;;"), ("7;0,5;0,4;0,1", ";;;0,25")):
            self.reads(table(heading, *rows), usual("c01"), "--meter-id c01 --unit kWh")

    def test_names_are_no_quantities(self):
        for heading, name in (("name", "Van de Water"), ("Kunde", "Wasser"), ("wie", "de Water")):
            self.reads(table(f"Start;c01 (kWh);{heading}", f"0,5;{name}", f"0,25;{name}"),
                       usual("c01"))
        self.reads(table("Autoconsommation\nStart;c01 (kWh)"), usual("c01"))
        self.refuses(table("Restnetzbezug\nStart;c01 (kWh)"), "only a part")

    def test_r63(self):
        text = R63 + r63("2025-11-04 10:15", 2000) + r63("2025-11-04 10:30", 1000)
        self.reads(text + r63("2025-11-04 10:15", 9, "PRI;CONS;VAr"), usual("c" + PRM))
        self.reads(text.replace("CONS", "PROD"), usual("p" + PRM))
        self.refuses(text.replace("PT15M", "PT20M"), "'PT20M'")

    def test_a_meter_number_with_decimals(self):
        for number in (PRM + ".0", PRM + ",0", PRM + ".00"):
            with self.subTest(number):
                self.reads(table(f"Start;Consommation {number} (kWh)"), usual("c" + PRM))
                self.reads(table("Start;PRM;Consommation (kWh)", f"{number};0,5", f"{PRM};0,25"),
                           usual("c" + PRM))
                (self.folder / "points.csv").write_text(f"{number};c07\n")
                self.reads(table(f"Start;{PRM} (kWh)"), usual("c07"), "--points points.csv")

    def test_other_decimals_are_another_meter(self):
        self.reads(table("Start;Meter;Import (kWh)", f"{PRM}.1;0,5", f"{PRM}.1;0,25"),
                   usual(f"c{PRM}.1"))

    def test_two_spellings_cannot_be_two_points(self):
        (self.folder / "points.csv").write_text(f"{PRM};c07\n{PRM}.0;c08\n")
        self.refuses(table(f"Start;{PRM} (kWh)"), "there twice", "--points points.csv")

    def test_a_prm_without_its_leading_zero(self):
        text = R63 + r63("2025-11-04 10:15", 2000) + r63("2025-11-04 10:30", 1000)
        self.refuses(text.replace(PRM, PRM[1:] + ".0"), "14 digits")
        for in_file, in_list in (PRM[1:], PRM), (PRM, PRM[1:] + ".0"):
            (self.folder / "points.csv").write_text(f"{in_list};c07\n")
            self.reads(text.replace(PRM, in_file), usual("c07"), "--points points.csv")

    def test_r63_repeated_hour(self):
        ends = ["01:30", "02:00", "02:30", "02:00", "02:30", "03:00"]
        starts = ["25T23:00", "25T23:30", "26T00:00", "26T00:30", "26T01:00", "26T01:30"]
        self.reads(R63 + "".join(r63(f"2025-10-26 {t}", 200 + 2 * i, step="PT30M")
                                 for i, t in enumerate(ends)),
                   [f"2025-10-{t}:00Z,c{PRM},{100 + i}.000" for i, t in enumerate(starts)])

    def test_enedis_portal(self):
        text = (f"PRM :;{PRM}\nType de comptage :;Production horaire\nDébut;Fin;Valeur (en kW)\n"
                "04/11/2025 10:00;04/11/2025 10:15;2\n04/11/2025 10:15;04/11/2025 10:30;1\n"
                "04/11/2025 10:30;04/11/2025 10:45;NA\n")
        self.reads(text, usual("p" + PRM))
        self.reads(text.replace("é", "e\u0301"), usual("p" + PRM))
        self.refuses(text.replace("Production horaire", "Puissance maximale"), "no load curve")

    def test_free_label(self):
        text = (f"Datum;Zeit von;Zeit bis;Export 12345678 W - {AT} (77) - Verbrauch [kWh]\n"
                "04.11.2025;23:45:00;00:00:00;0,5\n")
        self.reads(text, [f"2025-11-04T22:45:00Z,c{AT},500.000"])
        self.show(text.replace("Verbrauch", "Restverbrauch"), "", 2)
        self.show(text.replace("Export 12345678 W", "Gas"), "", 2)

    def test_daily_totals_beside_the_readings(self):
        text = (f"{AT};;;{AT}\nkWh;;;kWh\nvon;bis;Bezug;von;bis;Bezug\n"
                "4.11.2025 10:00;4.11.2025 10:14:59;0,5;4.11.2025 00:00;4.11.2025 23:59:59;0,75\n"
                "4.11.2025 10:15;4.11.2025 10:29:59;0,25;;;\n")
        self.reads(text, usual("c" + AT))
        self.refuses(text.replace("23:59:59", "00:14:59"), "side by side")
        self.refuses(text.replace("71\n", "72\n"), "--meter-id")

    def test_eda_record(self):
        good, other = [0.5, 0.25], [0.1, 0.2]
        self.reads(record({"2.9.0 P.01": good}), usual("p" + AT))
        self.reads(record({"2.9.0 P.01": other, "2.9.0 G.01": good}), usual("p" + AT))
        self.reads(record({"1.9.0 P.01": other, "1.9.0 G.01": [1, 0.25], "1.9.0 G.01T": [0.5],
                           "2.9.0 G.02": other, "2.9.0 G.03": other}), usual("c" + AT))
        text = record({"1.9.0 P.01": good})
        self.refuses(text.replace("KWH", "M3"), "'M3'")
        self.refuses(text.replace("+01:00", ""), "UTC offsets")
        self.refuses(text[:-9], "cut off")


class Mappings(Case):
    def save(self):
        self.reads(UNKNOWN, usual("c01"), ANSWERS + " --save-mapping m.yaml")

    def test_a_proposal_needs_confirmation(self):
        self.assertEqual(json.loads(self.show(UNKNOWN, ANSWERS + " --json", 2).stdout), {
            "mapping": {"headings": ["Lp", "Czas", "A+", "A-"], "confirmed": False,
                        "columns": {"time": "Czas", "value": "A+"}}})

    def test_odd_headings_survive_the_shell_and_the_file(self):
        text = UNKNOWN.replace("A+", "l'ilość: $(x) # \\")
        proposed = self.show(text, "", 2).stderr.split("proposed mapping:")[1].splitlines()[0]
        self.reads(text, usual("c01"), ANSWERS + proposed + " --save-mapping m.yaml")
        self.reads(text, usual("c01"), "--mapping m.yaml")

    def test_next_month_needs_no_answers(self):
        self.save()
        text = "A-\ta+\tCZAS\n0\t0.5\t2025-11-04 10:15\n0\t0.25\t2025-11-04 10:30\n"
        self.reads(text, usual("c01"), "--mapping m.yaml")
        self.reads(text, usual("c02"), "--mapping m.yaml --meter-id c02")

    def test_answers_do_not_apply_to_another_layout(self):
        self.save()
        self.refuses("Start;c01 (Wh)\n2025-11-04 10:00;5\n2025-11-04 10:15;6\n", "another layout",
                     "--mapping m.yaml")
        self.refuses(UNKNOWN.replace("A+", "B"), "does not match", "--mapping m.yaml")

    def test_long_wide_and_headless_tables(self):
        rows = "c01;2025-11-04;10:00;10:15;0,5;kWh\nc01;2025-11-04;10:15;10:30;250;Wh\n"
        wide = "Od;Do;c01 (Wh)\n2025-11-04 10:00;10:15;500\n2025-11-04 10:15;10:30;250\n"
        for text in ("Licznik;Dzień;Od;Do;Ile;Jm\n" + rows, rows, wide):
            self.reads(text, usual("c01"), "--stamped start --save-mapping m.yaml")
            self.reads(text, usual("c01"), "--mapping m.yaml")

    def test_repeated_headings_need_numbers(self):
        text = UNKNOWN.replace("A-", "A+")
        self.refuses(text, "occurs twice", ANSWERS + " --column time=Czas --column value=A+")
        self.reads(text, usual("c01"), ANSWERS + " --column time=2 --column value=3")

    def test_a_subtotal_is_no_heading(self):
        self.reads(UNKNOWN.replace("\n2;", "\nTotal;;0,5;0\n2;"), usual("c01"),
                   ANSWERS + " --column time=2 --column value=3")

    def test_only_a_certain_column_is_proposed(self):
        options = "--unit kWh --stamped start --meter-id c01 --save-mapping m.yaml"
        for heading in ("Od;SpotPrice;Ile", "Od;Cena;IleKwh", "Od;Cena EUR/kWh;Ile"):
            self.reads(table(heading, "0,09;0,5", "0,08;0,25"), usual("c01"), options)
        self.refuses(table("Od;Cena;Ile", "0,09;0,5", "0,08;0,25"), "--column value=", options)

    def test_mistakes(self):
        self.refuses(UNKNOWN, "FIELD=HEADING", "--column when=Czas")
        self.refuses(UNKNOWN, "no time column", "--column value=A+")
        self.refuses(UNKNOWN, "no column of readings", "--column time=Czas")
        self.refuses(UNKNOWN, "not a mapping", ANSWERS + " --save-mapping in.csv")
        self.refuses(UNKNOWN.replace("A+", "Restverbrauch"), "only a part",
                     ANSWERS + " --column time=2 --column value=3")
        (self.folder / "m.yaml").write_text("unit: kWh\nwithout: c02\n")
        self.refuses(UNKNOWN, "m.yaml:2: unknown key", "--mapping m.yaml")


if __name__ == "__main__":
    unittest.main()
