package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// A fetchPath records what the fetches of one consumer from one broker wait for.
type fetchPath struct {
	stages    history[waitStage]
	requestID int64 // the latest fetch; the consumer has abandoned earlier ones
	isBehind  bool  // the latest response had no room for all readable records
	// While fetched records wait for a batch call to fill, stages stays at stageFullBatch, and
	// hiddenStage holds the stage of the fetch.
	isHeld      bool
	hiddenStage waitStage

	// The partitions of a broker usually have the same waits, so the latest sum is kept.
	summedPeriod period
	summedStatus partitionStatus
	summedParts  wait.Parts
}

func (n *network) fetchPathOf(member, b nodeID) *fetchPath {
	return &n.fetchPaths[int(n.memberOf(member))*n.topology.brokerCount+int(b)]
}

// beginFetchPath makes a consumer's fetch request the one that its path follows.
func (n *network) beginFetchPath(now sim.Time, m *message) {
	if n.explainsOnlyStalls() {
		return
	}
	p := n.fetchPathOf(m.from, m.to)
	p.requestID = m.requestNumber
	p.stages.trim(now)
	p.enter(now, stageRoundTrip)
}

// enter starts a stage at the given time, which may be in the future. A nil path does nothing.
func (p *fetchPath) enter(at sim.Time, stage waitStage) {
	switch {
	case p == nil:
	case p.isHeld:
		p.hiddenStage = stage
	default:
		p.stages.set(at, stage)
	}
}

// setHeld starts or ends the time in which records from the broker wait for a batch call to fill.
func (p *fetchPath) setHeld(now sim.Time, isHeld bool) {
	switch {
	case isHeld == p.isHeld:
	case isHeld:
		p.hiddenStage = p.stages.valueAt(now)
		p.stages.set(now, stageFullBatch)
	default:
		p.stages.set(now, p.hiddenStage)
	}
	p.isHeld = isHeld
}

// pathOfFetch returns the path of a consumer's fetch request or its response. It returns nil for other
// messages and for fetches that are abandoned or not followed.
func (n *network) pathOfFetch(m *message) *fetchPath {
	if m.kind != msgConsumerFetch && m.kind != msgConsumerFetchReply {
		return nil
	}
	if p := n.fetchPathOf(max(m.from, m.to), m.brokerEnd()); p.requestID == m.requestNumber {
		return p
	}
	return nil
}

// noteTransit records the stages of a message that has been transmitted and arrives at the given time.
// Of that time, the TCP window accounts for windowDelay and retransmissions for lossDelay.
func (p *fetchPath) noteTransit(m *message, arrival sim.Time, windowDelay, lossDelay time.Duration) {
	if m.kind == msgConsumerFetchReply {
		if m.leftMachineAt.Sub(m.sentAt) >= minTracedDelay {
			p.enter(m.sentAt, stageNetwork)
		}
		p.enter(m.leftMachineAt, stageRoundTrip)
	}
	if windowDelay > 0 {
		p.enter(arrival.Add(-lossDelay-windowDelay), stageSocketBuffer)
	}
	if lossDelay > 0 {
		p.enter(arrival.Add(-lossDelay), stagePacketLoss)
	}
}

// noteArrival records the stages of a request that reaches a broker, whose NIC delivers it at receivedAt.
func (p *fetchPath) noteArrival(now, receivedAt sim.Time) {
	if receivedAt.Sub(now) >= minTracedDelay {
		p.enter(now, stageNetwork)
	}
	p.enter(receivedAt, stageCPUWork)
}

// noteRead records the stages of a response whose records are read from the broker's log between two
// times, and that is ready once its remote reads have finished too.
func (p *fetchPath) noteRead(from, to, ready sim.Time) {
	if to > from {
		p.enter(from, stageDisk)
	}
	if ready > to {
		p.enter(to, stageRemoteRead)
	}
	p.enter(ready, stageCPUWork)
}
