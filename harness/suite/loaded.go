package suite

import (
	"fmt"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// The total traffic of a loaded scenario, in records per second. The caller's check rejects what its machine cannot carry.
const (
	minLoadedRate = 10_000
	maxLoadedRate = 30_000
)

// maxLoadedDraws limits the draws of a loaded scenario. It is high because a small machine accepts few of them.
const maxLoadedDraws = 1200

// The course of a loaded scenario, in seconds.
const (
	loadedWarmup   = 15 // Client JVMs compile their code meanwhile.
	loadedFaultAt  = 25
	loadedRecovery = 45 // of load after the last fault, for a broker to restart and catch up
)

// An incident is the kind of failure in a loaded scenario.
type incident int

const (
	crash incident = iota
	cutOffLeader
	lostDisk
	rollingRestart
	uncleanElection
	slowNetwork
	noIncident
	deployment // of the consumers
)

// A loadedCase is an incident, and the acks of the large topic.
type loadedCase struct {
	incident incident
	acks     string
}

// loadedCases take turns. Those that can lose records come with both acks, and so with both kinds of windows.
var loadedCases = [...]loadedCase{
	{crash, "1"},
	{cutOffLeader, "1"},
	{lostDisk, "1"},
	{rollingRestart, "1"},
	{uncleanElection, "1"},
	{crash, "all"},
	{cutOffLeader, "all"},
	{lostDisk, "all"},
	{rollingRestart, "all"},
	{uncleanElection, "all"},
	{slowNetwork, "all"},
	{noIncident, "all"},
	{deployment, "all"},
}

// LoadedCaseCount is the length of a series that has each case of the loaded suite once.
const LoadedCaseCount = len(loadedCases)

// HasCoarseWindows reports whether the default answer for a loaded case must use a coarse copy, as it would at a
// higher load.
func HasCoarseWindows(number int) bool { return number%2 == 0 }

// drawLoaded returns a scenario like an ordinary cluster at its peak: a large topic of clicks, a small one of payments,
// and a busy group for each.
func drawLoaded(seed uint64, number int, check func(*scenario.Spec) error) (string, error) {
	g := &generator{random: rng.New(rng.DeriveSeed(seed, uint64(number)), "suite", "loaded"), check: check}
	c := loadedCases[(number-1)%LoadedCaseCount]
	base := draft{
		name: Loaded.Names(seed, number)[0], seed: seed, warmup: loadedWarmup, recovery: loadedRecovery,
		drain: "2 min", runs: 6,
		// The batch model's windows get their full budget only if an objective depends on them.
		objectives: []string{"max(lag.time) < 1 min", "max(produce.stall) < 30 s", "records.lost.acked == 0"},
	}

	d, err := g.drawUntilAccepted(base, maxLoadedDraws, func(d *draft) {
		g.addLoadedWorkload(d, c, number)
		g.addIncident(d, c.incident)
	})
	return d.text(), err
}

// addLoadedWorkload keeps Kafka's default timeouts. Every third case has an autoscaler on lag, and every third has
// clicks without keys, which move to the other partitions while a broker is unavailable.
func (g *generator) addLoadedWorkload(d *draft, c loadedCase, number int) {
	const paymentsRate = 1000
	clicksRate := minLoadedRate - paymentsRate + 1000*g.random.IntN((maxLoadedRate-minLoadedRate)/1000+1)

	d.cluster = mapOf("brokers: 3, controllers: 1, hardware: container", "features: {eligible_leader_replicas: true}",
		configOf("min.insync.replicas: 2", "offsets.topic.num.partitions: 3"))
	clicksConfig := ""
	if c.incident == uncleanElection {
		clicksConfig = configOf("min.insync.replicas: 1", "unclean.leader.election.enable: true")
	}
	d.topics = []string{
		mapOf("name: clicks, partitions: 12, replication_factor: 3", clicksConfig),
		"{name: payments, partitions: 6, replication_factor: 3}",
	}

	routing := "client: " + pick(g, "java", "franz-go") + ", keys: {count: 100000}"
	timeout := ""
	if number%3 == 0 || c.incident == noIncident {
		routing = "client: java"
		timeout = "partitioner.availability.timeout.ms: 1000"
	}
	d.producers = []string{
		mapOf("name: web, topic: clicks, instances: 2", fmt.Sprintf("rate: %d/s", clicksRate), "record_size: 100 B",
			routing, configOf("acks: "+c.acks, "linger.ms: "+pick(g, "20", "50"), timeout)),
		mapOf("name: checkout, topic: payments", fmt.Sprintf("rate: %d/s", paymentsRate), "record_size: 200 B",
			"client: "+pick(g, "java", "franz-go", "librdkafka"), "keys: {count: 10000}",
			configOf("acks: all", "linger.ms: 20")),
	}

	autoscaler := ""
	if number%3 == 1 && c.incident != deployment { // The harness cannot restart autoscaled consumers.
		// Automatic commits leave up to 5 s of traffic as lag, which must not add a consumer.
		autoscaler = fmt.Sprintf("autoscaler: {kind: keda, lag_threshold: %d, min: 2, max: 4}", 3*clicksRate)
	}
	d.groups = []string{
		g.busyGroup("sessions", "clicks", clicksRate, 2, autoscaler),
		g.busyGroup("ledger", "payments", paymentsRate, 1, ""),
	}
}

// busyGroup returns a group whose members are 60 to 85 % busy.
func (g *generator) busyGroup(name, topic string, rate, members int, autoscaler string) string {
	utilization := float64(60+5*g.random.IntN(6)) / 100
	milliseconds := 1000 * utilization * float64(members) / float64(rate)

	// startup covers the time that a new client's container and runtime need.
	return mapOf("group: "+name, "topics: ["+topic+"]", "client: "+pick(g, "java", "franz-go"),
		fmt.Sprint("members: ", members), pick(g, "", "protocol: cooperative"), "startup: 10 s",
		fmt.Sprintf("processing: %.3g ms", milliseconds), autoscaler)
}

// addIncident adds faults that last 2 to 4 minutes.
func (g *generator) addIncident(d *draft, kind incident) {
	seconds := pick(g, 120, 120, 120, 150, 180, 240)
	broker := g.broker()
	add := func(after int, format string, args ...any) {
		d.faults = append(d.faults, mapOf(fmt.Sprintf("at: %d s", loadedFaultAt+after), fmt.Sprintf(format, args...)))
	}
	d.lastFaultEnd = loadedFaultAt + seconds

	switch kind {
	case crash:
		add(0, "kind: broker_crash, target: %s, duration: %d s", broker, seconds)
	case cutOffLeader:
		others := pick(g, "other brokers", "controllers", "other brokers, controllers")
		add(0, "kind: partition, between: [[%s], [%s]], duration: %d s", broker, others, seconds)
	case lostDisk:
		add(0, "kind: disk_loss, target: %s, duration: %d s", broker, seconds)
	case rollingRestart: // Each of the three brokers is down for half of its turn.
		add(0, "kind: rolling_restart, duration: %[1]d s, pause: %[1]d s", seconds/6)
	case uncleanElection: // The followers leave the ISR after at most 45 s, and then the leader crashes.
		const alone = 60
		add(0, "kind: partition, between: [[%s], [other brokers]], duration: %d s", broker, alone)
		add(alone, "kind: broker_crash, target: %s, duration: %d s", broker, seconds-alone)
	case slowNetwork:
		add(0, "kind: network_delay, target: %s, delay: %d ms, duration: %d s", broker, pick(g, 25, 50, 100), seconds)
	case deployment: // Each of the two consumers restarts in its half of the time.
		add(0, "kind: rolling_restart, target: members of sessions, duration: 5 s, pause: %d s", seconds/2-15)
	case noIncident:
	}
}
