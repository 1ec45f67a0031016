package tally

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// A Registered is what the controllers have registered of a partition, and who of its brokers
// answers.
type Registered struct {
	Replicas, InSync, MinISR int
	Adding                   int // of the replicas, by a reassignment: nobody misses them in the ISR (Partition.isUnderReplicated)

	Led     bool // a leader is registered, and its process runs and is registered
	Answers bool // it answers clients
	Silent  bool // another member of the ISR does not answer it
	All     bool // producers wait for the whole ISR (acks=all)
}

// A Standing is what a partition lacks at an instant. Availability is measured by it, in the
// models and on real Kafka alike.
type Standing struct {
	Leaderless, UnderReplicated, UnderMinISR bool
	Unavailable                              bool // a write at its producers' acks would wait for a repair
}

// Standing says what r means.
func (r *Registered) Standing() Standing {
	s := Standing{
		Leaderless: !r.Led, UnderReplicated: r.InSync < r.Replicas-r.Adding,
		UnderMinISR: r.InSync < scenario.EffectiveMinISR(r.MinISR, r.Replicas),
	}
	s.Unavailable = s.Leaderless || !r.Answers || r.All && (s.UnderMinISR || r.Silent)
	return s
}
