/** A QR code to print, or to keep as a picture on a phone. */
import type { ComponentChildren } from "preact";
import { QrCode, qrPicture } from "../qr/qr-code";
import { Action, save } from "../shell/controls";
import { Card } from "../shell/layout";
import { t } from "../shell/words";

export function Sheet(props: {
  text: string;
  title: string;
  name: string;
  children: ComponentChildren;
}) {
  const { text, title } = props;
  return (
    <Card>
      <QrCode text={text} label={title} />
      {props.children}
      <div class="buttons">
        <button type="button" class="primary" onClick={() => print()}>
          {t("card.print")}
        </button>
        <Action
          label={t("card.save")}
          run={async () => save(`${title} ${props.name}.png`, await qrPicture(text))}
        />
      </div>
    </Card>
  );
}
