/** A QR code as SVG. It is black on white in every theme, because many scanners need that. */
import "./qr.css";
import { useMemo } from "preact/hooks";
import { encode } from "uqr";

/** The quiet zone of ISO/IEC 18004, in modules. */
const BORDER = 4;
/** Per module, in a saved picture. */
const PIXELS = 10;

function outline(text: string): { size: number; path: string } {
  const { size, data } = encode(text, { ecc: "M", border: BORDER });
  const modules = data.flatMap((row, y) =>
    row.map((dark, x) => (dark ? `M${x} ${y}h1v1h-1z` : "")),
  );
  return { size, path: modules.join("") };
}

/** Antialiased on purpose: snapping to pixels makes modules uneven, and dense codes unreadable. */
export function QrCode({ text, label }: { text: string; label: string }) {
  const { size, path } = useMemo(() => outline(text), [text]);
  return (
    <svg class="qr" role="img" aria-label={label} viewBox={`0 0 ${size} ${size}`}>
      <rect width={size} height={size} fill="#fff" />
      <path d={path} fill="#000" />
    </svg>
  );
}

/** The same code as a PNG file. */
export async function qrPicture(text: string): Promise<Uint8Array> {
  const { size, path } = outline(text);
  const canvas = new OffscreenCanvas(size * PIXELS, size * PIXELS);
  const context = canvas.getContext("2d");
  if (context === null) throw new Error("this browser cannot draw");
  context.scale(PIXELS, PIXELS);
  context.fillStyle = "#fff";
  context.fillRect(0, 0, size, size);
  context.fillStyle = "#000";
  context.fill(new Path2D(path));
  return new Uint8Array(await (await canvas.convertToBlob()).arrayBuffer());
}
