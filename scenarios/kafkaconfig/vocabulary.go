package kafkaconfig

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// A Vocabulary translates the Java client's settings to those of one version of a library's producer or consumer.
// Causes, fixes and guarantees are written with the Java client's names, and convert them only through it. A setting
// that the Java client lacks is identified by a constant such as RebalanceTimeoutSetting.
type Vocabulary struct {
	Library ClientLibrary
	Scope   SettingScope
	Version LibraryVersion
}

// Descriptions that identify the settings which the Java client lacks, and pair them across libraries.
const (
	RebalanceTimeoutSetting = "the rebalance timeout"
	BatchRecordsSetting     = "the records per batch"
	BufferRecordsSetting    = "the records in the buffer"
	LookupRetriesSetting    = "the retries of a leader lookup"
)

func (v Vocabulary) catalog() *ClientCatalog { return v.Library.Catalog(v.Scope, v.Version) }

// IsModelled reports whether the library has a modelled setting or client option with exactly this canonical name.
func (v Vocabulary) IsModelled(name string) bool {
	c := v.catalog()
	if name == "enable.auto.commit" && v.Library.HasOwnNames() { // A scenario may write it for every library.
		return c.OwnName(name) != name
	}
	return c.IsModelled(name)
}

// equivalent returns the canonical name of the library's setting that does the job of the Java
// client's, and its syntax.
func (v Vocabulary) equivalent(javaName string) (name string, syntax valueSyntax) {
	d := v.Library.dialect(v.Scope)
	javaName = cmp.Or(d.substitutes[javaName], javaName)
	if s := findByKafkaName(d.counterparts, javaName); s != nil && v.IsModelled(s.name) {
		return s.name, s.syntax
	}
	return javaName, sameSyntax()
}

// Has reports whether the library has a modelled setting that does the job of the Java client's.
func (v Vocabulary) Has(javaName string) bool {
	name, _ := v.equivalent(javaName)
	return v.IsModelled(name)
}

// Lacks reports whether a library with its own names has no such setting. It is false for the other libraries,
// whose users know Kafka's names, and it then builds no catalog.
func (v Vocabulary) Lacks(javaName string) bool { return v.Library.HasOwnNames() && !v.Has(javaName) }

// IsOption reports whether the library's equivalent of a setting belongs under client_options.
func (v Vocabulary) IsOption(javaName string) bool {
	name, _ := v.equivalent(javaName)
	return name != javaName && v.catalog().IsOption(name)
}

// Translate converts a setting of the Java client to the name and syntax of the library's equivalent.
func (v Vocabulary) Translate(javaName, javaValue string) (name, value string) {
	name, syntax := v.equivalent(javaName)
	if !v.Library.HasOwnNames() {
		return name, syntax.toOwn(javaValue)
	}
	return v.Library.ToOwnSetting(v.Scope, name, syntax.toOwn(javaValue))
}

// Name returns the name of the library's equivalent of a setting, or ordinary words if it lacks one.
func (v Vocabulary) Name(javaName string) string {
	if v.Lacks(javaName) {
		return describeMissingSetting(javaName)
	}
	name, _ := v.Translate(javaName, "")
	return name
}

// Cite returns a setting, given as NAME or NAME=VALUE, for a sentence. Unlike Name, it keeps Kafka's name for a
// library that does not have its own names.
func (v Vocabulary) Cite(setting string) string {
	javaName, javaValue, hasValue := strings.Cut(setting, "=")
	switch {
	case !v.Library.HasOwnNames():
		return setting
	case !hasValue || v.Lacks(javaName):
		return v.Name(javaName)
	}
	name, value := v.Translate(javaName, javaValue)
	return name + "=" + value
}

var settingPlaceholderRegex = regex.Lazy(`<[a-z.]+(=\w+)?>`)

// Fill replaces the placeholders of a template, such as <linger.ms> and <acks=all>, as Cite does. It leaves those of
// settings that belong only to the other scope.
func (v Vocabulary) Fill(template string) string {
	if !strings.Contains(template, "<") {
		return template
	}
	return settingPlaceholderRegex().ReplaceAllStringFunc(template, func(placeholder string) string {
		setting := strings.Trim(placeholder, "<>")
		if name, _, _ := strings.Cut(setting, "="); !v.Scope.DefinesSetting(name) {
			return placeholder
		}
		return v.Cite(setting)
	})
}

func describeMissingSetting(javaName string) string {
	return cmp.Or(map[string]string{
		"batch.size": "the batch size", "linger.ms": "the linger time", "enable.idempotence": "idempotence",
		"delivery.timeout.ms": "the delivery timeout", "request.timeout.ms": "the request timeout",
		"transaction.timeout.ms": "the transaction timeout", "transactional.id": "transactional ID",
		"isolation.level": "read-committed isolation", "metadata.max.age.ms": "the metadata refresh interval",
		"send.buffer.bytes": "the client's TCP buffer", "receive.buffer.bytes": "the client's TCP buffer",
		"max.in.flight.requests.per.connection": "a fixed number of",
	}[javaName], "the library's limit")
}

// ValueIn returns the current value of the library's equivalent of a setting, in the Java client's syntax. rules are
// the library's, bound to a config.
func (v Vocabulary) ValueIn(rules []SettingRule, javaName string) (value string, found bool) {
	name, syntax := v.equivalent(javaName)
	rule, found := FindRule(rules, name)
	switch {
	case !found || rule.Get == nil:
		return "", false
	case v.Library.HasOwnNames():
		return syntax.toKafka(rule.Get()), true
	}
	return rule.Get(), true
}

// Rejects reports whether the library rejects a client's settings once some of them, in canonical form, are replaced.
func (v Vocabulary) Rejects(settings []Setting, changes ...Setting) bool {
	kept := slices.DeleteFunc(slices.Clone(settings), func(s Setting) bool { return HasSetting(changes, s.Name) })
	return len(v.catalog().Conflicts(append(kept, changes...))) > 0
}

// ManualCommitHint returns how an application commits after processing, if the library commits earlier by default.
func (v Vocabulary) ManualCommitHint() string { return v.Library.dialect(v.Scope).manualCommitHint }
