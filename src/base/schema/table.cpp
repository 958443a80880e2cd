// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <chrono>
#include <type_traits>
#include <utility>

#include "base/peer_address.hpp"
#include "base/schema/key.hpp"
#include "base/suggest.hpp"

namespace rollcall::schema {
namespace {

using namespace std::chrono_literals;

// --- How rows are made --------------------------------------------------------------------------

/// A field, or a field of a field. What is narrower than the value must have a range within it.
template <class Value, auto... path>
constexpr Place<Value> place() {
  return {.get = [](const Settings& settings) { return static_cast<Value>((settings.*....*path)); },
          .set =
              [](Settings& settings, Value value) {
                auto& field = (settings.*....*path);
                field = static_cast<std::remove_reference_t<decltype(field)>>(std::move(value));
              },
          .is_in_options = (std::is_invocable_v<decltype(path), const Options&> || ...)};
}

template <auto... path, class Kind>
constexpr Kind of(Kind kind) {
  kind.at = place<typename Kind::Value, path...>();
  return kind;
}

template <auto option, auto setting, auto change>
constexpr ClusterField cluster_field = {
    .read = [](const Options& from, ClusterSettings& to) { to.*setting = from.*option; },
    .write = [](const ClusterSettings& from, Options& to) { to.*option = from.*setting; },
    .name = [](const ClusterSettings& from, SettingsChange& to) { to.*change = from.*setting; },
    .apply =
        [](const SettingsChange& from, ClusterSettings& to) {
          if (from.*change) to.*setting = *(from.*change);
        },
    .is_named = [](const SettingsChange& in) { return (in.*change).has_value(); }};

/// One of the cluster's settings.
template <auto option, auto setting, auto change, class Kind>
constexpr Key shared(std::string_view name, Kind kind, std::string_view help,
                     std::span<const std::string_view> aliases = {}) {
  return {.name = name,
          .field = of<option>(kind),
          .help = help,
          .scope = Scope::cluster,
          .reload = Reload::live,
          .aliases = aliases,
          .cluster = &cluster_field<option, setting, change>};
}

using O = Options;
using A = AgreementOptions;
using C = ClusterSettings;
using X = SettingsChange;
using S = Settings;

// --- Words --------------------------------------------------------------------------------------

constexpr std::uint16_t http_port = 7480;
constexpr std::uint16_t dns_port = 8600;
constexpr std::uint16_t consul_port = 8500;

constexpr std::array<std::string_view, 2> detectors = {"pingack", "gossip"};
constexpr std::array<Synonym, 3> detector_synonyms = {
    {{"ping", "pingack"}, {"swim", "pingack"}, {"heartbeat", "gossip"}}};
constexpr std::array<std::string_view, 2> heartbeat_casts = {"unicast", "broadcast"};
constexpr std::array<std::string_view, 2> profiles = {"rollcall", "swim"};
constexpr std::array<std::string_view, 5> log_levels = {"trace", "debug", "info", "warn", "error"};
constexpr std::array<Synonym, 1> log_level_synonyms = {{{"warning", "warn"}}};
constexpr std::array<std::string_view, 2> log_formats = {"text", "json"};
constexpr std::array<std::string_view, 4> transports = {"auto", "udp", "tcp", "quic"};
constexpr std::array<std::string_view, 3> vote_policies = {"never", "auto", "prefer"};
constexpr std::array<std::size_t, 3> voters_allowed = {1, 3, 5};

constexpr std::array<std::string_view, 1> tag_aliases = {"tags"};
constexpr std::array<std::string_view, 1> service_aliases = {"services"};
constexpr std::array<std::string_view, 1> handler_aliases = {"handlers"};
constexpr std::array<std::string_view, 2> join_aliases = {"introducer", "seeds"};
constexpr std::array<std::string_view, 3> http_aliases = {"http.address", "admin", "admin_http"};
constexpr std::array<std::string_view, 1> bind_aliases = {"bind_addr"};
constexpr std::array<std::string_view, 2> advertise_aliases = {"self", "self_addr"};
constexpr std::array<std::string_view, 1> detector_aliases = {"mode"};
constexpr std::array<std::string_view, 1> probe_interval_aliases = {"ping_every"};
constexpr std::array<std::string_view, 1> gossip_interval_aliases = {"gossip_period"};
constexpr std::array<std::string_view, 1> suspicion_time_aliases = {"t_fail"};
constexpr std::array<std::string_view, 1> cleanup_time_aliases = {"t_cleanup"};
constexpr std::array<std::string_view, 2> drop_rate_aliases = {"drop_recv", "drop_rate_recv"};

// --- The table ----------------------------------------------------------------------------------

/// The cluster's settings (shared) stand in the order in which members tell one another their
/// values: a new one goes behind the last.
constexpr auto keys = std::to_array<Key>({
    {"name", of<&O::name>(TextField{.rule = TextField::Rule::name}),
     "This member's name, unique in the cluster; default: the host name."},
    {"cluster", of<&O::cluster>(TextField{.rule = TextField::Rule::name}),
     "The cluster's name; members of another cluster are refused.", Scope::cluster},
    {"tag", of<&O::tags>(TagsField{}), "A tag that other members see; repeatable.", Scope::local,
     Reload::at_start, tag_aliases},
    {"bind", of<&O::bind>(AddressField{.default_port = default_member_port}),
     "Address to listen on for other members, UDP and TCP; port 0 picks a free one. Without a "
     "HOST, it is all addresses if the member has a key or is insecure, and otherwise 127.0.0.1.",
     Scope::local, Reload::at_start, bind_aliases},
    {"advertise", of<&O::advertise>(AddressField{}),
     "Address that other members send to; default: the bind address, or this host's own.",
     Scope::local, Reload::at_start, advertise_aliases},
    {"transport", of<&O::transport>(ChoiceField{.words = transports}),
     "What carries probes and gossip. auto is UDP, and TCP to members that UDP does not reach; "
     "quic needs a key."},
    {"http",
     of<&S::http>(AddressField{.default_port = http_port, .off = AddressField::Off::allowed}),
     "Address of the HTTP API, or off.", Scope::local, Reload::at_start, http_aliases},
    {"http-socket", of<&S::http_socket>(PathField{}),
     "Also serve the HTTP API on this Unix socket, with the same tokens and without TLS."},
    {"http.allow_get_mutations", of<&S::http_allow_get_mutations>(SwitchField{}),
     "Also accept GET for /join, /leave, /switch and /set, which older clients use."},
    {"token-file", of<&S::token_file>(PathField{}),
     "Require a token from clients of the HTTP API. The file has one ROLE[:PREFIXES] HASH [NAME] "
     "per line, as 'rollcall token create' prints it; it is reread when it changes."},
    {"open-metrics", of<&S::open_metrics>(SwitchField{}), "Answer /metrics without a token."},
    {"http-cert-file", of<&S::http_cert_file>(PathField{}),
     "Serve the HTTP API over TLS: a PEM file with the certificate, followed by any intermediate "
     "certificates; reread when it changes."},
    {"http-key-file", of<&S::http_key_file>(PathField{}),
     "A PEM file with the private key of that certificate."},
    {"http-client-ca-file", of<&S::http_client_ca_file>(PathField{}),
     "Accept only clients with a certificate from a CA in this PEM file."},
    {"dns", of<&S::dns>(AddressField{.default_port = dns_port, .off = AddressField::Off::allowed}),
     "Address that answers DNS queries for members and services, UDP and TCP, or off."},
    {"dns-domain", of<&S::dns_domain>(TextField{}),
     "The domain of those names, as in web.service.rollcall."},
    {"dns-ttl", of<&S::dns_ttl>(DurationField{.high = 24h}),
     "How long resolvers may cache an answer."},
    {"dns-records", of<&S::dns_records>(CountField{.low = 1, .high = 4000, .zero_word = "all"}),
     "The most instances in one answer, chosen at random."},
    {"consul-api",
     of<&S::consul_api>(
         AddressField{.default_port = consul_port, .off = AddressField::Off::allowed}),
     "Address of an API for programs that find and register services with Consul, or off."},
    {"data-dir", of<&O::data_dir>(PathField{}),
     "Directory for what the agent keeps across restarts: boot counter, known peers, the cluster's "
     "settings, services and the Raft log. Default: nothing is kept."},
    {"service", of<&O::services>(ServiceListField{}),
     "Services that this member offers, by name and port; repeatable.", Scope::local,
     Reload::on_sighup, service_aliases},
    {"service-files", of<&S::service_files>(PathListField{.example = "/etc/consul.d"}),
     "Files or directories with more services, such as /etc/consul.d.", Scope::local,
     Reload::on_sighup},
    {"handler", of<&S::handlers>(HandlerMapField{}),
     "Run a command, or POST to an http:// URL, after each change of a service (service:NAME), "
     "after events (member-failed, view, …), or to answer a query (query:NAME). It receives JSON; "
     "repeatable.",
     Scope::local, Reload::on_sighup, handler_aliases},
    {"event-handler", of<&S::serf_handlers>(ScriptListField{}),
     "Run a script that was written for Serf, with Serf's filters, variables and input; "
     "repeatable.",
     Scope::local, Reload::on_sighup},
    {"handler-timeout", of<&S::handler_timeout>(DurationField{.low = 100ms, .high = 24h}),
     "How long a handler's command may run before it gets SIGTERM.", Scope::local,
     Reload::on_sighup},
    {"searchable-logs", of<&S::searchable_logs>(PathListField{.example = "/var/log/*.log"}),
     "Files that 'rollcall logs grep' may read: patterns such as /var/log/*.log, or directories "
     "with all files below them. Default: none."},
    {"generated-logs", of<&S::generated_logs>(PathField{}),
     "Directory in which 'rollcall logs generate' may write a log for tests; that log may also be "
     "searched. Default: none."},
    {"join", of<&O::seeds>(AddressListField{}), "Members to join, separated by commas; repeatable.",
     Scope::local, Reload::at_start, join_aliases},
    {"hosts", of<&O::hosts_file>(PathField{}),
     "A file with more members to join, one HOST or HOST:PORT per line; reread at each attempt."},
    {"broadcast", of<&O::broadcast>(SwitchField{}),
     "Find members on the LAN when no other member can be joined, and let them find this one."},
    {"broadcast-port", of<&O::broadcast_port>(CountField{.low = 1, .high = 65'535}),
     "The UDP port for broadcast; use the same one on every member."},
    {"key-file", of<&O::key_file>(PathField{}),
     "Encrypt and authenticate all traffic between members with the keys in this file, one "
     "per line as 'rollcall keygen' prints them. The first key encrypts, all of them decrypt; "
     "'rollcall "
     "keys' changes them. The key can also be given in ROLLCALL_KEY.",
     Scope::cluster},
    {"insecure", of<&O::insecure>(SwitchField{}),
     "Listen and join beyond loopback without a key. Any host that reaches the port can then join, "
     "vote and stop jobs."},
    {"identity-file", of<&O::identity_file>(PathField{}),
     "This member's identity, as 'rollcall identity create' prints it. The member then speaks only "
     "for itself, and accepts only members that prove their own identity. Needs a key."},
    {"accept-unsigned", of<&O::accept_unsigned>(SwitchField{}),
     "Also accept members without an identity, while you roll out identities to a running "
     "cluster."},
    {"allow", of<&O::allow>(RangeListField{}),
     "Accept traffic only from members at these addresses, such as 10.0.0.0/24 or fd00::7; all "
     "other traffic, loopback included, is dropped unread. Default: accept all."},
    {"is-introducer", of<&O::agreement, &A::is_introducer>(SwitchField{}),
     "This member may start the cluster: it does not warn about being alone, and creates the "
     "Raft log if there is none. Of several, only one does. Remove it once the cluster "
     "runs."},
    {"agreement", of<&O::agreement, &A::enabled>(SwitchField{.on = "on", .off = "off"}),
     "Whether this member takes part in agreed views, leaders and groups.", Scope::cluster},
    {"bootstrap-expect",
     of<&O::agreement, &A::bootstrap_expect>(
         CountField{.low = 1, .high = 1000, .zero_word = "off"}),
     "Wait for this many members with the same value, then create the Raft log. Remove it once the "
     "cluster runs, or use 'rollcall bootstrap' instead.",
     Scope::cluster},
    {"begin-after", of<&O::agreement, &A::begin_after>(DurationField{.high = 10min}),
     "How long a member listens for others that have a Raft log before it creates one. If this is "
     "given, an introducer and 'rollcall bootstrap' no longer wait for absent members to join.",
     Scope::cluster},
    {"vote", of<&O::agreement, &A::vote>(ChoiceField{.words = vote_policies}),
     "Whether this member may become a voter: never for short-lived members, prefer for servers."},
    {"voters",
     of<&O::agreement, &A::voters>(CountField{.low = 1, .high = 5, .only = voters_allowed}),
     "How many members vote when the Raft log is created. To change it later, use 'rollcall "
     "voters'.",
     Scope::cluster},
    {"voter-replace-after",
     of<&O::agreement, &A::voter_replace_after>(DurationField{.low = 1s, .high = 24h}),
     "A voter that has failed for this long is replaced by another member.", Scope::cluster},
    {"election-timeout",
     of<&O::agreement, &A::election_timeout>(DurationField{.low = 50ms, .high = 1min}),
     "A voter that hears nothing from the leader for one to two times this long starts an "
     "election.",
     Scope::cluster},
    {"registry", of<&O::agreement, &A::registry>(TextField{}),
     "Keep groups in an etcd cluster instead of the members' own Raft log: "
     "etcd://HOST:PORT[,HOST:PORT...], or etcds:// for TLS.",
     Scope::cluster},
    {"registry-user", of<&O::agreement, &A::registry_user>(TextField{}),
     "The user name at that registry."},
    {"registry-password-file", of<&S::registry_password_file>(PathField{}),
     "A file with that user's password in its first line."},
    {"registry-ca-file", of<&O::agreement, &A::registry_ca_file>(PathField{}),
     "A PEM file with the CAs to check the registry's certificate against (etcds://); "
     "default: the system's."},
    {"registry-cert-file", of<&O::agreement, &A::registry_cert_file>(PathField{}),
     "A PEM file with the client certificate for the registry."},
    {"registry-key-file", of<&O::agreement, &A::registry_key_file>(PathField{}),
     "A PEM file with the private key of that certificate."},
    shared<&O::detector, &C::detector, &X::detector>(
        "detector", ChoiceField{.words = detectors, .synonyms = detector_synonyms},
        "How failures are detected: by probes (pingack) or by heartbeats that spread as gossip "
        "(gossip).",
        detector_aliases),
    {"profile", of<&O::profile>(ChoiceField{.words = profiles}),
     "Parameters of the detector: rollcall's own, or those published for SWIM with Lifeguard "
     "(swim).",
     Scope::cluster},
    shared<&O::suspicion, &C::suspicion, &X::suspicion>(
        "suspicion", SwitchField{.on = "enabled", .off = "disabled"},
        "Whether a silent member is suspected first and can refute the suspicion, or is declared "
        "failed at once."),
    shared<&O::suspicion_time, &C::suspicion_time, &X::suspicion_time>(
        "suspicion-time", DurationField{.low = 100ms, .high = 1h, .zero_word = "auto"},
        "How long a member may pause without being declared failed.", suspicion_time_aliases),
    shared<&O::probe_interval, &C::probe_interval, &X::probe_interval>(
        "probe-interval", DurationField{.low = 50ms, .high = 10min, .zero_word = "auto"},
        "Each member is probed about once per interval. auto is 500ms after loss or changes, and "
        "up to 2.5s in a calm cluster.",
        probe_interval_aliases),
    shared<&O::probe_timeout, &C::probe_timeout, &X::probe_timeout>(
        "probe-timeout", DurationField{.low = 10ms, .high = 10min},
        "The longest that a probe waits for an answer; default: 500ms, or half the probe-interval "
        "if that is shorter."),
    shared<&O::indirect_probes, &C::indirect_probes, &X::indirect_probes>(
        "indirect-probes", CountField{.high = 16},
        "How many other members are asked to probe a member that does not answer."),
    shared<&O::gossip_interval, &C::gossip_interval, &X::gossip_interval>(
        "gossip-interval", DurationField{.low = 10ms, .high = 1min},
        "The time between two rounds of gossip.", gossip_interval_aliases),
    shared<&O::gossip_fanout, &C::gossip_fanout, &X::gossip_fanout>(
        "gossip-fanout", CountField{.low = 1, .high = 64, .zero_word = "auto"},
        "How many members receive gossip in each round."),
    shared<&O::fail_time, &C::fail_time, &X::fail_time>(
        "fail-time", DurationField{.low = 100ms, .high = 1h, .zero_word = "auto"},
        "How long a member's heartbeat may stall before the member counts as silent "
        "(detector gossip)."),
    shared<&O::accrual_threshold, &C::accrual_threshold, &X::accrual_threshold>(
        "accrual-threshold", NumberField{.low = 1, .high = 100, .zero_word = "off"},
        "Phi value at which a member counts as silent, given how regularly its heartbeats arrived "
        "before; replaces fail-time (detector gossip)."),
    shared<&O::heartbeat_cast, &C::heartbeat_cast, &X::heartbeat_cast>(
        "heartbeat-cast", ChoiceField{.words = heartbeat_casts},
        "Whether heartbeats go to random members or to the whole LAN at once (detector gossip)."),
    shared<&O::cleanup_time, &C::cleanup_time, &X::cleanup_time>(
        "cleanup-time", DurationField{.low = 1s, .high = 720h},
        "How long failed and left members stay in the member list.", cleanup_time_aliases),
    {"leave-timeout", of<&O::leave_timeout>(DurationField{.high = 1min}),
     "The longest that a leaving member waits for acknowledgement."},
    {"events-kept", of<&O::events_kept>(CountField{.low = 1, .high = 1'000'000}),
     "How many events are kept for clients that connect late or fall behind."},
    shared<&O::drop_rate, &C::drop_rate, &X::drop_rate>(
        "drop-rate", NumberField{}, "Drop this share of incoming datagrams; for tests.",
        drop_rate_aliases),
    shared<&O::suspicion_reports, &C::suspicion_reports, &X::suspicion_reports>(
        "suspicion-reports", CountField{.low = 1, .high = 8, .zero_word = "auto"},
        "How many members must report a suspect for it to fail after suspicion-time; with fewer "
        "reports, it gets up to three times as long. auto is 3."),
    {"start-delay", of<&S::start_delay>(DurationField{}), "Wait this long before starting."},
    {"crash-after", of<&S::crash_after>(DurationField{.low = 1ms, .zero_word = "never"}),
     "Kill the agent this long after it starts; for tests."},
    {"allow-faults", of<&O::allow_faults>(SwitchField{}),
     "Allow faults to be set through the API (/v1/faults). Not for production."},
    {"daemon", of<&S::daemon>(SwitchField{}), "Detach and run in the background."},
    {"pid-file", of<&S::pid_file>(PathField{}),
     "Holds the process id while the agent runs; a second agent with the same file does not "
     "start."},
    {"log-file", of<&S::log_file>(PathField{}),
     "Where the log goes; reopened on SIGHUP. Default: standard error."},
    {"log-level",
     of<&S::log_level>(ChoiceField{.words = log_levels, .synonyms = log_level_synonyms}),
     "The lowest level that is logged.", Scope::local, Reload::on_sighup},
    {"log-format", of<&S::log_format>(ChoiceField{.words = log_formats}),
     "Log lines as text or JSON."},
    {"stats-interval", of<&S::stats_interval>(DurationField{.low = 100ms, .zero_word = "off"}),
     "The time between two STATS lines in the log."},
});
char folded(char c) {
  if (c == '_' || c == '.') return '-';
  return c;
}

bool is_same_name(std::string_view a, std::string_view b) {
  return std::ranges::equal(a, b, {}, folded, folded);
}

bool has_name(const Key& key, std::string_view name) {
  return is_same_name(key.name, name) ||
         std::ranges::any_of(key.aliases,
                             [&](std::string_view alias) { return is_same_name(alias, name); });
}

std::string variable_of(std::string_view key) {
  std::string name = "ROLLCALL_";
  for (const char c : key) {
    const bool is_lower = c >= 'a' && c <= 'z';
    name += is_lower ? static_cast<char>(c - 'a' + 'A') : '_';
  }
  return name;
}

struct ValueName {
  std::string operator()(const TextField& field) const {
    return field.rule == TextField::Rule::name ? "NAME" : "TEXT";
  }
  std::string operator()(const PathField&) const { return "PATH"; }
  std::string operator()(const AddressField& field) const {
    return field.off == AddressField::Off::allowed ? "HOST:PORT|off" : "HOST:PORT";
  }
  std::string operator()(const AddressListField&) const { return "HOST:PORT[,...]"; }
  std::string operator()(const RangeListField&) const { return "CIDR[,...]"; }
  std::string operator()(const PathListField&) const { return "PATH[,...]"; }
  std::string operator()(const ServiceListField&) const { return "NAME:PORT[,...]"; }
  std::string operator()(const SwitchField& field) const {
    return std::string(field.on) + "|" + std::string(field.off);
  }
  std::string operator()(const CountField& field) const {
    return or_word("NUMBER", field.zero_word);
  }
  std::string operator()(const DurationField& field) const {
    return or_word("DURATION", field.zero_word);
  }
  std::string operator()(const NumberField& field) const {
    return or_word("NUMBER", field.zero_word);
  }
  std::string operator()(const ChoiceField& field) const {
    std::string text;
    for (const std::string_view word : field.words) {
      text += (text.empty() ? "" : "|") + std::string(word);
    }
    return text;
  }
  std::string operator()(const TagsField&) const { return "K=V"; }
  std::string operator()(const HandlerMapField&) const { return "ON=COMMAND"; }
  std::string operator()(const ScriptListField&) const { return "[FILTER=]COMMAND"; }

  static std::string or_word(const std::string& name, std::string_view word) {
    return word.empty() ? name : name + "|" + std::string(word);
  }
};

}  // namespace

std::span<const Key> all_keys() {
  return keys;
}

const Key* find_key(std::string_view name) {
  for (const Key& key : all_keys()) {
    if (has_name(key, name)) return &key;
  }
  return nullptr;
}

bool takes_pairs(const Key& key) {
  return std::holds_alternative<TagsField>(key.field) ||
         std::holds_alternative<HandlerMapField>(key.field);
}

std::string_view nearest_key(std::string_view name) {
  std::vector<std::string_view> names = {"config"};
  for (const Key& key : all_keys()) {
    names.push_back(key.name);
    names.insert(names.end(), key.aliases.begin(), key.aliases.end());
  }
  return nearest(name, names);
}

std::string variable_name(const Key& key) {
  return variable_of(key.name);
}

std::vector<std::string> variable_names(const Key& key) {
  std::vector<std::string> names;
  for (const std::string_view alias : key.aliases) names.push_back(variable_of(alias));
  names.push_back(variable_of(key.name));
  return names;
}

std::string value_name(const Key& key) {
  return std::visit(ValueName{}, key.field);
}

}  // namespace rollcall::schema

namespace rollcall {

std::string_view to_text(Detector detector) {
  return schema::detectors.at(detector == Detector::gossip ? 1 : 0);
}

std::string_view to_text(Transport transport) {
  return schema::transports.at(static_cast<std::size_t>(transport));
}

std::string_view to_text(HeartbeatCast cast) {
  return schema::heartbeat_casts.at(cast == HeartbeatCast::broadcast ? 1 : 0);
}

}  // namespace rollcall
