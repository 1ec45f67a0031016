package parse

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

type rawFault struct {
	startTime, networkDelay, networkJitter, restartPause, mtbf yamlValue[time.Duration]
	kind                                                       yamlValue[scenario.FaultKind]
	target, destination, topic, cluster                        yamlValue[string]
	duration                                                   yamlValue[time.Duration]
	randomDuration                                             yamlValue[rawRandomDuration]
	endpointsByNetworkSide                                     yamlValue[[]yamlValue[[]yamlValue[string]]]
	packetLossFraction, slowdownFactor, errorFraction          yamlValue[float64]
	newPartitionCount, addedBrokerCount, movesPerBroker        yamlValue[int]
	topics                                                     yamlValue[[]yamlValue[string]]
	failoverOffsetMode                                         yamlValue[scenario.MirrorResumeOffsets]
	offsetSyncInterval                                         yamlValue[time.Duration]
	targetBrokers                                              yamlValue[[]yamlValue[int]]
	throttle                                                   yamlValue[unit.ByteRate]
	config                                                     yamlValue[[]scenario.Setting]
	newGroupProtocol                                           yamlValue[scenario.Protocol]
	failureDistribution                                        yamlValue[scenario.FaultDistribution]
	failingComponentKind, traceFile                            yamlValue[string]
	weibullShape                                               yamlValue[float64]
	medianFailureInterval, p99FailureInterval                  yamlValue[time.Duration]
	correlatedFailures                                         yamlValue[scenario.CorrelatedFailure]
	correlatedFailureWindow                                    yamlValue[time.Duration]
	dataLossFraction                                           yamlValue[float64]
	// value of a "fleet:" entry; if it is set, the other fields are unused
	fleetFailures yamlValue[rawFleetFailures]
}

// faultDecoder decodes an entry of the faults list. The entry is either a single fault or a
// "fleet:" entry, which expands to the typical random failures of a machine type.
func faultDecoder(f *yamlValue[rawFault]) decoder {
	single := mapDecoder(f, faultSchema)
	fleet := mapDecoder(&f.val.fleetFailures, fleetSchema)
	return decoder{
		schema: func() *jsonSchema { return &jsonSchema{OneOf: []*jsonSchema{single.schema(), fleet.schema()}} },
		decode: func(r *parser, label string, n *node) {
			if n.Kind != mapNode || n.Use("fleet") == nil {
				single.decode(r, label, n)
				return
			}
			f.node = n
			fleet.decode(r, label, n)
		},
	}
}

func faultSchema(f *rawFault) mapSchema {
	return mapSchema{"a fault", []mapField{
		{
			"at",
			"the start time, such as 30 s; a time of day needs a traffic file with timestamps",
			pointInTimeDecoder(&f.startTime, false),
		},
		{"kind", "the type of fault, such as broker_crash", faultKindDecoder(&f.kind).required()},
		{
			"target",
			"what the fault affects, such as broker 1, leader of events-0, member 1 of GROUP, " +
				"or members of GROUP for the whole group",
			stringDecoder(&f.target),
		},
		{
			"to",
			"evacuation: the destination of the producers, such as cluster standby; " +
				"group_switch: the standby cluster (default: the first one that receives the records of all the " +
				"group's topics); reassign: the destination brokers, such as [4, 5, 6]",
			unionDecoder{
				scalar: stringDecoder(&f.destination),
				list:   listDecoder(&f.targetBrokers, maxBrokers, brokerIDDecoder),
			}.toDecoder(),
		},
		{"topics", "reassign: the topics to move (default: all)", listDecoder(&f.topics, maxTopics, referenceDecoder)},
		{
			"offsets",
			"group_switch: where the group resumes: at the offsets translated by MirrorMaker 2, " +
				"at latest or at earliest (default: translated)",
			enumDecoder(&f.failoverOffsetMode, offsetModeChoices...),
		},
		{
			"every",
			"group_switch: how often MirrorMaker 2 translates offsets, and how often it writes them (default: 60 s)",
			durationDecoder(&f.offsetSyncInterval, time.Second),
		},
		{"count", "add_brokers: the number of new brokers", intDecoder(&f.addedBrokerCount, 1, maxBrokers)},
		{
			"throttle",
			"faults that move replicas: each broker's replication throttle in both directions, " +
				"such as 50 MB/s (default: no limit)",
			throughputDecoder(&f.throttle),
		},
		{
			"moves_per_broker",
			"reassign, add_brokers, remove_broker: concurrent partition moves to or from one broker, " +
				"such as 5 with Cruise Control (default: no limit)",
			intDecoder(&f.movesPerBroker, 1, maxPartitions),
		},
		{"topic", "config_change, add_partitions: the topic to change", referenceDecoder(&f.topic)},
		{
			"partitions",
			"add_partitions: the new total number of partitions",
			intDecoder(&f.newPartitionCount, 2, maxPartitions),
		},
		{"cluster", "the target's cluster, if there are several", nameDecoder(&f.cluster)},
		{"duration", "how long the fault lasts, such as 20 s (default: until the end of the run)", unionDecoder{
			scalar: durationDecoder(&f.duration, 1), object: mapDecoder(&f.randomDuration, randomDurationSchema),
		}.toDecoder()},
		{
			"between",
			"partition, network_delay, network_loss: the two sides, such as [[broker 1], [broker 2, broker 3]] " +
				"or [[broker 1], [other brokers, controllers]]; a rack includes its brokers and controllers",
			listDecoder(&f.endpointsByNetworkSide, 2, func(side *yamlValue[[]yamlValue[string]]) decoder {
				return listDecoder(side, maxBrokers, stringDecoder)
			}),
		},
		{"delay", "network_delay: the delay added to each message", durationDecoder(&f.networkDelay, 1)},
		{
			"jitter",
			"network_delay: the maximum random deviation from delay (default: 0 s)",
			durationDecoder(&f.networkJitter, 0),
		},
		{"loss", "network_loss: the fraction of packets lost, such as 5 %", ratioDecoder(&f.packetLossFraction, 0, 1)},
		{
			"factor",
			"slow_disk, slow_cpu, slow_downstream, service_slow: the slowdown factor, such as 10",
			floatDecoder(&f.slowdownFactor, 1, 1e6),
		},
		{
			"share",
			"service_errors, service_wrong: the fraction of calls that fail or return a wrong result, such as 10 %",
			ratioDecoder(&f.errorFraction, 0, 1),
		},
		{"config", "config_change: the topic's new settings", settingsDecoder(&f.config)},
		{
			"pause",
			"rolling_restart: the wait between one broker's or consumer's return and the next stop (default: 0 s)",
			durationDecoder(&f.restartPause, 0),
		},
		{
			"protocol",
			"rolling_restart of consumers: the rebalance protocol that they restart with",
			enumDecoder(&f.newGroupProtocol, choice("consumer", scenario.ConsumerProtocol)),
		},
		{
			"process",
			"random faults: the distribution of the time between failures",
			enumDecoder(&f.failureDistribution, faultDistributionChoices...),
		},
		{
			"mtbf",
			"random faults (exponential, weibull): the mean time between failures of each component, such as 4000 h",
			durationDecoder(&f.mtbf, time.Millisecond),
		},
		{
			"shape",
			"random faults (weibull): the shape parameter, such as 0.7; below 1, failures come in bursts; above 1, " +
				"they become more likely with age",
			floatDecoder(&f.weibullShape, 0.2, 20),
		},
		{
			"median",
			"random faults (lognormal): the median time between failures, such as 3000 h",
			durationDecoder(&f.medianFailureInterval, time.Millisecond),
		},
		{
			"p99",
			"random faults (lognormal): the 99th percentile of the time between failures, such as 20000 h",
			durationDecoder(&f.p99FailureInterval, time.Millisecond),
		},
		{
			"file",
			"random faults (trace): a CSV file with a time and a target on each line, such as 3 h, broker 2",
			stringDecoder(&f.traceFile),
		},
		{
			"each",
			"random faults: the type of component that fails independently: " + failingComponentList,
			enumDecoder(&f.failingComponentKind, failingComponentChoices...),
		},
		{
			"together",
			"random faults: how many brokers fail at once, such as 2 or 50 %, " +
				"or copies for all replicas of one partition",
			correlatedFailuresDecoder(&f.correlatedFailures),
		},
		{
			"within",
			"random faults with together: the time between the first and the last failure, " +
				"such as 120 s (default: 0 s)",
			durationDecoder(&f.correlatedFailureWindow, 0),
		},
		{
			"emptied",
			"random machine_loss: the fraction of machines that come back without their data, " +
				"such as 1 % (default: 0 %)",
			ratioDecoder(&f.dataLossFraction, 0, 1),
		},
	}}
}

// faultKindDecoder decodes the kind of a fault. If the name describes the loss of a region or cluster,
// the error shows how to write that fault.
func faultKindDecoder(dst *yamlValue[scenario.FaultKind]) decoder {
	d := enumDecoder(dst, append(slices.Clip(faultKindChoices), faultKindAliases...)...)
	decode := d.decode
	d.decode = func(r *parser, label string, n *node) {
		scope, _, _ := strings.Cut(n.Text, "_")
		if n.Kind != scalarNode || (scope != "region" && scope != "cluster" && scope != "datacenter") {
			decode(r, label, n)
			return
		}
		dst.node = n
		r.errorf(
			n.Position, "%s: %s is not a valid value; to lose a whole region or cluster, "+
				"write `kind: machine_loss` and `target: cluster NAME`", label, quantity.Quote(n.Text),
		)
	}
	return d
}

// faultKindAliases lists the alternative names of fault kinds.
var faultKindAliases = []enumChoice[scenario.FaultKind]{
	{"zone_loss", scenario.RackLoss},
	{"consumer_stuck", scenario.ConsumerHang},
}

// correlatedFailuresDecoder decodes the together key: a number of brokers, a percentage of the
// brokers, or "copies" for all replicas of one partition.
func correlatedFailuresDecoder(dst *yamlValue[scenario.CorrelatedFailure]) decoder {
	return scalarDecoder(dst, func(text string) (scenario.CorrelatedFailure, error) {
		if text == "copies" {
			return scenario.CorrelatedFailure{Copies: true}, nil
		}
		if strings.HasSuffix(text, "%") {
			share, err := quantity.DecodeRatio(text)
			if err == nil && (share <= 0 || share > 1) {
				err = errors.New("is out of range; write a percentage above 0 % and up to 100 %")
			}
			return scenario.CorrelatedFailure{Share: share}, err
		}
		n, err := strconv.Atoi(text)
		if err != nil || n < 2 || n > maxBrokers {
			return scenario.CorrelatedFailure{},
				fmt.Errorf("is not a valid number of brokers; write 2 to %s, a percentage such as 50 %%, or copies",
					format.Int(maxBrokers))
		}
		return scenario.CorrelatedFailure{Brokers: n}, nil
	}, func() *jsonSchema {
		return &jsonSchema{example: "2", OneOf: []*jsonSchema{
			{Type: "integer", Minimum: floatPtr(2), Maximum: floatPtr(maxBrokers)},
			{Type: "string", Pattern: `^ *(copies|[-+]?\d+|[-+]?(\d+(\.\d*)?|\.\d+)([eE][-+]?\d+)? *%) *$`},
		}}
	})
}

// rawFleetFailures is a "fleet:" entry of the faults list. It selects the typical random failures
// of a machine type.
type rawFleetFailures struct {
	machineKind        yamlValue[scenario.MachineKind]
	failureRateLevel   yamlValue[scenario.FailureRateLevel]
	cluster            yamlValue[string]
	included, excluded yamlValue[[]yamlValue[scenario.OptionalFailures]]
}

var optionalFailureChoices = []enumChoice[scenario.OptionalFailures]{
	{"network", scenario.NetworkFailures}, {"producers", scenario.ProducerFailures},
}

func fleetSchema(f *rawFleetFailures) mapSchema {
	return mapSchema{
		"a fleet",
		[]mapField{
			{
				"fleet",
				"adds the typical random failures of a type of machine, such as aws_ebs (see docs/years.md)",
				enumDecoder(
					&f.machineKind,
					namedChoices(scenario.AllMachineKinds, scenario.MachineKind.Name)...).required(),
			},
			{
				"rates",
				"which estimate of the failure rates to use (default: likely)",
				enumDecoder(&f.failureRateLevel, failureRateChoices...),
			},
			{
				"include",
				"further failures: network cuts brokers off from their cluster, and producers crashes producer instances",
				listDecoder(&f.included, maxListEntries, func(v *yamlValue[scenario.OptionalFailures]) decoder {
					return enumDecoder(v, optionalFailureChoices...)
				}),
			},
			{
				"exclude",
				"failures that objectives leave out: human_error wipes three brokers, which hides the effect of most settings",
				listDecoder(&f.excluded, maxListEntries, func(v *yamlValue[scenario.OptionalFailures]) decoder {
					return enumDecoder(v, choice("human_error", scenario.HumanErrors))
				}),
			},
			{"cluster", "the affected cluster (default: all)", nameDecoder(&f.cluster)},
		},
	}
}

// rawRandomDuration is a fault duration that is drawn from a distribution.
type rawRandomDuration struct {
	exponentialMean yamlValue[time.Duration]
	lognormal       yamlValue[rawLognormal]
}

func randomDurationSchema(f *rawRandomDuration) mapSchema {
	return mapSchema{"a random duration", []mapField{
		{
			"exponential",
			"the mean of an exponential distribution, such as 10 min",
			durationDecoder(&f.exponentialMean, 1),
		},
		{
			"lognormal",
			"a lognormal distribution, such as {median: 10 min, p99: 2 h}",
			mapDecoder(&f.lognormal, lognormalSchema),
		},
	}}
}

type rawLognormal struct{ median, p99 yamlValue[time.Duration] }

func lognormalSchema(f *rawLognormal) mapSchema {
	return mapSchema{"a lognormal duration", []mapField{
		{"median", "the median, such as 10 min", durationDecoder(&f.median, 1).required()},
		{"p99", "the 99th percentile, such as 2 h", durationDecoder(&f.p99, 1).required()},
	}}
}

var failingComponentChoices = []enumChoice[string]{
	{"broker", "broker"},
	{"disk", "disk"},
	{"machine", "machine"},
	{"rack", "rack"},
	{"zone", "rack"},
	{"cluster", "cluster"},
	{"controller", "controller"},
	{"client", "client"},
}

const failingComponentList = "broker, disk, machine, rack (or zone), cluster, controller or client"

var failureRateChoices = []enumChoice[scenario.FailureRateLevel]{
	{"low", scenario.LowFailureRates}, {"likely", scenario.LikelyFailureRates}, {"high", scenario.HighFailureRates},
}

var faultDistributionChoices = enumChoices(scenario.ExponentialFaults, scenario.WeibullFaults, scenario.LognormalFaults,
	scenario.TraceFileFaults)

var offsetModeChoices = []enumChoice[scenario.MirrorResumeOffsets]{
	{"translated", scenario.TranslatedOffsets},
	{"latest", scenario.LatestOffsets},
	{"earliest", scenario.EarliestOffsets},
}
