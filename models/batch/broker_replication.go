package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim"
)

// tellFollower notes at the leader that follower i of replica r has something to
// be sent: data, or only another HW.
func (s *servers) tellFollower(r replicaID, i int, data bool) {
	rep := &s.cluster.replicas[r]
	id := replicaID(s.plan.partitions[rep.partition].replica + i)
	follower := &s.cluster.replicas[id]
	if follower.fetcher < 0 || follower.source != rep.broker || follower.role != roleFollower {
		return
	}
	if !follower.named || rep.leader.Followers[i].LogEnd == replication.UnknownOffset {
		return // not in the session yet: its first request will name it
	}
	f := &s.net.fetchers[follower.fetcher]
	if !follower.news {
		follower.news = true
		f.news = append(f.news, id)
	}
	if data && f.parked != noMessage {
		s.touchFetcher(follower.fetcher)
	}
}

// touchFetcher remembers a parked fetch that the present event has given data;
// wakeFetchers answers it when the event's own work is done.
func (s *servers) touchFetcher(f fetcherID) {
	s.touched = append(s.touched, f)
}

// addNews puts a follower replica into its fetcher's list at the leader.
func (s *servers) addNews(id replicaID) {
	rep := &s.cluster.replicas[id]
	if !rep.news && rep.fetcher >= 0 {
		rep.news = true
		s.net.fetchers[rep.fetcher].news = append(s.net.fetchers[rep.fetcher].news, id)
	}
}

// askFor makes a replica's position part of its fetcher's next request.
func (s *servers) askFor(r replicaID) {
	rep := &s.cluster.replicas[r]
	if rep.ask || rep.fetcher < 0 {
		return
	}
	rep.ask = true
	s.net.fetchers[rep.fetcher].asks = append(s.net.fetchers[rep.fetcher].asks, r)
}

// tryFetch sends a fetcher's next request if there is anything to fetch and none
// is under way (AbstractFetcherThread.doWork).
func (s *servers) tryFetch(now sim.Time, f fetcherID) {
	thread := &s.net.fetchers[f]
	if len(thread.replicas) == 0 { // its thread ends (AbstractFetcherManager.shutdownIdleFetcherThreads)
		s.breakOff(thread)
		thread.retryAt, thread.busy = 0, 0
		return
	}
	if thread.inFlight || now < thread.busy {
		return
	}
	p := &s.net.processes[thread.follower]
	if !p.up || p.paused || s.net.brokers[thread.follower].life == lifeDown {
		return
	}
	s.releaseFailed(now, thread)
	if thread.held == len(thread.replicas) {
		return // all back off (AbstractFetcherThread.maybeFetch)
	}
	if s.throttles != nil && !s.abstain(now, thread) {
		s.doze(now, f)
		return
	}
	id := s.net.newMessage(msgFetch, thread.follower, thread.leader)
	m := &s.net.messages[id]
	m.stream = s.net.fetcherAt + int32(f)
	m.fetcher = f
	thread.session++
	m.number = int64(thread.session)
	rest := thread.asks[:0]
	for _, r := range thread.asks {
		rep := &s.cluster.replicas[r]
		if rep.fetcher != f || !rep.ask {
			continue
		}
		if rep.held() || rep.abstains {
			rest = append(rest, r)
			continue
		}
		rep.ask = false
		m.parts = append(m.parts, part{
			partition: rep.partition, replica: r, from: rep.log.end, position: rep.log.endPosition(),
			epoch: rep.epoch, lastEpoch: rep.log.lastEpoch(),
		})
	}
	thread.asks = rest
	m.bytes = 120 + 40*int64(len(m.parts))
	thread.inFlight = true
	thread.sentAt, thread.patience = now, s.patienceOf(thread)
	if !thread.established {
		m.dial = thread.patience
	}
	if !thread.socketTimer {
		thread.socketTimer = true
		s.engine.Schedule(now.Add(thread.patience), evFetcherSocket, sim.Entity(f), 0)
	}
	s.net.send(id, now)
}

// repeater is how the sender's kernel repeats what carries a message.
func (s *servers) repeater(m *message) tcpTimer {
	switch {
	case m.dial > 0:
		return s.net.synTimer(m.from, m.dial)
	case m.kind == msgFetch:
		return s.net.dataTimer(m.from, s.net.fetchers[m.fetcher].fetchAcked)
	case m.kind == msgFetchReply:
		return s.net.dataTimer(m.from, s.net.fetchers[m.fetcher].answerAcked)
	default:
		return s.net.dataTimer(m.from, 0)
	}
}

// releaseStuck sends on what waited for a cut that is gone.
func (s *servers) releaseStuck(now sim.Time) {
	kept := s.net.stuck[:0]
	for _, id := range s.net.stuck {
		m := &s.net.messages[id]
		if s.net.links[s.net.link(m.from, m.to)].cuts > 0 {
			kept = append(kept, id)
			continue
		}
		m.stuck = false
		var again sim.Time
		switch br := &s.net.brokers[min(int(m.from), s.plan.brokers-1)]; {
		case m.kind != msgControl || m.dial == 0:
			timer := s.repeater(m)
			again = timer.afterHeal(m.leftAt, now)
		case channelOf(m.sub) == alterChannel:
			again = s.net.reconnects(m.stream, m.from, br.dialed[alterChannel], now, 0)
		case !br.beatWait || m.number != int64(br.beat) || br.beatSince.Add(s.plan.cluster.Config.HeartbeatInterval) <= br.opens:
			s.net.free(id) // given up before it could be sent
			continue
		default:
			again = max(now, br.opens)
		}
		s.net.arriveAt(again.Add(s.net.latency(m)), id)
	}
	s.net.stuck = kept
}
