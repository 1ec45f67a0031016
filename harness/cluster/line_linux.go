package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/florianl/go-nfqueue/v2"
	"golang.org/x/sys/unix"

	"github.com/kafkasim/kafkasim/harness/timer"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// What a line asks of the kernel. Its limits are not reached while this process gets
// to read; a packet beyond them is lost, and counted.
const (
	lineLength = 1 << 20   // packets held at a time
	lineBuffer = 16 << 20  // bytes that tell of packets and have not been read
	lineHeader = 64        // bytes of a packet that say what flow it is of: the longest IPv4 header and two ports
	linePacket = 1<<16 - 1 // bytes of the longest packet
)

// heldMark is on packets that have been held back and are on their way again.
const heldMark = 1

// A line holds back the packets that one rule of a node's packet filter sends to it,
// in the kernel's queue of the same number, and lets each go on when it is due.
//
// What a node sends leaves the kernel's queue at once, and a copy of it goes on when
// it is due. A packet in the queue would count as not yet sent, and of those TCP
// allows itself about two a connection (tcp_small_queue_check): the third answer would
// wait until the first had gone on. The kernel's netem disowns packets for that reason.
type line struct {
	node    *Node
	match   string // what the rule begins with
	number  uint16
	users   int // delays that have taken it; the cluster's holding guards it
	packets *nfqueue.Nfqueue
	sender  int // a raw socket for copies; -1 where a node receives
	alarm   *timer.Alarm
	stop    context.CancelFunc
	letting bug.WaitGroup

	mu     sync.Mutex
	random *rand.Rand
	lag    lag
	held   order
	err    error // why it holds nothing any more
	closed bool
}

// openLine begins to hold the packets that match, once there is a rule for them.
func (n *Node) openLine(number uint16, match string) (*line, error) {
	ctx, stop := context.WithCancel(context.Background())
	l := &line{
		node: n, match: match, number: number, sender: -1, stop: stop,
		random: rand.New(rand.NewChaCha8([32]byte(randomBytes(32)))),
	}
	if err := l.open(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("the packets of %s cannot be held back: %w", n, err), l.close())
	}
	l.letting.Go(l.letGo)
	return l, nil
}

// rule sends the packets to the line. While nobody reads it, they pass.
func (l *line) rule() string {
	rule := l.match
	if l.match == toClients {
		rule += fmt.Sprintf(" -m mark ! --mark %d", heldMark)
	}
	return fmt.Sprintf("%s -j NFQUEUE --queue-num %d --queue-bypass", rule, l.number)
}

func (l *line) open(ctx context.Context) (err error) {
	sending := l.match == toClients
	config := nfqueue.Config{
		NfQueue: l.number, MaxQueueLen: lineLength, Copymode: nfqueue.NfQnlCopyPacket, MaxPacketLen: lineHeader,
		Flags: nfqueue.NfQaCfgFlagGSO, // what came as one piece goes on as one
	}
	if sending {
		config.MaxPacketLen, config.Flags = linePacket, 0
	}
	if l.alarm, err = timer.New(); err != nil {
		return err
	}
	err = l.node.within(func() (err error) {
		if l.packets, err = nfqueue.Open(&config); err == nil && sending {
			l.sender, err = rawSocket()
		}
		return err
	})
	if err != nil {
		return err
	}
	if err := l.packets.Con.SetReadBuffer(lineBuffer); err != nil {
		return err
	}
	return l.packets.RegisterWithErrorFunc(ctx, l.hold, l.failed)
}

// rawSocket sends whole packets, with the mark by which no rule holds them again.
func rawSocket() (int, error) {
	s, err := unix.Socket(unix.AF_INET, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.IPPROTO_RAW)
	if err != nil {
		return -1, os.NewSyscallError("socket", err)
	}
	return s, os.NewSyscallError("setsockopt", unix.SetsockoptInt(s, unix.SOL_SOCKET, unix.SO_MARK, heldMark))
}

// hold takes a packet from the kernel. Like failed it returns 0 to go on.
func (l *line) hold(a nfqueue.Attribute) int {
	now := time.Now()
	if a.PacketID == nil || a.Payload == nil {
		return l.failed(errors.New("the kernel told of a packet without its number or its header"))
	}
	p := packet{id: *a.PacketID, flow: flowOf(*a.Payload)}
	if l.sender >= 0 {
		p.bytes = *a.Payload
		if err := l.packets.SetVerdict(p.id, nfqueue.NfDrop); err != nil {
			return l.failed(err)
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	p.due = now.Add(l.lag.draw(l.random))
	if l.held.add(p) {
		l.alarm.Set(l.held.next())
	}
	return 0
}

// letGo lets packets go on when they are due, until the line is closed.
func (l *line) letGo() {
	for l.alarm.Wait() {
		l.mu.Lock()
		due := l.held.take(time.Now())
		l.alarm.Set(l.held.next())
		l.mu.Unlock()
		for i := range due {
			if err := l.send(&due[i]); err != nil {
				l.failed(err)
			}
		}
	}
}

// send lets one packet go on.
func (l *line) send(p *packet) error {
	if p.bytes == nil {
		return l.packets.SetVerdict(p.id, nfqueue.NfAccept)
	}
	const destination = 16 // in an IPv4 header
	err := unix.Sendto(l.sender, p.bytes, 0, &unix.SockaddrInet4{Addr: [4]byte(p.bytes[destination:])})
	if errors.Is(err, unix.EPERM) { // a rule drops it: the way has been cut
		return nil
	}
	return os.NewSyscallError("sendto", err)
}

// failed notes why the line holds nothing any more. What the kernel could not tell of
// (ENOBUFS) it counts.
func (l *line) failed(err error) int {
	if errors.Is(err, unix.ENOBUFS) {
		return 0
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err == nil && !l.closed {
		l.err = err
	}
	return 1
}

// change gives packets that come from now on another lag.
func (l *line) change(to func(lag) lag) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lag = to(l.lag)
}

// clear waits until everything has gone on that is held now.
func (l *line) clear(ctx context.Context) {
	l.mu.Lock()
	end := l.held.end()
	l.mu.Unlock()
	select {
	case <-ctx.Done():
	case <-time.After(time.Until(end)):
	}
}

// trouble says what went wrong: some packets were not held, or lost.
func (l *line) trouble() error {
	l.mu.Lock()
	err := l.err
	l.mu.Unlock()
	if err != nil {
		return fmt.Errorf("packets of %s were held back for a part of the time only: %w", l.node, err)
	}
	queues, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/netfilter/nfnetlink_queue", l.node.podPID))
	if err != nil {
		return fmt.Errorf("nobody knows whether all packets of %s went on: %w", l.node, err)
	}
	if lost := lostPackets(string(queues), l.number); lost != 0 {
		return fmt.Errorf("%d packets of %s were lost instead of held back: there were too many at a time", lost, l.node)
	}
	return nil
}

// lostPackets reads what the kernel tells of its queues, one a line (seq_show in
// net/netfilter/nfnetlink_queue.c): the first field is a queue's number, the sixth how
// many packets found it full, the seventh how many its reader could not be told of.
func lostPackets(queues string, number uint16) (lost int) {
	for text := range strings.Lines(queues) {
		fields := strings.Fields(text)
		if len(fields) < 7 || fields[0] != strconv.Itoa(int(number)) {
			continue
		}
		for _, field := range fields[5:7] {
			if n, err := strconv.Atoi(field); err == nil {
				lost += n
			}
		}
	}
	return lost
}

// close ends the line; the kernel drops what it still holds.
func (l *line) close() error {
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
	l.stop()
	var failures []error
	if l.packets != nil {
		failures = append(failures, l.packets.Close())
	}
	if l.alarm != nil {
		failures = append(failures, l.alarm.Close())
	}
	l.letting.Wait()
	if l.sender >= 0 {
		failures = append(failures, unix.Close(l.sender))
	}
	return errors.Join(failures...)
}
