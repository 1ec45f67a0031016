package scenario

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
)

// ComputeHash returns the SHA-256 of the resolved Spec, without the fields that are tagged `json:"-"`. Two files with
// the same meaning have the same hash. It is valid only within one version of kafkasim.
func (s *Spec) ComputeHash() string {
	canonical := *s
	if s.ReducedRuns > 0 && s.Replications == s.ReducedRuns { // The hash describes the file, which leaves the default.
		canonical.Replications = DefaultRuns
	}

	// The encoding is deterministic: encoding/json sorts map keys and writes the shortest exact floats.
	text, err := json.Marshal(&canonical)
	if err != nil {
		panic(fmt.Sprintf("scenario: a spec without a canonical form: %v", err))
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:])
}
