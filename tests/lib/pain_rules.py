"""What a bank checks in an order: pain.008.001.02 and .08, pain.001.001.03 and .09.

A table of the elements in their order, as ISO's schemas have them and as far as SEPA lets a
customer use them (docs/reference/bank.md has the sources), and the rules that no schema can state.
It shares nothing with the product's writer.
"""
import datetime
import decimal
import re
import xml.etree.ElementTree as ET

NAMESPACE = "urn:iso:std:iso:20022:tech:xsd:"
SIGN = r"[A-Za-z0-9/?:().,'+ -]"
DATE = r"\d{4}-\d\d-\d\d"
# Elements with a text: its pattern.
TEXTS = {
    "ref": rf"(?!/)(?!.*//){SIGN}{{1,35}}(?<!/)",
    "16": SIGN + "{1,16}", "35": SIGN + "{1,35}", "70": SIGN + "{1,70}", "140": SIGN + "{1,140}",
    "amount": r"(?!0\.00$)(0|[1-9]\d{0,8})\.\d\d", "sum": r"(0|[1-9]\d{0,11})\.\d\d",
    "count": r"[1-9]\d{0,5}", "truth": "true|false", "date": DATE,
    "time": DATE + r"T\d\d:\d\d:\d\d(\.\d{1,3})?(Z|[+-]\d\d:\d\d)",
    "iban": r"[A-Z]{2}\d\d[A-Z0-9]{1,30}", "country": "[A-Z]{2}",
    "bic": "[A-Z]{6}[A-Z2-9][A-NP-Z0-9]([A-Z0-9]{3})?",
    "creditor": r"[A-Z]{2}\d\d[A-Z0-9]{4,31}", "sequence": "FRST|RCUR|FNAL|OOFF",
    **{word: word for word in ("SEPA", "CORE", "SLEV", "DD", "TRF", "NOTPROVIDED", "SMNDA")},
}
# Elements with others in them: NAME:TYPE in order; ? optional, + repeated, a|b one of both.
COMMON = {
    "header": "MsgId:ref CreDtTm:time NbOfTxs:count CtrlSum:sum InitgPty:name",
    "name": "Nm:70", "party": "Nm:70 PstlAdr?:address",
    "account": "Id:account_id", "account_id": "IBAN:iban", "agent": "FinInstnId:institution",
    "unknown": "Id:NOTPROVIDED", "level": "Cd:SEPA", "instrument": "Cd:CORE",
    "ids": "InstrId?:ref EndToEndId:ref", "text": "Ustrd:140",
    "debits": "GrpHdr:header PmtInf+:debit_batch",
    "debit_batch": "PmtInfId:ref PmtMtd:DD BtchBookg?:truth NbOfTxs:count CtrlSum:sum "
                   "PmtTpInf:debit_kind ReqdColltnDt:date Cdtr:name CdtrAcct:account "
                   "CdtrAgt:agent UltmtCdtr?:name ChrgBr?:SLEV CdtrSchmeId:scheme "
                   "DrctDbtTxInf+:debit",
    "debit_kind": "SvcLvl:level LclInstrm:instrument SeqTp:sequence",
    "scheme": "Id:scheme_id", "scheme_id": "PrvtId:private", "private": "Othr:other",
    "other": "Id:creditor SchmeNm:scheme_name", "scheme_name": "Prtry:SEPA",
    "debit": "PmtId:ids InstdAmt:amount DrctDbtTx:mandated UltmtCdtr?:name DbtrAgt:agent "
             "Dbtr:party DbtrAcct:account UltmtDbtr?:name RmtInf?:text",
    "mandated": "MndtRltdInf:mandate",
    "mandate": "MndtId:ref DtOfSgntr:date AmdmntInd?:truth AmdmntInfDtls?:amendment",
    "amendment": "OrgnlCdtrSchmeId?:old_creditor OrgnlDbtrAcct?:old_account",
    "old_creditor": "Nm?:70 Id?:scheme_id",
    "old_account": "Id:old_id", "old_id": "Othr:moved", "moved": "Id:SMNDA",
    "transfers": "GrpHdr:header PmtInf+:transfer_batch",
    "transfer_batch": "PmtInfId:ref PmtMtd:TRF BtchBookg?:truth NbOfTxs:count CtrlSum:sum "
                      "PmtTpInf:transfer_kind ReqdExctnDt:execution Dbtr:party DbtrAcct:account "
                      "DbtrAgt:agent UltmtDbtr?:name ChrgBr?:SLEV CdtTrfTxInf+:transfer",
    "transfer_kind": "SvcLvl:level", "instructed": "InstdAmt:amount",
    "transfer": "PmtId:ids Amt:instructed UltmtDbtr?:name CdtrAgt?:known_agent Cdtr:party "
                "CdtrAcct:account UltmtCdtr?:name RmtInf?:text",
    "known_agent": "FinInstnId:known",
}
OF_2009 = {"institution": "BIC:bic|Othr:unknown", "known": "BIC:bic", "execution": "date",
           "address": "Ctry:country AdrLine?:70 AdrLine?:70"}
OF_2019 = {"institution": "BICFI:bic|Othr:unknown", "known": "BICFI:bic", "execution": "Dt:date",
           "address": "StrtNm?:70 BldgNb?:16 PstCd?:16 TwnNm:35 Ctry:country"}
MESSAGES = {
    "pain.008.001.02": {**COMMON, **OF_2009, "document": "CstmrDrctDbtInitn:debits"},
    "pain.008.001.08": {**COMMON, **OF_2019, "document": "CstmrDrctDbtInitn:debits"},
    "pain.001.001.03": {**COMMON, **OF_2009, "document": "CstmrCdtTrfInitn:transfers"},
    "pain.001.001.09": {**COMMON, **OF_2019, "document": "CstmrCdtTrfInitn:transfers"},
}
OUTSIDE_EEA = "AD AL CH GB GI MC MD ME MK RS SM VA".split()


class Refused(Exception):
    """What a bank would answer."""


def need(fact: object, text: str) -> None:
    if not fact:
        raise Refused(text)


def remainder(text: str) -> int:
    return int("".join(str(int(c, 36)) for c in text)) % 97


def easter(year: int) -> datetime.date:
    """By the epact, as the calendar's reform has it."""
    golden, century = year % 19 + 1, year // 100 + 1
    epact = (11 * golden + 20 + (8 * century + 5) // 25 - 5 - (3 * century // 4 - 12)) % 30
    epact += epact == 24 or (epact == 25 and golden > 11)
    full = datetime.date(year, 3, 1) + datetime.timedelta((44 if epact < 24 else 74) - epact - 1)
    return full + datetime.timedelta(7 - full.isoweekday() % 7)


def is_business_day(day: datetime.date) -> bool:
    return (day.weekday() < 5 and (day - easter(day.year)).days not in (-2, 1)
            and (day.month, day.day) not in ((1, 1), (5, 1), (12, 25), (12, 26)))


def check_element(element: ET.Element, kind: str, table: dict[str, str]) -> None:
    kind = table[kind] if table.get(kind) in TEXTS else kind
    need(element.attrib == ({"Ccy": "EUR"} if kind == "amount" else {}),
         f"attributes of {element.tag}")
    children, text = list(element), element.text or ""
    if kind in TEXTS:
        need(not children and re.fullmatch(TEXTS[kind], text) and text == text.strip(),
             f"{element.tag}: '{text}'")
        need(kind != "iban" or remainder(text[4:] + text[:4]) == 1, "IBAN")
        need(kind != "creditor" or remainder(text[7:] + text[:4]) == 1, "creditor")
        return
    need(not "".join([text, *(c.tail or "" for c in children)]).strip(), f"text in {element.tag}")
    for rule in table[kind].split():
        choices = {name.rstrip("?+"): inner
                   for name, inner in (choice.split(":") for choice in rule.split("|"))}
        count = 0
        while children and children[0].tag in choices and (count == 0 or "+:" in rule):
            child = children.pop(0)
            check_element(child, choices[child.tag], table)
            count += 1
        need(count > 0 or "?:" in rule, f"{element.tag} lacks {rule}")
    need(not children, f"{element.tag} has {children and children[0].tag} out of place")


def check_totals(head: ET.Element, whole: ET.Element) -> None:
    amounts = [decimal.Decimal(a.text or "") for a in whole.iter("InstdAmt")]
    need(int(head.findtext("NbOfTxs", "")) == len(amounts), "NbOfTxs")
    need(decimal.Decimal(head.findtext("CtrlSum", "")) == sum(amounts), "CtrlSum")


def read(data: bytes) -> tuple[str, ET.Element]:
    """The name of the message and its element, without namespaces; or Refused."""
    need(data.startswith(b'<?xml version="1.0" encoding="UTF-8"?>'), "no declaration of UTF-8")
    root = ET.fromstring(data)
    name = root.tag[1:].removeprefix(NAMESPACE).removesuffix("}Document")
    need(name in MESSAGES, f"no such message: {root.tag}")
    for element in root.iter():
        need(element.tag.startswith(f"{{{NAMESPACE}{name}}}"), f"a foreign {element.tag}")
        element.tag = element.tag.partition("}")[2]
    check_element(root, "document", MESSAGES[name])
    message = root[0]
    check_totals(message[0], message)
    ids = [e.text for e in message.iter("EndToEndId")]
    need(len(set(ids)) == len(ids), "an EndToEndId twice")
    for batch in message.iter("PmtInf"):
        check_totals(batch, batch)
        due = next(e for e in batch if e.tag in ("ReqdColltnDt", "ReqdExctnDt"))
        day = datetime.date.fromisoformat("".join(due.itertext()).strip())
        need(is_business_day(day), f"TARGET is closed on {day}")
        for debit in batch.iter("DrctDbtTxInf"):
            signed = datetime.date.fromisoformat(debit.findtext(".//DtOfSgntr", ""))
            need(signed <= day, "a mandate of the future")
            need((debit.findtext(".//AmdmntInd") == "true")
                 == (debit.find(".//AmdmntInfDtls/*/*") is not None), "an empty amendment")
            need(debit.findtext("DbtrAcct/Id/IBAN", "")[:2] not in OUTSIDE_EEA
                 or debit.find("Dbtr/PstlAdr") is not None, "no address outside the EEA")
    return name, message
