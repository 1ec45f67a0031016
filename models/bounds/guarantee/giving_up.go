package guarantee

import (
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// DescribeEarlierFailures returns a text for each producer that gives up a send sooner than before, and before a failed
// leader is replaced. That weakens no guarantee, because the application sees the error. A simulation shows it only if
// the scenario has a suitable fault.
func (d *Diff) DescribeEarlierFailures(before, after *scenario.Spec) (texts []string) {
	for _, pair := range d.Producers {
		was := &before.Producers[pair.OldIndex]
		is := &after.Producers[pair.NewIndex]
		if is.HasOutbox { // Its relay repeats a failed send.
			continue
		}

		cluster := &after.Clusters[after.Topics[is.Topic].Cluster]
		failover := controller.LatestFencing(cluster.Config.SessionTimeout).Seconds()
		add := func(effect string, oldSeconds, seconds float64) {
			if seconds < min(oldSeconds, failover) {
				texts = append(texts, is.Name+": "+effect+" "+format.RoundedSeconds(seconds))
			}
		}

		add("sends can fail at a change of leader, because retries end after", retrySeconds(was), retrySeconds(is))
		add("sends fail at a full buffer, because they wait at most",
			was.Config.MaxBlock.Seconds(), is.Config.MaxBlock.Seconds())
	}
	return texts
}

// retrySeconds returns how long a producer retries a send that is rejected at once.
func retrySeconds(p *scenario.Producer) float64 {
	seconds := p.Config.DeliveryTimeout.Seconds()
	if p.Config.Acks == scenario.AcksNone && !clientrules.ProducerOf(p.Client).ConnectUsesRetry {
		return seconds // Without a response, nothing uses up a retry.
	}
	return min(seconds, clientrules.BackoffSeconds(p, p.Config.Retries))
}
