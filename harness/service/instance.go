package service

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Trouble is what is wrong with an instance that runs. The zero value is nothing.
type Trouble struct {
	Slow   float64 `json:",omitempty"` // how many times as long its own work takes; 0: as long
	Errors float64 `json:",omitempty"` // share of its answers
}

// And is both troubles at a time.
func (t Trouble) And(o Trouble) Trouble {
	return Trouble{Slow: max(1, t.Slow) * max(1, o.Slow), Errors: 1 - (1-t.Errors)*(1-o.Errors)}
}

// An Instance is one of a service. All its fields are set before it serves.
type Instance struct {
	Services []scenario.Service
	Service  int
	Number   int // from 0
	Folder   string
	Draws    rng.Stream
	// Trouble is asked by each call what is wrong now.
	Trouble func() Trouble
	// Thread is told when a call gets a thread, and when it gives it back.
	Thread func(taken bool)
	// Publish writes a record, and says whether that went well. It is for a service that publishes.
	Publish func(from Origin) bool

	mutex   sync.Mutex    // guards Draws
	threads chan struct{} // has an entry for each that is taken; who waits for room gets it in turn
	client  *Client
}

// Listen begins to serve, until ctx ends or stop is called. Stop returns when no call has a thread any more.
func (in *Instance) Listen(ctx context.Context) (stop func(), err error) {
	path := filepath.Join(in.Folder, host(in.Service, in.Number))
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) { // one that was killed has left it
		return nil, fmt.Errorf("service: %w", err)
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "unix", path)
	if err != nil {
		return nil, fmt.Errorf("service: %w", err)
	}
	in.threads, in.client = make(chan struct{}, in.Services[in.Service].Threads), NewClient(in.Services, in.Folder, in.Number)
	ctx, cancel := context.WithCancel(ctx)
	// Calls work in this context and not in their own: a caller who gives up stops nothing.
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { w.WriteHeader(in.answer(ctx, r)) })}
	go func() { _ = server.Serve(listener) }() // until it is closed
	return func() {
		_ = server.Close() // who still waits hears that nobody is there
		cancel()
		for range cap(in.threads) {
			in.threads <- struct{}{}
		}
		in.client.Close()
	}, nil
}

// answer is a call from its way there to its way back.
func (in *Instance) answer(ctx context.Context, r *http.Request) (status int) {
	var from Origin
	if _, err := fmt.Sscan(r.Header.Get(originHeader), &from.Caller, &from.Since); err != nil {
		return http.StatusBadRequest
	}
	network := in.Services[in.Service].Network
	Sleep(ctx, network)
	defer Sleep(ctx, network)
	select {
	case in.threads <- struct{}{}:
	case <-ctx.Done():
		return http.StatusServiceUnavailable
	}
	in.Thread(true)
	good := in.work(ctx, from)
	in.Thread(false)
	<-in.threads
	if !good {
		return http.StatusInternalServerError
	}
	return http.StatusNoContent
}

// work is what a thread does for a call.
func (in *Instance) work(ctx context.Context, from Origin) bool {
	s := &in.Services[in.Service]
	takes, chance := in.draw(&s.Time)
	if !Sleep(ctx, time.Duration(takes*max(1, in.Trouble().Slow))) || chance < in.Trouble().Errors {
		return false
	}
	for _, to := range s.Calls {
		if !in.client.Call(ctx, to, from, Patience{s.Timeout, s.Retries, Backoff(ctx, s.Backoff)}) {
			return false
		}
	}
	return s.Publishes == nil || in.Publish(from)
}

// draw is how many ns a call's own work takes, and a number from 0 to 1 that decides whether it is among the errors.
func (in *Instance) draw(law *scenario.ServiceTime) (takes, chance float64) {
	in.mutex.Lock()
	defer in.mutex.Unlock()
	takes = float64(law.Time)
	switch law.Distribution {
	case scenario.ExponentialTime:
		takes = float64(in.Draws.ExpDuration(law.Time))
	case scenario.LognormalTime: // the median at z = 0, and p99 at its z
		takes *= math.Pow(float64(law.P99)/takes, in.Draws.Norm()/rng.Z99)
	case scenario.FixedTime:
	}
	return takes, in.Draws.Float64()
}
