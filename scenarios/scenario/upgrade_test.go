package scenario

import "testing"

func TestUpgradeCommentsAddsTagsOnce(t *testing.T) {
	t.Parallel()
	const share = "rate: 5/s # guess: an equal share per topic of the given 10/s"
	for old, want := range map[string]string{
		share + "\n":                   share + ShareTag + "\n",
		"members: 1 # a guess\n":       "members: 1 # guess:\n",
		"rate: 5/s # guess: no rate\n": "rate: 5/s # guess: no rate\n",

		"# kafkasim note: a.yaml:3: not used: x\n": "# kafkasim note: a.yaml:3: invalid and left out: x\n",
		"description: 'b: not used: yet'\n":        "description: 'b: not used: yet'\n",
	} {
		if got := UpgradeComments(old); got != want || UpgradeComments(got) != got {
			t.Errorf("got %q, and then %q; want %q", got, UpgradeComments(got), want)
		}
	}
}
