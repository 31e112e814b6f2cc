// The functions of sodium-native that schemas/javascript calls. It has no types.
declare module "sodium-native" {
  type Bytes = Uint8Array;
  function randombytes_buf(to: Bytes): void;
  function crypto_generichash(hash: Bytes, message: Bytes): void;
  function crypto_sign_seed_keypair(
    key: Bytes,
    secret: Bytes,
    seed: Bytes,
  ): void;
  function crypto_sign_detached(
    signature: Bytes,
    message: Bytes,
    secret: Bytes,
  ): void;
  function crypto_sign_verify_detached(
    signature: Bytes,
    message: Bytes,
    key: Bytes,
  ): boolean;
  function crypto_sign_ed25519_pk_to_curve25519(to: Bytes, key: Bytes): void;
  function crypto_sign_ed25519_sk_to_curve25519(to: Bytes, secret: Bytes): void;
}
