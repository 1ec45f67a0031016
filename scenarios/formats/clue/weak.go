package clue

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// WeakSettings returns the weak settings of a file that would cause a critical finding if they were read. The audit
// must account for each of them. It leaves out those of other systems, of Kafka's internal topics, and of the tools
// that people run by hand.
func WeakSettings(name, text string) []Setting {
	return withoutUnrelated(name, text, slices.DeleteFunc(Settings(text), func(s Setting) bool { return !s.IsWeak() }))
}

// TwoReplicaSettings is like WeakSettings, but returns the replication factors of 2. With min.insync.replicas=2 they
// leave no spare replica. It returns none if the file itself lowers that minimum.
func TwoReplicaSettings(name, text string) []Setting {
	all := Settings(text)
	if slices.ContainsFunc(all, func(s Setting) bool { return s.Name == MinISR && s.Value == "1" }) {
		return nil
	}
	return withoutUnrelated(name, text, slices.DeleteFunc(all, func(s Setting) bool {
		return s.Name != ReplicationFactor || s.Value != "2"
	}))
}

// StrictMinimums returns the values of min.insync.replicas that are at least as high as a replication factor.
func StrictMinimums(text string, replicas int) []Setting {
	return slices.DeleteFunc(Settings(text), func(s Setting) bool {
		count, _ := strconv.Atoi(s.Value) // It is 0 for an expression.
		return s.Name != MinISR || count < replicas
	})
}

var internalTopicRegex = regex.Lazy(
	`(?i)offset|transaction|storage|share.?coord|confluent|license|metric|checkpoint|heartbeat|sync|dead.?letter`,
)

func withoutUnrelated(name, text string, all []Setting) []Setting {
	if len(all) == 0 {
		return nil
	}
	const linesBefore, linesAfter, commandLines = 12, 4, 5 // about the size of a topic's definition, and of a command
	lines := strings.Split(strings.ToLower(text), "\n")
	around := func(s Setting, before, after int) string {
		return strings.Join(lines[max(0, s.Line-1-before):min(len(lines), s.Line+after)], "\n")
	}
	isManual := map[int]bool{}
	isNear := map[int]bool{}
	isForKafka := ConcernsKafka(name) || ConcernsKafka(text)
	for i, s := range all {
		if i == 0 || s.Line != all[i-1].Line {
			isManual[s.Line] = ContainsAny(around(s, commandLines, 0), "perf-test", "console-producer",
				"verifiable-producer", "kcat ", "kafkacat ")
			near := around(s, linesBefore, linesAfter)
			isNear[s.Line] = !ContainsAny(near, "keyspace", "kvstore", "simplestrategy") &&
				((isForKafka && ContainsAny(strings.ToLower(name)+near, "kafka", "topic", "partition")) ||
					(strings.Contains(near, "topic") && strings.Contains(near, "partition")))
		}
	}
	return slices.DeleteFunc(all, func(s Setting) bool {
		if s.Name == ReplicationFactor && SettingNamed(s.Key) == "" &&
			!ContainsAny(around(s, linesAfter, linesAfter), "topic", "partition") {
			return true // The replicas may be pods.
		}
		return (s.Name == Acks && isManual[s.Line]) ||
			(s.Name == ReplicationFactor && (!isNear[s.Line] || internalTopicRegex().MatchString(s.Key)))
	})
}

// UnreadText returns the text of the note for a weak setting that nothing has read.
func (s Setting) UnreadText() string {
	what := "a replication factor of 1"
	switch {
	case s.Name == Acks:
		what = "acks=" + AcksOf(s.Value)
	case s.Key == transactionMinISR:
		what = s.Key + "=" + s.Value
	case s.Name == MinISR || s.Name == UncleanElection:
		what = s.Name + "=" + s.Value
	case s.Value == "2":
		what = "a replication factor of 2, with which one failed broker stops writes if min.insync.replicas is 2"
	}
	return "this line sets " + what + ", but it is unclear what uses it"
}

const proseExtensions = `md|mdx|markdown|rst|adoc|asciidoc|txt|org|tex|html?|feature|ipynb|puml|drawio|po|csv|tsv|jsonl|log|out|snap|golden|` +
	`diff|patch|sarif|lock|sum|map|css|scss|svg|png|jpe?g|gif|ico|webp|pdf|woff2?|ttf|eot|mp[34]|jar|class|zip|t?gz|dll|so|exe|pyc`

var proseFileRegex = regex.Lazy(`(?i)\.(?:` + proseExtensions +
	`)$|^(?:readme|change(?:log|s)|licen[sc]e|notice|news|todo)$`)

// IsProse reports whether the name of a file shows that it is written for people, is recorded output, or is not text.
func IsProse(name string) bool {
	return proseFileRegex().MatchString(path.Base(name)) ||
		(path.Ext(name) == ".json" && translationPathRegex().MatchString(name))
}

// translationPathRegex matches a path like locales/de.json or i18n/messages-pt_BR.json.
var translationPathRegex = regex.Lazy(
	`(^|/)(locales?|i18n|l10n|translations)/([^/]*[._-])?[a-z]{2}([_-][A-Z]{2})?\.json$`,
)
