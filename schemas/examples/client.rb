# examples/client.rb -- reserves a pad, with ffi-rzmq, msgpack and RbNaCl.
# needs: ruby-ffi-rzmq ruby-msgpack ruby-rbnacl
# run: ruby client.rb

require "ffi-rzmq"
require "msgpack"
require "rbnacl"

HELLO, REFUSED, SUBMIT, STATUS_QUERY = 10, 11, 12, 23
TX, RESERVE, FINAL, GRANTED, CONFIRMED = 1, 1, 3, 0, 2
HANDSHAKE_IVL, HEARTBEAT_IVL, HEARTBEAT_TIMEOUT = 66, 75, 77

# msgpack writes a string as bytes if its encoding is binary, and else as text.
NO_BYTES = "".b

def must(condition, text)
  abort "client.rb: #{text}" unless condition
end

# RbNaCl lacks these two functions of libsodium.
module Curve
  extend FFI::Library
  ffi_lib "libsodium.so.23"
  attach_function :crypto_sign_ed25519_pk_to_curve25519, %i[pointer pointer], :int
  attach_function :crypto_sign_ed25519_sk_to_curve25519, %i[pointer pointer], :int

  def self.from(kind, key)
    converted = FFI::MemoryPointer.new(32)
    send("crypto_sign_ed25519_#{kind}_to_curve25519", converted, key)
    converted.read_bytes(32)
  end
end

must(ARGV.size == 5, "usage: client.rb REQUEST NODE NETWORK KEY_FILE START")
endpoint, node, network, key_file, start = ARGV
[node, network].each do |text|
  must(text.match?(/\A\h{64}\z/),
       "invalid key or network id #{text}: expected 64 hexadecimal digits")
end
node, network, start = [node].pack("H*"), [network].pack("H*"), start.to_i
pair = RbNaCl::SigningKey.new([File.read(key_file)[/^seed (.{64})$/, 1]].pack("H*"))
KEY = pair.verify_key.to_bytes

SOCKET = ZMQ::Context.new.socket(ZMQ::DEALER)
# With IPV6, libzmq would ignore the IPv4 address of a name that has both kinds.
SOCKET.setsockopt(ZMQ::IPV6, endpoint.include?("[") ? 1 : 0)
SOCKET.setsockopt(ZMQ::LINGER, 0)
SOCKET.setsockopt(ZMQ::RCVHWM, 0)
SOCKET.setsockopt(ZMQ::MAXMSGSIZE, 65_569)
# ffi-rzmq does not support these three options, so set them with libzmq directly.
{ HEARTBEAT_IVL => 2000, HEARTBEAT_TIMEOUT => 6000, HANDSHAKE_IVL => 10_000 }.each do |option, ms|
  LibZMQ.zmq_setsockopt(SOCKET.socket, option, [ms].pack("i"), 4)
end
SOCKET.setsockopt(ZMQ::SNDTIMEO, 15_000) # longer than the handshake
SOCKET.setsockopt(ZMQ::RCVTIMEO, 15_000)
SOCKET.setsockopt(ZMQ::CURVE_SERVERKEY, Curve.from(:pk, node))
SOCKET.setsockopt(ZMQ::CURVE_PUBLICKEY, Curve.from(:pk, KEY))
SOCKET.setsockopt(ZMQ::CURVE_SECRETKEY, Curve.from(:sk, pair.to_bytes + KEY))
must(SOCKET.connect(endpoint) == 0, "invalid endpoint #{endpoint}: expected tcp://HOST:PORT")

def envelope(type, body, signature = NO_BYTES)
  [1, type, KEY, body, signature].to_msgpack
end

# Send a request, and return the fields of its answer.
def ask(type, *fields)
  request = RbNaCl::Random.random_bytes(8)
  SOCKET.send_strings([request, envelope(type, fields.to_msgpack)])
  SOCKET.recv_strings(frames = [])
  must(frames.size == 2, "no response: check the endpoint, the keys and the node's log")
  _, type, _, body, = MessagePack.unpack(frames[1])
  body = MessagePack.unpack(body)
  must(type != REFUSED, "refused: #{body[0]}: #{body[1]}")
  must(frames[0] == request, "this is another answer")
  body
end

hello = ask(HELLO, 6, "client.rb", [], network, KEY)
must(hello[3, 2] == [network, node], "this is another network or node")
name, _, release, _, _, _, chains = ask(STATUS_QUERY, 0)
chain = chains[0][0]

aircraft = RbNaCl::Random.random_bytes(16).unpack1("H*").upcase # a pseudonym
reserve = ["haneda", "A", start, start + 300_000, aircraft,
           0, 0, 0, 0, "", "", NO_BYTES, NO_BYTES,
           0, 0, "", 0, 0, "", 0].to_msgpack # no price is agreed to
valid_until = (Time.now.to_f * 1000).to_i + 60_000
tx = [RbNaCl::Random.random_bytes(16), KEY, valid_until, 0, [[RESERVE, reserve]]].to_msgpack
signature = pair.sign("perch/1/tx\0".b + network + tx)
reply = ask(SUBMIT, chain, envelope(TX, tx, signature), 2)

must(reply[2] == FINAL, "the outcome is not known yet")
hash, refusal, operations = MessagePack.unpack(reply[7])
must(hash == RbNaCl::Hash.blake2b(tx, digest_size: 32),
     "this is the receipt of another transaction")
must(refusal == GRANTED, "the transaction was refused with code #{refusal}")
code, reservation, details = operations[0]
must(code == GRANTED, "the reservation was refused with code #{code}")
must(MessagePack.unpack(details)[5] == CONFIRMED, "the reservation is not firm")
puts "Ruby: #{name} (#{release}) has reserved a pad in block #{reply[4]}: " +
     reservation.unpack1("H*")
