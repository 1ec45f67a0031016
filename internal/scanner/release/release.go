// Package release finds the Helm releases that a set of files defines: which chart is installed with which
// values. It runs no templates itself. Every value keeps its file and line.
package release

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/stage"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// A Release is one installation of a chart. It becomes one inventory.File with its Rendering, its
// RemoteCharts, and the text that rendering Chart gives.
type Release struct {
	// Rendering has no Origins yet. Its Inputs lack the files that templates read with .Files.
	inventory.Rendering
	configfile.Location // where the release is defined
	Name, Namespace     string

	// Chart is the folder or archive of the chart. It is "" if there is nothing to render.
	Chart string
	// LinkedCharts holds the file:// dependencies that are not in the charts folder of their parent.
	LinkedCharts []LinkedChart
	// Layers holds the values that override the chart's values.yaml, in increasing order of precedence.
	Layers []Layer
	// RemoteCharts holds the release's own chart if it is remote, or else the enabled dependencies that are
	// not vendored. Chart must be rendered without them.
	RemoteCharts []inventory.RemoteChart

	// Unused holds the values files of parts of its deployment that are switched off. They must not
	// be read by themselves.
	Unused []string

	ConcernsKafka bool // whether the chart or its values mention Kafka
	IsParent      bool // whether the chart's templates define further releases
}

// NoteAbout returns the note for a part of the release that was not read. The part may be in a file that all
// environments share, so the note of a release that is not for production must not apply to them all.
func (r *Release) NoteAbout(at configfile.Location, text string, mayHideFinding bool) inventory.Note {
	n := inventory.Unread(at, mayHideFinding, text)
	isSurelyOther := func(name string) bool {
		s, ok := stage.OfName(name)
		return ok && s.Kind != stage.Production && s.Strength == stage.Strong
	}
	switch own := ownPart(r.Entry, at.File); {
	case !mayHideFinding || stage.IsProduction(r.Entry) || slices.ContainsFunc(r.Names, stage.IsProduction):
	case r.Entry != at.File && stage.IsNonProduction(own):
		n.Text = n.String()
		n.Location = configfile.Location{File: r.Entry}
	case slices.ContainsFunc(r.Names, isSurelyOther):
		n.Text = "in " + r.Names[slices.IndexFunc(r.Names, isSurelyOther)] + ", " + text
		n.AffectsDurability = false
		n.IsUnread = false
	}
	return n
}

// A LinkedChart is a dependency in another folder.
type LinkedChart struct {
	Parent, Folder string // the folders of the chart that has the dependency, and of the dependency
}

// A Layer is one source of values.
type Layer struct {
	File string // the values file; "" if the values are only part of a file
	// Values is a map whose positions are in files on disk. A nil value in it is a null, which removes the
	// key. The nodes are shared and must not be changed.
	Values *yamltree.Node
}
