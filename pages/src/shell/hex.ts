/** Bytes as lowercase hexadecimal digits. */
export const hex = (bytes: Uint8Array = new Uint8Array()): string =>
  Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
