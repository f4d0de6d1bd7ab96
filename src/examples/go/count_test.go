package main

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"
)

func reply(status int, contentType, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", contentType)
		w.Header().Set("Location", "/login")
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}
}

func refusal(status int, code, more string) http.HandlerFunc {
	return reply(status, "application/problem+json", fmt.Sprintf(`{"type":"urn:kvorum:problem:%s","code":%[1]q,"detail":%[1]q%s}`, code, more))
}

func proxy(status int) http.HandlerFunc { return reply(status, "text/html", "<html>") }

var (
	added     = reply(200, "application/json", `{"key":"k","value":7}`)
	lost      = http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	quota     = refusal(507, "quota_exceeded", "")
	notReady  = refusal(503, "not_ready", `,"retryable":true`)
	timedOut  = refusal(504, "outcome_unknown", `,"outcome":"unknown"`)
	forgotten = refusal(504, "outcome_unknown", `,"outcome":"unknown","repeatable":false`)
)

type replies = []http.HandlerFunc

// A client of a server that gives these replies in turn, and a function that returns the queries that the server got.
func scripted(t *testing.T, script replies) (*kvorum, func() []url.Values) {
	var lock sync.Mutex
	var queries []url.Values
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		lock.Lock()
		defer lock.Unlock()
		queries = append(queries, r.URL.Query())
		if len(queries) > len(script) {
			refusal(400, "one_attempt_too_many", "")(w, r)
			return
		}
		script[len(queries)-1](w, r)
	}))
	t.Cleanup(server.Close)
	kv := connect([]string{server.URL})
	kv.pause = time.Millisecond
	return kv, func() []url.Values {
		lock.Lock()
		defer lock.Unlock()
		return queries
	}
}

func TestAnAddSaysWhetherItMayHaveBeenApplied(t *testing.T) {
	for name, test := range map[string]struct {
		script replies
		want   error
		detail string
	}{
		"a quota":                         {replies{quota}, errNotApplied, "quota_exceeded"},
		"a quota after definite failures": {replies{notReady, proxy(404), proxy(302), quota}, errNotApplied, "quota_exceeded"},
		"too large for a proxy":           {replies{proxy(414)}, errNotApplied, "414"},
		"a verdict after a lost response": {replies{lost, refusal(409, "overflow", "")}, errNotApplied, "overflow"},
		"a quota after a lost response":   {replies{lost, notReady, quota}, errUnknown, "quota_exceeded"},
		"a 401 after a proxy's 503":       {replies{proxy(503), refusal(401, "unauthenticated", "")}, errUnknown, "unauthenticated"},
		"a quota after a proxy's 408":     {replies{proxy(408), quota}, errUnknown, "quota_exceeded"},
		"a quota after a foreign 200":     {replies{reply(200, "application/json", "{}"), quota}, errUnknown, "quota_exceeded"},
		"an id that is forgotten":         {replies{timedOut, forgotten}, errUnknown, "outcome_unknown"},
	} {
		t.Run(name, func(t *testing.T) {
			kv, queries := scripted(t, test.script)
			_, err := kv.add("k", 1)
			if !errors.Is(err, test.want) || !strings.Contains(err.Error(), test.detail) || len(queries()) != len(test.script) {
				t.Errorf("got %q after %d attempts", err, len(queries()))
			}
		})
	}
}

func TestAnAddThatReachedNobodyWasNotApplied(t *testing.T) {
	server := httptest.NewServer(added)
	server.Close()
	kv := connect([]string{server.URL})
	kv.retryFor = 0
	if _, err := kv.add("k", 1); !errors.Is(err, errNotApplied) {
		t.Errorf("got %q", err)
	}
}

func TestAnIdTakesTheClustersTimeAndStaysOnceItIsInDoubt(t *testing.T) {
	skewed := func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Kvorum-Time", "1000000000000")
		refusal(400, "clock_skew", "")(w, r)
	}
	kv, queries := scripted(t, replies{skewed, lost, notReady, added})
	sum, err := kv.add("k", 1)
	sent := queries()
	if err != nil || sum != 7 {
		t.Fatalf("got %d, %v", sum, err)
	}
	id := sent[1].Get("id")
	if !strings.HasPrefix(id, "1000000") || sent[3].Get("id") != id || sent[1].Get("first") != "true" || sent[3].Get("first") != "false" {
		t.Errorf("sent %v", sent)
	}
}

func TestAWatchResumesAfterItsLastWholeEventAndEndsAtARefusal(t *testing.T) {
	value := `"` + strings.Repeat("x", 100_000) + `"`
	events := "retry: 1000\n\nevent: put\ndata: {\"value\":" + value + "}\n\nevent: synced\nid: whole\ndata: {}\n\nevent: synced\nid: cut\ndata: {}\n"
	kv, queries := scripted(t, replies{reply(200, "text/event-stream; charset=utf-8", events), proxy(502), notReady, refusal(403, "forbidden", "")})
	var values []string
	err := kv.follow("k", func(_ string, data answer) { values = append(values, string(data.Value)) })
	if !strings.Contains(err.Error(), "forbidden") || len(values) != 2 || values[0] != value || queries()[3].Get("since") != "whole" {
		t.Errorf("got %q after %d events and %v", err, len(values), queries())
	}
}
