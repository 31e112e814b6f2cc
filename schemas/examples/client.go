// examples/client.go -- reserves a pad, with libzmq over cgo, msgpack.v5, blake2b and
// edwards25519.
// needs: golang-go gcc pkg-config libzmq3-dev golang-golang-x-crypto-dev
// needs: golang-github-vmihailenco-msgpack.v5-dev golang-filippo-edwards25519-dev
// build: GO111MODULE=off GOPATH=/usr/share/gocode go build client.go
// run: ./client

package main

// #cgo pkg-config: libzmq
// #include <zmq.h>
import "C"

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha512"
	"encoding/hex"
	"fmt"
	"log"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unsafe"

	"filippo.io/edwards25519"
	"github.com/vmihailenco/msgpack/v5"
	"golang.org/x/crypto/blake2b"
)

const (
	hello, refused, submit, statusQuery    int64 = 10, 11, 12, 23
	tx, reserve, final, granted, confirmed int64 = 1, 1, 3, 0, 2
	frameMax                                     = 65536
)

type array = []interface{}

var socket unsafe.Pointer
var key ed25519.PublicKey

func must(condition bool, text string, arguments ...interface{}) {
	if !condition {
		log.Fatalf("client.go: "+text, arguments...)
	}
}

func check(err error) { must(err == nil, "%v", err) }

func pack(fields ...interface{}) []byte {
	var data bytes.Buffer
	encoder := msgpack.NewEncoder(&data)
	encoder.UseCompactInts(true) // otherwise, an int64 always has 9 bytes
	check(encoder.Encode(fields))
	return data.Bytes()
}

// Decode an array. Numbers up to 127 become int64, and bytes become strings.
func unpack(data interface{}) array {
	decoder := msgpack.NewDecoder(bytes.NewBufferString(data.(string)))
	decoder.UseLooseInterfaceDecoding(true)
	fields, err := decoder.DecodeSlice()
	check(err)
	return fields
}

func set(option C.int, value []byte) {
	C.zmq_setsockopt(socket, option, unsafe.Pointer(&value[0]), C.size_t(len(value)))
}

func setInt(option C.int, value C.int) {
	C.zmq_setsockopt(socket, option, unsafe.Pointer(&value), C.sizeof_int)
}

func send(frame []byte, flags C.int) {
	C.zmq_send(socket, unsafe.Pointer(&frame[0]), C.size_t(len(frame)), flags)
}

func receive() string {
	frame := make([]byte, frameMax)
	size := C.zmq_recv(socket, unsafe.Pointer(&frame[0]), frameMax, 0)
	must(size >= 0, "no response: check the endpoint, the keys and the node's log")
	return string(frame[:size])
}

func random(size int) []byte {
	data := make([]byte, size)
	_, err := rand.Read(data)
	check(err)
	return data
}

func unhex(text string) []byte {
	data, err := hex.DecodeString(text)
	check(err)
	return data
}

func curve(key []byte) []byte {
	point, err := new(edwards25519.Point).SetBytes(key)
	check(err)
	return point.BytesMontgomery()
}

func envelope(kind int64, body, signature []byte) []byte {
	return pack(1, kind, []byte(key), body, signature)
}

// Send a request, and return the fields of its answer.
func ask(kind int64, fields ...interface{}) array {
	request := random(8)
	send(request, C.ZMQ_SNDMORE)
	send(envelope(kind, pack(fields...), []byte{}), 0)
	answered, answer := receive(), unpack(receive())
	body := unpack(answer[3])
	must(answer[1] != refused, "refused: %v: %v", body[0], body[1])
	must(answered == string(request), "this is another answer")
	return body
}

func main() {
	log.SetFlags(0) // without the time
	must(len(os.Args) == 6, "usage: client REQUEST NODE NETWORK KEY_FILE START")
	for _, text := range os.Args[2:4] {
		must(regexp.MustCompile("^[0-9a-fA-F]{64}$").MatchString(text),
			"invalid key or network id %s: expected 64 hexadecimal digits", text)
	}
	node, network := unhex(os.Args[2]), unhex(os.Args[3])
	file, err := os.ReadFile(os.Args[4])
	check(err)
	seed := unhex(string(regexp.MustCompile("(?m)^seed (.{64})$").FindSubmatch(file)[1]))
	start, err := strconv.Atoi(os.Args[5])
	check(err)
	secret := ed25519.NewKeyFromSeed(seed)
	key = secret.Public().(ed25519.PublicKey)
	curveSecret := sha512.Sum512(seed) // its first half

	socket = C.zmq_socket(C.zmq_ctx_new(), C.ZMQ_DEALER)
	// With IPV6, libzmq would ignore the IPv4 address of a name that has both kinds.
	if strings.Contains(os.Args[1], "[") {
		setInt(C.ZMQ_IPV6, 1)
	}
	setInt(C.ZMQ_LINGER, 0)
	setInt(C.ZMQ_RCVHWM, 0)
	sizeMax := int64(65569) // this option has 64 bits
	C.zmq_setsockopt(socket, C.ZMQ_MAXMSGSIZE, unsafe.Pointer(&sizeMax), 8)
	setInt(C.ZMQ_HEARTBEAT_IVL, 2000)
	setInt(C.ZMQ_HEARTBEAT_TIMEOUT, 6000)
	setInt(C.ZMQ_HANDSHAKE_IVL, 10000)
	setInt(C.ZMQ_SNDTIMEO, 15000) // longer than the handshake
	setInt(C.ZMQ_RCVTIMEO, 15000)
	set(C.ZMQ_CURVE_SERVERKEY, curve(node))
	set(C.ZMQ_CURVE_PUBLICKEY, curve(key))
	set(C.ZMQ_CURVE_SECRETKEY, curveSecret[:32])
	must(C.zmq_connect(socket, C.CString(os.Args[1])) == 0,
		"invalid endpoint %s: expected tcp://HOST:PORT", os.Args[1])

	server := ask(hello, 6, "client.go", array{}, network, []byte(key))
	must(server[3] == string(network) && server[4] == string(node),
		"this is another network or node")
	status := ask(statusQuery, 0)
	chain := status[6].(array)[0].(array)[0]

	aircraft := fmt.Sprintf("%X", random(16)) // a pseudonym
	flight := pack("haneda", "A", start, start+300000, aircraft,
		0, 0, 0, 0, "", "", []byte{}, []byte{},
		0, 0, "", 0, 0, "", 0) // no price is agreed to
	body := pack(random(16), []byte(key), time.Now().UnixMilli()+60000, 0,
		array{array{reserve, flight}})
	signature := ed25519.Sign(secret, []byte("perch/1/tx\x00"+string(network)+string(body)))
	reply := ask(submit, chain, envelope(tx, body, signature), 2)

	must(reply[2] == final, "the outcome is not known yet")
	receipt, hash := unpack(reply[7]), blake2b.Sum256(body)
	must(receipt[0] == string(hash[:]), "this is the receipt of another transaction")
	must(receipt[1] == granted, "the transaction was refused with code %v", receipt[1])
	operation := receipt[2].(array)[0].(array)
	must(operation[0] == granted, "the reservation was refused with code %v", operation[0])
	must(unpack(operation[2])[5] == confirmed, "the reservation is not firm")
	fmt.Printf("Go: %s (%s) has reserved a pad in block %d: %x\n",
		status[0], status[2], reply[4], operation[1])
}
