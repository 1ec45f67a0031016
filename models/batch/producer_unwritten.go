package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// unwrittenRequests holds the requests to one broker that a producer has reported as sent, but has not written to its
// socket (clientrules.SkipsWrites). They are lost if the connection closes or the run ends.
type unwrittenRequests struct {
	messages []msgID
	// when the client closes the connection as idle, counted from the first request instead of the last read
	expiresAt sim.Time
}

// holdRequest keeps a produce request in its producer's memory.
func (cl *clients) holdRequest(now sim.Time, i producerID, id msgID) {
	u := cl.unexpiredRequests(now, i, cl.net.messages[id].to)
	if len(u.messages) == 0 {
		u.expiresAt = now.Add(clientrules.KafkaPythonIdleTimeout)
	}
	u.messages = append(u.messages, id)
	cl.markRequest(now, id, way.NeverWritten)
}

// writeHeldRequests sends a producer's unwritten requests ahead of its metadata request to broker b, which is negative
// for a bootstrap server.
func (cl *clients) writeHeldRequests(now sim.Time, i producerID, b nodeID) {
	if cl.cluster.producers[i].unwrittenByBroker == nil || b < 0 {
		return
	}
	u := cl.unexpiredRequests(now, i, b)
	for _, id := range u.messages {
		cl.markRequest(now, id, way.None)
		cl.cluster.traceRequest(now, i, id)
		cl.net.send(id, now)
	}
	u.messages = u.messages[:0]
}

// unexpiredRequests returns a producer's unwritten requests to broker b, after applying the idle timeout.
func (cl *clients) unexpiredRequests(now sim.Time, i producerID, b nodeID) *unwrittenRequests {
	u := &cl.cluster.producers[i].unwrittenByBroker[b]
	if now >= u.expiresAt {
		cl.dropUnwrittenRequests(i, b)
	}
	return u
}

// markRequest marks a request and its batches as unwritten, or removes the mark if how is way.None.
func (cl *clients) markRequest(now sim.Time, id msgID, how way.Way) {
	m := &cl.net.messages[id]
	m.isUnwritten = how != way.None
	for k := range m.partitions {
		cl.cluster.batches[m.partitions[k].batch].noteLoss(now, how)
	}
}

func (cl *clients) dropUnwrittenRequests(i producerID, b nodeID) {
	all := cl.cluster.producers[i].unwrittenByBroker
	if all == nil {
		return
	}
	for _, id := range all[b].messages {
		cl.net.freeMessage(id)
	}
	all[b].messages = all[b].messages[:0]
}
