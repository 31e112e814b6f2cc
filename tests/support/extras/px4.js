// tests/support/extras/px4.js -- an aircraft with PX4's manners, made of an independent
// implementation of MAVLink (npm node-mavlink).
//
//     node px4.js ADDRESS PORT SYSTEM AUTHORISER 1|2 [PASSPHRASE]
//
// Sends HEARTBEAT and EXTENDED_SYS_STATE ten times a second over UDP in that
// version of the protocol, signed if there is a passphrase. Lines on standard input: "arm" asks for the arm
// authorisation; "ground", "takeoff", "air", "landing" are the landed state;
// "silent" and "speak". Each frame that comes is printed as one JSON line, with
// `signed`: whether it has a valid signature.
//
// Version 1 with a passphrase is an ArduPilot with a new key: it begins to sign
// when it gets a signed frame.
const dgram = require("dgram");
const readline = require("readline");
const {PassThrough} = require("stream");
const {
  MavLinkProtocolV1,
  MavLinkProtocolV2,
  MavLinkPacketSignature,
  MavLinkPacketSplitter,
  MavLinkPacketParser,
  common,
  minimal,
} = require("node-mavlink");

const address = process.argv[2];
const [port, system, authoriser, version] = process.argv.slice(3).map(Number);
const key = process.argv[7] && MavLinkPacketSignature.key(process.argv[7]);
const second = new MavLinkProtocolV2(
  system,
  1,
  key ? MavLinkProtocolV2.IFLAG_SIGNED : 0,
);
let protocol = version === 1 ? new MavLinkProtocolV1(system, 1) : second;
const registry = {...minimal.REGISTRY, ...common.REGISTRY};
const socket = dgram.createSocket(address.includes(":") ? "udp6" : "udp4");
const input = new PassThrough();
const states = {ground: 1, air: 2, takeoff: 3, landing: 4};
let landed = 1,
  silent = false,
  sequence = 0,
  signedAt = 0;

function send(message) {
  let bytes = protocol.serialize(message, sequence++ % 256);
  if (key && protocol === second) {
    // By default, node-mavlink gives all messages of one millisecond the same
    // timestamp, and a receiver drops all but the first as replays.
    signedAt = Math.max(Date.now(), signedAt + 1);
    bytes = protocol.sign(bytes, 0, key, signedAt);
  }
  socket.send(bytes);
}

function speak() {
  if (silent) return;
  const heartbeat = new minimal.Heartbeat();
  heartbeat.type = 2; // a quadrotor
  heartbeat.autopilot = 12; // PX4
  heartbeat.systemStatus = 4;
  heartbeat.baseMode = landed === 1 ? 0 : 128; // armed
  send(heartbeat);
  const state = new common.ExtendedSysState();
  state.landedState = landed;
  send(state);
}

function arm() {
  const command = new common.CommandLong();
  command.command = common.MavCmd.ARM_AUTHORIZATION_REQUEST;
  command.targetSystem = authoriser;
  send(command);
}

input
  .pipe(new MavLinkPacketSplitter())
  .pipe(new MavLinkPacketParser())
  .on("data", (packet) => {
    const type = registry[packet.header.msgid];
    const data = type && packet.protocol.data(packet.payload, type);
    const signed = Boolean(
      key && packet.signature && packet.signature.matches(key),
    );
    if (signed) protocol = second;
    console.log(
      JSON.stringify({
        name: type ? type.MSG_NAME : packet.header.msgid,
        system: packet.header.sysid,
        ...data,
        signed,
      }),
    );
  });
socket.on("message", (bytes) => input.write(bytes));
socket.on("error", () => {}); // the controller may not listen yet
socket.connect(port, address, () => setInterval(speak, 100));
readline
  .createInterface({input: process.stdin})
  .on("line", (line) => {
    if (line === "arm") arm();
    else if (line === "echo") console.log('{"name": "echo"}');
    else if (line === "silent") silent = true;
    else if (line === "speak") silent = false;
    else landed = states[line];
  })
  .on("close", () => process.exit(0));
