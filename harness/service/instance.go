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

// A Degradation is the effect of faults on a running instance. The zero value means that the
// instance is healthy.
type Degradation struct {
	Slow   float64 `json:",omitempty"` // multiplier for the instance's own processing time; 0 means unchanged
	Errors float64 `json:",omitempty"` // fraction of calls that fail
}

// Combine returns the joint effect of two simultaneous degradations.
func (t Degradation) Combine(o Degradation) Degradation {
	return Degradation{Slow: max(1, t.Slow) * max(1, o.Slow), Errors: 1 - (1-t.Errors)*(1-o.Errors)}
}

// An Instance is one server of a service. All exported fields must be set before Listen is called.
type Instance struct {
	Services  []scenario.Service
	Service   int
	Number    int // index among the service's instances, starting at 0
	SocketDir string
	Rand      rng.Stream
	// CurrentDegradation returns the faults currently in effect. It is invoked for every call.
	CurrentDegradation func() Degradation
	// OnThreadChange is invoked when a call acquires a thread and when it releases the thread.
	OnThreadChange func(taken bool)
	// Publish produces a record and reports whether it succeeded. Only services that publish need
	// it.
	Publish func(origin Origin) bool

	mutex   sync.Mutex    // guards Rand
	threads chan struct{} // semaphore with one entry per busy thread; waiters are served in FIFO order
	client  *Client
}

// Listen starts serving until ctx is canceled or stop is called. The stop function returns once all
// threads are free.
func (in *Instance) Listen(ctx context.Context) (stop func(), err error) {
	path := filepath.Join(in.SocketDir, instanceName(in.Service, in.Number))
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) { // a killed instance leaves its socket behind
		return nil, fmt.Errorf("service: %w", err)
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "unix", path)
	if err != nil {
		return nil, fmt.Errorf("service: %w", err)
	}
	in.threads, in.client = make(chan struct{}, in.Services[in.Service].Threads), NewClient(in.Services, in.SocketDir, in.Number)
	ctx, cancel := context.WithCancel(ctx)
	// Calls run in the instance's context, not the request's, so work continues after a caller
	// times out.
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { w.WriteHeader(in.handleCall(ctx, r)) })}
	go func() { _ = server.Serve(listener) }() // returns when the server is closed
	return func() {
		_ = server.Close() // waiting callers get a connection error
		cancel()
		for range cap(in.threads) {
			in.threads <- struct{}{}
		}
		in.client.Close()
	}, nil
}

// handleCall serves one call, including the network delay in both directions and the wait for a
// thread. It returns the HTTP status.
func (in *Instance) handleCall(ctx context.Context, r *http.Request) (status int) {
	var origin Origin
	if _, err := fmt.Sscan(r.Header.Get(originHeader), &origin.Caller, &origin.StartUnixNano); err != nil {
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
	in.OnThreadChange(true)
	ok := in.process(ctx, origin)
	in.OnThreadChange(false)
	<-in.threads
	if !ok {
		return http.StatusInternalServerError
	}
	return http.StatusNoContent
}

// process does the work of one call while holding a thread: the service's own processing, its
// downstream calls and publishing. It reports whether all of them succeeded.
func (in *Instance) process(ctx context.Context, origin Origin) bool {
	s := &in.Services[in.Service]
	nanos, errorDraw := in.sampleCall(&s.Time)
	if !Sleep(ctx, time.Duration(nanos*max(1, in.CurrentDegradation().Slow))) || errorDraw < in.CurrentDegradation().Errors {
		return false
	}
	for _, to := range s.Calls {
		if !in.client.Call(ctx, to, origin, RetryPolicy{s.Timeout, s.Retries, Backoff(ctx, s.Backoff)}) {
			return false
		}
	}
	return s.Publishes == nil || in.Publish(origin)
}

// sampleCall draws a call's own processing time in nanoseconds, and a uniform number between 0 and
// 1 that decides whether the call fails.
func (in *Instance) sampleCall(dist *scenario.ServiceTime) (nanos, errorDraw float64) {
	in.mutex.Lock()
	defer in.mutex.Unlock()
	nanos = float64(dist.Time)
	switch dist.Distribution {
	case scenario.ExponentialTime:
		nanos = float64(in.Rand.ExpDuration(dist.Time))
	case scenario.LognormalTime: // z = 0 gives the median, and z = rng.Z99 gives the p99
		nanos *= math.Pow(float64(dist.P99)/nanos, in.Rand.Norm()/rng.Z99)
	case scenario.FixedTime:
	}
	return nanos, in.Rand.Float64()
}
