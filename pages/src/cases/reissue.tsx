/** Asks whose letter to issue again, after her details in the list have changed. */
import { useState } from "preact/hooks";
import { Searched } from "../forms/searched";
import { Field, Form } from "../shell/controls";
import { Notice } from "../shell/layout";
import { useLoad } from "../shell/load";
import { t, UserError } from "../shell/words";
import { personCodec } from "./people";

export function Reissue(props: {
  contract: string;
  onAnswer(options: Record<string, string>): void;
}) {
  const load = useLoad(() => personCodec(props.contract), []);
  const codec = load.value;
  const [value, onValue] = useState("");
  const field = { label: t("archive.recipient"), value, onValue };
  async function run(): Promise<void> {
    if (value === "") throw new UserError(t("directory.choose"));
    props.onAnswer({ reissue: "true", to: value });
  }
  return (
    <Form label={t("archive.reissue")} run={run}>
      <Notice tone="warn">{t("archive.outdated")}</Notice>
      {codec?.search ? (
        <Searched {...field} codec={codec} />
      ) : (
        load.state !== "loading" && <Field {...field} />
      )}
    </Form>
  );
}
