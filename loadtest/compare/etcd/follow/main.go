// Followers of a prefix, for Kvorum and for etcd. Each has a connection of its own, as separate programs would.
//
//	follow-load -store kvorum|etcd -follow HOST:PORT -write HOST:PORT -prefix TEXT -followers N -writes N
//
// It writes one key after the other, waits until all followers have heard each, and prints one line of JSON.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	connectingAtOnce = 64
	// A write that takes longer to be heard ends the run.
	patience = 30 * time.Second
	// Between two writes, so that each finds the store at rest.
	pause = 5 * time.Millisecond
)

var value = strings.Repeat("x", 100)

type store interface {
	// Calls started once, when no later write can be missed, and heard for each put. Returns only with an error.
	follow(prefix string, started, heard func()) error
	put(key string) error
}

// Medians and maxima in microseconds, until the last follower has heard. An event may come before the writer has its answer.
type result struct {
	FromAck     int64 `json:"from_ack"`
	FromAckMax  int64 `json:"from_ack_max"`
	FromRequest int64 `json:"from_request"`
}

func main() {
	kind := flag.String("store", "kvorum", "kvorum or etcd")
	followed := flag.String("follow", "", "host and port of the member that the followers ask")
	written := flag.String("write", "", "host and port of the member that the writer asks")
	prefix := flag.String("prefix", "followed/", "of the keys")
	followers := flag.Int("followers", 1, "how many follow")
	writes := flag.Int("writes", 1, "how many keys are written")
	flag.Parse()
	log.SetFlags(0)

	var asked store = kvorum{*followed, *written}
	if *kind == "etcd" {
		asked = &etcd{followed: *followed, written: *written}
	}
	if err := json.NewEncoder(os.Stdout).Encode(measure(asked, *prefix, *followers, *writes)); err != nil {
		log.Fatal(err)
	}
}

// Returns when all have started.
func followAll(asked store, followers int, prefix string, heard func()) {
	var starting sync.WaitGroup
	turns := make(chan struct{}, connectingAtOnce)
	for range followers {
		turns <- struct{}{}
		starting.Add(1)
		started := sync.OnceFunc(func() {
			<-turns
			starting.Done()
		})
		go func() { log.Fatal(asked.follow(prefix, started, heard)) }()
	}
	starting.Wait()
}

func measure(asked store, prefix string, followers, writes int) result {
	var events atomic.Int64
	allHeard := make(chan time.Time, 1)
	followAll(asked, followers, prefix, func() {
		if events.Add(1)%int64(followers) == 0 {
			allHeard <- time.Now()
		}
	})
	var fromAck, fromRequest []int64
	for number := range writes {
		time.Sleep(pause)
		sent := time.Now()
		if err := asked.put(fmt.Sprintf("%s%d", prefix, number)); err != nil {
			log.Fatal(err)
		}
		acknowledged := time.Now()
		select {
		case heard := <-allHeard:
			fromAck = append(fromAck, heard.Sub(acknowledged).Microseconds())
			fromRequest = append(fromRequest, heard.Sub(sent).Microseconds())
		case <-time.After(patience):
			log.Fatalf("write %d was not heard by all followers in %s", number+1, patience)
		}
	}
	slices.Sort(fromAck)
	slices.Sort(fromRequest)
	return result{FromAck: fromAck[writes/2], FromAckMax: fromAck[writes-1], FromRequest: fromRequest[writes/2]}
}
