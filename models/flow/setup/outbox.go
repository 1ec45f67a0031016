package setup

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// withoutRelayTimeouts returns a scenario in which no record of an outbox expires or is dropped. The relay sends such a
// record again, so the record waits as if its client had no timeouts.
func withoutRelayTimeouts(spec *scenario.Spec) *scenario.Spec {
	if !spec.HasOutbox() {
		return spec
	}
	out := *spec
	out.Producers = slices.Clone(spec.Producers)
	for i := range out.Producers {
		if p := &out.Producers[i]; p.HasOutbox {
			p.Config.DeliveryTimeout = scenario.Forever
			p.Config.MaxBlock = scenario.Forever
		}
	}
	return &out
}

// IsRelayed reports whether the relay of an outbox writes a record stream.
func (p *Scenario) IsRelayed(s *recordstream.Stream) bool {
	return s.ForwardingGroupIndex == NoIndex && p.Spec.Producers[s.ProducerIndex].HasOutbox
}

// RelayTimeoutOf returns the delivery timeout after which the relay of an outbox sends a record again.
func (p *Scenario) RelayTimeoutOf(producer int) time.Duration {
	return p.configuredProducers[producer].Config.DeliveryTimeout
}
