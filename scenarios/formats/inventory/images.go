package inventory

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A brokerImage describes how a container image turns its environment into broker settings.
type brokerImage struct {
	names  string // its repositories, without a registry, separated by spaces
	prefix string // of the variables that become settings; "" if the image reads none
	// aliases lists further variables that it reads, without KAFKA_. OLD=NEW is one that differs from its setting.
	aliases string
	// hasSampleConfig reports that it starts from Kafka's config/server.properties unless a file is mounted.
	hasSampleConfig bool
	logDir          string // the default of log.dirs; "" if it is unknown
}

// The prefixes of variables that hold broker settings.
const (
	kafkaPrefix   = "KAFKA_"
	bitnamiPrefix = "KAFKA_CFG_"
)

var brokerImages = []brokerImage{
	// KafkaDockerWrapper.scala, prepareServerConfigs: any variable replaces the whole sample file.
	{names: "apache/kafka apache/kafka-native", prefix: kafkaPrefix, logDir: "/tmp/kafka-logs"},
	// "Docker Image Configuration Reference for Confluent Platform".
	{
		names:  "confluentinc/cp-kafka confluentinc/cp-server confluentinc/cp-enterprise-kafka",
		prefix: kafkaPrefix,
		logDir: "/var/lib/kafka/data",
	},
	// libkafka.sh in bitnami/containers: kafka_create_alias_environment_variables and kafka_initialize.
	{
		names:           "bitnami/kafka bitnamilegacy/kafka bitnamisecure/kafka",
		prefix:          bitnamiPrefix,
		hasSampleConfig: true,
		logDir:          "/bitnami/kafka/data",
		aliases: `ADVERTISED_LISTENERS AUTO_CREATE_TOPICS_ENABLE BROKER_ID CONTROLLER_QUORUM_VOTERS DEFAULT_REPLICATION_FACTOR
				DELETE_TOPIC_ENABLE INTER_BROKER_LISTENER_NAME LISTENERS LISTENER_SECURITY_PROTOCOL_MAP LOG_DIRS LOGS_DIRS=LOG_DIRS
				LOG_FLUSH_INTERVAL_MESSAGES LOG_FLUSH_INTERVAL_MS LOG_MESSAGE_FORMAT_VERSION LOG_RETENTION_BYTES LOG_RETENTION_HOURS
				LOG_SEGMENT_BYTES SEGMENT_BYTES=LOG_SEGMENT_BYTES MESSAGE_MAX_BYTES MAX_MESSAGE_BYTES=MESSAGE_MAX_BYTES NODE_ID
				NUM_IO_THREADS NUM_NETWORK_THREADS NUM_PARTITIONS NUM_RECOVERY_THREADS_PER_DATA_DIR OFFSETS_TOPIC_REPLICATION_FACTOR
				PROCESS_ROLES SOCKET_RECEIVE_BUFFER_BYTES SOCKET_REQUEST_MAX_BYTES SOCKET_SEND_BUFFER_BYTES
				SSL_ENDPOINT_IDENTIFICATION_ALGORITHM TRANSACTION_STATE_LOG_MIN_ISR TRANSACTION_STATE_LOG_REPLICATION_FACTOR
				ZOOKEEPER_CONNECT ZOOKEEPER_CONNECTION_TIMEOUT_MS ZOOKEEPER_CONNECT_TIMEOUT_MS=ZOOKEEPER_CONNECTION_TIMEOUT_MS`,
	},
	// start-kafka.sh in wurstmeister/kafka-docker edits the sample file.
	{names: "wurstmeister/kafka", prefix: kafkaPrefix, hasSampleConfig: true, logDir: "/kafka"},
	// Without its operator, Strimzi's image runs only the given command.
	{names: "strimzi/kafka"},
}

// repositoryOf returns an image reference without its tag and digest.
func repositoryOf(image string) string {
	reference, _, _ := strings.Cut(strings.ToLower(configfile.WithDefaults(image)), "@")
	dir, base := path.Split(reference)
	name, _, _ := strings.Cut(base, ":")
	return dir + name
}

// findImage returns the description of an image, which may be in any registry.
func findImage(reference string) (image brokerImage, isKnown bool) {
	repository := "/" + repositoryOf(reference)
	for _, image := range brokerImages {
		for name := range strings.FieldsSeq(image.names) {
			if strings.HasSuffix(repository, "/"+name) {
				image.names = name
				return image, true
			}
		}
	}
	return brokerImage{}, false
}

// isBrokerImage reports whether a container image is a Kafka broker, and not one of the many tools
// that have kafka in their name.
func isBrokerImage(image string) bool {
	name := path.Base(repositoryOf(image))
	before, after, hasKafka := strings.Cut(name, "kafka")
	return name == "cp-server" || name == "confluent-local" || (hasKafka &&
		slices.Contains([]string{
			"", "cp-", "cp-enterprise-", "apache-", "bitnami-", "docker-", "kubernetes-", "k8s", "k8s-",
		}, before) &&
		slices.Contains([]string{"", "-native", "-docker", "-kraft", "-broker"}, after))
}

var imageVersionRegex = regex.Lazy(`:(?:.*kafka-|2\.1[1-3]-)?v?(\d)\.(\d+)[^/:]*$`)

// versionOfImage returns the Kafka version that an image tag implies. Confluent Platform 6.0 contains Kafka 2.6,
// 7.x contains 3.x, and 8.x contains 4.x (docs.confluent.io, "Supported Versions and Interoperability").
func versionOfImage(image Property) Property {
	reference, _, _ := strings.Cut(configfile.WithDefaults(image.Value), "@")
	parts := imageVersionRegex().FindStringSubmatch(reference)
	if parts == nil {
		return Property{}
	}
	version := Property{Value: parts[1] + "." + parts[2], Location: image.Location}
	switch _, isKnown := findImage(reference); {
	case strings.Contains(image.Value, "confluent"):
		version.Value = cmp.Or(map[string]string{"7": "3", "8": "4"}[parts[1]], "2") + "." + parts[2]
		if minor, _ := strconv.Atoi(parts[2]); parts[1] == "6" {
			version.Value = "2." + strconv.Itoa(6+minor)
		}
		return implied("Confluent Platform "+parts[1]+"."+parts[2], version)
	case !isKnown:
		return guessed("the tag of an unknown image", version)
	}
	return version
}

// settingOfVariable returns the setting that a variable is named after in any image.
func settingOfVariable(variable string) string {
	return configfile.DottedName(strings.TrimPrefix(strings.TrimPrefix(variable, bitnamiPrefix), kafkaPrefix))
}

// settingOf returns the setting that a variable is named after, and whether the image passes it on to Kafka.
func (i brokerImage) settingOf(variable string) (name string, isRead bool) {
	for alias := range strings.FieldsSeq(i.aliases) {
		if old, current, _ := strings.Cut(alias, "="); variable == kafkaPrefix+old {
			return configfile.DottedName(cmp.Or(current, old)), true
		}
	}
	hasPrefix := i.prefix != "" && strings.HasPrefix(variable, i.prefix)
	return settingOfVariable(variable), hasPrefix &&
		(i.prefix == bitnamiPrefix || !strings.HasPrefix(variable, bitnamiPrefix))
}

// variableFor returns the variable from which the image takes a setting, or "".
func (i brokerImage) variableFor(setting string) string {
	if i.prefix == "" || setting == "" {
		return ""
	}
	return i.prefix + strings.ToUpper(strings.ReplaceAll(setting, ".", "_"))
}

// explainIgnored returns why a variable that is named after a setting has no effect. ok is false if the
// variable has an effect, or may serve another purpose.
func (i brokerImage) explainIgnored(variable Property) (s IneffectiveSetting, ok bool) {
	name, isRead := i.settingOf(variable.Name)
	// That folder is for log4j.
	isKafkaVariable := strings.HasPrefix(variable.Name, kafkaPrefix) && variable.Name != "KAFKA_LOG_DIR"
	s, ok = explainMisnamed(name)
	if !ok && !isRead && kafkaconfig.BrokerScope.DefinesSetting(name) {
		s = IneffectiveSetting{
			KafkaName: name, Replacement: name, Reason: "the image " + i.names + " does not read this variable",
		}
		ok = true
	}
	s.Property = variable
	s.Replacement = i.variableFor(s.Replacement)
	return s, ok && (isKafkaVariable || kafkaconfig.IsDurabilitySetting(name))
}

// A brokerContainer holds everything that configures a broker in a container.
type brokerContainer struct {
	configfile.Location
	image     Property
	files     []Property // the settings in mounted files
	variables []Property
	overrides []Property // the --override arguments
	script    string     // the command, and the scripts that are mounted
	// mayHaveOwnConfig reports that a file may replace the image's server.properties.
	mayHaveOwnConfig bool
	configMounts     []string // the paths in the container that may hold such a file
}

// knownImage returns the description of the image, unless the command bypasses its start script.
func (c *brokerContainer) knownImage() (image brokerImage, isKnown bool) {
	image, isKnown = findImage(c.image.Value)
	if image.prefix != "" && strings.Contains(c.script, "kafka-server-start") {
		return brokerImage{}, false
	}
	return image, isKnown
}

// hasSetting reports whether one of the settings is written anywhere, even if the image ignores it.
func (c *brokerContainer) hasSetting(names ...string) bool {
	return slices.ContainsFunc(slices.Concat(c.files, c.variables, c.overrides), func(p Property) bool {
		return slices.Contains(names, p.Name) ||
			(strings.HasPrefix(p.Name, kafkaPrefix) && slices.Contains(names, settingOfVariable(p.Name)))
	})
}

// isReferenced reports whether the command or another variable uses a variable.
func (c *brokerContainer) isReferenced(variable string) bool {
	uses := func(text string) bool {
		return clue.ContainsAny(text, "$"+variable, "${"+variable, "$("+variable)
	}
	return uses(c.script) ||
		slices.ContainsFunc(c.variables, func(p Property) bool { return p.Name != variable && uses(p.Value) })
}

// guessSetting returns the setting that a script or an unknown image probably takes from a variable. usualName is
// the result of the image's own rule.
func guessSetting(variable, usualName string, isKnownImage bool) (name string, isRead bool) {
	prefix, rest, _ := strings.Cut(variable, "_")
	if !isKnownImage && prefix == "SERVER" && strings.Contains(rest, "_") { // After server.properties.
		return configfile.DottedName(rest), true
	}
	return usualName, strings.HasPrefix(variable, kafkaPrefix) || variable == usualName
}

// node returns the settings with which the broker starts.
func (c *brokerContainer) node() node {
	image, isKnown := c.knownImage()
	var variables, aliases []Property
	var ignored []IneffectiveSetting
	for _, p := range c.variables {
		name, isRead := image.settingOf(p.Name)
		if isRead && c.isReplacedByFile(image, name) {
			ignored = append(ignored, IneffectiveSetting{
				Property:  p,
				KafkaName: name,
				Reason:    "the image " + image.names + " ignores this variable if server.properties is mounted",
			})
			continue
		}
		if isKnown && !c.isReferenced(p.Name) {
			if s, ok := image.explainIgnored(p); ok {
				ignored = append(ignored, s)
			}
		} else { // An unknown image or a script probably applies a variable that has the usual prefix.
			name, isRead = guessSetting(p.Name, name, isKnown)
		}
		list := &variables
		if isKnown && !strings.HasPrefix(p.Name, image.prefix) { // An alias overwrites the regular variable.
			list = &aliases
		}
		p.Name = name
		if isRead {
			*list = append(*list, p)
		}
	}
	overrides := slices.Clone(c.overrides)
	for i := range overrides {
		overrides[i].Value = interpolateCommand(overrides[i].Value, c.variables)
	}
	return node{
		Location:    c.Location,
		settings:    brokerSettings(slices.Concat(c.sampleSettings(image), c.files, variables, aliases, overrides)),
		opaque:      c.findOpaqueLines(),
		ineffective: append(ignored, findMisnamed(slices.Concat(c.files, overrides))...),
	}
}

// isReplacedByFile reports whether Bitnami's image skips the variable for a setting, because it has a mounted file
// (kafka/setup.sh). It still uses a node's identity to format the storage.
func (c *brokerContainer) isReplacedByFile(image brokerImage, setting string) bool {
	isMounted := slices.ContainsFunc(c.configMounts, func(target string) bool {
		return strings.HasPrefix(strings.TrimPrefix(target, "/opt"), "/bitnami/kafka/config")
	})
	return image.prefix == bitnamiPrefix && isMounted && len(c.files) > 0 &&
		kafkaconfig.BrokerScope.DefinesSetting(setting) &&
		!clue.ContainsAny(setting, "node.id", "process.roles", "controller.quorum.")
}

// findOpaqueLines returns the lines of the variables that neither a known image nor the command reads.
func (c *brokerContainer) findOpaqueLines() (lines []configfile.Location) {
	if _, isKnown := c.knownImage(); isKnown {
		return nil
	}
	for _, p := range c.variables {
		if kafkaconfig.BrokerScope.DefinesSetting(settingOfVariable(p.Name)) && !c.isReferenced(p.Name) {
			lines = append(lines, p.Location)
		}
	}
	return lines
}

// mayUseSampleConfig reports whether an unknown image may start from Kafka's sample server.properties.
func (c *brokerContainer) mayUseSampleConfig() bool {
	_, isKnown := findImage(c.image.Value)
	return !isKnown && !c.mayHaveOwnConfig && len(c.files) == 0
}

// interpolateCommand replaces the variables in a word of a command. Compose escapes them as $$NAME, and
// Kubernetes writes $(NAME).
func interpolateCommand(word string, variables []Property) string {
	word = strings.ReplaceAll(word, "$$", "$")
	name, ok := strings.CutPrefix(word, "$(")
	if ok && strings.HasSuffix(name, ")") && configfile.IsEnvVarName(name[:len(name)-1]) {
		word = "${" + name[:len(name)-1] + "}"
	}
	return configfile.Interpolate(word, variables)
}

// logDirs returns the folders of a broker's logs, or nil if they are unknown.
func (c *brokerContainer) logDirs(n node) []string {
	dirs := firstPresent(n.get("log.dirs"), n.get("log.dir")).Value
	image, _ := c.knownImage()
	if dirs == "" && !c.mayHaveOwnConfig && !strings.Contains(c.script, "log.dir") {
		dirs = image.logDir
	}
	if !strings.HasPrefix(dirs, "/") {
		return nil
	}
	return splitList(dirs)
}

// sampleSettings returns the settings that the broker keeps from Kafka's sample server.properties.
func (c *brokerContainer) sampleSettings(image brokerImage) []Property {
	if !image.hasSampleConfig || c.mayHaveOwnConfig || len(c.files) > 0 {
		return nil
	}
	return settingsAt(c.image.Location, image.names,
		"offsets.topic.replication.factor=1 transaction.state.log.replication.factor=1 transaction.state.log.min.isr=1")
}
