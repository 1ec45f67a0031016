// Package clue judges a text in any syntax without parsing it: whether it concerns Kafka, and which of its
// lines decide if records can be lost. Every stage of the audit that skips or fails to read something uses
// these definitions to decide whether that matters.
package clue

import (
	"context"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// NamesKafka reports whether a name, such as that of a key, a file or a chart, contains "kafka" in any case.
func NamesKafka(name string) bool { return strings.Contains(strings.ToLower(name), "kafka") }

var messagingSystemRegex = regex.Lazy(
	`(?i)redis|valkey|mqtt|pubsub|rabbit|amqp|rocketmq|pulsar|kinesis|service.?bus|event.?hub|firebase|` +
		`(^|[^a-z])(sns|sqs|nats|jms|fcm)([^a-z]|$)`,
)

// workerGroupRegex matches the keys of the groups in which Schema Registry and Connect elect a leader.
var workerGroupRegex = regex.Lazy(`(?i)(schema.?registry|kafkastore|connect[^a-z]).*group`)

// NamesOtherSystem reports whether a key is for something other than Kafka's clients that has topics or groups too.
func NamesOtherSystem(key string) bool {
	return (messagingSystemRegex().MatchString(key) && !NamesKafka(key)) || workerGroupRegex().MatchString(key)
}

var kafkaPhrases = []phrase{
	{"bootstrap", regex.Lazy(`bootstrap[._-]?servers`)},
	{"msk", regex.Lazy(`(?:^|[^a-z0-9+/]|aws|/)msk[^a-z0-9+]`)},
}

// ConcernsKafka reports whether a text names Kafka, or a setting that only Kafka has. A replication factor is not
// enough, because Cassandra, Loki and others have one too.
func ConcernsKafka(text string) bool {
	lower := strings.ToLower(text)
	return ContainsAny(lower, "kafka", "insync", "connector.class") || hasAny(lower, kafkaPhrases) ||
		(strings.Contains(lower, "acks") &&
			slices.ContainsFunc(Settings(text), func(s Setting) bool { return s.Name == Acks }))
}

const notComment = `(?m)^[^#\n]*`

var kafkaResourcePhrases = []phrase{
	{"kafka", regex.Lazy(notComment +
		`(?:kind"?: *"?kafka(?:topic|nodepool)?"?,?\s*$|kafka\.nais\.io|kafka_topic"\s*[:"]|` +
		`image"?: *"?[\w./-]*kafka[:@"\s]|kafka-topics.* --(?:create|alter))`)},
}

var otherResourcePhrases = []phrase{
	{"msk", regex.Lazy(notComment + `(?:"aws_msk_\w+"|aws::msk::)`)},
	{"roles", regex.Lazy(notComment + `process[._]roles` + assignment)},
	{"partitioncount", regex.Lazy(`partitioncount: ?\d`)},
}

// DefinesResource reports whether a text seems to define a Kafka cluster or a topic.
func DefinesResource(text string) bool {
	lower := strings.ToLower(text)
	// A dashboard has "kafka" on thousands of lines, but none of these words, one of which the pattern needs.
	mayMatch := ContainsAny(lower, "kind", "kafka.nais", `kafka_topic"`, "image", "kafka-topics")
	return (mayMatch && hasAny(lower, kafkaResourcePhrases)) || hasAny(lower, otherResourcePhrases)
}

// MayDecideDurability reports whether a text seems to define a cluster or a topic, or has any of the Settings.
func MayDecideDurability(text string) bool { return DefinesResource(text) || len(Settings(text)) > 0 }

// MayHideFinding reports whether a file that is not read may decide durability or define a client, whose defaults
// may be weak.
func MayHideFinding(ctx context.Context, file io.Reader) bool {
	var concernsKafka, hasSetting bool
	return search(ctx, file, func(text string) bool {
		concernsKafka = concernsKafka || ConcernsKafka(text)
		hasSetting = hasSetting || len(Settings(text)) > 0
		return (concernsKafka && hasSetting) || DefinesResource(text) || DefinesClient(text)
	})
}

// HasWeakSetting reports whether a file of any size has one of the WeakSettings.
func HasWeakSetting(ctx context.Context, name string, file io.Reader) bool {
	return search(ctx, file, func(text string) bool { return len(WeakSettings(name, text)) > 0 })
}

// search reports whether a part of a file matches. It needs constant memory. A file of more than 256 MiB is data, so
// only its start is searched.
func search(ctx context.Context, file io.Reader, matches func(text string) bool) bool {
	const chunkBytes, maxSearchedBytes = 64 << 10, 256 << 20
	chunk := make([]byte, chunkBytes)
	text := ""
	for searched := 0; searched < maxSearchedBytes && ctx.Err() == nil; searched += chunkBytes {
		n, err := io.ReadFull(file, chunk)
		// A phrase may span two chunks. Without its zero bytes, UTF-16 is ASCII.
		text = text[max(0, len(text)-2*margin):] + strings.ReplaceAll(string(chunk[:n]), "\x00", "")
		if matches(text) {
			return true
		}
		if err != nil {
			break
		}
	}
	return false
}

var clientPhrases = []phrase{
	{"bootstrap", regex.Lazy(`bootstrap[._-]?servers?` + assignment)},
	{"brokers", regex.Lazy(`kafka[._-]?brokers` + assignment)},
	{"connector.class", regex.Lazy(`connector\.class` + assignment)},
	{"zookeeper", regex.Lazy(`zookeeper[._]connect` + assignment)},
	{"apiversion", regex.Lazy(`apiversion["']?\s*:\s*["']?[\w.]*(?:kafka|confluent)`)},
}

// DefinesClient reports whether a text seems to configure a client, or another resource that belongs to a cluster.
func DefinesClient(text string) bool {
	return hasAny(strings.ToLower(text), clientPhrases)
}

// assignment matches the start of a value on the same line, or in the value field of a container's variable.
const assignment = `["'\]\\]*(?:[ \t]*[:=,][ \t]*[\\"'\[]*[-\w${]|[,\s]*"?value"?:)`

// A phrase is a pattern that is tried only around a word, which is much faster. Both are in lower case.
type phrase struct {
	word    string
	pattern regex.Pattern
}

// margin is how far a phrase or a setting extends from its word, in bytes.
const margin = 96

func hasAny(lower string, phrases []phrase) bool {
	for _, p := range phrases {
		for at := 0; ; at += len(p.word) {
			i := strings.Index(lower[at:], p.word)
			if i < 0 {
				break
			}
			at += i
			from := max(0, at-margin)
			from += strings.LastIndexByte(lower[from:at], '\n') + 1
			around := lower[from:min(len(lower), at+margin)]
			if p.pattern().MatchString(around) {
				return true
			}
		}
	}
	return false
}

// ContainsAny reports whether a text contains one of the words.
func ContainsAny(text string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
}

// Stem returns the name of a file without its folder and its extension.
func Stem(file string) string { return strings.TrimSuffix(path.Base(file), path.Ext(file)) }

// Nearness returns the number of leading elements that two paths with forward slashes have in common.
func Nearness(a, b string) (n int) {
	for moreA, moreB := true, true; moreA && moreB; n++ {
		var first, second string
		first, a, moreA = strings.Cut(a, "/")
		second, b, moreB = strings.Cut(b, "/")
		if first != second {
			break
		}
	}
	return n
}

// FoldName returns a name in lower case and without separators, so that its spellings are equal.
func FoldName(name, separators string) string {
	return strings.Map(func(c rune) rune {
		if strings.ContainsRune(separators, c) {
			return -1
		}
		return c
	}, strings.ToLower(name))
}
