package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A line is a client's connection to a broker, as it is about to be used.
type line struct {
	broker   nodeID
	inc      incarnation
	conn     connID        // that keeps a member's requests in order; -1: none
	ready    sim.Time      // when a request can be written
	patience time.Duration // how long its answer is waited for
	dial     time.Duration // as of a message
}

// metadataRequest is how many bytes such a request has.
const metadataRequest = 100

// requestMetadata is a client asking for the cluster's metadata: a Java producer asks the
// broker that its machine has chosen, all others whom they find.
func (cl *clients) requestMetadata(now sim.Time, node nodeID, chosen kafka.BrokerID) {
	if k := cl.kgo(node); k != nil {
		k.tries, k.since = 0, now
	}
	cl.sendMetadata(now, node, chosen)
}

// sendMetadata is one try.
func (cl *clients) sendMetadata(now sim.Time, node nodeID, chosen kafka.BrokerID) {
	cl.metadataAsked[node]++
	to := cl.metadataLine(now, node, chosen)
	id := cl.net.newMessage(msgMetadata, node, to.broker)
	cl.net.board(id, to.conn)
	m := &cl.net.messages[id]
	m.toInc, m.dial = to.inc, to.dial
	m.bytes = metadataRequest
	m.number = cl.metadataAsked[node]
	cl.engine.Schedule(now.Add(to.patience), evMetadataTimeout, node, m.number)
	cl.net.send(id, to.ready)
}

// metadataLine is whom a client asks: kgo the next broker of its rotation, dead or not, a
// Java client one that it is connected to if there is any, and a bootstrap server if it has
// failed everywhere.
func (cl *clients) metadataLine(now sim.Time, node nodeID, chosen kafka.BrokerID) line {
	if k := cl.kgo(node); k != nil {
		to := cl.callNext(now, node, k)
		k.asked = to.broker
		return to
	}
	if int(node) >= cl.plan.memberAt {
		m := &cl.cluster.consumers.members[cl.memberOf(node)]
		m.java.asked = cl.anyNode(now, m)
		if m.java.asked < 0 {
			return cl.bootstrap(now, node, min(m.config.Config.ConnectTimeout, m.config.Config.RequestTimeout))
		}
		return cl.callNode(now, m, m.java.asked)
	}
	p := &cl.cluster.producer[cl.producerOf(node)]
	if chosen == kafka.NoBroker {
		return cl.bootstrap(now, node, min(p.config.ConnectTimeout, p.config.RequestTimeout))
	}
	b := nodeID(chosen) - 1
	return line{broker: b, inc: p.connected[b], conn: cl.net.connection(node, b), ready: now, patience: p.config.RequestTimeout}
}

// bootstrap is a Java client's connection to a bootstrap server, which is none of those to
// the brokers that metadata names.
func (cl *clients) bootstrap(now sim.Time, node nodeID, patience time.Duration) line {
	b := cl.pickBroker(node)
	return line{broker: b, inc: cl.net.incarnation(b), conn: -1, ready: now, patience: patience}
}

// pickBroker is the next bootstrap server in turn that accepts connections from a client's
// side of the network; a client finds out by trying, which for a process that is
// gone costs it a refused connection and no time.
func (cl *clients) pickBroker(node nodeID) nodeID {
	n := nodeID(cl.plan.brokers)
	for range n {
		cl.nextBroker[node] = (cl.nextBroker[node] + 1) % n
		b := cl.nextBroker[node]
		if cl.net.processes[b].up && cl.net.serving(b) {
			return b
		}
	}
	return cl.nextBroker[node]
}

// findCoordinator asks a broker for the group's coordinator until one is found.
func (cl *clients) findCoordinator(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.coordinator = -1
	m.findTries++
	m.finding = m.findTries
	var to line
	if m.franzGo() {
		b := cl.pickBroker(m.node)
		to = line{broker: b, inc: cl.net.incarnation(b), ready: now, patience: m.config.Config.ConnectTimeout}
	} else {
		if b := m.java.finder; b >= 0 { // it has not answered
			m.java.finder = -1
			cl.nodeLost(now, i, b)
		}
		b := cl.anyNode(now, m)
		if b < 0 {
			cl.engine.Schedule(now.Add(m.config.Config.RetryBackoff), evFindRetry, m.node, m.finding)
			return
		}
		m.java.finder = b
		to = cl.callNode(now, m, b)
	}
	id := cl.net.newMessage(msgGroup, m.node, to.broker)
	msg := &cl.net.messages[id]
	msg.toInc, msg.dial = to.inc, to.dial
	msg.sub, msg.call, msg.bytes = groupFind, cl.servers.newCall(), 100
	msg.number = m.finding
	cl.engine.Schedule(now.Add(to.patience), evFindRetry, m.node, m.finding)
	cl.net.send(id, to.ready)
}

// onFindRetry looks for the coordinator again if the look-up is still under way.
func (cl *clients) onFindRetry(now sim.Time, i memberID, number int64) {
	if m := &cl.cluster.consumers.members[i]; !m.down && m.finding == number {
		cl.findCoordinator(now, i)
	}
}

// onMetadata is a broker answering with what it knows.
func (cl *clients) onMetadata(now sim.Time, id msgID) {
	m := &cl.net.messages[id]
	b := m.to
	partitions := 0
	m.views = m.views[:0]
	for _, t := range cl.topicsOf(m.from) {
		view := cl.view(int(b), t)[:cl.existing[t]]
		partitions += len(view)
		m.views = append(m.views, view)
	}
	cl.net.reply(id, msgMetadataReply, 60+30*int64(partitions), now)
}

// view is what a broker tells clients of a topic. It is made when somebody asks and
// never changed, for answers under way share it: a new registration makes for a new one
// (learnPartition).
func (cl *clients) view(b, topic int) []producer.PartitionView {
	known := &cl.cluster.views[b*len(cl.plan.topics)+topic]
	if *known != nil {
		return *known
	}
	t := &cl.plan.topics[topic]
	*known = make([]producer.PartitionView, t.count)
	for k := range *known {
		q := part{partition: t.first + kafka.PartitionID(k)}
		cl.servers.hint(&q, b)
		s := &cl.cluster.state[b*len(cl.plan.partitions)+int(q.partition)]
		(*known)[k] = producer.PartitionView{Leader: q.leader, Epoch: q.epoch, InSync: s.ISR.Len() >= t.rf}
	}
	return *known
}

// topicsOf is what a client asks about.
func (cl *clients) topicsOf(node nodeID) []int {
	if int(node) < cl.plan.memberAt {
		p := &cl.cluster.producer[cl.producerOf(node)]
		cl.oneTopic[0] = p.topic
		return cl.oneTopic[:]
	}
	return cl.plan.spec.Groups[cl.plan.members[int(node)-cl.plan.memberAt].group].Topics
}

// onMetadataReply takes the answer to the client.
func (cl *clients) onMetadataReply(now sim.Time, id msgID) {
	m := &cl.net.messages[id]
	node, from := m.to, m.from
	if m.number != cl.metadataAsked[node] {
		cl.net.free(id)
		return
	}
	cl.metadataAsked[node]++ // no other answer counts
	if k := cl.kgo(node); k != nil {
		cl.learnBrokers(k, from)
	}
	if int(node) >= cl.plan.memberAt {
		cl.memberMetadata(now, node, m)
		cl.net.free(id)
		return
	}
	i := cl.producerOf(node)
	view := m.views[0]
	cl.net.free(id)
	cl.cluster.producer[i].spread = len(view)
	cl.nameBrokers(i, from)
	cl.forgetBrokers(now, i, from)
	cl.act(now, i, cl.cluster.producer[i].machine.OnMetadata(now, view, cl.effects[:0]))
}

// learnBrokers takes over the brokers that an answer of broker from names; kgo closes its
// connections to all others (client.go updateBrokers).
func (cl *clients) learnBrokers(k *kgoClient, from nodeID) {
	k.known = k.known[:0]
	for b := range nodeID(cl.plan.brokers) {
		if cl.names(from, b) {
			k.known = append(k.known, b)
		} else {
			k.peers[b].inc = notConnected
		}
	}
	k.shuffle()
}

// nameBrokers tells a producer which brokers an answer of broker from names.
func (cl *clients) nameBrokers(i producerID, from nodeID) {
	none := cl.namesNone(from)
	for b := range nodeID(cl.plan.brokers) {
		cl.cluster.producer[i].machine.Names(kafka.BrokerID(b+1), none || cl.names(from, b))
	}
}

// namesNone says whether the metadata of broker from names no broker at all, which a Java
// client does not take over (DefaultMetadataUpdater.handleSuccessfulResponse).
func (cl *clients) namesNone(from nodeID) bool {
	for b := range nodeID(cl.plan.brokers) {
		if cl.names(from, b) {
			return false
		}
	}
	return true
}

// names says whether the metadata of broker from names broker b: if that is not fenced, as
// far as from knows (KRaftMetadataCache.getAliveBrokerNodes).
func (cl *clients) names(from, b nodeID) bool {
	return !cl.cluster.peers[int(from)*cl.plan.brokers+int(b)].fenced
}

// metadataFailed is a metadata request that came to nothing.
func (cl *clients) metadataFailed(now sim.Time, node nodeID, number int64) {
	if number != cl.metadataAsked[node] {
		return
	}
	cl.metadataAsked[node]++
	if k := cl.kgo(node); k != nil && cl.metadataAgain(now, node, k) {
		return
	}
	if int(node) >= cl.plan.memberAt {
		if j := &cl.cluster.consumers.members[cl.memberOf(node)].java; j.asked >= 0 {
			b := j.asked
			j.asked = -1
			cl.nodeLost(now, cl.memberOf(node), b)
		}
		cl.memberMetadataFailed(now, node)
		return
	}
	i := cl.producerOf(node)
	if p := &cl.cluster.producer[i]; !p.down {
		cl.act(now, i, p.machine.OnMetadataFailed(now, cl.effects[:0]))
	}
}

// kgoMetadataRetries is how often kgo sends a metadata request again, each time to
// another broker and after a back-off, before it takes it for failed (client.go
// fetchMetadata).
const kgoMetadataRetries = 3

// metadataAgain lets kgo ask the next broker after a back-off, and reports whether it does
// (client.go retryable.Request).
func (cl *clients) metadataAgain(now sim.Time, node nodeID, k *kgoClient) bool {
	k.peers[k.asked].inc = notConnected
	wait := producer.BackOff(&k.draws, scenario.FranzGo, k.backOff, k.backOffMax, k.tries)
	k.tries++
	if k.tries > kgoMetadataRetries || now.Add(wait).Sub(k.since) > kgoRetryTimeout {
		return false
	}
	cl.engine.Schedule(now.Add(wait), evMetadataRetry, node, cl.metadataAsked[node])
	return true
}

// onMetadataRetry ends that back-off.
func (cl *clients) onMetadataRetry(now sim.Time, node nodeID, number int64) {
	if number == cl.metadataAsked[node] {
		cl.sendMetadata(now, node, kafka.NoBroker)
	}
}
