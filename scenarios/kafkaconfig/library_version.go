package kafkaconfig

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A LibraryVersion is the major, minor and patch version of a client library. The zero value stands
// for the newest release.
type LibraryVersion [3]int

var libraryVersionRegex = regex.Lazy(`^v?(\d{1,6})(?:\.(\d{1,6}))?(?:\.(\d{1,6}))?(?:[-+.a-zA-Z].*)?$`)

// ParseLibraryVersion parses a version such as 2.0.2, v1.46 or 3. It ignores a suffix such as -rc1.
// A version of Confluent Platform, such as 7.5.0-ccs, becomes that of the Kafka release which it contains.
func ParseLibraryVersion(text string) (LibraryVersion, error) {
	var v LibraryVersion
	parts := libraryVersionRegex().FindStringSubmatch(strings.TrimSpace(text))
	for i := 1; i < len(parts); i++ {
		if len(parts[i]) > 1 && parts[i][0] == '0' { // 2.02 is more likely 2.0.2 than 2.2.
			return LibraryVersion{}, errors.New(`has a number with a leading zero; write it as in "2.0.2"`)
		}
		v[i-1], _ = strconv.Atoi(parts[i]) // A missing part is 0.
	}
	if v == (LibraryVersion{}) {
		return v, errors.New(`is not a version; write it as in "2.3.0"`)
	}
	if strings.HasSuffix(parts[0], "-ccs") || strings.HasSuffix(parts[0], "-ce") {
		return kafkaOfConfluentPlatform(v), nil
	}
	return v, nil
}

// kafkaOfConfluentPlatform follows "Supported Versions and Interoperability" at docs.confluent.io.
func kafkaOfConfluentPlatform(v LibraryVersion) LibraryVersion {
	first, isKnown := map[int]LibraryVersion{5: {2, 0}, 6: {2, 6}, 7: {3, 0}, 8: {4, 0}}[v[0]]
	if !isKnown {
		return v
	}
	return LibraryVersion{first[0], first[1] + v[1]}
}

func (v LibraryVersion) String() string { return fmt.Sprintf("%d.%d.%d", v[0], v[1], v[2]) }

// IsBefore reports whether v is known and older than release.
func (v LibraryVersion) IsBefore(release LibraryVersion) bool {
	return v != LibraryVersion{} && slices.Compare(v[:], release[:]) < 0
}

// WithVersionDefaults returns settings followed by the defaults in which a version of the library
// differs from its newest release.
func (l ClientLibrary) WithVersionDefaults(scope SettingScope, version LibraryVersion, settings []Setting) []Setting {
	for _, e := range l.earlierDefaultsFor(scope, version, settings) {
		for pair := range strings.FieldsSeq(e.settings) {
			if name, value, _ := strings.Cut(pair, "="); !HasSetting(settings, name) {
				settings = append(slices.Clip(settings), Setting{
					Name: name, Value: value, DefaultSource: l.DisplayName() + " " + version.String(),
				})
			}
		}
	}
	return settings
}

// earlierDefaultsFor returns the earlier defaults that apply to a client with the given settings.
func (l ClientLibrary) earlierDefaultsFor(
	scope SettingScope,
	version LibraryVersion,
	settings []Setting,
) []earlierDefaults {
	if version == (LibraryVersion{}) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(l.definition().earlier[scope-ProducerScope]), func(e earlierDefaults) bool {
		return !version.IsBefore(e.before) || version.IsBefore(e.since) ||
			(e.only != 0 && (e.only == withIdempotence) != asksForIdempotence(settings))
	})
}

// VersionConflicts returns the problems with settings that only this earlier version of the library rejects.
func (c *ClientCatalog) VersionConflicts(settings []Setting) []diag.Problem {
	l := conflictList{library: c.String(), settings: settings}
	for _, e := range c.Library.earlierDefaultsFor(c.Scope, c.Version, settings) {
		for pair := range strings.FieldsSeq(e.settings) {
			name, value, _ := strings.Cut(pair, "=")
			l.addIf(e.only == withIdempotence && HasSetting(settings, name) && !l.hasValue(name, value), name,
				name+": "+value+" in an idempotent producer")
		}
	}
	return l.problems
}

// MetricOfDefect returns the only metric that a caveat of the kind diag.ClientVersionDiffers affects, or "" if it
// affects all metrics of the client's records.
func (c *ClientCatalog) MetricOfDefect() string { return c.dialect.metricOfDefect }

// Caveats returns the ways in which a real client with these settings may differ from the simulated one.
func (c *ClientCatalog) Caveats(settings []Setting) (all []diag.Warning) {
	if c.Version[0] > c.dialect.newestMajor {
		all = append(all,
			diag.ClientVersionUnknown.Warningf(
				"%s is newer than any known release, so version %d is simulated; check client_version",
				c, c.dialect.newestMajor,
			))
	}
	if c.dialect.caveats != nil {
		all = append(all, c.dialect.caveats(c, settings)...)
	}
	return all
}

// ReleasesWithNewDefaults returns the releases in which the library changed a default, oldest first.
func (l ClientLibrary) ReleasesWithNewDefaults() (releases []LibraryVersion) {
	earlier := l.definition().earlier
	for _, e := range slices.Concat(earlier[:]...) {
		releases = append(releases, e.before)
	}
	slices.SortFunc(releases, func(a, b LibraryVersion) int { return slices.Compare(a[:], b[:]) })
	return slices.Compact(releases)
}
