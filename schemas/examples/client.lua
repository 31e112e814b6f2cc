-- examples/client.lua -- reserves a pad, with LuaJIT: MessagePack, and libzmq and
-- libsodium over FFI.
-- needs: luajit lua-messagepack libzmq5 libsodium23
-- run: luajit client.lua

local ffi, msgpack = require "ffi", require "MessagePack"
local zmq, sodium = ffi.load "libzmq.so.5", ffi.load "libsodium.so.23"
ffi.cdef [[
void *zmq_ctx_new(void);
void *zmq_socket(void *context, int type);
int zmq_setsockopt(void *socket, int option, const void *value, size_t size);
int zmq_connect(void *socket, const char *endpoint);
int zmq_send(void *socket, const void *data, size_t size, int flags);
int zmq_recv(void *socket, void *data, size_t size, int flags);
void randombytes_buf(void *data, size_t size);
int crypto_sign_seed_keypair(uint8_t *key, uint8_t *secret, const uint8_t *seed);
int crypto_sign_ed25519_pk_to_curve25519(uint8_t *curve, const uint8_t *key);
int crypto_sign_ed25519_sk_to_curve25519(uint8_t *curve, const uint8_t *secret);
int crypto_sign_detached(uint8_t *signature, unsigned long long *signature_size,
	const uint8_t *data, unsigned long long size, const uint8_t *secret);
int crypto_generichash(uint8_t *hash, size_t hash_size, const uint8_t *data,
	unsigned long long size, const uint8_t *key, size_t key_size);
]]
local HELLO, REFUSED, SUBMIT, STATUS_QUERY = 10, 11, 12, 23
local TX, RESERVE, FINAL, GRANTED, CONFIRMED = 1, 1, 3, 0, 2
local DEALER, SNDMORE, FRAME_MAX = 5, 2, 65536
local LINGER, MAXMSGSIZE, RCVHWM, RCVTIMEO, SNDTIMEO, IPV6 = 17, 22, 24, 27, 28, 42
local HANDSHAKE_IVL, HEARTBEAT_IVL, HEARTBEAT_TIMEOUT = 66, 75, 77
local CURVE_PUBLICKEY, CURVE_SECRETKEY, CURVE_SERVERKEY = 48, 49, 50

local function must(condition, text)
	if not condition then io.stderr:write("client.lua: ", text, "\n") os.exit(1) end
end

-- Call a function of libsodium that writes `size` bytes first, and return these.
local function fill(size, name, ...)
	local data = ffi.new("uint8_t[?]", size)
	sodium[name](data, ...)
	return ffi.string(data, size)
end
local function random(size) return fill(size, "randombytes_buf", size) end
local function unhex(text)
	return (text:gsub("..", function(digits) return string.char(tonumber(digits, 16)) end))
end
local function hex(data)
	return (data:gsub(".", function(c) return ("%02x"):format(c:byte()) end))
end

-- A Lua string can be text or bytes. So say which, and encode each field by itself.
local uint = msgpack.pack
local function text(data) msgpack.set_string "string" return msgpack.pack(data) end
local function bytes(data) msgpack.set_string "binary" return msgpack.pack(data) end
local function fields(...) -- at most 255
	local count = select("#", ...)
	local head = count < 16 and string.char(0x90 + count) or string.char(0xdc, 0, count)
	return head .. table.concat {...}
end

must(#arg == 5, "usage: client.lua REQUEST NODE NETWORK KEY_FILE START")
for i = 2, 3 do
	must(#arg[i] == 64 and not arg[i]:find "%X",
		"invalid key or network id " .. arg[i] .. ": expected 64 hexadecimal digits")
end
local node, network, start = unhex(arg[2]), unhex(arg[3]), tonumber(arg[5])
local seed = unhex(assert(io.open(arg[4])):read("*a"):match("\nseed (%x+)\n"))
must(#seed == 32, "the seed in " .. arg[4] .. " must have 64 hexadecimal digits")
local secret = ffi.new("uint8_t[64]")
local key = fill(32, "crypto_sign_seed_keypair", secret, seed)

local socket = zmq.zmq_socket(zmq.zmq_ctx_new(), DEALER)
for option, value in pairs {
	-- With IPV6, libzmq would ignore the IPv4 address of a name that has both kinds.
	[IPV6] = arg[1]:find "%[" and 1 or 0, [LINGER] = 0, [RCVHWM] = 0,
	[HEARTBEAT_IVL] = 2000, [HEARTBEAT_TIMEOUT] = 6000, [HANDSHAKE_IVL] = 10000,
	[SNDTIMEO] = 15000, [RCVTIMEO] = 15000 } do -- longer than the handshake
	zmq.zmq_setsockopt(socket, option, ffi.new("int[1]", value), 4)
end
zmq.zmq_setsockopt(socket, MAXMSGSIZE, ffi.new("int64_t[1]", 65569), 8)
local to_curve = "crypto_sign_ed25519_%s_to_curve25519"
for option, curve in pairs {
	[CURVE_SERVERKEY] = fill(32, to_curve:format "pk", node),
	[CURVE_PUBLICKEY] = fill(32, to_curve:format "pk", key),
	[CURVE_SECRETKEY] = fill(32, to_curve:format "sk", secret) } do
	zmq.zmq_setsockopt(socket, option, curve, #curve)
end
must(zmq.zmq_connect(socket, arg[1]) == 0,
	"invalid endpoint " .. arg[1] .. ": expected tcp://HOST:PORT")

local function envelope(kind, body, signature)
	return fields(uint(1), uint(kind), bytes(key), bytes(body), bytes(signature or ""))
end

local function receive()
	local data = ffi.new("uint8_t[?]", FRAME_MAX)
	local size = zmq.zmq_recv(socket, data, FRAME_MAX, 0)
	must(size >= 0, "no response: check the endpoint, the keys and the node's log")
	return ffi.string(data, size)
end

-- Send a request, and return the fields of its answer.
local function ask(kind, body)
	local request, data = random(8), envelope(kind, body)
	zmq.zmq_send(socket, request, #request, SNDMORE)
	zmq.zmq_send(socket, data, #data, 0)
	local answered, answer = receive(), msgpack.unpack(receive())
	local body = msgpack.unpack(answer[4])
	must(answer[2] ~= REFUSED, ("refused: %s: %s"):format(body[1], body[2]))
	must(answered == request, "this is another answer")
	return body
end

local hello = ask(HELLO, fields(uint(6), text "client.lua",
	fields(), bytes(network), bytes(key)))
must(hello[4] == network and hello[5] == node, "this is another network or node")
local status = ask(STATUS_QUERY, fields(uint(0)))
local chain = status[7][1][1]

local aircraft = hex(random(16)):upper() -- a pseudonym
local none = uint(0)
local reserve = fields(text "haneda", text "A", uint(start), uint(start + 300000),
	text(aircraft), none, none, none, none, text "", text "", bytes "", bytes "",
	none, none, text "", none, none, text "", none) -- no price is agreed to
local tx = fields(bytes(random(16)), bytes(key), uint(os.time() * 1000 + 60000), uint(0),
	fields(fields(uint(RESERVE), bytes(reserve))))
local signed = "perch/1/tx\0" .. network .. tx
local signature = fill(64, "crypto_sign_detached", nil, signed, #signed, secret)
local reply = ask(SUBMIT, fields(uint(chain), bytes(envelope(TX, tx, signature)), uint(2)))

must(reply[3] == FINAL, "the outcome is not known yet")
local hash, refusal, operations = unpack(msgpack.unpack(reply[8]))
must(hash == fill(32, "crypto_generichash", 32, tx, #tx, nil, 0),
	"this is the receipt of another transaction")
must(refusal == GRANTED, "the transaction was refused with code " .. refusal)
local code, reservation, details = unpack(operations[1])
must(code == GRANTED, "the reservation was refused with code " .. code)
must(msgpack.unpack(details)[6] == CONFIRMED, "the reservation is not firm")
print(("Lua: %s (%s) has reserved a pad in block %d: %s"):format(status[1], status[3],
	reply[5], hex(reservation)))
