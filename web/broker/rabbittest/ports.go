package rabbittest

import (
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
)

const (
	// All ports lie below those that systems give to connections, and avoid RabbitMQ's defaults.
	firstBlock, blocks = 16_000, 1200
	blockSize          = 5
	// As with RabbitMQ's defaults, the management port is so far above the AMQP port.
	managementDistance = 10_000
)

// portBlock is the ports of one node. Nothing listens on them while the node boots or is killed, so another node, also
// of another test process, could take them for free. Therefore the block's first port stays bound until release.
type portBlock struct {
	port, tlsPort, httpPort, distPort, epmdPort int

	claim net.Listener
}

func claimPorts() (b portBlock, err error) {
	for range 100 {
		if b, err = claimBlock(firstBlock + blockSize*rand.IntN(blocks)); err == nil { // #nosec G404 -- any block will do
			return b, nil
		}
	}
	return b, fmt.Errorf("found no free ports: %w", err)
}

func claimBlock(first int) (portBlock, error) {
	claim, err := listen(first)
	if err != nil {
		return portBlock{}, err
	}

	b := portBlock{claim: claim, port: first + 1, tlsPort: first + 2, distPort: first + 3, epmdPort: first + 4}
	b.httpPort = b.port + managementDistance
	for _, port := range []int{b.port, b.tlsPort, b.httpPort, b.distPort, b.epmdPort} {
		probe, err := listen(port)
		if err != nil {
			b.release()
			return portBlock{}, err
		}
		_ = probe.Close()
	}
	return b, nil
}

func (b *portBlock) release() {
	if b.claim != nil {
		_ = b.claim.Close()
	}
}

func listen(port int) (net.Listener, error) {
	return net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
}
