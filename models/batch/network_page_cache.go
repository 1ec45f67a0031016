package batch

import "sort"

// rereads are what a broker has read back from its disk. That takes the place of the oldest pages in memory as what is
// appended does, so that one reader of old records sends others to the disk who are less far behind.
type rereads struct {
	marks []reread // in the order of time
	total int64
}

// A reread began when the broker had appended so many bytes, and had read so many before.
type reread struct{ appended, before int64 }

func (r *rereads) add(appended, bytes int64) {
	if n := len(r.marks); n == 0 || r.marks[n-1].appended < appended {
		r.marks = append(r.marks, reread{appended, r.total})
	}
	r.total += bytes
}

// since is how many bytes have been read since a position was appended.
func (r *rereads) since(position int64) int64 {
	if n := len(r.marks); n == 0 || r.marks[n-1].appended < position {
		return 0
	}
	return r.total - r.marks[sort.Search(len(r.marks), func(i int) bool { return r.marks[i].appended >= position })].before
}
