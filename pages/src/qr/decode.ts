/** Finds a QR code in a picture. Nothing leaves the browser. */

import { loadModule } from "../shell/modules";
import { t, UserError } from "../shell/words";

/** Longest sides to try, in pixels: photos read best when small, scans of a page when large. */
const SIDES = [1280, 640, 900, 1800, 2560, 3600];

async function decode(picture: CanvasImageSource, width: number, height: number, side: number) {
  const { jsQR } = await loadModule<typeof import("./reader")>("qr-reader.js");
  const scale = side / Math.max(width, height);
  const canvas = document.createElement("canvas");
  canvas.width = Math.ceil(width * scale);
  canvas.height = Math.ceil(height * scale);
  const context = canvas.getContext("2d", { willReadFrequently: true });
  if (context === null) return undefined;
  context.fillStyle = "#fff"; // transparent pixels would read as black
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.drawImage(picture, 0, 0, canvas.width, canvas.height);
  const { data } = context.getImageData(0, 0, canvas.width, canvas.height);
  return jsQR(data, canvas.width, canvas.height)?.data || undefined;
}

/** Each `attempt` takes another size: a dense code that fails at one often reads at the next. */
export async function decodeFrame(video: HTMLVideoElement, attempt: number) {
  const { videoWidth, videoHeight } = video;
  const side = 1280 - 80 * (attempt % 9);
  return videoWidth > 0 ? decode(video, videoWidth, videoHeight, side) : undefined;
}

export async function decodeFile(file: File): Promise<string> {
  const picture = await createImageBitmap(file).catch(() => {
    throw new UserError(t("qr.no_image", { name: file.name }));
  });
  try {
    for (const side of SIDES) {
      const text = await decode(picture, picture.width, picture.height, side);
      if (text !== undefined) return text;
    }
  } finally {
    picture.close();
  }
  throw new UserError(t("qr.not_found", { name: file.name }));
}
