package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

var errMissing = errors.New("the key does not exist")
var errPresent = errors.New("the key exists")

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

// Puts the key if it is absent.
func (m member) create(ctx context.Context, key, value []byte) error {
	absent := &etcdserverpb.Compare{Key: key, Target: etcdserverpb.Compare_CREATE, TargetUnion: &etcdserverpb.Compare_CreateRevision{}}
	put := &etcdserverpb.RequestOp{Request: &etcdserverpb.RequestOp_RequestPut{RequestPut: &etcdserverpb.PutRequest{Key: key, Value: value}}}
	answer, err := m.kv.Txn(ctx, &etcdserverpb.TxnRequest{Compare: []*etcdserverpb.Compare{absent}, Success: []*etcdserverpb.RequestOp{put}})
	if err == nil && !answer.Succeeded {
		return errPresent
	}
	return err
}

// Adds one to the number in the key. etcd has no such operation, so a transaction is tried until nobody has written in between.
func (m member) add(ctx context.Context, key []byte) error {
	get := &etcdserverpb.RequestOp{Request: &etcdserverpb.RequestOp_RequestRange{RequestRange: &etcdserverpb.RangeRequest{Key: key}}}
	found, err := m.kv.Range(ctx, get.GetRequestRange())
	for err == nil {
		number, revision := 0, int64(0)
		if len(found.Kvs) > 0 {
			revision = found.Kvs[0].ModRevision
			if number, err = strconv.Atoi(string(found.Kvs[0].Value)); err != nil {
				break
			}
		}
		unchanged := &etcdserverpb.Compare{Key: key, Target: etcdserverpb.Compare_MOD, TargetUnion: &etcdserverpb.Compare_ModRevision{ModRevision: revision}}
		put := &etcdserverpb.RequestOp{Request: &etcdserverpb.RequestOp_RequestPut{RequestPut: &etcdserverpb.PutRequest{Key: key, Value: []byte(strconv.Itoa(number + 1))}}}
		var answer *etcdserverpb.TxnResponse
		answer, err = m.kv.Txn(ctx, &etcdserverpb.TxnRequest{Compare: []*etcdserverpb.Compare{unchanged}, Success: []*etcdserverpb.RequestOp{put}, Failure: []*etcdserverpb.RequestOp{get}})
		if err != nil || answer.Succeeded {
			break
		}
		found = answer.Responses[0].GetResponseRange()
	}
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
