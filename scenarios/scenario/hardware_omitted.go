package scenario

import (
	"slices"
	"strings"
)

// OmittedHardware marks the resources of a broker whose capacity comes from the default profile,
// because the scenario names no profile and does not set that capacity.
type OmittedHardware struct{ CPU, Network, Disk bool }

// Has reports whether a resource is omitted. resource is "cpu", "network" or "disk", as in the label
// of broker.utilization.
func (o OmittedHardware) Has(resource string) bool {
	return (resource == "cpu" && o.CPU) || (resource == "network" && o.Network) || (resource == "disk" && o.Disk)
}

// Without returns the resources that are still omitted after the settings of an inline profile.
func (o OmittedHardware) Without(settings []Setting) OmittedHardware {
	lacks := func(prefixes ...string) bool {
		return !slices.ContainsFunc(settings, func(s Setting) bool {
			return s.Name == "profile" ||
				slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(s.Name, p) })
		})
	}
	return OmittedHardware{
		CPU:     o.CPU && lacks("cores", "speed", "cpu_per_"),
		Network: o.Network && lacks("network"),
		Disk:    o.Disk && lacks("disk_write", "disk_read"),
	}
}
