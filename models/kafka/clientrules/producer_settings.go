package clientrules

import (
	"math"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// This file combines the rules of a producer's library with its settings.

// FillsBatchPerPartition reports whether an instance of a producer fills batches for all partitions at once. Otherwise
// it stays with one partition for a while.
func FillsBatchPerPartition(p *scenario.Producer) bool {
	return p.Keys.Count > 0 || ProducerOf(p.Client).Keyless.IsPerRecord()
}

// AvoidsSlowPartitions reports whether a producer's partitioner sends fewer records to partitions that respond slowly.
func AvoidsSlowPartitions(p *scenario.Producer) bool {
	return p.Keys.Count == 0 && (p.Partitioner != scenario.DefaultPartitioner || p.Config.AdaptivePartitioner ||
		ProducerOf(p.Client).Keyless == StickyByBytes)
}

// GivesUpEarly reports whether a producer can fail a record before any delivery timeout, because it has used up its
// retries or has found no leader.
func GivesUpEarly(p *scenario.Producer) bool {
	return p.Config.Retries < math.MaxInt32 ||
		(ProducerOf(p.Client).Leaderless != WaitForLeader && !LooksUpForever(&p.Config))
}

// LosesFailedRequests reports whether a producer gives up the records of any request that fails.
func LosesFailedRequests(p *scenario.Producer) bool {
	return p.Config.Retries == 0 && p.Config.Acks != scenario.AcksNone
}

// WithUnlimitedRetries returns a copy of a producer that does not give up early. All models use it for the producers of
// consumer groups. A real consumer would reread and resend a record whose send failed, which has the same effect.
func WithUnlimitedRetries(p *scenario.Producer) *scenario.Producer {
	p = new(*p)
	p.Config.Retries = max(p.Config.Retries, math.MaxInt32)
	if ProducerOf(p.Client).Leaderless != WaitForLeader {
		p.Config.Library.MetadataRetries = scenario.Unbounded
	}
	return p
}

// LooksUpForever reports whether records wait for a leader, whatever the library's LeaderlessPolicy is.
func LooksUpForever(c *scenario.ProducerConfig) bool {
	return c.Library.MetadataRetries == scenario.Unbounded
}

// SkipsWrites reports whether a producer's requests stay in its memory until it sends a metadata request on the same
// connection.
func SkipsWrites(p *scenario.Producer) bool {
	return p.Client == scenario.KafkaPython && p.Config.Acks == scenario.AcksNone &&
		kafkaconfig.KafkaPythonSkipsWrites(p.ClientVersion)
}
