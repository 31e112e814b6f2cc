// libsodium as WebAssembly, with the interface of sodium-native.
import wasm from "libsodium-wrappers";

await wasm.ready;

/** @type {Omit<typeof import("sodium-native"), "default">} */
const sodium = {
  randombytes_buf: (to) => to.set(wasm.randombytes_buf(to.length)),
  crypto_generichash: (to, message) =>
    to.set(wasm.crypto_generichash(to.length, message, null)),
  crypto_sign_seed_keypair(key, secret, seed) {
    const {publicKey, privateKey} = wasm.crypto_sign_seed_keypair(seed);
    key.set(publicKey);
    secret.set(privateKey);
  },
  crypto_sign_detached: (to, message, secret) =>
    to.set(wasm.crypto_sign_detached(message, secret)),
  crypto_sign_verify_detached: wasm.crypto_sign_verify_detached,
  crypto_sign_ed25519_pk_to_curve25519: (to, key) =>
    to.set(wasm.crypto_sign_ed25519_pk_to_curve25519(key)),
  crypto_sign_ed25519_sk_to_curve25519: (to, secret) =>
    to.set(wasm.crypto_sign_ed25519_sk_to_curve25519(secret)),
};
export default sodium;
