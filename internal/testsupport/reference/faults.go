package reference

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
)

// Times in seconds.
const (
	firstFaultAt = 30
	recoveryTime = 75 // from the end of the last fault to the end of the load
)

// A fault writes itself with the given start and duration, and returns when it ends. All three are in seconds.
type fault func(at, duration int) (end int)

// addFaults writes the faults and the duration of the scenario. Consecutive seeds take turns with the first fault, so
// that a short range of seeds covers all kinds.
func (g *generator) addFaults(seed int, durations ...int) {
	const member = "target: member 1 of g1"
	combinable := []fault{
		g.onBroker("broker_crash"),
		g.onBroker("broker_stop"),
		g.onBroker("broker_pause"),
		g.onBroker("machine_loss"),
		g.onBroker("disk_loss"),
		g.onBroker("replace_broker", "replace_broker, throttle: 30 MB/s"),
		g.onBroker("slow_disk, factor: 3", "slow_disk, factor: 20"),
		g.onBroker("slow_cpu, factor: 4", "slow_cpu, factor: 20"),
		g.onBroker("network_delay, delay: 20 ms", "network_delay, delay: 200 ms"),
		g.onBroker("network_loss, loss: 1 %", "network_loss, loss: 10 %"),
		g.cutOffBroker,
		g.oneOf("partition, between: [[broker 1], [clients]]", "partition, between: [[rack 1], [rack 2, rack 3]]"),
		g.oneOf("partition, between: [[producer p], [rack 1, rack 2, rack 3]]",
			"partition, between: [[member 2 of g1], [rack 1, rack 2, rack 3]]"),
		g.oneOf("zone_loss, target: zone 1", "zone_loss, target: zone 2"),
		g.oneOf("controller_crash, target: active controller"),
		g.oneOf("consumer_crash, " + member),
		g.oneOf("consumer_stop, " + member),
		g.oneOf("consumer_pause, " + member),
		g.oneOf("consumer_hang, " + member),
		g.oneOf("slow_downstream, factor: 10, "+member, "slow_downstream, factor: 3, target: members of g1"),
		g.oneOf("producer_crash, target: producer p"),
		g.restartConsumers,
	}
	all := slices.Concat(combinable, []fault{g.restartBrokers, g.addBrokers, g.electUnclean, g.overloadSurvivors})
	at := int(g.age.Seconds()) + firstFaultAt
	first := seed % len(all)
	g.Linef("faults:")
	end := all[first](at, g.PickInt(durations...))
	if first < len(combinable) && g.Bernoulli(0.4) {
		second := builder.Pick(g, slices.Delete(combinable, first, first+1)...)
		end = max(end, second(at+g.PickInt(10, 40), g.PickInt(20, 60)))
	}
	g.Linef("duration: %d s", end+recoveryTime)
}

// oneOf returns a fault with one of the variants, each of which is a kind followed by its keys.
func (g *generator) oneOf(variants ...string) fault {
	return func(at, duration int) int { return g.addFault(at, duration, g.Pick(variants...)) }
}

// onBroker is like oneOf, and adds a broker as the target.
func (g *generator) onBroker(variants ...string) fault {
	return func(at, duration int) int {
		return g.addFault(at, duration, fmt.Sprintf("%s, target: broker %d", g.Pick(variants...), g.takeBroker()))
	}
}

func (g *generator) addFault(at, duration int, kindAndKeys string) (end int) {
	g.Itemf("{at: %d s, kind: %s, duration: %d s}", at, kindAndKeys, duration)
	return at + duration
}

func (g *generator) takeBroker() int {
	i := g.IntN(len(g.unharmedBrokers))
	id := g.unharmedBrokers[i]
	g.unharmedBrokers = slices.Delete(g.unharmedBrokers, i, i+1)
	return id
}

func (g *generator) cutOffBroker(at, duration int) int {
	return g.addFault(at, duration, g.partitionFromPeers(g.takeBroker()))
}

// partitionFromPeers returns a partition between one broker and all others. Controllers and clients still reach it.
func (g *generator) partitionFromPeers(id int) string {
	var peers []string
	for peer := 1; peer <= g.brokers; peer++ {
		if peer != id {
			peers = append(peers, fmt.Sprint("broker ", peer))
		}
	}
	return fmt.Sprintf("partition, between: [[broker %d], [%s]]", id, strings.Join(peers, ", "))
}

func (g *generator) restartConsumers(at, _ int) int {
	g.addFault(at, 2, "rolling_restart, target: members of g1, pause: 5 s")
	return at + 60
}

func (g *generator) restartBrokers(at, _ int) int {
	g.addFault(at, 5, "rolling_restart, target: each, pause: 10 s")
	return at + 25*g.brokers
}

func (g *generator) addBrokers(at, duration int) int {
	g.Itemf("{at: %d s, kind: add_brokers, count: 3%s}", at, g.Pick("", ", throttle: 30 MB/s"))
	return at + duration
}

// electUnclean cuts a leader off until it is alone in the ISR, which takes up to 45 s, and then takes it down.
func (g *generator) electUnclean(at, _ int) int {
	g.allowsUncleanElections = true
	if g.acks == "all" {
		g.minISR = 1
	}
	id := g.takeBroker()
	end := g.addFault(at, 75, g.partitionFromPeers(id))
	return g.addFault(end-5, 30, fmt.Sprintf("%s, target: broker %d", g.Pick("broker_crash", "disk_loss"), id))
}

// overloadSurvivors takes a third of the brokers down. The others then have to send a quarter more, which is 112 % of
// their network's capacity.
func (g *generator) overloadSurvivors(at, _ int) int {
	g.groups = 3
	g.replicas = 2
	g.minISR = 1
	g.bottleneck = network
	g.brokerUtilization = 0.9
	return g.addFault(at, 90, g.Pick("zone_loss", "broker_stop", "broker_crash")+", target: rack 1")
}
