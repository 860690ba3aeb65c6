/** How a household's bills are paid, all together. */
import type { SchemaReply } from "concordat/proto/contracts";
import { DuesPanel } from "../dues/panel";
import { href } from "../shell/address";
import { Card } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { t } from "../shell/words";
import { energyDues } from "./dues";
import { nameOf } from "./shapes";

/** `isBrief` links to the bank details instead of showing them. */
export function DuesCard(props: { schema: SchemaReply; title?: string; isBrief?: boolean }) {
  const { schema, title, isBrief } = props;
  const load = useLive(() => energyDues(schema), [nameOf(schema)]);
  return (
    <Card title={title}>
      <Loaded load={load}>{(dues) => dues && <DuesPanel {...{ dues, isBrief }} />}</Loaded>
      {isBrief && (
        <a href={href("my", "bills")}>
          {t(load.value?.transfer ? "my.how_to_pay" : "my.see_bills")}
        </a>
      )}
    </Card>
  );
}
