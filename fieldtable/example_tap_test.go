package fieldtable_test

import (
	"fmt"
	"io"
	"net"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// headerPrinter is a wire.Sink that ignores bodies.
type headerPrinter struct{}

func (headerPrinter) Begin(d *wire.Delivery) {
	// The bytes are valid only during this call. Clone them to keep them.
	encoded, ok := wire.ViewContentHeader(d.Header).HeaderTable()
	if !ok {
		return
	}

	fmt.Printf("% x\n", encoded)
	fmt.Println("damage:", fieldtable.View(encoded, fieldtable.Lenient()).Valid())
}

func (headerPrinter) Body(uint16, []byte) {}
func (headerPrinter) End(uint16)          {}
func (headerPrinter) Abort(uint16, bool)  {}

func Example_encodedBytesFromABroker() {
	tap := wire.NewTap(dialBroker(), wire.TapConfig{Sink: headerPrinter{}})

	// A client library would read here, and receive no delivery. README.md has a whole program that acknowledges.
	_, _ = io.Copy(io.Discard, tap)

	// Output:
	// 00 00 00 09 02 69 64 53 00 00 00 01 37
	// damage: <nil>
}

// dialBroker stands in for net.Dial. Its broker delivers one message.
func dialBroker() net.Conn {
	const deliver = "\x01c" + "\x00\x00\x00\x00\x00\x00\x00\x01" + "\x00\x00\x01q" // consumer c, tag 1, key q
	headers := wire.Property{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) { e.Str("id", "7") })}
	frames := wire.AppendMethod(nil, 1, wire.ClassBasic, wire.MethodBasicDeliver, []byte(deliver))
	frames = wire.AppendContentHeader(frames, 1, wire.AppendContentHeaderPayload(nil, 0, headers))

	client, broker := net.Pipe()
	go func() {
		_, _ = broker.Write(frames)
		_ = broker.Close()
	}()
	return client
}
