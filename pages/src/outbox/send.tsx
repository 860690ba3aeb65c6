/** A button that signs one event as the visitor, for screens that compute their own arguments. */
import type { ComponentChildren } from "preact";
import { visit } from "../shell/visit";
import { Confirm, useConfirmation } from "./confirm";
import { subjectOf } from "./subject";

export function Send(props: {
  contract: string;
  event: string;
  label: string;
  /** Throws UserError if something is missing. */
  validate?(): void;
  args(): Promise<Record<string, unknown>>;
  /** Runs before the signed request is sent. */
  onSigned?(request: Uint8Array): Promise<void>;
  onAccepted(): void;
  /** Further buttons. */
  children?: ComponentChildren;
}) {
  const { contract, event } = props;
  const confirmation = useConfirmation({
    subject: subjectOf(props, {}),
    validate: props.validate,
    async sign(notAfter) {
      const request = await visit().ledger.prepare(contract, event, await props.args(), {
        notAfter,
      });
      await props.onSigned?.(request.bytes);
      return request;
    },
    onDone: ({ accepted }) => accepted && props.onAccepted(),
  });
  return (
    <Confirm of={confirmation} label={props.label}>
      {props.children}
    </Confirm>
  );
}
