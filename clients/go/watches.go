// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"context"
	"encoding/json"
	"iter"
	"maps"
	"math"
	"reflect"
	"slices"
)

// Member is a process in a group, with what it has given to [WithAddress], and to
// [WithMeta] or [Lease.SetMeta].
type Member struct {
	ID      string
	Address string
	Meta    map[string]string
}

// ShardMap says which worker owns each shard.
type ShardMap struct {
	// View grows with each change of the group.
	View int64
	// Owners has one entry for each shard, which is nil while no worker owns that shard. It is
	// empty until the first worker has joined.
	Owners []*Member
}

// OwnerOf returns the worker that owns the key's shard, or nil.
func (m ShardMap) OwnerOf(key string) *Member {
	if len(m.Owners) == 0 {
		return nil
	}
	return m.Owners[ShardOf(key, len(m.Owners))]
}

// WatchService yields the service's instances that are not critical, at once and after changes.
//
// Like every watch, it skips states if the loop is slow, and may repeat the latest after it has
// reconnected. It waits out an outage, and logs that. An error is the last thing that it yields.
func (c *Client) WatchService(ctx context.Context, name string) iter.Seq2[[]Instance, error] {
	return follow(ctx, c, watch{Type: "service", Name: name}, func() decoder[[]Instance] {
		return func(event string, data []byte, publish func([]Instance)) (err error) {
			if event == "service" {
				var found instanceList
				if err = json.Unmarshal(data, &found); err == nil {
					publish(found.Instances)
				}
			}
			return err
		}
	})
}

// WatchLeader yields the group's leader, or nil while there is none. It never goes back to an
// earlier state. The group need not exist yet. See also [Client.WatchService].
func (c *Client) WatchLeader(ctx context.Context, group string) iter.Seq2[*Member, error] {
	// No agent has this view, so each begins with a linearizable read.
	return follow(ctx, c, watch{Type: "group", Name: group, Since: math.MaxInt64},
		func() decoder[*Member] { return new(leaderTracker).decode })
}

// WatchShards yields the group's shard map. It never goes back to an earlier state. The group need
// not exist yet. See also [Client.WatchService].
func (c *Client) WatchShards(ctx context.Context, group string) iter.Seq2[ShardMap, error] {
	return follow(ctx, c, watch{Type: "shards", Name: group},
		func() decoder[ShardMap] { return decodeShardMap })
}

// decoder turns the events of one watch into states.
type decoder[T any] func(event string, data []byte, publish func(T)) error

func follow[T any](ctx context.Context, c *Client, w watch,
	newDecoder func() decoder[T]) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var none T
		checkName := checkGroupName
		if w.Type == "service" {
			checkName = checkServiceName
		}
		if err := checkName(w.Name); err != nil {
			yield(none, err)
			return
		}
		ctx, cancel := c.untilClosed(ctx)
		defer cancel()
		w, decode, latest, refusal := w, newDecoder(), make(chan T, 1), make(chan error, 1)
		w.onRefusal = func(err error) { refusal <- err }
		w.onEvent = func(event string, data []byte) error {
			return decode(event, data, func(state T) {
				select {
				case <-latest:
				default:
				}
				latest <- state
			})
		}
		defer c.session.feed.add(&w)()
		for ctx.Err() == nil {
			select {
			case state := <-latest:
				if !yield(state, nil) {
					return
				}
			case err := <-refusal:
				yield(none, err)
				return
			case <-ctx.Done():
			}
		}
		yield(none, stopError(ctx))
	}
}

// leaderTracker applies a group's changes, which name the details of a member only once.
type leaderTracker struct {
	members   map[string]Member
	published *Member
}

func (t *leaderTracker) decode(event string, data []byte, publish func(*Member)) error {
	if event != "reset" && event != "view" {
		return nil
	}
	var view struct {
		Leader          string
		Members         json.RawMessage // in a "view", only the ids
		Joined, Updated []Member
		Left            []struct{ ID string }
	}
	if err := json.Unmarshal(data, &view); err != nil {
		return err
	}
	if event == "reset" || t.members == nil {
		t.members = map[string]Member{}
		if err := json.Unmarshal(view.Members, &view.Joined); err != nil {
			return err
		}
	}
	for _, gone := range view.Left {
		delete(t.members, gone.ID)
	}
	for _, member := range slices.Concat(view.Joined, view.Updated) {
		t.members[member.ID] = member
	}
	leader := t.members[view.Leader]
	if t.published != nil && reflect.DeepEqual(leader, *t.published) {
		return nil
	}
	t.published = &leader
	if leader.ID == "" {
		publish(nil)
	} else {
		publish(&Member{leader.ID, leader.Address, maps.Clone(leader.Meta)})
	}
	return nil
}

func decodeShardMap(event string, data []byte, publish func(ShardMap)) error {
	if event != "shards" {
		return nil
	}
	var sent struct {
		View    int64
		Workers []Member
		Shards  []struct{ Owner string }
	}
	if err := json.Unmarshal(data, &sent); err != nil {
		return err
	}
	workers := map[string]*Member{}
	for _, worker := range sent.Workers {
		workers[worker.ID] = &worker
	}
	shards := ShardMap{View: sent.View, Owners: make([]*Member, len(sent.Shards))}
	for i, shard := range sent.Shards {
		shards.Owners[i] = workers[shard.Owner]
	}
	publish(shards)
	return nil
}
