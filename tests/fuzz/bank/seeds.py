#!/usr/bin/env python3
"""seeds.py camt|mt940|csv|pain002 FOLDER: statements or reports in each style, and their words."""
import datetime
import importlib
import os
import re
import sys
import zipfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../lib"))
play_bank = importlib.import_module("play_bank")

ANN = "DE89370400440532013000"
OWN = "FR1420041010050500013M02606"
REASON = "<StsRsnInf><Rsn><Cd>{}</Cd></Rsn><AddtlInf>text</AddtlInf></StsRsnInf>"
LINE = ("<TxInfAndSts><OrgnlEndToEndId>DD1-{0}</OrgnlEndToEndId><TxSts>{1}</TxSts>{2}<OrgnlTxRef>"
        '<Amt><InstdAmt Ccy="EUR">{0}.00</InstdAmt></Amt><Cdtr><Pty><Nm>A</Nm></Pty></Cdtr>'
        "</OrgnlTxRef></TxInfAndSts>")
TOTALS = "<OrgnlNbOfTxs>2</OrgnlNbOfTxs><OrgnlCtrlSum>3.00</OrgnlCtrlSum>"
TALLY = "<NbOfTxsPerSts><DtldNbOfTxs>1</DtldNbOfTxs><DtldSts>RJCT</DtldSts></NbOfTxsPerSts>"
TEXTS = {
    "camt": [  # a payment as the directory stores it
        f'{{"no": 1, "cents": -130, "charges": 30, "iban": "{ANN}", "text": "a b", "appended": 2, '
        '"returned": true}'],
    "pain002": [
        f"<Document><CstmrPmtStsRpt><OrgnlGrpInfAndSts><OrgnlMsgId>DD1</OrgnlMsgId>{group}"
        f"</OrgnlGrpInfAndSts><OrgnlPmtInfAndSts><OrgnlPmtInfId>DD1</OrgnlPmtInfId>{batch}"
        "</OrgnlPmtInfAndSts></CstmrPmtStsRpt></Document>"
        for group, batch in (
            (f"<GrpSts>PART</GrpSts>{TALLY}",
             LINE.format(1, "RJCT", REASON.format("AC04")) + LINE.format(2, "ACCP", "")),
            (f"{TOTALS}<GrpSts>RJCT</GrpSts>{REASON.format('DU01')}", ""),
            ("<GrpSts>ACTC</GrpSts>",
             f"{TOTALS}<PmtInfSts>RJCT</PmtInfSts>{REASON.format('FF01')}"),
            ("<GrpSts>RVCM</GrpSts>", LINE.format(1, "RVMC", "") + LINE.format(2, "PDNG", "")))],
    "mt940": [
        f":20:S\n:25:{OWN}\n:60F:C260817EUR0,\n:61:2608170817CR3,00NTRFNONREF//REF00001\n"
        f":86:{details}\n:62M:C260817EUR3,\n-\n:20:T\n:25:20041/0500013M026EUR\n"
        f":60M:C260817EUR{opening},\n:61:260817{entry}\n:86:/EREF/DD1-1/\n:62F:C260817EUR{end},\n"
        for details in (f"166?20SVWZ+c01\n?31{ANN}?32A", "192?20KREF+DD1", f"/CNTP/{ANN}//A/")
        for opening, entry, end in ((3, "RC1,NRTI", 2), (0, "C1,NDDT", 1), (0, "C3,NTRF", 3))],
    "csv": [
        f"Konto\nBuchungstag;Betrag;IBAN;Text;Saldo;Info;Auftragskonto;Umsatzart\n"
        f"17.08.26;1.250,00;{ANN};c01;1250;;{OWN}\n18.08.26;1-;;;1249;;;Entgelt\nSumme;1249\n",
        'date,debit,credit,text,status\n8/17/2026,,"1.00 EUR",EREF+DD1-1\n8/1/26,(2),,,pending\n',
        "Datum\tAf Bij\tBedrag (EUR)\tMunt\tBatch\n20260817\tBij\t3\tEUR\tDD1\n",
        "Buchungstag;Betrag;Verwendungszweck\n17.08.26;1,00;RF18 5390 0754 7034\n"],
}


def write_camt(folder: str) -> set[str]:
    day = datetime.date(2026, 8, 17)
    words = set()
    for style in play_bank.STYLES:
        bank = play_bank.Bank(OWN, style)
        debits = [play_bank.Payment(100 * n, ANN, "A", "c01", f"DD1-{n}", f"M-{n}") for n in (1, 2)]
        bank.book(day, "PMNT IDDT ESDD", debits, batch="DD1")
        bank.give_back(debits[0], day, fee=30)
        bank.receive(day, 5, ANN, "c01")
        with open(bank.write(os.path.join(folder, style)), encoding="utf-8") as f:
            words.update(re.findall(r"</?\w+>|[\w.-]{2,}", f.read(), re.ASCII))
    with zipfile.ZipFile(os.path.join(folder, "zip"), "w") as archive:
        archive.write(os.path.join(folder, "fr"), "a.xml")
    with open(os.path.join(folder, "notice"), "w", encoding="utf-8") as f:
        f.write(bank.document(2 * bank.statement(day, day)).replace("CstmrStmt", "CstmrDbtCdtStmt")
                .replace("Stmt>", "Ntfctn>").replace("Bal>", "X>"))
    return words


def main() -> None:
    kind, folder = sys.argv[1:3]
    words = write_camt(folder) if kind == "camt" else set()
    for number, text in enumerate(TEXTS.get(kind, [])):
        words.update(re.findall(r"[:/?]?\w+[:/+]?", text))
        with open(os.path.join(folder, str(number)), "w", encoding="utf-8") as f:
            f.write(text)
    with open(folder + ".dict", "w", encoding="utf-8") as f:
        f.writelines(f'"{word}"\n' for word in sorted(words))


if __name__ == "__main__":
    main()
