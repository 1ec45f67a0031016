package results

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/lossbound"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// fillLossBound adds the worst-case loss of acknowledged records to counts.
func (st *Stage) fillLossBound(counts *tally.Counts) {
	run := lossbound.Run{Seed: st.Seed, PriorUptime: st.PriorUptime, KeyShares: st.PartitionShareCache}
	for i := range st.Faults.BrokerFaults() {
		b := &st.Faults.BrokerFaults()[i]
		if b.ScenarioFault.Kind == scenario.RollingRestart || b.IsOperatorStop { // Package lossbound times these steps itself.
			continue
		}
		for _, id := range b.Brokers {
			cluster := st.Cluster.ClusterOf(id)
			run.Outages = append(run.Outages, lossbound.Outage{
				Cluster: cluster, Broker: id - kafka.BrokerID(st.Cluster.BrokerIDOffset(cluster)),
				StartAt: b.At.Sub(0), RestartAt: b.RestartAt().Sub(0), InSyncAt: b.InSyncAt().Sub(0),
			})
		}
	}
	run.Fill(counts)
}
