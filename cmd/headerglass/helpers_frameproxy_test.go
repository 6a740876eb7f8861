package main

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"net/url"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// proxyFrames routes the test's later commands through serve, which gets each connection after its protocol header.
func (a *actingOn) proxyFrames(serve func(client, server net.Conn)) {
	const protocolHeaderSize = 8

	node, err := url.Parse(a.url)
	noError(a.t, err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	noError(a.t, err)
	a.t.Cleanup(func() { _ = listener.Close() })
	a.url = strings.Replace(a.url, node.Host, listener.Addr().String(), 1)

	connect := func(client net.Conn) {
		defer func() { _ = client.Close() }()
		server, err := net.Dial("tcp", node.Host)
		if err != nil {
			return
		}
		defer func() { _ = server.Close() }()
		if _, err := io.CopyN(server, client, protocolHeaderSize); err == nil {
			serve(client, server)
		}
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go connect(client)
		}
	}()
}

// beforeEachMethod calls hook before the broker gets a frame of the test's later commands. It is given the class and method ids.
func (a *actingOn) beforeEachMethod(method []byte, hook func()) {
	a.proxyFrames(func(client, server net.Conn) {
		go func() {
			_, _ = io.Copy(client, server)
			_ = client.Close()
		}()
		copyFrames(server, client, func(frame []byte) bool {
			if isMethod(frame, method) {
				hook()
			}
			return true
		})
	})
}

// copyFrames returns when a connection ends, or passes refuses a frame.
func copyFrames(to, from net.Conn, passes func(frame []byte) bool) {
	const sizeOffset = 3

	for in := bufio.NewReader(from); ; {
		head, err := in.Peek(wire.FrameHead)
		if err != nil {
			return
		}
		frame := make([]byte, wire.FrameOverhead+binary.BigEndian.Uint32(head[sizeOffset:]))
		if _, err := io.ReadFull(in, frame); err != nil || !passes(frame) {
			return
		}
		if _, err := to.Write(frame); err != nil {
			return
		}
	}
}

func isMethod(frame, method []byte) bool {
	return frame[0] == wire.FrameMethod && bytes.HasPrefix(frame[wire.FrameHead:], method)
}
