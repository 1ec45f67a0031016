package scenario

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// ComputeHash returns the SHA-256 of the resolved Spec, excluding its source, layout and
// description. Two files with the same meaning have the same hash.
func (s *Spec) ComputeHash() string {
	canonical := *s
	canonical.Source = ""
	canonical.Description = ""
	canonical.SHA256 = ""
	canonical.Unsupported = nil
	if s.ReducedRuns > 0 && s.Replications == s.ReducedRuns { // The hash describes the file, which leaves the default.
		canonical.Replications = DefaultRuns
	}
	canonical.Faults = s.canonicalFaults()
	canonical.YearFaults = s.YearFaults.withoutLines()
	canonical.Clusters, canonical.Topics = s.canonicalClustersAndTopics()
	canonical.Producers = slices.Clone(s.Producers)
	for i := range canonical.Producers {
		canonical.Producers[i].Settings = nil
		canonical.Producers[i].Options = nil
		zeroIfDefault(&canonical.Producers[i].CommitEvery, DefaultTransactionCommitInterval)
		omitDefaults(&canonical.Producers[i].Config, kafkaconfig.DefaultProducerConfig(s.Producers[i].Client))
	}
	canonical.Groups = slices.Clone(s.Groups)
	for i := range canonical.Groups {
		canonical.Groups[i].Settings = nil
		omitDefaults(&canonical.Groups[i].Config,
			kafkaconfig.DefaultConsumerConfig(s.Groups[i].Client, s.Groups[i].Protocol))
		// Exclude ResetRewind from the hash, because a scenario cannot set it directly.
		canonical.Groups[i].Config.ResetRewind = 0
		zeroIfDefault(&canonical.Groups[i].Config.Streams, kafkaconfig.DefaultStreamsConfig())
		if s.Groups[i].IsShareGroup() {
			omitDefaults(&canonical.Groups[i].Config.Share, kafkaconfig.DefaultShareConfig())
		}
		if a := s.Groups[i].Autoscaler; a != nil {
			// Exclude Startup from the hash if it only repeats the autoscaler's startup time.
			zeroIfDefault(&canonical.Groups[i].Startup, a.Startup)
		}
		canonical.Groups[i].Writer = s.Groups[i].canonicalForwardProducer()
		if state := s.Groups[i].State; state != nil {
			other := *state
			zeroIfDefault(&other.Restore, DefaultStateRestoreRate)
			canonical.Groups[i].State = &other
		}
	}
	canonical.Objectives = slices.Clone(s.Objectives)
	for i := range canonical.Objectives {
		canonical.Objectives[i].Expression = ""
	}
	// The encoding is deterministic: encoding/json sorts map keys and writes the shortest exact
	// floats.
	text, err := json.Marshal(&canonical)
	if err != nil {
		panic(fmt.Sprintf("scenario: a spec without a canonical form: %v", err))
	}
	sum := sha256.Sum256(append([]byte("kafkasim spec 1\n"), text...))
	return hex.EncodeToString(sum[:])
}

// canonicalFaults returns the faults in the form that is hashed. A file keeps its hash when the model of its fleet is
// corrected, so a fleet's faults are hashed as they were first released.
func (s *Spec) canonicalFaults() []Fault {
	faults := slices.DeleteFunc(slices.Clone(s.Faults), func(f Fault) bool {
		return f.Process != nil && f.Process.PriorCut > 0
	})
	for i := range faults {
		f := &faults[i]
		f.Line = 0
		if f.Process != nil && f.Process.Human {
			f.Process = new(*f.Process)
			f.Process.Together = CorrelatedFailure{Copies: true, Within: correlatedFailureWindow}
		}
	}
	return faults
}

// canonicalClustersAndTopics returns copies of the clusters and topics in the form that is hashed.
func (s *Spec) canonicalClustersAndTopics() (clusters []Cluster, topics []Topic) {
	// File deletion delays affect results, and are hashed, only if a disk can fill up.
	hasDiskLimit := s.HasDiskCapacityLimit()
	// Hash copies without the raw Settings, because Config holds their parsed values.
	clusters = slices.Clone(s.Clusters)
	for i := range clusters {
		clusters[i].Settings = nil
		if !s.HasCompactedTopic() {
			clusters[i].Config.Cleaner = kafkaconfig.CleanerConfig{}
		}
		if !hasDiskLimit {
			clusters[i].Config.ReplicaDeleteDelay = kafkaconfig.DefaultFileDeleteDelay
		}
		omitDefaults(&clusters[i].Config, kafkaconfig.DefaultBrokerConfig())
		if slices.Equal(s.Clusters[i].ControllerRacks, s.Clusters[i].defaultControllerRacks()) {
			// Omit default controller racks, so that listing them explicitly does not change the hash.
			clusters[i].ControllerRacks = nil
		}
	}
	topics = slices.Clone(s.Topics)
	defaults := kafkaconfig.DefaultTopicConfig()
	for i := range topics {
		topics[i].Settings = nil
		omitDefaults(&topics[i].Config.Compaction, defaults.Compaction)
		if !topics[i].Config.IsCompacted() {
			topics[i].Config.Compaction = kafkaconfig.CompactionConfig{}
		}
		if !hasDiskLimit {
			topics[i].Config.FileDeleteDelay = kafkaconfig.DefaultFileDeleteDelay
		}
		omitDefaults(&topics[i].Config, defaults)
	}
	s.omitUnusedTieredSettings(clusters, topics)
	return clusters, topics
}

// canonicalForwardProducer returns the hashed form of the producer with which a group forwards
// records, or nil if that producer has only default settings.
func (g *Group) canonicalForwardProducer() *Producer {
	if g.Writer == nil {
		return nil
	}
	config := g.Writer.Config
	defaults := kafkaconfig.DefaultProducerConfig(g.Writer.Client)
	commitInterval := g.Writer.CommitEvery
	zeroIfDefault(&commitInterval, DefaultTransactionCommitInterval)
	if g.Writer.Client == g.Client && config == defaults && commitInterval == 0 {
		return nil
	}
	omitDefaults(&config, defaults)
	return &Producer{Client: g.Writer.Client, Config: config, CommitEvery: commitInterval}
}

// omitDefaults zeroes the omitempty fields of config that have their default value, so that the
// scenario hash leaves them out. These fields were added in later releases, and a scenario that
// does not set them must keep the hash that older releases computed.
func omitDefaults[C any](config *C, defaultConfig C) {
	fields := reflect.ValueOf(config).Elem()
	defaults := reflect.ValueOf(defaultConfig)
	for i := range fields.NumField() {
		switch field := fields.Field(i); {
		case !strings.Contains(string(fields.Type().Field(i).Tag), "omitempty"):
		case field.Equal(defaults.Field(i)):
			field.SetZero()
		case field.IsZero() && field.CanInt():
			field.SetInt(-1) // Hash an explicit 0 as -1, because a zero field already means the default value.
		}
	}
}

// zeroIfDefault sets a field to its zero value if it equals the default, so that the hash omits it.
func zeroIfDefault[T comparable](field *T, defaultValue T) {
	if *field == defaultValue {
		*field = *new(T)
	}
}
