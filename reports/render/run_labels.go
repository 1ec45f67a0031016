package render

import "github.com/kafkasim/kafkasim/scenarios/scenario/modelname"

// ModelName returns the name of a simulation model, or of the measuring tool, for people.
func ModelName(plane string) string {
	switch plane {
	case modelname.Batch, modelname.Flow:
		return plane + " model"
	case modelname.Yearly:
		return "yearly model"
	}
	return plane
}

// ShortSpecHash returns the beginning of a scenario's hash with a label, or "" if there is no hash.
func ShortSpecHash(hash string) string { return PrefixIfAny("spec ", hash[:min(len(hash), 12)]) }
