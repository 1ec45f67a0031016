package render

// modelName returns the name of a simulation model, or of the measuring tool, for people.
func modelName(plane string) string {
	switch plane {
	case "batch", "flow":
		return plane + " model"
	case "years":
		return "yearly model"
	}
	return plane
}

// shortSpecHash returns the beginning of a scenario's hash with a label, or "" if there is no hash.
func shortSpecHash(hash string) string { return prefixIfAny("spec ", hash[:min(len(hash), 12)]) }
