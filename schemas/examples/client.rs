// examples/client.rs -- reserves a pad, with the crates in Cargo.toml.
// needs: cargo pkg-config librust-zmq-dev librust-rmp-serde-dev librust-serde-bytes-dev
// needs: librust-serde-derive-dev librust-libsodium-sys-dev
// build: cargo build --offline
// run: target/debug/client

use libsodium_sys as sodium;
use serde::{Deserialize, Serialize};
use serde_bytes::{ByteBuf, Bytes};
use std::{error::Error, ptr::null, ptr::null_mut, time::SystemTime};

const HELLO: u64 = 10;
const REFUSED: u64 = 11;
const SUBMIT: u64 = 12;
const STATUS_QUERY: u64 = 23;
const TX: u64 = 1;
const RESERVE: u64 = 1;
const FINAL: u64 = 3;
const GRANTED: u64 = 0;
const CONFIRMED: u64 = 2;

// A tuple or a struct would refuse an array with more fields, which a later
// release may send. So decode answers into these. Texts become bytes, too.
#[derive(Deserialize)]
#[serde(untagged)]
enum Value {
    Uint(u64),
    List(Vec<Value>),
    Bytes(ByteBuf),
}

impl Value {
    fn uint(&self) -> u64 {
        if let Value::Uint(number) = self { *number } else { panic!("not a number") }
    }
    fn bytes(&self) -> &[u8] {
        if let Value::Bytes(data) = self { data } else { panic!("not bytes") }
    }
    fn text(&self) -> String {
        String::from_utf8_lossy(self.bytes()).into()
    }
    fn list(&self) -> &[Value] {
        if let Value::List(fields) = self { fields } else { panic!("not an array") }
    }
}

// op_reserve has more fields than serde takes in a tuple.
#[derive(Serialize)]
struct Reserve<'a>(&'a str, &'a str, u64, u64, &'a str, u8, u8, u8, u8, &'a str, &'a str,
    &'a Bytes, &'a Bytes, u64, u64, &'a str, u64, u64, &'a str, u64);

fn pack<T: Serialize>(fields: T) -> Vec<u8> {
    rmp_serde::to_vec(&fields).unwrap()
}

fn unpack(data: &[u8]) -> Result<Vec<Value>, rmp_serde::decode::Error> {
    rmp_serde::from_slice(data)
}

fn must(condition: bool, text: &str) -> Result<(), Box<dyn Error>> {
    if condition { Ok(()) } else { Err(text.into()) }
}

fn unhex(text: &str) -> Result<Vec<u8>, Box<dyn Error>> {
    must(text.len() == 64, "a key has 64 digits")?;
    (0..64).step_by(2).map(|i| Ok(u8::from_str_radix(&text[i..i + 2], 16)?)).collect()
}

fn hex(data: &[u8]) -> String {
    data.iter().map(|byte| format!("{:02x}", byte)).collect()
}

fn random<const SIZE: usize>() -> [u8; SIZE] {
    let mut data = [0; SIZE];
    unsafe { sodium::randombytes_buf(data.as_mut_ptr().cast(), SIZE) };
    data
}

fn curve(key: &[u8]) -> [u8; 32] {
    let mut curve = [0; 32];
    unsafe { sodium::crypto_sign_ed25519_pk_to_curve25519(curve.as_mut_ptr(), key.as_ptr()) };
    curve
}

struct Client {
    socket: zmq::Socket,
    key: [u8; 32],
}

impl Client {
    // Bytes::new: serde_bytes writes bytes; without it, they become an array.
    fn envelope(&self, kind: u64, body: &[u8], signature: &[u8]) -> Vec<u8> {
        pack((1, kind, Bytes::new(&self.key), Bytes::new(body), Bytes::new(signature)))
    }

    // Send a request, and return the fields of its answer.
    fn ask<T: Serialize>(&self, kind: u64, fields: T) -> Result<Vec<Value>, Box<dyn Error>> {
        let request = random::<8>().to_vec();
        let data = self.envelope(kind, &pack(fields), &[]);
        let frames = self.socket.send_multipart([&request, &data], 0)
            .and_then(|_| self.socket.recv_multipart(0))
            .map_err(|_| "no response: check the endpoint, the keys and the node's log")?;
        let envelope = unpack(&frames[1])?;
        let body = unpack(envelope[3].bytes())?;
        if envelope[1].uint() == REFUSED {
            return Err(format!("refused: {}: {}", body[0].text(), body[1].text()).into());
        }
        must(frames[0] == request, "this is another answer")?;
        Ok(body)
    }
}

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().collect();
    must(arguments.len() == 6, "usage: client REQUEST NODE NETWORK KEY_FILE START")?;
    for text in &arguments[2..4] {
        must(text.len() == 64 && text.bytes().all(|digit| digit.is_ascii_hexdigit()),
            &format!("invalid key or network id {}: expected 64 hexadecimal digits", text))?;
    }
    let (node, network) = (unhex(&arguments[2])?, unhex(&arguments[3])?);
    let start: u64 = arguments[5].parse()?;
    let file = std::fs::read_to_string(&arguments[4])?;
    let seed = unhex(file.lines().find_map(|line| line.strip_prefix("seed ")).ok_or("no seed")?)?;
    let (mut key, mut secret, mut curve_secret) = ([0; 32], [0; 64], [0; 32]);
    unsafe {
        sodium::crypto_sign_seed_keypair(key.as_mut_ptr(), secret.as_mut_ptr(), seed.as_ptr());
        sodium::crypto_sign_ed25519_sk_to_curve25519(curve_secret.as_mut_ptr(), secret.as_ptr());
    }

    let socket = zmq::Context::new().socket(zmq::DEALER)?;
    // With IPV6, libzmq would ignore the IPv4 address of a name that has both kinds.
    socket.set_ipv6(arguments[1].contains('['))?;
    socket.set_linger(0)?;
    socket.set_rcvhwm(0)?;
    socket.set_maxmsgsize(65_569)?;
    socket.set_heartbeat_ivl(2000)?;
    socket.set_heartbeat_timeout(6000)?;
    socket.set_handshake_ivl(10_000)?;
    socket.set_sndtimeo(15_000)?; // longer than the handshake
    socket.set_rcvtimeo(15_000)?;
    socket.set_curve_serverkey(&curve(&node))?;
    socket.set_curve_publickey(&curve(&key))?;
    socket.set_curve_secretkey(&curve_secret)?;
    socket.connect(&arguments[1])
        .map_err(|_| format!("invalid endpoint {}: expected tcp://HOST:PORT", arguments[1]))?;
    let client = Client { socket, key };

    let hello = client.ask(HELLO,
        (6, "client.rs", Vec::<&str>::new(), Bytes::new(&network), Bytes::new(&key)))?;
    must(hello[3].bytes() == network && hello[4].bytes() == node,
        "this is another network or node")?;
    let status = client.ask(STATUS_QUERY, [0])?;
    let chain = status[6].list()[0].list()[0].uint();

    let aircraft = hex(&random::<16>()).to_uppercase(); // a pseudonym
    let none = Bytes::new(&[]);
    let reserve = pack(Reserve("haneda", "A", start, start + 300_000, &aircraft,
        0, 0, 0, 0, "", "", none, none,
        0, 0, "", 0, 0, "", 0)); // no price is agreed to
    let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH)?.as_millis() as u64;
    let tx = pack((Bytes::new(&random::<16>()), Bytes::new(&key), now + 60_000, 0,
        [(RESERVE, Bytes::new(&reserve))]));
    let signed = [b"perch/1/tx\0", &network[..], &tx].concat();
    let (mut signature, mut hash) = ([0; 64], [0; 32]);
    unsafe {
        sodium::crypto_sign_detached(signature.as_mut_ptr(), null_mut(), signed.as_ptr(),
            signed.len() as u64, secret.as_ptr());
        sodium::crypto_generichash(hash.as_mut_ptr(), 32, tx.as_ptr(), tx.len() as u64, null(), 0);
    }
    let reply = client.ask(SUBMIT,
        (chain, Bytes::new(&client.envelope(TX, &tx, &signature)), 2))?;

    must(reply[2].uint() == FINAL, "the outcome is not known yet")?;
    let receipt = unpack(reply[7].bytes())?;
    must(receipt[0].bytes() == hash, "this is the receipt of another transaction")?;
    must(receipt[1].uint() == GRANTED, "the transaction was refused")?;
    let operation = receipt[2].list()[0].list();
    must(operation[0].uint() == GRANTED,
        &format!("the reservation was refused with code {}", operation[0].uint()))?;
    must(unpack(operation[2].bytes())?[5].uint() == CONFIRMED, "the reservation is not firm")?;
    println!("Rust: {} ({}) has reserved a pad in block {}: {}", status[0].text(),
        status[2].text(), reply[4].uint(), hex(operation[1].bytes()));
    Ok(())
}
