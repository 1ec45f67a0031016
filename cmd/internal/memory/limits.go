// Package memory finds out how much memory the process may use, and stops work before it exceeds that.
package memory

import (
	"cmp"
	"fmt"
	"io/fs"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Unlimited is the size of a limit that is absent or unknown.
const Unlimited unit.Bytes = math.MaxInt64

// A Limit is an upper bound on the memory of the process.
type Limit struct {
	Bytes  unit.Bytes // includes what the Go runtime already holds
	Source string     // for messages, such as "ulimit -v"
	// reserve is the room that must stay free, as a multiple of the largest allocation so far.
	reserve float64
}

// A list that grows is copied into one new allocation, so it can exceed a limit between two samples of the heap.
const (
	// residentReserve allows for a copy that is a quarter longer, and for other allocations meanwhile.
	residentReserve = 1.5
	// addressReserve also allows for the gaps that earlier copies leave, because Go never unmaps memory.
	addressReserve = 4
)

// arenaSize is the step in which Go reserves address space on 64-bit Linux.
const arenaSize = 64 * unit.MiB

// String returns a clause such as "2.4 GiB is available (ulimit -v)".
func (l Limit) String() string {
	return fmt.Sprintf("%s is available (%s)", format.RoundedBytes(float64(l.Bytes)), l.Source)
}

// Available returns the smallest limit. On other systems than Linux, only GOMEMLIMIT is known.
func (p *Process) Available() Limit {
	return slices.MinFunc(p.readLimits(), func(a, b Limit) int { return cmp.Compare(a.Bytes, b.Bytes) })
}

// readLimits returns at least one limit. See proc(5) for the files.
func (p *Process) readLimits() []Limit {
	var limits []Limit
	resident, _ := p.readBytes("proc/self/status", "RssAnon:")
	if free, ok := p.readBytes("proc/meminfo", "MemAvailable:"); ok {
		limits = append(limits, Limit{free + resident, "free memory", residentReserve})
	}
	for _, group := range p.listCgroups() {
		if free, ok := p.readFreeInCgroup(group); ok {
			limits = append(limits, Limit{free + resident, "cgroup limit", residentReserve})
		}
	}
	for _, r := range []struct{ source, limitKey, usageKey string }{
		{"ulimit -v", "Max address space", "VmSize:"},
		{"ulimit -d", "Max data size", "VmData:"},
	} {
		if limit, ok := p.readBytes("proc/self/limits", r.limitKey); ok {
			used, _ := p.readBytes("proc/self/status", r.usageKey)
			free := max(0, limit-used-arenaSize)
			limits = append(limits, Limit{free + p.ReadHeap().Mapped, r.source, addressReserve})
		}
	}
	if len(limits) == 0 { // GOMEMLIMIT is a soft limit, so it only stands in for the real ones.
		return []Limit{{Bytes: p.GoLimit, Source: "GOMEMLIMIT"}}
	}
	return limits
}

// A cgroup holds the location of a control group, and the names that differ between versions 1 and 2.
type cgroup struct{ folder, limitFile, usageFile, statPrefix string }

// listCgroups returns the control groups of the process and their ancestors, whose limits also apply. A container may
// see its own group at the root, and none of the other folders.
func (p *Process) listCgroups() (groups []cgroup) {
	text, _ := fs.ReadFile(p.Files, "proc/self/cgroup") // Without the file, there are no groups.
	for line := range strings.Lines(string(text)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, name, _ := strings.Cut(rest, ":")
		var group cgroup
		switch {
		case controllers == "":
			group = cgroup{"sys/fs/cgroup", "memory.max", "memory.current", ""}
		case slices.Contains(strings.Split(controllers, ","), "memory"):
			group = cgroup{"sys/fs/cgroup/memory", "memory.limit_in_bytes", "memory.usage_in_bytes", "total_"}
		default:
			continue
		}
		for element := range strings.SplitSeq(strings.TrimSuffix(name, "/"), "/") {
			group.folder = path.Join(group.folder, element)
			groups = append(groups, group)
		}
	}
	return groups
}

// readFreeInCgroup returns false if the group has no limit. The page cache counts as free, because the kernel evicts
// it before it kills a process.
func (p *Process) readFreeInCgroup(g cgroup) (unit.Bytes, bool) {
	limit, ok := p.readBytes(path.Join(g.folder, g.limitFile), "")
	if !ok || limit > Unlimited/2 { // Version 1 shows a huge number instead of "max".
		return 0, false
	}
	used, _ := p.readBytes(path.Join(g.folder, g.usageFile), "")
	for _, key := range []string{"active_file ", "inactive_file "} {
		cached, _ := p.readBytes(path.Join(g.folder, "memory.stat"), g.statPrefix+key)
		used -= cached
	}
	return max(0, limit-max(0, used)), true
}

// readBytes returns the size that follows key at the start of a line. It returns false if there is no such line, or
// the value is a word such as "unlimited".
func (p *Process) readBytes(file, key string) (unit.Bytes, bool) {
	text, _ := fs.ReadFile(p.Files, file) // A missing file has no lines.
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, key); ok {
			number, suffix, _ := strings.Cut(strings.TrimSpace(rest), " ")
			n, err := strconv.ParseInt(number, 10, 64)
			if suffix == "kB" {
				n *= int64(unit.KiB)
			}
			return unit.Bytes(n), err == nil
		}
	}
	return 0, false
}
