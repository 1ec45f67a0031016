package suite

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// networkFaultWeight is how much more likely each kind of network fault is than another kind. Its effect
// depends on both its ends, and that of loss and delay also on their severity.
const networkFaultWeight = 4

// faultKinds returns one or two kinds of faults that can be injected into containers.
func (g *generator) faultKinds() []scenario.FaultKind {
	var all []scenario.FaultKind
	for _, kind := range scenario.AllFaultKinds {
		switch traits := kind.Traits(); {
		case traits.RealKafkaUnsupportedReason != "":
		case kind == scenario.RackLoss, kind == scenario.SlowCPU: // Containers only approximate these.
		case traits.Scope == scenario.AffectsNetwork:
			all = append(all, slices.Repeat([]scenario.FaultKind{kind}, networkFaultWeight)...)
		default:
			all = append(all, kind)
		}
	}
	return []scenario.FaultKind{pick(g, all...), pick(g, all...)}[:pick(g, 1, 2)]
}

// addFault adds a fault with the keys that its kind allows. A second fault usually overlaps the first.
func (g *generator) addFault(d *draft, kind scenario.FaultKind) {
	syntax := kind.Traits().YAMLSyntax
	at := warmupSeconds + 1
	if len(d.faults) > 0 {
		at = d.lastFaultAt + pick(g, 1, 3, 6)
	}
	entries := []string{fmt.Sprintf("at: %d s", at), "kind: " + kind.String(), g.target(d, &syntax)}
	for _, key := range syntax.RequiredKeys {
		entries = append(entries, g.faultEntry(key))
	}
	for _, key := range syntax.OptionalKeys {
		entries = append(entries, g.sometimes(0.3, g.faultEntry(key)))
	}
	seconds := pick(g, 3, 6, 12, 12, 18)
	switch {
	case kind == scenario.RollingRestart: // Its duration applies to each process, and each needs about 9 s to return.
		entries = append(entries, "duration: 1 s")
		seconds = 24
	case g.random.Bernoulli(0.9): // Otherwise the fault is permanent, as some kinds must be.
		entries = append(entries, fmt.Sprintf("duration: %d s", seconds))
	}
	d.faults = append(d.faults, mapOf(entries...))
	d.lastFaultAt = at
	d.lastFaultEnd = max(d.lastFaultEnd, at+seconds)
}

// target returns the entry for one of the targets that a fault allows, or "". Two in five faults that can have two
// sides affect all clients or two chosen sides instead.
func (g *generator) target(d *draft, syntax *scenario.FaultSyntax) string {
	member := pick(g, fmt.Sprint("member ", 1+g.random.IntN(d.members)), "member 1", "members") + " of readers"
	targets := map[scenario.TargetKind]string{ // The scenarios have no racks, nodes or second cluster.
		scenario.TargetBroker:           g.broker(),
		scenario.TargetLeaderOf:         "leader of events-0",
		scenario.TargetFollowerOf:       "follower of events-0",
		scenario.TargetRandomBroker:     "random",
		scenario.TargetEachBroker:       "each",
		scenario.TargetController:       "controller 101",
		scenario.TargetActiveController: "active controller",
		scenario.TargetGroupMember:      member,
		scenario.TargetProducer:         "producer app",
		scenario.TargetClients:          "clients",
		scenario.TargetService:          pick(g, "store", "instance 1 of store"),
	}
	kinds := slices.DeleteFunc(slices.Clone(syntax.AllowedTargets), func(kind scenario.TargetKind) bool {
		return targets[kind] == ""
	})
	if len(kinds) == 0 {
		return ""
	}
	target := "target: " + targets[pick(g, kinds...)]
	if syntax.AllowsBetweenKey {
		return pick(g, target, target, target, "target: clients", g.faultEntry("between"))
	}
	return target
}

func (g *generator) broker() string { return fmt.Sprint("broker ", 1+g.random.IntN(3)) }

// faultEntry returns a key of a fault with a random value. It returns "" for a key that is never drawn.
func (g *generator) faultEntry(key string) string {
	var value string
	switch key {
	case "between":
		value = pick(g, "[[broker 1], [broker 2, broker 3]]", "[[broker 1], [broker 2]]", "[[broker 2], [clients]]",
			"[[broker 3], [active controller]]",
			"[[leader of events-0], [follower of events-0]]",
			"[[broker 1, clients], [broker 2, broker 3, active controller]]")
	case "delay":
		value = g.logUniform(10, 500) + " ms"
	case "jitter":
		value = "5 ms"
	case "loss":
		value = g.logUniform(1, 30) + " %"
	case "factor":
		value = g.logUniform(2, 50)
	case "share":
		value = g.logUniform(1, 50) + " %"
	case "config":
		value = pick(g, "{min.insync.replicas: 1}", "{min.insync.replicas: 3}",
			"{unclean.leader.election.enable: true}")
	case "topic":
		value = "events"
	case "pause":
		value = "2 s"
	case "protocol":
		value = "consumer"
	case "to":
		value = pick(g, "[1, 2]", "[2, 3]", "[3]", "[2, 3, 4]")
	case "count":
		value = "1"
	case "throttle":
		value = pick(g, "500 KB/s", "5 MB/s")
	default:
		return ""
	}
	return key + ": " + value
}

// logUniform returns a number with two significant digits whose logarithm is uniformly distributed.
func (g *generator) logUniform(low, high float64) string {
	return format.Decimal(format.RoundSignificant(low*math.Pow(high/low, g.random.Float64()), 2))
}
