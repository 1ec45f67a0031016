package kafkaconfig

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A LibraryVersion is the major, minor and patch version of a client library. The zero value stands
// for the newest release.
type LibraryVersion [3]int

// ParseLibraryVersion parses a version such as 2.0.2, v1.46 or 3. It ignores a suffix such as -rc1.
func ParseLibraryVersion(text string) (LibraryVersion, error) {
	var v LibraryVersion
	parts := regexp.MustCompile(`^v?(\d{1,6})(?:\.(\d{1,6}))?(?:\.(\d{1,6}))?(?:[-+.a-zA-Z].*)?$`).FindStringSubmatch(strings.TrimSpace(text))
	for i := 1; i < len(parts); i++ {
		v[i-1], _ = strconv.Atoi(parts[i]) // A missing part is 0.
	}
	if v == (LibraryVersion{}) {
		return v, errors.New(`is not a version; write it as in "2.3.0"`)
	}
	return v, nil
}

func (v LibraryVersion) String() string { return fmt.Sprintf("%d.%d.%d", v[0], v[1], v[2]) }

// IsBefore reports whether v is known and older than release.
func (v LibraryVersion) IsBefore(release LibraryVersion) bool {
	return v != LibraryVersion{} && slices.Compare(v[:], release[:]) < 0
}

// WithVersionDefaults returns settings followed by the defaults in which a version of the library
// differs from its newest release.
func (l ClientLibrary) WithVersionDefaults(scope SettingScope, version LibraryVersion, settings []Setting) []Setting {
	if version == (LibraryVersion{}) {
		return settings
	}
	for _, e := range l.definition().earlier[scope-ProducerScope] {
		if l == Java && e.before == java3() && asksForIdempotence(settings) {
			continue
		}
		for pair := range strings.FieldsSeq(e.settings) {
			if name, value, _ := strings.Cut(pair, "="); version.IsBefore(e.before) && !HasSetting(settings, name) {
				settings = append(slices.Clip(settings), Setting{Name: name, Value: value, DefaultSource: l.Name() + " " + version.String()})
			}
		}
	}
	return settings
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
