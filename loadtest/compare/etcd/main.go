// Load for etcd over gRPC, as wrk is for HTTP: so many clients, each of which has one request under way.
//
//	etcd-load -address HOST:PORT -clients N -connections N -bytes N -prefix TEXT -keys N -puts 0..100 -seed N -seconds N
//	etcd-load -address HOST:PORT -clients N -connections N -bytes N -prefix TEXT -from N -to N
//
// The first asks for random keys, and prints the line of JSON that wrk/requests.lua
// prints. The second puts every key once, tells of every thousandth answer, and says "filled" when all are answered, as wrk/fill.lua does.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"runtime/debug"
	"strings"
	"time"
)

// The servers need the processors: with so much garbage allowed the client collects seldom.
const garbagePercent = 800

func main() {
	address := flag.String("address", "", "host and port of the member that is asked")
	clients := flag.Int("clients", 1, "how many ask at once")
	connections := flag.Int("connections", 1, "how many the clients share")
	prefix := flag.String("prefix", "key-", "of the keys' names")
	bytes := flag.Int("bytes", 100, "of each value")
	keys := flag.Int("keys", 1, "how many there are")
	puts := flag.Int("puts", 0, "percentage of PUTs among the requests")
	seed := flag.Uint64("seed", 1, "of the order of the keys")
	seconds := flag.Int("seconds", 10, "how long to ask")
	from := flag.Int("from", 1, "the first key to put once")
	to := flag.Int("to", 0, "the last key to put once")
	flag.Parse()
	log.SetFlags(0)
	debug.SetGCPercent(garbagePercent)

	members, err := connect(*address, min(*connections, *clients))
	if err != nil {
		log.Fatal(err)
	}
	stored := space{prefix: *prefix, value: []byte(strings.Repeat("x", *bytes))}
	if *to > 0 {
		refused := fill(members, stored, *clients, *from, *to)
		fmt.Printf("filled %d refused %d\n", *to-*from+1, refused)
		return
	}
	asked := load{space: stored, clients: *clients, keys: *keys, puts: *puts, seed: *seed}
	if err := json.NewEncoder(os.Stdout).Encode(asked.run(members, time.Duration(*seconds)*time.Second)); err != nil {
		log.Fatal(err)
	}
}
