package main

import (
	"fmt"
	"strings"
)

// randomFault returns the YAML of a random fault of any kind. The fault may be invalid for the
// scenario.
func (g *scenarioGenerator) randomFault(int) string {
	if g.timeScale == "years" || g.Bernoulli(0.15) {
		return g.randomStochasticFault()
	}
	at := g.pickByTimeScale([]string{"0 s", "5 s", "8 s", "10 s", "10 s", "20 s", "70 s"},
		[]string{"1 min", "40 min", "50 min", "50 min", "11 h"}, nil)
	duration := ""
	if g.Bernoulli(0.8) {
		duration = ", duration: " + g.Pick("1 ms", "500 ms", "5 s", "20 s", "2 min", "1 h", "3 d")
	}
	kind, args := g.randomFaultKindAndArgs()
	return fmt.Sprintf("{at: %s, kind: %s, %s%s}", at, kind, args, duration)
}

// randomFaultKindAndArgs returns a random fault kind and the YAML keys that it requires.
func (g *scenarioGenerator) randomFaultKindAndArgs() (kind, args string) {
	kind = g.Pick("broker_crash", "broker_crash", "broker_stop", "broker_pause", "machine_loss", "disk_loss",
		"slow_disk", "rack_loss", "partition", "network_delay",
		"network_loss", "controller_crash", "consumer_crash", "consumer_pause", "consumer_stop", "slow_downstream",
		"producer_crash", "rolling_restart",
		"config_change", "add_partitions", "evacuation")
	switch kind {
	case "rack_loss":
		return kind, fmt.Sprintf("target: rack %d", 1+g.IntN(g.rackCount))
	case "partition", "network_delay", "network_loss":
		more := map[string]string{
			"partition":     "",
			"network_delay": ", delay: " + g.Pick("1 ms", "80 ms", "5 s"),
			"network_loss":  ", loss: " + g.Pick("0.1 %", "20 %", "100 %"),
		}[kind]
		return kind, "between: [[broker 1], [" +
			g.Pick("clients", "broker 2", "broker 2, broker 3", "active controller") + "]]" + more
	case "controller_crash":
		return kind, "target: " + g.Pick("active controller", "controller 101")
	case "consumer_crash", "consumer_pause", "consumer_stop":
		return kind, "target: " + g.randomConsumerTarget()
	case "slow_downstream":
		return kind, "target: " + g.randomConsumerTarget() + ", factor: " + g.Pick("1.5", "10", "100000")
	case "producer_crash":
		return kind, "target: producer " + g.Pick(append(g.producerNames, "p0")...)
	case "rolling_restart":
		return kind, "target: " + g.Pick("each", g.randomConsumerTarget()) + ", pause: " +
			g.Pick("0 s", "30 s")
	case "config_change":
		return kind, "topic: " + g.Pick(g.topicNames...) +
			", config: {" + g.Pick("min.insync.replicas: 1", "min.insync.replicas: 3", "retention.ms: 1000",
			"unclean.leader.election.enable: true") + "}"
	case "add_partitions":
		return kind, "topic: " + g.Pick(g.topicNames...) + ", partitions: " + g.Pick("12", "600")
	case "evacuation":
		return kind, "target: cluster main, to: cluster other"
	case "slow_disk":
		return kind, "target: " + g.randomBrokerTarget() + ", factor: " + g.Pick("2", "50", "1000000")
	}
	return kind, "target: " + g.randomBrokerTarget()
}

func (g *scenarioGenerator) randomBrokerTarget() string {
	return g.Pick("random", fmt.Sprintf("broker %d", 1+g.IntN(g.brokerCount)),
		"leader of "+g.Pick(g.partitionNames...), "follower of "+g.Pick(g.partitionNames...))
}

func (g *scenarioGenerator) randomConsumerTarget() string {
	group := g.Pick(append(g.consumerGroupNames, "g0")...)
	return g.Pick("member 1 of "+group, "member 2 of "+group, "members of "+group)
}

// randomStochasticFault returns the YAML of a failure process: a fleet preset, a trace file or a
// distribution of times between failures.
func (g *scenarioGenerator) randomStochasticFault() string {
	if g.Bernoulli(0.3) {
		return "{fleet: " + g.Pick("aws_ebs", "aws_nvme", "own_hdd") + ", rates: " +
			g.Pick("low", "likely", "high") + "}"
	}
	if g.Bernoulli(0.1) {
		return "{process: trace, file: failures.csv, kind: broker_crash, duration: 10 s}"
	}
	mtbf := g.pickByTimeScale([]string{"10 s", "2 min", "4000 h"}, []string{"4 h", "100 h"},
		[]string{"4000 h", "100000 h"})
	distribution := g.Pick("exponential, mtbf: "+mtbf, "weibull, shape: 0.7, mtbf: "+mtbf,
		"lognormal, median: "+mtbf+", p99: 200000 h")
	downtime := g.Pick("1 s", "10 min", "{exponential: 5 min}", "{lognormal: {median: 1 min, p99: 2 h}}")
	unit := g.Pick("broker broker_crash", "broker broker_pause", "disk disk_loss", "machine machine_loss",
		"rack rack_loss", "controller controller_crash", "client consumer_crash", "cluster broker_stop, together: 2")
	each, kind, _ := strings.Cut(unit, " ")
	return fmt.Sprintf("{process: %s, each: %s, kind: %s, duration: %s}", distribution, each, kind, downtime)
}
