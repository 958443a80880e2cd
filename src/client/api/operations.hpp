// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "client/api/stream_events.hpp"
#include "client/api/types/events.hpp"
#include "client/api/types/faults.hpp"
#include "client/api/types/groups.hpp"
#include "client/api/types/keys.hpp"
#include "client/api/types/leases.hpp"
#include "client/api/types/members.hpp"
#include "client/api/types/queries.hpp"
#include "client/api/types/services.hpp"
#include "client/api/types/serving.hpp"
#include "client/api/types/settings.hpp"
#include "client/api/types/shards.hpp"
#include "client/api/types/status.hpp"

/// The operations of the HTTP API, with the types of their answers and bodies. The agent's routes
/// add the parameters and the role that each needs.
namespace rollcall::api {

// Contents that are not one JSON document.
struct None {};
struct Text {
  std::string text = {};
};
struct Binary {};
/// Server-sent events, which Kinds lists as Events. Unless it is None, Whole is the answer when the
/// parameter `follow` is false.
template <class Kinds, class Whole = None>
struct Stream {};

struct OpenApi {
  std::string openapi = {};
  RawJson info = {};
  RawJson security = {};
  RawJson paths = {};
  RawJson components = {};
};
BOOST_DESCRIBE_STRUCT(OpenApi, (), (openapi, info, security, paths, components));

template <class Answer, class Body = None>
struct Operation {
  std::string_view id;
  std::string_view method;
  std::string_view pattern;
  std::string_view summary;
};

inline constexpr Operation<MemberList> list_members{"listMembers", "GET", "/v1/members",
                                                    "All known members"};
inline constexpr Operation<Member> get_member{"getMember", "GET", "/v1/members/{name}",
                                              "One member"};
inline constexpr Operation<RoundTrip> get_round_trip{
    "getRoundTrip", "GET", "/v1/members/{name}/rtt", "The round-trip time between two members"};
inline constexpr Operation<Left> force_leave{"forceLeave", "POST", "/v1/members/{name}/force-leave",
                                             "Mark a failed member as left"};
inline constexpr Operation<Member> get_self{"getSelf", "GET", "/v1/self", "The agent's own member"};
inline constexpr Operation<MemberTags, TagPatch> change_tags{
    "changeTags", "PATCH", "/v1/self", "Change the agent's tags; null removes a tag"};
inline constexpr Operation<Suspects> list_suspects{
    "listSuspects", "GET", "/v1/suspects",
    "Suspected members, and those that have flapped recently"};
inline constexpr Operation<Status> get_status{"getStatus", "GET", "/v1/status",
                                              "The state of the agent itself"};
inline constexpr Operation<Protocol> get_protocol{"getProtocol", "GET", "/v1/protocol",
                                                  "The failure detector in use"};
inline constexpr Operation<Protocol, ProtocolChange> change_protocol{
    "changeProtocol", "PUT", "/v1/protocol", "Change the failure detector"};
inline constexpr Operation<Config> get_config{"getConfig", "GET", "/v1/config",
                                              "The configuration in use"};
inline constexpr Operation<ChangedSettings, Entries<std::string>> change_config{
    "changeConfig", "PATCH", "/v1/config", "Change settings of the cluster"};
inline constexpr Operation<Stream<Events<cluster_events, gap_event>, EventList>> follow_events{
    "followEvents", "GET", "/v1/events", "The events of the cluster, in order"};
inline constexpr Operation<Text> get_metrics{"getMetrics", "GET", "/metrics",
                                             "Metrics for Prometheus"};
inline constexpr Operation<Ready> get_health{"getHealth", "GET", "/healthz",
                                             "Whether the agent answers"};
inline constexpr Operation<Ready> get_readiness{"getReadiness", "GET", "/readyz",
                                                "Whether this member is ready"};
inline constexpr Operation<Joined, JoinRequest> join_cluster{"joinCluster", "POST", "/v1/join",
                                                             "Join a cluster"};
inline constexpr Operation<Cancelled> cancel_join{"cancelJoin", "DELETE", "/v1/join",
                                                  "Stop all attempts to join"};
inline constexpr Operation<Left> leave_cluster{"leaveCluster", "POST", "/v1/leave",
                                               "Leave the cluster, but keep the agent running"};
inline constexpr Operation<Founded> bootstrap_cluster{
    "bootstrapCluster", "POST", "/v1/bootstrap", "Found a new cluster by creating its Raft log"};
inline constexpr Operation<Voters, Voters> set_voters{"setVoters", "PUT", "/v1/voters",
                                                      "Set the number of voters"};
inline constexpr Operation<NewLeader, NewLeader> set_leader{"setLeader", "PUT", "/v1/leader",
                                                            "Make a member the cluster's leader"};
inline constexpr Operation<Binary> get_backup{"getBackup", "GET", "/v1/backup",
                                              "The replicated state, to save in a file"};
inline constexpr Operation<ClusterLeader> get_leader{"getLeader", "GET", "/v1/leader",
                                                     "The member that leads the cluster"};
inline constexpr Operation<Stream<ViewEvents, Views>> list_views{
    "listViews", "GET", "/v1/views", "The latest views of the cluster's members"};
inline constexpr Operation<View> get_current_view{"getCurrentView", "GET", "/v1/views/current",
                                                  "The newest view"};
inline constexpr Operation<Groups> list_groups{"listGroups", "GET", "/v1/groups",
                                               "The groups and their holders"};
inline constexpr Operation<Group> get_group{"getGroup", "GET", "/v1/groups/{group}", "One group"};
inline constexpr Operation<Stream<GroupEvents>> watch_group{
    "watchGroup", "GET", "/v1/groups/{group}/watch", "Follow a group"};
inline constexpr Operation<GroupChange, GroupMemberSpec> join_group{
    "joinGroup", "PUT", "/v1/groups/{group}/members/{id}",
    "Join a group, or update a member's details"};
inline constexpr Operation<GroupChange, GroupMemberSpec> post_to_group{
    "joinGroupByPost", "POST", "/v1/groups/{group}/members/{id}", "The same as PUT"};
inline constexpr Operation<GroupChange> leave_group{
    "leaveGroup", "DELETE", "/v1/groups/{group}/members/{id}", "Leave a group"};
inline constexpr Operation<Renewed> renew_lease{
    "renewLease", "POST", "/v1/groups/{group}/members/{id}/heartbeat", "Renew a lease"};
inline constexpr Operation<ShardSummaries> list_shards{"listShards", "GET", "/v1/shards",
                                                       "All groups with shards"};
inline constexpr Operation<ShardMap> get_shards{"getShards", "GET", "/v1/groups/{group}/shards",
                                                "Who owns each shard of a group"};
inline constexpr Operation<Stream<Events<shards_event>>> watch_shards{
    "watchShards", "GET", "/v1/groups/{group}/shards/watch",
    "Follow the owners of a group's shards"};
inline constexpr Operation<GroupChange, ShardRelease> release_shards{
    "releaseShards", "POST", "/v1/groups/{group}/shards/release", "Give up shards"};
inline constexpr Operation<GroupChange> drain_worker{
    "drainWorker", "POST", "/v1/groups/{group}/members/{id}/drain",
    "Ask a holder to stop, or a worker for all its shards"};
inline constexpr Operation<GroupChange> resume_worker{"resumeWorker", "DELETE",
                                                      "/v1/groups/{group}/members/{id}/drain",
                                                      "Let a drained worker have shards again"};
inline constexpr Operation<LeaseAnswers, LeaseCalls> call_leases{
    "callLeases", "POST", "/v1/leases", "Take, renew or release many leases"};
inline constexpr Operation<Registered> add_witness{"addWitness", "PUT", "/v1/witnesses/{id}",
                                                   "Have the agent watch the calling process"};
inline constexpr Operation<WitnessPipe> make_witness_pipe{
    "makeWitnessPipe", "POST", "/v1/witnesses/{id}/pipe",
    "Get a pipe for a process that cannot send descriptors"};
inline constexpr Operation<Stream<SharedEvents>> open_watches{"openWatches", "GET", "/v1/watches",
                                                              "Open a stream for many watches"};
inline constexpr Operation<WatchStream, WatchChanges> change_watches{
    "changeWatches", "PATCH", "/v1/watches/{id}", "Add watches to such a stream, or remove them"};
inline constexpr Operation<ServiceList> list_services{"listServices", "GET", "/v1/services",
                                                      "All services"};
inline constexpr Operation<Instances> look_up_service{"lookUpService", "GET", "/v1/services/{name}",
                                                      "Where a service is"};
inline constexpr Operation<Stream<Events<service_event>>> watch_service{
    "watchService", "GET", "/v1/services/{name}/watch", "Follow a service"};
inline constexpr Operation<Registered, Service> register_service{
    "registerService", "PUT", "/v1/self/services/{id}", "Register a service"};
inline constexpr Operation<Reported, Report> report_service{
    "reportService", "PUT", "/v1/self/services/{id}/health", "Report the health of a service"};
inline constexpr Operation<Removed> deregister_service{
    "deregisterService", "DELETE", "/v1/self/services/{id}", "Deregister a service"};
inline constexpr Operation<Stream<Events<serving_event>>, ServedService> open_serving{
    "openServing", "POST", "/v1/self/serving", "Register services while a stream is open"};
inline constexpr Operation<Registered, ServedService> hold_service{
    "holdService", "PUT", "/v1/self/serving/{holder}/{key}",
    "Add a service to such a stream, or renew it"};
inline constexpr Operation<Removed> release_service{"releaseService", "DELETE",
                                                    "/v1/self/serving/{holder}/{key}",
                                                    "Remove a service from such a stream"};
inline constexpr Operation<Drained, DrainRequest> drain_service{
    "drainService", "PUT", "/v1/self/services/{id}/drain", "Take a service out of lookups"};
inline constexpr Operation<Drained> resume_service{
    "resumeService", "DELETE", "/v1/self/services/{id}/drain", "End the drain of a service"};
inline constexpr Operation<Drained, DrainRequest> drain_member{
    "drainMember", "PUT", "/v1/self/drain", "Take all services of this member out of lookups"};
inline constexpr Operation<Drained> resume_member{"resumeMember", "DELETE", "/v1/self/drain",
                                                  "End the drain of this member"};
inline constexpr Operation<DrainList> list_drains{"listDrains", "GET", "/v1/self/drains",
                                                  "The drains at this member"};
inline constexpr Operation<Sent, Text> send_event{"sendEvent", "POST", "/v1/user-events/{name}",
                                                  "Send an event to the handlers on all members"};
inline constexpr Operation<Stream<Events<query_answer_event, end_event>, QueryResult>, Text>
    send_query{"sendQuery", "POST", "/v1/queries/{name}",
               "Send a query to the handlers on several members"};
inline constexpr Operation<Stream<Events<found_event, log_answer_event, end_event>>> search_logs{
    "searchLogs", "GET", "/v1/logs/search", "Search the logs of several members"};
inline constexpr Operation<Stream<Events<log_answer_event, end_event>>, LogOrder> generate_logs{
    "generateLogs", "POST", "/v1/logs/generate", "Write a log for tests on several members"};
inline constexpr Operation<Keys> list_keys{"listKeys", "GET", "/v1/keys",
                                           "Which member has which key"};
inline constexpr Operation<Keys, KeyChange> change_keys{"changeKeys", "POST", "/v1/keys",
                                                        "Add a key, or encrypt with another one"};
inline constexpr Operation<Keys> remove_key{"removeKey", "DELETE", "/v1/keys", "Remove a key"};
inline constexpr Operation<Faults> get_faults{"getFaults", "GET", "/v1/faults",
                                              "The faults that are active"};
inline constexpr Operation<Faults, FaultPlan> set_faults{"setFaults", "POST", "/v1/faults",
                                                         "Set faults"};
inline constexpr Operation<Faults> clear_faults{"clearFaults", "DELETE", "/v1/faults",
                                                "End all faults"};
inline constexpr Operation<OpenApi> get_openapi{"getOpenapi", "GET", "/openapi.json",
                                                "This description"};

inline constexpr std::tuple all_operations{
    list_members,     get_member,       get_round_trip, force_leave,        get_self,
    change_tags,      list_suspects,    get_status,     get_protocol,       change_protocol,
    get_config,       change_config,    follow_events,  get_metrics,        get_health,
    get_readiness,    join_cluster,     cancel_join,    leave_cluster,      bootstrap_cluster,
    set_voters,       get_backup,       get_leader,     set_leader,         list_views,
    get_current_view, list_groups,      get_group,      watch_group,        join_group,
    post_to_group,    leave_group,      renew_lease,    list_services,      look_up_service,
    watch_service,    register_service, report_service, deregister_service, drain_service,
    resume_service,   drain_member,     resume_member,  send_event,         send_query,
    search_logs,      generate_logs,    list_keys,      change_keys,        remove_key,
    get_faults,       set_faults,       clear_faults,   call_leases,        add_witness,
    open_watches,     change_watches,   get_openapi,    list_shards,        get_shards,
    watch_shards,     release_shards,   drain_worker,   resume_worker,      open_serving,
    hold_service,     release_service,  list_drains,    make_witness_pipe};

struct EventSchema {
  std::string_view name;
  Schema data;
};

/// One form of an answer or a body.
struct Content {
  std::string_view media_type;
  Schema schema;
  /// Only of a stream. A name appears once for each type that its data can have.
  std::vector<EventSchema> events = {};
};

struct OperationSchema {
  Operation<None> operation;
  std::vector<Content> answer;
  std::vector<Content> body;
};

std::vector<OperationSchema> operation_schemas();
Schema error_schema();

}  // namespace rollcall::api
