package parse

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/configfile"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// storedClientKey is the name under which a file that is stored with a result records the client
// library that its original selected.
const storedClientKey = "client"

// A clientDetection describes which client library an imported file configures.
type clientDetection struct {
	evidence      string              // a clause that says what shows librdkafka; "" if nothing does
	otherLibrary  configfile.Property // a dependency on a client that is not modelled
	storedClients []string            // in a stored file, the prefixes of the clients that use librdkafka
}

func isJavaApplication(all []property) bool {
	return detectFramework(kafkaconfig.ProducerScope, all).name != "" || slices.ContainsFunc(all, func(p property) bool { return strings.Contains(p.value, "org.apache.kafka.") })
}

// findLibrdkafkaEvidence returns a property that only librdkafka has, or that is spelled as in its
// .NET binding. A Java framework or serializer class rules librdkafka out.
func findLibrdkafkaEvidence(all []property) (evidence property, found bool) {
	if isJavaApplication(all) {
		return property{}, false
	}
	dotNet := regexp.MustCompile(`(^|[.:]|__)(BootstrapServers|Acks|AutoOffsetReset|EnableAutoCommit|EnableIdempotence|LingerMs)$|^Kafka([.:]|__).*GroupId$`)
	ownName := regexp.MustCompile(`queuebufferingmax|queued(minmessages|maxmessageskbytes)|batchnummessages|enableautooffsetstore|requestrequiredacks|` +
		`messagesendmaxretries|stickypartitioninglinger|topicmetadatarefresh|fetch(queue|error)backoff|enablepartitioneof|metadatabrokerlist|rdkafka|` +
		`(^|kafka|producer|consumer)(messagetimeoutms|fetchwaitmaxms|sockettimeoutms|sslcalocation|saslmechanisms)$`)
	i := slices.IndexFunc(all, func(p property) bool {
		return dotNet.MatchString(p.name) || ownName.MatchString(stripSeparators(p.name))
	})
	if i < 0 {
		return property{}, false
	}
	return all[i], true
}

// detectClient inspects a settings file once. Errors are reported when the file is imported.
func (r *parser) detectClient(f *importedFile) *clientDetection {
	if f.detection != nil {
		return f.detection
	}
	f.detection = new(clientDetection)
	if len(f.text) > configfile.MaxBytes {
		return f.detection
	}
	read, _ := r.readWithProfileFiles(f, "")
	all := toProperties(read)
	for _, p := range all {
		if prefix, isMarker := strings.CutSuffix(p.name, "/"+storedClientKey); isMarker {
			f.detection.storedClients = append(f.detection.storedClients, prefix)
		}
	}
	if isStoredFile(f.text) || isJavaApplication(all) {
		return f.detection
	}
	library := configfile.FindClientLibrary(f.name, r.readOptionalFile)
	switch p, found := findLibrdkafkaEvidence(all); {
	case isUnmodelledLibrary(library):
		f.detection.otherLibrary = library
	case found:
		f.detection.evidence = p.file + " sets " + p.name
	case library.Value != "":
		f.detection.evidence = library.File + " lists a client that is built on it"
	}
	return f.detection
}

// selectClient returns the client key of a producer or group, or nil. If the scenario names no
// client and the imported file configures librdkafka, it adds client: librdkafka.
func (r *parser) selectClient(scope kafkaconfig.SettingScope, owner *node, name string) *node {
	config := owner.Use("config")
	if owner.Use("client") != nil || owner.Use("framework") != nil || config == nil || config.Use("file") == nil || r.readFile == nil {
		return owner.Use("client")
	}
	from := config.Use("file")
	if r.importedFileByName(from.Text) == nil {
		if _, err := r.readFile(from.Text); err != nil {
			return nil
		}
	}
	switch d := r.detectClient(r.importedFileByName(from.Text)); {
	case slices.Contains(d.storedClients, scope.String()+"."+name):
	case d.evidence == "":
		return nil
	case r.librdkafkaConflict != "":
		r.addCaveat(from.Position, "%s configures librdkafka, but the Java client is simulated, which loses records in different ways. To simulate librdkafka, correct this: %s", from.Text, r.librdkafkaConflict)
		return nil
	default:
		r.hasDetectedClient = true
		r.minorWarnings = append(r.minorWarnings, positionedMessage{pos: from.Position, text: "client: librdkafka is simulated for " + name + ", because " + d.evidence})
	}
	client := &node{Kind: scalarNode, Position: from.Position, Text: kafkaconfig.Librdkafka.Name()}
	owner.Entries = append(owner.Entries, mapEntry{Key: "client", Position: from.Position, Value: client})
	return client
}
