// QR codes in tests: read by zbarimg, or passed from one page to another as a picture.
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export function qrPicture(page) {
  return page.locator("svg.qr").first().screenshot({ caret: "initial" });
}

export function readPicture(png) {
  const path = join(tmpdir(), "qr.png");
  writeFileSync(path, png);
  const options = ["--quiet", "--nodbus", "--raw", "--oneshot", "-Sdisable", "-Sqrcode.enable"];
  return execFileSync("zbarimg", [...options, "-Sbinary", path], { encoding: "utf8" });
}

export async function readQr(page) {
  return readPicture(await qrPicture(page));
}

/** `from` is a page that shows a code, or a PNG. */
export async function scanImage(page, from) {
  const buffer = Buffer.isBuffer(from) ? from : await qrPicture(from);
  const file = { name: "code.png", mimeType: "image/png", buffer };
  await page.locator(".scanner input[type=file]").setInputFiles(file);
}
