package producer

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// With acks=0 no response limits the requests in flight, but the socket does. A batch is complete once
// its request is written, and a client writes only what the broker makes room for by reading. Further
// records wait in the client's buffer (NetworkClient.handleCompletedSends and canSendRequest;
// rd_kafka_broker_outbufs_space; kgo broker.writeRequest).

const (
	// autotunedSocketCapacity is how many bytes of unread requests fit into the socket buffers of the
	// client and the broker. The value is an assumption: Linux grows a send buffer from 16 KiB to at
	// most 4 MiB (tcp_wmem).
	autotunedSocketCapacity = unit.MiB
	// requestHeaderBytes approximates the size of a produce request without its batch.
	requestHeaderBytes unit.Bytes = 60
)

// SocketCapacity returns how many bytes of unread requests a connection holds. Linux doubles a
// configured send buffer (socket(7)), and the broker is assumed to have its default receive buffer.
func SocketCapacity(sendBuffer kafkaconfig.SocketBuffer) unit.Bytes {
	if sendBuffer <= 0 {
		return autotunedSocketCapacity
	}
	return 2*unit.Bytes(sendBuffer) + 100*unit.KiB
}

func (p *Producer) isSocketFull(b *brokerConnection) bool {
	return b.unreadBytes > 0 && b.unreadBytes >= SocketCapacity(p.config.SendBuffer)
}

// writeToSocket accounts for an acks=0 request. A write that blocks times out like a request without
// a response, and the client then closes the connection.
func (p *Producer) writeToSocket(now sim.Time, b *brokerConnection, bytes unit.Bytes) {
	if p.rules.KeepsSilentConnection ||
		p.skipsWrites { // The client queues the bytes in its own memory, without a limit.
		return
	}
	b.unreadBytes += bytes + requestHeaderBytes
	if p.isSocketFull(b) {
		b.writeDeadline = now.Add(p.config.RequestTimeout).Add(p.config.RequestOverhead)
	}
}

// OnRequestRead notifies the producer that a broker has read an acks=0 request with the given
// RequestBytes from the current connection.
func (p *Producer) OnRequestRead(now sim.Time, id kafka.BrokerID, bytes unit.Bytes, out []Effect) []Effect {
	b := &p.connections.brokers[id]
	wasFull := p.isSocketFull(b)
	b.unreadBytes = max(0, b.unreadBytes-bytes-requestHeaderBytes)
	if !wasFull || p.isSocketFull(b) {
		return out
	}
	b.writeDeadline = sim.Never
	p.acc.recycleBatches()
	p.acc.markBrokerForDrain(id)
	return p.runDueActions(now, out)
}
