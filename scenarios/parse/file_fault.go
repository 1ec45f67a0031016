package parse

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

type fileFault struct {
	at, delay, jitter, pause, mtbf value[time.Duration]
	kind                           value[scenario.FaultKind]
	target, to, topic, cluster     value[string]
	duration                       value[time.Duration]
	random                         value[fileRandom]
	between                        value[[]value[[]value[string]]]
	loss, factor, share            value[float64]
	partitions, count              value[int]
	topics                         value[[]value[string]]
	offsets                        value[scenario.Offsets]
	every                          value[time.Duration]
	onto                           value[[]value[int]]
	throttle                       value[unit.ByteRate]
	config                         value[[]scenario.Setting]
	protocol                       value[scenario.Protocol]
	process                        value[scenario.FaultLaw]
	each, file                     value[string]
	shape                          value[float64]
	median, p99                    value[time.Duration]
	together                       value[scenario.Together]
	within                         value[time.Duration]
	emptied                        value[float64]
	fleet                          value[fileFleet] // in place of all others
}

// faultForm is one fault, or a fleet that stands for many.
func faultForm(f *value[fileFault]) form {
	one, fleet := mapForm(f, faultShape), mapForm(&f.is.fleet, fleetShape)
	return form{
		schema: func() *schema { return &schema{OneOf: []*schema{one.schema(), fleet.schema()}} },
		read: func(r *reader, what string, n *node) {
			if n.kind != mapNode || n.get("fleet") == nil {
				one.read(r, what, n)
				return
			}
			f.node = n
			fleet.read(r, what, n)
		},
	}
}

func faultShape(f *fileFault) shape {
	return shape{"a fault", []field{
		{"at", "when it begins, as in 30 s", false, durationForm(&f.at, 0)},
		{"kind", "what breaks, as in broker_crash", true, wordForm(&f.kind, faultKinds()...)},
		{"target", "what it hits, as in leader of events-0", false, textForm(&f.target)},
		{"to", "evacuation: where producers go, as in cluster standby; reassign: the brokers that are to have the replicas, as in [4, 5, 6]", false, eitherForm{
			scalar: textForm(&f.to), list: listForm(&f.onto, maxBrokers, func(b *value[int]) form { return wholeForm(b, 1, maxBrokers) }),
		}.form()},
		{"topics", "reassign: the topics that move; all", false, listForm(&f.topics, maxTopics, referenceForm)},
		{"offsets", "group_switch: translated by MirrorMaker 2, latest or earliest; translated", false, wordForm(&f.offsets, offsetsWords()...)},
		{"every", "group_switch: how often MirrorMaker 2 translates offsets, and how often it writes them; 60 s", false, durationForm(&f.every, time.Second)},
		{"count", "add_brokers: how many", false, wholeForm(&f.count, 1, maxBrokers)},
		{"throttle", "faults that move data: what each broker may send of it, and get, as in 50 MB/s; no limit", false, throughputForm(&f.throttle)},
		{"topic", "config_change, add_partitions: the topic", false, referenceForm(&f.topic)},
		{"partitions", "add_partitions: how many the topic has then", false, wholeForm(&f.partitions, 2, maxPartitions)},
		{"cluster", "which of clusters the target is in", false, nameForm(&f.cluster)},
		{"duration", "after which it heals, as in 20 s; never", false, eitherForm{
			scalar: durationForm(&f.duration, 1), object: mapForm(&f.random, randomShape),
		}.form()},
		{
			"between", "partition, network_delay, network_loss: the two sides, as in [[broker 1], [broker 2, broker 3]]; a rack is its brokers and its controllers", false,
			listForm(&f.between, 2, func(side *value[[]value[string]]) form { return listForm(side, maxBrokers, textForm) }),
		},
		{"delay", "network_delay: added to each message", false, durationForm(&f.delay, 1)},
		{"jitter", "network_delay: how much more or less that may be; 0 s", false, durationForm(&f.jitter, 0)},
		{"loss", "network_loss: the share of packets, as in 5 %", false, ratioForm(&f.loss, 0, 1)},
		{"factor", "how many times slower", false, numberForm(&f.factor, 1, 1e6)},
		{"share", "service_errors: of its answers, as in 10 %", false, ratioForm(&f.share, 0, 1)},
		{"config", "config_change: the topic's new settings", false, settingsForm(&f.config)},
		{"pause", "rolling_restart: from the return of one broker or member to the stop of the next one; 0 s", false, durationForm(&f.pause, 0)},
		{"protocol", "rolling_restart of members: consumer, if they come back with that protocol", false, wordForm(&f.protocol, word[scenario.Protocol]{"consumer", scenario.ConsumerProtocol})},
		{"process", "random faults: by which law they come, one of exponential, weibull, lognormal, trace", false, wordForm(&f.process, faultLaws()...)},
		{"mtbf", "random faults, exponential and weibull: the mean time between failures of each unit, as in 4000 h", false, durationForm(&f.mtbf, time.Millisecond)},
		{"shape", "random faults, weibull: below 1 failures come in bursts, above 1 with age; as in 0.7", false, numberForm(&f.shape, 0.2, 20)},
		{"median", "random faults, lognormal: the time between failures that half of them exceed, as in 3000 h", false, durationForm(&f.median, time.Millisecond)},
		{"p99", "random faults, lognormal: the time between failures that one in a hundred exceeds, as in 20000 h", false, durationForm(&f.p99, time.Millisecond)},
		{"file", "random faults, trace: a CSV file with a time and a target a line, as in 3 h, broker 2", false, textForm(&f.file)},
		{"each", "random faults: what fails on its own, one of " + eachList(), false, wordForm(&f.each, eachWords()...)},
		{"together", "random faults: how many brokers a failure hits, as in 2, 50 %, or copies for all that hold one partition", false, togetherForm(&f.together)},
		{"within", "random faults, together: the time between the first and the last, as in 120 s; 0 s", false, durationForm(&f.within, 0)},
		{"emptied", "random faults, machine_loss: the share of the machines that come back without their data, as in 1 %; 0 %", false, ratioForm(&f.emptied, 0, 1)},
	}}
}

// togetherForm is a number of brokers, a share of them, or copies.
func togetherForm(dst *value[scenario.Together]) form {
	return scalar(dst, func(text string) (scenario.Together, error) {
		if text == "copies" {
			return scenario.Together{Copies: true}, nil
		}
		if strings.HasSuffix(text, "%") {
			share, err := quantity.DecodeRatio(text)
			if err == nil && (share <= 0 || share > 1) {
				err = errors.New("is out of range; write a share above 0 % and up to 100 %")
			}
			return scenario.Together{Share: share}, err
		}
		n, err := strconv.Atoi(text)
		if err != nil || n < 2 || n > maxBrokers {
			return scenario.Together{}, fmt.Errorf("is not how many brokers fail together; write 2 to %s, a share such as 50 %%, or copies", quantity.FormatInt(maxBrokers))
		}
		return scenario.Together{Brokers: n}, nil
	}, func() *schema {
		return &schema{OneOf: []*schema{
			{Type: "integer", Minimum: float(2), Maximum: float(maxBrokers)},
			{Type: "string", Pattern: `^ *(copies|[-+]?\d+|[-+]?(\d+(\.\d*)?|\.\d+)([eE][-+]?\d+)? *%) *$`},
		}}
	})
}

// fileFleet is a fleet.
type fileFleet struct {
	machines value[scenario.Machines]
	rates    value[scenario.Rates]
	cluster  value[string]
}

func fleetShape(f *fileFleet) shape {
	return shape{"a fleet", []field{
		{"fleet", "all that fails at random of such machines (docs/failure-rates.md), as in aws_ebs", true, wordForm(&f.machines, machineKinds()...)},
		{"rates", "how often: low, likely or high; likely", false, wordForm(&f.rates, ratesWords()...)},
		{"cluster", "which of clusters has it; all", false, nameForm(&f.cluster)},
	}}
}

// fileRandom is a random duration.
type fileRandom struct {
	exponential value[time.Duration]
	lognormal   value[fileLognormal]
}

func randomShape(f *fileRandom) shape {
	return shape{"a random duration", []field{
		{"exponential", "the mean of an exponential distribution, as in 10 min", false, durationForm(&f.exponential, 1)},
		{"lognormal", "as in {median: 10 min, p99: 2 h}", false, mapForm(&f.lognormal, lognormalShape)},
	}}
}

type fileLognormal struct{ median, p99 value[time.Duration] }

func lognormalShape(f *fileLognormal) shape {
	return shape{"a lognormal duration", []field{
		{"median", "which half of them exceed, as in 10 min", true, durationForm(&f.median, 1)},
		{"p99", "which one in a hundred exceeds, as in 2 h", true, durationForm(&f.p99, 1)},
	}}
}

func eachWords() []word[string] {
	return []word[string]{
		{"broker", "broker"},
		{"disk", "disk"},
		{"machine", "machine"},
		{"rack", "rack"},
		{"cluster", "cluster"},
		{"controller", "controller"},
		{"client", "client"},
	}
}

func eachList() string { return "broker, disk, machine, rack, cluster, controller or client" }

func machineKinds() []word[scenario.Machines] {
	var words []word[scenario.Machines]
	for _, m := range scenario.AllMachines() {
		words = append(words, word[scenario.Machines]{m.Name(), m})
	}
	return words
}

func ratesWords() []word[scenario.Rates] {
	return []word[scenario.Rates]{{"low", scenario.LowRates}, {"likely", scenario.LikelyRates}, {"high", scenario.HighRates}}
}

func faultLaws() []word[scenario.FaultLaw] {
	return enumWords(scenario.ExponentialFaults, scenario.WeibullFaults, scenario.LognormalFaults, scenario.TracedFaults)
}

func offsetsWords() []word[scenario.Offsets] {
	return []word[scenario.Offsets]{{"translated", scenario.Translated}, {"latest", scenario.Latest}, {"earliest", scenario.Earliest}}
}
