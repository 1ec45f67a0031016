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

// ComputeHash is the SHA-256 of what the scenario means: the resolved Spec without
// where it came from, how it was laid out and how it was described. Two files
// that mean the same have the same hash.
func (s *Spec) ComputeHash() string {
	canonical := *s
	canonical.Source, canonical.Description, canonical.SHA256, canonical.Unsupported = "", "", "", nil
	canonical.Faults = slices.Clone(s.Faults)
	for i := range canonical.Faults {
		canonical.Faults[i].Line = 0
	}
	canonical.Clusters, canonical.Topics = s.canonicalStorage()
	canonical.Producers = slices.Clone(s.Producers)
	for i := range canonical.Producers {
		canonical.Producers[i].Settings, canonical.Producers[i].Options = nil, nil
		hide(&canonical.Producers[i].CommitEvery, DefaultCommitInterval)
		hideLater(&canonical.Producers[i].Config, kafkaconfig.DefaultProducerConfig(s.Producers[i].Client))
	}
	canonical.Groups = slices.Clone(s.Groups)
	for i := range canonical.Groups {
		canonical.Groups[i].Settings = nil
		hideLater(&canonical.Groups[i].Config, kafkaconfig.DefaultConsumerConfig(s.Groups[i].Client, s.Groups[i].Protocol))
		canonical.Groups[i].Config.ResetRewind = 0 // whatever it is, nobody has written it
		hide(&canonical.Groups[i].Config.Streams, kafkaconfig.DefaultStreamsConfig())
		if a := s.Groups[i].Autoscaler; a != nil {
			hide(&canonical.Groups[i].Startup, a.Startup) // which has it too
		}
		canonical.Groups[i].Writer = s.Groups[i].ownWriter()
		if state := s.Groups[i].State; state != nil {
			other := *state
			hide(&other.Restore, DefaultRestoreRate)
			canonical.Groups[i].State = &other
		}
	}
	canonical.Objectives = slices.Clone(s.Objectives)
	for i := range canonical.Objectives {
		canonical.Objectives[i].Expression = ""
	}
	// encoding/json orders map keys and writes the shortest exact floats.
	text, err := json.Marshal(&canonical)
	if err != nil {
		panic(fmt.Sprintf("scenarios: a spec without a canonical form: %v", err))
	}
	sum := sha256.Sum256(append([]byte("kafkasim spec 1\n"), text...))
	return hex.EncodeToString(sum[:])
}

// canonicalStorage returns copies of the clusters and topics in the form that is hashed.
func (s *Spec) canonicalStorage() (clusters []Cluster, topics []Topic) {
	sized := s.DisksHaveSize()          // the delay of file deletion changes a run only if a disk can fill up
	clusters = slices.Clone(s.Clusters) // settings as written: Config says what they mean
	for i := range clusters {
		clusters[i].Settings = nil
		if !sized {
			clusters[i].Config.ReplicaDeleteDelay = kafkaconfig.DefaultFileDeleteDelay
		}
		hideLater(&clusters[i].Config, kafkaconfig.DefaultBrokerConfig())
		if slices.Equal(s.Clusters[i].ControllerRacks, s.Clusters[i].spreadControllers()) {
			clusters[i].ControllerRacks = nil // the same whether the file says so or not
		}
	}
	topics = slices.Clone(s.Topics)
	usual := kafkaconfig.DefaultTopicConfig()
	for i := range topics {
		topics[i].Settings = nil
		if !sized {
			topics[i].Config.FileDeleteDelay = kafkaconfig.DefaultFileDeleteDelay
		}
		hideLater(&topics[i].Config, usual)
	}
	return clusters, topics
}

// ownWriter is what a file says of the producer with which a group forwards, nil if it is the usual one.
func (g *Group) ownWriter() *Producer {
	if g.Writer == nil {
		return nil
	}
	config, usual := g.Writer.Config, kafkaconfig.DefaultProducerConfig(g.Writer.Client)
	every := g.Writer.CommitEvery
	hide(&every, DefaultCommitInterval)
	if g.Writer.Client == g.Client && config == usual && every == 0 {
		return nil
	}
	hideLater(&config, usual)
	return &Producer{Client: g.Writer.Client, Config: config, CommitEvery: every}
}

// hideLater leaves out the defaults of settings that the model learned to use later, whose fields are tagged
// omitempty: a scenario that does not name them means what it meant, and keeps its hash.
func hideLater[C any](config *C, otherwise C) {
	fields, defaults := reflect.ValueOf(config).Elem(), reflect.ValueOf(otherwise)
	for i := range fields.NumField() {
		switch field := fields.Field(i); {
		case !strings.Contains(string(fields.Type().Field(i).Tag), "omitempty"):
		case field.Equal(defaults.Field(i)):
			field.SetZero()
		case field.IsZero() && field.CanInt():
			field.SetInt(-1) // a 0 that somebody has written is not the default
		}
	}
}

// hide makes a value that is the default the zero one, which the hash leaves out.
func hide[T comparable](field *T, otherwise T) {
	if *field == otherwise {
		*field = *new(T)
	}
}
