package inventory

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/dependency"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// A File is an input file. Its path uses forward slashes.
type File struct {
	Path, Text string
	IsNamed    bool       // the user named the file, and not just its folder
	Rendering  *Rendering // nil for a file on disk
	Code       *Code      // what a source file does with Kafka; Text is then empty
	Use        Use        // of the program that a source file belongs to
	Module     string     // the folder of the Terraform module to which a tfvars file is passed with -var-file
	Workspace  *Workspace // set if the file is not on disk, and only selects an environment of Module
	// RemoteCharts holds the charts of a Helm release that cannot be rendered. Text may then be empty.
	RemoteCharts []RemoteChart
	Parameters   []Property // what overrides the defaults of the OpenShift templates in Text
	Installers   []Installer
}

// At returns the location of one of the file's lines.
func (f *File) At(line int) configfile.Location { return configfile.Location{File: f.Path, Line: line} }

// Documents returns the file's YAML documents, or nil after an error, which importing the file reports.
func (f *File) Documents() []*yamltree.Node {
	documents, _ := configfile.ReadYAML(f.Text, f.At(1))
	return documents
}

// An Installer is a build or deployment file that refers to a File.
type Installer struct {
	Path    string
	IsExact bool // it names the file itself, and not a folder or a pattern
}

// A RemoteChart is a Helm chart that a release installs, but whose templates are not among the files.
type RemoteChart struct {
	Name, Repository    string // both are "" for values whose chart is unknown
	Version             string // a version or a range; "" for the latest
	configfile.Location        // the line that pins the version, or else names the chart
	ReleaseName         string
	// merged from all sources, with positions in files on disk; nil if there are none
	Values *yamltree.Node
	// whether some values could not be read, so that a missing key may not have its default
	IsIncomplete bool
	Prefix       string // what precedes the keys of a subchart in the user's values, such as "kafka."
}

// A VendoredChart is a copy of a chart that may be well known. Its Values are only those that the user gives it.
type VendoredChart struct {
	RemoteChart
	// the references in its templates, such as .Values.replicaCount, because a copy may have been changed
	UsedKeys []string
}

// A Rendering describes a File that holds the manifests which a deployment tool produces. Its Path is not
// on disk, but lies in the folder of Entry.
type Rendering struct {
	Tool string // such as "Helm" or "Kustomize"
	// Entry is the file that selects this variant: an overlay's kustomization, a values file or a release.
	Entry string
	// Base is the chart or kustomization that the variants share. Only one variant of it is deployed in an environment.
	Base    string
	Names   []string              // further names of the variant, such as its namespace or Helmfile environment
	Inputs  []string              // the files on disk that were used
	Origins []configfile.Location // for each line of the text, the line on disk that a user would edit
	// OtherDigest changes with the parts of the output that the text leaves out, because they do not concern Kafka,
	// and with the values of the Helm releases that are not rendered for that reason.
	OtherDigest uint32
	// Vendored holds the rendered charts whose keys the inventory checks.
	Vendored []VendoredChart
}

// A Property is a named value with its location. The zero value stands for a missing value.
type Property = configfile.Property

// An Inventory is everything that a set of files defines.
type Inventory struct {
	Clusters      []*Cluster
	Topics        []Topic
	Applications  []Application
	Programs      []*Program
	Libraries     []dependency.Client // the Kafka clients in all dependency files
	Autoscalers   []Autoscaler
	Signs         []Sign
	AlertFiles    []string // paths of Prometheus rule files
	ScenarioFiles []string // paths of scenarios and their baselines, which are not part of the setup
	TrafficFiles  []File   // CSV files, which may hold a traffic trace
	Notes         []Note
	// PlainWorkloads have no variables or command. They configure no client, but may state its number of pods.
	PlainWorkloads []Application
}

// FormatMSK is the Format of a cluster in Amazon MSK.
const FormatMSK = "Amazon MSK"

// A Cluster is one Kafka cluster.
type Cluster struct {
	Name, Format string
	Namespace    string // in Kubernetes; "" if the definition has none
	DeployedName string // the cluster's name on its platform, if Name is only the label of a resource
	configfile.Location
	Files []string // all files that define the cluster
	// IsRendered reports that a Strimzi cluster is in the output of a deployment tool, to which a
	// scenario cannot refer.
	IsRendered bool

	Version, Brokers Property
	MinBrokers       int      // a lower bound on the number of brokers, if Brokers is missing
	Controllers      Property // number of dedicated controllers or ZooKeeper servers; 0 in combined mode
	Voters           Property // number of brokers that are also controllers
	ZooKeeper        Property // what shows that the cluster uses ZooKeeper, apart from zookeeper.connect
	RackCount        Property
	BrokerRacks      []Property // the rack of each broker, if all are known
	RackAwareness    Property   // the setting that enables racks, if their number is unknown
	SingleZone       Property   // what confines all nodes that can run the brokers to one zone
	MachineZone      Property   // what puts the virtual machines of all brokers in one zone
	InstanceType     Property
	DiskSize         Property // size of a broker's volumes, such as 500 GiB
	DiskThroughput   Property // provisioned throughput of a broker's volume, such as 300 MiB/s
	Settings         []Property
	Hazards          []Hazard
	// TLSOnly is what shows that clients can connect only with TLS.
	TLSOnly configfile.Location
	// ChartDefaults names the Settings that no file gives, but that are left to a Helm chart.
	ChartDefaults []string
	// ChartKeys holds how a chart's values give what they leave unset, by the name of a setting, "brokers" or
	// "controllers". The value of each is the key, and its location is that of the default.
	ChartKeys map[string]Property
	// OpaqueLines holds the variables of an unknown image or role, which probably become settings.
	OpaqueLines []configfile.Location
	// VariableLines holds the settings that have an Ansible variable each. A role ignores a new variable beside them.
	VariableLines []configfile.Location
	// Conflicts holds the settings that have another value on some of the brokers.
	Conflicts []Property
	// ControllerRole is the process.roles of a dedicated controller, if the controllers decide min.insync.replicas.
	ControllerRole Property
	// EphemeralStorage is what shows that the brokers lose their logs when they are replaced.
	EphemeralStorage Property
	// MissingVolume is a Docker container whose logs are on no named volume or host folder. They survive its restart,
	// but not its removal.
	MissingVolume Property
	Ineffective   []IneffectiveSetting
	// HasUnknownDefaults reports that the platform chooses the default replication, and its values are not known.
	HasUnknownDefaults bool
	Assumptions        []string // a sentence for each value that was derived, and not read

	platform    platform
	controllers []node
	hosts       []string // the brokers in an Ansible inventory
	// hasContainer reports that the environment of a container in an Ansible task has all of the settings.
	hasContainer bool

	IsLasting bool // Compose restarts the first broker and keeps its data on a volume
}

// IsOnOwnMachines reports whether the files install the brokers without any sign of a cloud or of Kubernetes.
func (c *Cluster) IsOnOwnMachines() bool {
	return c.InstanceType.Value == "" &&
		slices.Contains([]string{Compose, ServerProperties, ToolOutput, ansibleFormat}, c.Format)
}

// CreatesTopics reports whether auto.create.topics.enable is on. Unlike Kafka, hosted services have it off by default.
func (c *Cluster) CreatesTopics() bool {
	if p, isSet := configfile.Find(c.Settings, "auto.create.topics.enable"); isSet {
		return strings.EqualFold(configfile.WithDefaults(p.Value), "true")
	}
	return c.platform.name == "" && !slices.Contains([]string{"", FormatMSK, ToolOutput}, c.Format)
}

// An IneffectiveSetting is a setting that its image, chart or platform does not apply.
type IneffectiveSetting struct {
	Property           // as written
	KafkaName   string // the setting that the user meant
	Reason      string // a clause, such as "the image apache/kafka does not read KAFKA_CFG_ variables"
	Replacement string // the name that has the intended effect in the same place; "" if there is none
	FixedValue  string // the only value that the platform allows; "" if the setting is ignored for another reason
}

// The formats that other packages treat specially.
const (
	Strimzi          = "Strimzi"
	Compose          = "Docker Compose"
	ServerProperties = "broker settings"
	ToolOutput       = "output of Kafka's tools"
)

// A Topic is the definition of one topic.
type Topic struct {
	Name        string
	Namespace   string // in Kubernetes; "" if the definition has none
	IsUnnamed   bool   // a program or script computes the name, so Name only identifies the definition
	IsPresumed  bool   // an application's settings describe the topic, but the code that reads them is unknown
	ClusterName string // "" if the definition does not name its cluster
	configfile.Location
	Partitions, ReplicationFactor Property
	Settings                      []Property
}

// An Application is a program that may have Kafka clients.
type Application struct {
	Name      string
	Alias     string   // name of the application's directory, if it differs from Name
	Namespace string   // of its workload in Kubernetes, if that has one
	Image     string   // the name of its container's image, without registry and tag; "" if it is unknown
	Command   []string // the words of its container's command and arguments
	Owners    Owners
	// Location is where a container is defined. For an application's own files, it has no line.
	configfile.Location
	Properties []Property // the properties of all profiles, with later ones taking precedence
	Replicas   Property   // number of processes
	// ReplicasDoubt says why the number of processes may differ from Replicas; "" if the files state it.
	ReplicasDoubt string
	// PodKind and TerminationGrace have the values of a scenario's key pods, if its workload states them.
	PodKind, TerminationGrace Property
	IsWorkload                bool                // it is a Kubernetes resource that runs pods
	Libraries                 []dependency.Client // the Kafka clients among its dependencies
}

// An Autoscaler is a KEDA ScaledObject for a consumer group.
type Autoscaler struct {
	Group  string
	Topics []Property // those that the triggers of the group name
	// HasUnnamedTopic is true if another trigger of the group has no literal topic, so that it may watch any.
	HasUnnamedTopic bool
	Workload        string // the name in scaleTargetRef
	Namespace       string // "" if the definition has none
	Servers         string // the bootstrapServers of its first trigger, if it states them
	Pause           string // the annotation that keeps it from adding pods, with its value, or ""
	configfile.Location
	// Settings holds the keys of a scenario's autoscaler, if the resource is the output of a deployment tool.
	Settings []Property
}

// A Hazard is a line that may do harm which a scenario does not show.
type Hazard struct {
	configfile.Location
	Text      string
	IsCertain bool // whether the deployment is known to fail, as with a value that Kafka rejects
}

// A Note reports something in the files that was not read.
type Note struct {
	configfile.Location
	Text              string
	AffectsDurability bool      // whether the unread part may determine if records can be lost
	IsUnread          bool      // whether a file or a value in it could not be read, as opposed to being unused
	NeedsAction       bool      // whether the note points to a likely mistake, so that even a short report shows it
	Kind              diag.Kind // set if the note repeats a warning about the scenario
	// IsAboutCommits reports that the note can hide only a commit before the processing.
	IsAboutCommits bool
	Advice         string // a sentence on how to settle the note; may be ""
}

// String returns the note with its location.
func (n Note) String() string { return n.Show(nil) }

// Show is like String, but with the user's path to the file.
func (n Note) Show(paths configfile.Paths) string {
	return strings.TrimPrefix(paths.Show(n.Location)+": "+n.Text, ": ")
}

// Unread returns the note for a file or value that could not be read.
func Unread(at configfile.Location, affectsDurability bool, text string) Note {
	return Note{Location: at, Text: text, AffectsDurability: affectsDurability, IsUnread: true}
}

// AppendNote appends a note unless the list already has it.
func AppendNote(notes []Note, n Note) []Note {
	if slices.Contains(notes, n) {
		return notes
	}
	return append(notes, n)
}

// Count returns the value of p as a number. ok is false if p is missing or not a whole number.
func Count(p Property) (n int, ok bool) {
	n, err := strconv.Atoi(strings.TrimSuffix(configfile.WithDefaults(p.Value), ".0"))
	return n, err == nil && n >= 0
}

func countAt(n int, at configfile.Location) Property {
	return Property{Value: strconv.Itoa(n), Location: at}
}

// implied marks a value that follows from its line by a documented rule.
func implied(basis string, p Property) Property {
	p.Basis = basis
	return p
}

// defaultOf marks a value as the documented default of a chart, an image or a platform.
func defaultOf(owner string, p Property) Property { return implied("default of "+owner, p) }

// guessed marks a value that its line only suggests.
func guessed(basis string, p Property) Property {
	p.IsGuess = true
	return implied(basis, p)
}

func firstPresent(all ...Property) Property {
	for _, p := range all {
		if p.Value != "" {
			return p
		}
	}
	return Property{}
}

func filter[T any](all []T, isWanted func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(item T) bool { return !isWanted(item) })
}

// ClusterNames returns a unique name for each cluster. Clusters with the same name are told apart
// by their files.
func (v *Inventory) ClusterNames() (names []string) {
	for _, c := range v.Clusters {
		name := c.Name
		if slices.ContainsFunc(v.Clusters, func(other *Cluster) bool { return other != c && other.Name == c.Name }) ||
			name == "" {
			name = c.File
		}
		if slices.Contains(names, name) {
			name = c.Location.String()
		}
		names = append(names, name)
	}
	return names
}

// TopicsOf returns the topics that belong to a cluster.
func (v *Inventory) TopicsOf(c *Cluster) []Topic {
	return filter(v.Topics, func(t Topic) bool {
		return !strings.HasPrefix(t.Name, "__") &&
			(c == nil || slices.Contains(nearestClusters(v.Clusters, t.ClusterName, t.File), c))
	})
}

// nearestClusters returns the clusters to which a definition in a file may belong: those with the
// given name, if it has one, whose files are nearest in the directory tree.
func nearestClusters(all []*Cluster, name, file string) []*Cluster {
	var nearest []*Cluster
	best := -1
	for _, c := range all {
		if name != "" && c.Name != name {
			continue
		}
		switch n := clue.Nearness(c.File, file); {
		case n > best:
			nearest = []*Cluster{c}
			best = n
		case n == best:
			nearest = append(nearest, c)
		}
	}
	return nearest
}

// isNextTo reports whether a file is in the folder of another one, or below it.
func isNextTo(file, other string) bool {
	return clue.Nearness(file, other) >= strings.Count(other, "/")
}

// A StatedProducer holds what a linked scenario adds to the repository's files about a producer.
type StatedProducer struct {
	Topics                   []string
	HasFigure, HasRecordSize bool
}
