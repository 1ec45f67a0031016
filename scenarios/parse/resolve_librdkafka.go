package parse

import (
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// resolveRecordsPerCall applies processing.batch. If the client has max.poll.records, the two are
// equivalent, and the lower one applies.
func resolveRecordsPerCall(g *scenario.Group, batch *yamlValue[int]) {
	const name = "max.poll.records"
	if !g.Client.HasMaxPollRecords() {
		g.Config.MaxPollRecords = int64(batch.orDefault(g.Processing.Threads))
		return
	}
	if !batch.valid || (kafkaconfig.HasSetting(g.Settings, name) && g.Config.MaxPollRecords <= int64(batch.val)) {
		return
	}
	g.Config.MaxPollRecords = int64(batch.val)
	g.Settings = slices.DeleteFunc(slices.Clone(g.Settings), func(s scenario.Setting) bool { return s.Name == name })
	g.Settings = append(g.Settings, scenario.Setting{Name: name, Value: strconv.Itoa(batch.val), Line: batch.node.Line})
}

// resolveOffsetStore keeps a library from committing unprocessed records for delivery: at_least_once. librdkafka has a
// setting for that. With the other libraries, the application commits after each call.
func (s *resolver) resolveOffsetStore(g *scenario.Group, delivery *yamlValue[scenario.Delivery]) {
	const name = "enable.auto.offset.store"
	if delivery.val != scenario.AtLeastOnce || !g.SkipsRecordsByDefault() {
		return
	}
	if !g.Config.Librdkafka.AutoOffsetStore {
		s.warnCaveat(diag.OffsetStoreAssumed, delivery.node.Position,
			"delivery: at_least_once is not %s's default. The simulation assumes that group %s commits its offsets "+
				"itself, after processing",
			g.Client.Name(), g.Name)
		g.Commit = scenario.CommitAfterEachPoll
		return
	}
	if kafkaconfig.HasSetting(g.Settings, name) {
		s.errorf(
			delivery.node.Position,
			"%s: true can skip records when a consumer crashes, which conflicts with delivery: at_least_once; "+
				"remove one of them", name,
		)
		return
	}
	s.warnCaveat(diag.OffsetStoreAssumed, delivery.node.Position,
		"delivery: at_least_once is not librdkafka's default. The simulation assumes that group %s sets %s=false "+
			"and stores each offset after processing", g.Name, name)
	g.Config.Librdkafka.AutoOffsetStore = false
	g.Settings = append(slices.Clip(g.Settings), scenario.Setting{Name: name, Value: "false", Line: delivery.node.Line})
}

// warnAboutQueuingRequests warns about the first librdkafka producer whose requests may queue up.
func (s *resolver) warnAboutQueuingRequests() {
	for i := range s.file.producers.val {
		if p := &s.spec.Producers[i]; s.spec.HasQueuingRequests(p) {
			s.warnCaveat(diag.RequestsMayQueue, s.file.producers.val[i].node.Position,
				"the requests of producer %s may queue for seconds, because librdkafka sends one per partition. "+
					"A longer linger.ms avoids this", p.Name)
			return
		}
	}
}
