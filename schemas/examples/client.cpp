// examples/client.cpp -- reserves a pad, with cppzmq, msgpack-cxx and libsodium.
// needs: g++ cppzmq-dev libmsgpack-cxx-dev libsodium-dev
// build: g++ -std=c++17 -o client-cpp client.cpp -lzmq -lsodium
// run: ./client-cpp

#include <chrono>
#include <cstring>
#include <fstream>
#include <iostream>
#include <msgpack.hpp>
#include <sodium.h>
#include <zmq_addon.hpp>

using std::string, std::to_string, std::tuple, std::vector;
using bytes = vector<unsigned char>; // msgpack writes a string as text
enum { HELLO = 10, REFUSED = 11, SUBMIT = 12, STATUS_QUERY = 23 };
enum { TX = 1, RESERVE = 1, FINAL = 3, GRANTED = 0, CONFIRMED = 2 };

static void must(bool condition, const string &text)
{
	if (!condition)
		throw std::runtime_error(text);
}

template <class... T> static bytes pack(const T &...fields)
{
	msgpack::sbuffer data;
	msgpack::pack(data, std::make_tuple(fields...));
	return bytes(data.data(), data.data() + data.size());
}

// Decode the first fields of an array, which have the types T.
template <class... T> static tuple<T...> unpack(const bytes &data)
{
	return msgpack::unpack((const char *)data.data(), data.size())->as<tuple<T...>>();
}

// Call a function of libsodium that writes `size` bytes first, and return these.
template <class F, class... T> static bytes fill(size_t size, F function, T... arguments)
{
	bytes data(size);
	function(data.data(), arguments...);
	return data;
}

static bytes random(size_t size) { return fill(size, randombytes_buf, size); }

static bytes unhex(const string &text)
{
	must(text.size() == 64, "a key has 64 digits");
	return fill(32, sodium_hex2bin, 32, text.data(), 64, nullptr, nullptr, nullptr);
}

static string hex(const bytes &data)
{
	string text(data.size() * 2 + 1, 0);
	return sodium_bin2hex(&text[0], text.size(), data.data(), data.size());
}

struct client {
	bytes key = bytes(32), secret = bytes(64);
	zmq::context_t context;
	zmq::socket_t socket{context, ZMQ_DEALER};

	bytes envelope(int type, const bytes &body, const bytes &signature)
	{
		return pack(1, type, key, body, signature);
	}

	// Send a request, and return the body of its answer.
	bytes ask(int type, const bytes &body)
	{
		bytes request = random(8), data = envelope(type, body, {});
		socket.send(zmq::buffer(request), zmq::send_flags::sndmore);
		socket.send(zmq::buffer(data));
		zmq::message_t answered, frame;
		must(socket.recv(answered) && socket.recv(frame),
			"no response: check the endpoint, the keys and the node's log");
		auto [version, kind, sender, answer] = unpack<int, int, bytes, bytes>(
			bytes(frame.data<char>(), frame.data<char>() + frame.size()));
		if (kind == REFUSED) {
			auto [code, text] = unpack<string, string>(answer);
			must(false, "refused: " + code + ": " + text);
		}
		must(answered == zmq::message_t(request), "this is another answer");
		return answer;
	}
};

static void reserve(const vector<string> &arguments)
{
	must(arguments.size() == 5, "usage: REQUEST NODE NETWORK KEY_FILE START");
	for (const string &text : {arguments[1], arguments[2]})
		must(text.size() == 64 && strspn(text.c_str(), "0123456789abcdefABCDEF") == 64,
			"invalid key or network id " + text + ": expected 64 hexadecimal digits");
	bytes node = unhex(arguments[1]), network = unhex(arguments[2]);
	uint64_t start = std::stoull(arguments[4]);
	std::ifstream file(arguments[3]);
	string word;
	while (file >> word && word != "seed")
		;
	must(!!(file >> word), arguments[3] + " has no seed");
	client me;
	crypto_sign_seed_keypair(me.key.data(), me.secret.data(), unhex(word).data());

	auto curve = crypto_sign_ed25519_pk_to_curve25519;
	bytes server_key = fill(32, curve, node.data()), key = fill(32, curve, me.key.data());
	bytes secret_key = fill(32, crypto_sign_ed25519_sk_to_curve25519, me.secret.data());
	// With IPV6, libzmq would ignore the IPv4 address of a name that has both kinds.
	me.socket.set(zmq::sockopt::ipv6, arguments[0].find('[') != string::npos);
	me.socket.set(zmq::sockopt::linger, 0);
	me.socket.set(zmq::sockopt::rcvhwm, 0);
	me.socket.set(zmq::sockopt::maxmsgsize, int64_t(65569));
	me.socket.set(zmq::sockopt::heartbeat_ivl, 2000);
	me.socket.set(zmq::sockopt::heartbeat_timeout, 6000);
	me.socket.set(zmq::sockopt::handshake_ivl, 10000);
	me.socket.set(zmq::sockopt::sndtimeo, 15000); // longer than the handshake
	me.socket.set(zmq::sockopt::rcvtimeo, 15000);
	me.socket.set(zmq::sockopt::curve_serverkey, zmq::buffer(server_key));
	me.socket.set(zmq::sockopt::curve_publickey, zmq::buffer(key));
	me.socket.set(zmq::sockopt::curve_secretkey, zmq::buffer(secret_key));
	try {
		me.socket.connect(arguments[0]);
	} catch (const zmq::error_t &) {
		must(false, "invalid endpoint " + arguments[0] + ": expected tcp://HOST:PORT");
	}

	auto hello = unpack<int, string, vector<string>, bytes, bytes>(me.ask(HELLO, pack(
		6, "client.cpp", vector<string>{}, network, me.key)));
	must(std::get<3>(hello) == network && std::get<4>(hello) == node,
		"this is another network or node");
	auto [name, status_key, release, role, term, leader, chains] =
		unpack<string, bytes, string, int, uint64_t, bytes, vector<tuple<int>>>(
			me.ask(STATUS_QUERY, pack(0)));

	string aircraft = hex(random(16)); // a pseudonym, in capitals
	for (char &c : aircraft) c = char(toupper(c));
	bytes flight = pack("haneda", "A", start, start + 300000, aircraft, 0, 0, 0, 0, "", "",
				bytes(), bytes(), 0, 0, "", 0, 0, "", 0); // no price is agreed to
	std::chrono::duration<double> now = std::chrono::system_clock::now().time_since_epoch();
	uint64_t valid_until = uint64_t(now.count() * 1000) + 60000;
	bytes tx = pack(random(16), me.key, valid_until, 0,
		std::make_tuple(std::make_tuple(1 * RESERVE, flight)));
	string sign = string("perch/1/tx\0", 11) + string(network.begin(), network.end()) +
		string(tx.begin(), tx.end());
	bytes signature = fill(64, crypto_sign_detached, nullptr, (const unsigned char *)sign.data(),
		sign.size(), me.secret.data());

	auto [wallet, id, status, chain, height, index, block, receipt] =
		unpack<bytes, bytes, int, int, uint64_t, int, bytes, bytes>(me.ask(SUBMIT,
			pack(std::get<0>(chains.at(0)), me.envelope(TX, tx, signature), 2)));
	must(status == FINAL, "the outcome is not known yet");
	auto [hash, refusal, operations] =
		unpack<bytes, int, vector<tuple<int, bytes, bytes>>>(receipt);
	must(hash == fill(32, crypto_generichash, 32, tx.data(), tx.size(), nullptr, 0),
		"this is the receipt of another transaction");
	must(refusal == GRANTED, "the transaction was refused with code " + to_string(refusal));
	auto [code, reservation, details] = operations.at(0);
	must(code == GRANTED, "the reservation was refused with code " + to_string(code));
	auto granted = unpack<string, string, uint64_t, uint64_t, int, int>(details);
	must(std::get<5>(granted) == CONFIRMED, "the reservation is not firm");
	std::cout << "C++: " << name << " (" << release << ") has reserved a pad in block "
		  << height << ": " << hex(reservation) << "\n";
}

int main(int count, char **arguments)
{
	try {
		reserve(vector<string>(arguments + 1, arguments + count));
	} catch (const std::exception &error) {
		std::cerr << "client.cpp: " << error.what() << "\n";
		return 1;
	}
}
