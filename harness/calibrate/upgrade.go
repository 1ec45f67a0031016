package calibrate

import (
	_ "embed" // for the former calibration scenario

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// fileFormat is the format of a profile's calibration section, and of a calibration's measurement. Files of format 1
// have no number, and identify their scenario by a hash.
const fileFormat = 2

// firstRevisionYAML is the calibration scenario that was used until 2026-12-20.
//
//go:embed healthy-2026-12-17.yaml
var firstRevisionYAML []byte

// revisionsByHash has the hashes in the files of format 1.
var revisionsByHash = map[string]int{
	"7141687894ba4f2d2d74a7536a3165b961a09089d4c472c39ceea50c64ffb454": 1,
	"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60": 2,
}

// scenarioOfRevision returns a revision of the calibration scenario, or nil if it is unknown.
func scenarioOfRevision(revision int) *scenario.Spec {
	switch revision {
	case 1:
		return mustParseScenario(firstRevisionYAML)
	case currentRevision:
		return HealthyScenario()
	}
	return nil
}

// revisionOf returns 0 if spec is not a calibration scenario.
func revisionOf(spec *scenario.Spec) int {
	for revision := currentRevision; revision > 0; revision-- {
		if scenarioOfRevision(revision).SHA256 == spec.SHA256 {
			return revision
		}
	}
	return 0
}

func (c *calibrationData) upgrade() error {
	if c.Format == 0 {
		for i := range c.Provenance.Measurements {
			m := &c.Provenance.Measurements[i]
			m.Revision = revisionsByHash[m.SpecSHA256]
		}
	}
	return checkFormat(c.Format)
}

// upgrade completes a file whose measured result is set.
func (f *measurementFile) upgrade(set *result.Set) {
	if f.Format == 0 {
		f.Revision = revisionsByHash[set.SpecSHA256]
	}
}

func checkFormat(format int) error {
	if format > fileFormat {
		return diag.NewerFormatError("calibration", format, fileFormat)
	}
	return nil
}
