package gate

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// EntryWithDetectedClients returns a copy of an entry from before dependency files were read, with the
// client libraries that they select now. A library then does not count as a change of the scenario.
// undetected is the current scenario without its dependency files.
func (s StoredScenario) EntryWithDetectedClients(current, undetected *scenario.Spec) *BaselineEntry {
	e := *s.Entry
	if slices.Equal(e.Files, undetected.Files) {
		e.Files = current.Files // They also have the settings under the library's own names.
		return &e
	}
	stored := librariesOf(s.Spec)
	assumed := librariesOf(undetected)
	for i, detected := range librariesOf(current) {
		if detected == assumed[i] || !slices.Contains(stored, assumed[i]) {
			continue
		}
		e.Overrides = append(slices.Clip(e.Overrides), detected.path+".client="+detected.library.Name())
		if detected.version != (kafkaconfig.LibraryVersion{}) {
			e.Overrides = append(e.Overrides, detected.path+".client_version="+detected.version.String())
		}
	}
	return &e
}

// A clientLibrary is the library of the producer or group with a path for --set.
type clientLibrary struct {
	path    string
	library scenario.Client
	version kafkaconfig.LibraryVersion
}

func librariesOf(spec *scenario.Spec) (all []clientLibrary) {
	for i := range spec.Producers {
		p := &spec.Producers[i]
		all = append(all, clientLibrary{"producers." + p.Name, p.Client, p.ClientVersion})
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		all = append(all, clientLibrary{"consumers." + g.Name, g.Client, g.ClientVersion})
	}
	return all
}
