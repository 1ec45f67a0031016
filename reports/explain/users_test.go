package explain

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result/wait"
)

func TestMainUserDominatesOrIsLargestKind(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		producer, eachGroup float64
		groups              int
		want                wait.User
	}{
		{20, 10, 6, wait.User{Kind: wait.GroupTraffic, Count: 6}},
		{20, 1, 60, wait.User{Kind: wait.GroupTraffic, Count: 60}}, // No group is large enough to be listed.
		{20, 60, 1, wait.User{Kind: wait.GroupTraffic, Name: "g"}},
		{60, 10, 2, wait.User{Kind: wait.ProducerTraffic, Name: "p"}},
	} {
		amounts := slices.Repeat([]wait.User{{Kind: wait.GroupTraffic, Name: "g", Share: c.eachGroup}}, c.groups)
		amounts = append(amounts, wait.User{Kind: wait.ProducerTraffic, Name: "p", Share: c.producer})
		u := mainUser(wait.RankUsers(wait.BrokerNetwork, amounts), wait.BrokerNetwork)
		if u.Kind != c.want.Kind || u.Name != c.want.Name || u.Count != c.want.Count || !(u.Share >= 0.74) ||
			!(u.Share <= 0.76) {
			t.Errorf("the main user is %+v, want %+v with 75 %%", u, c.want)
		}
	}
}
