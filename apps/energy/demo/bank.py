"""Stands in for the community's bank, which Concordat never connects to."""
from datetime import date
from decimal import Decimal
from typing import NamedTuple
from xml.sax.saxutils import escape

STATEMENT = """<?xml version="1.0" encoding="UTF-8"?>
<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.02"><BkToCstmrStmt>
  <GrpHdr><MsgId>DEMO-{day}</MsgId><CreDtTm>{day}T00:00:00</CreDtTm></GrpHdr>
  <Stmt>
    <Id>DEMO-{day}</Id><CreDtTm>{day}T00:00:00</CreDtTm>
    <Acct><Id><IBAN>{iban}</IBAN></Id><Ccy>EUR</Ccy></Acct>
    <Bal><Tp><CdOrPrtry><Cd>OPBD</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">0.00</Amt>
      <CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>{day}</Dt></Dt></Bal>
    <Bal><Tp><CdOrPrtry><Cd>CLBD</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">{total:.2f}</Amt>
      <CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>{day}</Dt></Dt></Bal>
{entries}  </Stmt>
</BkToCstmrStmt></Document>
"""
ENTRY = """\
    <Ntry>
      <Amt Ccy="EUR">{amount:.2f}</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts>
      <BookgDt><Dt>{day}</Dt></BookgDt><ValDt><Dt>{day}</Dt></ValDt>
      <AcctSvcrRef>DEMO-{day}-{number}</AcctSvcrRef>
      <BkTxCd><Domn><Cd>PMNT</Cd><Fmly><Cd>RCDT</Cd><SubFmlyCd>ESCT</SubFmlyCd></Fmly></Domn>
      </BkTxCd>
      <NtryDtls><TxDtls>
        <RltdPties><Dbtr><Nm>{name}</Nm></Dbtr><DbtrAcct><Id><IBAN>{iban}</IBAN></Id></DbtrAcct>
        </RltdPties>
        <RmtInf><Ustrd>{text}</Ustrd></RmtInf>
      </TxDtls></NtryDtls>
    </Ntry>
"""


class Transfer(NamedTuple):
    name: str
    iban: str
    amount: Decimal
    text: str


def statement_for(iban: str, day: date, transfers: list[Transfer]) -> str:
    """The camt.053 statement of a new account that receives these transfers on one day."""
    entries = "".join(ENTRY.format(day=day, number=number, name=escape(one.name), iban=one.iban,
                                   amount=one.amount, text=escape(one.text))
                      for number, one in enumerate(transfers, 1))
    return STATEMENT.format(day=day, iban=iban, entries=entries,
                            total=sum(one.amount for one in transfers))
