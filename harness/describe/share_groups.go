package describe

import (
	"context"
	"slices"
	"strings"
)

// fetchShareGroups describes the share groups. One that cannot be described or simulated, as on
// Kafka 4.1, stays in OtherGroups, so that it is reported as omitted.
func (f *clusterFetcher) fetchShareGroups(ctx context.Context) error {
	f.cluster.OtherGroups = slices.DeleteFunc(f.cluster.OtherGroups, func(other OtherGroup) bool {
		if other.ProtocolType != "share" {
			return false
		}
		resp, err := f.admin.DescribeShareGroups(ctx, other.Name)
		d, found := resp[other.Name]
		if err != nil || !found || d.Err != nil {
			return false
		}
		g := Group{
			Name:         other.Name,
			IsShareGroup: true,
			State:        d.GroupState,
			Topics:       slices.Sorted(slices.Values(d.SubscribedTopics())),
		}
		for _, m := range d.Members {
			g.Members = append(g.Members, Member{ClientID: m.ClientID})
		}
		alone := *f.cluster
		alone.Groups = []Group{g}
		alone.OtherGroups = nil
		if _, err := alone.ScenarioYAML(); err != nil {
			return false
		}
		f.cluster.Groups = append(f.cluster.Groups, g)
		return true
	})
	if ctx.Err() != nil {
		return timeoutOrCancelError(ctx, f.cluster.BootstrapAddress)
	}
	slices.SortFunc(f.cluster.Groups, func(a, b Group) int { return strings.Compare(a.Name, b.Name) })
	return nil
}
