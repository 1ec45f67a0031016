package main

import (
	"encoding/json"
	"errors"
	"io"
	"path/filepath"
	"slices"

	"github.com/kafkasim/kafkasim/harness/verify/verifier"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// saveSmallCopy writes the text and the origin of the named scenario to dir, if it is a small copy.
func (v *predictionVerifier) saveSmallCopy(dir, name string) error {
	origin := v.smallCopies[name]
	if origin == nil {
		return nil
	}
	spec := v.specs[slices.IndexFunc(v.specs, func(s *scenario.Spec) bool { return s.Name == name })]
	writeOrigin := func(w io.Writer) error { return json.NewEncoder(w).Encode(origin) }
	return errors.Join(v.writeBytes(filepath.Join(dir, verifier.SmallCopyScenarioFile), []byte(spec.Text)),
		v.writeFile(filepath.Join(dir, verifier.SmallCopyOriginFile), writeOrigin))
}
