package ordinary

import (
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
)

// addFaults adds one or two faults, which often overlap. It returns when the first one begins and
// when the last one ends, in seconds.
func (g *generator) addFaults() (firstAt, lastEnd float64) {
	g.Linef("faults:")
	firstAt = 30
	if g.hasLongJobs {
		firstAt = 900
	}
	at := firstAt
	for range g.PickInt(1, 2) {
		draw := builder.Pick(g, g.brokerOutage, g.brokerOutage, g.brokerOutage, g.networkPartition, g.degradation,
			g.clientFault, g.clientFault)
		faults, seconds := draw(g.PickInt(20, 60, 150))
		for keys := range strings.SplitSeq(faults, "\n") {
			g.Itemf("{at: %.0f s, %s}", at, keys)
		}
		lastEnd = max(lastEnd, at+float64(seconds))
		at += builder.Pick(g, 10.0, 40, 90)
	}
	return firstAt, lastEnd
}

// Each of the following methods returns the keys of a fault, and how long the fault really lasts. The
// crash of a split producer has a line for each part.

func (g *generator) brokerOutage(seconds int) (string, int) {
	switch kind := g.Pick("broker_crash", "broker_stop", "broker_pause", "machine_loss", "disk_loss", "zone_loss",
		"rolling_restart"); kind {
	case "zone_loss":
		return fmt.Sprintf("kind: zone_loss, target: zone %d, duration: %d s", g.PickInt(1, 2, 3), seconds), seconds
	case "rolling_restart":
		return "kind: rolling_restart, target: each, duration: 5 s, pause: 10 s", 25 * g.brokers
	default:
		return fmt.Sprintf("kind: %s, target: %s, duration: %d s", kind, g.broker(), seconds), seconds
	}
}

func (g *generator) networkPartition(seconds int) (string, int) {
	sides := builder.Pick(g,
		"["+g.broker()+"], [clients]",
		"[rack 1], [rack 2, rack 3]",
		"[producer "+strings.Join(builder.Pick(g, g.producers...), ", producer ")+"], [rack 1, rack 2, rack 3]",
		"[member 1 of "+builder.Pick(g, g.groups...).name+"], [rack 1, rack 2, rack 3]")
	return fmt.Sprintf("kind: partition, between: [%s], duration: %d s", sides, seconds), seconds
}

func (g *generator) degradation(seconds int) (string, int) {
	keys := g.Pick("slow_disk, factor: 20", "slow_cpu, factor: 10", "network_delay, delay: 100 ms",
		"network_loss, loss: 2 %")
	return fmt.Sprintf("kind: %s, target: %s, duration: %d s", keys, g.broker(), seconds), seconds
}

func (g *generator) clientFault(seconds int) (string, int) {
	x := builder.Pick(g, g.groups...)
	switch kind := g.Pick("consumer_crash", "consumer_stop", "consumer_pause", "consumer_hang",
		"slow_downstream", "slow_downstream", "rolling_restart", "producer_crash"); kind {
	case "producer_crash":
		keys := fmt.Sprintf("kind: producer_crash, duration: %d s, target: producer ", seconds)
		return keys + strings.Join(builder.Pick(g, g.producers...), "\n"+keys), seconds
	case "rolling_restart":
		return "kind: rolling_restart, target: members of " + x.name + ", duration: 2 s, pause: 5 s",
			120 + int(6*x.pollSeconds)
	case "slow_downstream":
		// The group gets twice the load that it can process, or its full polls also exceed their limit.
		factor := math.Ceil(max(2/x.utilization, builder.Pick(g, 0, 1.5*x.pollLimit/x.pollSeconds)))
		return fmt.Sprintf("kind: slow_downstream, target: members of %s, factor: %.0f, duration: %d s",
			x.name, factor, seconds), seconds
	default:
		return fmt.Sprintf("kind: %s, target: member 1 of %s, duration: %d s", kind, x.name, seconds), seconds
	}
}

func (g *generator) broker() string { return fmt.Sprint("broker ", 1+g.IntN(g.brokers)) }
