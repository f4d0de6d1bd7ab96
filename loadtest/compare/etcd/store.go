package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

var errMissing = errors.New("the key does not exist")

// The keys that are asked for, and what each holds.
type space struct {
	prefix string
	value  []byte
}

func (s space) key(number int) []byte {
	return fmt.Appendf(nil, "%s%010d", s.prefix, number)
}

// One connection to a member. etcd's own stubs without its client's layers, which take a fifth more processor time.
type member struct {
	kv etcdserverpb.KVClient
}

func connect(address string, connections int) ([]member, error) {
	members := make([]member, connections)
	for i := range members {
		connection, err := grpc.NewClient("passthrough:///"+address,
			grpc.WithTransportCredentials(insecure.NewCredentials()),
			grpc.WithDefaultCallOptions(grpc.WaitForReady(true)))
		if err != nil {
			return nil, err
		}
		members[i] = member{etcdserverpb.NewKVClient(connection)}
	}
	return members, nil
}

func (m member) put(ctx context.Context, key, value []byte) error {
	_, err := m.kv.Put(ctx, &etcdserverpb.PutRequest{Key: key, Value: value})
	return err
}

// Linearizable, as reads of etcd are unless they ask for less.
func (m member) get(ctx context.Context, key []byte) error {
	answer, err := m.kv.Range(ctx, &etcdserverpb.RangeRequest{Key: key})
	if err == nil && len(answer.Kvs) == 0 {
		return errMissing
	}
	return err
}

// Puts every key once and returns how many were refused.
func fill(members []member, stored space, clients, from, to int) int64 {
	var given, answered, refused atomic.Int64
	var running sync.WaitGroup
	for client := range clients {
		running.Go(func() {
			for {
				number := from + int(given.Add(1)) - 1
				if number > to {
					return
				}
				if members[client%len(members)].put(context.Background(), stored.key(number), stored.value) != nil {
					refused.Add(1)
				}
				if done := answered.Add(1); done%1000 == 0 {
					fmt.Printf("answered %d\n", done)
				}
			}
		})
	}
	running.Wait()
	return refused.Load()
}
