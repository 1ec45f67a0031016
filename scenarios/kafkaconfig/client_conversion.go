package kafkaconfig

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// A Conversion is a setting after a switch to another client library or version.
type Conversion struct {
	Name, Value string // in canonical form; Name is "" if the library has no equivalent
	IsRenamed   bool   // whether the library has only a similar setting, under another name
	// IsLost is true if there is no equivalent and the setting could affect the results.
	IsLost bool
}

// Convert converts a setting of the library from, as a user writes it, to this library. It goes through
// Kafka's name, so it needs no table for each pair of libraries.
func (c *ClientCatalog) Convert(from *ClientCatalog, name, value string) Conversion {
	if from.SelectsDefault(name, value) {
		return Conversion{}
	}
	name, value = from.Canonical(name, value)
	converted := Conversion{Name: name, Value: value}
	if from.IsModelled(name) && from.Library != c.Library {
		converted = c.convertModelled(from, name, value)
	}
	unused, isKnown := c.ClassifyUnused(converted.Name, converted.Value)
	switch {
	case c.IsModelled(converted.Name):
		return converted
	case isKnown && (!from.IsModelled(name) || unused.Status == NotModelled):
		return converted
	case from.IsModelled(name):
		// librdkafka ignores it.
		return Conversion{IsLost: !isKnown || unused.Status == InvalidValue || name == "max.poll.records"}
	}
	unused, _ = from.ClassifyUnused(name, value)
	return Conversion{IsLost: unused.Status == NotModelled}
}

// convertModelled returns this library's name for a setting that is modelled for another library, or else
// Kafka's name.
func (c *ClientCatalog) convertModelled(from *ClientCatalog, name, value string) Conversion {
	kafkaName := name
	if s := findByOwnName(from.dialect.counterparts, name); s != nil && (s.kafkaName == name || !c.IsModelled(name)) {
		kafkaName = s.kafkaName
		value = s.syntax.toKafka(value)
	}
	if name == assignorSetting {
		value = toAssignorProtocolNames(value)
	}
	// A counterpart is closer to another counterpart than to Kafka's setting. For example, the client's own
	// timeout is closer to another client's than to the broker's timeout in the request.
	if s := c.counterpartFor(kafkaName); s != nil && (kafkaName != name || s.name == name || !c.IsModelled(name)) {
		return Conversion{Name: s.name, Value: s.syntax.toOwn(value), IsRenamed: s.name != name}
	}
	return Conversion{Name: kafkaName, Value: value, IsRenamed: kafkaName != name}
}

// counterpartFor returns the modelled setting that replaces one of Kafka's in this library, or nil.
func (c *ClientCatalog) counterpartFor(kafkaName string) *commonSetting {
	if s := findByKafkaName(c.dialect.counterparts, kafkaName); s != nil && c.IsModelled(s.name) {
		return s
	}
	return nil
}

// ResponseTimeoutName returns the canonical name of the setting that limits how long the client waits for
// a response.
func (c *ClientCatalog) ResponseTimeoutName() string {
	const name = "request.timeout.ms"
	if s := c.counterpartFor(name); s != nil {
		return s.name
	}
	return name
}

// Conflicts returns the problems that the library has with a combination of settings and client options
// in canonical form. It ignores the settings that are not modelled.
func (c *ClientCatalog) Conflicts(all []Setting) []diag.Problem {
	var settings, options []Setting
	for _, s := range all {
		if _, hasRule := FindRule(c.Rules, s.Name); hasRule {
			settings = append(settings, s)
		} else if c.IsOption(s.Name) {
			options = append(options, s)
		}
	}
	settings = c.Library.WithVersionDefaults(c.Scope, c.Version, settings)
	if c.Scope == ProducerScope {
		_, problems := DecodeProducerConfig(c.Library, settings, options)
		return append(problems, c.VersionConflicts(settings)...)
	}
	protocol := Eager
	if s, isSet := FindSetting(settings, assignorSetting); isSet {
		if _, isEager, _ := ParseAssignors(s.Value); !isEager {
			protocol = Cooperative
		}
	}
	config, problems := DecodeConsumerConfig(c.Library, protocol, settings, options)
	if c.Library == Librdkafka && len(problems) == 0 {
		return CheckLibrdkafkaConsumer(&config, protocol, all)
	}
	return problems
}

// RequiredCompanions returns the fewest settings without which the library rejects an idempotent or
// transactional producer. They may replace the settings for which canReplace is true.
func (c *ClientCatalog) RequiredCompanions(settings []Setting, canReplace func(Setting) bool) (required []Setting) {
	idempotence, _ := FindSetting(settings, "enable.idempotence")
	if c.Scope != ProducerScope || (idempotence.Value != "true" && !HasSetting(settings, "transactional.id")) {
		return nil
	}
	candidates := slices.DeleteFunc([]Setting{
		{Name: "enable.idempotence", Value: "true"},
		{Name: "acks", Value: "all"},
		{Name: "max.in.flight.requests.per.connection", Value: "1"},
	}, func(candidate Setting) bool {
		existing, isSet := FindSetting(settings, candidate.Name)
		return (isSet && !canReplace(existing)) || !c.IsModelled(candidate.Name)
	})
	fewest := len(c.Conflicts(settings))
	// Every subset comes before those that contain it.
	for subset := 1; subset < 1<<len(candidates) && fewest > 0; subset++ {
		var added []Setting
		for i := range candidates {
			if subset&(1<<i) != 0 {
				added = append(added, candidates[i])
			}
		}
		kept := slices.DeleteFunc(slices.Clone(settings), func(s Setting) bool { return HasSetting(added, s.Name) })
		count := len(c.Conflicts(append(kept, added...)))
		if cmp.Or(cmp.Compare(count, fewest), cmp.Compare(len(added), len(required))) < 0 {
			fewest = count
			required = added
		}
	}
	return required
}
