package release

import (
	"hash/crc32"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file computes a digest of the values of the releases that are not rendered, because they do not concern Kafka.
// They may share a values file or a Helmfile's environment with a release that does, and a patch must not change them.

// digestValues adds the values whose keys some files mention. Without files, it adds all values.
func (s *search) digestValues(values *yamltree.Node, files []string) {
	for _, key := range values.Keys() {
		if len(files) == 0 || slices.ContainsFunc(files, func(name string) bool {
			return path.Ext(name) == ".tgz" || strings.Contains(s.Text(name), key)
		}) {
			s.otherDigest += crc32.ChecksumIEEE([]byte(key + ": " + textOf(values.Get(key))))
		}
	}
}

// digestRelease adds the values that the chart of a release may use. A remote chart may use any of them.
func (b *builder) digestRelease() {
	var files []string
	if c := b.search.charts[b.Chart]; c != nil && len(b.RemoteCharts)+len(b.LinkedCharts) == 0 {
		files = c.files
	}
	b.search.digestValues(b.values, files)
}

var parentYAMLPathRegex = regex.Lazy(`\.\./[\w./-]*\.ya?ml`)

// digestHelmfile adds the values that a Helmfile which is not evaluated may take from files outside its folder.
func (s *search) digestHelmfile(name, text string) {
	for _, relative := range parentYAMLPathRegex().FindAllString(text, -1) {
		values, _ := s.readMap(path.Join(path.Dir(name), relative)) // A patch does not edit a file that is invalid.
		s.digestValues(values, slices.DeleteFunc(slices.Clone(s.Below(path.Dir(name))), func(own string) bool {
			return !isYAML(own) && path.Ext(own) != ".gotmpl"
		}))
	}
}
