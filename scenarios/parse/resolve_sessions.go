package parse

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

type rawSessions struct {
	length, every yamlValue[time.Duration]
	noStop        yamlValue[float64]
	regionChange  yamlValue[rawRegionChange]
}

func sessionsSchema(f *rawSessions) mapSchema {
	return mapSchema{"sessions", []mapField{
		{
			"length",
			"the mean length of a session, such as 40 min",
			durationDecoder(&f.length, time.Millisecond).required(),
		},
		{
			"every",
			"time between two events of a session, such as 30 s",
			durationDecoder(&f.every, time.Millisecond).required(),
		},
		{
			"no_stop",
			"the fraction of sessions that end without a stop event, such as 3 % (default: 0 %)",
			ratioDecoder(&f.noStop, 0, 1),
		},
		{
			"change_region",
			"sessions that continue in another region, such as {share: 2 %, to: player-eu} (default: none)",
			mapDecoder(&f.regionChange, regionChangeSchema),
		},
	}}
}

type rawWindows struct{ gap, size, grace yamlValue[time.Duration] }

func windowsSchema(f *rawWindows) mapSchema {
	return mapSchema{"windows", []mapField{
		{
			"session",
			"the inactivity gap that ends a session window, such as 30 min",
			durationDecoder(&f.gap, time.Millisecond),
		},
		{
			"size",
			"the length of a tumbling window, such as 5 min; replaces session",
			durationDecoder(&f.size, time.Millisecond),
		},
		{
			"grace",
			"how long a window accepts records after its end, in stream time (default: 0 s)",
			durationDecoder(&f.grace, 0),
		},
	}}
}

// maxEventsPerSession limits the mean number of events in a session, because the models hold all
// events of a session in memory.
const maxEventsPerSession = 10_000

// resolveSessions sets the sessions of a producer, whose IDs are its record keys.
func (s *resolver) resolveSessions(p *scenario.Producer, f *rawProducer) {
	v := &f.sessions.val
	if !f.sessions.valid || !v.length.valid || !v.every.valid {
		return
	}
	switch {
	case v.every.val > v.length.val:
		s.errorf(v.every.node.Position,
			"every: %s is longer than the session's length of %s; lower every or raise length",
			v.every.node.Text, v.length.node.Text)
	case v.length.val/v.every.val > maxEventsPerSession:
		s.errorf(v.every.node.Position, "every: a session would have more than %d events; raise every or lower length",
			maxEventsPerSession)
	case f.keys.isSet() || f.hasNoRecordKeys.isSet():
		s.errorf(f.sessions.node.Position,
			"sessions: the session ID is the record key, so the producer cannot also have keys; remove keys")
	case p.Partitioner != scenario.DefaultPartitioner:
		s.errorf(f.sessions.node.Position,
			"partitioner applies only to records without a key, but the session ID is the key; remove partitioner")
	}
	p.Sessions = &scenario.Sessions{Length: v.length.val, Every: v.every.val, NoStop: v.noStop.val}
	p.Keys = scenario.KeyDistribution{Count: scenario.SessionKeyCount}
}

// resolveWindows returns the windows of a group, or nil if it has none.
func (s *resolver) resolveWindows(f *rawConsumerGroup) *scenario.Windows {
	if !f.windows.valid {
		return nil
	}
	v := &f.windows.val
	if v.gap.isSet() == v.size.isSet() {
		s.errorf(
			f.windows.node.Position,
			"windows needs exactly one of session and size; write {session: 30 min} for session windows or {size: 5 "+
				"min} for tumbling windows",
		)
	}
	return &scenario.Windows{Gap: v.gap.val, Size: v.size.val, Grace: v.grace.val, Deduplicate: f.deduplicate.val}
}

// checkWindowInputs reports groups with windows that receive records without a session.
func (s *resolver) checkWindowInputs() {
	for i := range s.spec.Groups {
		g := &s.spec.Groups[i]
		n := s.file.consumers.val[i].val.windows.node
		if g.Windows == nil {
			continue
		}
		for _, p := range s.spec.ProducersReaching(g) {
			switch producer := &s.spec.Producers[p]; {
			case p >= len(s.file.producers.val) || s.file.producers.val[p].val.sessions.isSet():
			case producer.Arrivals == scenario.SendPerServiceCall:
				s.errorf(
					n.Position, "windows are per session, but the records of service %[1]s have no sessions; "+
						"under producers, write {name: %[1]s, sessions: {length: 40 min, every: 30 s}}", producer.Name,
				)
			default:
				s.errorf(
					n.Position, "windows are per session, but producer %s has no sessions; "+
						"add sessions: {length: 40 min, every: 30 s} to it", producer.Name,
				)
			}
		}
	}
}
