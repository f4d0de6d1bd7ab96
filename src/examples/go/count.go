// Counts in one key and follows it, through whichever node answers: go run count.go KEY TIMES URL...
// src/docs/develop/http.md explains the rules that it follows.
package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

const (
	attemptTimeout = time.Second
	// A node speaks every 5 seconds, so 15 silent ones mean that it is gone.
	longestSilence = 15 * time.Second
)

var (
	errNotApplied = errors.New("the write was not applied")
	errUnknown    = errors.New("the write may have been applied")
)

// These refusals are remembered with the write's id, so they also hold for its earlier attempts.
var verdicts = map[string]bool{"precondition_failed": true, "not_found": true, "not_a_number": true, "overflow": true}

// A redirect would turn a write into a GET.
var client = &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}

// The members of an answer or an event that this program uses.
type answer struct {
	Key   string
	Value json.RawMessage
}

// Why one attempt failed: a node's problem document, or its like for a failure on the way there.
type problem struct {
	Type, Code, Detail string
	Retryable          bool
	Repeatable         *bool
	// Whether the attempt may have been applied.
	unknown bool
}

func unanswered(detail string) *problem { return &problem{Detail: detail, unknown: true} }

// Whether another attempt may succeed, or find out what became of this one.
func (p *problem) mayPass() bool {
	return p.Retryable || p.unknown && (p.Repeatable == nil || *p.Repeatable)
}

type kvorum struct {
	nodes    []string
	current  atomic.Int64
	pause    time.Duration
	retryFor time.Duration

	started time.Time
	// The cluster's time at `started`, in Unix milliseconds. Until a node has answered, it is this machine's.
	origin atomic.Int64
	// One name serves all writes, because they follow each other.
	name       [16]byte
	lastMillis int64
}

func connect(nodes []string) *kvorum {
	k := &kvorum{nodes: nodes, pause: 100 * time.Millisecond, retryFor: 10 * time.Second, started: time.Now()}
	if _, err := rand.Read(k.name[:]); err != nil {
		log.Fatal(err)
	}
	k.origin.Store(k.started.UnixMilli())
	return k
}

// Sends a request once, and returns the body of a 200 of the given type. Any failure makes the next node the current one.
func (k *kvorum) attempt(ctx context.Context, method, path, contentType string) (io.ReadCloser, *problem) {
	node := k.current.Load()
	var connected atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }})
	request, err := http.NewRequestWithContext(ctx, method, k.nodes[int(node)%len(k.nodes)]+path, nil)
	if err != nil {
		return nil, &problem{Detail: err.Error()}
	}
	response, err := client.Do(request)
	if err == nil {
		if millis, err := strconv.ParseInt(response.Header.Get("X-Kvorum-Time"), 10, 64); err == nil {
			k.origin.Store(millis - time.Since(k.started).Milliseconds())
		}
		if response.StatusCode == http.StatusOK && strings.HasPrefix(response.Header.Get("Content-Type"), contentType) {
			return response.Body, nil
		}
	}
	k.current.CompareAndSwap(node, node+1)
	switch {
	case err == nil:
		return nil, problemOf(response)
	case connected.Load():
		return nil, unanswered(err.Error())
	default:
		return nil, &problem{Detail: err.Error(), Retryable: true}
	}
}

func problemOf(response *http.Response) *problem {
	defer response.Body.Close()
	var own problem
	if json.NewDecoder(response.Body).Decode(&own) == nil && strings.HasPrefix(own.Type, "urn:kvorum:problem:") {
		own.unknown = response.StatusCode == 500 || response.StatusCode == 504
		return &own
	}
	detail := "a server that is not a Kvorum node answered " + response.Status
	switch status := response.StatusCode; {
	case status == 413 || status == 414 || status == 431:
		return &problem{Detail: detail}
	case status >= 300 && status < 500 && status != 408 && status != 499:
		return &problem{Detail: detail, Retryable: true}
	default:
		return unanswered(detail)
	}
}

func (k *kvorum) attemptAdd(path string) (int64, *problem) {
	ctx, cancel := context.WithTimeout(context.Background(), attemptTimeout)
	defer cancel()
	node := k.current.Load()
	body, failure := k.attempt(ctx, http.MethodPatch, path, "application/json")
	if failure != nil {
		return 0, failure
	}
	defer body.Close()
	var added answer
	var sum int64
	if json.NewDecoder(body).Decode(&added) != nil || added.Key == "" || json.Unmarshal(added.Value, &sum) != nil {
		k.current.CompareAndSwap(node, node+1)
		return 0, unanswered("the response was cut off, or is not a node's")
	}
	return sum, nil
}

// Adds at most once, and returns the sum. An error is either errNotApplied or errUnknown. Calls must not overlap.
func (k *kvorum) add(key string, amount int) (int64, error) {
	var millis int64
	defer func() { k.lastMillis = millis }()
	inDoubt := false
	for deadline := time.Now().Add(k.retryFor); ; time.Sleep(k.pause) {
		// The id may change only while no attempt can have been applied.
		if !inDoubt {
			millis = k.origin.Load() + time.Since(k.started).Milliseconds()
			if millis <= k.lastMillis {
				millis = k.lastMillis + 1
			}
		}
		sum, failure := k.attemptAdd(fmt.Sprintf("/kv/%s?add=%d&id=%d-%x&done=%d&first=%t",
			url.PathEscape(key), amount, millis, k.name, millis-1, !inDoubt))
		if failure == nil {
			return sum, nil
		}
		inDoubt = inDoubt || failure.unknown
		// That response has corrected the time for the next id.
		needsNewID := failure.Code == "clock_skew" && !inDoubt
		if (failure.mayPass() || needsNewID) && time.Now().Before(deadline) {
			continue
		}
		if inDoubt && !verdicts[failure.Code] {
			return 0, fmt.Errorf("%w: %s", errUnknown, failure.Detail)
		}
		return 0, fmt.Errorf("%w: %s", errNotApplied, failure.Detail)
	}
}

// Returns only with a lasting error. A broken stream is resumed with its last id, on any node.
func (k *kvorum) follow(key string, onEvent func(name string, data answer)) error {
	path := "/kv/" + url.PathEscape(key) + "?watch=true&state=true&values=true"
	for since := ""; ; time.Sleep(k.pause) {
		err := k.stream(path+since, func(event map[string]string) error {
			var data answer
			if json.Unmarshal([]byte(event["data"]), &data) != nil || event["event"] == "error" {
				return errors.New(event["data"])
			}
			onEvent(event["event"], data)
			if event["id"] != "" {
				since = "&since=" + event["id"]
			}
			return nil
		})
		if err != nil {
			return fmt.Errorf("the watch failed: %w", err)
		}
	}
}

// Passes on the events of one connection. Returns nil if the watch can be resumed.
func (k *kvorum) stream(path string, onEvent func(fields map[string]string) error) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	silence := time.AfterFunc(longestSilence, cancel)
	defer silence.Stop()
	node := k.current.Load()
	body, failure := k.attempt(ctx, http.MethodGet, path, "text/event-stream")
	if failure != nil {
		if failure.mayPass() {
			return nil
		}
		return errors.New(failure.Detail)
	}
	defer body.Close()
	fields := map[string]string{}
	// A line holds a whole value, and a bufio.Scanner would stop at 64 KiB.
	for lines := bufio.NewReader(body); ; silence.Reset(longestSilence) {
		line, err := lines.ReadString('\n')
		if err != nil {
			k.current.CompareAndSwap(node, node+1)
			log.Print("the watch broke, and is resumed")
			return nil
		}
		if name, text, found := strings.Cut(strings.TrimSuffix(line, "\n"), ": "); found {
			fields[name] = text
		} else if line == "\n" && fields["event"] != "" {
			if err := onEvent(fields); err != nil {
				return err
			}
			fields = map[string]string{}
		}
	}
}

func main() {
	if len(os.Args) < 4 {
		log.Fatal("usage: go run count.go KEY TIMES URL...")
	}
	key, kv := os.Args[1], connect(os.Args[3:])
	times, err := strconv.Atoi(os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	var heard atomic.Int64
	go func() {
		log.Fatal(kv.follow(key, func(name string, data answer) {
			var number int64
			if name == "put" && json.Unmarshal(data.Value, &number) == nil {
				heard.Store(number)
			}
		}))
	}()
	var count int64
	for i := 0; i < times; i++ {
		if count, err = kv.add(key, 1); err != nil {
			log.Fatal(err)
		}
		time.Sleep(50 * time.Millisecond)
	}
	for heard.Load() < count {
		time.Sleep(50 * time.Millisecond)
	}
	fmt.Printf("count %d, heard %d\n", count, heard.Load())
}
