"""Stands in for the community's bank, which Concordat never connects to."""
from decimal import Decimal
from pathlib import Path
from xml.etree import ElementTree

STATEMENT = """<?xml version="1.0" encoding="UTF-8"?>
<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.02"><BkToCstmrStmt>
  <GrpHdr><MsgId>DEMO-{day}</MsgId><CreDtTm>{day}T20:00:00Z</CreDtTm></GrpHdr>
  <Stmt>
    <Id>DEMO-{day}</Id><CreDtTm>{day}T20:00:00Z</CreDtTm>
    <Acct><Id><IBAN>{iban}</IBAN></Id><Ccy>EUR</Ccy></Acct>
    <Bal><Tp><CdOrPrtry><Cd>OPBD</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">0.00</Amt>
      <CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>{day}</Dt></Dt></Bal>
    <Bal><Tp><CdOrPrtry><Cd>CLBD</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">{total}</Amt>
      <CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>{day}</Dt></Dt></Bal>
{entries}  </Stmt>
</BkToCstmrStmt></Document>
"""
ENTRY = """\
    <Ntry>
      <Amt Ccy="EUR">{total}</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts>
      <BookgDt><Dt>{day}</Dt></BookgDt><ValDt><Dt>{day}</Dt></ValDt>
      <AcctSvcrRef>DEMO-{batch}</AcctSvcrRef>
      <BkTxCd><Domn><Cd>PMNT</Cd><Fmly><Cd>IDDT</Cd><SubFmlyCd>ESDD</SubFmlyCd></Fmly></Domn>
      </BkTxCd>
      <NtryDtls><Btch><PmtInfId>{batch}</PmtInfId><NbOfTxs>{count}</NbOfTxs></Btch></NtryDtls>
    </Ntry>
"""
FIELDS = {"batch": "{*}PmtInfId", "count": "{*}NbOfTxs", "total": "{*}CtrlSum",
          "day": "{*}ReqdColltnDt", "iban": "{*}CdtrAcct/{*}Id/{*}IBAN"}


def statement_for(debit_files: list[Path]) -> str:
    """The camt.053 statement of a new account, on the day when all these debits are paid."""
    batches = [{name: batch.findtext(path, "") for name, path in FIELDS.items()}
               for file in debit_files for batch in ElementTree.parse(file).findall(".//{*}PmtInf")]
    [(day, iban)] = {(batch["day"], batch["iban"]) for batch in batches}
    return STATEMENT.format(day=day, iban=iban,
                            total=sum(Decimal(batch["total"]) for batch in batches),
                            entries="".join(ENTRY.format(**batch) for batch in batches))
