package suite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/worstcase"
	"github.com/kafkasim/kafkasim/scenarios/failure"
	"github.com/kafkasim/kafkasim/scenarios/formats/rewrite"
	"github.com/kafkasim/kafkasim/scenarios/formats/writer"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/rng"
)

const (
	maxSearchesPerCase = 12
	latestFaultEnd     = 35 * time.Second // keeps a real run short
	trialRuns          = 8                // of a sequence, and of its control
)

// A weakness is a family of configurations and faults. Without such families, the worst sequence would nearly always
// cut a leader off from the controller.
type weakness struct {
	acks               string
	hasUncleanElection bool
	faults             int
	kinds              []scenario.FaultKind
	sparesController   bool // whether no broker is cut off from it
}

// weaknesses take turns in a series.
var weaknesses = []weakness{
	// A deposed leader keeps acknowledging records.
	{acks: "1", faults: 1, kinds: []scenario.FaultKind{scenario.NetworkPartition}},
	// The ISR shrinks to the leader, and an unclean election replaces it.
	{acks: "all", hasUncleanElection: true, faults: 2, kinds: []scenario.FaultKind{
		scenario.NetworkPartition, scenario.BrokerCrash, scenario.BrokerPause, scenario.BrokerStop,
	}},
	// A leader fails while its followers are behind, but still in the ISR.
	{acks: "1", faults: 2, sparesController: true, kinds: []scenario.FaultKind{
		scenario.NetworkPartition, scenario.BrokerCrash, scenario.BrokerStop,
	}},
	// The only replica in the ISR loses its disk.
	{acks: "all", faults: 2, kinds: []scenario.FaultKind{
		scenario.NetworkPartition, scenario.BrokerCrash, scenario.DiskLoss,
	}},
	// Leaders or followers freeze.
	{acks: "1", hasUncleanElection: true, faults: 2, kinds: []scenario.FaultKind{scenario.BrokerPause}},
}

func (w *weakness) excludes(f scenario.Fault) bool {
	cutsController := slices.ContainsFunc(slices.Concat(f.Between[:]...), func(t scenario.Target) bool {
		return t.Kind == scenario.TargetController
	})
	return !slices.Contains(w.kinds, f.Kind) || f.At+f.Duration > latestFaultEnd ||
		(w.sparesController && cutsController)
}

// drawLoss returns a scenario that loses acknowledged records in every trial run, and its control. It draws
// configurations until the search finds such a sequence, and a fix for it.
func drawLoss(ctx context.Context, seed uint64, number int, check func(*scenario.Spec) error) ([]string, error) {
	g := &generator{random: rng.New(rng.DeriveSeed(seed, uint64(number)), "suite", "losses"), check: check}
	names := Losses.Names(seed, number)
	w := &weaknesses[(number-1)%len(weaknesses)]
	for range maxSearchesPerCase {
		base := draft{name: names[0], seed: seed}
		d, err := g.drawUntilAccepted(base, maxDrawsPerPart, func(d *draft) { g.addWeakWorkload(d, w) })
		if err != nil {
			return nil, err
		}
		replay, err := g.addWorstFaults(ctx, &d, w)
		if err != nil {
			return nil, err
		}
		if len(replay.Faults) == 0 {
			continue
		}
		control := d
		control.name = names[1]
		control.description = "The same faults with " + format.List(replay.Prevention) + "."
		fixed, err := rewrite.Set(control.text(), replay.Fix, nil)
		if err != nil {
			return nil, err
		}
		if g.validate(fixed) != nil {
			continue
		}
		if isReliable, err := losesOnlyWithoutFix(ctx, d.text(), fixed); isReliable || err != nil {
			return []string{d.text(), fixed}, err
		}
	}
	return nil, errors.New("the search found no sequence that loses records in every run; use another --seed")
}

// addWeakWorkload adds a cluster with short timeouts. It has one controller and assigned replicas, so that an ID means
// the same role in every simulated and real run.
func (g *generator) addWeakWorkload(d *draft, w *weakness) {
	d.cluster = mapOf("brokers: 3, controllers: 1, hardware: container", configOf(
		"auto.leader.rebalance.enable: false", "offsets.topic.num.partitions: 3",
		pick(g, "", "broker.session.timeout.ms: 6000"), "replica.lag.time.max.ms: "+pick(g, "4000", "5000")))
	replicas := pick(g, 2, 3, 3)
	orders := [][]string{
		{"1", "2", "3"}, {"2", "3", "1"}, {"3", "1", "2"}, {"1", "3", "2"}, {"2", "1", "3"}, {"3", "2", "1"},
	}
	orders = orders[:pick(g, 1, 3, 3, 6)]
	assignment := writer.FlowList(orders, func(ids []string) string {
		return "[" + strings.Join(ids[:replicas], ", ") + "]"
	})
	minISR := 1
	d.groups = nil
	if w.acks == "1" { // With acks=all, two replicas in the ISR or a consumer would save the records.
		minISR = pick(g, 1, 2)
		d.groups = pick(g, nil, []string{mapOf("group: readers, topics: [events], client: franz-go, members: 1",
			"processing: {time: 0.1 ms}", configOf("auto.offset.reset: earliest"))})
	}
	d.topics = []string{mapOf("name: events", fmt.Sprint("partitions: ", len(orders)),
		fmt.Sprint("replication_factor: ", replicas), "assignment: "+assignment,
		configOf(fmt.Sprint("min.insync.replicas: ", minISR),
			fmt.Sprint("unclean.leader.election.enable: ", w.hasUncleanElection)))}
	d.producers = []string{mapOf("name: app, topic: events", g.client(), fmt.Sprint("instances: ", pick(g, 1, 2)),
		"rate: "+pick(g, "200/s", "300/s"), "record_size: "+pick(g, "200 B", "1 KiB"),
		g.sometimes(0.7, "keys: {count: 1000}"), configOf("acks: "+w.acks, pick(g, "", "linger.ms: 20")))}
}

// addWorstFaults adds the worst sequence that the weakness and the caller's check allow, if there is one.
func (g *generator) addWorstFaults(ctx context.Context, d *draft, w *weakness) (worstcase.Replay, error) {
	spec := mustParse(d.text())
	spec.WorstCase.Duration = pick(g, 13*time.Second, 16*time.Second)
	replay, err := worstcase.FindReplay(ctx, spec, worstcase.ReplayOptions{
		Faults:  w.faults,
		FirstAt: (warmupSeconds + 1) * time.Second,
		CanInject: func(faults []scenario.Fault) bool {
			candidate := *spec
			candidate.Faults = faults
			return !slices.ContainsFunc(faults, w.excludes) && g.check(&candidate) == nil
		},
	})
	d.description = format.Sentence(strings.Join(replay.Story, "; "))
	for i := range replay.Faults {
		f := &replay.Faults[i]
		d.faults = append(d.faults, failure.Of(spec, f).String())
		d.lastFaultEnd = max(d.lastFaultEnd, int((f.At+f.Duration)/time.Second))
	}
	return replay, err
}

// mustParse parses a scenario that is known to be valid.
func mustParse(text string) *scenario.Spec {
	spec, problems := parse.Scenario("generated.yaml", []byte(text), parse.Options{})
	if len(problems) > 0 {
		panic("suite: " + problems[0].Error())
	}
	return spec
}

// losesOnlyWithoutFix reports whether a sequence loses acknowledged records in every trial run, and its control in
// none.
func losesOnlyWithoutFix(ctx context.Context, sequence, control string) (bool, error) {
	for _, text := range []string{sequence, control} {
		spec := mustParse(text)
		shouldLose := text == sequence
		for run := range trialRuns {
			set, err := models.Rerun(ctx, spec, models.Options{Plane: modelname.Batch, Workers: 1}, run)
			if err != nil || (set.MaxOrZero(metricname.RecordsLostAcked) > 0) != shouldLose {
				return false, err
			}
		}
	}
	return true, nil
}
