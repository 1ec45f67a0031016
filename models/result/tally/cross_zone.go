package tally

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// CrossZoneTraffic holds the bytes that passed between the racks of a cluster, summed over all
// clusters, from the end of the warm-up to the end of the load.
type CrossZoneTraffic struct {
	Producers, Replication, Consumers float64
	Seconds                           float64 // length of the period; 0 if the traffic was not measured
}

// addCrossZoneMetrics adds network.cross_zone, in total and by kind of traffic, if a cluster has
// several racks.
func (c *Counts) addCrossZoneMetrics(l *metricValueList) {
	if !c.Spec.HasSeveralRacks() {
		return
	}
	t := &c.CrossZone
	add := func(label string, bytes float64) {
		if t.Seconds > 0 {
			bytes /= t.Seconds
		}
		l.addOptionalValue(metricname.NetworkCrossZone, label, bytes, t.Seconds > 0)
	}
	add("", t.Producers+t.Replication+t.Consumers)
	for i, bytes := range []float64{t.Producers, t.Replication, t.Consumers} {
		add(metricname.OfTraffic(scenario.TrafficKinds[i]), bytes)
	}
}
