#!/usr/bin/env python3
"""Where the fuzz targets of meter files begin: seeds.py TARGET FOLDER.

TARGET is workbook, documents, table or curve. FOLDER is given small files of each kind, and
FOLDER.dict the words that they are made of (for -dict=, which takes ASCII).
"""
import os
import re
import sys

SDAT = """<r:ValidatedMeteredData_16 xmlns:r="http://www.strom.ch"><r:InstanceDocument>
<r:DocumentType><r:ebIXCode>E66</r:ebIXCode></r:DocumentType><r:Creation>2025-11-04T18:30:00Z
</r:Creation><r:Status>9</r:Status></r:InstanceDocument><r:MeteringData><r:Interval>
<r:StartDateTime>2025-11-04T09:00:00Z</r:StartDateTime><r:EndDateTime>2025-11-04T09:30:00Z
</r:EndDateTime></r:Interval><r:Resolution><r:Resolution>15</r:Resolution><r:Unit>MIN</r:Unit>
</r:Resolution><r:ConsumptionMeteringPoint><r:VSENationalID>CH1</r:VSENationalID>
</r:ConsumptionMeteringPoint><r:Product><r:ID>8716867000030</r:ID><r:MeasureUnit>KWH</r:MeasureUnit>
</r:Product><r:Observation><r:Position><r:Sequence>1</r:Sequence></r:Position><r:Volume>0.2
</r:Volume><r:Condition>21</r:Condition></r:Observation></r:MeteringData>
</r:ValidatedMeteredData_16>"""
GREEN_BUTTON = """<feed xmlns:e="http://naesb.org/espi"><entry>
<link rel="self" href="/ReadingType/1"/>
<e:ReadingType><e:uom>72</e:uom><e:flowDirection>1</e:flowDirection><e:powerOfTenMultiplier>0
</e:powerOfTenMultiplier></e:ReadingType></entry><entry><link rel="self"
href="/UsagePoint/7/MeterReading/1"/><link rel="related" href="/ReadingType/1"/><e:MeterReading/>
</entry><entry><link rel="up" href="/UsagePoint/7/MeterReading/1/IntervalBlock"/><e:IntervalBlock>
<e:IntervalReading><e:timePeriod><e:duration>900</e:duration><e:start>1762246800</e:start>
</e:timePeriod><e:value>4</e:value></e:IntervalReading></e:IntervalBlock></entry></feed>"""
MSCONS = """UNA:+.? 'UNB+UNOC:3+1'UNH+1+MSCONS:D'BGM+7+X+9'NAD+DP'LOC+172+DE1'LIN+1'
PIA+5+1-1?:1.29.0:SRW'QTY+220:0.5:KWH'DTM+163:202511040900?+00:303'DTM+164:202511040915?+00:303'
QTY+67:1'DTM+163:202511041015:203'DTM+164:202511041030:203'UNT+9+1'UNZ+1+X'"""
SHEET = """<worksheet><sheetData><row r="1"><c r="A1" t="s"><v>0</v></c><c r="C1" t="inlineStr"><is>
<r><t>a</t></r><rPh><t>b</t></rPh></is></c></row><row><c><f>A1*4</f><v>1.5E-2</v></c><c t="b"><v>1
</v></c><c t="e"><v>#REF!</v></c><c t="str"><f>A1</f><v>_x000D_</v></c><c><f>1</f></c></row>
</sheetData></worksheet>"""
SHARED = """<sst><si><t>ts</t></si><si><r><t>c01 </t></r><r><t>(kWh)</t></r></si></sst>"""
BOOK = """<workbook><workbookPr date1904="1"/><sheets><sheet name="A" id="s"/></sheets>
</workbook>"""
STYLES = """<styleSheet><numFmts><numFmt numFmtId="164" formatCode='[$€-407]_-#,##0.0,"k"%;[h]'/>
</numFmts><cellXfs><xf numFmtId="164"/></cellXfs></styleSheet>"""
WIDE = """Datum;c01 [kWh];c02 [kWh]
01.07.2025 00:00;0,125;1,5
01.07.2025 00:15;0,25;
"""
LONG = """meter,start,end,value,unit
c01,2025-10-26T00:45:00Z,2025-10-26T01:00:00Z,125,Wh
c02,2025-10-26T00:45:00Z,2025-10-26T01:00:00Z,0.5,kWh
"""
DAYS = """Zählpunkt\tAT001
Datum\tvon\tbis\tVerbrauch (kWh)
30.03.2025\t01:45\t03:00\t0,1
30.03.2025\t03:00\t03:15\t1.250,5
"""
EDA_RECORD = """<ConsumptionRecord><MeteringPoint>AT1</MeteringPoint>""" + "".join(
    f"""<EnergyData MeterCode="1-1:{code}" UOM="KWH"><EP><DTF>2025-11-04T10:00:00+01:00</DTF>
<DTT>2025-11-04T10:15:00+01:00</DTT><MM>L2</MM><BQ>0.2</BQ></EP></EnergyData>"""
    for code in ("1.9.0 G.01T", "2.9.0 G.03", "2.9.0 P.01")) + "</ConsumptionRecord>"
R63 = """Identifiant PRM;Grandeur physique;Grandeur metier;Unite;Horodate;Valeur;Pas
09900000000007;PA;CONS;W;2025-11-04 10:30:00;400;PT30M
"""
TWINS = """AT0099990000000000000000000000071
kWh
from;to;import;from;to;import
04.11.2025 00:00;04.11.2025 00:15;0,5;04.11.2025 00:00;05.11.2025 00:00;9
"""
UNKNOWN = """Licznik;Dzien;Od;Do;Ile;Jm
c01;2025-11-04;10:00;10:15;0,5;kWh
c01;2025-11-04;10:15;10:30;0,25;kWh
"""
SHORT_STEPS = R63.splitlines()[0] + "".join(
    f"\n09900000000007.0;PA;{amount};W;2025-11-04 10:{minute:02}:00;{watts};PT5M"
    for amount, watts in (("CONS", 400), ("AUTOCONS", 100), ("COMPLEMENT", 300))
    for minute in (5, 10, 15, 20))
EDC = """Datum;Cas od;Cas do;IN-859182499900000017-O;OUT-859182499900000017-O
04.11.2025;10:00;10:15;-0,5;-0,2
04.11.2025;10:15;10:30;;-0,1
"""
SHARES = """Start;c01 (kWh);c01 shared;p01 (kWh);p01 surplus
2025-11-04 10:00;0,5;0,25;1;0,75
2025-11-04 10:30;0,5;0,75;1;2
"""
SEEDS = {"documents": [SDAT, SDAT.replace("8716867000030", "2404050010123"), GREEN_BUTTON,
                       MSCONS, EDA_RECORD],
         "curve": ["125/0.5,,0/0,1000000000000/0.001", "1/1," * 104],
         "table": ["\0" + t for t in (WIDE, LONG, DAYS, MSCONS, EDA_RECORD, R63, TWINS, UNKNOWN,
                                      SHORT_STEPS, EDC, SHARES)],
         "workbook": ["\0" + SHEET, "\1" + SHARED, "\2" + BOOK, "\4" + STYLES]}


def main():
    target, folder = sys.argv[1:]
    words = set()
    for number, text in enumerate(SEEDS[target]):
        with open(os.path.join(folder, str(number)), "w", encoding="utf-8") as f:
            f.write(text)
        words.update(re.findall(r"</?[\w:]+|[\w.:/-]{2,}|\w+=", text, re.ASCII))
    with open(folder + ".dict", "w", encoding="utf-8") as f:
        f.writelines(f'"{word}"\n' for word in sorted(words))


if __name__ == "__main__":
    main()
