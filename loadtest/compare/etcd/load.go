package main

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// A request that takes longer counts as failed.
const patience = 10 * time.Second

// What all clients do together.
type load struct {
	space
	clients, keys, puts int
	seed                uint64
}

// What one client saw.
type tally struct {
	sent, refused, broken, late int
	latencies                   []time.Duration
}

// The members of the line that wrk/requests.lua prints; latencies are in microseconds.
type result struct {
	Sent         int   `json:"sent"`
	Requests     int   `json:"requests"`
	Microseconds int64 `json:"microseconds"`
	P50          int64 `json:"p50"`
	P99          int64 `json:"p99"`
	P999         int64 `json:"p999"`
	Max          int64 `json:"max"`
	Status       int   `json:"status"`
	Connect      int   `json:"connect"`
	Read         int   `json:"read"`
	Write        int   `json:"write"`
	Timeout      int   `json:"timeout"`
}

func (l load) run(members []member, length time.Duration) result {
	// A deadline would travel with each request and cost the server a timer.
	ctx, cancel := context.WithCancel(context.Background())
	began := time.Now()
	defer time.AfterFunc(length, cancel).Stop()
	tallies := make([]tally, l.clients)
	var running sync.WaitGroup
	for client := range tallies {
		running.Go(func() {
			random := rand.New(rand.NewPCG(l.seed, uint64(client)))
			tallies[client] = l.ask(ctx, members[client%len(members)], random)
		})
	}
	running.Wait()
	return l.sum(tallies, time.Since(began))
}

// One client, until the time is up. What is under way then counts as sent only.
func (l load) ask(ctx context.Context, store member, random *rand.Rand) tally {
	var seen tally
	for ctx.Err() == nil {
		key, put := l.key(1+random.IntN(l.keys)), random.IntN(100) < l.puts
		seen.sent++
		var err error
		began := time.Now()
		if put {
			err = store.put(ctx, key, l.value)
		} else {
			err = store.get(ctx, key)
		}
		took := time.Since(began)
		if took > patience {
			seen.late++
		}
		switch {
		case ctx.Err() != nil:
			return seen
		case status.Code(err) == codes.Unavailable:
			seen.broken++
			continue
		case err != nil:
			seen.refused++
		}
		seen.latencies = append(seen.latencies, took)
	}
	return seen
}

func (l load) sum(tallies []tally, length time.Duration) result {
	sum := result{Microseconds: length.Microseconds()}
	var latencies []time.Duration
	for _, each := range tallies {
		sum.Sent += each.sent
		sum.Status += each.refused
		sum.Read += each.broken
		sum.Timeout += each.late
		latencies = append(latencies, each.latencies...)
	}
	sum.Requests = len(latencies)
	if sum.Requests > 0 {
		all := corrected(latencies, length*time.Duration(l.clients)/time.Duration(sum.Requests))
		sum.P50 = quantile(all, 500).Microseconds()
		sum.P99 = quantile(all, 990).Microseconds()
		sum.P999 = quantile(all, 999).Microseconds()
		sum.Max = all[len(all)-1].Microseconds()
	}
	return sum
}
