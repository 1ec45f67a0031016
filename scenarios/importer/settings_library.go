package importer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// This file reads the config: map of a client whose library does not use the Java client's names.

// A catalogKey identifies the settings of a version of a client library.
type catalogKey struct {
	library kafkaconfig.ClientLibrary
	scope   kafkaconfig.SettingScope
	version kafkaconfig.LibraryVersion
}

// CatalogOf returns the catalog of a library's settings, which all its clients share.
func (r *Importer) CatalogOf(
	library kafkaconfig.ClientLibrary,
	scope kafkaconfig.SettingScope,
	version kafkaconfig.LibraryVersion,
) *kafkaconfig.ClientCatalog {
	key := catalogKey{library, scope, version}
	if r.catalogs[key] == nil {
		r.catalogs[key] = library.Catalog(scope, version)
	}
	return r.catalogs[key]
}

// clientKeys holds the values of client and client_version that apply to a producer or group. Either may be nil.
type clientKeys struct{ library, version *node }

// catalogFor returns the catalog that a client's keys select. Invalid keys are reported when they are
// decoded, and select the Java client or the newest version here.
func (r *Importer) catalogFor(scope kafkaconfig.SettingScope, client clientKeys) *kafkaconfig.ClientCatalog {
	var version kafkaconfig.LibraryVersion
	if client.version != nil {
		version, _ = kafkaconfig.ParseLibraryVersion(client.version.Text)
	}
	return r.CatalogOf(max(kafkaconfig.Java, kafkaconfig.ClientLibraryNamed(client.library.TrimmedText())), scope,
		version)
}

// clientOfGroup returns the client keys of a group.
func (r *Importer) clientOfGroup(group *node, name string) clientKeys {
	library := r.selectClient(kafkaconfig.ConsumerScope, group, name)
	dropVersionOfReplacedLibrary(group, library)
	return clientKeys{library, group.Use("client_version")}
}

// clientOfProducer returns the client keys that apply to a producer. An entry that only configures a
// group's producer inherits the group's client and its version.
func (r *Importer) clientOfProducer(root, producer *node, producerName string) clientKeys {
	client := clientKeys{library: r.selectClient(kafkaconfig.ProducerScope, producer, producerName)}
	var inherited clientKeys
	if len(listTopicNames(producer)) == 0 {
		forEachListEntry(root.Use("consumers"), func(group *node, name string) {
			if name == producerName && (client.library == nil || group.Use("client").HasText(client.library.Text)) {
				inherited = r.clientOfGroup(group, name)
			}
		})
	}
	client.library = cmp.Or(client.library, inherited.library)
	dropVersionOfReplacedLibrary(producer, client.library)
	client.version = cmp.Or(producer.Use("client_version"), inherited.version)
	return client
}

// forLibrary returns the filter for the settings of a library. f is the Java client's, which franz-go shares.
func (f settingFilter) forLibrary(c *kafkaconfig.ClientCatalog) settingFilter {
	f.library = c.Library
	if c.Library == kafkaconfig.Librdkafka || c.Library.HasOwnNames() {
		f.catalog = c
		f.rules = c.Rules
		f.modelledSettings = c.ModelledNames()
	}
	if c.Library.HasOwnNames() {
		f.fileNames = c
	}
	return f
}

// preprocessClientConfig is preprocessConfig for a producer or group, whose setting names depend on
// its client library. filter is the Java client's.
func (r *Importer) preprocessClientConfig(filter settingFilter, owner *node, client clientKeys, name string) {
	filter = filter.forLibrary(r.catalogFor(filter.scope, client))
	if config := owner.Use("config"); config.IsMap() && filter.catalog != nil {
		config.Entries = r.canonicalEntries(filter.catalog, flattenSettings(filter.catalog, config.Entries))
	}
	r.preprocessConfig(filter, owner, name)
}

// withText returns a copy of an entry with another key and a scalar value.
func withText(e mapEntry, key, text string) mapEntry {
	return mapEntry{
		Key: key, Position: e.Position, Value: &node{Kind: scalarNode, Position: e.Value.Position, Text: text},
	}
}

// flattenSettings gives nested settings dotted names, and writes lists and objects as one value. This
// allows settings in the structure that they have in code.
func flattenSettings(c *kafkaconfig.ClientCatalog, entries []mapEntry) (flat []mapEntry) {
	if !c.Library.HasOwnNames() {
		return entries
	}
	for _, e := range entries {
		switch {
		case e.Value.Kind == scalarNode, e.Value.Kind != mapNode && !c.Has(e.Key):
			flat = append(flat, e)
		case e.Value.Kind == emptyNode:
			flat = append(flat, withText(e, e.Key, "null"))
		case e.Value.Kind == listNode:
			var items []string
			for _, item := range e.Value.Items {
				items = append(items, item.Text)
			}
			flat = append(flat, withText(e, e.Key, strings.Join(items, ", ")))
		case c.Has(e.Key) && !c.IsGroupOfSettings(e.Key): // an object such as the certificates of TLS
			flat = append(flat, withText(e, e.Key, "{…}"))
		default:
			nested := slices.Clone(e.Value.Entries)
			for i := range nested {
				nested[i].Key = e.Key + "." + nested[i].Key
			}
			flat = append(flat, flattenSettings(c, nested)...)
		}
	}
	return flat
}

// canonicalEntries converts settings to their canonical names and syntax, and reports invalid values as
// they were written. If a setting appears under several names, an override wins, and otherwise the last
// one, as in librdkafka.
func (r *Importer) canonicalEntries(c *kafkaconfig.ClientCatalog, entries []mapEntry) (canonical []mapEntry) {
	var written []mapEntry // the entry from which each of canonical was converted
	for _, e := range entries {
		converted := e
		name, value := c.Canonical(e.Key, e.Value.Text)
		if value == e.Value.Text || e.Key == "file" || e.Key == "profile" {
			converted.Key = name
		} else {
			converted = withText(e, name, value)
		}
		switch i := slices.IndexFunc(canonical, func(other mapEntry) bool { return other.Key == converted.Key }); {
		case i < 0:
			canonical = append(canonical, converted)
			written = append(written, e)
		case !scenariotree.IsOverriddenAfter(canonical[i].Value, e.Value):
			if c.Library.HasOwnNames() && e.Line > 0 && canonical[i].Value.Text != converted.Value.Text {
				r.AddCaveat(written[i].Position, "%s is ignored, because %s is the same setting; keep one",
					written[i].Key, e.Key)
			}
			canonical[i] = converted
			written[i] = e
		}
	}
	var usable []mapEntry
	for i, e := range written {
		if !c.Library.HasOwnNames() || r.checkWrittenValue(c, e) {
			usable = append(usable, canonical[i])
		}
	}
	return usable
}

// checkWrittenValue reports whether an entry sets a value that can be decoded. It records a problem if the
// value is invalid.
func (r *Importer) checkWrittenValue(c *kafkaconfig.ClientCatalog, e mapEntry) bool {
	if e.Value.Kind != scalarNode {
		return true
	}
	if c.SelectsDefault(e.Key, e.Value.Text) {
		if e.Key == "BatchTimeout" { // Users who write 0 expect no wait, and get the longest one.
			r.AddCaveat(e.Position, "BatchTimeout: %s selects kafka-go's default of 1s; to send at once, write 1ms",
				e.Value.Text)
		}
		return false
	}
	err := c.CheckValue(e.Key, e.Value.Text)
	if err != nil {
		r.options.ErrorForKey(e.Value.Position, e.Key, err)
	}
	return err == nil
}

// reportUnusedLibrarySetting records a setting that the model of a library does not use. A name that
// the library does not have is an error, or a caveat if it comes from an imported file.
func (r *Importer) reportUnusedLibrarySetting(c *kafkaconfig.ClientCatalog, config *node, e mapEntry) {
	switch classification, known := c.ClassifyUnused(e.Key, e.Value.Text); {
	case known:
		if e.Key == "max.poll.records" && c.Scope == kafkaconfig.ConsumerScope && c.Library == kafkaconfig.Librdkafka {
			r.minorWarnings.add(e.Position,
				"max.poll.records has no effect, because librdkafka applies it only to "+
					"share consumers; if the application takes several records per call, "+
					"write processing: {batch: 500}")
		}
		name, value := c.Own(e.Key, e.Value.Text)
		r.recordIgnoredSetting(c.Scope, config, withText(e, name, value), classification)
	case e.ImportedFrom != "":
		r.AddCaveat(e.Position, "ignored: %s", c.ExplainUnknown(e.Key))
	default:
		r.errorf(e.Position, "%s", c.ExplainUnknown(e.Key))
	}
}
