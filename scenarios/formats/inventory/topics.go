package inventory

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/strimzi"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// A topicFormat describes how a platform or tool defines topics. A path separates its keys with
// slashes, and * stands for each item of a list or map. Spaces separate alternatives.
type topicFormat struct {
	// group is a part of the apiVersion of a Kubernetes resource, and kinds are its kinds.
	group, kinds string
	marker       string // identifies a file that is no Kubernetes resource
	terraform    string // the type of a Terraform resource

	definitions string // the path to each topic; "" for the document itself
	// fields is the path from a topic to the map with its partitions, replicas and config.
	fields string
	name   string // the paths from a topic to its name, if they are not the usual ones
	// inherited is the path from the document to the values that apply to all its topics.
	inherited string
	platform  platform
}

// The keys that the formats use, in the map at topicFormat.fields.
const (
	topicNameKeys  = "topicName topic_name topic_id overwriteTopicName name topic"
	partitionsKeys = "partitions partitionCount partitionsCount numPartitions partition_count partitions_count " +
		"num_partitions num.partitions"
	replicasKeys = "replicas replicationFactor replication_factor replication-factor replication.factor " +
		"replication replica_factor"
	topicSettingsKeys = "config configs configuration settings options additionalConfig topic_config"
)

// topicFormats holds the formats. The first that matches applies.
var topicFormats = []topicFormat{
	// Config.ApplyDefaults in nais/liberator.
	{
		group: "kafka.nais.io", kinds: "Topic", fields: "spec/config",
		platform: platform{defaults: "num.partitions=1 default.replication.factor=3 min.insync.replicas=2"},
	},
	// processTopicValues in RedHatInsights/clowder.
	{
		group: "cloud.redhat.com", kinds: "ClowdApp", definitions: "spec/kafkaTopics/*",
		platform: platform{defaults: "num.partitions=3 default.replication.factor=3"},
	},
	{
		group: "redpanda.com", kinds: "Topic", terraform: "redpanda_topic", fields: "spec",
		platform: platform{usesMajority: true},
	},
	{
		group:     "confluent.crossplane.io",
		kinds:     "KafkaTopic Topic",
		terraform: "confluent_kafka_topic",
		fields:    "spec/forProvider",
		platform:  confluentCloud,
	},
	{
		group:     "managedkafka.cnrm",
		kinds:     "ManagedKafkaTopic",
		terraform: "google_managed_kafka_topic",
		fields:    "spec",
		platform:  googleManagedKafka,
	},
	{group: "managedkafka.gcp", kinds: "Topic", fields: "spec/forProvider", platform: googleManagedKafka},
	{group: "knative.dev", kinds: "KafkaChannel KafkaSink", fields: "spec"},
	// Crossplane and AWS Controllers for Kubernetes.
	{group: "kafka", kinds: "Topic", terraform: "aws_msk_topic", fields: "spec/forProvider spec"},
	// Strimzi, Confluent, Aiven, Koperator and Jikkou.
	{kinds: "KafkaTopic", fields: "spec/forProvider spec"},
	{marker: "meta/cluster", name: "meta/name", fields: "spec"},               // topicctl.
	{marker: "context", definitions: "projects/*/topics/*", fields: "config"}, // JulieOps.
	// kafka-gitops, and many scripts.
	{marker: "topics", definitions: "topics/*", inherited: "settings/topics/defaults defaults"},
}

func (f *topicFormat) matches(n *yamltree.Node) bool {
	kind := n.TextAt("kind")
	if f.marker == "" {
		return kind != "" && slices.Contains(strings.Fields(f.kinds), kind) &&
			strings.Contains(n.TextAt("apiVersion"), f.group)
	}
	return n.Get("kind") == nil && nodeAt(n, f.marker) != nil
}

// nodeAt returns the value at the first of some paths that exists, or nil.
func nodeAt(n *yamltree.Node, paths string) *yamltree.Node {
	for keys := range strings.FieldsSeq(paths) {
		if found := n.Get(strings.Split(keys, "/")...); found != nil {
			return found
		}
	}
	return nil
}

// entriesAt returns the values at a path that may contain *. The key of a list item is "".
func entriesAt(n *yamltree.Node, path string) []yamltree.Entry {
	found := []yamltree.Entry{{Value: n}}
	for key := range strings.FieldsFuncSeq(path, func(c rune) bool { return c == '/' }) {
		var next []yamltree.Entry
		for _, e := range found {
			switch {
			case key != "*":
				next = append(next, yamltree.Entry{Value: e.Value.Get(key)})
			case e.Value.IsMap():
				next = append(next, e.Value.Entries...)
			default:
				for _, item := range e.Value.ItemsOrNil() {
					next = append(next, yamltree.Entry{Value: item})
				}
			}
		}
		found = next
	}
	return slices.DeleteFunc(found, func(e yamltree.Entry) bool { return !e.Value.IsMap() })
}

func (r *reader) importTopics(n *yamltree.Node) {
	i := slices.IndexFunc(topicFormats, func(f topicFormat) bool { return f.matches(n) })
	if i < 0 {
		return
	}
	f := &topicFormats[i]
	for _, e := range entriesAt(n, f.definitions) {
		t := r.readTopic(f, e.Value, nil)
		t.Name = cmp.Or(t.Name, e.Key, nameOf(n))
		if t.ReplicationFactor.Value == "" {
			t.ReplicationFactor = configfile.PropertyOf(nodeAt(nodeAt(n, f.inherited), replicasKeys), "replicas")
		}
		// Many files list topics, and a Knative sink may use one. Only a size shows that a topic is created.
		isList := f.marker != "" || n.Get("kind").HasText("KafkaSink")
		if t.Name == "" || (isList && (t.Partitions.Value == "" || t.ReplicationFactor.Value == "")) {
			continue
		}
		t.Namespace = n.TextAt("metadata", "namespace")
		t.ClusterName = cmp.Or(strimzi.ClusterOf(n), n.TextAt("spec", "kafkaClusterRef", "name"))
		f.platform.applyTo(&t)
		r.addTopic(t)
	}
}

// readTopic reads one definition. item is the current item of an Ansible loop, or nil.
func (r *reader) readTopic(f *topicFormat, n, item *yamltree.Node) Topic {
	fields := n
	if f.fields != "" {
		fields = nodeAt(n, f.fields)
	}
	get := func(keys string) Property {
		for key := range strings.FieldsSeq(keys) {
			if p := configfile.PropertyOf(fields.Get(key), key); p.Value != "" {
				return r.resolveVariables(p, item)
			}
		}
		return Property{}
	}
	name := firstPresent(r.resolveVariables(configfile.ValueAt(nodeAt(n, cmp.Or(f.name, "name"))), item),
		get(topicNameKeys))
	t := Topic{
		Name: configfile.WithDefaults(name.Value), Location: n.Location(),
		Partitions: get(partitionsKeys), ReplicationFactor: get(replicasKeys),
	}
	config := nodeAt(fields, topicSettingsKeys)
	if expression := config.TrimmedText(); expression != "" { // The whole map is a variable, or is encoded.
		config = r.findVariable(variableIn(expression), n.File, item)
		if config == nil && !strings.Contains(expression, "default(") {
			t.Settings = unresolvedSettings(t.Location, minISRSetting)
		}
	}
	for _, p := range configfile.Flatten(cmp.Or(config, fields)) {
		if p, isSetting := r.asTopicSetting(r.resolveVariables(p, item)); isSetting || config != nil {
			t.Settings = append(t.Settings, p)
		}
	}
	return t
}

// asTopicSetting converts a property such as minInsyncReplicas or min_insync_replicas to Kafka's name and unit.
func (r *reader) asTopicSetting(p Property) (setting Property, ok bool) {
	if r.topicSettingNames == nil {
		r.topicSettingNames = map[string]string{"minimuminsyncreplicas": minISRSetting, "minisr": minISRSetting}
		for name := range strings.FieldsSeq(kafkaconfig.TopicScope.NamesAndRules().SettingNames) {
			r.topicSettingNames[lettersOf(name)] = name
		}
	}
	letters := lettersOf(p.Name)
	if stem, inHours := strings.CutSuffix(letters, "hours"); inHours {
		if hours, ok := Count(p); ok {
			p.Value = strconv.FormatInt(int64(hours)*time.Hour.Milliseconds(), 10)
		}
		letters = stem + "ms"
	}
	name, ok := r.topicSettingNames[letters]
	p.Name = cmp.Or(name, p.Name)
	return p, ok
}

// terraformTopicFormat returns the format of a Terraform resource. ok is false if it defines no topic.
func terraformTopicFormat(resource string) (f topicFormat, ok bool) {
	i := slices.IndexFunc(topicFormats, func(f topicFormat) bool { return f.terraform == resource })
	if i >= 0 && resource != "" {
		return topicFormats[i], true
	}
	return topicFormat{}, strings.HasSuffix(resource, "kafka_topic")
}

// importTopicTasks imports the Ansible tasks that call a module such as kafka_topic, in a playbook or a
// list of tasks.
func (r *reader) importTopicTasks(list *yamltree.Node) {
	for _, t := range findTasks(list, "") {
		if t.module == "kafka_topic" || (t.module == "kafka_lib" && t.arguments.Get("resource").HasText("topic")) {
			r.importTopicTask(t.arguments, t.task)
		} else if topics := t.arguments.Get("topics"); t.module == "kafka_topics" {
			r.importAnsibleTopics(cmp.Or(r.findVariable(variableIn(topics.TrimmedText()), t.task.File, nil), topics))
		}
	}
}

const unknownTopicsText = "the topics depend on values that are not in the files; " +
	"pass the output of `kafka-topics --describe`"

func (r *reader) importTopicTask(arguments, task *yamltree.Node) {
	if !arguments.IsMap() || arguments.Get("state").HasText("absent") {
		return
	}
	items := r.loopItems(task)
	if len(items) == 0 {
		r.note(arguments.Location(), true, unknownTopicsText)
	}
	for _, item := range items {
		if t := r.readTopic(&topicFormat{}, arguments, item); t.Name != "" {
			r.addAnsibleTopic(t, true)
		}
	}
}

// importAnsibleTopics imports a list of topics that have a name and a number of partitions.
func (r *reader) importAnsibleTopics(list *yamltree.Node) {
	for _, e := range entriesAt(list, "*") {
		if t := r.readTopic(&topicFormat{}, e.Value, nil); cmp.Or(t.Name, e.Key) != "" && t.Partitions.Value != "" {
			t.Name = cmp.Or(t.Name, e.Key)
			r.addAnsibleTopic(t, false)
		}
	}
}

// addAnsibleTopic adds a topic once, although both a variable and the task that uses it describe it.
// The task has the final values.
func (r *reader) addAnsibleTopic(t Topic, isTask bool) {
	key := t.Name + " " + t.Partitions.Location.String()
	// A command may have deleted it.
	if i, isKnown := r.ansibleTopics[key]; !isKnown || i >= len(r.Topics) || r.Topics[i].Name != t.Name {
		r.ansibleTopics[key] = len(r.Topics)
		r.addTopic(t)
	} else {
		r.imported[t.File] = true
		if isTask {
			r.Topics[i] = t
		}
	}
}
