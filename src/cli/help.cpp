// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/help.hpp"

namespace rollcall::cli {
namespace {

constexpr const char* overview_text =
    R"(rollcall: cluster membership, failure detection, agreement and service discovery.

Usage: rollcall COMMAND [FLAG…]

Run
  init           prepare this machine to start or join an encrypted cluster, and
                 show what to run next, here and on the other machines
  agent          run one member, in the foreground by default
  cluster        run a whole cluster on this machine: up, down, status, kill,
                 pause, resume, start, exec; break its network: partition, cut,
                 loss, link-down, link-up, heal; or run all that from a file
                 and check the outcome: run-scenario. With --inventory, on other
                 machines over ssh: setup, up, upgrade, status, exec, down
  keygen         print a new key for the traffic between members
  identity       create identities, with which members prove who they are
  token          create a token for clients of the HTTP API

Read from an agent
  members        list the members that it knows
  suspects       list the suspected members
  self           show its own member
  tags           show or change its tags
  rtt            show the round-trip time between two members
  status         show how it is doing
  health         check that it answers, is in the cluster, or is ready
  protocol       show the failure detector and suspicion settings in use
  events         follow the events of the cluster, in order
  monitor        show the live cluster, full-screen

Services, events and queries
  services       list the services that members offer
  service        lookup, watch, register, report, drain, resume, deregister
  event          send an event to the handlers on all members
  query          send a query to the handlers on all members, or on some

Logs
  logs           grep: search the logs of all members at once;
                 generate: write a log for tests on all members

Agreed by all members
  views          show or follow the numbered views of the cluster's members
  leader         show which member leads the cluster
  groups         list the named groups: elections, locks and workers with shards
  group          join, leave, remove, heartbeat, members, watch;
                 lead: run a command as a group's leader, or under a lock;
                 shards, owner: show who owns the shards, or one key;
                 drain, resume: move work off a member, or give it work again

Act on an agent
  bootstrap      found a new cluster, once, after its agents have started
  join           join a cluster through any of its members
  leave          leave the cluster, but keep the agent running
  force-leave    mark a failed member as left
  switch         change the failure detector of the running cluster
  keys           list, add, use, remove or rotate the cluster's keys
  voters         show which members vote, or set how many do
  config         get, set, check or dump a configuration; convert: turn a
                 service file in Consul's HCL into JSON

Find problems
  doctor         check this machine, its agent, and whether members reach each
                 other, and say how to fix what is wrong
  report         measure the cluster: how fast a crash is noticed, false alarms,
                 bytes, CPU time

Recover from lost disks
  backup         save the replicated state to a file, or list such a file
  recover        make one surviving voter the only one, when most are lost
  restore        create a new Raft log from a backup

Without an agent (these run the program rollcall-lab)
  simulate       run a cluster in virtual time, with faults from a scenario or
                 drawn at random
  plan           predict detection times, load and mistakes of a planned cluster

Other
  help COMMAND   show all flags of a command
  completion     print a completion script for bash, zsh or fish
  man            print the manual page
  version        show the version of this program

Commands that read from an agent or act on one use the agent at --http HOST:PORT.
The default is $ROLLCALL_HTTP, or else 127.0.0.1:7480.

Exit codes: 0 success; 1 refused, or the answer is no; 2 bad usage; 3 no agent answered.

A first cluster, on this machine alone:
  rollcall cluster up --nodes 5
  rollcall members
  rollcall cluster kill node3 && rollcall events --no-follow
  rollcall cluster down
)";

}  // namespace

std::string overview() {
  return overview_text;
}

}  // namespace rollcall::cli
