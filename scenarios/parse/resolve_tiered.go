package parse

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

type rawObjectStore struct {
	latency    yamlValue[time.Duration]
	throughput yamlValue[unit.ByteRate]
}

func objectStoreSchema(f *rawObjectStore) mapSchema {
	return mapSchema{"an object store", []mapField{
		{"latency", "time to the first byte of an upload or read (default: 100 ms)", durationDecoder(&f.latency, 0)},
		{"throughput", "throughput of one connection (default: 80 MB/s)", throughputDecoder(&f.throughput)},
	}}
}

func (f *rawObjectStore) resolve() scenario.ObjectStore {
	d := scenario.DefaultObjectStore()
	return scenario.ObjectStore{
		Latency: f.latency.orDefault(d.Latency), Throughput: f.throughput.orDefault(d.Throughput),
	}
}

// checkTieredTopics rejects the settings that Kafka rejects, at the start and after each config change.
func (s *resolver) checkTieredTopics() {
	if len(s.problems) > 0 { // An invalid setting may have left a config incomplete.
		return
	}
	configs := make([]scenario.TopicConfig, len(s.spec.Topics))
	check := func(topic int, n *node) {
		t := &s.spec.Topics[topic]
		if conflict := configs[topic].TieredConflict(&s.spec.Clusters[t.Cluster].Config.Tiered); conflict != "" {
			s.errorf(n.Position, "topic %s: %s", t.Name, conflict)
		}
	}
	for i := range configs {
		configs[i] = s.spec.Topics[i].Config
		topic := s.file.topics.val[i].node
		check(i, cmp.Or(topic.Use("config", kafkaconfig.TieredTopicSetting), topic))
	}
	var changes []int
	for i := range s.spec.Faults {
		if s.spec.Faults[i].Kind == scenario.ConfigChange {
			changes = append(changes, i)
		}
	}
	slices.SortStableFunc(changes, func(a, b int) int { return cmp.Compare(s.spec.Faults[a].At, s.spec.Faults[b].At) })
	for _, i := range changes {
		f := &s.spec.Faults[i]
		n := s.file.faults.val[i].node
		wasTiered := configs[f.Topic].IsTiered()
		f.ApplyConfigChange(&configs[f.Topic])
		check(f.Topic, n)
		if wasTiered && !configs[f.Topic].IsTiered() {
			s.markUnsupported(n, "turning tiered storage off during a run; use an object_store_outage to stop uploads")
		}
	}
}

// warnAboutTieredStorage warns about settings and faults that do not have their intended effect.
func (s *resolver) warnAboutTieredStorage(cluster int, f *yamlValue[rawCluster]) {
	const enable = "no topic uses tiered storage; set " + kafkaconfig.TieredTopicSetting + ": true in a topic's config"
	isUsed := false
	for i := range s.spec.Topics {
		if t := &s.spec.Topics[i]; t.Cluster == cluster {
			isUsed = isUsed || s.spec.IsEverTiered(i)
			if t.IsTieredWithoutLocalRetention() {
				s.warn(diag.TieringSavesNothing, s.file.topics.val[i].node.Position,
					"tiered storage saves no disk space for this topic, "+
						"because its local retention equals its total retention; set local.retention.ms")
			}
		}
	}
	c := &s.spec.Clusters[cluster]
	if isUsed {
		if c.Config.Tiered.FetchFromLastTieredOffset && c.Version.IsBefore(scenario.V43) {
			s.warnCaveat(diag.SettingNeedsNewerKafka, f.node.Position,
				"follower.fetch.last.tiered.offset.enable has no effect before Kafka 4.3")
		}
		return
	}
	if f.val.objectStore.isSet() {
		s.warn(diag.ObjectStoreUnused, f.val.objectStore.node.Position, "object_store has no effect, because "+enable)
	}
	for i := range s.spec.Faults {
		if x := &s.spec.Faults[i]; x.Kind == scenario.ObjectStoreOutage && x.Target.Cluster == cluster {
			s.warnCaveat(diag.FaultWithoutEffect, s.file.faults.val[i].node.Position,
				"this object_store_outage has no effect, because "+enable)
		}
	}
}
