// Package importer translates the files that a scenario refers to into scenario keys and Kafka settings. Package
// parse then decodes and validates them as if the scenario contained them.
//
// The prefix of a file name gives its subject:
//
//	settings     config: maps, and the settings files that they name
//	framework    the names and defaults of Spring, Quarkus, Connect and other frameworks
//	client, lib  client libraries, and the clients of an application for audit and init
//	manifest     Strimzi, Kubernetes, KEDA and AWS resources
//	autoscaler   autoscalers from those resources, and the names of their metrics
//	trace        rate traces
package importer

import (
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Options are the inputs of an Importer.
type Options struct {
	// ReadFile reads a file that the scenario refers to. It is nil if file access is unavailable.
	ReadFile func(name string) ([]byte, error)
	// Errorf reports a problem, and ErrorForKey one whose message starts with a key.
	Errorf      func(pos yamltree.Position, format string, args ...any)
	ErrorForKey func(pos yamltree.Position, key string, err error)
	// DetectedClientProblem is why imported files must not select a client library, or "" if they may.
	DetectedClientProblem string
}

// An Importer holds the state of importing the files of one scenario.
type Importer struct {
	// ReadFile reads a file and stores it with the scenario. It is nil if file access is unavailable.
	ReadFile          func(name string) ([]byte, error)
	FileNames         []string         // base names of the imported files
	Guesses           []scenario.Guess // durability settings of imported files that could not be used
	HasDetectedClient bool             // whether an imported file selected a client library
	HasHostRacks      bool             // whether the racks of an imported cluster are single hosts
	KeepsHostRacks    bool             // whether such racks count as zones

	options       Options
	errorCount    int
	importFailed  bool            // whether a referenced file could not be imported
	importedFiles []*importedFile // in the order in which they were read
	importingPath string          // path of the cluster, topic or client whose file is being imported
	clusters      map[string]*ClusterFacts
	catalogs      map[catalogKey]*kafkaconfig.ClientCatalog

	caveats          messageList     // warnings that the simulation may differ from what the files specify
	minorWarnings    messageList     // less important warnings, such as skipped Spring profiles
	acceptedSettings map[string]bool // names of the Kafka settings that were kept for decoding
	ignoredSettings  []ignoredSetting
	compactedConfigs []*node
}

// New returns an Importer for one scenario.
func New(o Options) *Importer {
	r := &Importer{
		options:          o,
		clusters:         map[string]*ClusterFacts{},
		catalogs:         map[catalogKey]*kafkaconfig.ClientCatalog{},
		acceptedSettings: map[string]bool{},
	}
	if o.ReadFile != nil {
		r.ReadFile = r.readAndRecord
	}
	return r
}

func (r *Importer) errorf(pos position, format string, args ...any) {
	r.errorCount++
	r.options.Errorf(pos, format, args...)
}

// ClusterFacts holds what the manifests and settings of a cluster show, and no scenario key can express.
type ClusterFacts struct {
	Strimzi             *scenario.StrimziNames // nil unless the cluster is imported from Strimzi
	UsesKRaft           bool
	UsesZooKeeper       bool
	HasZooKeeperSession bool // whether the brokers' session timeout is that of ZooKeeper
}

// Cluster returns the facts about the named cluster.
func (r *Importer) Cluster(name string) *ClusterFacts {
	if r.clusters[name] == nil {
		r.clusters[name] = new(ClusterFacts)
	}
	return r.clusters[name]
}

// Short names for the types of the YAML tree, which almost every function of this package uses.
type (
	node     = yamltree.Node
	mapEntry = yamltree.Entry
	position = yamltree.Position
)

// The kinds of YAML nodes.
const (
	emptyNode  = yamltree.Empty
	scalarNode = yamltree.Scalar
	listNode   = yamltree.List
	mapNode    = yamltree.Map
)
