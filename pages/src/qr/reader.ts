/** The entry point of qr-reader.js, which only visitors who scan a code download. */
export { default as jsQR } from "jsqr";
